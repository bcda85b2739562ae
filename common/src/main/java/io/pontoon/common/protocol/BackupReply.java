package io.pontoon.common.protocol;

/**
 * Answers a {@link BackupRequest}.
 *
 * @param text why it was refused; else empty
 * @param bytes what was asked for
 */
public record BackupReply(long id, Status status, String text, byte[] bytes) {
  /** At the most, of one piece. */
  public static final int PIECE = 1 << 20;

  /** How a client's error begins when a snapshot is gone, so that only a new backup helps. */
  public static final String SNAPSHOT_GONE = "ERR the snapshot of group ";

  /** The order is that of the wire. */
  public enum Status {
    DONE,

    /** Not yet: the replica does not know the transaction, or the snapshot is being written. */
    LATER,

    /** There is no such snapshot, or no longer. */
    GONE,

    /** It cannot be done, and {@link BackupReply#text} says why. */
    REFUSED
  }
}
