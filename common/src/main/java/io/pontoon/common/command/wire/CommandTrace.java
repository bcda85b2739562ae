package io.pontoon.common.command.wire;

import java.nio.ByteBuffer;

/**
 * By which a group finds out what became of a command of which its router does not know it (the
 * internal row {@code outcome}).
 *
 * @param session of the router with the group; 0 when only {@code waiting} is known
 * @param batch in which it was sent
 * @param place in the batch
 * @param known the index of the group's log that the router knew when the session began
 * @param waiting the id under which the command may wait in the group; 0 for none
 * @param ends whether what was sent ended that wait; otherwise it began it
 */
public record CommandTrace(
    long session, long batch, int place, long known, long waiting, boolean ends) {
  /** Bytes that it takes. */
  public static final int LENGTH = 4 * Long.BYTES + Integer.BYTES + 1;

  /** The same command, which waits under this id. */
  public CommandTrace waitsAs(long id, boolean ended) {
    return new CommandTrace(session, batch, place, known, id, ended);
  }

  public byte[] encode() {
    return ByteBuffer.allocate(LENGTH)
        .putLong(session)
        .putLong(batch)
        .putInt(place)
        .putLong(known)
        .putLong(waiting)
        .put((byte) (ends ? 1 : 0))
        .array();
  }

  /** Reads what {@link #encode} has written. */
  public static CommandTrace read(ByteBuffer from) {
    return new CommandTrace(
        from.getLong(),
        from.getLong(),
        from.getInt(),
        from.getLong(),
        from.getLong(),
        from.get() != 0);
  }
}
