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
    Synonyms synonyms = new Synonyms(SortedWords.EMPTY);
    for (int group = 0; group < 4096; group++) {
      synonyms = synonyms.with("" + group, List.of("oar"), ENGLISH);
    }
    Synonyms full = synonyms;
    assertEquals(full, full.with("7", List.of("oar"), ENGLISH));
    assertEquals(
        List.of("oa"), full.with("new", List.of("oa"), ENGLISH).of("oa", ENGLISH).toList());
    assertThrows(SearchException.class, () -> full.with("new", List.of("oar"), ENGLISH));
  }
}
