package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Packed;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * A sample of the eviction ranks of a group's keys. The lower a key's rank, the sooner it is
 * evicted, and the ranks of all groups are comparable. Immutable.
 */
@NullMarked
public final class KeyRanks implements Packed {
  public static final KeyRanks NONE = new KeyRanks(0, LongStream.empty());

  private final long bytes;
  private final long[] ascending;

  /**
   * {@code bytes} is the approximate size of the group's evictable keys. Ranks must not be
   * negative.
   */
  public KeyRanks(long bytes, LongStream ranks) {
    this.bytes = bytes;
    this.ascending = ranks.sorted().toArray();
  }

  /** Reads what {@link #pack} wrote. */
  public KeyRanks(byte[] packed) {
    ByteReader from = new ByteReader(packed, 0, packed.length);
    this.bytes = from.nextVarint();
    LongStream.Builder ranks = LongStream.builder();
    long rank = 0;
    while (from.hasMore()) {
      rank += from.nextVarint();
      ranks.add(rank);
    }
    this.ascending = ranks.build().toArray();
  }

  @Override
  public byte[] pack() {
    ByteWriter to = new ByteWriter(64);
    to.putVarint(bytes);
    for (int i = 0; i < ascending.length; i++) {
      to.putVarint(ascending[i] - (i == 0 ? 0 : ascending[i - 1]));
    }
    return to.toBytes();
  }

  public int size() {
    return ascending.length;
  }

  public long rank(int index) {
    return ascending[index];
  }

  /** The bytes that each sampled key stands for. */
  public double bytesOfSample() {
    return size() == 0 ? 0 : (double) bytes / size();
  }

  /** How many sampled keys have at most this rank. */
  public long countUpTo(long cutoff) {
    return Arrays.stream(ascending).filter(rank -> rank <= cutoff).count();
  }
}
