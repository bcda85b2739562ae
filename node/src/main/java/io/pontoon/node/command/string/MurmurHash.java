package io.pontoon.node.command.string;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/** MurmurHash64A and MurmurHash2, which Redis's HyperLogLogs, filters and sketches depend on. */
@NullMarked
public final class MurmurHash {
  private static final long FACTOR = 0xc6a4a7935bd1e995L;
  private static final int FACTOR_32 = (int) FACTOR;
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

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

  public static int of32(byte[] from, int offset, int count, int seed) {
    int hash = seed ^ count;
    int whole = count & ~3;
    for (int at = 0; at < whole; at += 4) {
      int word = (int) INTS.get(from, offset + at) * FACTOR_32;
      hash = (hash * FACTOR_32) ^ ((word ^ (word >>> 24)) * FACTOR_32);
    }
    if (whole < count) {
      hash = (hash ^ (int) word(from, offset + whole, count - whole)) * FACTOR_32;
    }
    hash = (hash ^ (hash >>> 13)) * FACTOR_32;
    return hash ^ (hash >>> 15);
  }

  private static long word(byte[] from, int offset, int count) {
    long word = 0;
    for (int i = count - 1; i >= 0; i--) {
      word = (word << 8) | (from[offset + i] & 0xff);
    }
    return word;
  }
}
