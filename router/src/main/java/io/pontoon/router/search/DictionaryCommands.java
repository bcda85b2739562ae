package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.SortedWords;
import io.pontoon.common.search.catalog.WordList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** FT.DICTADD, FT.DICTDEL and FT.DICTDUMP: the lists of words that FT.SPELLCHECK can use. */
@NullMarked
final class DictionaryCommands {
  private static final int NAME_MAX = 4096;
  private static final int SLICE_WORDS = 4096;

  // Redis ignores longer words.
  private static final int BYTES_MAX = 512;
  private static final int CHARACTERS_MAX = 255;

  private DictionaryCommands() {}

  static void add(SearchCall call) {
    change(call, true);
  }

  static void delete(SearchCall call) {
    change(call, false);
  }

  /** A dictionary of the caller's keyspace, or of a private one that the caller may read. */
  static WordList find(SearchCall call, SearchCatalog catalog, String name) {
    if (name.length() > NAME_MAX) {
      throw new SearchException("A dictionary's name is limited to " + NAME_MAX + " bytes");
    }
    String local = call.enter(name);
    call.checkMayLearnOfAbsence();
    return catalog.dictionary(call.keyspace(), local);
  }

  private static void change(SearchCall call, boolean adds) {
    List<String> words = call.words();
    SortedSet<String> terms =
        words.stream()
            .skip(1)
            .map(SortedWords::normalized)
            .filter(term -> !term.isEmpty() && term.length() <= BYTES_MAX)
            .filter(term -> ByteStrings.decode(term).length() <= CHARACTERS_MAX)
            .collect(Collectors.toCollection(TreeSet::new));
    long[] changed = {0};
    call.change(
        catalog -> {
          WordList list = find(call, catalog, words.getFirst());
          changed[0] = terms.stream().filter(term -> list.words().contains(term) != adds).count();
          return catalog.withWords(list, terms, adds);
        },
        () -> {},
        () -> {
          RespWriter out = call.writer();
          out.integer(changed[0]);
          call.reply(out);
        });
  }

  static void dump(SearchCall call) {
    SortedWords words = find(call, call.catalog(), call.words().getFirst()).words();
    Iterator<String> rest = words.after("").iterator();
    RespWriter out = call.writer();
    out.set(words.count(""));
    call.inSlices(
        () -> {
          for (int left = SLICE_WORDS; left > 0 && rest.hasNext(); left--) {
            out.bulk(rest.next());
          }
          return !rest.hasNext();
        },
        () -> call.reply(out));
  }
}
