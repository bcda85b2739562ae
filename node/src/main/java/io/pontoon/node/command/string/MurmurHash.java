package io.pontoon.node.command.string;

import org.jspecify.annotations.NullMarked;

/** MurmurHash64A, which the stored formats of Redis's HyperLogLogs and Bloom filters depend on. */
@NullMarked
public final class MurmurHash {
  private static final long FACTOR = 0xc6a4a7935bd1e995L;

  private MurmurHash() {}

  public static long of(byte[] from, int offset, int count, long seed) {
    long hash = seed ^ (count * FACTOR);
    int whole = count & ~7;
    for (int at = 0; at < whole; at += 8) {
      long word = word(from, offset + at, 8) * FACTOR;
      word ^= word >>> 47;
      hash = (hash ^ (word * FACTOR)) * FACTOR;
    }
    if (whole < count) {
      hash = (hash ^ word(from, offset + whole, count - whole)) * FACTOR;
    }
    hash ^= hash >>> 47;
    hash *= FACTOR;
    return hash ^ (hash >>> 47);
  }

  private static long word(byte[] from, int offset, int count) {
    long word = 0;
    for (int i = count - 1; i >= 0; i--) {
      word = (word << 8) | (from[offset + i] & 0xff);
    }
    return word;
  }
}
