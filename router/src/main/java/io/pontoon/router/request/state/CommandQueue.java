package io.pontoon.router.request.state;

import org.jspecify.annotations.NullMarked;

/** A client's accepted commands that wait for their turn at the groups. */
@NullMarked
public interface CommandQueue {
  /** Whether the queue is so large that the client's next command must wait. */
  boolean isFull();

  /** Bytes of the commands that it holds. */
  long bytes();

  /**
   * Called when a command has its reply. {@code timedOut} is true if the reply is a cluster error
   * that arrived after a long wait.
   */
  void answered(boolean timedOut);

  /** Drops the unsent commands of a disconnected client. */
  void close();
}
