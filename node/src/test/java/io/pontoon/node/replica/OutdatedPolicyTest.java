package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A leader whose group has applied settings that its node's map lacks, as after a restart. */
final class OutdatedPolicyTest {
  private static final class Host extends QuietHost {
    boolean isAskedToEvict;

    @Override
    public Eviction evictionOf(Replica replica) {
      isAskedToEvict = true;
      return Eviction.NONE;
    }
  }

  @Test
  void aNewerPolicyStopsEviction() throws IOException {
    assertFalse(evictsAfter("maxmemory-policy", "noeviction"));
  }

  @Test
  void anotherOptionDoesNot() throws IOException {
    assertTrue(evictsAfter("lfu-log-factor", "5"));
  }

  private static boolean evictsAfter(String option, String value) throws IOException {
    Host host = new Host();
    ClusterSettings newer = ClusterSettings.DEFAULTS.with(Map.of(option, value));
    LoneLeader leader =
        new LoneLeader(
            host,
            machine -> {
              KeyspaceStateMachine keyspace = (KeyspaceStateMachine) machine;
              keyspace.settings().change(newer, keyspace.transactions());
              return machine;
            });
    leader.settle();
    leader.tick();
    leader.close();
    return host.isAskedToEvict;
  }
}
