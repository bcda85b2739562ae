package io.pontoon.node.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Some nodes that tell each other their clocks, a message taking a millisecond. */
final class ClusterClockTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long HOUR = 3_600_000;
  private static final long BEAT = 50;
  private static final long BEGAN = 1_790_000_000_000L;

  /** True time, ms. */
  private long now = 10 * HOUR;

  private final Node[] nodes = {new Node(), new Node(), new Node()};

  private final class Node {
    private ClusterClock clock;
    private long wallAhead;
    private double rate = 1;
    private long since;
    private long counted;

    /** Its monotonic clock has another origin each time. */
    void start() {
      clock = new ClusterClock(monotonic(), wall());
    }

    long monotonic() {
      return counted + (long) ((now - since) * MILLI * rate);
    }

    void rate(double changed) {
      counted = monotonic();
      since = now;
      rate = changed;
    }

    long wall() {
      return BEGAN + now + wallAhead;
    }

    /** How far it is from the true time, ms. */
    long off() {
      return clock.time().millis(monotonic()) - BEGAN - now;
    }
  }

  private void run(long millis) {
    for (long end = now + millis; now < end; now += BEAT) {
      for (Node to : nodes) {
        for (int i = 0; i < nodes.length && to.clock != null; i++) {
          Node from = nodes[i];
          if (from != to && from.clock != null) {
            long told = from.clock.told(from.monotonic());
            long received = to.monotonic() + MILLI;
            to.clock.onHeartbeat(i, from.wall(), told, received, 2 * MILLI);
          }
        }
      }
      for (Node node : nodes) {
        if (node.clock != null) {
          node.clock.adjust(node.monotonic() + MILLI, node.wall() + 1, nodes.length - 1);
        }
      }
    }
  }

  @Test
  void aNodeThatLosesItsOnlyPeerOfSeveralDoesNotReturnToItsOwnWallClock() {
    ClusterClock clock = new ClusterClock(0, BEGAN + HOUR);
    clock.onHeartbeat(1, BEGAN, ClusterClock.UNSETTLED, 0, 2 * MILLI);
    clock.adjust(0, BEGAN + HOUR, 3);
    clock.adjust(2 * SECOND, BEGAN + HOUR + 2_000, 3);
    assertTrue(clock.isCompared());

    clock.forget(1);
    clock.adjust(3 * SECOND, BEGAN + HOUR + 3_000, 3);

    assertEquals(BEGAN + 3_000, clock.time().millis(3 * SECOND), 10);
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "100, 5", "3600, 8"})
  void theWaitForAMissingPeerGrowsWithTheOutage(long outageSeconds, long waitSeconds) {
    for (int i = 0; i < 2; i++) {
      nodes[i].start();
      nodes[i].clock.onLogged(BEGAN + now - outageSeconds * 1_000);
    }
    run(waitSeconds * 1_000 - BEAT);
    assertFalse(nodes[0].clock.isCompared());
    run(500);
    assertTrue(nodes[0].clock.isCompared());
  }

  @Test
  void nodesThatHaveMetAllPeersOrARunningOneDoNotWait() {
    startAll();
    assertTrue(nodes[0].clock.isCompared());

    nodes[2].clock = null;
    nodes[0].start();
    run(BEAT);
    assertTrue(nodes[0].clock.isCompared());
  }

  @Test
  void nodesThatJoinWaitForAMemberHoweverLongThatTakes() {
    for (int i = 1; i < 3; i++) {
      nodes[i].wallAhead = HOUR;
      nodes[i].start();
      nodes[i].clock.setVoter(false);
    }
    run(60_000);
    assertFalse(nodes[1].clock.isCompared());

    nodes[0].start();
    nodes[0].clock.adjust(nodes[0].monotonic(), nodes[0].wall(), 0);
    run(500);
    assertTrue(nodes[1].clock.isCompared());
    assertAllWithin(10);
  }

  @Test
  void aNodeThatHadNoReplicasTakesTheTimeOfItsNextGroup() {
    ClusterClock clock = new ClusterClock(0, BEGAN + HOUR);
    clock.adjust(0, BEGAN + HOUR, 0);
    clock.setVoter(false);
    clock.adjust(SECOND, BEGAN + HOUR + 1_000, 0);

    clock.onHeartbeat(1, BEGAN + 2_000, BEGAN + 2_000, 2 * SECOND, 0);
    clock.adjust(2 * SECOND, BEGAN + HOUR + 2_000, 1);

    assertEquals(BEGAN + 2_000, clock.told(2 * SECOND), 1);
  }

  private void startAll() {
    for (Node node : nodes) {
      node.start();
    }
    run(1_000);
  }

  private void assertAllWithin(long millis) {
    for (int i = 0; i < nodes.length; i++) {
      assertTrue(Math.abs(nodes[i].off()) <= millis, "node " + i + " is off by " + nodes[i].off());
    }
  }

  @Test
  void showsTheTimeOfDay() {
    startAll();
    run(600_000);
    assertAllWithin(3);
  }

  @Test
  void oneClockThatIsWrongFromTheBeginningIsOutvoted() {
    nodes[1].wallAhead = HOUR;
    startAll();
    assertAllWithin(3);
  }

  @Test
  void doesNotLeapWhenAllClocksAreSetAndSetBack() {
    startAll();
    for (Node node : nodes) {
      node.wallAhead = HOUR;
    }
    run(10_000);
    assertAllWithin(15);
    assertEquals(HOUR, nodes[0].clock.time().wallAhead(), 20);
    for (Node node : nodes) {
      node.wallAhead = 0;
    }
    run(60_000);
    assertAllWithin(3);
  }

  @Test
  void whoStartsTakesOverWhatTheOthersHave() {
    startAll();
    for (Node node : nodes) {
      node.wallAhead = HOUR;
    }
    run(1_000);
    nodes[2].start();
    run(500);
    assertAllWithin(10);
  }

  /** A suspended machine's monotonic clock stands still. */
  @Test
  void whoWasSuspendedCatchesUp() {
    startAll();
    nodes[0].rate(0);
    now += HOUR;
    nodes[0].rate(1);
    assertTrue(nodes[0].off() < -HOUR + 100);
    run(500);
    assertAllWithin(10);
  }

  /** Rates of 5 % to either side, the most that leases allow for. */
  @Test
  void clocksOfOtherRatesStayTogether() {
    startAll();
    nodes[0].rate(1.05);
    nodes[2].rate(0.95);
    run(60_000);
    assertTrue(Math.abs(nodes[0].off() - nodes[2].off()) < 150, "off by " + nodes[0].off());
    assertAllWithin(150);
  }

  /** After all were down two of three are back, and nobody can outvote the clock that is wrong. */
  @Test
  void ofTwoClocksTheOneBehindTheLogIsWrong() {
    nodes[0].wallAhead = -HOUR;
    for (int i = 0; i < 2; i++) {
      nodes[i].start();
      nodes[i].clock.onLogged(BEGAN + now - 60_000);
    }
    run(1_000);
    assertTrue(Math.abs(nodes[0].off()) <= 3, "off by " + nodes[0].off());
    assertTrue(Math.abs(nodes[1].off()) <= 3, "off by " + nodes[1].off());
  }

  /** Which one is right cannot be told: nothing may end too early. */
  @Test
  void ofTwoClocksThatTheLogAllowsTheOneBehindIsTaken() {
    nodes[0].wallAhead = HOUR;
    for (int i = 0; i < 2; i++) {
      nodes[i].start();
      nodes[i].clock.onLogged(BEGAN + now - 60_000);
    }
    run(1_000);
    assertTrue(Math.abs(nodes[0].off()) <= 3, "off by " + nodes[0].off());
    assertTrue(Math.abs(nodes[1].off()) <= 3, "off by " + nodes[1].off());
  }

  @Test
  void aDelayedFirstHeartbeatDoesNotSetTheClockBack() {
    for (long roundTrip : new long[] {-1, 3 * SECOND}) {
      ClusterClock clock = new ClusterClock(0, BEGAN);
      clock.onHeartbeat(2, BEGAN, ClusterClock.UNSETTLED, 3 * SECOND, roundTrip);
      clock.adjust(3 * SECOND, BEGAN + 3_000, 1);
      clock.onHeartbeat(2, BEGAN + 4_000, ClusterClock.UNSETTLED, 4 * SECOND, 0);
      clock.adjust(4 * SECOND, BEGAN + 4_000, 1);
      assertEquals(BEGAN + 4_000, clock.told(4 * SECOND), 1);
    }
  }

  @Test
  void oneNodeAloneGoesByItsOwnClocks() {
    ClusterClock clock = new ClusterClock(0, BEGAN);
    clock.adjust(0, BEGAN, 0);
    clock.adjust(SECOND, BEGAN + HOUR, 0);
    assertEquals(BEGAN + 1_000, clock.time().millis(SECOND));
    clock.adjust(2 * SECOND, BEGAN + HOUR, 0);
    assertEquals(BEGAN + 2_001, clock.time().millis(2 * SECOND));
  }

  @Test
  void acceptsAHeartbeatThatAnotherLaneStampedAfterTheTickBegan() {
    ClusterClock clock = new ClusterClock(0, BEGAN);
    clock.onHeartbeat(2, BEGAN, BEGAN, 0, MILLI / 5);
    clock.adjust(0, BEGAN, 1);
    clock.onHeartbeat(2, BEGAN + 200, BEGAN + 200, 200 * MILLI, MILLI / 5);

    assertEquals(0, clock.adjust(150 * MILLI, BEGAN + 200, 1));
    assertEquals(BEGAN + 150, clock.time().millis(150 * MILLI));
  }

  @Test
  void ofTwoSettledPeersThatDisagreeTheOneBehindTheLogIsWrong() {
    Node node = nodes[0];
    node.start();
    node.clock.onLogged(BEGAN + now - 60_000);
    node.clock.onHeartbeat(1, node.wall(), node.wall() - HOUR, node.monotonic(), 0);
    node.clock.onHeartbeat(2, node.wall(), node.wall(), node.monotonic(), 0);
    node.clock.adjust(node.monotonic(), node.wall(), 2);
    assertTrue(Math.abs(node.off()) <= 3, "off by " + node.off());
  }
}
