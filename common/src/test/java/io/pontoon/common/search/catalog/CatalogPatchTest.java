package io.pontoon.common.search.catalog;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.SearchPatch;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Patches reproduce the new catalog, and their size follows the change. */
final class CatalogPatchTest {
  private final Random random = new Random(1);

  private SearchCatalog changed(SearchCatalog catalog) {
    String name = "n" + random.nextInt(40);
    IndexEntry index = catalog.named("", name);
    WordList list = catalog.dictionary("", "d" + random.nextInt(3));
    SortedSet<String> words = new TreeSet<>();
    random.ints(4, 0, 500).forEach(n -> words.add(Integer.toString(n, 3).replace('2', 'é')));
    return switch (random.nextInt(6)) {
      case 0 ->
          catalog.with(
              new IndexEntry(random.nextLong(), "", List.of(name, "SCHEMA"), List.of(), 1));
      case 1 -> index == null ? catalog : catalog.without(index);
      case 2 ->
          index == null ? catalog.withSetting("TIMEOUT", name) : catalog.with(index.backfilled());
      default -> catalog.with(list.withWords(list.words().with(words, random.nextInt(4) > 0)));
    };
  }

  @Test
  void aPatchHoldsOnlyTheChange() {
    SearchCatalog catalog = SearchCatalog.EMPTY;
    byte[] value = {};
    for (int i = 0; i < 2000; i++) {
      SearchCatalog next = changed(catalog).next(0);
      byte[] patch = CatalogPatch.between(catalog.encoded(), next.encoded());
      value = SearchPatch.apply(patch, value);
      assertArrayEquals(next.encode(), value);
      assertTrue(patch.length < 150, patch.length + " bytes for " + value.length);
      catalog = next;
    }
    assertTrue(value.length > 5000);
  }

  @Test
  void anotherBaseOrADamagedPatchIsRefused() {
    WordList list = SearchCatalog.EMPTY.dictionary("", "d");
    SearchCatalog oar = SearchCatalog.EMPTY.with(list.withWords(new SortedWords("oar\0")));
    SearchCatalog oak = SearchCatalog.EMPTY.with(list.withWords(new SortedWords("oak\0")));
    byte[] patch = CatalogPatch.between(oar.encoded(), oar.next(0).encoded());
    assertNull(SearchPatch.apply(patch, oak.encode()));
    assertNull(SearchPatch.apply(patch, new byte[0]));
    for (int i = 0; i < patch.length; i++) {
      assertNull(SearchPatch.apply(Arrays.copyOf(patch, i), oar.encode()));
    }
  }
}
