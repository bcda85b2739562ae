package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricName;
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
        client, router(2), String.join("; ", Collections.nCopies(count, move)) + "; " + behind);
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
    delay(leader, router(2), 20 * MILLI);
    List<Supplier<String>> replies = moves(150, "0", "LLEN " + source);
    pass(afterMillis * MILLI);
    leader.die(SimProcess.End.KILLED);

    assertElementsInOrder(replies, 150);
    assertEquals(":50", last(replies));
  }

  @Test
  void theOrderHoldsWhenTheTargetMovesToAnotherGroup() {
    startWith(40);
    delay(router(2), leader(1), SECOND);
    List<Supplier<String>> replies = moves(30, "0", "LLEN " + target);
    move(target);

    assertElementsInOrder(replies, 30);
    assertEquals(":30", last(replies));
    assertEquals(2, groupOf(target));
  }
}
