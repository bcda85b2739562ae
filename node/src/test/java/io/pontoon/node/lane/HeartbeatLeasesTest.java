package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.heartbeat.Heartbeat;
import io.pontoon.node.replica.NodeLeases.Support;
import org.junit.jupiter.api.Test;

/**
 * In these tests, node 2 grants node 1's leases by echoing its heartbeats. Node 2's clock is ahead
 * of node 1's by {@link #AHEAD}.
 */
final class HeartbeatLeasesTest {
  private static final long MILLI = 1_000_000;
  private static final long AHEAD = 5_000;
  private final HeartbeatLeases leader = leases(11);
  private HeartbeatLeases follower = leases(21);

  private static HeartbeatLeases leases(long run) {
    return new HeartbeatLeases(
        new NodeHeartbeat.Settings(150 * MILLI, 450 * MILLI, 300 * MILLI, 10, run));
  }

  /**
   * Node 1 sends a heartbeat at {@code echoed}, and node 2 echoes it at {@code sent}. Each
   * direction takes 1 ms.
   */
  private long exchange(long echoed, long sent) {
    Heartbeat heartbeat =
        new Heartbeat(21, (AHEAD + sent) * MILLI, 11, echoed * MILLI, (AHEAD + echoed + 1) * MILLI);
    long token = follower.give(1, heartbeat, true);
    leader.take(2, heartbeat, token, (sent + 1) * MILLI);
    leader.heard(2, token);
    return token;
  }

  private Support support() {
    return leader.supportOf(2, 0);
  }

  @Test
  void theLeaseEndsBeforeThePromiseEvenIfTheFollowersClockIsFast() {
    exchange(100, 201);
    assertEquals(new Support(202 * MILLI, (100 + 360) * MILLI), support());
    assertEquals((AHEAD + 201) * MILLI, follower.withdraw(1, (AHEAD + 210) * MILLI));
  }

  @Test
  void supportForASilentNodeStopsMoving() {
    exchange(100, 301);
    Support before = support();
    exchange(100, 431);
    assertEquals(before, support());
    assertEquals((AHEAD + 251) * MILLI, follower.withdraw(1, (AHEAD + 440) * MILLI));
  }

  @Test
  void aWithdrawalOrARestartBeginsANewSpan() {
    exchange(100, 110);
    exchange(225, 235);
    assertEquals(111 * MILLI, support().since());
    follower.withdraw(1, (AHEAD + 240) * MILLI);
    exchange(350, 360);
    assertEquals(361 * MILLI, support().since());
    follower = leases(31);
    exchange(475, 485);
    assertEquals(486 * MILLI, support().since());
  }

  @Test
  void aStalledLaneOrAnEndedLeaderSuspendsTheToken() {
    follower.laneTicked(this, AHEAD * MILLI);
    assertNotEquals(HeartbeatLeases.NO_TOKEN, exchange(100, 110));
    assertTrue(leader.isVouchedBy(2) && follower.vouchesTo(1));
    assertEquals(HeartbeatLeases.NO_TOKEN, exchange(300, 310));
    assertFalse(leader.isVouchedBy(2) || follower.vouchesTo(1));
    follower.laneTicked(this, (AHEAD + 700) * MILLI);
    follower.leaderEnded((AHEAD + 310) * MILLI);
    assertEquals(HeartbeatLeases.NO_TOKEN, exchange(475, 485));
    assertNotEquals(HeartbeatLeases.NO_TOKEN, exchange(610, 620));
  }
}
