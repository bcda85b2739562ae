package io.pontoon.router.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a model where a command takes a round trip, and 2 µs for each that is under way before it. */
class FairShareTest {
  private static final int PIPELINE_MAX = 10_000;
  private static final long EACH = 2_000;
  private static final int SAMPLES = 2_000;

  private final LimitMeters meters = new LimitMeters(new Metrics(MetricName.Of.ROUTER, "test"));
  private final FairShare fairShare = new FairShare(0);
  private final ClientShare greedy = new ClientShare(fairShare, meters);
  private final ClientShare modest = new ClientShare(fairShare, meters);
  private final Random random = new Random(1);
  private long now;
  private long greedyCommands;

  /** How many commands it gets under way. */
  private int fill(ClientShare client) {
    client.hasRoom(0, now);
    int underWay = 1;
    while (!client.isUsedUp(underWay, now) && underWay < PIPELINE_MAX) {
      underWay++;
    }
    return underWay;
  }

  private long modestP99(long roundTrip, boolean beside) {
    long[] took = new long[SAMPLES];
    for (int i = 0; i < took.length; i++) {
      int ahead = beside ? fill(greedy) : 0;
      greedyCommands += ahead;
      took[i] = (long) (roundTrip * (1 + random.nextExponential() / 4)) + ahead * EACH;
      now += took[i];
      modest.answered(true, took[i], 1, now);
    }
    Arrays.sort(took);
    return took[took.length * 99 / 100];
  }

  @ParameterizedTest
  @ValueSource(longs = {100_000, 1_000_000, 10_000_000})
  void aLongPipelineDoesNotDoubleTheP99OfAModestClient(long roundTrip) {
    long alone = modestP99(roundTrip, false);
    long beside = modestP99(roundTrip, true);
    assertTrue(beside <= 2 * alone, alone + " alone, " + beside + " beside");
    long queued = greedyCommands / SAMPLES * EACH;
    assertTrue(queued >= roundTrip / 5, "the slower the round trip, the more it gets: " + queued);
  }

  @Test
  void aModestClientThatComesLaterIsServedAsWell() {
    assertEquals(PIPELINE_MAX, fill(greedy));
    long beside = modestP99(1_000_000, true);
    now += FairShare.PRESENCE_NANOS;
    assertEquals(PIPELINE_MAX, fill(greedy), "it has gone");
    assertTrue(beside <= 2 * modestP99(1_000_000, false));
  }

  @Test
  void nobodyYieldsToItself() {
    modestP99(1_000_000, false);
    assertEquals(PIPELINE_MAX, fill(modest));
  }

  @Test
  void aShortPipelineLeavesInOnePiece() {
    modestP99(1_000_000, false);
    fill(greedy);
    now += FairShare.PRESENCE_NANOS / 2;
    for (int underWay = 1; underWay < ClientShare.LONG_PIPELINE; underWay++) {
      assertFalse(greedy.isUsedUp(underWay, now));
    }
  }
}
