package io.pontoon.common.search.query;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that a query's result depends on. From cluster version 9 on, the router passes them
 * in the option {@code _SETTINGS}, so that all groups use the same values. A query without that
 * option gets the replies of release 0.5.0, as from older nodes.
 */
@NullMarked
public final class QuerySettings {
  static final String OPTION = "_SETTINGS";

  /** The name of the setting that holds the highest score, by which BM25STD.NORM divides. */
  private static final String TOP_SCORE = "TOP_SCORE";

  private static final String STRICT = "STRICT";
  private static final String REDIS_7 = "REDIS_7";

  private static final List<SearchSetting> PASSED =
      List.of(
          SearchSetting.MINPREFIX,
          SearchSetting.MAXPREFIXEXPANSIONS,
          SearchSetting.MAXSEARCHRESULTS,
          SearchSetting.MAXAGGREGATERESULTS,
          SearchSetting.CURSOR_MAX_IDLE,
          SearchSetting.DEFAULT_SCORER,
          SearchSetting.BM25STD_TANH_FACTOR);

  private final Map<String, String> values = new TreeMap<>();
  private int wordCount;
  private boolean isStrict;
  private boolean repliesAsRedis8;
  private double topScore;

  /**
   * Inserts the option {@code _SETTINGS} directly after a query's text. At the end of the arguments
   * it could be mistaken for the value of a client's incomplete option.
   */
  public static List<String> addTo(
      List<String> words, Map<String, String> settings, boolean isStrict) {
    return addTo(words, settings, isStrict ? List.of(STRICT) : List.of());
  }

  private static List<String> addTo(
      List<String> words, Map<String, String> settings, List<String> rules) {
    List<String> all = new ArrayList<>(List.of(words.getFirst(), OPTION, ""));
    all.addAll(rules);
    for (SearchSetting setting : PASSED) {
      if (settings.containsKey(setting.name())) {
        all.addAll(List.of(setting.name(), setting.value(settings)));
      }
    }
    all.set(2, Integer.toString(all.size() - 3));
    all.addAll(words.subList(1, words.size()));
    return all;
  }

  /** Like {@link #addTo}, for a query that must get the replies of release 0.5.0. */
  public static List<String> addForRedis7(List<String> words, Map<String, String> settings) {
    return addTo(words, settings, List.of(REDIS_7));
  }

  /** Adds the best score of all groups to the words that {@link #addTo} has returned. */
  public static List<String> withTopScore(List<String> words, double score) {
    List<String> all = new ArrayList<>(words);
    all.set(2, Integer.toString(Integer.parseInt(all.get(2)) + 2));
    all.addAll(3, List.of(TOP_SCORE, Double.toString(score)));
    return all;
  }

  void read(Words words) {
    Words pairs = new Words(words.counted(OPTION));
    wordCount = 2 + pairs.remaining();
    topScore = pairs.accept(TOP_SCORE) ? pairs.nextDouble(OPTION) : 0;
    isStrict = pairs.accept(STRICT);
    repliesAsRedis8 = !pairs.accept(REDIS_7);
    for (SearchSetting setting : PASSED) {
      if (pairs.accept(setting.name())) {
        set(setting, pairs.next(OPTION));
      }
    }
  }

  void set(SearchSetting setting, String value) {
    values.put(setting.name(), setting.normalize(value));
  }

  /**
   * Whether the query has the option {@code _SETTINGS}, and so may use the features of cluster
   * version 9.
   */
  public boolean arePresent() {
    return wordCount > 0;
  }

  /** Whether rows have the order and the form of Redis 8, and not those of release 0.5.0. */
  public boolean repliesAsRedis8() {
    return repliesAsRedis8;
  }

  /**
   * Selects the behavior of Redis 8 even without the option {@code _SETTINGS}. Used for commands
   * that did not exist in release 0.5.0.
   */
  public void followRedis8() {
    repliesAsRedis8 = true;
  }

  /**
   * Whether the cluster announces Redis 8, and so refuses the invalid queries that release 0.5.0
   * accepted.
   */
  public boolean isStrict() {
    return isStrict;
  }

  public void refuseIfStrict(boolean isWrong, String error) {
    SearchException.refuse(isStrict && isWrong, error);
  }

  /**
   * The number of words in the option {@code _SETTINGS}. Argument positions in error messages do
   * not count them.
   */
  public int wordCount() {
    return wordCount;
  }

  public int number(SearchSetting setting) {
    return setting.number(values);
  }

  String text(SearchSetting setting) {
    return setting.value(values);
  }

  /** The best score of all groups; 0 while it is unknown. */
  public double topScore() {
    return topScore;
  }
}
