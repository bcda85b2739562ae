package io.pontoon.node.search.match;

import io.pontoon.common.search.query.Operator;
import io.pontoon.node.search.shape.ShapeIndex;
import io.pontoon.node.search.shape.Shapes;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.relateng.TopologyPredicate;

/** Matches shapes by their relation to the query's. Bounding boxes decide most candidates. */
@NullMarked
final class ShapeMatcher extends Matcher {
  private final Operator.Shape condition;
  private final ShapeIndex shapes;
  private final Envelope wanted = new Envelope();
  private final Envelope box = new Envelope();
  private @Nullable RelateNG prepared;
  private int points;

  ShapeMatcher(Evaluation evaluation, double weight, ShapeIndex shapes, Operator.Shape condition) {
    super(evaluation, weight);
    this.shapes = shapes;
    this.condition = condition;
  }

  /** Parses the query's shape, and returns the number of its points. */
  int prepare() {
    Geometry shape =
        Shapes.parse(condition.text(), condition.field(), "Error querying geoshape index");
    wanted.init(shape.getEnvelopeInternal());
    prepared = RelateNG.prepare(shape);
    points = shape.getNumPoints();
    evaluation.budget.spend((10L + points) * Shapes.UNITS_OF_POINT);
    return points;
  }

  @Override
  boolean narrow(long[] bits, int window) {
    return verify(bits, window, this::relates);
  }

  @Override
  boolean test(int document) {
    score = evaluation.scoring.condition(document, weight);
    return relates(document);
  }

  private boolean relates(int document) {
    evaluation.budget.spend(3);
    if (!shapes.readBox(document, box)) {
      return false;
    }
    return switch (condition.relation()) {
      case WITHIN -> wanted.covers(box) && holds(document, RelatePredicate.contains());
      case CONTAINS -> box.covers(wanted) && holds(document, RelatePredicate.within());
      case INTERSECTS -> box.intersects(wanted) && holds(document, RelatePredicate.intersects());
      case DISJOINT -> !box.intersects(wanted) || holds(document, RelatePredicate.disjoint());
    };
  }

  /** Tests a predicate with the query's shape as its first operand. */
  private boolean holds(int document, TopologyPredicate predicate) {
    Geometry shape = shapes.get(document);
    evaluation.budget.spend((4L + shape.getNumPoints()) * Shapes.UNITS_OF_POINT + points / 8);
    return Objects.requireNonNull(prepared).evaluate(shape, predicate);
  }
}
