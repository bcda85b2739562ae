package io.pontoon.common.command.wire;

import org.jspecify.annotations.NullMarked;

/** Markers that a group puts into its replies to a run. No client sees them. */
@NullMarked
public final class RunReply {
  /** The whole reply to a command that was not executed. The router sends the command again. */
  public static final byte NOT_TRIED = 24;

  /** Precedes the reply to a read whose keys may have changed since the index that it names. */
  public static final byte CHANGED = 25;

  private RunReply() {}

  public static byte[] notTried() {
    return new byte[] {NOT_TRIED};
  }

  public static boolean isNotTried(byte[] reply, int offset, int length) {
    return length == 1 && reply[offset] == NOT_TRIED;
  }
}
