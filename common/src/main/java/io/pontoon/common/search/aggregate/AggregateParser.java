package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QueryOptions;
import io.pontoon.common.search.reducer.Reducers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the arguments of FT.AGGREGATE. The steps are bound to columns only after all arguments are
 * read, because later options can change which properties the query yields.
 */
@NullMarked
final class AggregateParser {
  private static final int WORDS_MAX = 8192;
  private static final int EXPRESSION_BYTES_MAX = 128 << 10;
  private static final int SORT_KEYS_MAX = 8;
  private static final int OFFSET_MAX = 1_000_000;
  private static final int CURSOR_COUNT = 1000;
  private static final long STRICT_COUNT_MAX = 1L << 31;

  /** As in Redis, SORTBY without MAX or LIMIT keeps this many rows. */
  private static final int SORTED_ROWS = 10;

  /**
   * One step that sorts and limits rows. As in Redis, all SORTBY and LIMIT clauses between two
   * GROUPBYs form one step, at the position of the first clause.
   */
  private static final class Arrangement {
    private final List<Planner.SortProperty> keys = new ArrayList<>();
    private long offset;
    private long count = SORTED_ROWS;
  }

  private final Words words;
  private final QueryOptions options;
  private final List<Consumer<Planner>> steps = new ArrayList<>();
  private @Nullable Arrangement arrangement;
  private AggregateRequest.@Nullable CursorOptions cursor;
  private boolean addsScores;
  private boolean asksForCount;
  private boolean hasContent = true;
  private boolean hasSortKeys;
  private boolean readsTerms;
  private long stepWords;
  private long expressionBytes;

  AggregateParser(List<String> words, int defaultDialect) {
    this.words = new Words(words);
    this.options = new QueryOptions(defaultDialect);
  }

  AggregateParser followingRedis8() {
    options.settings().followRedis8();
    return this;
  }

  AggregateRequest parse(IndexDefinition definition) {
    String text = words.next("FT.AGGREGATE");
    while (words.hasNext()) {
      if (!options.accept(words)) {
        int start = words.position();
        clause(words.next());
        stepWords += words.position() - start;
        checkSize();
      }
    }
    options
        .settings()
        .refuseIfStrict(
            asksForCount && cursor != null,
            "FT.AGGREGATE does not support using WITHCOUNT and WITHCURSOR together");
    Query query = options.parse(text, definition, addsScores || readsTerms);
    Planner planner = new Planner(definition, query, addsScores);
    steps.forEach(step -> step.accept(planner));
    return new AggregateRequest(
        query,
        planner.plan(),
        cursor,
        new RowLayout(
            hasContent,
            query.expands(),
            hasSortKeys,
            planner.sortColumn(),
            query.repliesAsRedis8()));
  }

  private void checkSize() {
    if (stepWords > WORDS_MAX || expressionBytes > EXPRESSION_BYTES_MAX) {
      throw new SearchException(
          "The steps of an aggregation may have at most "
              + WORDS_MAX
              + " arguments and "
              + EXPRESSION_BYTES_MAX
              + " bytes of expressions");
    }
  }

  private void clause(String keyword) {
    switch (keyword.toUpperCase(Locale.ROOT)) {
      case "LOAD" -> load();
      case "APPLY" -> apply();
      case "FILTER" -> {
        String expression = expression();
        steps.add(planner -> planner.filter(expression));
      }
      case "GROUPBY" -> groupBy();
      case "SORTBY" -> sortBy();
      case "LIMIT" -> limit();
      case "WITHCURSOR" -> withCursor();
      case "NOCONTENT" -> hasContent = false;
      case "WITHSORTKEYS" -> hasSortKeys = true;
      case "ADDSCORES" -> addsScores = true;
      case "WITHCOUNT" -> asksForCount = true;
      case "WITHOUTCOUNT" -> asksForCount = false; // The count is always exact.
      case "RETURN", "SUMMARIZE", "HIGHLIGHT", "WITHSCORES" ->
          throw new SearchException(
              keyword.toUpperCase(Locale.ROOT) + " is not supported on FT.AGGREGATE");
      default ->
          throw new SearchException(
              "Unknown argument `"
                  + SearchException.excerpt(keyword)
                  + "` at position "
                  + (words.position() - 1 - options.settings().wordCount())
                  + " for <main>");
    }
  }

  private void load() {
    if (words.accept("*")) {
      steps.add(Planner::loadAll);
      return;
    }
    if (words.hasNext() && Double.isNaN(ByteStrings.number(words.peek()))) {
      throw Words.bad("LOAD", "Expected number of fields or `*`");
    }
    Words fields = new Words(counted("LOAD"));
    while (fields.hasNext()) {
      String word = fields.next();
      String path = word.startsWith("@") ? word.substring(1) : word;
      boolean renamed = fields.accept("AS");
      if (renamed && !fields.hasNext()) {
        throw new SearchException("LOAD path AS name - must be accompanied with NAME");
      }
      String name = renamed ? fields.next() : path;
      if (renamed && name.equalsIgnoreCase("AS")) {
        throw new SearchException("Alias for LOAD cannot be `AS`");
      }
      steps.add(planner -> planner.load(path, name));
    }
  }

  private void apply() {
    String expression = expression();
    boolean named = words.accept("AS");
    if (named && !words.hasNext()) {
      throw new SearchException("AS needs argument");
    }
    String name = named ? words.next() : expression;
    steps.add(planner -> planner.apply(expression, name));
  }

