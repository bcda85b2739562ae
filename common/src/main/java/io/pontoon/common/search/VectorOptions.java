package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The parameters of a vector field.
 *
 * @param hnsw whether it has a graph; otherwise its algorithm is FLAT
 * @param type the element type, such as FLOAT32
 * @param metric L2, IP or COSINE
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
    double epsilon) {
  public static final int DIMENSION_MAX = 32_768;
  public static final int EF_MAX = 1_000_000;

  private static final int M_MAX = 512;
  private static final int EF_CONSTRUCTION_MAX = 4096;
  private static final List<String> TYPES =
      List.of("FLOAT32", "FLOAT64", "FLOAT16", "BFLOAT16", "INT8", "UINT8");
  private static final List<String> METRICS = List.of("L2", "IP", "COSINE");

  /** Reads the algorithm and its counted parameters. */
  static VectorOptions parse(Words words) {
    String algorithm = words.next("vector similarity algorithm").toUpperCase(Locale.ROOT);
    if (!algorithm.equals("HNSW") && !algorithm.equals("FLAT")) {
      throw Words.bad("vector similarity algorithm", "Unknown argument; use FLAT or HNSW");
    }
    List<String> parameters = words.counted("vector similarity number of parameters");
    if (parameters.size() % 2 != 0) {
      throw new SearchException(
          "Bad number of arguments for vector similarity index: got "
              + parameters.size()
              + " but expected an even number, as names and values");
    }
    return parse(algorithm, new Words(parameters));
  }

  private static VectorOptions parse(String algorithm, Words words) {
    boolean hnsw = algorithm.equals("HNSW");
    String index = "vector similarity " + algorithm + " index ";
    String type = "";
    String metric = "";
    int dimension = 0;
    int m = 16;
    int efConstruction = 200;
    int efRuntime = 10;
    double epsilon = 0.01;
    while (words.hasNext()) {
      if (words.accept("TYPE")) {
        type = oneOf(TYPES, words.next(), index + "`TYPE`");
      } else if (words.accept("DIM")) {
        dimension = words.nextInt(index + "`DIM`", 1, DIMENSION_MAX);
      } else if (words.accept("DISTANCE_METRIC")) {
        metric = oneOf(METRICS, words.next(), index + "`DISTANCE_METRIC`");
      } else if (words.accept("INITIAL_CAP") || words.accept("BLOCK_SIZE")) {
        // Storage grows on demand, so these hints are only validated.
        words.nextLong(index + "capacity", 0, Long.MAX_VALUE);
      } else if (hnsw && words.accept("M")) {
        m = words.nextInt(index + "`M`", 2, M_MAX);
      } else if (hnsw && words.accept("EF_CONSTRUCTION")) {
        efConstruction = words.nextInt(index + "`EF_CONSTRUCTION`", 1, EF_CONSTRUCTION_MAX);
      } else if (hnsw && words.accept("EF_RUNTIME")) {
        efRuntime = words.nextInt(index + "`EF_RUNTIME`", 1, EF_MAX);
      } else if (hnsw && words.accept("EPSILON")) {
        epsilon = words.nextDouble(index + "`EPSILON`");
        if (epsilon <= 0) {
          throw Words.bad(index + "`EPSILON`", "the value must be positive");
        }
      } else {
        throw Words.bad("algorithm " + algorithm, SearchException.excerpt(words.next()));
      }
    }
    String missing =
        type.isEmpty()
            ? "TYPE"
            : dimension == 0 ? "DIM" : metric.isEmpty() ? "DISTANCE_METRIC" : "";
    if (!missing.isEmpty()) {
      throw new SearchException(
          "Missing mandatory parameter: cannot create %s index without specifying %s argument"
              .formatted(algorithm, missing));
    }
    return new VectorOptions(hnsw, type, dimension, metric, m, efConstruction, efRuntime, epsilon);
  }

  private static String oneOf(List<String> choices, String word, String option) {
    String choice = word.toUpperCase(Locale.ROOT);
    if (!choices.contains(choice)) {
      throw Words.bad(option, "Unknown argument; use one of " + String.join(", ", choices));
    }
    return choice;
  }

  public String algorithm() {
    return hnsw ? "HNSW" : "FLAT";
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
    words.addAll(List.of(algorithm(), hnsw ? "14" : "6", "TYPE", type));
    words.addAll(List.of("DIM", Integer.toString(dimension), "DISTANCE_METRIC", metric));
    if (hnsw) {
      words.addAll(List.of("M", Integer.toString(m)));
      words.addAll(List.of("EF_CONSTRUCTION", Integer.toString(efConstruction)));
      words.addAll(List.of("EF_RUNTIME", Integer.toString(efRuntime)));
      words.addAll(List.of("EPSILON", DoubleText.of(epsilon)));
    }
  }
}
