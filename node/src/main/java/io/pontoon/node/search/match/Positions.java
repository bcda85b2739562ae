package io.pontoon.node.search.match;

import io.pontoon.common.search.SearchException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The positions in one document of each operand of a clause that has text terms. */
@NullMarked
final class Positions {
  /** Limits how long one document can block its lane. */
  private static final int POSITIONS_MAX = 1 << 19;

  private final List<int[]> operands = new ArrayList<>();
  private int[] buffer = new int[8];
  private int count;
  private int total;

  private Positions() {}

  /**
   * Collects the positions of matchers that have just matched a document.
   *
   * @param separatesFields whether a gap lies between one field's last word and the next's first
   */
  static Positions of(List<Matcher> matchers, int document, boolean separatesFields) {
    Positions positions = new Positions();
    for (Matcher matcher : matchers) {
      matcher.visitTerms(term ->
          term.visitOccurrences(
              document,
              (position, field) -> positions.add(position + (separatesFields ? field : 0))));
      matcher.evaluation.budget.spend(8 + 3L * positions.count);
      positions.endOperand();
    }
    return positions;
  }

  /** Whether the operands occur in order with at most {@code slop} other words between them. */
  boolean inOrderWithin(long slop) {
    if (operands.size() < 2) {
      return true;
    }
    int[] next = new int[operands.size()];
    for (int first : operands.getFirst()) {
      int last = first;
      int reached = 1;
      while (reached < next.length && last - first - (reached - 1) <= slop) {
        int[] positions = operands.get(reached);
        while (next[reached] < positions.length && positions[next[reached]] <= last) {
          next[reached]++;
        }
        if (next[reached] == positions.length) {
          return false;
        }
        last = positions[next[reached++]];
      }
      if (reached == next.length && last - first - (reached - 1) <= slop) {
        return true;
      }
    }
    return false;
  }

  /** Whether the operands occur in any order with at most {@code slop} other words between them. */
  boolean within(long slop) {
    long[] merged = new long[total];
    int end = 0;
    for (int operand = 0; operand < operands.size(); operand++) {
      for (int position : operands.get(operand)) {
        merged[end++] = ((long) position << 32) | operand;
      }
    }
    Arrays.sort(merged);
    int[] inWindow = new int[operands.size()];
    int covered = 0;
    int first = 0;
    for (long last : merged) {
      covered += inWindow[(int) last]++ == 0 ? 1 : 0;
      while (inWindow[(int) merged[first]] > 1) {
        inWindow[(int) merged[first++]]--;
      }
      if (covered == inWindow.length && (last >>> 32) - (merged[first] >>> 32) < slop + covered) {
        return true;
      }
    }
    return operands.isEmpty();
  }

  /**
   * Redis's distance penalty: the square root of the sum of the squared minimum distances between
   * neighboring operands.
   */
  int spread(int children) {
    double squares = 0;
    for (int i = 0; i + 1 < operands.size(); i++) {
      double distance = leastDistance(operands.get(i), operands.get(i + 1));
      squares += distance * distance;
    }
    return squares == 0 ? children - 1 : (int) Math.sqrt(squares);
  }

  private static int leastDistance(int[] one, int[] other) {
    int least = Integer.MAX_VALUE;
    int i = 0;
    int j = 0;
    while (least > 1 && i < one.length && j < other.length) {
      least = Math.min(least, Math.abs(one[i] - other[j]));
      if (one[i] < other[j]) {
        i++;
      } else {
        j++;
      }
    }
    return least;
  }

  private boolean add(int position) {
    if (++total > POSITIONS_MAX) {
      throw new SearchException(
          "The query compares more than "
              + POSITIONS_MAX
              + " word positions in one document; use a shorter phrase or rarer words");
    }
    if (count == buffer.length) {
      buffer = Arrays.copyOf(buffer, 2 * count);
    }
    buffer[count++] = position;
    return true;
  }

  private void endOperand() {
    if (count > 0) {
      Arrays.sort(buffer, 0, count);
      operands.add(Arrays.copyOf(buffer, count));
      count = 0;
    }
  }
}
