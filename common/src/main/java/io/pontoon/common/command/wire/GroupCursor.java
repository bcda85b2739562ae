package io.pontoon.common.command.wire;

import org.jspecify.annotations.NullMarked;

/** The form of the cursor that one group returns for SCAN, on which nodes and routers agree. */
@NullMarked
public final class GroupCursor {
  /** The maximum width of a cursor in bits. */
  public static final int BITS = 48;

  /**
   * From cluster version 6 on, this many of a cursor's lowest bits are zero, and routers omit them.
   */
  public static final int ZERO_BITS = 18;

  private GroupCursor() {}
}
