package io.pontoon.node.search.index;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Encodes points for a {@link NumberIndex}, with the precision of Redis's geohashes. The latitude
 * comes first, so a circle's points lie within one range of codes.
 */
@NullMarked
public final class GeoPoints {
  private static final int BITS = 26;
  private static final long CELLS = 1L << BITS;
  private static final long PRESENT = 1L << (2 * BITS);
  private static final double LATITUDE_MAX = 85.05112878;
  private static final double EARTH_METERS = 6372797.560856;

  private GeoPoints() {}

  /** The code of a text with a longitude and a latitude, separated by a comma or a space. */
  static long parse(String text) {
    String point = text.strip();
    int separator = point.indexOf(',') >= 0 ? point.indexOf(',') : point.indexOf(' ');
    if (separator > 0) {
      double longitude = ByteStrings.number(point.substring(0, separator).strip());
      double latitude = ByteStrings.number(point.substring(separator + 1).strip());
      if (Math.abs(longitude) <= 180 && Math.abs(latitude) <= LATITUDE_MAX) {
        return code(longitude, latitude);
      }
      if (!Double.isNaN(longitude) && !Double.isNaN(latitude)) {
        throw new SearchException(
            String.format(Locale.ROOT, "Invalid geo coordinates: %f, %f", longitude, latitude));
      }
    }
    throw new SearchException("Invalid geo string");
  }

  /** The code of a point, which is clamped to the valid coordinates. */
  public static long code(double longitude, double latitude) {
    return PRESENT | (cell(latitude, LATITUDE_MAX) << BITS) | cell(longitude, 180);
  }

  /** The degrees of latitude that a distance spans, with a margin for the cells' size. */
  public static double degrees(double meters) {
    return Math.toDegrees((meters + 1) / EARTH_METERS);
  }

  /** The most degrees of longitude by which a point in a circle differs from its center. */
  public static double width(double latitude, double meters) {
    double degrees = degrees(meters);
    if (Math.abs(latitude) + degrees >= 90) {
      return 180;
    }
    double sine =
        StrictMath.sin(Math.toRadians(degrees)) / StrictMath.cos(Math.toRadians(latitude));
    return Math.toDegrees(StrictMath.asin(Math.min(1, sine)));
  }

  public static double longitude(long code) {
    return center(code, 180);
  }

  /** The haversine distance from a point to the center of a code's cell. */
  public static double meters(double longitude, double latitude, long code) {
    double otherLatitude = center(code >>> BITS, LATITUDE_MAX);
    double north = StrictMath.sin(Math.toRadians(otherLatitude - latitude) / 2);
    double east = StrictMath.sin(Math.toRadians(longitude(code) - longitude) / 2);
    double narrowing =
        StrictMath.cos(Math.toRadians(latitude)) * StrictMath.cos(Math.toRadians(otherLatitude));
    double chord = Math.sqrt(north * north + narrowing * east * east);
    return 2 * EARTH_METERS * StrictMath.asin(Math.min(1, chord));
  }

  private static long cell(double degrees, double max) {
    return Math.clamp((long) ((degrees + max) / (2 * max) * CELLS), 0, CELLS - 1);
  }

  private static double center(long cell, double max) {
    return ((cell & (CELLS - 1)) + 0.5) / CELLS * 2 * max - max;
  }
}
