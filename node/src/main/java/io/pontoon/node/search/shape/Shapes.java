package io.pontoon.node.search.shape;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.geom.TopologyException;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.operation.valid.TopologyValidationError;

/** Reads well-known text into valid shapes in the plane. */
@NullMarked
public final class Shapes {
  public static final int POINTS_MAX = 100_000;

  /** The work of parsing or comparing a shape, for each of its points. */
  public static final int UNITS_OF_POINT = 50;

  private static final int HOLES_MAX = 256;

  /**
   * Limits the pairs of edges whose bounding boxes overlap, because JTS compares each pair and
   * cannot pause.
   */
  private static final long OVERLAPS_MAX = 10_000_000;

  private Shapes() {}

  /** Throws a {@link SearchException} that begins with {@code error} for a bad shape. */
  public static Geometry parse(String text, Field field, String error) {
    try {
      Geometry shape = read(text);
      return field.has(Field.Flag.FLAT) ? valid(shape) : new Sphere().flatten(shape);
    } catch (ParseException | IllegalArgumentException | TopologyException e) {
      throw new SearchException(
          error + ": " + SearchException.excerpt(String.valueOf(e.getMessage())));
    }
  }

  private static Geometry read(String text) throws ParseException {
    require(text.matches("(?is)\\s*(POINT|POLYGON).*"), "Should start with 'POLYGON' or 'POINT'");
    checkPoints(text.chars().filter(c -> c == ',').count() + 1);
    WKTReader reader = new WKTReader();
    reader.setFixStructure(true);
    reader.setIsOldJtsCoordinateSyntaxAllowed(false);
    // Redis also takes a comma between the coordinates of a point.
    Geometry shape = reader.read(text.startsWith("POINT") ? text.replace(',', ' ') : text);
    require(!shape.isEmpty(), "invalid geometry: Geometry has too few points");
    require(
        !(shape instanceof Polygon polygon) || polygon.getNumInteriorRing() <= HOLES_MAX,
        "a polygon is limited to " + HOLES_MAX + " holes");
    return shape;
  }

  static Geometry valid(Geometry shape) {
    Coordinate[] points = shape.getCoordinates();
    require(
        overlaps(points, Coordinate.X) <= OVERLAPS_MAX
            || overlaps(points, Coordinate.Y) <= OVERLAPS_MAX,
        "too many long edges lie side by side; simplify the polygon");
    TopologyValidationError mistake = new IsValidOp(shape).getValidationError();
    if (mistake != null) {
      throw new IllegalArgumentException("invalid geometry: " + mistake);
    }
    return shape;
  }

  static void checkPoints(long count) {
    require(count <= POINTS_MAX, "a shape is limited to " + POINTS_MAX + " points; simplify it");
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** The pairs of edges whose extents along one axis overlap. */
  private static long overlaps(Coordinate[] points, int axis) {
    double[] starts = new double[points.length - 1];
    double[] ends = new double[starts.length];
    for (int i = 0; i < starts.length; i++) {
      starts[i] = Math.min(points[i].getOrdinate(axis), points[i + 1].getOrdinate(axis));
      ends[i] = Math.max(points[i].getOrdinate(axis), points[i + 1].getOrdinate(axis));
    }
    Arrays.sort(starts);
    Arrays.sort(ends);
    long pairs = 0;
    int ended = 0;
    for (int i = 0; i < starts.length; i++) {
      while (ends[ended] < starts[i]) {
        ended++;
      }
      pairs += i - ended;
    }
    return pairs;
  }
}
