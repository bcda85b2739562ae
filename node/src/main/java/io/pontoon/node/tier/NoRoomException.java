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

  /** The failure of a node without tiering. The log may hold more data than is known so far. */
  public static NoRoomException inMemory(long machineBytes, long missingBytes) {
    return new NoRoomException(
        "the data does not fit the "
            + (machineBytes >> 20)
            + " MiB of this machine or container: about ",
        missingBytes,
        " or more are missing; restart the node with more memory, or with tiering.data-max");
  }

  /** The same failure of a start that has yet to read so many bytes. */
  public NoRoomException withUnread(long bytes) {
    return new NoRoomException(before, missingBytes + bytes, after);
  }
}
