package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.base.LinkShape;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cached script costs no round trip, and no router calls it once its removal is answered. */
@Tag("integration")
final class ScriptLeasesTest extends DistantScenario {
  /** The round trip of a router for which the shortest lease is too short. */
  private static final long LONG_TRIP = 300 * MILLI;

  private static String load(int result) {
    return "FUNCTION LOAD REPLACE #!lua\tname=lib\n"
        + "redis.register_function('f',function()return(%d)end)".formatted(result);
  }

  private void startFarAway() {
    start(Layout.ONE_GROUP);
    for (SimNode node : world.nodes()) {
      LinkShape distant = LinkShape.IDEAL.withDelay((LONG_TRIP - TRIP) / 2);
      world.network().shapes().impair(node, router(1), distant, 3_600 * SECOND);
      world.network().shapes().impair(router(1), node, distant, 3_600 * SECOND);
    }
  }

  /** The longest of several calls, which arrive in different phases of a lease. */
  private long slowestAfterPauses(String command) {
    finish(send(command));
    pass(5 * SECOND);
    long slowest = 0;
    for (int i = 0; i < 8; i++) {
      pass(SECOND + i * 37 * MILLI);
      long began = world.time();
      finish(send(command));
      slowest = Math.max(slowest, world.time() - began);
    }
    return slowest;
  }

  @Test
  void aDistantRouterCallsWithoutAskingForTheCatalog() {
    startFarAway();
    long slowest = slowestAfterPauses("EVAL_RO return(1) 1 " + first);
    assertTrue(slowest < 3 * LONG_TRIP / 2, () -> slowest / MILLI + " ms");
    check("DBSIZE", ":0");
    check("FUNCTION LIST", "[]");
  }

  @Test
  void aPrivateScriptIsCalledWithoutAskingForIt() {
    start(Layout.ONE_GROUP);
    check("ACL SETUSER tenant on >secret ~* +@all keyspace=tenant", "+OK");
    pass(SECOND);
    finish(send("AUTH tenant secret"));
    String call = "EVALSHA " + finish(send("SCRIPT LOAD return(1)")).substring(1) + " 0";
    assertTrue(slowestAfterPauses(call) < TRIP / 2);
    finish(send(client(), router(2), "AUTH tenant secret; SCRIPT FLUSH"));
    assertNoScript(call);
  }

  @Test
  void noRouterCallsAReplacedFunction() {
    startFarAway();
    for (int version = 1; version < 8; version++) {
      finish(send(client(), router(2), load(version)));
      assertEquals(":" + version, finish(send("FCALL f 0")), "a stale script");
      pass(5 * SECOND + version * 53 * MILLI);
    }
  }

  /** The second change finds short leases in the key, while a long one is still running. */
  @Test
  void aChangeWaitsForTheLeasesBeforeAnUnfinishedChange() {
    startFarAway();
    for (int version = 1; version < 16; version += 2) {
      send(client(), router(2), load(version));
      pass(5 * TRIP);
      finish(send(client(), router(2), load(version + 1)));
      assertEquals(":" + (version + 1), finish(send("FCALL f 0")), "a stale script");
      pass(5 * SECOND + version * 29 * MILLI);
    }
  }

  @Test
  void noRouterCallsAFlushedScript() {
    startFarAway();
    String call = "EVALSHA " + call("SCRIPT LOAD return(1)").substring(1) + " 0";
    finish(send(call));
    pass(5 * SECOND);
    check("SCRIPT FLUSH", "+OK");
    assertNoScript(call);
  }

  /** The catalog's leader reports the flush before the source arrives from the first group. */
  @Test
  void aSourceThatWasReadBeforeAFlushIsNotCached() {
    start(Layout.TWO_LEADERS);
    int slot = Slots.plain(new byte[0]);
    if (world.watch().map().slots().of(slot) == 1) {
      world.nemesis().request(new MapChange.Depart(slot, 1, 2));
      await("the catalog's move", () -> world.watch().map().slots().of(slot) == 2);
    }
    String call = "EVALSHA " + call("SCRIPT LOAD return(1)").substring(1) + " 0";
    finish(send("EVAL return(2) 0"));
    pass(2 * SECOND);
    delay(leader(1), router(1), 20 * TRIP);
    List<Supplier<String>> overlapping = send(call);
    pass(2 * TRIP);
    check("SCRIPT FLUSH", "+OK");
    assertEquals(":1", finish(overlapping));
    assertNoScript(call);
  }

  @Test
  void renewalsAreNeitherHitsNorMisses() {
    startFarAway();
    finish(send("EVAL return(1) 0"));
    pass(10 * SECOND);
    String stats = call("INFO stats");
    assertTrue(stats.contains("keyspace_hits:0"), stats);
    // The scenario's start has read two missing keys 130 times each.
    assertTrue(stats.contains("keyspace_misses:260"), stats);
  }

  private void assertNoScript(String call) {
    List<Supplier<String>> replies = send(call);
    await("a reply", () -> replies.getLast().get() != null);
    assertTrue(replies.getLast().get().startsWith("-NOSCRIPT"), replies.getLast());
  }
}
