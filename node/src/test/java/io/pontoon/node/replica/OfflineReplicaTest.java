package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.recover.SurvivingGroup;
import io.pontoon.node.transaction.Transactions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Groups that stopped in the middle of a transaction or a move, and what a recovery makes of it.
 */
class OfflineReplicaTest {
  private static final Transactions.Id FIRST = new Transactions.Id(PartCommand.LOOP, 1);
  private static final int SLOT = Slots.plain(new byte[] {'k'}, 0, 1);

  private final SlotWorld world = new SlotWorld();
  private final int source = world.owner(SLOT);
  private final int target = source % SlotWorld.GROUPS + 1;

  @AfterEach
  void close() {
    world.close();
  }

  private OfflineReplica replica(int group) {
    return new OfflineReplica(world.group(group).follower);
  }

  private RecoveryPlan plan(int... groups) {
    return new RecoveryPlan(
        world.map,
        Arrays.stream(groups)
            .mapToObj(id -> SurvivingGroup.of(id, 1, replica(id), voter -> true))
            .toList());
  }

  private long recoveredKeys(RecoveryPlan plan) {
    long keys = 0;
    for (SurvivingGroup group : plan.groups()) {
      OfflineReplica replica = replica(group.id());
      replica.commit(plan.transactions()::get);
      keys +=
          replica.export(
              plan.slots(group.id()),
              new RdbWriter((bytes, offset, count) -> {}, RdbTarget.DEFAULT));
    }
    return keys;
  }

  /** Its part of the first transaction sets one key. */
  private void grant(int group) {
    byte[] key = {'a'};
    while (world.owner(Slots.plain(key, 0, 1)) != group) {
      key[0]++;
    }
    world.write(group, PartCommand.prepare(1, 0, "set " + (char) key[0] + " v"));
  }

  @Test
  void whatAllHaveGrantedIsCommitted() {
    grant(1);
    grant(2);
    assertEquals(2, recoveredKeys(plan(1, 2, 3)));
  }

  @Test
  void whatOneHasCommittedIsCommitted() {
    grant(1);
    grant(2);
    world.write(1, PartCommand.commit(1));
    assertEquals(2, recoveredKeys(plan(1, 2, 3)));
  }

  /** Its client may have been told later that nothing was executed. */
  @Test
  void aCommandThatWaitsForATransactionIsNotExecuted() {
    world.write(source, PartCommand.prepare(1, 0, "rpush k v"));
    world.write(source, world.map.epoch(), "DEL k");

    OfflineReplica replica = replica(source);
    replica.commit(_ -> true);

    assertEquals(1, world.group(source).follower.keys());
  }

  @Test
  void whatOneHasNotGrantedLeavesNothing() {
    grant(1);
    assertEquals(Map.of(FIRST, false), plan(1, 2, 3).transactions());
    assertEquals(0, recoveredKeys(plan(1, 2, 3)));
  }

  @Test
  void aLostGroupIsNamedWithItsSlotsAndHasGrantedNothing() {
    grant(1);
    grant(2);
    RecoveryPlan plan = plan(1, 3);
    assertEquals(List.of(2), plan.lostGroups());
    assertEquals(world.map.slots().count(2), plan.lostSlots().cardinality());
    assertFalse(plan.isComplete());
    assertEquals(0, recoveredKeys(plan));
  }

  @Test
  void atEveryStepOfAMoveItsKeysAreTakenOnceAndFromWhoServesThem() {
    world.write(source, world.map.epoch(), "set k v");
    world.depart(SLOT, target);
    for (int step = 0; step < 20; step++) {
      RecoveryPlan plan = plan(1, 2, 3);
      assertEquals(1, recoveredKeys(plan));
      assertEquals(replica(target).ownership().since(SLOT) > 0, plan.slots(target).get(SLOT));
      assertTrue(plan.lostSlots().isEmpty());
      if (world.letters.isEmpty()) {
        world.tell();
        world.groups().forEach(group -> group.tick(100));
      } else {
        world.letters.removeFirst().run();
      }
    }
    assertEquals(target, world.owner(SLOT));
    assertTrue(plan(source).lostSlots().get(SLOT));
  }
}
