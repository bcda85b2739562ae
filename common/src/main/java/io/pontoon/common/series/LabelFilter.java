package io.pontoon.common.series;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One condition on labels, such as {@code room=(hall,attic)} or {@code floor!=}.
 *
 * @param values null for any value
 * @param isWanted whether a series must have such a label, or must not
 */
@NullMarked
public record LabelFilter(String name, @Nullable Set<String> values, boolean isWanted) {
  private static final List<String> OPERATORS = List.of("!=(", "!=", "=(", "=");

  /**
   * The limit on the heap of a command's parsed filters, which take many times the size of their
   * text.
   */
  private static final int BYTES_MAX = 1 << 20;

  /** Parses the words from {@code from} to {@code to}, exclusive. */
  static List<LabelFilter> parse(SeriesArguments words, int from, int to) {
    if (IntStream.range(from, to).mapToLong(words.args()::length).sum() > BYTES_MAX) {
      throw SeriesException.of("the filters are longer than 1 MiB; split the query");
    }
    List<LabelFilter> all =
        IntStream.range(from, to).mapToObj(at -> parse(words.text(at))).toList();
    if (all.stream().noneMatch(LabelFilter::selects)) {
      throw SeriesException.of("please provide at least one matcher");
    }
    return all;
  }

  /**
   * Parses one filter. As in Redis, the text is split at each character of the operator, and not at
   * the operator as a whole. With {@code !=}, for example, a lone {@code !} also ends the name or
   * the value.
   */
  private static LabelFilter parse(String text) {
    String operator =
        OPERATORS.stream().filter(text::contains).findFirst().orElseThrow(LabelFilter::malformed);
    StringTokenizer parts = new StringTokenizer(text, operator);
    String name = parts.hasMoreTokens() ? parts.nextToken() : "";
    String value = parts.hasMoreTokens() ? parts.nextToken() : "";
    boolean isEqual = operator.startsWith("=");
    if (name.isEmpty()) {
      throw malformed();
    } else if (operator.endsWith("(")) {
      return new LabelFilter(name, list(value), isEqual);
    }
    return value.isEmpty()
        ? new LabelFilter(name, null, !isEqual)
        : new LabelFilter(name, Set.of(value), isEqual);
  }

  private static Set<String> list(String text) {
    Set<String> values = new TreeSet<>();
    if (text.length() > 1) {
      Collections.addAll(values, text.substring(0, text.length() - 1).split(",", -1));
    }
    if (!text.endsWith(")") || values.contains("")) {
      throw malformed();
    }
    return values;
  }

  private static SeriesException malformed() {
    return SeriesException.of("failed parsing labels");
  }

  /**
   * Whether the filter requires specific label values, so that the label index can list its
   * matches.
   */
  public boolean selects() {
    return isWanted && values != null;
  }

  /** The labels that the filter names, one for each of its values. */
  public List<Label> labels() {
    return values == null
        ? List.of()
        : values.stream().map(value -> new Label(name, value)).toList();
  }

  public boolean matches(List<Label> labels) {
    for (Label label : labels) {
      if (label.name().equals(name) && (values == null || values.contains(label.value()))) {
        return isWanted;
      }
    }
    return !isWanted;
  }
}
