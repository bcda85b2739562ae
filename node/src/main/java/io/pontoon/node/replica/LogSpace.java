package io.pontoon.node.replica;

import io.pontoon.common.protocol.ReplyBatch.Status;

/** Whether the disks have space, as a replica checks before it appends to its log. */
public interface LogSpace {
  /**
   * Whether there is space for so many bytes of clients' write commands, on this node's disk and on
   * those of a majority.
   */
  boolean takesCommands(Replica replica, long bytes);

  /**
   * The status for commands refused for lack of space: {@code BUSY} while some is about to be
   * freed, otherwise {@code DISK_FULL}.
   */
  Status refusal(Replica replica);

  /** Whether this node's disk has space for so many bytes of entries from a leader. */
  boolean takesEntries(long bytes);

  /** Whether it has space to write so many bytes of uncommitted entries again. */
  boolean takesRewrite(long bytes);
}
