package io.pontoon.ops.transfer.key;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the times of a value's elements, such as the deadlines of hash fields. A time may differ
 * by a second between two servers, because Pontoon has its own clock. So the times cannot simply be
 * hashed.
 *
 * <p>A value may have too many times to keep in memory. Two such values compare as equal only if
 * all their times differ by the same amount.
 */
@NullMarked
final class ElementTimes {
  private static final long TOLERANCE_MILLIS = 1_000;
  private static final int KEPT_MAX = 1 << 16;

  private long[] ids = {};
  private long[] times = {};
  private long count;
  private long earliest = Long.MAX_VALUE;
  private long idSum;
  private long weightedSum;

  /** Adds the time of one element. {@code element} are the parts that identify it. */
  void add(long millis, Object... element) {
    long id = Digest.hash(element).getAsLong() | 1;
    if (count < KEPT_MAX) {
      int at = (int) count;
      if (at == ids.length) {
        ids = Arrays.copyOf(ids, Math.max(4, 2 * at));
        times = Arrays.copyOf(times, ids.length);
      }
      ids[at] = id;
      times[at] = millis;
    }
    count++;
    earliest = Math.min(earliest, millis);
    idSum += id;
    weightedSum += id * millis;
  }

  boolean isAlike(ElementTimes other) {
    if (count != other.count || idSum != other.idSum || !isNear(earliest, other.earliest)) {
      return false;
    }
    if (weightedSum - idSum * earliest == other.weightedSum - idSum * other.earliest) {
      return true;
    }
    return count <= KEPT_MAX && isEachNear(other);
  }

  private boolean isEachNear(ElementTimes other) {
    int[] own = byId();
    int[] theirs = other.byId();
    return IntStream.range(0, own.length)
        .allMatch(i ->
            ids[own[i]] == other.ids[theirs[i]] && isNear(times[own[i]], other.times[theirs[i]]));
  }

  private int[] byId() {
    return IntStream.range(0, (int) count)
        .boxed()
        .sorted(Comparator.comparingLong(i -> ids[i]))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private static boolean isNear(long one, long other) {
    return Math.abs(one - other) <= TOLERANCE_MILLIS;
  }
}
