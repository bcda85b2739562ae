package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipeline of identical blocking moves, as a Bee-Queue worker sends it. */
@Tag("integration")
final class MoveBatchTest extends Scenario {
  private String source;
  private String target;

  private void startWith(int elements) {
    start(1);
    source = key(1);
    target = key(1);
    String all = IntStream.range(0, elements).mapToObj(i -> " e" + i).collect(Collectors.joining());
    check("LPUSH " + source + all, ":" + elements);
    pass(SECOND);
  }

  private List<Supplier<String>> moves(int count, String timeout, String behind) {
    String move = "BRPOPLPUSH " + source + " " + target + " " + timeout;
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    return send(
        client, router(1), String.join("; ", Collections.nCopies(count, move)) + "; " + behind);
  }

  private void assertElementsInOrder(List<Supplier<String>> replies, int count) {
    await("the elements", () -> replies.get(count - 1).get() != null);
    for (int i = 0; i < count; i++) {
      assertEquals("$e" + i, replies.get(i).get());
    }
  }

  private String last(List<Supplier<String>> replies) {
    await("the last reply", () -> replies.getLast().get() != null);
    return replies.getLast().get();
  }

  private long entries() {
    return leader(1).core().metrics().count(MetricName.PROPOSALS, "");
  }

  @Test
  void movesThatFindTheirElementsShareLogEntries() {
    startWith(101);
    long before = entries();
    List<Supplier<String>> replies = moves(100, "0", "LLEN " + source);

    assertElementsInOrder(replies, 100);
    assertEquals(":1", last(replies));
    assertTrue(entries() - before <= 10, entries() - before + " entries");
  }

  @Test
  void theMovesBehindTheLastElementBlockOneAfterTheOther() {
    startWith(3);
    List<Supplier<String>> replies = moves(5, "0", "DEL " + target);
    assertElementsInOrder(replies, 3);
    pass(SECOND);
    assertNull(replies.get(3).get());

    check("LPUSH " + source + " e3", ":1");
    assertElementsInOrder(replies, 4);
    pass(SECOND);
    check("LLEN " + target, ":4");

    check("LPUSH " + source + " e4 e5", ":2");
    assertElementsInOrder(replies, 5);
    assertEquals(":1", last(replies));
    check("LRANGE " + source + " 0 -1", "[$e5]");
  }

  @Test
  void eachMoveOnAnEmptyListWaitsForItsOwnTimeout() {
    startWith(1);
    check("DEL " + source, ":1");
    List<Supplier<String>> replies = moves(3, "1", "PING");

    pass(5 * SECOND / 2);
    assertEquals(2, replies.stream().filter(reply -> reply.get() != null).count());
    assertEquals("+PONG", last(replies));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 5})
  void eachElementMovesOnceWhenTheLeaderDies(long afterMillis) {
    startWith(200);
    SimNode leader = leader(1);
    delay(leader, router(1), 20 * MILLI);
    List<Supplier<String>> replies = moves(150, "0", "LLEN " + source);
    pass(afterMillis * MILLI);
    leader.die(SimProcess.End.KILLED);

    assertElementsInOrder(replies, 150);
    assertEquals(":50", last(replies));
  }

  /**
   * The router has to fetch a long reply separately, and so receives it after the short replies
   * that follow it.
   */
  @Test
  void aLongElementKeepsItsPlace() {
    start(1, config -> config.with(NodeConfig.MEMORY_MAX, 1L << 30));
    source = key(1);
    target = key(1);
    check("LPUSH " + source + " " + "x".repeat(20_000) + " e1 e2", ":3");
    // A large unconfirmed reply fills the group's reply buffer, so the first element must be
    // fetched separately.
    String filler = key(1);
    long size = Sessions.REPLY_BYTES_MAX - 10_000;
    check("SETRANGE " + filler + " " + (size - 1) + " x", ":" + size);
    delay(leader(1), router(2), 60 * SECOND);
    ask(router(2), "GETDEL " + filler, null);
    pass(SECOND / 2);
    List<Supplier<String>> replies = moves(3, "0", "PING");

    assertEquals("+PONG", last(replies));
    assertTrue(replies.getFirst().get().startsWith("$xxx"));
    assertEquals("$e1", replies.get(1).get());
    assertEquals("$e2", replies.get(2).get());
  }

  @Test
  void aRouterThatStopsAnswersEveryMoveThatItHasExecuted() {
    startWith(4_000);
    List<Supplier<String>> replies = moves(4_000, "0", "PING");
    await("the first element", () -> replies.getFirst().get() != null);
    router(1).stop();
    last(replies);

    long answered = replies.stream().filter(reply -> reply.get().startsWith("$")).count();
    assertTrue(answered < 4_000, "the pipeline has ended before the router");
    check("LLEN " + target, ":" + answered);
  }

  @Test
  void theOrderHoldsWhenTheTargetMovesToAnotherGroup() {
    startWith(40);
    delay(router(1), leader(1), SECOND);
    List<Supplier<String>> replies = moves(30, "0", "LLEN " + target);
    move(target);

    assertElementsInOrder(replies, 30);
    assertEquals(":30", last(replies));
    assertEquals(2, groupOf(target));
  }

  /**
   * The router shuts down. The group answers after the router has stopped reading commands, but
   * before it disconnects.
   */
  @Test
  void aBatchThatIsSlowerThanTheDrainIsAnsweredWhole() {
    startWith(10);
    ask(router(1), "LLEN " + source, ":10");
    judge();
    delay(leader(1), router(1), 150 * MILLI);
    List<Supplier<String>> replies = moves(8, "0", "PING");
    pass(20 * MILLI);
    router(1).stop();

    assertElementsInOrder(replies, 8);
    check("LLEN " + target, ":8");
  }
}
