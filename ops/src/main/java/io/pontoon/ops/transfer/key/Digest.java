package io.pontoon.ops.transfer.key;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hashing;
import io.pontoon.common.env.Randomness;
import org.jspecify.annotations.NullMarked;

/** A 128-bit digest of items whose order does not matter. It is valid only within one process. */
@NullMarked
final class Digest {
  /**
   * The hash function. Its seed is random, so that a collision between two values does not repeat
   * in the next run.
   */
  static final Hasher128 HASHER = Hashing.xxh3_128(Randomness.system().nextLong());

  private long count;
  private long high;
  private long low;

  /** Hashes an item whose parts are numbers, strings and byte arrays. */
  static HashValue128 hash(Object... parts) {
    return HASHER.hashTo128Bits(
        parts,
        (all, to) -> {
          for (Object part : all) {
            switch (part) {
              case byte[] bytes -> to.putByteArray(bytes);
              case Number number -> to.putLong(number.longValue());
              default -> to.putString(part.toString());
            }
          }
        });
  }

  void add(Object... parts) {
    HashValue128 hash = hash(parts);
    count++;
    high += hash.getMostSignificantBits();
    low += hash.getLeastSignificantBits();
  }

  long count() {
    return count;
  }

  boolean isSameAs(Digest other) {
    return count == other.count && high == other.high && low == other.low;
  }
}
