package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A parsed path. It belongs to one command, because it charges that command's budget. */
@NullMarked
public final class JsonPath {
  /** The legacy path of the root, which commands use when they are given none. */
  public static final Slice DEFAULT = Slice.of(".");

  private static final int LENGTH_MAX = 256 << 10;
  private static final int SHOWN_MAX = 256;

  private final Slice text;
  private final List<Segment> segments;
  private final JsonBudget budget;

  /**
   * The syntax error that {@link #parseLeniently} has found in this path; null if there is none.
   */
  private final @Nullable JsonException mistake;

  private JsonPath(
      Slice text, List<Segment> segments, JsonBudget budget, @Nullable JsonException mistake) {
    this.text = text;
    this.segments = segments;
    this.budget = budget;
    this.mistake = mistake;
  }

  /**
   * Parses a JSONPath or a legacy path.
   *
   * @throws JsonException naming the position of the mistake, or the exceeded limit
   */
  public static JsonPath parse(Slice text, JsonBudget budget) {
    return parse(text, budget, PathRules.REDIS_8);
  }

  /** Parses a path by the given rules instead of those of Redis 8. */
  public static JsonPath parse(Slice text, JsonBudget budget, PathRules rules) {
    if (text.length() > LENGTH_MAX) {
      throw new JsonException("ERR a JSON path may have " + LENGTH_MAX + " bytes");
    }
    budget.step(1 + text.length() / 4);
    List<Segment> segments =
        isRoot(text) ? List.of() : new PathParser(text, budget, rules).parse(isLegacy(text));
    return new JsonPath(text, segments, budget, null);
  }

  /**
   * Like {@link #parse}, but a syntax error is thrown only when the path is evaluated, because
   * Redis looks at the key first.
   */
  public static JsonPath parseLeniently(Slice text, JsonBudget budget) {
    try {
      return parse(text, budget);
    } catch (JsonException failure) {
      if (!failure.isInvalidPath()) {
        throw failure;
      }
      return new JsonPath(text, List.of(), budget, failure);
    }
  }

  /** Whether the path has no syntax error. */
  public boolean isValid() {
    return mistake == null;
  }

  private Evaluator evaluator(JsonNode root) {
    if (mistake != null) {
      throw mistake;
    }
    return new Evaluator(root, budget);
  }

  /**
   * Whether a text is a legacy path and not a JSONPath. A leading dollar sign makes it a JSONPath
   * only if a dot, a bracket or nothing follows.
   */
  public static boolean isLegacy(Slice text) {
    if (text.length() == 0 || text.first() != '$') {
      return true;
    }
    return text.length() > 1
        && text.bytes()[text.from() + 1] != '.'
        && text.bytes()[text.from() + 1] != '[';
  }

  /**
   * Whether this is a legacy path, for which commands reply with one value instead of an array of
   * all matches.
   */
  public boolean isLegacy() {
    return isLegacy(text);
  }

  public static boolean isRoot(Slice text) {
    return text.length() == 1 && (text.first() == '$' || text.first() == '.');
  }

  public boolean isRoot() {
    return segments.isEmpty() && isValid();
  }

  /** Whether the path consists only of single names and indexes. */
  public boolean isSingular() {
    return segments.stream().allMatch(Segment::isSingular);
  }

  /** The path without its last step. Must not be called on the root. */
  public JsonPath parent() {
    return new JsonPath(text, segments.subList(0, segments.size() - 1), budget, mistake);
  }

  /** The quoted name in the last step of a singular path; null if that is an index. */
  public @Nullable Slice lastName() {
    return segments.getLast().selectors().getFirst() instanceof Selector.Name(Slice name)
        ? name
        : null;
  }

  /** Visits all matches in a document, and returns their number. */
  public int forEach(JsonNode root, Consumer<JsonNode> visitor) {
    int[] count = {0};
    evaluator(root)
        .walk(
            segments,
            0,
            root,
            match -> {
              count[0]++;
              visitor.accept(match);
              return true;
            });
    return count[0];
  }

  public @Nullable JsonNode first(JsonNode root) {
    JsonNode[] first = new JsonNode[1];
    evaluator(root)
        .walk(
            segments,
            0,
            root,
            match -> {
              first[0] = match;
              return false;
            });
    return first[0];
  }

  /**
   * Formats the path as Redis's errors do, with a legacy path shown as JSONPath. Each character
   * represents a byte.
   */
  @Override
  public String toString() {
    String given =
        new String(
            text.bytes(),
            text.from(),
            Math.min(text.length(), SHOWN_MAX),
            StandardCharsets.ISO_8859_1);
    if (!isLegacy()) {
      return given;
    }
    return given.equals(".") ? "$" : (given.startsWith(".") ? "$" : "$.") + given;
  }
}
