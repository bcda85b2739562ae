package io.pontoon.node.store.memory;

import org.jspecify.annotations.NullMarked;

/**
 * A cold value could not be read back as it was written, so the process must stop. It is an {@link
 * Error} because a command turns exceptions into replies, which would differ between replicas.
 */
@NullMarked
public final class ColdReadError extends Error {
  public ColdReadError(Exception cause) {
    super(cause.getMessage(), cause);
  }
}
