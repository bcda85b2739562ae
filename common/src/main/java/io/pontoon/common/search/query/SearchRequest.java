package io.pontoon.common.search.query;

import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.IndexDefinition.Option;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The arguments of FT.SEARCH: a query, the order and page of its rows, and their contents. */
@NullMarked
public final class SearchRequest {
  /**
   * The most rows that a group ranks. It bounds LIMIT's offset plus count, and the k of a KNN
   * clause.
   */
  public static final int ROWS_MAX = 1_000_000;

  private static final int RETURNED_MAX = 4096;
  private static final String KEY = "__key";

  /** The options without a value. */
  public enum Flag {
    NOCONTENT,
    WITHSCORES,
    EXPLAINSCORE,
    WITHPAYLOADS,
    WITHSORTKEYS,

    WITHCOUNT,
    WITHOUTCOUNT
  }

  /** What rows are ordered by. Rows without a value come last, and ties are broken by key. */
  public enum Order {
    KEY,
    SCORE,
    FIELD,
    DISTANCE
  }

  private final List<String> words;
  private final Query query;
  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
  private final Map<String, String> returned = new LinkedHashMap<>();
  private int offset;
  private int count = 10;
  private @Nullable String sortBy;
  private boolean descending;
  private boolean loadsKey;
  private boolean sortsByKey;
  private Excerpts.@Nullable Highlight highlight;
  private Excerpts.@Nullable Summary summary;
  private final Order order;

  SearchRequest(List<String> words, IndexDefinition definition, int dialect, boolean checksBlobs) {
    this.words = words;
    Words cursor = new Words(words);
    String text = cursor.next("FT.SEARCH");
    QueryOptions options = new QueryOptions(dialect);
    LegacyFilters filters = new LegacyFilters(definition, options);
    while (cursor.hasNext()) {
      if (!options.accept(cursor)
          && !readOption(cursor, options.settings())
          && !filters.accept(cursor)) {
        throw new SearchException(
            "Unknown argument `%s` at position %d for <main>"
                .formatted(
                    SearchException.excerpt(cursor.peek()),
                    cursor.position() - options.settings().wordCount()));
      }
    }
    filters.check();
    count = Math.clamp((long) rowsMax(options.settings()) - offset, 0, count);
    Query parsed =
        checksBlobs
            ? options.parse(text, definition, false)
            : options.parseWithoutBlobs(text, definition, false);
    check(parsed);
    order = chooseOrder(parsed, options.namesScorer());
    descending |= order == Order.SCORE;
    query = parsed.withScores(count > 0 && (has(Flag.WITHSCORES) || order == Order.SCORE));
  }

  /** Parses the arguments that follow the index's name. */
  public static SearchRequest parse(
      List<String> words, IndexDefinition definition, int defaultDialect) {
    return new SearchRequest(words, definition, defaultDialect, true);
  }

  /** Arguments that parse to this same request, regardless of the default dialect. */
  public List<String> words() {
    List<String> complete = new ArrayList<>(words);
    complete.addAll(List.of("DIALECT", Integer.toString(query.dialect())));
    return complete;
  }

