package io.pontoon.tests.check.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.check.queue.QueueHistory.Take;
import io.pontoon.tests.check.queue.QueueHistory.Taken;
import io.pontoon.tests.check.queue.QueueHistory.Wanted;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The checker of queues, on small histories. */
final class DeliveriesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String VALID = "valid";
  private static final String LOST = "lost elements";
  private static final String TWICE = "an element twice";
  private static final String MISPLACED = "an element in the wrong key";

  private final QueueHistory history = new QueueHistory();
  private long healed = 30 * SECOND;
  private long sessionExpiry = 3_600 * SECOND;

  private void push(String key, String element) {
    history.push(key, element, "other", 0).acknowledged(0);
  }

  private Take pop(String key, int count, long timeout) {
    return history.take(new Wanted(List.of(key), Map.of(), count, timeout), "router", 0);
  }

  private Take pop(String key) {
    return pop(key, 1, 0);
  }

  private Take move(String from, String to) {
    return history.take(new Wanted(List.of(from), Map.of(from, to), 1, 0), "router", 0);
  }

  private static void deliver(Take take, String key, String element) {
    take.delivered(List.of(new Taken(key, element)), SECOND);
  }

  private void expect(String kind, Map<String, List<String>> contents) {
    Deliveries.Timing timing = new Deliveries.Timing(1, 3 * SECOND, healed, sessionExpiry);
    assertEquals(
        kind,
        Deliveries.check(history, contents, timing).map(Deliveries.Violation::kind).orElse(VALID));
  }

  @Test
  void anElementIsDeliveredOrStillThere() {
    push("q", "a");
    push("q", "b");
    deliver(pop("q"), "q", "a");
    expect(VALID, Map.of("q", List.of("b")));
    expect(LOST, Map.of());
    expect(TWICE, Map.of("q", List.of("a", "b")));
    expect(TWICE, Map.of("q", List.of("b", "b")));
    expect(MISPLACED, Map.of("r", List.of("b")));
    deliver(pop("q"), "q", "a");
    expect(TWICE, Map.of("q", List.of("b")));
  }

  @Test
  void aPopReturnsOnlyElementsOfItsKeys() {
    push("r", "a");
    deliver(pop("q"), "r", "a");
    expect(MISPLACED, Map.of());
  }

  @Test
  void anIndeterminatePushMayShowButARefusedOneMayNot() {
    history.push("q", "maybe", "router", 0);
    history.push("q", "refused", "router", 0).refused();
    expect(VALID, Map.of());
    expect(VALID, Map.of("q", List.of("maybe")));
    expect("an element from nowhere", Map.of("q", List.of("refused")));
    expect("an element from nowhere", Map.of("q", List.of("invented")));
  }

  @Test
  void anErrorOrADisconnectExcusesNoLoss() {
    push("q", "a");
    pop("q").failed(SECOND);
    history.routerDied("other", 2 * SECOND);
    expect(LOST, Map.of());
  }

  @Test
  void aReplyThatWasWrittenButNotReadIsADelivery() {
    push("q", "a");
    Take pop = pop("q");
    pop.failed(SECOND);
    deliver(pop, "q", "a");
    expect(VALID, Map.of());
    expect(TWICE, Map.of("q", List.of("a")));
  }

  @Test
  void aDeadRouterExcusesNoMoreThanItsPopsAskedFor() {
    List.of("a", "b", "c").forEach(element -> push("q", element));
    push("r", "d");
    pop("q", 2, 0).failed(SECOND);
    pop("q", 1, SECOND).nil(SECOND);
    move("q", "r").failed(SECOND);
    history.routerDied("router", SECOND);
    expect(VALID, Map.of("q", List.of("c"), "r", List.of("d")));
    expect(LOST, Map.of("r", List.of("d")));
    expect(LOST, Map.of("q", List.of("a", "b", "c")));
  }

  @Test
  void excusesAreAssignedSoThatAllFit() {
    push("q", "a");
    push("r", "b");
    history.take(new Wanted(List.of("q", "r"), Map.of(), 1, 0), "router", 0).failed(SECOND);
    pop("q").failed(SECOND);
    history.routerDied("router", SECOND);
    expect(VALID, Map.of());
  }

  @Test
  void aRouterThatHadTimeToCancelExcusesNothing() {
    push("q", "a");
    pop("q").failed(SECOND);
    history.routerDied("router", 20 * SECOND);
    List<String> later = List.of("b", "c", "d", "e", "f");
    for (int i = 0; i < later.size(); i++) {
      expect(VALID, Map.of("q", later.subList(0, i)));
      history.push("q", later.get(i), "router", (2 + i) * SECOND).acknowledged((2 + i) * SECOND);
    }
    expect(LOST, Map.of("q", later));
  }

  @Test
  void aRouterThatIsLongDeadExcusesNothing() {
    pop("q").failed(SECOND);
    history.routerDied("router", SECOND);
    history.push("q", "a", "other", 62 * SECOND).acknowledged(62 * SECOND);
    expect(LOST, Map.of());
  }

  @Test
  void aRouterThatWasCutOffForOverAMinuteExcusesItsPop() {
    push("q", "a");
    pop("q").failed(SECOND);
    healed = 59 * SECOND;
    expect(LOST, Map.of());
    healed = 61 * SECOND;
    expect(VALID, Map.of());
    history.push("q", "b", "router", 30 * SECOND).acknowledged(30 * SECOND);
    expect(LOST, Map.of("q", List.of("b")));
    sessionExpiry = 20 * SECOND;
    expect(VALID, Map.of("q", List.of("b")));
  }

  @Test
  void aMovedElementIsInTheDestinationOrPoppedFromIt() {
    push("q", "a");
    deliver(move("q", "r"), "q", "a");
    expect(VALID, Map.of("r", List.of("a")));
    expect(LOST, Map.of());
    expect(TWICE, Map.of("q", List.of("a")));
    deliver(pop("r"), "r", "a");
    expect(VALID, Map.of());
    deliver(move("q", "r"), "q", "a");
    expect(TWICE, Map.of());
  }

  @Test
  void aFailedMoveLeavesOneElementAtEitherEnd() {
    push("q", "a");
    push("q", "b");
    move("q", "r").failed(SECOND);
    expect(VALID, Map.of("q", List.of("a", "b")));
    expect(VALID, Map.of("q", List.of("a"), "r", List.of("b")));
    expect(MISPLACED, Map.of("r", List.of("a", "b")));
    expect(LOST, Map.of("q", List.of("a")));
  }

  @Test
  void nilComesOnlyAfterTheTimeout() {
    pop("q", 1, SECOND).nil(SECOND);
    expect(VALID, Map.of());
    pop("q", 1, 2 * SECOND).nil(SECOND);
    expect("nil before the timeout", Map.of());
  }

  @Test
  void withoutATimeoutOnlyClientUnblockCausesNil() {
    Take pop = pop("q");
    pop.nil(SECOND);
    expect("nil without a timeout", Map.of());
    pop.interrupted();
    expect(VALID, Map.of());
  }
}
