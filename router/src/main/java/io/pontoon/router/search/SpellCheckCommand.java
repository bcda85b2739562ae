package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.SortedWords;
import io.pontoon.common.search.spelling.Corrections;
import io.pontoon.common.search.spelling.SpellCheck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** FT.SPELLCHECK: one round in which each group lists its words that are near the query's. */
@NullMarked
final class SpellCheckCommand {
  /** The reply is sorted and written in one piece, so its candidates are bounded. */
  private static final int BYTES_MAX = 16 << 20;

  private SpellCheckCommand() {}

  static void run(SearchCall call) {
    List<String> all = call.words();
    KnownIndex index = call.index(all.getFirst());
    List<String> words = new ArrayList<>(all.subList(1, all.size()));
    SpellCheck check = SpellCheck.parse(words, index.definition(), call.defaultDialect());
    words.addAll(1, List.of("DIALECT", Integer.toString(call.defaultDialect())));
    Corrections corrections = new Corrections(check, Math.min(BYTES_MAX, call.bytesMax()));
    check.excluded().forEach(name -> corrections.addDictionary(dictionary(call, name), true));
    check.included().forEach(name -> corrections.addDictionary(dictionary(call, name), false));
    call.timeout(0);
    call.scatter(
        index,
        QueryKind.SPELLING,
        words,
        new byte[0],
        answers -> {
          answers.forEach(corrections::addAnswer);
          call.inSlices(
              corrections::merge,
              () -> {
                RespWriter out = call.writer();
                corrections.reply(out);
                call.reply(out);
              });
        });
  }

  private static SortedWords dictionary(SearchCall call, String name) {
    SortedWords words = DictionaryCommands.find(call, call.catalog(), name).words();
    if (words.isEmpty()) {
      throw new SearchException("Dict does not exist: " + SearchException.excerpt(name));
    }
    return words;
  }
}
