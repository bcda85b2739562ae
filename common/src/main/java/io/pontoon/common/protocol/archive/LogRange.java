package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/** Committed entries of a group; the payload of the first is wanted from {@code offset} on. */
@NullMarked
public record LogRange(int group, long first, long last, int offset) {
  /** The range in a request that reads nothing. */
  public static final LogRange NONE = new LogRange(0, 0, 0, 0);
}
