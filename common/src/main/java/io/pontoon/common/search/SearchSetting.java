package io.pontoon.common.search;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The options of FT.CONFIG, with Redis's names. The command CONFIG has the same options under other
 * names.
 */
@NullMarked
public enum SearchSetting {
  DEFAULT_DIALECT("default-dialect", 1, 1, 4, "The dialect of a query that names none"),
  /** The query timeout. A value of 0 means that {@code router.deadline} applies. */
  TIMEOUT("timeout", 0, 0, Integer.MAX_VALUE, "Query (search) timeout"),
  ON_TIMEOUT(
      "on-timeout",
      List.of("fail", "return", "return-strict"),
      "Whether a query fails at its timeout, or goes on until router.deadline"),
  MINPREFIX("min-prefix", 2, 1, Long.MAX_VALUE, "The shortest prefix or suffix that matches"),
  MINSTEMLEN("min-stem-len", 4, 2, Integer.MAX_VALUE, "The shortest word that new indexes stem"),
  MIN_PHONETIC_TERM_LEN(
      "min-phonetic-term-len",
      3,
      1,
      Integer.MAX_VALUE,
      "The shortest word with a phonetic code in new indexes"),
  MAXPREFIXEXPANSIONS(
      "max-prefix-expansions", 200, 1, Long.MAX_VALUE, "The most terms that a pattern matches"),
  MAXSEARCHRESULTS(
      "max-search-results", 1_000_000, -1, Long.MAX_VALUE, "The most rows of FT.SEARCH"),
  MAXAGGREGATERESULTS(
      "max-aggregate-results", -1, -1, Long.MAX_VALUE, "The greatest LIMIT of FT.AGGREGATE"),
  CURSOR_MAX_IDLE(
      "cursor-max-idle", 300_000, 1, Long.MAX_VALUE, "The milliseconds that an idle cursor lasts"),
  INDEX_CURSOR_LIMIT(
      "index-cursor-limit", 128, 0, Long.MAX_VALUE, "The most cursors of an index in a router"),
  DEFAULT_SCORER(
      "default-scorer",
      List.of(
          "BM25STD",
          "BM25STD.TANH",
          "BM25STD.NORM",
          "BM25",
          "TFIDF",
          "TFIDF.DOCNORM",
          "DISMAX",
          "DOCSCORE",
          "HAMMING"),
      "The scorer of a query that names none"),
  BM25STD_TANH_FACTOR("bm25std-tanh-factor", 4, 1, 10_000, "What BM25STD.TANH divides scores by"),
  MULTI_TEXT_SLOP("multi-text-slop", List.of("100"), "The positions between the texts of an array"),
  _PRINT_PROFILE_CLOCK(
      "_print-profile-clock", List.of("true", "false"), "Whether FT.PROFILE shows times"),

  // These tune parts of Redis that Pontoon lacks. They are remembered, and have no effect.
  WORKERS("workers", 0),
  MIN_OPERATION_WORKERS("min-operation-workers", 4),
  FORK_GC_CLEAN_THRESHOLD("fork-gc-clean-threshold", 100),
  FORK_GC_RETRY_INTERVAL("fork-gc-retry-interval", 5),
  FORK_GC_RUN_INTERVAL("fork-gc-run-interval", 30),
  FORKGC_SLEEP_BEFORE_EXIT("fork-gc-sleep-before-exit", 0),
  UNION_ITERATOR_HEAP("union-iterator-heap", 20),
  VSS_MAX_RESIZE("vss-max-resize", 0),
  INDEXER_YIELD_EVERY_OPS("indexer-yield-every-ops", 1000),
  BG_INDEX_SLEEP_DURATION_US("bg-index-sleep-duration-us", 1),
  ON_OOM("on-oom", "fail", "return", "ignore"),
  ENABLE_UNSTABLE_FEATURES("enable-unstable-features", "false", "true"),
  BG_INDEX_SLEEP_GAP("bg-index-sleep-gap", "100"),
  GCSCANSIZE("gc-scan-size", "100"),
  MAXDOCTABLESIZE("max-doctablesize", "1000000"),
  TIERED_HNSW_BUFFER_LIMIT("tiered-hnsw-buffer-limit", "1024"),
  WORKERS_PRIORITY_BIAS_THRESHOLD("workers-priority-bias-threshold", "1"),
  NOGC("no-gc", "false"),
  NO_MEM_POOLS("no-mem-pools", "false"),
  PARTIAL_INDEXED_DOCS("partial-indexed-docs", "false"),
  RAW_DOCID_ENCODING("raw-docid-encoding", "false"),
  EXTLOAD("ext-load", ""),
  FRISOINI("friso-ini", "");

