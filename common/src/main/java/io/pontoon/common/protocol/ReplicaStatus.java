package io.pontoon.common.protocol;

import java.util.List;

/**
 * How one replica stood a moment ago, as its node tells it for people and metrics; nothing is
 * decided by it.
 *
 * @param replica its id within the group
 * @param leader the node that leads, as far as this replica knows; 0 when it does not
 * @param config who belongs to the group, as Raft has it
 * @param first index of the first entry in memory
 * @param last index of the last entry
 * @param commit index up to which a majority is known to have the log
 * @param applied index up to which the state has it
 * @param snapshotIndex of the newest snapshot on disk, 0 for none
 * @param snapshotBytes of its file; -1 when not known yet
 * @param logBytes log in memory
 * @param walBytes log on disk that a restart would apply again, behind the snapshot
 * @param dataBytes memory of keys and values
 * @param checksums the last ones taken, the newest last
 * @param followers what a leader knows of the others; empty elsewhere
 * @param copies the slots that a leader is copying to other groups
 */
public record ReplicaStatus(
    int group,
    int replica,
    Role role,
    long term,
    int leader,
    String config,
    long first,
    long last,
    long commit,
    long applied,
    long snapshotIndex,
    long snapshotBytes,
    long logBytes,
    long walBytes,
    long keys,
    long dataBytes,
    List<Checksum> checksums,
    List<Follower> followers,
    List<Copy> copies) {
  /** A slot of {@code keys} keys that is being copied, and how much of it has been sent. */
  public record Copy(int slot, int keys, int percent) {}

  /** The order is that of the wire. */
  public enum Role {
    LEARNER,
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  /** The state's digest in 128 bits after applying everything up to {@code index}. */
  public record Checksum(long index, long high, long low) {
    /** 32 hexadecimal digits. */
    public String text() {
      return String.format("%016x%016x", high, low);
    }
  }

  /**
   * @param node where it is; 0 when that is not known
   * @param votes false for a learner
   * @param answering whether it has been heard of lately
   * @param state how it is sent to, one word
   * @param match index up to which it has the log on disk
   */
  public record Follower(
      int replica, int node, boolean votes, boolean answering, String state, long match) {}

  public ReplicaStatus {
    checksums = List.copyOf(checksums);
    followers = List.copyOf(followers);
    copies = List.copyOf(copies);
  }
}
