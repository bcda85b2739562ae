package io.pontoon.node.command.zset;

/**
 * Places as whole numbers of 52 bits: 26 of the latitude and 26 of the longitude, in turn, so that
 * near places mostly have near numbers. Angles in degrees, distances in metres, on a sphere as
 * Redis has it. Computed with {@link StrictMath}, so that every replica gets the same digits.
 */
final class Geohash {
  static final int STEPS = 26;
  static final double LONGITUDE_MAX = 180;

  /** Of the Mercator projection: there are no places nearer to the poles. */
  static final double LATITUDE_MAX = 85.05112878;

  private static final double EARTH_RADIUS = 6372797.560856;
  private static final String DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";

  private Geohash() {}

  /** The number of the part, of {@code 2^steps}, in which a value between -max and max lies. */
  static long part(double value, double max, int steps) {
    return (long) ((value + max) / (2 * max) * (1L << steps));
  }

  /** Where a part begins. */
  static double begin(long part, double max, int steps) {
    return -max + part * 1.0 / (1L << steps) * (2 * max);
  }

  static long of(double longitude, double latitude) {
    return mix(part(latitude, LATITUDE_MAX, STEPS), part(longitude, LONGITUDE_MAX, STEPS));
  }

  /** Bits of both in turn, the lowest of {@code even} first. */
  static long mix(long even, long odd) {
    return Long.expand(even, 0x5555555555555555L) | Long.expand(odd, 0xaaaaaaaaaaaaaaaaL);
  }

  static double longitude(double score) {
    long part = Long.compress((long) score, 0xaaaaaaaaaaaaaaaaL);
    return middle(part, LONGITUDE_MAX);
  }

  static double latitude(double score) {
    long part = Long.compress((long) score, 0x5555555555555555L);
    return middle(part, LATITUDE_MAX);
  }

  private static double middle(long part, double max) {
    double middle = (begin(part, max, STEPS) + begin(part + 1, max, STEPS)) / 2;
    return Math.clamp(middle, -max, max);
  }

  static double distance(
      double longitude, double latitude, double otherLongitude, double otherLatitude) {
    double v = StrictMath.sin((radians(otherLongitude) - radians(longitude)) / 2);
    if (v == 0) {
      return EARTH_RADIUS * Math.abs(radians(otherLatitude) - radians(latitude));
    }
    double from = radians(latitude);
    double to = radians(otherLatitude);
    double u = StrictMath.sin((to - from) / 2);
    double a = u * u + StrictMath.cos(from) * StrictMath.cos(to) * v * v;
    return 2 * EARTH_RADIUS * StrictMath.asin(Math.sqrt(a));
  }

  static double radians(double degrees) {
    return degrees * (Math.PI / 180);
  }

  /** The angle under which a length lies on the equator. */
  static double degrees(double metres) {
    return metres / EARTH_RADIUS / (Math.PI / 180);
  }

  /**
   * As it is written elsewhere: latitudes up to 90 degrees, 11 digits of which 52 bits are known.
   */
  static String text(double score) {
    long hash = mix(part(latitude(score), 90, STEPS), part(longitude(score), LONGITUDE_MAX, STEPS));
    StringBuilder text = new StringBuilder();
    for (int shift = 2 * STEPS - 5; shift >= 0; shift -= 5) {
      text.append(DIGITS.charAt((int) (hash >>> shift) & 31));
    }
    return text.append(DIGITS.charAt(0)).toString();
  }
}
