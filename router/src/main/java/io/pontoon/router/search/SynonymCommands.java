package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.SortedWords;
import io.pontoon.common.search.catalog.Synonyms;
import io.pontoon.common.search.catalog.WordList;
import io.pontoon.common.search.query.Explanation;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QueryOptions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * FT.SYNUPDATE and FT.SYNDUMP. Synonyms expand queries, so a change needs no new index, and each
 * query carries only the synonyms that it uses.
 */
@NullMarked
final class SynonymCommands {
  private static final int SLICE_MEMBERS = 2048;
  private static final int EXPANSIONS_MAX = 10_000;

  private SynonymCommands() {}

  static void update(SearchCall call) {
    List<String> words = call.words();
    int first = words.get(2).equalsIgnoreCase("SKIPINITIALSCAN") ? 3 : 2;
    call.change(catalog -> {
      KnownIndex index = index(call, catalog);
      WordList list = catalog.synonyms(index.entry());
      List<String> terms = words.subList(first, words.size());
      SortedSet<String> added =
          new Synonyms(list.words()).additions(words.get(1), terms, index.definition().language());
      return catalog.withWords(list, added, true);
    });
  }

  private static KnownIndex index(SearchCall call, SearchCatalog catalog) {
    String name = call.words().getFirst();
    return call.index(catalog, name, name + SearchCall.NO_SUCH_INDEX);
  }

  static void dump(SearchCall call) {
    WordList list = call.catalog().synonyms(index(call, call.catalog()).entry());
    Iterator<Synonyms.Member> members = new Synonyms(list.words()).members().iterator();
    Map<String, List<String>> groups = new LinkedHashMap<>();
    call.inSlices(
        () -> {
          for (int left = SLICE_MEMBERS; left > 0 && members.hasNext(); left--) {
            Synonyms.Member next = members.next();
            groups.computeIfAbsent(next.term(), _ -> new ArrayList<>(1)).add(next.group());
          }
          return !members.hasNext();
        },
        () -> {
          RespWriter out = call.writer();
          out.map(groups.size());
          groups.forEach((term, ids) -> {
            out.bulk(term);
            out.array(ids.size());
            ids.forEach(out::bulk);
          });
          call.reply(out);
        });
  }

  /**
   * Returns a query's arguments with the options that give its settings and its words' synonyms.
   *
   * @param parsed parses the arguments; it is called only for an index with synonyms
   */
  static List<String> expand(
      SearchCall call, KnownIndex index, List<String> given, Function<List<String>, Query> parsed) {
    List<String> words = call.withSettings(given);
    SortedWords stored = call.catalog().synonyms(index.entry()).words();
    if (stored.isEmpty()) {
      return words;
    }
    Query query = parsed.apply(words);
    Synonyms synonyms = new Synonyms(stored);
    List<String> pairs =
        query.root().subtree().stream()
            .map(clause ->
                clause.operator() instanceof Operator.Term term
                        && term.origin() == Operator.Origin.WORD
                    ? term.text()
                    : "")
            .filter(word -> !word.isEmpty())
            .distinct()
            .flatMap(word ->
                synonyms.of(word, query.language()).flatMap(other -> Stream.of(word, other)))
            .limit(2L * EXPANSIONS_MAX + 2)
            .toList();
    if (pairs.size() > 2 * EXPANSIONS_MAX) {
      throw new SearchException(
          "The query's words have more than "
              + EXPANSIONS_MAX
              + " synonyms; use VERBATIM or smaller groups");
    }
    List<String> expanded = new ArrayList<>(words);
    if (!pairs.isEmpty()) {
      expanded.addAll(List.of(QueryOptions.SYNONYMS, Integer.toString(pairs.size())));
      expanded.addAll(pairs);
    }
    return expanded;
  }

  /** The arguments of FT.SEARCH or FT.EXPLAIN after the index's name, with their synonyms. */
  static List<String> expandSearch(SearchCall call, KnownIndex index, List<String> words) {
    return expand(
        call,
        index,
        words,
        all -> Explanation.query(all, index.definition(), call.defaultDialect()));
  }

  /** The arguments of FT.AGGREGATE after the index's name, with their synonyms. */
  static List<String> expandAggregate(SearchCall call, KnownIndex index, List<String> words) {
    return expand(
        call,
        index,
        words,
        all -> AggregateRequest.parse(all, index.definition(), call.defaultDialect()).query());
  }
}
