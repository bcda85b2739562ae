package io.pontoon.common.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.LinkReport.State;
import org.junit.jupiter.api.Test;

final class LinkHistoryTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final LinkHistory history = new LinkHistory();
  private long run = 1;
  private long now = -5 * SECOND;

  private void answer(int times, int millis) {
    for (int i = 0; i < times; i++) {
      now += 400 * MILLI;
      history.answered(run, millis * MILLI, now);
      history.works(now);
    }
  }

  private void fail() {
    history.failed(State.UNREACHABLE);
    now += 2 * SECOND;
    answer(1, 1);
  }

  private State state() {
    return history.link(1, 0, now).state();
  }

  @Test
  void aLinkIsSlowOnlyIfAllRecentRoundTripsHaveGrown() {
    answer(10, 1);
    answer(LinkHistory.SAMPLES - 1, 100);
    assertEquals(State.GOOD, state());
    answer(1, 100);
    assertEquals(State.SLOW, state());
    assertEquals(State.GOOD, history.link(1, 40 * MILLI, now).state());
    answer(1, 1);
    assertEquals(State.GOOD, state());
  }

  @Test
  void aLinkIsSlowingFromItsFirstLongRoundTripUntilItsStateIsDecided() {
    answer(10, 1);
    assertFalse(history.isSlowing());
    answer(1, 100);
    assertTrue(history.isSlowing());
    answer(1, 1);
    assertFalse(history.isSlowing());
    answer(LinkHistory.SAMPLES, 100);
    assertFalse(history.isSlowing());
  }

  @Test
  void aLinkThatWasAlwaysLongIsNotSlow() {
    answer(20, 150);
    assertEquals(State.GOOD, state());
  }

  @Test
  void aLinkIsUnstableForLongerAfterEachFailure() {
    answer(10, 1);
    fail();
    assertEquals(State.GOOD, state());
    for (long wait = LinkHistory.UNSTABLE_NANOS; wait < 60 * SECOND; wait *= 2) {
      fail();
      now += wait - 1;
      assertEquals(State.UNSTABLE, state());
      now += 1;
      assertEquals(State.GOOD, state());
    }
  }

  @Test
  void restartsOfTheNodeDoNotMakeItsLinkUnstable() {
    answer(10, 1);
    for (int restart = 0; restart < 5; restart++) {
      run++;
      fail();
      assertEquals(State.GOOD, state());
    }
  }
}