  public Query query() {
    return query;
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public int offset() {
    return offset;
  }

  public int count() {
    return count;
  }

  public Order order() {
    return order;
  }

  public boolean descending() {
    return descending;
  }

  /** Whether rows with equal values come by descending key, as under SORTBY with DESC. */
  public boolean reversesTies() {
    return descending && (sortBy != null || sortsByKey) && query.repliesAsRedis8();
  }

  /** The field or distance that SORTBY names. */
  public @Nullable String sortBy() {
    return sortBy;
  }

  /** Maps each name in the reply to its field, path or distance; empty without RETURN. */
  public Map<String, String> returned() {
    return returned;
  }

  public Excerpts.@Nullable Highlight highlight() {
    return highlight;
  }

  public Excerpts.@Nullable Summary summary() {
    return summary;
  }

  /** Whether a row has more than its key, score and sort key. */
  public boolean loadsContents() {
    return !has(Flag.NOCONTENT) || has(Flag.WITHPAYLOADS) || has(Flag.EXPLAINSCORE);
  }

  /** Whether the reply has the number of all matches, and not only that of its rows. */
  public boolean countsAll() {
    return !has(Flag.WITHOUTCOUNT) || has(Flag.WITHCOUNT) || count == 0 || !query.repliesAsRedis8();
  }

  /** The number of best rows that the merge needs from each group. */
  public int rowsPerGroup() {
    VectorClause knn = query.knn();
    int page = count == 0 ? 0 : offset + count;
    if (knn == null || page == 0) {
      return page;
    }
    boolean nearestFirst =
        order == Order.DISTANCE
            && !descending
            && (sortBy == null || sortBy.equals(knn.distanceName()));
    // Only the router knows which rows are among the k nearest of all groups. So each group must
    // send its k nearest, unless the reply is sorted nearest first.
    return nearestFirst ? Math.min(page, knn.k()) : knn.k();
  }

  private Order chooseOrder(Query parsed, boolean namesScorer) {
    if (sortsByKey) {
      return Order.KEY;
    }
    if (sortBy != null) {
      return parsed.definition().field(sortBy) == null ? Order.DISTANCE : Order.FIELD;
    }
    boolean relevance = parsed.hasText() || parsed.root().boosts();
    boolean isRevised = parsed.repliesAsRedis8();
    if ((parsed.knn() != null && !isRevised) || (!relevance && !parsed.distances().isEmpty())) {
      return Order.DISTANCE;
    }
    boolean ranks = relevance || has(Flag.WITHSCORES) || parsed.definition().scoreField() != null;
    ranks |= isRevised && (namesScorer || ranksByTags(parsed));
    return ranks ? Order.SCORE : Order.KEY;
  }

  /**
   * Whether the documents are ranked by the tags that they match. This is never so in an index
   * without text fields, because Redis's default scorer divides by zero there.
   */
  private static boolean ranksByTags(Query parsed) {
    return parsed.root().hasAlternativeTags(false)
        && parsed.definition().fields().stream().anyMatch(field -> field.type() == FieldType.TEXT);
  }

  private static int rowsMax(QuerySettings settings) {
    return Math.min(ROWS_MAX, settings.number(SearchSetting.MAXSEARCHRESULTS));
  }

  private boolean readOption(Words cursor, QuerySettings settings) {
    for (Flag flag : Flag.values()) {
      if (cursor.accept(flag.name())) {
        flags.add(flag);
        return true;
      }
    }
    if (cursor.accept("LIMIT")) {
      long first = cursor.nextLong("LIMIT", 0, Long.MAX_VALUE);
      long most = cursor.nextLong("LIMIT", 0, Long.MAX_VALUE);
      int max = rowsMax(settings);
      if (first > max || most > Math.min(max, ROWS_MAX - first)) {
        throw new SearchException(
            (first > max ? "OFFSET" : "LIMIT") + " exceeds maximum of " + max);
      }
      settings.refuseIfStrict(
          first > 0 && most == 0, "The `offset` of the LIMIT must be 0 when `num` is 0");
      offset = (int) first;
      count = (int) most;
    } else if (cursor.accept("SORTBY")) {
      if (sortBy != null) {
        throw new SearchException("Multiple SORTBY steps are not allowed");
      }
      sortBy = cursor.next("SORTBY");
      descending = !cursor.accept("ASC") && cursor.accept("DESC");
      if (settings.repliesAsRedis8() && cursor.accept("MAX")) {
        throw new SearchException("SORTBY MAX is not supported by FT.SEARCH");
      }
    } else if (cursor.accept("RETURN")) {
      readReturn(new Words(cursor.counted("RETURN")), settings);
    } else if (settings.arePresent() && cursor.accept("LOAD")) {
      // Rows have the whole document anyway, so LOAD's only effect is to let SORTBY use the key.
      loadsKey |=
          !cursor.accept("*")
              && !Collections.disjoint(cursor.counted("LOAD"), List.of(KEY, "@" + KEY));
    } else if (cursor.accept("HIGHLIGHT")) {
      highlight = Excerpts.Highlight.parse(cursor);
    } else if (cursor.accept("SUMMARIZE")) {
      summary = Excerpts.Summary.parse(cursor);
    } else if (settings.repliesAsRedis8() && cursor.accept("ADDSCORES")) {
      throw new SearchException("ADDSCORES is not supported on FT.SEARCH");
    } else {
      return false;
    }
    return true;
  }

  private void readReturn(Words list, QuerySettings settings) {
    if (!list.hasNext()) {
      flags.add(Flag.NOCONTENT);
    }
    while (list.hasNext()) {
      String source = list.next();
      if (settings.repliesAsRedis8() && list.remaining() == 1 && list.accept("AS")) {
        throw new SearchException("RETURN path AS name - must be accompanied with NAME");
      }
      settings.refuseIfStrict(
          list.peek(0).equalsIgnoreCase("AS") && list.peek(1).equalsIgnoreCase("AS"),
          "Alias for RETURN cannot be `AS`");
      returned.putIfAbsent(list.accept("AS") ? list.next("RETURN") : source, source);
      if (returned.size() > RETURNED_MAX) {
        throw Words.bad("RETURN", "at most " + RETURNED_MAX + " fields are allowed");
      }
    }
  }

  private void check(Query parsed) {
    IndexDefinition definition = parsed.definition();
    if (sortBy != null && definition.field(sortBy) == null) {
      sortBy = sortBy.startsWith("@") ? sortBy.substring(1) : sortBy;
      sortsByKey = loadsKey && sortBy.equals(KEY);
      if (sortsByKey) {
        sortBy = null;
      } else if (definition.field(sortBy) == null && !parsed.distanceNames().contains(sortBy)) {
        throw new SearchException(
            "Property `" + SearchException.excerpt(sortBy) + "` not loaded nor in schema");
      }
    }
    if (has(Flag.EXPLAINSCORE) && !has(Flag.WITHSCORES)) {
      throw new SearchException("EXPLAINSCORE must be accompanied with WITHSCORES");
    }
    if ((highlight != null || summary != null)
        && (definition.has(Option.NOHL) || definition.has(Option.NOOFFSETS))) {
      throw new SearchException(
          "Cannot use highlight/summarize because NOOFFSETS or NOHL was specified at index level");
    }

    List<String> excerpted = new ArrayList<>(highlight == null ? List.of() : highlight.fields());
    excerpted.addAll(summary == null ? List.of() : summary.fields());
    for (String name : excerpted) {
      if (definition.field(name) == null) {
        throw new SearchException(
            "Property `" + SearchException.excerpt(name) + "` is not in schema");
      }
    }
  }
}
