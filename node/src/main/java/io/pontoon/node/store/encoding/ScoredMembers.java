package io.pontoon.node.store.encoding;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.function.BooleanSupplier;

/**
 * Members with their scores one after another, in their order, as they lie in cells and pages: the
 * score ({@link Scores}), then the member with its length in front. The one read last is in the
 * fields. Owned by one {@link SortedSets}.
 */
public final class ScoredMembers {
  /**
   * A search compares only with each so many until it is near: to step over one is much cheaper.
   */
  public static final int STRIDE = 8;

  private static final String MALFORMED = "a member is malformed";

  public double score;
  public long memberAt;
  public int memberLength;

  /** How many {@link #seek} has passed. */
  public int passed;

  /** Where the last of them begins. */
  public long lastPassed;

  /** Reads the member at an address; returns where the next one begins. */
  public long read(long at, long end) {
    int scoreLength = at < end ? Scores.length(at) : 0;
    long prefix = at + scoreLength;
    require(scoreLength <= Scores.BYTES_MAX && prefix < end, MALFORMED);
    memberLength = NativeMemory.getByte(prefix);
    memberAt = prefix + 1;
    if (memberLength == PackedBuffer.LONG) {
      memberLength = longLength(prefix, end);
      memberAt = prefix + 5;
    }
    long next = memberAt + memberLength;
    require(next <= end, MALFORMED);
    score = Scores.read(at);
    return next;
  }

  /** Negative when what was read stands before this member with this score, 0 when it is that. */
  public int compare(double other, byte[] member, int offset, int count) {
    if (score != other) {
      return score < other ? -1 : 1;
    }
    return -KeyHash.compare(member, offset, count, memberAt, memberLength);
  }

  /** How many bytes at the beginning of what was read are those of this member. */
  public int common(byte[] member, int offset, int count) {
    int most = Math.min(count, memberLength);
    int common = 0;
    while (common < most
        && (member[offset + common] & 0xff) == NativeMemory.getByte(memberAt + common)) {
      common++;
    }
    return common;
  }

  /** Where the first one stands that is not before this member with this score. */
  public long seek(long from, long end, double wanted, byte[] member, int offset, int count) {
    passed = 0;
    long at = from;
    for (long ahead = stride(at, end); ahead < end; ahead = stride(at, end)) {
      read(ahead, end);
      if (compare(wanted, member, offset, count) >= 0) {
        break;
      }
      at = ahead;
      passed += STRIDE;
    }
    while (at < end) {
      long next = read(at, end);
      if (compare(wanted, member, offset, count) >= 0) {
        break;
      }
      lastPassed = at;
      at = next;
      passed++;
    }
    return at;
  }

  /** Where the member {@link #STRIDE} further on begins; the end when there are not so many. */
  private static long stride(long from, long end) {
    long step = from < end ? commonStep(from, end, 0) : 0;
    if (step > 0) {
      return from + STRIDE * step;
    }
    long at = from;
    for (int i = 0; i < STRIDE && at < end; i++) {
      at = next(at, end);
    }
    return at;
  }

  /**
   * The distance between the next {@link #STRIDE} members if they all have the same layout, and 0
   * otherwise. Each is followed by {@code gap} other bytes. A walk must wait for each member's
   * length before it can read the next, whereas these reads do not depend on each other.
   */
  public static long commonStep(long from, long end, int gap) {
    int scoreLength = Scores.length(from);
    int length =
        from + scoreLength < end ? NativeMemory.getByte(from + scoreLength) : PackedBuffer.LONG;
    long step = scoreLength + 1L + length + gap;
    if (length == PackedBuffer.LONG || from + STRIDE * step - gap > end) {
      return 0;
    }
    for (int i = 1; i < STRIDE; i++) {
      long at = from + i * step;
      if (Scores.length(at) != scoreLength || NativeMemory.getByte(at + scoreLength) != length) {
        return 0;
      }
    }
    return step;
  }

  /**
   * Where the member after the one at {@code at} begins, which must lie before the end. It reads
   * nothing from the end on, but the result may lie beyond it if the value is damaged.
   */
  public static long next(long at, long end) {
    long prefix = at + Scores.length(at);
    require(prefix < end, MALFORMED);
    int length = NativeMemory.getByte(prefix);
    return length == PackedBuffer.LONG ? prefix + 5 + longLength(prefix, end) : prefix + 1 + length;
  }

  private static int longLength(long prefix, long end) {
    int length = prefix + 5 < end ? NativeMemory.getInt(prefix + 1) : 0;
    require(length >= PackedBuffer.LONG, MALFORMED);
    return length;
  }

  public long skip(long from, long end, long members) {
    long at = from;
    for (long i = 0; i < members; i++) {
      at = read(at, end);
    }
    return at;
  }

  /** Reads from so many behind the first back to that, as long as the visitor wants. */
  public boolean visitBack(long from, long end, int last, BooleanSupplier visitor) {
    require(last < end - from, MALFORMED);
    int[] starts = new int[last + 1];
    long at = from;
    for (int i = 0; i <= last; i++) {
      starts[i] = (int) (at - from);
      at = read(at, end);
    }
    boolean more = true;
    for (int i = last; i >= 0 && more; i--) {
      read(from + starts[i], end);
      more = visitor.getAsBoolean();
    }
    return more;
  }
}
