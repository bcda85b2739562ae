package io.pontoon.node.command.zset;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.SortedSets;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Places in sorted sets: https://redis.io/docs/latest/commands/?group=geo. */
public final class GeoCommands {
  private static final int DISTANCE_DIGITS = 4;
  private static final int COORDINATE_DIGITS = 17;

  private GeoCommands() {}

  public static void bind(Binder binder) {
    binder.bind("geoadd", AddCommand::places);
    binder.bind("geodist", GeoCommands::dist);
    binder.bind("geohash", x -> each(x, true));
    binder.bind("geopos", x -> each(x, false));
    GeoSearch.bind(binder);
  }

  /** With so many digits behind the point. */
  static String fixed(double value, int digits) {
    return new BigDecimal(value).setScale(digits, RoundingMode.HALF_EVEN).toPlainString();
  }

  /**
   * Reads longitude and latitude from two arguments into {@code to}; false when the error is the
   * reply.
   */
  static boolean readPlace(Execution x, int i, double[] to) {
    Args args = x.args;
    for (int j = 0; j < 2; j++) {
      to[j] = Doubles.parse(args.array(), args.offset(i + j), args.length(i + j));
      if (Double.isNaN(to[j])) {
        x.reply.error(Errors.NOT_A_FLOAT);
        return false;
      }
    }
    if (Math.abs(to[0]) > Geohash.LONGITUDE_MAX || Math.abs(to[1]) > Geohash.LATITUDE_MAX) {
      x.reply.error(
          "ERR invalid longitude,latitude pair " + sixDigits(to[0]) + "," + sixDigits(to[1]));
      return false;
    }
    return true;
  }

  private static String sixDigits(double value) {
    String sign = Math.copySign(1, value) < 0 ? "-" : ""; // as in C, also before a zero
    return Double.isInfinite(value) ? Doubles.text(value) : sign + fixed(Math.abs(value), 6);
  }

  /** Metres in the unit that an argument names; 0 when the error is the reply. */
  static double unit(Execution x, int i) {
    double metres =
        x.args.is(i, "M")
            ? 1
            : x.args.is(i, "KM")
                ? 1000
                : x.args.is(i, "FT") ? 0.3048 : x.args.is(i, "MI") ? 1609.34 : 0;
    if (metres == 0) {
      x.reply.error("ERR unsupported unit provided. please use M, KM, FT, MI");
    }
    return metres;
  }

  static void replyDistance(Execution x, double distance) {
    x.reply.bulk(fixed(distance, DISTANCE_DIGITS));
  }

  static void replyPlace(Execution x, double score) {
    x.reply.array(2);
    replyCoordinate(x, Geohash.longitude(score));
    replyCoordinate(x, Geohash.latitude(score));
  }

  private static void replyCoordinate(Execution x, double value) {
    if (x.settings().repliesAsRedis8()) {
      x.reply.number(DoubleText.of(value));
      return;
    }
    BigDecimal rounded = new BigDecimal(value).setScale(COORDINATE_DIGITS, RoundingMode.HALF_EVEN);
    x.reply.number(rounded.stripTrailingZeros().toPlainString());
  }

  private static void dist(Execution x) {
    double unit = x.args.count() == 3 ? 1 : 0;
    if (x.args.count() > 4) {
      x.reply.error(Errors.SYNTAX);
      return;
    }
    unit = unit == 0 ? unit(x, 3) : unit;
    long set = unit == 0 ? WRONG_TYPE : x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    SortedSets sets = x.keyspace.sortedSets();
    if (!SortedSetCommands.find(x, set, 1)) {
      x.reply.nil();
      return;
    }
    double from = sets.score();
    if (!SortedSetCommands.find(x, set, 2)) {
      x.reply.nil();
      return;
    }
    double to = sets.score();
    double distance =
        Geohash.distance(
            Geohash.longitude(from),
            Geohash.latitude(from),
            Geohash.longitude(to),
            Geohash.latitude(to));
    replyDistance(x, distance / unit);
  }

  private static void each(Execution x, boolean asHash) {
    long set = x.use(0, SORTED_SET);
    if (set == WRONG_TYPE) {
      return;
    }
    x.reply.array(x.args.count() - 1);
    for (int i = 1; i < x.args.count(); i++) {
      boolean there = SortedSetCommands.find(x, set, i);
      double score = there ? x.keyspace.sortedSets().score() : 0;
      if (there && asHash) {
        x.reply.bulk(Geohash.text(score));
      } else if (there) {
        replyPlace(x, score);
      } else if (asHash) {
        x.reply.nil();
      } else {
        x.reply.nilArray();
      }
    }
  }
}
