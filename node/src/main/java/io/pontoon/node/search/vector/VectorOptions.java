package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;

/**
 * The parameters of a vector field.
 *
 * @param hnsw whether the field has a graph; the remaining parameters apply only then
 * @param m the links of a node on each upper level; it has twice as many on the lowest
 * @param efConstruction the candidates that an insertion keeps
 * @param efRuntime the candidates that a search keeps, unless the query says otherwise
 * @param epsilon by what fraction of its radius a range search looks further
 */
@NullMarked
public record VectorOptions(
    VectorType type,
    int dimension,
    Metric metric,
    boolean hnsw,
    int m,
    int efConstruction,
    int efRuntime,
    double epsilon) {
  /**
   * Limits M. More links or candidates would not improve recall, and one step of an insertion would
   * take too long.
   */
  private static final int MAX_M = 128;

  private static final int MAX_EF_CONSTRUCTION = 4096;

  public VectorOptions {
    m = Math.clamp(m, 2, MAX_M);
    efConstruction = Math.clamp(efConstruction, m, MAX_EF_CONSTRUCTION);
  }

  /** The size of every vector that is stored or searched for. */
  public int blobBytes() {
    return dimension * type.bytes();
  }
}
