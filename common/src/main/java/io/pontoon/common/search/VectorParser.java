package io.pontoon.common.search;

import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Reads the algorithm of a vector field and its counted parameters. */
@NullMarked
final class VectorParser {
  private static final List<String> ALGORITHMS = List.of("FLAT", "HNSW", VectorOptions.VAMANA);
  private static final List<String> TYPES =
      List.of("FLOAT32", "FLOAT64", "FLOAT16", "BFLOAT16", "INT8", "UINT8");
  private static final List<String> METRICS = List.of("L2", "IP", "COSINE");
  private static final List<String> COMPRESSIONS =
      List.of("LVQ8", "LVQ4", "LVQ4x4", "LVQ4x8", "LeanVec4x8", "LeanVec8x8");
  private static final int BLOCK_SIZE = 1024;
  private static final int LINKS_MAX = 1 << 20;

  private final Words words;
  private final String algorithm;
  private final boolean isVamana;
  private String type = "";
  private String metric = "";
  private String compression = "";
  private int dimension;
  private int m = 16;
  private int degree = 32;
  private int efConstruction = 200;
  private int efRuntime = 10;
  private int trainingThreshold;
  private int reducedDimension;
  private double epsilon = 0.01;

  VectorParser(Words words) {
    this.words = words;
    String option = "vector similarity algorithm";
    algorithm =
        withWordsOfRedis7(
            () -> oneOf(words, ALGORITHMS, option),
            "one of " + String.join(", ", ALGORITHMS),
            "FLAT or HNSW");
    isVamana = algorithm.equals(VectorOptions.VAMANA);
  }

