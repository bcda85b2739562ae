package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A WATCH that is confirmed before its commit still notices every later change. */
@Tag("integration")
final class EarlyWatchTest extends DistantScenario {
  private SimNode leader;

  /** Reads and watches then reach the leader long before an entry is committed. */
  private void startBesideLeader() {
    start(Layout.ONE_GROUP, true);
    leader = leader(1);
    finish(send("SET " + first + " old"));
  }

  private void watchEarly() {
    long began = world.time();
    finish(send("WATCH " + first));
    assertTrue(world.time() - began < TRIP / 2, "WATCH has waited for its commit");
  }

  private List<Supplier<String>> change() {
    return send(client(), router(2), "SET " + first + " new");
  }

  private boolean executes() {
    finish(send("MULTI; INCR " + last + "; EXEC"));
    return finish(send("EXISTS " + last)).equals(":1");
  }

  @Test
  void anUnchangedKeyCostsOneRound() {
    startBesideLeader();
    long began = world.time();
    watchEarly();
    assertEquals("$old", finish(send("GET " + first)));
    assertTrue(executes());
    assertTrue(world.time() - began < 3 * TRIP / 2);
  }

  @Test
  void aLaterChangeFailsTheWatch() {
    startBesideLeader();
    watchEarly();
    finish(change());
    assertFalse(executes());
  }

  @Test
  void aLaterWatchDoesNotReviveAFailedOne() {
    startBesideLeader();
    watchEarly();
    finish(change());
    finish(send("WATCH " + last));
    assertFalse(executes(), "EXEC has missed a change");
  }

  @Test
  void aReadShowsAChangeThatPrecedesTheWatchInTheLog() {
    startBesideLeader();
    change();
    pass(TRIP / 8);
    finish(send("WATCH " + first));
    assertEquals("$new", finish(send("GET " + first)));
    assertTrue(executes());
  }

  /** The entry that cancels the first client's wait names no key, but lets the second one pop. */
  @Test
  void aReadShowsAPopThatAnEarlierEntryWakes() {
    start(Layout.ONE_LEADER, true);
    SimClient leaving = client();
    send(leaving, router(2), "BLMOVE " + first + " " + last + " LEFT LEFT 0");
    pass(5 * TRIP);
    send(client(), router(1), "BRPOP " + first + " 0");
    pass(5 * TRIP);
    delay(leader(1), router(2), SECOND);
    finish(send("LPUSH " + first + " x"));
    leaving.hangUp();
    pass(TRIP / 8);
    finish(send("WATCH " + first));
    assertEquals(":0", finish(send("LLEN " + first)));
  }

  /** The group refuses the batch of an expired session, and the router resends it in a new one. */
  @Test
  void aWatchSurvivesTheExpiryOfItsRoutersSession() {
    start(Layout.ONE_GROUP, true, config -> config.with(NodeConfig.SESSION_EXPIRY, 5_000));
    pass(6 * SECOND);
    finish(change());
    finish(send("WATCH " + first));
    assertTrue(executes(), "EXEC has returned nil for an unchanged key");
  }

  @Test
  void aWatchSurvivesItsLeaderOnceTheEntryHasLeft() {
    startBesideLeader();
    watchEarly();
    pass(3 * TRIP / 4);
    leader.die(SimProcess.End.KILLED);
    assertTrue(executes());
  }

  /** The router resends the watch's batch only after another client has changed the key. */
  @Test
  void aLostWatchIsNotTakenUpLater() {
    startBesideLeader();
    for (SimNode node : world.nodes()) {
      if (!node.equals(leader)) {
        separate(node, leader);
        separate(node, router(1));
      }
    }
    watchEarly();
    separate(leader, router(2));
    finish(change());
    world.network().heal();
    assertFalse(executes(), "EXEC has missed a change");
  }
}
