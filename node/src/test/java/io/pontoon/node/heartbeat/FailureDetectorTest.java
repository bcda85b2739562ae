package io.pontoon.node.heartbeat;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FailureDetectorTest {
  private static final long SILENCE = 300;

  private final FailureDetector failureDetector = new FailureDetector(SILENCE);
  private long now;

  /** Turns come every 50 until so much later. */
  private boolean expiresWithin(int node, long nanos) {
    boolean expired = false;
    for (long end = now + nanos; now < end; ) {
      now += 50;
      failureDetector.tick(now);
      expired |= failureDetector.expired(node, now);
    }
    return expired;
  }

  @Test
  void aNodeIsHeardUntilItIsSilentForTooLong() {
    failureDetector.expect(2, now);
    assertTrue(failureDetector.isAlive(2));
    assertFalse(expiresWithin(2, 250));
    assertFalse(failureDetector.onHeartbeat(2, now), "it was heard all the time");
    assertFalse(expiresWithin(2, 250));
    assertTrue(expiresWithin(2, 50));
    assertFalse(failureDetector.isAlive(2));
    assertFalse(expiresWithin(2, 1000), "that is no news any more");
    assertTrue(failureDetector.onHeartbeat(2, now));
    assertTrue(failureDetector.isAlive(2));
  }

  @Test
  void aNodeThatWasNeverHeardIsGivenTheSameTime() {
    failureDetector.expect(9, now);
    assertFalse(expiresWithin(9, 250));
    failureDetector.expect(9, now); // by every new map
    assertTrue(expiresWithin(9, 50));
    failureDetector.expect(9, now);
    assertFalse(failureDetector.isAlive(9));
  }

  @Test
  void aBrokenConnectionIsSilenceAtOnce() {
    failureDetector.expect(2, now);
    assertTrue(failureDetector.broken(2));
    assertFalse(failureDetector.broken(2));
    assertFalse(failureDetector.isAlive(2));
    assertTrue(failureDetector.onHeartbeat(2, now));
  }

  @Test
  void nobodyWaitsForWhoIsNoPeer() {
    failureDetector.expect(2, now);
    failureDetector.forget(2);
    assertFalse(expiresWithin(2, 1000));
    assertFalse(failureDetector.broken(2));
    assertFalse(failureDetector.onHeartbeat(2, now));
    assertFalse(failureDetector.onHeartbeat(700, now));
    assertFalse(failureDetector.broken(700));
    assertTrue(failureDetector.isAlive(2));
    assertTrue(failureDetector.isAlive(700));
  }

  @Test
  void whoWasHeldUpHearsTheOthersOutFirst() {
    failureDetector.expect(2, now);
    expiresWithin(2, 100);
    now += 10_000;
    failureDetector.tick(now);
    assertFalse(failureDetector.expired(2, now));
    assertTrue(expiresWithin(2, 300), "but it does not wait for ever");
  }

  @Test
  void aHeartbeatFromBeforeAnOwnStallDoesNotMakeItsSenderSilent() {
    failureDetector.expect(2, now);
    assertFalse(expiresWithin(2, 50));
    long arrived = now + 10;
    now += 10 * SILENCE;
    failureDetector.tick(now);
    failureDetector.onHeartbeat(2, arrived);
    assertFalse(failureDetector.expired(2, now));
  }

  @Test
  void aHeartbeatStampedDuringAnOwnStallDoesNotHideALaterSilence() {
    failureDetector.expect(2, now);
    failureDetector.tick(now);
    now += 10 * SILENCE;
    failureDetector.onHeartbeat(2, now);
    assertTrue(expiresWithin(2, SILENCE + 50));
  }
}