  private String expression() {
    String expression = words.next("APPLY/FILTER");
    expressionBytes += expression.length();
    checkSize();
    readsTerms |= expression.toLowerCase(Locale.ROOT).contains("matched_terms");
    return expression;
  }

  private void groupBy() {
    List<String> properties = new ArrayList<>();
    for (String word : counted("GROUPBY")) {
      if (!word.startsWith("@")) {
        String name = SearchException.excerpt(word);
        throw Words.bad(
            "GROUPBY", "Unknown property `" + name + "`. Did you mean `@" + name + "`?");
      }
      properties.add(word.substring(1));
    }
    List<Planner.Reduction> reductions = new ArrayList<>();
    while (reductions.size() < WORDS_MAX && words.accept("REDUCE")) {
      String function = words.next("REDUCE");
      List<String> arguments = counted(SearchException.excerpt(function));
      String alias =
          words.accept("AS") ? words.next("AS") : Reducers.defaultAlias(function, arguments);
      reductions.add(new Planner.Reduction(function, arguments, alias));
    }
    arrangement = null;
    steps.add(planner -> planner.group(properties, reductions));
  }

  private void sortBy() {
    if (arrangement != null && !arrangement.keys.isEmpty()) {
      throw new SearchException(
          "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
    }
    List<Planner.SortProperty> keys = new ArrayList<>();
    Words list = new Words(counted("SORTBY"));
    long max = -1;
    while (list.hasNext()) {
      String word = list.next();
      boolean descending = word.equalsIgnoreCase("DESC");
      if (word.startsWith("@")) {
        keys.add(new Planner.SortProperty(word.substring(1), false));
      } else if (!keys.isEmpty() && (descending || word.equalsIgnoreCase("ASC"))) {
        keys.add(new Planner.SortProperty(keys.removeLast().name(), descending));
      } else if (word.equalsIgnoreCase("MAX")) {
        // node-redis counts MAX and its value among the arguments of SORTBY.
        max = list.nextLong("MAX", 0, Long.MAX_VALUE);
      } else {
        throw new SearchException(
            "MISSING ASC or DESC after sort field (" + SearchException.excerpt(word) + ")");
      }
    }
    if (keys.size() > SORT_KEYS_MAX) {
      throw new SearchException("Cannot sort by more than " + SORT_KEYS_MAX + " fields");
    }
    max = words.accept("MAX") ? words.nextLong("MAX", 0, Long.MAX_VALUE) : max;
    // MAX replaces an earlier LIMIT. In Redis 8, a LIMIT of zero rows is not replaced.
    boolean replaces =
        options.settings().repliesAsRedis8()
            ? (max > 0 || (max == 0 && !keys.isEmpty())) && arrangement().count > 0
            : max > 0;
    if (replaces) {
      arrangement().count = max == 0 ? SORTED_ROWS : max;
    }
    if (!keys.isEmpty()) {
      arrangement().keys.addAll(keys);
    }
  }

  private void limit() {
    if (words.remaining() < 2) {
      throw new SearchException("LIMIT requires two arguments");
    }
    double offset = ByteStrings.number(words.next());
    double count = ByteStrings.number(words.next());
    if (!(offset >= 0 && count >= 0 && offset % 1 == 0 && count % 1 == 0)) {
      throw new SearchException("LIMIT needs two numeric arguments");
    }
    if (count == 0 && offset != 0) {
      throw new SearchException("The `offset` of the LIMIT must be 0 when `num` is 0");
    }
    int most = options.settings().number(SearchSetting.MAXAGGREGATERESULTS);
    if (most < Integer.MAX_VALUE && count > most) {
      throw new SearchException("LIMIT exceeds maximum of " + most);
    }
    options
        .settings()
        .refuseIfStrict(count > STRICT_COUNT_MAX, "LIMIT exceeds maximum of " + STRICT_COUNT_MAX);
    if (offset > OFFSET_MAX) {
      throw new SearchException("OFFSET exceeds maximum of " + OFFSET_MAX);
    }
    arrangement().offset = (long) offset;
    arrangement().count = (long) count;
  }

  private Arrangement arrangement() {
    if (arrangement == null) {
      Arrangement step = new Arrangement();
      steps.add(planner -> planner.arrange(step.keys, step.offset, step.count));
      arrangement = step;
    }
    return arrangement;
  }

  private void withCursor() {
    int count = CURSOR_COUNT;
    long idleMax = options.settings().number(SearchSetting.CURSOR_MAX_IDLE);
    long idleMillis = idleMax;
    while (true) {
      if (words.accept("COUNT")) {
        count = (int) Math.min(words.nextLong("COUNT", 1, Long.MAX_VALUE), Integer.MAX_VALUE);
      } else if (words.accept("MAXIDLE")) {
        idleMillis = Math.min(words.nextLong("MAXIDLE", 1, Long.MAX_VALUE), idleMax);
      } else {
        cursor = new AggregateRequest.CursorOptions(count, idleMillis);
        return;
      }
    }
  }

  private List<String> counted(String option) {
    List<String> arguments = words.counted(option);
    if (arguments.size() > WORDS_MAX) {
      throw Words.bad(option, "More than " + WORDS_MAX + " arguments");
    }
    return arguments;
  }
}
