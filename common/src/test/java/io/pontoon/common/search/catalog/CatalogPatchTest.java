package io.pontoon.common.search.catalog;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.SearchKey;
import io.pontoon.common.command.wire.SearchPatch;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Patches and change records reproduce the new catalog, and their size is proportional to the
 * change.
 */
final class CatalogPatchTest {
  private final Random random = new Random(1);

  private SearchCatalog changed(SearchCatalog catalog) {
    String name = "n" + random.nextInt(40);
    IndexEntry index = catalog.named("", name);
    WordList list = catalog.dictionary("", "d" + random.nextInt(3));
    NavigableSet<String> words = new TreeSet<>();
    random.ints(4, 0, 500).forEach(n -> words.add(Integer.toString(n, 3).replace('2', 'é')));
    return switch (random.nextInt(8)) {
      case 0 ->
          catalog.with(
              new IndexEntry(random.nextLong(), "", List.of(name, "SCHEMA"), List.of(), 1));
      case 1 -> index == null ? catalog : catalog.without(index);
      case 2 ->
          index == null ? catalog.withSetting("TIMEOUT", name) : catalog.with(index.backfilled());
      case 3 ->
          index == null ? catalog : catalog.withAlias(index, "a" + name, random.nextBoolean());
      case 4 -> index == null ? catalog : catalog.withExpiry(index, random.nextInt(1000));
      default -> catalog.withWords(list, words, random.nextInt(4) > 0);
    };
  }

  @Test
  void aPatchHoldsOnlyTheChange() {
    SearchCatalog catalog = SearchCatalog.EMPTY;
    byte[] value = {};
    for (int i = 0; i < 2000; i++) {
      SearchCatalog next = changed(catalog).next(0).withoutLog();
      byte[] patch = CatalogPatch.between(catalog.encoded(), next.encoded());
      value = SearchPatch.apply(patch, value);
      assertArrayEquals(next.encode(), value);
      assertTrue(patch.length < 150, patch.length + " bytes for " + value.length);
      catalog = next;
    }
    assertTrue(value.length > 5000);
  }

  @Test
  void recordsReproduceTheCatalogWhetherItIsReadWholeOrFromItsEnd() {
    byte[] value = CatalogLog.compacted(SearchCatalog.EMPTY.withSetting("A", "1"), 0);
    SearchCatalog catalog = SearchCatalog.decode(value);
    SearchCatalog reader = catalog;
    for (int i = 0; i < 600; i++) {
      SearchCatalog next = changed(catalog).next(0);
      byte[] record = CatalogLog.record(catalog, next, random.nextLong());
      assertTrue(record.length < 150 && SearchKey.continues(record, value));
      if (next.settings().equals(catalog.settings()) && CatalogLog.hasRoom(next, record)) {
        value = SearchKey.appended(value, record);
        catalog = CatalogLog.appended(next, record);
        assertEquals(catalog, CatalogLog.continued(reader, value, reader.log().tagOffset()));
      } else {
        value = CatalogLog.compacted(next, random.nextLong());
        assertNull(CatalogLog.continued(reader, value, reader.log().tagOffset()));
        catalog = reader = SearchCatalog.decode(value);
      }
      assertEquals(catalog, SearchCatalog.decode(value));
      assertArrayEquals(next.encode(), catalog.encode());
    }
  }

  @Test
  void sortedWordsBehaveAsASetOverManyBlocks() {
    SortedWords words = SortedWords.EMPTY;
    NavigableSet<String> model = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      NavigableSet<String> some = new TreeSet<>();
      random.ints(random.nextInt(200), 0, 5000).forEach(n -> some.add(Integer.toString(n, 5)));
      boolean adds = i < 200 ? random.nextInt(4) > 0 : random.nextInt(10) == 0;
      assertEquals(
          some.stream().map(model::contains).toList(), some.stream().map(words::contains).toList());
      words = words.with(some, adds);
      some.forEach(adds ? model::add : model::remove);
      String prefix = i % 10 == 0 ? "" : Integer.toString(random.nextInt(30), 5);
      List<String> expected = List.copyOf(model.subSet(prefix, prefix + "~"));
      assertEquals(expected, words.after(prefix).map(prefix::concat).toList());
      assertEquals(expected.size(), words.count(prefix));
      assertEquals(SortedWords.of(model), words);
    }
  }

  @Test
  void anotherBaseOrADamagedPatchIsRefused() {
    WordList list = SearchCatalog.EMPTY.dictionary("", "d");
    SearchCatalog oar = SearchCatalog.EMPTY.withWords(list, new TreeSet<>(List.of("oar")), true);
    SearchCatalog oak = SearchCatalog.EMPTY.withWords(list, new TreeSet<>(List.of("oak")), true);
    byte[] patch = CatalogPatch.between(oar.encoded(), oar.next(0).encoded());
    assertNull(SearchPatch.apply(patch, oak.encode()));
    assertNull(SearchPatch.apply(patch, new byte[0]));
    for (int i = 0; i < patch.length; i++) {
      assertNull(SearchPatch.apply(Arrays.copyOf(patch, i), oar.encode()));
    }
  }
}
