package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.query.SearchRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The steps of FT.HYBRID that follow the fusion, as arguments of FT.AGGREGATE. */
@NullMarked
final class HybridSteps {
  private final IndexDefinition definition;

  /** The LOAD steps. Every LOAD applies before the fusion, wherever it is written. */
  private final List<String> loads = new ArrayList<>();

  private final List<String> steps = new ArrayList<>();
  private final List<String> unarranged = new ArrayList<>();
  private final List<String> scoreNames = new ArrayList<>();
  private final List<String> loadedNames = new ArrayList<>();
  private boolean hasLoad;
  private boolean isGrouped;
  private boolean isArranged;

  HybridSteps(IndexDefinition definition) {
    this.definition = definition;
  }

  /** Reads the arguments of a step; false if the keyword names none. */
  boolean read(String keyword, Words words) {
    switch (keyword) {
      case "LOAD" -> load(words);
      case "APPLY" -> {
        add(List.of(keyword, words.next(keyword)));
        addAlias(words);
      }
      case "FILTER" -> add(List.of(keyword, words.next(keyword)));
      case "GROUPBY" -> groupBy(words);
      case "SORTBY" -> sortBy(words);
      case "LIMIT" -> limit(words);
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Adds the default steps, which return the key and score of ten rows. */
  void addDefaults(boolean sorts) {
    if (!hasLoad) {
      load(new Words(List.of("2", "@__key", "@" + HybridRequest.SCORE)));
    }
    if (sorts && !isArranged) {
      steps.addAll(List.of("LIMIT", "0", "10"));
    }
  }

  List<String> loads() {
    return loads;
  }

  List<String> loadedNames() {
    return loadedNames;
  }

  List<String> steps() {
    return steps;
  }

  /**
   * The steps for a subquery: all except SORTBY and LIMIT. A subquery has its own sort and limit,
   * which select its top rows. The client's SORTBY and LIMIT would be merged with those, and change
   * the selection.
   */
  List<String> unarranged() {
    return unarranged;
  }

  /** The names under which the combined score is loaded. */
  List<String> scoreNames() {
    return scoreNames;
  }

  boolean isGrouped() {
    return isGrouped;
  }

  private void load(Words words) {
    hasLoad = true;
    if (words.accept("*")) {
      loads.addAll(List.of("LOAD", "*"));
      return;
    }
    if (!(ByteStrings.number(words.peek(0)) > 0)) {
      throw Words.bad("LOAD", "Expected number of fields or `*`");
    }
    for (Words fields = new Words(words.counted("LOAD")); fields.hasNext(); ) {
      String path = property(fields.next(), "LOAD");
      String name = fields.accept("AS") ? fields.next("AS") : path;
      loadedNames.add(name);
      if (path.equals(HybridRequest.SCORE)) {
        scoreNames.add(name);
      } else {
        loads.addAll(List.of("LOAD", "3", "@" + path, "AS", name));
      }
    }
  }

  private void groupBy(Words words) {
    add(counted("GROUPBY", words.counted("GROUPBY")));
    while (words.accept("REDUCE")) {
      String function = words.next("REDUCE");
      List<String> arguments = words.counted(SearchException.excerpt(function));
      if (!arguments.isEmpty()) {
        property(arguments.getFirst(), SearchException.excerpt(function));
      }
      add(List.of("REDUCE"));
      add(counted(function, arguments));
      addAlias(words);
    }
    isGrouped = true;
    isArranged = false;
  }

  private void sortBy(Words words) {
    List<String> keys = new ArrayList<>();
    Words list = new Words(words.counted("SORTBY"));
    if (!list.hasNext()) {
      throw new SearchException("SORTBY: Invalid argument count; use NOSORT");
    }
    while (list.hasNext()) {
      String name = property(list.next(), "SORTBY");
      boolean descending = !list.accept("ASC") && list.accept("DESC");
      keys.addAll(List.of("@" + name, descending ? "DESC" : "ASC"));
      if (!isGrouped && definition.field(name) != null) {
        add(List.of("LOAD", "1", "@" + name));
      }
    }
    steps.addAll(counted("SORTBY", keys));
    isArranged = true;
  }

  private void limit(Words words) {
    long offset = words.nextLong("LIMIT", 0, Long.MAX_VALUE);
    long count = words.nextLong("LIMIT", 0, Long.MAX_VALUE);
    if (count > SearchRequest.ROWS_MAX) {
      throw new SearchException("LIMIT exceeds maximum of " + SearchRequest.ROWS_MAX);
    }
    steps.addAll(List.of("LIMIT", Long.toString(offset), Long.toString(count)));
    isArranged = true;
  }

  private void addAlias(Words words) {
    if (words.accept("AS")) {
      add(List.of("AS", words.next("AS")));
    }
  }

  private void add(List<String> words) {
    steps.addAll(words);
    unarranged.addAll(words);
  }

  static List<String> counted(String keyword, List<String> arguments) {
    List<String> words = new ArrayList<>(List.of(keyword, Integer.toString(arguments.size())));
    words.addAll(arguments);
    return words;
  }

  private static String property(String word, String step) {
    if (!word.startsWith("@") && !word.startsWith("$")) {
      throw new SearchException(
          "Missing prefix: name requires '@' prefix, JSON path require '$' prefix, got: "
              + SearchException.excerpt(word)
              + " in "
              + step);
    }
    return word.startsWith("@") ? word.substring(1) : word;
  }
}
