package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group may release the locks of a router that it cannot reach, and the router is not told. */
@Tag("integration")
final class LostLocksTest extends Scenario {
  private boolean hasLocks(int group) {
    var machine = (KeyspaceStateMachine) world.watch().replicasOf(group).getFirst().machine();
    return machine.transactions().locks().hasHolders();
  }

  /** In the commands, {@code A} is a key of group 1 and {@code B} a key of group 2. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rename A B                | +OK
          copy B A replace          | :1
          bitop or A A B            | :1
          multi; rename B A; exec   | [+OK]
          """)
  void aTransactionThatHasLostItsLocksDoesNotDeadlock(String command, String expected) {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String low = key(1);
    String high = key(2);
    String writeBoth = "MSET " + low + " v " + high + " v";
    world.routers().forEach(router -> ask(router, writeBoth, "+OK"));
    judge();
    pass(100 * MILLI);

    // A conflict makes the command lock its groups in ascending order.
    delay(router(2), leader(2), 300 * MILLI);
    ask(router(2), writeBoth, "+OK");
    pass(100 * MILLI);
    ask(router(1), command.replace("A", low).replace("B", high), expected);
    pass(100 * MILLI);
    delay(leader(2), router(1), 2_500 * MILLI);
    pass(300 * MILLI);
    assertTrue(hasLocks(1) && hasLocks(2));

    separate(router(1), leader(1));
    await("the release in group 1", () -> !hasLocks(1));
    world.network().heal();
    assertTrue(hasLocks(2));

    // This write locks the released key in group 1, and waits for the first command's lock in group
    // 2.
    ask(router(2), writeBoth, "+OK");
    judge();
  }
}
