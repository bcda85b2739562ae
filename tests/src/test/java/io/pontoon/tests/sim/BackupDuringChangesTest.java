package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup succeeds while slots, prefix rules and leaders change, and the changes continue. */
@Tag("integration")
final class BackupDuringChangesTest extends Scenario {
  private static final Pattern BEGUN = Pattern.compile("\\[\\$([0-9a-f]{32}), .*", Pattern.DOTALL);

  private ClusterMap map() {
    return world.watch().map();
  }

  /** Returns the backup's name. */
  private String begin() {
    String reply = call("BACKUP BEGIN");
    Matcher begun = BEGUN.matcher(reply);
    assertTrue(begun.matches(), reply);
    return begun.group(1);
  }

  private void backUp() {
    check("BACKUP END " + begin() + " SAVED", "+OK");
  }

  private void startMovingSlots(long seed) {
    start(
        seed,
        4,
        config ->
            config
                .with(PlacementConfig.SLOT_MOVES, 12)
                .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 3)
                .with(PlacementConfig.SLOTS_PER_SECOND, 500));
    world.nemesis().request(new MapChange.Rebalance(true));
    check("SHARDS ADD 2", "+OK");
    awaitAnArrival();
  }

  private void awaitAnArrival() {
    long before = map().slotsEpoch();
    await("a slot's arrival", () -> map().slotsEpoch() > before);
  }

  @Test
  void whileSlotsMoveToNewGroups() {
    startMovingSlots(1);
    for (int i = 0; i < 4; i++) {
      backUp();
      awaitAnArrival();
    }
  }

  @Test
  void otherCommandsOnAllKeysSucceedWhileSlotsMove() {
    startMovingSlots(2);
    for (String command : new String[] {"FLUSHALL", "SWAPDB 0 1", "FLUSHDB"}) {
      check(command, "+OK");
      awaitAnArrival();
    }
  }

  @Test
  void slotsMoveOnWhenTheRouterOfABackupDies() {
    startMovingSlots(3);
    ask(router(1), "BACKUP BEGIN", null);
    pass(15 * MILLI);
    router(1).die(SimProcess.End.KILLED);
    pass(SECOND);
    awaitAnArrival();
  }

  @Test
  void whileThePrefixRulesChange() {
    start(4);
    check("MSET key1 1 key2 2 key3 3 key4 4", "+OK");
    Supplier<String> added = ask(router(1), "LOCALITY ADD key", null);
    while (added.get() == null) {
      backUp();
    }
    assertEquals("+OK", added.get());
  }

  @Test
  void whileALeaderDies() {
    start(5);
    SimNode victim = leader(1);
    victim.downFor(20 * SECOND);
    victim.die(SimProcess.End.KILLED);
    backUp();
  }

  @Test
  void aSnapshotOnADeadNodeIsNotAwaitedForEver() {
    start(6);
    SimNode victim = leader(1);
    String name = begin();
    victim.downFor(20 * SECOND);
    victim.die(SimProcess.End.KILLED);
    String reply = call("BACKUP READ " + name + " 1@" + victim.id() + " -1");
    assertTrue(reply.startsWith("-ERR the snapshot of group 1 for this backup has expired"), reply);
  }
}
