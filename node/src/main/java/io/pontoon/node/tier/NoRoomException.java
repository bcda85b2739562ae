package io.pontoon.node.tier;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A node cannot load or apply its data, because its memory is full, and so is any cold tier. */
@NullMarked
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1L;

  /** The message's text before and after the missing amount. */
  private final String before;

  private final String after;
  private final long missingBytes;

  NoRoomException(String directory, long missingBytes) {
    this(
        "memory.max is exceeded, and " + directory + " has no space for cold values: free up to ",
        missingBytes,
        " there, or enlarge its disk");
  }

  private NoRoomException(String before, long missingBytes, String after) {
    super(before + Math.ceilDiv(missingBytes, 1 << 20) + " MiB" + after);
    this.before = before;
    this.after = after;
    this.missingBytes = missingBytes;
  }

  /**
   * The failure of a node whose machine is full. The log may hold more data than is known so far.
   *
   * @param othersBytes the memory that other programs take; 0 if that is not the cause
   */
  public static NoRoomException inMemory(
      long machineBytes, long othersBytes, long missingBytes, boolean isTiered) {
    String others =
        othersBytes == 0 ? "" : ", of which other programs take " + (othersBytes >> 20) + " MiB";
    return new NoRoomException(
        "the data does not fit the "
            + (machineBytes >> 20)
            + " MiB of this machine or container"
            + others
            + ": about ",
        missingBytes,
        " or more are missing; "
            + (othersBytes == 0 ? "" : "stop other programs, or ")
            + "restart the node with more memory, or with "
            + (isTiered ? "a lower memory.max" : "tiering.data-max"));
  }

  /** The same failure of a start that has yet to read so many bytes. */
  public NoRoomException withUnread(long bytes) {
    return new NoRoomException(before, missingBytes + bytes, after);
  }
}
