package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A router that cannot reach one group must not lock the keys of the groups that it can reach. */
class UnreachableGroupTest extends Scenario {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "MSET %s 5 %s 5",
        "MSETNX %s 5 %s 5",
        "EVAL redis.call('KEYS','*')return(redis.call('INCR',KEYS[2])) 2 %s %s"
      })
  void aTransactionWaitsForAllLeadersBeforeItLocksKeys(String command) {
    start(1, config -> config.with(PlacementConfig.LEADERS, LeaderPlacement.SPREAD));
    pass(20 * SECOND);
    SimNode reachable = leader(1);
    assertNotEquals(reachable, leader(2));
    String near = key(1);
    String far = key(2);
    world.nodes().stream().filter(n -> n != reachable).forEach(n -> separate(router(1), n));
    pass(100 * MILLI);

    Supplier<String> transaction = ask(router(1), command.formatted(near, far), null);
    pass(300 * MILLI);
    Supplier<String> other = ask(router(2), "SET " + near + " 1", null);
    pass(300 * MILLI);
    assertEquals("+OK", String.valueOf(other.get()).strip());
    assertNull(transaction.get());

    world.network().heal();
    await("the transaction's reply", () -> transaction.get() != null);
    assertNotEquals('-', transaction.get().charAt(0), transaction);
  }
}
