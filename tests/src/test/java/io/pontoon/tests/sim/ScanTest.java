package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SCAN and KEYS return every key, whatever placement does meanwhile. */
@Tag("integration")
final class ScanTest extends Scenario {
  private final Set<String> written = new TreeSet<>();
  private final List<String> seen = new ArrayList<>();
  private String cursor = "0";
  private int calls;

  private void write(String prefix, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    written.addAll(keys);
    check(keys.stream().collect(Collectors.joining(" 1 ", "MSET ", " 1")), "+OK");
  }

  private static List<String> strings(String reply) {
    return List.of(reply.replaceAll("[\\[\\]$,]", "").strip().split(" +"));
  }

  /**
   * Reads one page. {@code form} has a placeholder for the cursor. Returns whether the scan
   * continues.
   */
  private boolean page(String form) {
    List<String> words = strings(call(form.replace("CURSOR", cursor)));
    cursor = words.getFirst();
    assertTrue(cursor.matches("[0-9]{1,14}"), words.toString());
    seen.addAll(words.subList(1, words.size()));
    calls++;
    return !cursor.equals("0");
  }

  private void scanHalf() {
    while (seen.size() < written.size() / 2) {
      assertTrue(page("SCAN CURSOR COUNT 20"));
    }
  }

  private void finish(String form) {
    while (page(form)) {
      assertTrue(calls < 1000, "the scan does not end");
    }
    assertEquals(written, new TreeSet<>(seen));
  }

  private void finishWithoutRepeats() {
    finish("SCAN CURSOR COUNT 20");
    assertEquals(written.size(), seen.size());
  }

  private void moveTo(String key, int group) {
    if (groupOf(key) != group) {
      world.nemesis().request(new MapChange.Depart(slotOf(key), groupOf(key), group));
      await("a moved slot", () -> groupOf(key) == group);
    }
  }

  @Test
  void slotsMoveBehindAndAheadOfTheCursor() {
    start(1);
    write("k", 200);
    scanHalf();
    written.stream().limit(20).forEach(key -> moveTo(key, 3 - groupOf(key)));
    finishWithoutRepeats();
  }

  @Test
  void anotherReplicaOrGroupContinuesWithinALargeSlot() {
    start(2);
    write("{t}", 1200);
    scanHalf();
    int group = groupOf("{t}");
    SimNode before = leader(group);
    before.downFor(SECOND);
    before.die(SimProcess.End.KILLED);
    await("a new leader", () -> leader(group) != before);
    page("SCAN CURSOR COUNT 200");
    moveTo("{t}", 3 - group);
    finishWithoutRepeats();
  }

  @Test
  void aGroupThatWasAddedAfterSwapDbContinuesWithinALargeSlot() {
    start(2);
    write("{t}", 1200);
    check("SWAPDB 0 1", "+OK");
    check("SHARDS ADD 1", "+OK");
    check("REBALANCE PAUSE", "+OK");
    await("no slot moves", () -> world.watch().map().moves().isEmpty());
    assertNotEquals(3, groupOf("{t}"));
    while (seen.size() < written.size() / 2) {
      assertTrue(page("SELECT 1; SCAN CURSOR COUNT 20"));
    }
    moveTo("{t}", 3);
    finish("SELECT 1; SCAN CURSOR COUNT 20");
    assertEquals(written.size(), seen.size());
  }

  @Test
  void followersTakeTurnsWithinALargeSlot() {
    start(3);
    write("{t}", 1200);
    pass(SECOND);
    finish("CONSISTENCY ANY; SCAN CURSOR COUNT 50");
    assertEquals(written.size(), seen.size());
  }

  @Test
  void aRuleMovesKeysBehindTheCursor() {
    start(4);
    String prefix =
        IntStream.range(0, 100)
            .mapToObj(i -> "p" + i + ":")
            .filter(each -> slotOf(each) < Slots.COUNT / 8)
            .findFirst()
            .orElseThrow();
    write(prefix, 200);
    scanHalf();
    check("LOCALITY ADD " + prefix, "+OK");
    finish("SCAN CURSOR COUNT 20");
  }

  @Test
  void aScanGoesOnAcrossTheUpgrade() {
    start(5, config -> config.with(NodeConfig.CLUSTER_VERSION, ClusterVersion.SLOT_SCANS - 1));
    write("k", 200);
    scanHalf();
    call("UPGRADE FINISH");
    await("version 7", () -> world.watch().map().version() >= ClusterVersion.SLOT_SCANS);
    finish("SCAN CURSOR COUNT 20");
  }

  @Test
  void aSmallDatabaseTakesOneCallOverScatteredSlots() {
    start(6, 4, config -> config);
    write("k", 9);
    written.forEach(key -> moveTo(key, 1 + groupOf(key) % 4));
    String script = "EVAL return(redis.call('SCAN',ARGV[1])) 0 CURSOR";
    for (String form : List.of("SCAN CURSOR", "MULTI; SCAN CURSOR; EXEC", script)) {
      seen.clear();
      calls = 0;
      finish(form);
      assertEquals(1, calls, form);
    }
  }

  @Test
  void keysListsEachKeyOnceWhileSlotsMove() {
    start(7, config -> config.with(PlacementConfig.SLOTS_PER_SECOND, 5_000));
    write("k", 300);
    List<Supplier<String>> listings = new ArrayList<>();
    for (String key : List.copyOf(written).subList(0, 100)) {
      world.nemesis().request(new MapChange.Depart(slotOf(key), groupOf(key), 3 - groupOf(key)));
      listings.add(ask(router(1), "KEYS *", null));
      pass(5 * MILLI);
    }
    for (Supplier<String> listing : listings) {
      await("a reply to KEYS", () -> listing.get() != null);
      assertEquals(List.copyOf(written), strings(listing.get()).stream().sorted().toList());
    }
    judge();
  }
}
