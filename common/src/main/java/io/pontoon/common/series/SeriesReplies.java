package io.pontoon.common.series;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parts of replies that several time series commands share. */
@NullMarked
public final class SeriesReplies {
  /**
   * From this magnitude on, Redis writes an integer with an exponent in RESP2. The exception is an
   * integer whose shortest decimal form has no trailing zeros.
   */
  private static final double PLAIN_END = 0x1p53;

  private SeriesReplies() {}

  /** Begins a map, which in RESP2 is an array with one array for each entry. */
  public static void entries(int count, RespWriter out) {
    if (out.resp3()) {
      out.map(count);
    } else {
      out.array(count);
    }
  }

  /** Begins one of the {@link #entries}, whose value has {@code parts} parts. */
  public static void entry(String name, int parts, RespWriter out) {
    if (out.resp3()) {
      out.bulk(name);
      out.array(parts);
    } else {
      out.array(1 + parts);
      out.bulk(name);
    }
  }

  public static void labels(List<Label> labels, RespWriter out) {
    entries(labels.size(), out);
    labels.forEach(label -> label(label.name(), label.value(), out));
  }

  static void label(String name, @Nullable String value, RespWriter out) {
    if (!out.resp3()) {
      out.array(2);
    }
    out.bulk(name);
    textOrNil(value, out);
  }

  public static void textOrNil(@Nullable String text, RespWriter out) {
    if (text == null) {
      out.nil();
    } else {
      out.bulk(text);
    }
  }

  /**
   * Writes a map with one entry whose value is a list. RESP3 replies have such maps before a
   * series' samples.
   */
  public static void metadata(String name, List<String> words, RespWriter out) {
    out.map(1);
    out.bulk(name);
    out.array(words.size());
    words.forEach(out::bulk);
  }

  /**
   * Writes a timestamp and its values. {@code isVersion10} is false for log entries from before
   * cluster version 10.
   */
  public static void row(RespWriter out, boolean isVersion10, long time, double... values) {
    out.array(1 + values.length);
    out.integer(time);
    for (double value : values) {
      if (out.resp3()) {
        out.number(DoubleText.of(value));
      } else {
        out.simple(text(value, isVersion10));
      }
    }
  }

  /** Puts the header of an array before its elements, which begin at {@code start}. */
  public static void endArray(int count, int start, RespWriter out) {
    int end = out.length();
    out.array(count);
    out.bringForward(end, start);
  }

  /** Formats a sample's value for RESP2, in which Redis writes 0.5 as 5E-1. */
  static String text(double value, boolean isVersion10) {
    double size = Math.abs(value);
    if (size < PLAIN_END && value == Math.rint(value)) {
      return DoubleText.of(value);
    } else if ((size >= 1 && size < 1e7) || !Double.isFinite(value)) {
      return Double.toString(value);
    }
    BigDecimal exact = BigDecimal.valueOf(value).stripTrailingZeros();
    int exponent = exact.precision() - exact.scale() - 1;
    return size >= 1 && (size < PLAIN_END || (isVersion10 && exact.scale() == 0))
        ? exact.toPlainString()
        : exact.scaleByPowerOfTen(-exponent).toPlainString() + "E" + exponent;
  }
}
