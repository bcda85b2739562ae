package io.pontoon.node.replica;

import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.raft.Message;

/** Whether the disks have space, as a replica checks before it appends to its log. */
public interface LogSpace {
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

  /**
   * The bytes that one write may add, if it is admitted; {@code Long.MAX_VALUE} for no bound. A
   * script cannot claim what it will add, so an entry with one gets only its group's share.
   */
  long room(boolean hasScript);

  /** The same for memory, which matters only without tiering. */
  long memoryRoom();

  /** Claims room for what a batch copies or pads; false if it must wait for earlier batches. */
  boolean claimGrowth(long bytes);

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
