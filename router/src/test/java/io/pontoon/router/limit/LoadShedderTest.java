package io.pontoon.router.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.router.limit.LoadShedder.Flow;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Before a model of a group that serves 200 commands a second, first in, first out. */
class LoadShedderTest {
  private static final long INTERVAL = 100_000_000;
  private static final long TARGET = 10 * INTERVAL;
  private static final Flow GREEDY = new Flow("default", "10.0.0.1");
  private static final Flow MODEST = new Flow("default", "10.0.0.2");

  private record Command(Flow flow, long since) {}

  private final LoadShedder shedder =
      new LoadShedder(TARGET, new LimitMeters(new Metrics(MetricName.Of.ROUTER, "test")), 0);
  private final ArrayDeque<Command> queue = new ArrayDeque<>();
  private final Map<Flow, Integer> refused = new HashMap<>();
  private long now;
  private boolean isCold;

  /** In each interval every connection without a command under way sends one. */
  private void run(int intervals, int served, Map<Flow, Integer> connections) {
    for (int i = 0; i < intervals; i++) {
      Map<Flow, Integer> waiting = waiting();
      connections.forEach((flow, count) -> send(flow, count - waiting.getOrDefault(flow, 0)));
      now += INTERVAL;
      for (int j = 0; j < served && !queue.isEmpty(); j++) {
        Command command = queue.remove();
        shedder.answered(now - command.since, true);
        shedder.leave(command.flow);
      }
      shedder.endInterval(now);
      if (shedder.isOverloaded()) {
        shedder.divide(waiting(), isCold);
      }
    }
  }

  private void send(Flow flow, int commands) {
    for (int i = 0; i < commands; i++) {
      if (!shedder.isOverloaded() || shedder.enter(flow, now)) {
        queue.add(new Command(flow, now));
      } else {
        refused.merge(flow, 1, Integer::sum);
      }
    }
  }

  private Map<Flow, Integer> waiting() {
    Map<Flow, Integer> waiting = new HashMap<>();
    queue.forEach(command -> waiting.merge(command.flow, 1, Integer::sum));
    return waiting;
  }

  @Test
  void theGreedyAreRefusedUntilTheDelayIsAtItsTarget() {
    run(200, 20, Map.of(GREEDY, 1_000, MODEST, 40));
    assertTrue(shedder.isOverloaded());
    assertEquals(TARGET, shedder.delayNanos(), TARGET / 4.0);
    assertTrue(refused.get(GREEDY) > 0);
    assertFalse(refused.containsKey(MODEST), refused.toString());
    run(40, 20, Map.of(MODEST, 40));
    assertFalse(shedder.isOverloaded());
  }

  @Test
  void aUsualPoolThatWaitsInVainIsNoOverload() {
    for (int round = 0; round < 100; round++) {
      now += 5 * TARGET;
      for (int i = 1; i < LoadShedder.TIMEOUTS; i++) {
        shedder.failed(5 * TARGET, now);
        shedder.failed(TARGET / 100, now); // a wrong type, say
      }
      assertFalse(shedder.isOverloaded());
    }
  }

  @Test
  void anElectionIsNoOverload() {
    run(10, 1_000, Map.of(GREEDY, 1_000));
    run(40, 0, Map.of(GREEDY, 1_000));
    run(10, 1_000, Map.of(GREEDY, 1_000));
    assertEquals(Map.of(), refused);
  }

  @Test
  void aBurstIsNoOverload() {
    send(GREEDY, 350);
    run(30, 20, Map.of(MODEST, 1));
    assertEquals(Map.of(), refused);
    assertFalse(shedder.isOverloaded());
  }

  @Test
  void aFewConnectionsAreNeverRefused() {
    run(100, 1, Map.of(GREEDY, LoadShedder.PLACES_MIN));
    assertTrue(shedder.isOverloaded());
    assertEquals(Map.of(), refused);
  }

  @Test
  void aColdProcessRefusesPoolsOnceCommandsTimeOut() {
    isCold = true;
    run(100, 2, Map.of(GREEDY, 50));
    assertTrue(shedder.isOverloaded());
    assertEquals(Map.of(), refused);

    shedder.failed(5 * TARGET, now);
    run(5, 2, Map.of(GREEDY, 50));
    assertTrue(refused.containsKey(GREEDY), "commands run into their deadline");
  }

  @Test
  void aColdProcessRefusesNoPoolUntilItIsWarm() {
    isCold = true;
    run(100, 4, Map.of(GREEDY, 50, MODEST, 50));
    assertEquals(Map.of(), refused);

    isCold = false;
    run(50, 4, Map.of(GREEDY, 50, MODEST, 50));
    assertFalse(refused.isEmpty());
  }
}
