package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimProcess;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Blocked consumers are served in arrival order, even if their streams are in two groups. */
@Tag("integration")
final class ConsumerOrderTest extends Scenario {
  private String first;
  private String second;
  private String both;
  private int consumers;

  @BeforeEach
  void startCluster() {
    start(1);
    first = key(1);
    second = key(2);
    both = first + " " + second + " > >";
    check("XGROUP CREATE " + first + " g $ MKSTREAM", "+OK");
    check("XGROUP CREATE " + second + " g $ MKSTREAM", "+OK");
  }

  @Test
  void aLaterConsumerOfOneStreamDoesNotOvertake() {
    block(1, both, entry(second, 1));
    block(2, second + " >", entry(second, 2));
    add(second, 1);
    pass(SECOND);
    add(second, 2);
    judge();
  }

  @Test
  void consumersKeepTheirPlacesWhileAnEarlierOneReads() {
    block(1, both, entry(second, 1));
    block(1, both, entry(first, 1));
    block(2, both, entry(second, 2));
    Supplier<String> last = block(1, both, null);
    add(second, 1);
    pass(SECOND);
    add(first, 1);
    pass(SECOND);
    add(second, 2);
    judge();
    assertNull(last.get());
  }

  @Test
  void theRestOfABurstGoesToTheNextConsumers() {
    block(1, both, entry(second, 1));
    block(2, second + " >", entry(second, 2));
    block(2, both, entry(second, 3));
    String add = "XADD " + second + " %d-1 f v; ";
    call("MULTI; " + add.formatted(1) + add.formatted(2) + add.formatted(3) + "EXEC");
    judge();
  }

  @Test
  void aConsumerWhoseEntryIsDeletedKeepsItsPlace() {
    block(1, both, entry(second, 2));
    Supplier<String> later = block(2, second + " >", null);
    check("XADD " + second + " 1-1 f v; XDEL " + second + " 1-1", ":1");
    pass(SECOND);
    add(second, 2);
    judge();
    assertNull(later.get());
  }

  @Test
  void theTurnOfALostRouterPassesOn() {
    block(1, both, null);
    block(2, second + " >", entry(second, 1));
    world.nodes().forEach(node -> delay(node, router(1), 60 * SECOND));
    add(second, 1);
    router(1).die(SimProcess.End.KILLED);
    judge();
  }

  @Test
  void theConsumersOfASilentRouterDelayALaterOneOnlyOnce() {
    for (int i = 0; i < 6; i++) {
      block(1, both, null);
    }
    Supplier<String> later = block(2, second + " >", null);
    world.nodes().forEach(node -> delay(router(1), node, 60 * SECOND));
    add(second, 1);
    pass(SECOND / 4);
    assertNull(later.get());
    pass(SECOND);
    assertEquals(entry(second, 1), later.get());
  }

  @Test
  void anErrorForOneStreamDoesNotHideAReadInFlight() {
    block(1, both, entry(second, 1));
    world.nodes().forEach(node -> delay(router(1), node, 300 * MILLI));
    add(second, 1);
    check("XGROUP DESTROY " + first + " g; XGROUP CREATE " + first + " g $", "+OK");
    judge();
  }

  @Test
  void allConsumersHearThatTheirStreamIsGone() {
    String gone =
        "-NOGROUP No such key '"
            + second
            + "' or consumer group 'g' in XREADGROUP with GROUP option";
    block(1, both, gone);
    block(2, second + " >", gone);
    block(2, both, gone);
    check("XADD " + second + " 1-1 f v; DEL " + second, ":1");
    judge();
  }

  @Test
  void idleConsumersAddNoLogEntriesToAJob() {
    long alone = entriesOfAJob(1, 0);
    // Allow two more entries: a timer may log an acknowledgement in each group.
    assertEquals((double) alone, (double) entriesOfAJob(2, 10), 2);
  }

  private long entriesOfAJob(int id, int idle) {
    block(1, both, entry(second, id));
    for (int i = 0; i < idle; i++) {
      block(1, both, null);
    }
    long before = entries();
    add(second, id);
    judge();
    pass(SECOND / 5);
    return entries() - before;
  }

  private long entries() {
    return world.nodes().stream()
        .mapToLong(node -> node.core().metrics().count(MetricName.PROPOSALS, ""))
        .sum();
  }

  private Supplier<String> block(int router, String streams, String expected) {
    String command = "XREADGROUP GROUP g c" + ++consumers + " COUNT 1 BLOCK 0 STREAMS " + streams;
    Supplier<String> reply = ask(router(router), command, expected);
    pass(SECOND / 5);
    return reply;
  }

  private void add(String stream, int id) {
    check("XADD " + stream + " " + id + "-1 f v", "$" + id + "-1");
  }

  private static String entry(String stream, int id) {
    return "[[$" + stream + ", [[$" + id + "-1, [$f, $v]]]]]";
  }
}
