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

  /** The changed key that woke the command; null if the command was not blocked. */
  private @Nullable ByteBuffer wokenBy;

  BlockingState(Args args) {
    this.args = args;
  }

  void reset() {
    foundNothing = false;
    waitsAs = null;
    wokenBy = null;
  }

  /** Records which key woke the blocked command. The command ignores its other keys. */
  public void wokenBy(ByteBuffer key) {
    wokenBy = key;
  }

  /** Whether the command was blocked and has been woken. */
  public boolean isWoken() {
    return wokenBy != null;
  }

  /**
   * Whether the command should examine the key in argument {@code i}. A woken command examines only
   * the key that woke it.
   */
  public boolean looksAt(int i) {
    return wokenBy == null
        || wokenBy.equals(ByteBuffer.wrap(args.array(), args.offset(i), args.length(i)));
  }

  /**
   * Records that a blocking command found no data. The command must have written the reply that the
   * client gets if it times out.
   */
  public void findNothing() {
    foundNothing = true;
  }

  public boolean foundNothing() {
    return foundNothing;
  }

  /**
   * Sets the arguments with which the blocked command is executed again when it is woken, such as
   * XREAD with {@code $} resolved. Call it after {@link #findNothing}.
   */
  public void waitsAs(Args other) {
    waitsAs = other;
  }

  /** The arguments to store while the command is blocked; null if they are the original ones. */
  public @Nullable Args waitsAs() {
    return waitsAs;
  }
}
