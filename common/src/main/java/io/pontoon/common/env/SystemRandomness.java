package io.pontoon.common.env;

import java.nio.ByteBuffer;
import java.security.SecureRandom;

/**
 * Numbers that tell nothing of each other. Clients see some, as the seed of a script or in a token,
 * and others are ids that they must not guess. Each thread draws many at once. Thread-safe.
 */
final class SystemRandomness implements Randomness {
  private static final int BATCH_BYTES = 512;

  private final SecureRandom source = new SecureRandom();
  private final ThreadLocal<ByteBuffer> drawn =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(BATCH_BYTES).position(BATCH_BYTES));

  @Override
  public long nextLong() {
    ByteBuffer batch = drawn.get();
    if (!batch.hasRemaining()) {
      source.nextBytes(batch.clear().array());
    }
    return batch.getLong();
  }
}
