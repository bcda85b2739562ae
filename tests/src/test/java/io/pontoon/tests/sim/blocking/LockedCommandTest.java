package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimProcess;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command waits for the locks of a transaction whose other group cannot be reached. */
@Tag("integration")
final class LockedCommandTest extends Scenario {
  private String key;

  /** Returns the reply of a write that waits in group 1. */
  private Supplier<String> waitingWrite() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    key = key(1);
    check("SET " + key + " old", "+OK");
    separate(leader(1), leader(2));
    delay(router(1), leader(2), 60 * SECOND);
    ask(router(1), "MSET " + key + " old " + key(2) + " v", null);
    pass(SECOND / 5);
    Supplier<String> reply = ask(router(2), "APPEND " + key + " +", null);
    pass(SECOND / 5);
    assertNull(reply.get());
    return reply;
  }

  private void unlock() {
    world.network().heal();
    pass(20 * SECOND);
  }

  @Test
  void itIsCancelledAtItsDeadline() {
    Supplier<String> reply = waitingWrite();
    await("an error", () -> reply.get() != null);
    assertTrue(reply.get().startsWith("-BUSY a transaction holds keys of group 1 "), reply);
    unlock();
    check("GET " + key, "$old");
  }

  @Test
  void itsOutcomeIsUnknownIfTheCancellationIsNotConfirmed() {
    Supplier<String> reply = waitingWrite();
    separate(router(2), leader(1));
    pass(8 * SECOND);
    await("an error", () -> reply.get() != null);
    assertTrue(reply.get().startsWith("-INDETERMINATE "), reply);
    unlock();
    String outcome = call("CLIENT OUTCOME " + reply.get().split(" ", -1)[1]);
    assertEquals(call("GET " + key).equals("$old") ? "[$never]" : "[$executed, :4]", outcome);
  }

  @Test
  void itIsExecutedWhenTheLocksAreReleasedInTime() {
    Supplier<String> reply = waitingWrite();
    unlock();
    assertEquals(":4", reply.get());
    check("GET " + key, "$old+");
  }

  @Test
  void itsReplyTakesTheRoutersNewConnection() {
    Supplier<String> reply = waitingWrite();
    separate(router(2), leader(1));
    world.network().heal();
    separate(leader(1), leader(2));
    pass(SECOND);
    assertNull(reply.get());
    world.network().heal();

    router(1).die(SimProcess.End.KILLED);
    pass(2 * SECOND);
    assertEquals(":4", reply.get());
  }
}
