package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a batch that waits at its leader for one pipeline's reservation, while a second pipeline
 * arrives.
 */
@Tag("integration")
final class ParkedBatchTest extends Scenario {
  /**
   * The MSET waits until the first pipeline's batch arrives, and is ordered before the second
   * pipeline's batch. So a client that sees the second pipeline's write in another group must also
   * see the MSET.
   */
  @Test
  void aReadThatSeesARunSeesTheParkedWriteBeforeIt() {
    routerCount = 3;
    start(1, 2, config -> config);
    SimNode home = leader(1);
    SimNode away = world.nodes().stream().filter(node -> node != home).findFirst().orElseThrow();
    world.nemesis().request(new MapChange.ManualLead(2, away.id()));
    await("separate leaders", () -> world.watch().leaderOf(2) == away);
    String held = key(1);
    String other = key(1);
    String first = key(1);
    String second = key(2);
    for (SimRouter router : world.routers()) {
      ask(router, "SET " + key(1) + " v; SET " + key(2) + " v", "+OK");
    }
    judge();

    delay(home, router(1), 400 * MILLI);
    send(client(), router(1), "INCR " + held + "; INCR " + key(2));
    pass(40 * MILLI);
    ask(router(2), "MSET " + held + " 1 " + other + " 1 " + first + " 1", "+OK");
    pass(40 * MILLI);
    delay(home, router(3), 60 * MILLI);
    List<Supplier<String>> replies =
        send(client(), router(3), "INCR " + first + "; INCR " + second);
    pass(40 * MILLI);
    delay(router(3), home, 500 * MILLI);

    await("the later write", () -> call("GET " + second).equals("$1"));
    check("GET " + other, "$1");
    await("the replies", () -> replies.getLast().get() != null);
    assertEquals(List.of(":2", ":1"), replies.stream().map(Supplier::get).toList());
    judge();
  }
}
