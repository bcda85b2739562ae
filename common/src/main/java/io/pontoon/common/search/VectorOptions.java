package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a vector field.
 *
 * @param hnsw whether the field has an HNSW graph; otherwise its algorithm is FLAT
 * @param type the element type, such as FLOAT32
 * @param metric L2, IP or COSINE
 * @param vamana null unless it was declared as SVS-VAMANA, which is implemented with an HNSW graph
 */
@NullMarked
public record VectorOptions(
    boolean hnsw,
    String type,
    int dimension,
    String metric,
    int m,
    int efConstruction,
    int efRuntime,
    double epsilon,
    @Nullable Vamana vamana) {
  public static final int DIMENSION_MAX = 32_768;
  public static final int EF_MAX = 1_000_000;

  static final String VAMANA = "SVS-VAMANA";

  /** The parameters that only SVS-VAMANA has; empty or 0 where they do not apply. */
  public record Vamana(
      int degree, String compression, int trainingThreshold, int reducedDimension) {}

  boolean fitsVersion8() {
    return vamana == null && m >= 2 && m <= 512 && efConstruction <= 4096 && epsilon > 0;
  }

  public String algorithm() {
    return vamana != null ? VAMANA : hnsw ? "HNSW" : "FLAT";
  }

  /** The length of one vector as a blob. */
  public int blobBytes() {
    return dimension
        * switch (type) {
          case "FLOAT64" -> 8;
          case "FLOAT32" -> 4;
          case "FLOAT16", "BFLOAT16" -> 2;
          default -> 1;
        };
  }

  void addWords(List<String> words) {
    List<Object> pairs =
        new ArrayList<>(List.of("TYPE", type, "DIM", dimension, "DISTANCE_METRIC", metric));
    if (vamana != null) {
      Collections.addAll(
          pairs, "GRAPH_MAX_DEGREE", vamana.degree, "CONSTRUCTION_WINDOW_SIZE", efConstruction);
      Collections.addAll(pairs, "SEARCH_WINDOW_SIZE", efRuntime);
      if (!vamana.compression.isEmpty()) {
        Collections.addAll(
            pairs,
            "COMPRESSION",
            vamana.compression,
            "TRAINING_THRESHOLD",
            vamana.trainingThreshold);
      }
      if (vamana.reducedDimension > 0) {
        Collections.addAll(pairs, "REDUCE", vamana.reducedDimension);
      }
    } else if (hnsw) {
      Collections.addAll(pairs, "M", m, "EF_CONSTRUCTION", efConstruction, "EF_RUNTIME", efRuntime);
    }
    if (hnsw) {
      Collections.addAll(pairs, "EPSILON", DoubleText.of(epsilon));
    }
    words.addAll(List.of(algorithm(), Integer.toString(pairs.size())));
    pairs.forEach(word -> words.add(word.toString()));
  }
}
