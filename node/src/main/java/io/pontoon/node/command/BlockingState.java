package io.pontoon.node.command;

import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Whether the current command has to block, and which key has woken it. */
@NullMarked
public final class BlockingState {
  private final Args args;
  private boolean foundNothing;

  private @Nullable Args waitsAs;

  /** For a command that has waited: the key that has changed. */
  private @Nullable ByteBuffer wokenBy;

  BlockingState(Args args) {
    this.args = args;
  }

  void reset() {
    foundNothing = false;
    waitsAs = null;
    wokenBy = null;
  }

  /** The command has waited for its keys, and this one has changed: no other is looked at. */
  public void wokenBy(ByteBuffer key) {
    wokenBy = key;
  }

  /** Whether the command has waited. */
  public boolean isWoken() {
    return wokenBy != null;
  }

  /** Whether the key that argument {@code i} names is to be looked at. */
  public boolean looksAt(int i) {
    return wokenBy == null
        || wokenBy.equals(ByteBuffer.wrap(args.array(), args.offset(i), args.length(i)));
  }

  /**
   * A command that may wait has found nothing to do; its reply is that for a client that gives up.
   */
  public void findNothing() {
    foundNothing = true;
  }

  public boolean foundNothing() {
    return foundNothing;
  }

  /** With {@link #findNothing}: other arguments, which are to wait in the place of these. */
  public void waitsAs(Args other) {
    waitsAs = other;
  }

  /** Null when the command waits as it is. */
  public @Nullable Args waitsAs() {
    return waitsAs;
  }
}
