package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.StateMachine;
import java.io.IOException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/**
 * Tests housekeeping that stays urgent for a long time, as eviction does while a group frees pages.
 */
final class UrgentHousekeepingTest {
  private static final int CALLS_MAX = 50;

  /** A payload so large that one uncommitted entry with it fills the log. */
  private static final byte[] PADDING = new byte[8 << 20];

  private int calls;

  private StateMachine alwaysUrgent(StateMachine machine) {
    return (StateMachine)
        Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (_, method, args) ->
                switch (method.getName()) {
                  case "isUrgent" -> true;
                  case "housekeeping" -> {
                    calls++;
                    assertTrue(calls < CALLS_MAX, "the cycle does not end");
                    ((LogPayload.Builder) args[1]).addSweep(0, PADDING, PADDING.length);
                    yield null;
                  }
                  default -> method.invoke(machine, args);
                });
  }

  @Test
  void aCycleEndsWhenTheFullLogRefusesItsEntries() throws IOException {
    QuietHost host = new QuietHost();
    LoneLeader leader = new LoneLeader(host, this::alwaysUrgent);
    leader.cycle();
    leader.close();

    assertTrue(host.meters().refused().value() > 0, "no refusal in " + calls + " entries");
  }
}
