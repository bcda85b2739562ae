package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.VectorOptions;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parameters of a KNN or VECTOR_RANGE clause. */
@NullMarked
public final class VectorClause {
  private static final String ERROR = "Error parsing vector similarity parameters: ";
  private static final String NOT_HYBRID =
      "hybrid query attributes were sent for a non-hybrid query";

  private final Field field;
  private final String parameter;
  private final String blob;
  private final boolean nearest;
  private final double limit;
  private final boolean isStrict;
  private final boolean repliesAsRedis8;
  private final Set<String> given = new TreeSet<>();
  private @Nullable String distanceName;
  private int efRuntime;
  private double epsilon;
  private boolean exact;

  /** The tuning parameters as written in the query. */
  private final StringBuilder written = new StringBuilder(0);

  /**
   * @param limit k if {@code nearest}, otherwise the radius
   */
  VectorClause(
      Field field,
      String parameter,
      String blob,
      boolean nearest,
      double limit,
      Operands operands) {
    this.isStrict = operands.isStrict;
    this.repliesAsRedis8 = operands.repliesAsRedis8;
    this.field = field;
    this.parameter = parameter;
    this.blob = blob;
    this.nearest = nearest;
    this.limit = limit;
  }

  public Field field() {
    return field;
  }

  public byte[] blob() {
    return ByteStrings.bytes(blob);
  }

  public int k() {
    return (int) limit;
  }

  public double radius() {
    return limit;
  }

  /**
   * The name of the distance in results. A VECTOR_RANGE clause has a name only if {@link
   * #yieldsDistance}.
   */
  public String distanceName() {
    return distanceName == null ? "__" + field.name() + "_score" : distanceName;
  }

  public boolean yieldsDistance() {
    return nearest || distanceName != null;
  }

  /** The EF_RUNTIME of this query, or 0 for the field's. */
  public int efRuntime() {
    return efRuntime;
  }

  /** The EPSILON of this query, or 0 for the field's. */
  public double epsilon() {
    return epsilon;
  }

  /**
   * Whether the filter's matches must be compared with the vector one by one, instead of searching
   * the HNSW graph.
   */
  public boolean exact() {
    return exact;
  }

  String parameter() {
    return parameter;
  }

  void checkBlob() {
    int expected = field.vector().blobBytes();
    if (blob.length() != expected) {
      throw new SearchException(
          "Error parsing vector similarity query: query vector blob size ("
              + blob.length()
              + ") does not match index's expected size ("
              + expected
              + ").");
    }
  }

  /** The clause's tuning parameters for FT.EXPLAIN. Release 0.5.0 shows only two of them. */
  String tuning() {
    return repliesAsRedis8
        ? written.toString()
        : (efRuntime > 0 ? ", EF_RUNTIME = " + efRuntime : "")
            + (epsilon > 0 ? ", EPSILON = " + ByteStrings.shortNumber(epsilon) : "");
  }

  /** Checks the parameters of a KNN clause against each other and against its filter. */
  void checkPolicy(boolean hasFilter) {
    boolean hasBatches = given.contains("BATCH_SIZE");
    refuseIfStrict(!hasFilter && (hasBatches || given.contains("HYBRID_POLICY")), NOT_HYBRID);
    refuseIfStrict(exact && hasBatches, "'batch size' is irrelevant for 'ADHOC_BF' policy");
    refuseIfStrict(
        exact && given.contains("EF_RUNTIME"), "'EF_RUNTIME' is irrelevant for 'ADHOC_BF' policy");
  }

  private void refuseIfStrict(boolean isWrong, String cause) {
    if (isStrict && isWrong) {
      throw new SearchException(ERROR + cause);
    }
  }

  /** Applies a parameter inside the brackets, or an attribute after them. */
  void set(String name, String value) {
    double number = ByteStrings.number(value);
    boolean count = number >= 1 && number == Math.rint(number) && Double.isFinite(number);
    boolean hnsw = field.vector().hnsw();
    switch (name.toUpperCase(Locale.ROOT)) {
      case "AS", "YIELD_DISTANCE_AS" -> {
        if (distanceName != null) {
          throw new SearchException(
              "Distance field was specified twice for vector query: "
                  + SearchException.excerpt(distanceName)
                  + " and "
                  + SearchException.excerpt(value));
        }
        if (value.isEmpty() && repliesAsRedis8) {
          throw new SearchException("Invalid value () for `" + name + "`");
        }
        distanceName = value;
        return;
      }
      case "EF_RUNTIME" -> {
        check(name, nearest && hnsw, count);
        efRuntime = (int) Math.min(number, VectorOptions.EF_MAX);
      }
      case "SEARCH_WINDOW_SIZE", "SEARCH_BUFFER_CAPACITY" -> {
        check(name, field.vector().vamana() != null, count);
        efRuntime = (int) Math.min(Math.max(efRuntime, number), VectorOptions.EF_MAX);
      }
      case "USE_SEARCH_HISTORY" ->
          check(name, field.vector().vamana() != null, value.matches("(?i)ON|OFF|AUTO"));
      case "EPSILON" -> {
        refuseIfStrict(nearest && hnsw, "range query attributes were sent for a non-range query");
        check(name, !nearest && hnsw, number > 0);
        epsilon = number;
      }
      case "HYBRID_POLICY" -> {
        exact = value.equalsIgnoreCase("ADHOC_BF");
        boolean isKnown = exact || value.equalsIgnoreCase("BATCHES");
        refuseIfStrict(!nearest, NOT_HYBRID);
        refuseIfStrict(!isKnown, "invalid hybrid policy was given");
        check(name, nearest, isKnown);
      }
      // Every group returns its k nearest in one pass, so these two options are validated but have
      // no effect.
      case "BATCH_SIZE" -> check(name, nearest, count);
      case "SHARD_K_RATIO" -> check(name, nearest, number > 0 && number <= 1);
      default -> check(name, false, false);
    }
    written.append(", ").append(name).append(" = ").append(value);
  }

  private void check(String name, boolean applies, boolean valid) {
    refuseIfStrict(!applies, "Invalid option");
    refuseIfStrict(!given.add(name.toUpperCase(Locale.ROOT)), "Parameter was specified twice");
    if (!applies || !valid) {
      throw new SearchException(
          ERROR
              + (applies ? "Invalid value was given for " : "Invalid option ")
              + SearchException.excerpt(name)
              + (nearest ? " in a KNN query on " : " in a range query on ")
              + field.vector().algorithm());
    }
  }
}
