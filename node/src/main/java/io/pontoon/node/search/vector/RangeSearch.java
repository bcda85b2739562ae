package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;
import org.roaringbitmap.RoaringBitmap;

/** The search for all documents within a radius of a vector. */
@NullMarked
public final class RangeSearch extends VectorSearch {
  /** The walk keeps this many nodes even outside the radius, so that it can find its way inside. */
  private static final int EF = 64;

  private final RoaringBitmap documents = new RoaringBitmap();
  private final double radius;
  private final double epsilon;

  RangeSearch(
      VectorIndex index, byte[] blob, double radius, double epsilon, Candidates candidates) {
    super(index, blob, candidates, EF);
    this.radius = radius;
    this.epsilon = epsilon;
  }

  /** The results, once the search is done. */
  public RoaringBitmap documents() {
    return documents;
  }

  @Override
  void offer(int document, double distance) {
    if (distance <= radius) {
      documents.add(document);
    }
  }

  @Override
  void enterLowestLevel(Walk walk) {
    float reach = (float) (radius + Math.abs(radius) * epsilon);
    walk.reportWithin(reach + space.graphError(reach), this::offerNode);
    walk.descend(EF, node -> true);
  }

  @Override
  boolean wants(float distance) {
    return false;
  }

  @Override
  boolean isSatisfied(Walk walk) {
    return true;
  }

  @Override
  boolean widen() {
    return false;
  }

  @Override
  boolean finish(long limit) {
    return true;
  }
}
