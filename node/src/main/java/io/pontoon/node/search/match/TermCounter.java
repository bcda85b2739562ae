package io.pontoon.node.search.match;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.result.TextStatistics;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.OrderedIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Computes one group's statistics for a query in slices, over the documents that it may see. */
@NullMarked
public final class TermCounter {
  private static final int UNITS_OF_TERM = 20;
  private static final long EXPANDED_BYTES_MAX = 4 << 20;
  private static final int EXPANDED_TERMS_MAX = 100_000;
  private static final long NOT_STARTED = -2;

  private final IndexContents contents;
  private final Query query;
  private final Visibility visibility;
  private final TextStatistics statistics = new TextStatistics();
  private final List<Operator.Term> uncounted = new ArrayList<>();
  private int pattern;
  private long position = NOT_STARTED;
  private long expandedBytes;
  private int expandedTerms;

  /** The visibility must be prepared. */
  public TermCounter(IndexContents contents, Query query, Visibility visibility) {
    this.contents = contents;
    this.query = query;
    this.visibility = visibility;
    statistics.addDocuments(visibility.documentCount(), visibility.totalLength());
    if (query.scored()) {
      collect(query.root());
    }
  }

  /** Returns true when {@link #statistics} is complete. */
  public boolean step(Budget budget) {
    while (!uncounted.isEmpty() && !budget.isSpent()) {
      Operator.Term term = uncounted.removeLast();
      Terms terms = contents.terms(term.tagField());
      int id = terms == null ? Dictionary.ABSENT : terms.find(term.text());
      if (terms != null && id != Dictionary.ABSENT) {
        count(term.tagField(), term.text(), visibility.frequency(terms, id, budget));
      }
      budget.spend(UNITS_OF_TERM + term.text().length() / 16);
    }
    while (pattern < query.patterns().size() && expand(query.patterns().get(pattern), budget)) {
      pattern++;
      position = NOT_STARTED;
    }
    return uncounted.isEmpty() && pattern == query.patterns().size();
  }

  public TextStatistics statistics() {
    return statistics;
  }

  public int expandedTerms() {
    return expandedTerms;
  }

  /** Limits the total terms of all patterns, because MAXPREFIXEXPANSIONS may be very high. */
  static void checkExpanded(long terms) {
    if (terms > EXPANDED_TERMS_MAX) {
      throw new SearchException(
          "The query's patterns match more than "
              + EXPANDED_TERMS_MAX
              + " terms; use longer or fewer patterns");
    }
  }

  private void collect(Clause clause) {
    if (clause.operator() instanceof Operator.Term term) {
      uncounted.add(term);
    }
    clause.children().forEach(this::collect);
  }

  private boolean expand(Operator.Pattern operator, Budget budget) {
    Terms terms = contents.terms(operator.tagField());
    TermPattern wanted = operator.terms();
    if (terms == null || wanted.matchesNothing(query.settings().number(SearchSetting.MINPREFIX))) {
      return true;
    }
    List<String> prefixes = wanted.prefixes();
    Set<String> found = statistics.expansions(operator.number());
    position = position == NOT_STARTED ? terms.seek(prefixes.getFirst()) : position;
    while (position != OrderedIds.END && found.size() < query.expansionsListed()) {
      if (budget.isSpent()) {
        return false;
      }
      int id = terms.ordered().id(position);
      String term = terms.text(id);
      if (!term.startsWith(prefixes.getFirst()) && !term.startsWith(prefixes.getLast())) {
        boolean isBetween = term.compareTo(prefixes.getLast()) < 0;
        position = isBetween ? terms.seek(prefixes.getLast()) : OrderedIds.END;
        continue;
      }
      budget.spend(UNITS_OF_TERM + term.length() / 32 + wanted.cost(term) / 8);
      // Redis 8 matches no empty words in dialect 1, and release 0.5.0 matches none for fuzzy
      // terms.
      boolean takesEmpty =
          query.repliesAsRedis8() ? query.dialect() > 1 : wanted.kind() != TermPattern.Kind.FUZZY;
      boolean matches = wanted.matches(term) && (takesEmpty || !term.isEmpty());
      long frequency = matches ? visibility.frequency(terms, id, budget) : 0;
      if (frequency > 0) {
        found.add(term);
        count(operator.tagField(), term, frequency);
        countBytes(term);
      }
      position = terms.ordered().next(position);
    }
    return true;
  }

  private void count(@Nullable Field tagField, String term, long frequency) {
    if (query.scored()) {
      statistics.setFrequency(tagField, term, frequency);
    }
  }

  private void countBytes(String term) {
    checkExpanded(++expandedTerms);
    expandedBytes += term.length();
    if (expandedBytes > EXPANDED_BYTES_MAX) {
      throw new SearchException(
          "The query's patterns match more than "
              + EXPANDED_BYTES_MAX
              + " bytes of terms; use longer or fewer patterns");
    }
  }
}
