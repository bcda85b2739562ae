package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the log entries and the serial round trips from a job's push to its worker's next pop. */
@Tag("integration")
final class JobCostTest extends Scenario {
  /** The delay of every request to the leader, so that simulated time counts the round trips. */
  private static final long ROUND = 20 * MILLI;

  private SimClient producer;
  private SimClient worker;

  @BeforeEach
  void connect() {
    start(1, 1, config -> config);
    producer = client();
    worker = client();
    worker.depth(Integer.MAX_VALUE);
    awaitReply(send(producer, router(1), "DEL q").getLast());
    awaitReply(send(worker, router(1), "DEL q").getLast());
    lag(router(1), leader(1), ROUND);
  }

  private String awaitReply(Supplier<String> reply) {
    for (int i = 0; i < 10_000 && reply.get() == null; i++) {
      pass(MILLI / 4);
    }
    return reply.get();
  }

  private long entries() {
    return leader(1).core().metrics().count(MetricName.PROPOSALS, "");
  }

  private long roundsAfterPush(String elements, Supplier<String> reply, String expected) {
    long began = world.time();
    send(producer, router(1), "LPUSH q " + elements);
    assertEquals(expected, awaitReply(reply));
    return (world.time() - began) / ROUND;
  }

  @ParameterizedTest
  @CsvSource({"BRPOP high q low 0, '[$q, $job]'", "BRPOPLPUSH q active 0, $job"})
  void aJobForABlockedWorkerTakesOneRoundAndTwoEntries(String pop, String expected) {
    long before = entries();
    for (int job = 0; job < 20; job++) {
      Supplier<String> reply = send(worker, router(1), pop).getLast();
      pass(2 * ROUND);
      assertEquals(1, roundsAfterPush("job", reply, expected));
    }
    // The timer may send an acknowledgement just before the next pop.
    assertEquals(2 * 20, (double) (entries() - before), 2);
  }

  @Test
  void aBurstForPipelinedMovesTakesTwoRounds() {
    awaitReply(send(producer, router(1), "LPUSH q a b c d e").getLast());
    String moves = String.join("; ", Collections.nCopies(30, "BRPOPLPUSH q active 0"));
    List<Supplier<String>> replies = send(worker, router(1), moves);
    for (int burst = 2; burst <= 5; burst++) {
      pass(SECOND);
      assertEquals(2, roundsAfterPush("a b c d e", replies.get(5 * burst - 1), "$e"));
    }
  }
}
