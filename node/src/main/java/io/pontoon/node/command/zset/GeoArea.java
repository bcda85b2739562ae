package io.pontoon.node.command.zset;

import java.util.ArrayList;
import java.util.List;

/**
 * A circle or a box around a point, and the parts of the map that cover it: each of them is a range
 * of scores. The parts come in Redis's order, which shows where nobody asks for another.
 *
 * @param width of a box, in metres; of a circle its radius twice
 */
record GeoArea(double longitude, double latitude, boolean isCircle, double width, double height) {
  private static final double MERCATOR_MAX = 20037726.37;

  /** The part in the middle, those beside it, those at its corners: steps to north and east. */
  private static final int[][] PARTS = {
    {0, 0}, {1, 0}, {-1, 0}, {0, 1}, {0, -1}, {1, 1}, {1, -1}, {-1, 1}, {-1, -1}
  };

  /** Scores from one on to before another. */
  record Range(double from, double to) {}

  /** The distance of a place inside, in metres; NaN for one outside. */
  double distanceOf(double placeLongitude, double placeLatitude) {
    double distance = Geohash.distance(longitude, latitude, placeLongitude, placeLatitude);
    boolean inside =
        isCircle
            ? distance <= width / 2
            : Geohash.distance(placeLongitude, placeLatitude, placeLongitude, latitude)
                    <= height / 2
                && Geohash.distance(placeLongitude, placeLatitude, longitude, placeLatitude)
                    <= width / 2;
    return inside ? distance : Double.NaN;
  }

  List<Range> cover() {
    double radius =
        isCircle ? width / 2 : Math.sqrt(width / 2 * (width / 2) + height / 2 * (height / 2));
    double north = latitude + Geohash.degrees(height / 2);
    double south = latitude - Geohash.degrees(height / 2);
    double widest = latitude < 0 ? south : north;
    double aside = Geohash.degrees(width / 2) / StrictMath.cos(Geohash.radians(widest));
    int steps = steps(radius);
    long[] middle = middle(steps);
    // Beyond an edge the map goes on at the other one.
    long mask = (1L << steps) - 1;
    boolean tooSmall =
        latitudeOf((middle[0] + 1 & mask) + 1, steps) < north
            || latitudeOf(middle[0] - 1 & mask, steps) > south
            || longitudeOf((middle[1] + 1 & mask) + 1, steps) < longitude + aside
            || longitudeOf(middle[1] - 1 & mask, steps) > longitude - aside;
    if (steps > 1 && tooSmall) {
      steps--;
      middle = middle(steps);
    }
    boolean[] needless = {
      latitudeOf(middle[0], steps) < south,
      latitudeOf(middle[0] + 1, steps) > north,
      longitudeOf(middle[1], steps) < longitude - aside,
      longitudeOf(middle[1] + 1, steps) > longitude + aside
    };
    return parts(middle, steps, steps >= 2 ? needless : new boolean[4]);
  }

  /** {@code needless}: nothing is wanted in the south, north, west, east. */
  private static List<Range> parts(long[] middle, int steps, boolean[] needless) {
    List<Range> ranges = new ArrayList<>();
    long mask = (1L << steps) - 1;
    int shift = 2 * (Geohash.STEPS - steps);
    for (int[] part : PARTS) {
      boolean wanted =
          !(part[0] < 0 && needless[0]
              || part[0] > 0 && needless[1]
              || part[1] < 0 && needless[2]
              || part[1] > 0 && needless[3]);
      long hash = Geohash.mix(middle[0] + part[0] & mask, middle[1] + part[1] & mask);
      Range range = new Range(hash << shift, hash + 1 << shift);
      // Of a few large parts the neighbours on both sides are the same one.
      if (wanted && (ranges.isEmpty() || !ranges.getLast().equals(range))) {
        ranges.add(range);
      }
    }
    return ranges;
  }

  private long[] middle(int steps) {
    return new long[] {
      Geohash.part(latitude, Geohash.LATITUDE_MAX, steps),
      Geohash.part(longitude, Geohash.LONGITUDE_MAX, steps)
    };
  }

  private static double latitudeOf(long part, int steps) {
    return Geohash.begin(part, Geohash.LATITUDE_MAX, steps);
  }

  private static double longitudeOf(long part, int steps) {
    return Geohash.begin(part, Geohash.LONGITUDE_MAX, steps);
  }

  /** In how many steps the map is halved so that nine parts cover the area, mostly. */
  private int steps(double radius) {
    if (radius == 0) {
      return Geohash.STEPS;
    }
    int steps = -1;
    for (double range = radius; range < MERCATOR_MAX; range *= 2) {
      steps++;
    }
    double fromEquator = Math.abs(latitude);
    steps -= fromEquator > 80 ? 2 : fromEquator > 66 ? 1 : 0;
    return Math.clamp(steps, 1, Geohash.STEPS);
  }
}
