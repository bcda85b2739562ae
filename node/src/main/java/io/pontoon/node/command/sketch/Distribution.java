package io.pontoon.node.command.sketch;

import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The estimates of a {@link TDigest}. A centroid of weight 1 is an exact observation, and so are
 * the minimum and the maximum. Elsewhere ranks are interpolated between the middles of centroids.
 */
@NullMarked
final class Distribution {
  private final double[] means;

  /** The total weight of the centroids before each index. The last element is the overall total. */
  private final double[] before;

  private final int last;
  private final double total;
  private final double min;
  private final double max;

  Distribution(TDigest digest) {
    digest.compress();
    means = digest.centroids.means;
    last = digest.centroids.size - 1;
    before = new double[last + 2];
    for (int i = 0; i <= last; i++) {
      before[i + 1] = before[i] + (double) digest.centroids.weights[i];
    }
    total = before[last + 1];
    min = digest.min;
    max = digest.max;
  }

  private double half(int i) {
    return (before[i + 1] - before[i]) / 2;
  }

  private double middle(int i) {
    return before[i] + half(i);
  }

  /** The number of ranks on each side of a centroid's middle whose value is exactly its mean. */
  private double exact(int i) {
    return half(i) == 0.5 ? 0.5 : 0;
  }

  /**
   * Finds by binary search the first centroid for which a condition holds; {@code last + 1} if
   * there is none.
   */
  private int first(IntPredicate condition) {
    int low = 0;
    for (int high = last + 1; low < high; ) {
      int probe = (low + high) / 2;
      if (condition.test(probe)) {
        high = probe;
      } else {
        low = probe + 1;
      }
    }
    return low;
  }

  double quantile(double fraction) {
    double rank = fraction * total;
    if (last <= 0) {
      return last < 0 ? Double.NaN : means[0];
    } else if (rank < 1 || rank >= total - 1) {
      return rank < 1 ? min : max;
    }
    int right = first(i -> middle(i) > rank);
    if (right == 0) {
      return between(min, means[0], (rank - 1) / (half(0) - 1));
    } else if (right > last) {
      return between(max, means[last], (total - rank - 1) / (half(last) - 1));
    }
    int left = right - 1;
    double fromLeft = rank - middle(left) - exact(left);
    double toRight = middle(right) - rank - exact(right);
    if (fromLeft < 0 || toRight <= 0) {
      return means[fromLeft < 0 ? left : right];
    }
    double mean = (means[left] * toRight + means[right] * fromLeft) / (toRight + fromLeft);
    if (!Double.isFinite(mean)) {
      mean = between(means[left], means[right], fromLeft / (toRight + fromLeft));
    }
    return Math.max(means[left], mean < means[right] ? mean : means[right]);
  }

  /**
   * Interpolates linearly between {@code from} and {@code to}, at a position from 0 to 1. It works
   * even if their difference overflows.
   */
  private static double between(double from, double to, double position) {
    return Double.isFinite(to - from)
        ? from + position * (to - from)
        : from * (1 - position) + to * position;
  }

  /** The fraction of observations below a value, plus half of those equal to it. */
  double cdf(double value) {
    if (last < 0) {
      return Double.NaN;
    } else if (value < min || value > max) {
      return value < min ? 0 : 1;
    } else if (last == 0) {
      return 0.5;
    }
    int equal = first(i -> means[i] >= value);
    int right = first(i -> means[i] > value);
    if (equal < right) {
      return equal == last ? 1 - 0.5 / total : (before[equal] + before[right]) / 2 / total;
    } else if (right == 0) {
      return tail(value, min, 0);
    } else if (right > last) {
      return 1 - tail(value, max, last);
    }
    int left = right - 1;
    double from = middle(left) + exact(left);
    double ranks = middle(right) - exact(right) - from;
    double width = means[right] - means[left];
    // The first formula rounds as Redis does, but overflows near the largest doubles.
    double passed =
        Double.isFinite(ranks * width)
            ? ranks * (value - means[left]) / width
            : ranks * position(value, means[left], means[right]);
    return (from + passed) / total;
  }

  /**
   * The relative position of {@code value} between {@code from} and {@code to}, from 0 to 1. It
   * works even if their difference overflows.
   */
  private static double position(double value, double from, double to) {
    return Double.isFinite(to - from)
        ? (value - from) / (to - from)
        : (value / 2 - from / 2) / (to / 2 - from / 2);
  }

  /**
   * The fraction of all observations that are between {@code value} and {@code extreme}, which is
   * the minimum or the maximum. The value must be between that extreme and the nearest centroid.
   */
  private double tail(double value, double extreme, int centroid) {
    double passed = position(value, extreme, means[centroid]) * (half(centroid) - 1);
    return (value == extreme ? 0.5 : 1 + passed) / total;
  }

  /**
   * The estimated rank of a value, with halves rounded down. Returns -2 if the digest is empty, and
   * -1 if the value precedes all observations in the requested order.
   */
  long rank(double value, boolean isReverse) {
    if (last < 0) {
      return -2;
    } else if (value < min || value > max) {
      return (value < min) == isReverse ? (long) total : -1;
    }
    double below = cdf(value) * total;
    return isReverse ? (long) total - Math.round(below) : -Math.round(-below);
  }

  double byRank(double rank, boolean isReverse) {
    if (last < 0) {
      return Double.NaN;
    } else if (rank == 0) {
      return isReverse ? max : min;
    } else if (rank >= total) {
      return isReverse ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return quantile((isReverse ? total - rank - 1 : rank) / total);
  }

  /** The mean of the observations between two quantiles. */
  double trimmedMean(double lowFraction, double highFraction) {
    double low = Math.floor(total * lowFraction);
    double high = Math.ceil(total * highFraction);
    double sum = 0;
    double count = 0;
    double runningMean = 0;
    for (int i = first(c -> before[c + 1] > low); i <= last && before[i] < high; i++) {
      double share = Math.min(before[i + 1] - Math.max(low, before[i]), high - before[i]);
      sum += means[i] * share;
      count += share;
      runningMean = between(runningMean, means[i], share / count);
    }
    // The sum rounds as in Redis, but overflows near the largest doubles.
    return Double.isFinite(sum) ? sum / count : runningMean;
  }
}
