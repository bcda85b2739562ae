package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicaTimeTest {
  private static final long UPTIME_NANOS = 30 * 86_400 * 1_000_000_000L;

  /** A backup's request can arrive before a restarted replica's first tick. */
  @Test
  void readingTheTimeBeforeItIsSetDoesNotAddTheMachinesUptime() throws IOException {
    GroupInfo info = new GroupInfo(GroupInfo.META, List.of(new GroupInfo.ReplicaInfo(1, 1)), 1);
    ReplicaConfig config =
        new ReplicaConfig(
            1 << 20, 1 << 20, 2, 1 << 20, 1 << 20, 1 << 20, 0, new SessionLimits(10, 1_000), 0);
    RaftConfig raft =
        new RaftConfig(1, 10, 2, 1 << 20, 8, 8 << 20, 8 << 20, 100, 1_000, 2_000, false, 0, 0, 1);
    Replica replica =
        new ReplicaFactory(SnapshotStore.open(new SimDisk(), 7), config)
            .begin(info, new QuietHost(), raft, new MetaStateMachine(null, _ -> {}), () -> 1);

    assertEquals(0, replica.unixAhead());
    assertEquals(replica.machine().stamp(), replica.stampNow());
    replica.time(UPTIME_NANOS, 1_000);

    assertEquals(1_000, replica.stampNow());
  }
}