  public static final String CONFIG_PREFIX = "search-";
  public static final String UNLIMITED = "unlimited";

  private static final String OUT_OF_BOUNDS = "Value is outside acceptable bounds";
  private static final String NO_EFFECT = "Has no effect in Pontoon";

  private final String configName;
  private final String initial;
  private final long min;
  private final long max;
  private final String description;

  /** The values that the option accepts, with the default first; empty for a number. */
  @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
  private final List<String> choices;

  SearchSetting(String configName, long initial) {
    this(configName, initial, 0, Long.MAX_VALUE, NO_EFFECT);
  }

  SearchSetting(String configName, String... choices) {
    this(configName, List.of(choices), NO_EFFECT);
  }

  SearchSetting(String configName, long initial, long min, long max, String description) {
    this(configName, text(initial), min, max, List.of(), description);
  }

  SearchSetting(String configName, List<String> choices, String description) {
    this(configName, choices.getFirst(), 0, 0, choices, description);
  }

  SearchSetting(
      String configName,
      String initial,
      long min,
      long max,
      List<String> choices,
      String description) {
    this.configName = CONFIG_PREFIX + configName;
    this.initial = initial;
    this.min = min;
    this.max = max;
    this.choices = choices;
    this.description = description;
  }

  public String configName() {
    return configName;
  }

  /** The option's names in FT.CONFIG. */
  public List<String> names() {
    return this == MAXPREFIXEXPANSIONS ? List.of("MAXEXPANSIONS", name()) : List.of(name());
  }

  public String initial() {
    return initial;
  }

  /**
   * The default value. In a cluster that announces Redis 7.4, a query fails at its timeout by
   * default, as in release 0.5.0.
   */
  public String initial(boolean announcesRedis8) {
    return this == ON_TIMEOUT && announcesRedis8 ? "return" : initial();
  }

  public String description() {
    return description;
  }

  public boolean isFixed() {
    return choices.size() == 1;
  }

  /** The option's value, given the options that have been set. */
  public String value(Map<String, String> settings) {
    return settings.getOrDefault(name(), initial);
  }

  /** The option's value as a number, within the range of an int. */
  public int number(Map<String, String> settings) {
    String value = value(settings);
    return value.equals(UNLIMITED)
        ? Integer.MAX_VALUE
        : (int) Math.min(Long.parseLong(value), Integer.MAX_VALUE);
  }

  /**
   * Converts a value to its stored form; throws a {@link SearchException} if it is invalid for this
   * option.
   */
  public String normalize(String value) {
    if (choices.isEmpty()) {
      return min < 0 && value.equalsIgnoreCase(UNLIMITED) ? UNLIMITED : text(parse(value));
    }
    for (String choice : choices) {
      if (choice.equalsIgnoreCase(value)) {
        return choice;
      }
    }
    throw new SearchException(
        isFixed()
            ? "Not modifiable at runtime: " + name() + " is always " + initial
            : "Invalid " + name() + " value: use one of " + String.join(", ", choices));
  }

  /** Like {@link #normalize}, for CONFIG, which writes a switch as {@code yes} or {@code no}. */
  public String normalizeForConfig(String value) {
    return normalize(
        value.equalsIgnoreCase("yes") ? "true" : value.equalsIgnoreCase("no") ? "false" : value);
  }

  private long parse(String value) {
    String cause = OUT_OF_BOUNDS;
    try {
      long number = Long.parseLong(value);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      cause = "Could not convert argument to expected type";
    }
    String bounds = ": " + name() + " takes " + min + " to " + max;
    throw new SearchException(cause + bounds, OUT_OF_BOUNDS + bounds);
  }

  private static String text(long number) {
    return number < 0 ? UNLIMITED : Long.toString(number);
  }
}
