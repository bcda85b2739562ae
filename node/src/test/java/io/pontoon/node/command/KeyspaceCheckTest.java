package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Database;
import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.store.Damage;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.KeyspaceChecks;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The structural check finds damage in a value of every type, and changes nothing. */
@Tag("integration")
class KeyspaceCheckTest {
  private static final byte[] FOREIGN = "the bytes of some other value's page".getBytes(ISO_8859_1);

  /**
   * The types in which a missing page, other than the first, represents zeros and is not damage.
   */
  private static final Set<String> SPARSE =
      Set.of("MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE");

  /**
   * The most pages damaged in one sample, which limits the time for samples with a page per
   * element.
   */
  private static final int PAGES_TRIED = 150;

  @AutoClose private final Store store = new Store();
  private final Keyspace keyspace = store.keyspace;

  static List<PagedSample> samples() {
    return PagedSample.all();
  }

  private List<String> damagedKeys() {
    return KeyspaceCheck.run(keyspace).stream()
        .filter(finding -> finding.kind() == Finding.Kind.DAMAGED_KEY)
        .map(Finding::key)
        .toList();
  }

  private void freePages() {
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
  }

  @ParameterizedTest
  @MethodSource("samples")
  void reportsAnyPageThatIsMissingOrForeign(PagedSample sample) {
    sample.fill().accept(store);
    List<Damage.Page> pages = Damage.pages(keyspace, "k");
    assertTrue(pages.size() > 1, "the sample has too few pages");
    for (int i = 0; i < pages.size(); i += 1 + i / PAGES_TRIED * 7) {
      Damage.Page page = pages.get(i);
      page.replace(keyspace, FOREIGN);
      assertEquals(List.of("k"), damagedKeys(), "foreign page " + page.number());
      page.remove(keyspace);
      if (page.number() == 0 || !SPARSE.contains(sample.name())) {
        assertEquals(List.of("k"), damagedKeys(), "missing page " + page.number());
      }
      page.replace(keyspace, page.content());
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void reportsAPageThatIsNotPartOfItsValue(PagedSample sample) {
    sample.fill().accept(store);
    byte[] name = Damage.pages(keyspace, "k").getFirst().name();
    ByteBuffer.wrap(name).putInt(name.length - Integer.BYTES, 1 << 20);
    Damage.Page stray = new Damage.Page(name, FOREIGN);

    stray.replace(keyspace, FOREIGN);

    assertEquals(List.of("k"), damagedKeys());
    stray.remove(keyspace);
  }

  @ParameterizedTest
  @MethodSource("samples")
  void reportsBothKeysThatSharePagesUntilBothAreDeleted(PagedSample sample) {
    sample.fill().accept(store);
    store.run("COPY", "k", "{k}healthy");
    Damage.share(keyspace, "k", "{k}twin");
    assertEquals(List.of("k", "{k}twin"), damagedKeys());

    store.run("DEL", "{k}twin");
    assertEquals(List.of("k"), damagedKeys());
    freePages();
    assertEquals(List.of("k"), damagedKeys());

    store.run("DEL", "k");
    freePages();
    assertEquals(1, keyspace.size());
  }

  @ParameterizedTest
  @MethodSource("samples")
  void countsAsNoWorkAndNoAccess(PagedSample sample) {
    sample.fill().accept(store);
    store.now += 5;
    keyspace.clock(store.now + 60_000);
    List<Object> before = observed();

    KeyspaceChecks.assertSound(keyspace);

    assertEquals(before, observed());
  }

  private List<Object> observed() {
    long cell = keyspace.valueAddress(Damage.entry(keyspace, "k"));
    return List.of(
        keyspace.digest(),
        keyspace.traffic().touched(),
        keyspace.effort().spent(),
        keyspace.expiry().expirySeen(),
        keyspace.memory().usedBytes(),
        cell,
        store.run("OBJECT", "IDLETIME", "k"));
  }

  /** A small value has no pages to damage, but the check must notice any truncation. */
  @ParameterizedTest
  @CsvSource({
    "HSET k a 1 b 22",
    "HSETEX k EX 9 FIELDS 2 a 1 b 22",
    "RPUSH k a bb",
    "SADD k a bb",
    "ZADD k 1 a 2.5 bb",
    "XADD k 1-1 a bb",
    "ARSET k 5 a bb",
    "FT.SUGADD k word 1",
    "JSON.SET k $ [[1]]",
    "TS.ADD k 1 1 LABELS a b"
  })
  void reportsASmallValueThatIsCutOff(String command) {
    store.run(command.split(" ", -1));
    long entry = Damage.entry(keyspace, "k");
    for (int length = keyspace.valueLength(entry) - 1; length > 0; length--) {
      entry = keyspace.shortenString(entry, length);
      assertEquals(List.of("k"), damagedKeys(), length + " bytes");
    }
    keyspace.clear();
  }

  @Test
  void namesAKeyWithItsPresentDatabase() {
    String key = new String(Database.named(3, "a\"\377".getBytes(ISO_8859_1)), ISO_8859_1);
    store.run("RPUSH", key, "x".repeat(2000));
    Damage.pages(keyspace, key).getFirst().remove(keyspace);
    keyspace.databases().swap(3, 5);

    assertEquals(
        "[key \"a\\\"\\xff\" in database 5: page 1 is missing]",
        KeyspaceCheck.run(keyspace).toString());
    keyspace.clear();
  }

  @Test
  void reportsPagesWithoutAKeyUnlessTheirSlotIsMoving() {
    store.run("RPUSH", "k", "x".repeat(2000));
    keyspace.removeEntry(Damage.entry(keyspace, "k"));
    assertEquals(List.of(Finding.Kind.LEAKED_PAGES), kinds());

    keyspace.hidden().set(keyspace.rules().slot("k".getBytes(ISO_8859_1)), true);
    assertEquals(List.of(), kinds());
  }

  @Test
  void reportsAnExpiryThatTheIndexDoesNotKnow() {
    store.run("SET", "k", "v", "PX", "5000");
    long entry = Damage.entry(keyspace, "k");
    long cell = keyspace.valueAddress(entry) - Cell.size(1, 0, true);

    Cell.expireAt(cell, store.now + 1);

    assertEquals(List.of(Finding.Kind.BOOKKEEPING), kinds());
    keyspace.clear();
  }

  @Test
  void reportsLabelsThatTheIndexDoesNotKnow() {
    store.run("TS.CREATE", "k", "LABELS", "name", "value");
    long entry = Damage.entry(keyspace, "k");

    int at = store.content().get("k").indexOf("value") - "-1 ".length();
    NativeMemory.putByte(keyspace.valueAddress(entry) + at, 'V');

    assertEquals(List.of("k"), damagedKeys());
    keyspace.clear();
  }

  private List<Finding.Kind> kinds() {
    return KeyspaceCheck.run(keyspace).stream().map(Finding::kind).toList();
  }
}
