package io.pontoon.node.command.zset;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.SortedSets;
import java.util.Arrays;

/**
 * A part of a sorted set between two bounds: ranks, scores or, where all scores are equal, members.
 * Whatever the bounds are, it is members in a row.
 */
final class ScoreRange {
  enum Kind {
    RANK,
    SCORE,
    LEX
  }

  private static final byte[] NONE = {};

  /** A score or a member, and whether what equals it lies on its far side. */
  private record Bound(double score, byte[] member, boolean isBehind) {}

  private final Execution x;
  private final Kind kind;
  private long start;
  private long end;
  private Bound least;
  private Bound most;

  private long first;
  private long count;

  private ScoreRange(Execution x, Kind kind) {
    this.x = x;
    this.kind = kind;
  }

  /** Reads the bounds that two arguments name; null when the error is the reply. */
  static ScoreRange read(Execution x, Kind kind, int min, int max) {
    ScoreRange range = new ScoreRange(x, kind);
    if (kind == Kind.RANK) {
      boolean sound = x.parser.integer(min);
      range.start = x.parser.number;
      sound = sound && x.parser.integer(max);
      range.end = x.parser.number;
      return sound ? range : null;
    }
    range.least = range.bound(min, false);
    range.most = range.bound(max, true);
    if (range.least == null || range.most == null) {
      x.reply.error(
          kind == Kind.SCORE
              ? "ERR min or max is not a float"
              : "ERR min or max not valid string range item");
      return null;
    }
    return range;
  }

  /** {@code isBehind}: the bound is the upper one, and lies behind what equals it if inclusive. */
  private Bound bound(int i, boolean isBehind) {
    Args args = x.args;
    byte[] from = args.array();
    int at = args.offset(i);
    int length = args.length(i);
    byte mark = length == 0 ? 0 : from[at];
    boolean exclusive = mark == '(';
    if (kind == Kind.SCORE) {
      int skipped = exclusive ? 1 : 0;
      x.spend(length);
      double score = Doubles.parseBound(from, at + skipped, length - skipped);
      return Double.isNaN(score) ? null : new Bound(score, NONE, isBehind != exclusive);
    }
    if (length == 1 && (mark == '-' || mark == '+')) {
      return new Bound(0, null, mark == '+');
    }
    return exclusive || mark == '['
        ? new Bound(0, Arrays.copyOfRange(from, at + 1, at + length), isBehind != exclusive)
        : null;
  }

  /** How many members stand before a bound. */
  private long before(long set, Bound bound) {
    SortedSets sets = x.keyspace.sortedSets();
    if (kind == Kind.SCORE) {
      // Behind all of one score is before all of the next higher one.
      return bound.isBehind && bound.score == Double.POSITIVE_INFINITY
          ? sets.size(set)
          : sets.rank(set, bound.isBehind ? Math.nextUp(bound.score) : bound.score, NONE, 0, 0);
    }
    if (bound.member == null) {
      return bound.isBehind ? sets.size(set) : 0;
    }
    // Behind a member is before the same one with a zero byte more.
    int length = bound.member.length + (bound.isBehind ? 1 : 0);
    byte[] member = Arrays.copyOf(bound.member, length);
    sets.seek(set, sets.size(set) - 1);
    double highest = sets.score();
    sets.seek(set, 0);
    return sets.score() == highest
        ? sets.rank(set, highest, member, 0, length)
        : bisect(set, member);
  }

  /**
   * The rank of a member among different scores. Redis promises nothing for these, but answers
   * right when members rise with their scores, and applications count on that.
   */
  private long bisect(long set, byte[] member) {
    SortedSets sets = x.keyspace.sortedSets();
    long low = 0;
    long high = sets.size(set);
    while (low < high) {
      long middle = (low + high) >>> 1;
      sets.seek(set, middle);
      byte[] there = new byte[sets.length()];
      sets.read(there, 0);
      if (Arrays.compareUnsigned(there, member) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Finds the range in a set, which may be {@link io.pontoon.node.store.Keyspace#ABSENT}; ranks are
   * counted from the last one if {@code reversed}.
   */
  void find(long set, boolean reversed) {
    long size = set == ABSENT ? 0 : x.keyspace.sortedSets().size(set);
    long last;
    if (size == 0) {
      first = 0;
      last = -1;
    } else if (kind == Kind.RANK) {
      // Both within the set, or what lies between them could be more than a number holds.
      long from = Math.clamp(start < 0 ? start + size : start, 0, size);
      long to = Math.clamp(end < 0 ? end + size : end, -1, size - 1);
      first = reversed ? size - 1 - to : from;
      last = reversed ? size - 1 - from : to;
    } else {
      first = before(set, least);
      last = before(set, most) - 1;
    }
    count = last < first ? 0 : last - first + 1; // the difference alone may overflow
  }

  /** The rank of the first member, as {@link #find} has found it. */
  long first() {
    return first;
  }

  long count() {
    return count;
  }
}
