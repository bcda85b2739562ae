package io.pontoon.common.protocol;

/**
 * Asks a node for the snapshot by which a group takes part in a backup. All groups have their keys
 * locked by one transaction at the moment of the backup, which has the name of that transaction.
 *
 * @param id by which the asker knows the reply
 * @param loop of the router that leads the transaction
 * @param number of the transaction there
 * @param offset of the bytes that are wanted, with {@link Kind#READ}
 */
public record BackupRequest(long id, int group, long loop, long number, Kind kind, long offset) {
  /** The order is that of the wire. */
  public enum Kind {
    /** To take the snapshot now. The reply holds a {@link BackupPart}. */
    TAKE,

    /** To open its file. The reply holds the file's size and fingerprint, 8 bytes each. */
    OPEN,

    /** For a piece of the file; the reply holds none at its end. */
    READ,

    /** It is needed no longer. */
    END,

    /**
     * Asks a replica to freeze no further slot for a short time. The reply is {@code DONE} when the
     * group could take its snapshot now. It names no transaction. Needs cluster version 7.
     */
    PAUSE_MOVES
  }
}
