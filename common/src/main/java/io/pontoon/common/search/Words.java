package io.pontoon.common.search;

import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A cursor over the arguments of a search command, with Redis's errors for bad ones. */
@NullMarked
public final class Words {
  private static final String MISSING = "Expected an argument, but none provided";
  private static final String MALFORMED = "Could not convert argument to expected type";
  private static final String OUT_OF_RANGE = "Value is outside acceptable bounds";

  private final List<String> words;
  private int at;

  public Words(List<String> words) {
    this.words = words;
  }

  /** The arguments of a command from position {@code from} on, as byte strings. */
  public static List<String> of(Args args, int from) {
    List<String> words = new ArrayList<>();
    for (int i = from; i < args.count(); i++) {
      words.add(
          new String(args.array(), args.offset(i), args.length(i), StandardCharsets.ISO_8859_1));
    }
    return words;
  }

  public static SearchException bad(String option, String reason) {
    return new SearchException("Bad arguments for " + option + ": " + reason);
  }

  public static SearchException missing(String option) {
    return bad(option, MISSING);
  }

  static SearchException outOfRange(String option, long min, long max) {
    return bad(option, OUT_OF_RANGE + " (" + min + " to " + max + ")");
  }

  public boolean hasNext() {
    return at < words.size();
  }

  /** The number of words that have been read. */
  public int position() {
    return at;
  }

  public int remaining() {
    return words.size() - at;
  }

  public String peek() {
    return words.get(at);
  }

  /** The word {@code distance} places after the next one; empty beyond the end. */
  public String peek(int distance) {
    return distance < remaining() ? words.get(at + distance) : "";
  }

  public String next() {
    return words.get(at++);
  }

  /**
   * Reads the next word as the value of {@code option}, which the error names if the word is
   * missing.
   */
  public String next(String option) {
    if (!hasNext()) {
      throw missing(option);
    }
    return next();
  }

  /** Skips the next word if it is this keyword, ignoring case. */
  public boolean accept(String keyword) {
    if (hasNext() && peek().equalsIgnoreCase(keyword)) {
      at++;
      return true;
    }
    return false;
  }

  public long nextLong(String option, long min, long max) {
    long value;
    try {
      value = Long.parseLong(next(option));
    } catch (NumberFormatException e) {
      throw bad(option, MALFORMED);
    }
    if (value < min || value > max) {
      throw outOfRange(option, min, max);
    }
    return value;
  }

  public int nextInt(String option, int min, int max) {
    return (int) nextLong(option, min, max);
  }

  public double nextDouble(String option) {
    double value = ByteStrings.number(next(option));
    if (Double.isNaN(value)) {
      throw bad(option, MALFORMED);
    }
    return value;
  }

  /** Reads a count and then that many words. */
  public List<String> counted(String option) {
    int count = nextInt(option, 0, Integer.MAX_VALUE);
    if (count > remaining()) {
      throw bad(option, MISSING);
    }
    at += count;
    return words.subList(at - count, at);
  }
}
