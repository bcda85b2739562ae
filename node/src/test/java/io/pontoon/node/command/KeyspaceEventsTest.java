package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.message.Notice;
import io.pontoon.node.message.EventBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The events that depend on time or memory, and those of commands that are newer than Redis 7.2.
 */
class KeyspaceEventsTest {
  private final Store store = new Store();
  private final EventBuffer events = store.recordEvents();

  @AfterEach
  void free() {
    store.close();
  }

  private void run(String... lines) {
    Stream.of(lines).forEach(line -> store.run(line.split(" ")));
  }

  private String names() {
    return events.recorded().stream().map(Notice.KeyEvent::event).collect(Collectors.joining(" "));
  }

  @Test
  void aKeyExpiresOnceThoughItIsWrittenBeforeTheSweep() {
    run("SET k 1 PX 5");
    store.now += 10;
    run("INCR k");
    store.sweep("k");
    assertEquals("new set expire expired new incrby", names());
  }

  @Test
  void aFieldExpiresOnceThoughItIsWrittenBeforeTheSweep() {
    run("HSETEX k PX 5 FIELDS 1 f 1", "HSET k g 1");
    store.now += 10;
    run("HINCRBY k f 1");
    store.sweep("k");
    assertEquals("new hset hexpire hset hexpired hincrby", names());
  }

  @Test
  void deletingADocumentHasOnlyItsOwnEvent() {
    run("JSON.SET k $ [1]", "JSON.DEL k", "JSON.SET k $ [1]", "JSON.DEL k $[0]");
    assertEquals("new json.set json.del new json.set json.del", names());
  }

  @Test
  void aBloomFilterHasEventsOnlyWhenItChanges() {
    run("BF.ADD k a", "BF.ADD k a", "BF.MADD k a b", "BF.RESERVE k 0.1 9", "BF.RESERVE n 0.1 9");
    assertEquals("new bf.add bf.madd new bf.reserve", names());
  }

  @Test
  void evictionIsToldOfKeysThatWereThere() {
    run("SET k 1");
    store.evict("k");
    store.evict("k");
    assertEquals("new set evicted", names());
  }

  @Test
  void fieldsExpireAndTheKeyGoesWithTheLast() {
    run(
        "HSETEX k PX 5 FIELDS 2 f 1 g 2",
        "HPERSIST k FIELDS 1 f",
        "HGETDEL k FIELDS 1 f",
        "HPEXPIRE k 6 FIELDS 1 g");
    store.now += 10;
    store.sweep("k");
    assertEquals("new hset hexpire hpersist hdel hexpire hexpired del", names());
  }

  @Test
  void expiredFieldsAreNamedInSmallAndLargeHashes() {
    run("HSETEX s PX 5 FIELDS 2 f 1 gg 2", "HSET s h 3");
    run("HSETEX l PX 5 FIELDS 1 f 1", "HSET l h " + "v".repeat(9000));
    EventBuffer named = store.recordEvents("S");
    store.now += 10;
    store.sweep("s");
    store.sweep("l");
    assertEquals(
        List.of("hexpired|1:f,2:gg", "hexpired|1:f"),
        named.recorded().stream().map(Notice.KeyEvent::event).toList());
  }
}
