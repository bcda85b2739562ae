package io.pontoon.node.replica;

import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.raft.Message;

/** Whether the disks have space, as a replica checks before it appends to its log. */
public interface LogSpace {
  /** Room at the nodes of all live replicas of a group. It ends by itself unless it is used. */
  interface Claim {
    /** How far a claim has come. */
    enum State {
      WAITING,
      GRANTED,
      ENDED
    }

    long bytes();

    /** Returns the state, and keeps a waiting claim from ending. */
    State poll();

    /** Keeps the claim for an entry that relies on it. */
    void use();

    /** Lets the claim end soon, because no entry relies on it. */
    void idle();

    /** Whether other claims wait at one of its nodes. */
    boolean isContended();

    /** Ends the claim. The bytes that were added under it count until the nodes measure them. */
    void release(long added);
  }

  /**
   * Whether a leader may propose so many bytes with this effect: its own disk has space for them,
   * and so have those of a majority.
   */
  boolean admits(Replica replica, DiskEffect effect, long bytes);

  /**
   * The status for commands that are not admitted: {@code BUSY} while space is about to be freed,
   * otherwise {@code DISK_FULL}.
   */
  Status refusal(Replica replica, DiskEffect effect, long bytes);

  /** The room that all live replicas of a group have for copies, paddings and scripts. */
  GrowthRoom room(Replica replica);

  /** Begins to claim more of that room than the group's share. */
  Claim claim(Replica replica, long bytes);

  /** Whether this node's disk has space for a leader's entries. */
  boolean accepts(Replica replica, Message.Append append);

  /**
   * Whether it has space to write so many bytes of uncommitted entries again.
   *
   * @param usesReserve whether they may take the space that is kept for deletions
   */
  boolean takesRewrite(long bytes, boolean usesReserve);

  /** Whether another node has reported that its disk is full, and will stay so. */
  boolean isFull(int node);
}
