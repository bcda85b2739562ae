package io.pontoon.common.search.catalog;

import static io.pontoon.common.search.Language.ENGLISH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.search.SearchException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SynonymsTest {
  @Test
  void aTermJoinsAtMost4096Groups() {
    SortedWords words = SortedWords.EMPTY;
    for (int group = 0; group < 4096; group++) {
      words = with(words, "" + group, "oar");
    }
    SortedWords full = words;
    assertEquals(full, with(full, "7", "oar"));
    assertEquals(List.of("oa"), new Synonyms(with(full, "new", "oa")).of("oa", ENGLISH).toList());
    assertThrows(SearchException.class, () -> with(full, "new", "oar"));
  }

  private static SortedWords with(SortedWords words, String group, String term) {
    return words.with(new Synonyms(words).additions(group, List.of(term), ENGLISH), true);
  }
}
