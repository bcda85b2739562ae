package io.pontoon.router.request;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ClientContext} needs from the front that reads its commands and writes its replies.
 */
@NullMarked
public interface ClientTransport {
  /** How long a half-closed client is assumed to wait for its next reply. */
  long HALF_CLOSE_PATIENCE_NANOS = 1_000_000_000;

  /** Schedules the ready replies and pushes to be written at the end of this tick. */
  void flushSoon();

  /**
   * Called when the client is no longer held, to dispatch its waiting commands if there is room.
   */
  void resume();

  /** Calls {@link #resume} again after each tick, while commands are still waiting. */
  void resumeLater();

  /** Stops reading, and closes when the replies so far have been written. */
  void closeWhenWritten();

  /** Closes within this tick, and drops unexecuted commands. */
  void closeNow();

  /** Whether it is closing or closed: no further command is dispatched. */
  boolean isClosing();

  /** Whether a new reply can still reach the client. */
  boolean isConnected();

  /** Whether the client has closed its output; it may still read. */
  boolean isInputEnded();

  /** Whether the client has left, or its input has ended and it probably reads no more replies. */
  boolean hasGivenUp();

  /** Whether the client is connected by loopback, or without any network. */
  boolean isLocal();

  /** The name of its protocol in the audit log. */
  default String protocol() {
    return "resp";
  }

  /**
   * Limits the size of commands while the client is anonymous, so that it cannot make the router
   * hold large ones.
   */
  void limitInput(boolean anonymous);

  /** Bytes of replies that the client has not read. */
  long unsentBytes();

  /** Whether the front converts each reply to another format, which needs several copies. */
  default boolean rewritesReplies() {
    return false;
  }

  /** Bytes of commands that were received and not yet dispatched. */
  long queryBytes();

  /** The command that is being dispatched, as it was sent; empty if it is inline or long. */
  default byte[] rawCommand() {
    return new byte[0];
  }

  /**
   * Counts the copies of a {@link #rawCommand} with which the undispatched input begins, up to
   * {@code max}.
   */
  default int repeats(byte[] command, int max) {
    return 0;
  }

  /** Converts the reply to the next command; null when it is written as RESP. */
  @Nullable UnaryOperator<byte[]> rendering();
}
