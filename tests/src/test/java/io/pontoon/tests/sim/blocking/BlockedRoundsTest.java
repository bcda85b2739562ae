package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients wait in every way there is, and the leader of their keys' group is killed just before or
 * after something comes for them. Each gets exactly its own, in its turn, and no error.
 */
@Tag("integration")
final class BlockedRoundsTest extends Scenario {
  static LongStream twentyWorlds() {
    return LongStream.range(TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + 20);
  }

  @Test
  void twoRounds() {
    start(TestSeed.FIRST_WORLD);
    round(false);
    round(true);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("twentyWorlds")
  void tenRoundsInEachWorld(long seed) {
    start(seed);
    for (int round = 0; round < 10; round++) {
      round(round % 2 == 1);
    }
  }

  /** Some of these commands are on their way to one group when their keys come to lie in two. */
  @Test
  void whoBeginsToWaitWhileItsKeysPartWaitsInBothGroups() {
    start(1);
    String stays = key(1);
    String leaves = key(1);
    ask("BLPOP " + key(1) + " 60", null); // the router knows the leader, and has no cause to ask it
    pass(SECOND);
    move(leaves);
    int clients = 0;
    for (; groupOf(leaves) == 1; clients++) {
      ask("BLPOP " + stays + " " + leaves + " 0", "[$" + leaves + ", $x]");
      pass(world.plan().latency() + world.plan().syncNanos());
    }
    pass(SECOND);
    ask("RPUSH " + leaves + " x".repeat(clients), ":" + clients);
    judge();
  }

  /** The router probes each group for elements first. The keys of one probe part, then reunite. */
  @Test
  void aProbeWhoseKeysHavePartedIsNoTransaction() {
    start(1);
    String follows = key(1);
    String leaves = key(1);
    ask(router(1), "GET " + follows, "$null");
    judge();
    delay(router(1), leader(1), 3 * SECOND / 2);
    String keys = follows + " " + leaves + " " + key(2);
    ask(router(1), "BLPOP " + keys + " 0", "[$" + leaves + ", $x]");
    pass(100 * MILLI);
    move(leaves);
    await("the move", () -> groupOf(leaves) == 2);
    delay(router(1), leader(1), 3 * SECOND); // what the router sends next meets the second move
    pass(2 * SECOND);
    move(follows);
    pass(3 * SECOND);
    check("RPUSH " + leaves + " x", ":1");
    judge();
  }

  @Test
  void aRelaxedReadWhoseKeysHavePartedIsAnswered() {
    start(1);
    String stays = key(1);
    String leaves = key(1);
    check("XADD " + leaves + " 1-1 f v", "$1-1");
    ask(router(1), "CONSISTENCY QUORUM; EXISTS " + leaves, ":1");
    judge();
    world.nodes().forEach(node -> delay(router(1), node, 3 * SECOND / 2));
    String both = "CONSISTENCY QUORUM; MULTI; EXISTS " + stays + "; EXISTS " + leaves + "; EXEC";
    ask(router(1), both, "[:0, :1]");
    ask(
        router(1),
        "CONSISTENCY QUORUM; XREAD STREAMS " + stays + " " + leaves + " 0 0",
        "[[$" + leaves + ", [[$1-1, [$f, $v]]]]]");
    pass(100 * MILLI);
    move(leaves);
    judge();
  }

  @Test
  void whoWaitsKeepsItsPlaceWhenTheSlotMoves() {
    start(1);
    String queue = key(1);
    List<String> others = List.of("", " {" + queue + "}2", " " + key(1), " " + key(2));
    for (int place = 0; place < 8; place++) {
      ask(
          router(1 + place % 2),
          "BLPOP " + queue + others.get(place / 2) + " 0",
          "[$" + queue + ", $" + place + "]");
      pass(SECOND / 5);
    }
    delay(leader(1), router(1), SECOND / 2); // its clients come to the new group last
    move(queue);
    pass(2 * SECOND);
    assertEquals(2, groupOf(queue));
    for (int place = 0; place < 8; place++) {
      check("RPUSH " + queue + " " + place, ":1");
      pass(SECOND / 5);
    }
    judge();
  }

  @Test
  void whoReadsForAGroupHearsWhatHappensToItsStreams() {
    start(1);
    String gone = "-NOGROUP No such key '%s' or consumer group 'g' in XREADGROUP with GROUP option";
    wakes("DEL %s", gone);
    wakes("XGROUP DESTROY %s g", gone);
    wakes("PEXPIRE %s 100", gone);
    wakes("SET %s x", "-WRONGTYPE Operation against a key holding the wrong kind of value");
    wakes("XADD %s 1-1 f v", "[[$%s, [[$1-1, [$f, $v]]]]]");
  }

  private void wakes(String command, String reply) {
    String one = key(1);
    String other = key(2);
    check(
        "XGROUP CREATE " + one + " g $ MKSTREAM; XGROUP CREATE " + other + " g $ MKSTREAM", "+OK");
    ask(
        "XREADGROUP GROUP g c BLOCK 0 STREAMS " + one + " " + other + " > >",
        reply.formatted(other));
    pass(SECOND / 2);
    call(command.formatted(other));
    judge();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewLeaderWaitsAMomentForTheRouterOfWhoIsFirst(boolean lives) {
    start(1);
    String queue = key(1);
    String element = "[$" + queue + ", $x]";
    ask(router(1), "BLPOP " + queue + " 0", lives ? element : null);
    pass(SECOND / 5);
    ask(router(2), "BLPOP " + queue + " 0", lives ? null : element);
    pass(SECOND / 5);
    leader(1).downFor(60 * SECOND);
    leader(1).die(SimProcess.End.KILLED);
    if (!lives) {
      router(1).die(SimProcess.End.KILLED);
    }
    while (lives && world.watch().leaderOf(1) == null) {
      router(1).processRun().pauseUntil(world.time() + SECOND / 4);
      pass(MILLI);
    }
    check("RPUSH " + queue + " x", ":1");
    judge();
  }

  @Test
  void whatNeedNotWaitIsAnsweredAsByRedis() {
    start(1);
    String streams = key(1) + " " + key(2);
    String list = key(1);
    List<String> entries = new ArrayList<>();
    for (String stream : streams.split(" ")) {
      ask("XADD " + stream + " 1-1 f v", "$1-1");
      entries.add("[$" + stream + ", [[$1-1, [$f, $v]]]]");
    }
    ask("RPUSH " + list + " x", ":1");
    judge();
    ask("XREAD BLOCK 0 STREAMS " + streams + " 0 0", entries.toString());
    ask("BLMOVE " + list + " " + key(2) + " LEFT LEFT -1", "-ERR timeout is negative");
    ask("BLMPOP 0 2 " + key(1) + " " + key(2) + " UP", "-ERR syntax error");
    judge();
  }

  /** Transactions that need all keys wait for each other at the groups, not in their router. */
  @Test
  void nothingStaysLockedForASecondBehindADeadRouter() {
    start(1);
    for (int i = 0; i < 20; i++) {
      ask(world.routers().getFirst(), "FLUSHDB", null);
    }
    pass(12 * world.plan().latency() + 6 * world.plan().syncNanos());
    world.routers().getFirst().die(SimProcess.End.KILLED);
    long died = world.time();
    ask(world.routers().getLast(), "MSET " + key(1) + " 1 " + key(2) + " 2", "+OK");
    judge();
    assertTrue(world.time() - died < SECOND, () -> world.time() - died + " simulated ns");
  }

  /** All is brought to keys of one slot of group 1, beside which clients name empty ones. */
  private void round(boolean slotMoves) {
    String slot = "{" + key(1) + "}";
    String near = key(1);
    String far = key(2);
    String target = key(2);
    String farStream = key(2);
    String entry = "[[$1-1, [$f, $v]]]";
    ask("XGROUP CREATE " + slot + "log g $ MKSTREAM", "+OK");
    ask("XGROUP CREATE " + farStream + " g $ MKSTREAM", "+OK");
    judge();
    for (int place = 0; place < 3; place++) {
      String keys = (place == 1 ? far + " " : "") + slot + "queue";
      // A push may reach the new group of a slot before all who wait have come there.
      ask("BLPOP " + keys + " 0", "[$" + slot + "queue, $" + (slotMoves ? 0 : place) + "]");
      pass(SECOND / 5);
    }
    ask("BRPOP " + near + " " + slot + "list 60", "[$" + slot + "list, $x]");
    ask("BLMOVE " + slot + "source " + target + " LEFT LEFT 0", "$x");
    ask("BZPOPMIN " + far + " " + slot + "ranks 0", "[$" + slot + "ranks, $x, $1]");
    String read = "[[$" + slot + "log, " + entry + "]]";
    ask("XREAD BLOCK 0 STREAMS " + near + " " + far + " " + slot + "log $ $ $", read);
    ask("XREADGROUP GROUP g c BLOCK 0 STREAMS " + farStream + " " + slot + "log > >", read);
    pass(SECOND);

    await("a leader", () -> world.watch().leaderOf(1) != null);
    SimNode leader = world.watch().leaderOf(1);
    long write = 4 * world.plan().latency() + 2 * world.plan().syncNanos();
    leader.downFor(SECOND);
    world.after(chance.between(0, 6 * write), () -> leader.die(SimProcess.End.KILLED));
    if (slotMoves) {
      move(slot);
    }
    pass(chance.between(0, 6 * write));
    ask("RPUSH " + slot + "list x", ":1");
    ask("RPUSH " + slot + "source x", ":1");
    ask("ZADD " + slot + "ranks 1 x", ":1");
    ask("XADD " + slot + "log 1-1 f v", "$1-1");
    for (int place = 0; place < 3; place++) {
      Supplier<String> pushed =
          ask(world.router(chance), "RPUSH " + slot + "queue " + (slotMoves ? 0 : place), null);
      await("a reply to the push", () -> pushed.get() != null); // or the next may overtake it

      pass(SECOND);
    }
    judge();
    ask("EXISTS %1$squeue %1$slist %1$ssource %1$sranks".formatted(slot), ":0");
    ask("LRANGE " + target + " 0 -1", "[$x]");
    judge();
  }
}
