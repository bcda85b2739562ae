package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.LOOP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.node.transaction.Transactions.State;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Three groups whose router falls silent in the middle of a transaction. */
class TransactionResolverTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private static byte[] part(SlotWorld world, int group, long number) {
    return PartCommand.prepare(number, 0, ALL, "incr " + key(world, group));
  }

  /** A key that the group has. */
  private static String key(SlotWorld world, int group) {
    for (int i = 0; ; i++) {
      byte[] key = PartCommand.bytes("k" + i);
      if (world.owner(Slots.plain(key, 0, key.length)) == group) {
        return "k" + i;
      }
    }
  }

  private static State state(SlotWorld world, int group, long number) {
    return world.group(group).machine.transactions().state(new Transactions.Id(LOOP, number));
  }

  private static void pass(SlotWorld world, int millis) {
    for (int passed = 0; passed < millis; passed += 100) {
      for (SlotWorld.Group group : world.groups()) {
        group.wall += 100;
        group.tick(100);
      }
      while (!world.letters.isEmpty()) {
        world.letters.removeFirst().run();
      }
    }
  }

  private static void assertEnded(SlotWorld world, String value) {
    for (int group : ALL) {
      assertTrue(world.group(group).machine.transactions().parts().isEmpty());
      assertEquals(value, world.read(group, world.map.epoch(), "get " + key(world, group)));
      assertTrue(world.group(group).replicasAgree());
    }
  }

  @Test
  void whatAllHaveGrantedIsCommittedWhenTheRouterIsGone() {
    try (SlotWorld world = new SlotWorld()) {
      ALL.forEach(group -> world.write(group, part(world, group, 1)));
      pass(world, 1_000);
      assertEquals(State.GRANTED, state(world, 1, 1), "the router is there: it will say so");
      world.routerGone = true;
      pass(world, 1_000);
      assertEnded(world, "$1\r\n1");
      assertEquals(State.COMMITTED, state(world, 3, 1));
    }
  }

  @Test
  void whatOneHasNotGrantedAllGiveUp() {
    try (SlotWorld world = new SlotWorld()) {
      List.of(1, 2).forEach(group -> world.write(group, part(world, group, 1)));
      world.routerGone = true;
      pass(world, 1_000);
      assertEnded(world, "$-1");
      assertEquals(State.ABORTED, state(world, 3, 1));
      world.write(3, part(world, 3, 1)); // its prepare was still on its way
      assertEnded(world, "$-1");
    }
  }

  @Test
  void aRouterThatIsThereMayNotTakeForEver() {
    try (SlotWorld world = new SlotWorld()) {
      List.of(1, 2).forEach(group -> world.write(group, part(world, group, 1)));
      pass(world, 4_000);
      assertEquals(State.GRANTED, state(world, 1, 1), "megabytes take their time");
      pass(world, 7_000);
      assertEnded(world, "$-1");
    }
  }

  /** One of the groups has not answered it in time. */
  @Test
  void aRouterThatDoesNotKnowTheEndNeedNotBeGone() {
    try (SlotWorld world = new SlotWorld()) {
      ALL.forEach(group -> world.write(group, part(world, group, 1)));
      ALL.forEach(group -> world.write(group, PartCommand.end("resolve", 1)));
      pass(world, 1_000);
      assertEnded(world, "$1\r\n1");
    }
  }

  @Test
  void aCommitThatOnlyOneHasHeardReachesAll() {
    try (SlotWorld world = new SlotWorld()) {
      ALL.forEach(group -> world.write(group, part(world, group, 1)));
      world.write(2, PartCommand.commit(1));
      world.routerGone = true;
      pass(world, 1_000);
      assertEnded(world, "$1\r\n1");
    }
  }

  /** Nobody says any more that all groups have heard of it. */
  @Test
  void whatADeadRouterHasCommittedIsForgottenOnceAllHaveHeardOfIt() {
    try (SlotWorld world = new SlotWorld()) {
      ALL.forEach(group -> world.write(group, part(world, group, 1)));
      ALL.forEach(group -> world.write(group, PartCommand.commit(1)));
      world.routerGone = true;
      pass(world, 30_000);
      ALL.forEach(group -> assertEquals(State.COMMITTED, state(world, group, 1)));
      pass(world, 60_000);
      for (int group : ALL) {
        assertFalse(state(world, group, 1) == State.COMMITTED);
      }
      assertEnded(world, "$1\r\n1");
    }
  }

  /** The leader means to give up what only holds its keys, and the router is faster. */
  @Test
  void aPartIsNotGivenUpAfterItWasGranted() {
    try (SlotWorld world = new SlotWorld()) {
      ALL.forEach(group -> world.write(group, PartCommand.hold(1, key(world, group))));
      assertNull(state(world, 1, 1));
      ALL.forEach(group -> world.write(group, part(world, group, 1)));
      ALL.forEach(group -> assertEquals(State.GRANTED, state(world, group, 1)));
      world.routerGone = true;
      pass(world, 1_000);
      assertEnded(world, "$1\r\n1");
    }
  }

  /** Letters get lost, come twice and overtake each other; some groups hear the router's word. */
  @Property(tries = 60)
  void allGroupsComeToTheSameEnd(@ForAll long seed) {
    Random random = new Random(seed);
    try (SlotWorld world = new SlotWorld()) {
      for (int number = 1; number <= 3; number++) {
        world.routerGone = false;
        boolean holds = random.nextBoolean();
        for (int group : ALL) {
          if (holds && random.nextInt(6) > 0) {
            world.write(group, PartCommand.hold(number, key(world, group)));
          }
          if (random.nextInt(5) > 0) {
            world.write(group, part(world, group, number));
          }
          someLetters(world, random);
        }
        world.routerGone = true;
        for (int step = 0; step < 30; step++) {
          SlotWorld.Group group = world.group(1 + random.nextInt(3));
          int millis = random.nextInt(400);
          group.wall += millis;
          group.tick(millis);
          someLetters(world, random);
        }
        pass(world, 2_000);
        Set<State> ends = EnumSet.noneOf(State.class);
        for (int group : ALL) {
          State state = state(world, group, number);
          ends.add(state == null ? State.ABORTED : state);
        }
        assertEquals(1, ends.size(), "transaction " + number + ": " + ends);
        assertFalse(ends.contains(State.GRANTED));
        for (SlotWorld.Group group : world.groups()) {
          group.cycle();
          assertTrue(group.replicasAgree());
        }
      }
    }
  }

  private static void someLetters(SlotWorld world, Random random) {
    for (int left = random.nextInt(4); left > 0 && !world.letters.isEmpty(); left--) {
      int which = random.nextInt(world.letters.size());
      Runnable letter = world.letters.get(which);
      if (random.nextInt(4) > 0) {
        world.letters.remove(which);
      }
      if (random.nextInt(4) > 0) {
        letter.run();
      }
    }
  }
}
