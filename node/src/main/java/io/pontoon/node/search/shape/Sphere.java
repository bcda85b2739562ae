package io.pontoon.node.search.shape;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.geom.PrecisionModel;
import org.locationtech.jts.geom.util.AffineTransformation;
import org.locationtech.jts.geom.util.PolygonExtracter;
import org.locationtech.jts.operation.overlayng.OverlayNG;
import org.locationtech.jts.operation.overlayng.OverlayNGRobust;
import org.locationtech.jts.operation.overlayng.UnaryUnionNG;

/**
 * Projects a shape on the globe onto the plane of longitudes and latitudes, because JTS knows only
 * the plane. An edge becomes short lines along its great circle, and a polygon is cut at the
 * antimeridian.
 */
@NullMarked
final class Sphere {
  private static final GeometryFactory FACTORY = new GeometryFactory();

  /** How far a line may stray from its great circle, in degrees: about a meter. */
  private static final double TOLERANCE = 1e-5;

  private int pointCount;
  private boolean enclosesPole;

  Geometry flatten(Geometry shape) {
    for (Coordinate point : shape.getCoordinates()) {
      Shapes.require(
          Math.abs(point.x) <= 360 && Math.abs(point.y) <= 90,
          "invalid geometry: a point is no longitude and latitude; use a FLAT field for others");
    }
    if (!(shape instanceof Polygon polygon)) {
      Coordinate point = shape.getCoordinate();
      return FACTORY.createPoint(new Coordinate(near(point.x, 0), point.y));
    }
    LinearRing shell = ring(polygon.getExteriorRing(), 0);
    LinearRing[] holes = new LinearRing[polygon.getNumInteriorRing()];
    Arrays.setAll(
        holes, i -> ring(polygon.getInteriorRingN(i), shell.getEnvelopeInternal().centre().x));
    if (!enclosesPole || holes.length == 0) {
      return cut(FACTORY.createPolygon(shell, holes));
    }
    // Around a pole, a hole may cross the meridian at which the shell was opened.
    List<Geometry> gaps =
        Arrays.stream(holes).map(hole -> cut(FACTORY.createPolygon(hole))).toList();
    Geometry all = Shapes.valid(FACTORY.buildGeometry(gaps));
    return OverlayNGRobust.overlay(
        cut(FACTORY.createPolygon(shell)), OverlayNGRobust.union(all), OverlayNG.DIFFERENCE);
  }

  /** The equivalent longitude that is within 180 degrees of {@code other}. */
  private static double near(double longitude, double other) {
    return longitude - 360 * Math.rint((longitude - other) / 360);
  }

  /** A ring whose longitudes begin near {@code start}, and do not jump at the antimeridian. */
  private LinearRing ring(LinearRing given, double start) {
    Shapes.require(!given.isEmpty(), "invalid geometry: Geometry has too few points");
    Coordinate[] corners = given.getCoordinates();
    Coordinate first = new Coordinate(near(corners[0].x, start), corners[0].y);
    List<Coordinate> points = new ArrayList<>(List.of(first));
    for (int i = 1; i < corners.length; i++) {
      Coordinate last = points.getLast();
      double step = corners[i].x - corners[i - 1].x;
      // An edge from -180 to 180 means the whole parallel, as in a box around the world.
      double longitude = Math.abs(step) == 360 ? last.x + step : near(corners[i].x, last.x);
      addEdge(last, new Coordinate(longitude, corners[i].y), points);
    }
    if (!points.getLast().equals2D(first)) {
      // The ring has gone around the globe, so it encloses the nearer pole.
      enclosesPole = true;
      double pole = Math.copySign(90, given.getEnvelopeInternal().centre().y);
      points.addAll(
          List.of(new Coordinate(points.getLast().x, pole), new Coordinate(first.x, pole), first));
    }
    return FACTORY.createLinearRing(points.toArray(Coordinate[]::new));
  }

  /** Halves an edge until it is straight. Polygons that share an edge get the same points. */
  private void addEdge(Coordinate from, Coordinate to, List<Coordinate> points) {
    double width = Math.abs(to.x - from.x);
    if (width > TOLERANCE && width < 180 && Math.abs(from.y) < 90 && Math.abs(to.y) < 90) {
      double tangents =
          StrictMath.tan(Math.toRadians(from.y)) + StrictMath.tan(Math.toRadians(to.y));
      double latitude =
          Math.toDegrees(
              StrictMath.atan(tangents / (2 * StrictMath.cos(Math.toRadians(width / 2)))));
      double length = StrictMath.hypot(width, to.y - from.y);
      double stray = Math.abs(latitude - (from.y + to.y) / 2) * width / length;
      // An edge across the equator bends both ways, so its middle may be on the line.
      if (stray > TOLERANCE || (from.y * to.y < 0 && length > 1)) {
        Coordinate middle = new Coordinate((from.x + to.x) / 2, latitude);
        addEdge(from, middle, points);
        addEdge(middle, to, points);
        return;
      }
    }
    Shapes.checkPoints(++pointCount);
    points.add(to);
  }

  /** Moves the parts beyond the antimeridian to the other side of the map. */
  private static Geometry cut(Polygon polygon) {
    Envelope map = new Envelope(-180, 180, -90, 90);
    Envelope extent = Shapes.valid(polygon).getEnvelopeInternal();
    if (map.covers(extent)) {
      return polygon;
    }
    Shapes.require(
        extent.getMinX() >= -540 && extent.getMaxX() <= 540,
        "invalid geometry: it winds around the globe more than once");
    List<Geometry> parts = new ArrayList<>();
    for (int shift = -360; shift <= 360; shift += 360) {
      Geometry moved = AffineTransformation.translationInstance(shift, 0).transform(polygon);
      PolygonExtracter.getPolygons(
          OverlayNGRobust.overlay(moved, FACTORY.toGeometry(map), OverlayNG.INTERSECTION), parts);
    }
    // A grid of a tenth of a millimeter closes the seam that rounding leaves around a pole.
    return UnaryUnionNG.union(parts, FACTORY, new PrecisionModel(1e9));
  }
}
