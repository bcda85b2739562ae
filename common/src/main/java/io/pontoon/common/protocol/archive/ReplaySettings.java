package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/** The settings of the nodes on which the result of applying a log depends. */
@NullMarked
public record ReplaySettings(int sessionMax, long sessionExpiryMillis, boolean countsUse) {
  /** In a message that does not carry them. */
  public static final ReplaySettings NONE = new ReplaySettings(0, 0, false);
}
