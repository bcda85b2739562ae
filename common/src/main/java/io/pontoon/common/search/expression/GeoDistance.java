package io.pontoon.common.search.expression;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import org.jspecify.annotations.NullMarked;

/** The function {@code geodistance}. A point is the string "longitude,latitude" or two numbers. */
@NullMarked
final class GeoDistance {
  private record Point(double longitude, double latitude) {}

  /** The radius that Redis uses, in metres. */
  private static final double EARTH_RADIUS = 6372797.560856;

  private GeoDistance() {}

  /** The distance in metres with two decimals, or NaN if an argument is not a point. */
  static Value between(Call call) {
    boolean twoNumbers = call.count() == 4 || (call.count() == 3 && !Double.isNaN(call.number(0)));
    int second = twoNumbers ? 2 : 1;
    Point a = point(call, 0, second);
    Point b = point(call, second, call.count());
    double u = StrictMath.sin(Math.toRadians(b.latitude() - a.latitude()) / 2);
    double v = StrictMath.sin(Math.toRadians(b.longitude() - a.longitude()) / 2);
    double scale =
        StrictMath.cos(Math.toRadians(a.latitude())) * StrictMath.cos(Math.toRadians(b.latitude()));
    double metres =
        2 * EARTH_RADIUS * StrictMath.asin(Math.sqrt(Math.min(1, u * u + scale * v * v)));
    return Value.of(Math.floor(metres * 100 + 0.5) / 100);
  }

  private static Point point(Call call, int from, int to) {
    if (to - from == 2) {
      return new Point(call.number(from), call.number(from + 1));
    }
    String text = Values.text(call.get(from)).strip();
    int separator = text.indexOf(',') >= 0 ? text.indexOf(',') : text.indexOf(' ');
    if (separator < 0) {
      return new Point(Double.NaN, Double.NaN);
    }
    return new Point(
        ByteStrings.number(text.substring(0, separator).strip()),
        ByteStrings.number(text.substring(separator + 1).strip()));
  }
}
