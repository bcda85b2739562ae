package io.pontoon.node.heartbeat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * This node's checksums against those that others tell. Each tells its own once: of two nodes the
 * one that was quicker has its own when the other's comes, and compares. What is lost on the way
 * costs nothing, as there is a next checksum soon.
 */
public final class ChecksumComparison {
  /** As many as a message has room for without becoming large; more go with the next one. */
  static final int TOLD_MAX = 64;

  /** Another node may be slower by so many checksums. */
  private static final int KEPT = 4;

  /**
   * Beyond that the oldest are not told: nobody listens, or a thousand groups were asked at once.
   */
  private static final int WAITING_MAX = 16_384;

  private final TreeMap<Integer, ArrayDeque<GroupChecksum>> own = new TreeMap<>();
  private final ArrayDeque<GroupChecksum> untold = new ArrayDeque<>();

  /** Another node's checksum. */
  private record Vote(int node, GroupChecksum checksum) {}

  /** Enough for {@link #KEPT} checksums of each other replica of a large group. */
  private static final int VOTES_KEPT = 8 * KEPT;

  private final TreeMap<Integer, ArrayDeque<Vote>> votes = new TreeMap<>();

  /** By group: the id of this node's replica. */
  private final TreeMap<Integer, Integer> replicas = new TreeMap<>();

  /**
   * Notes this node's replica of a group. A new one is not judged by its predecessor's checksums.
   */
  public void hosts(int group, int replica) {
    Integer before = replicas.put(group, replica);
    if (before != null && before != replica) {
      own.remove(group);
    }
  }

  /** Notes the checksum of another voter of a group that this node has a replica of. */
  public void voted(int node, GroupChecksum checksum) {
    ArrayDeque<Vote> kept = votes.computeIfAbsent(checksum.group(), group -> new ArrayDeque<>());
    Vote vote = new Vote(node, checksum);
    if (!kept.contains(vote)) {
      if (kept.size() == VOTES_KEPT) {
        kept.removeFirst();
      }
      kept.addLast(vote);
    }
  }

  /**
   * Whether more than half of a group's voters agree on a checksum at this index that is not this
   * node's. One other node's word does not show which of the two is wrong.
   */
  public boolean isOutvoted(GroupChecksum at, int voters) {
    ArrayDeque<Vote> kept = votes.getOrDefault(at.group(), new ArrayDeque<>());
    return kept.stream()
        .map(Vote::checksum)
        .filter(theirs -> theirs.isOfSameState(at) && differs(theirs))
        .anyMatch(
            theirs -> kept.stream().filter(v -> v.checksum().equals(theirs)).count() > voters / 2);
  }

  /** The other nodes' checksums of a group that this node can compare with one of its own. */
  public List<GroupChecksum> comparable(int group) {
    ArrayDeque<GroupChecksum> taken = own.getOrDefault(group, new ArrayDeque<>());
    return votes.getOrDefault(group, new ArrayDeque<>()).stream()
        .map(Vote::checksum)
        .filter(theirs -> taken.stream().anyMatch(theirs::isOfSameState))
        .toList();
  }

  /** This node has taken one. */
  public void taken(GroupChecksum checksum) {
    ArrayDeque<GroupChecksum> kept =
        own.computeIfAbsent(checksum.group(), group -> new ArrayDeque<>(KEPT));
    if (kept.size() == KEPT) {
      kept.removeFirst();
    }
    kept.addLast(checksum);
    if (untold.size() == WAITING_MAX) {
      untold.removeFirst();
    }
    untold.addLast(checksum);
  }

  /** What the others are to be told next. */
  public List<GroupChecksum> next() {
    if (untold.isEmpty()) {
      return List.of();
    }
    List<GroupChecksum> next = new ArrayList<>();
    while (next.size() < TOLD_MAX && !untold.isEmpty()) {
      next.add(untold.removeFirst());
    }
    return next;
  }

  /** Whether this node's state was another one than the teller's, at the same index. */
  public boolean differs(GroupChecksum told) {
    for (GroupChecksum checksum : own.getOrDefault(told.group(), new ArrayDeque<>())) {
      if (checksum.isOfSameState(told)) {
        return !checksum.equals(told);
      }
    }
    return false;
  }
}
