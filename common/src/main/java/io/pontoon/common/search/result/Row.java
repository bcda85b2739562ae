package io.pontoon.common.search.result;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One document in a group's answer to FT.SEARCH. An answer is a header, then the rows.
 *
 * @param distance from the vector of the KNN clause, or NaN
 * @param number the value that the row is ordered by; NaN if there is none or it is a text
 * @param text the value that the row is ordered by, if that is a text
 * @param contents in the encoding of {@link RowContents}; null if they were not loaded
 */
@NullMarked
public record Row(
    String key,
    double score,
    double distance,
    double number,
    @Nullable String text,
    @Nullable String contents) {

  /** The order of a KNN clause's results. */
  public static final Comparator<Row> NEAREST =
      Comparator.comparingDouble(Row::distance).thenComparing(Row::key);

  /**
   * Orders the rows of a KNN query by descending score, then by ascending distance. Client
   * libraries add a text term to a KNN query only as a filter. They expect that among rows with
   * equal scores the nearest comes first.
   */
  static final Comparator<Row> RANKED_NEIGHBORS =
      Comparator.comparingDouble(Row::number).reversed().thenComparing(NEAREST);

  /** The order of a reply: rows without a value come last, and ties are broken by key. */
  public static Comparator<Row> order(boolean descending, boolean reversesTies) {
    return (one, other) -> {
      int order = compare(one.number, other.number, descending);
      order = order != 0 ? order : compare(one.text, other.text, descending);
      return order != 0 ? order : compare(one.key, other.key, reversesTies);
    };
  }

  /** Compares two sort values; NaN means that a value is missing. */
  public static int compare(double one, double other, boolean descending) {
    if (one < other) {
      return descending ? 1 : -1;
    }
    if (one > other) {
      return descending ? -1 : 1;
    }
    return Boolean.compare(Double.isNaN(one), Double.isNaN(other));
  }

  /** Compares two sort values; null means that a value is missing. */
  public static int compare(@Nullable String one, @Nullable String other, boolean descending) {
    if (one == null || other == null) {
      return Boolean.compare(one == null, other == null);
    }
    return descending ? other.compareTo(one) : one.compareTo(other);
  }

  /**
   * Begins an answer. The header has a fixed length.
   *
   * @param lacksRows whether keys have changed so that some of the best rows may be missing
   */
  public static void writeHeader(long total, boolean lacksRows, ByteWriter out) {
    out.putLong(total);
    out.putByte(lacksRows ? 1 : 0);
  }

  /** Whether another row has the same sort value and distance. */
  public boolean sortsLike(Row other) {
    return compare(number, other.number, false) == 0
        && compare(distance, other.distance, false) == 0
        && compare(text, other.text, false) == 0;
  }

  public Row withContents(@Nullable String loaded) {
    return new Row(key, score, distance, number, text, loaded);
  }

  static Row read(ByteReader in) {
    return new Row(
        ByteStrings.read(in),
        readNumber(in),
        readNumber(in),
        readNumber(in),
        readOptional(in),
        readOptional(in));
  }

  public void write(ByteWriter out) {
    ByteStrings.write(key, out);
    out.putLong(Double.doubleToLongBits(score));
    out.putLong(Double.doubleToLongBits(distance));
    out.putLong(Double.doubleToLongBits(number));
    writeOptional(text, out);
    writeOptional(contents, out);
  }

  /** An estimate of the heap that the row occupies. */
  int bytes() {
    return 128
        + key.length()
        + (text == null ? 0 : text.length())
        + (contents == null ? 0 : contents.length());
  }

  static void writeOptional(@Nullable String text, ByteWriter out) {
    out.putByte(text == null ? 0 : 1);
    if (text != null) {
      ByteStrings.write(text, out);
    }
  }

  static @Nullable String readOptional(ByteReader in) {
    return in.nextByte() == 0 ? null : ByteStrings.read(in);
  }

  private static double readNumber(ByteReader in) {
    return Double.longBitsToDouble(in.nextLong());
  }
}