  VectorOptions parse() {
    String option = "vector similarity number of parameters";
    int count = words.nextInt(option, 0, Integer.MAX_VALUE);
    String tooFew = Words.missing(option).reply();
    if (count % 2 != 0) {
      String odd =
          "Bad number of arguments for vector similarity index: got %d but expected %s number, as"
              + " names and values";
      throw new SearchException(
          odd.formatted(count, "even"),
          count > words.remaining() ? tooFew : odd.formatted(count, "an even"));
    }
    for (int read = 0; read < count; read += 2) {
      if (!words.hasNext()) {
        throw new SearchException("Expected " + count + " parameters but got " + read, tooFew);
      }
      parameter(SearchException.excerpt(words.next()));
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
    // A node of an HNSW graph has 2 * M links on the lowest level.
    return new VectorOptions(
        !algorithm.equals("FLAT"),
        type,
        dimension,
        metric,
        isVamana ? degree / 2 : m,
        efConstruction,
        efRuntime,
        epsilon,
        isVamana ? vamana() : null);
  }

  private boolean takes(String name) {
    return switch (name) {
      case "TYPE", "DIM", "DISTANCE_METRIC" -> true;
      case "INITIAL_CAP", "BLOCK_SIZE" -> !isVamana;
      case "M", "EF_CONSTRUCTION", "EF_RUNTIME" -> algorithm.equals("HNSW");
      case "EPSILON" -> !algorithm.equals("FLAT");
      default -> isVamana;
    };
  }

  private void parameter(String word) {
    String name = word.toUpperCase(Locale.ROOT);
    String option = "vector similarity " + algorithm + " index `" + name + "`";
    switch (takes(name) ? name : "") {
      case "TYPE" -> {
        type = oneOf(words, TYPES, option);
        SearchException.refuse(
            isVamana && !type.matches("FLOAT(16|32)"),
            "Not supported data type is given. Expected: FLOAT16, FLOAT32");
      }
      case "DIM" -> {
        dimension = positive(option, 1, VectorOptions.DIMENSION_MAX);
        if (dimension > VectorOptions.DIMENSION_MAX) {
          throw tooLarge(
              option, VectorOptions.DIMENSION_MAX + " dimensions", 1, VectorOptions.DIMENSION_MAX);
        }
      }
      case "DISTANCE_METRIC" -> metric = oneOf(words, METRICS, option);
      // Storage grows on demand, so these hints are only validated.
      case "INITIAL_CAP", "BLOCK_SIZE" -> words.nextLong(option, 0, Long.MAX_VALUE);
      case "M" -> m = links(option);
      case "GRAPH_MAX_DEGREE" -> degree = links(option);
      case "EF_CONSTRUCTION", "CONSTRUCTION_WINDOW_SIZE" ->
          efConstruction = positive(option, 1, 4096);
      case "EF_RUNTIME", "SEARCH_WINDOW_SIZE" ->
          efRuntime = Math.min(positive(option, 1, VectorOptions.EF_MAX), VectorOptions.EF_MAX);
      case "EPSILON" -> {
        epsilon = words.nextDouble(option);
        if (epsilon < 0) {
          throw new SearchException(
              Words.bad(option, "the value must not be negative").reply(),
              Words.bad(option, "the value must be positive").reply());
        }
      }
      case "COMPRESSION" -> compression = oneOf(words, COMPRESSIONS, option);
      case "REDUCE" -> reducedDimension = positive(option);
      case "TRAINING_THRESHOLD" -> {
        trainingThreshold = positive(option);
        SearchException.refuse(
            trainingThreshold < BLOCK_SIZE,
            "Invalid TRAINING_THRESHOLD: cannot be lower than DEFAULT_BLOCK_SIZE (1024)");
      }
      default -> throw Words.bad("algorithm " + algorithm, word);
    }
  }

  private VectorOptions.Vamana vamana() {
    boolean compresses = !compression.isEmpty();
    boolean reduces = compression.startsWith("LeanVec");
    SearchException.refuse(
        !compresses && trainingThreshold > 0,
        "TRAINING_THRESHOLD is irrelevant when compression was not requested");
    SearchException.refuse(
        !reduces && reducedDimension > 0,
        "REDUCE is irrelevant when compression is not of type LeanVec");
    return new VectorOptions.Vamana(
        degree,
        compression,
        compresses && trainingThreshold == 0 ? 10 * BLOCK_SIZE : trainingThreshold,
        reduces && reducedDimension == 0 ? dimension / 2 : reducedDimension);
  }

  private int links(String option) {
    int links = positive(option, 2, 512);
    if (links > LINKS_MAX) {
      throw tooLarge(option, LINKS_MAX + " links", 2, 512);
    }
    return links;
  }

  /**
   * The error for an option whose value is too large. {@code min} and {@code max} appear only in
   * the error text of release 0.5.0.
   */
  private static SearchException tooLarge(String option, String limit, int min, int max) {
    return new SearchException(
        Words.bad(option, "Vector index element size is limited to " + limit).reply(),
        Words.outOfRange(option, min, max).reply());
  }

  /**
   * Reads a positive integer. {@code min} and {@code max} appear only in the error text of release
   * 0.5.0.
   */
  private int positive(String option, int min, int max) {
    return withWordsOfRedis7(() -> positive(option), "1 to " + Long.MAX_VALUE, min + " to " + max);
  }

  private int positive(String option) {
    return (int) Math.min(words.nextLong(option, 1, Long.MAX_VALUE), Integer.MAX_VALUE);
  }

  /**
   * Reads a value with {@code value}, and rethrows its error with a second text. That text is for
   * clusters that announce Redis 7.4, and has {@code former} in place of {@code part}.
   */
  private static <T> T withWordsOfRedis7(Supplier<T> value, String part, String former) {
    try {
      return value.get();
    } catch (SearchException refused) {
      throw new SearchException(refused.reply(), refused.reply().replace(part, former));
    }
  }

  private static String oneOf(Words words, List<String> choices, String option) {
    return choices.stream()
        .filter(words.next(option)::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(
            () -> Words.bad(option, "Unknown argument; use one of " + String.join(", ", choices)));
  }
}
