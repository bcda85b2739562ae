package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/** The settings of a node that apply to log entries from before cluster version 9. */
@NullMarked
public record ReplaySettings(int sessionMax, long sessionExpiryMillis, boolean countsUse) {
  /** The value in a message that carries no settings. */
  public static final ReplaySettings NONE = new ReplaySettings(0, 0, false);
}
