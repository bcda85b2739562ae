package io.pontoon.router.cluster;

import io.pontoon.router.cluster.reply.Failure;

/**
 * Result of a request to the leader of the meta group.
 *
 * @param text the leader's reply, may be empty; if not done, the error with its code
 */
public record AdminResult(boolean done, String text) {
  /** Why it was not done. */
  public Failure failure() {
    return Failure.of(text);
  }
}
