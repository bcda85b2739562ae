package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;

/** How the distance of two vectors is measured. The names are those of {@code FT.CREATE}. */
@NullMarked
public enum Metric {
  /** The squared Euclidean distance. */
  L2,
  /** One minus the dot product. */
  IP,
  /** One minus the cosine of the angle. */
  COSINE,
  /** The number of different bits in whole words of eight bytes. Only vector sets use it. */
  HAMMING
}
