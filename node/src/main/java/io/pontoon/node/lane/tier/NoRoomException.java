package io.pontoon.node.lane.tier;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A node cannot load or apply its data, because both its memory and its disk are full. */
@NullMarked
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String directory;
  private final long missingBytes;

  NoRoomException(String directory, long missingBytes) {
    super(
        "memory.max is exceeded, and "
            + directory
            + " has no space for cold values: free up to "
            + Math.ceilDiv(missingBytes, 1 << 20)
            + " MiB there, or enlarge its disk");
    this.directory = directory;
    this.missingBytes = missingBytes;
  }

  /** The same failure of a start that has yet to read so many bytes. */
  public NoRoomException withUnread(long bytes) {
    return new NoRoomException(directory, missingBytes + bytes);
  }
}
