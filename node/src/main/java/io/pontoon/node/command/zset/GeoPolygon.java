package io.pontoon.node.command.zset;

import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The area of Valkey's BYPOLYGON. Its edges are straight lines in longitude and latitude. */
@NullMarked
final class GeoPolygon {
  /** Each vertex is a pair of longitude and latitude. */
  private final double[][] vertices;

  private GeoPolygon(double[][] vertices) {
    this.vertices = vertices;
  }

  /**
   * Reads the vertex count at {@code i}, then the vertices. Returns null after writing an error
   * reply.
   */
  static @Nullable GeoPolygon parse(Execution x, int i) {
    if (!x.parser.isInteger(i, Long.MIN_VALUE, "ERR invalid number of vertices")) {
      return null;
    }
    long count = x.parser.number;
    if (count < 3 || count > (x.args.count() - i - 1) / 2) {
      x.reply.error("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
      return null;
    }
    double[][] vertices = new double[(int) count][2];
    for (int vertex = 0; vertex < count; vertex++) {
      if (!GeoCommands.readPlace(x, i + 1 + 2 * vertex, vertices[vertex])) {
        return null;
      }
    }
    return new GeoPolygon(vertices);
  }

  int size() {
    return vertices.length;
  }

  /** A circle that holds the polygon, around the centroid from which distances are measured. */
  GeoArea enclosingCircle() {
    double[] sum = new double[3];
    for (double[] vertex : vertices) {
      double longitude = Geohash.radians(vertex[0]);
      double latitude = Geohash.radians(vertex[1]);
      sum[0] += StrictMath.cos(latitude) * StrictMath.cos(longitude);
      sum[1] += StrictMath.cos(latitude) * StrictMath.sin(longitude);
      sum[2] += StrictMath.sin(latitude);
    }
    double longitude = Math.toDegrees(StrictMath.atan2(sum[1], sum[0]));
    double latitude = Math.toDegrees(StrictMath.atan2(sum[2], StrictMath.hypot(sum[0], sum[1])));
    latitude = Math.clamp(latitude, -Geohash.LATITUDE_MAX, Geohash.LATITUDE_MAX);
    // Find the vertices' largest differences from the centroid in longitude and in latitude. A
    // degree is longest at the equator, so converting them at that scale gives a radius that is
    // never too small.
    double across = 0;
    double along = 0;
    for (double[] vertex : vertices) {
      across = Math.max(across, Math.abs(vertex[0] - longitude));
      along = Math.max(along, Math.abs(vertex[1] - latitude));
    }
    double radius = StrictMath.hypot(across, along) / Geohash.degrees(1);
    return new GeoArea(longitude, latitude, true, 2 * radius, 2 * radius);
  }

  /**
   * Tests a point by the even-odd rule: a ray from a point inside crosses an odd number of edges.
   */
  boolean contains(double longitude, double latitude) {
    boolean inside = false;
    double[] from = vertices[vertices.length - 1];
    for (double[] to : vertices) {
      if ((to[1] > latitude) != (from[1] > latitude)) {
        inside ^= longitude < (from[0] - to[0]) * (latitude - to[1]) / (from[1] - to[1]) + to[0];
      }
      from = to;
    }
    return inside;
  }
}
