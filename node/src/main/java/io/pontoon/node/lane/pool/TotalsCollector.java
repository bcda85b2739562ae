package io.pontoon.node.lane.pool;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.ring.Database;
import io.pontoon.node.heartbeat.ChecksumComparison;
import io.pontoon.node.heartbeat.GroupChecksum;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.store.Keyspace;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Builds the {@link GroupTotals} for one request. It visits the lanes in turn, the first one last.
 */
@NullMarked
final class TotalsCollector {
  private final long slotsEpoch;
  private final long[] keys = new long[3 * Database.COUNT];
  private final Map<Integer, GroupTotals.Lag> lags = new TreeMap<>();
  private long counted;
  private long lagMax;

  TotalsCollector(long slotsEpoch) {
    this.slotsEpoch = slotsEpoch;
  }

  /**
   * Counts the keys of lanes {@code last} to 0, then runs {@code done} on lane 0. May be called on
   * any thread.
   */
  void count(List<Lane> lanes, int last, Runnable done) {
    Lane lane = lanes.get(last);
    lane.call(() -> {
      count(lane);
      if (last == 0) {
        done.run();
      } else {
        count(lanes, last - 1, done);
      }
    });
  }

  private void count(Lane lane) {
    lane.readClock();
    for (int i = 0; i < lane.replicas().size(); i++) {
      Replica replica = lane.replicas().at(i);
      if (replica.leads()) {
        lane.prepare(replica);
        Keyspace keyspace = replica.countableKeys(slotsEpoch);
        if (keyspace != null) {
          counted += GroupTotals.signatureOf(replica.group());
          long[] hashes = keyspace.databases().withExpiringFields();
          for (int database = 0; database < Database.COUNT; database++) {
            keys[2 * Database.COUNT + database] += hashes[database];
            keys[2 * database] += keyspace.databases().size(database);
            keys[2 * database + 1] += keyspace.databases().expiring(database);
          }
        }
      }
    }
  }

  GroupTotals totals(NodeStatus status, ChecksumComparison checksums) {
    List<ReplicaStatus> led =
        status.replicas().stream()
            .filter(each -> each.role() == ReplicaStatus.Role.LEADER)
            .toList();
    int equal = 0;
    int differ = 0;
    for (ReplicaStatus leader : led) {
      leader.followers().forEach(follower -> addLag(leader, follower));
      List<GroupChecksum> others = checksums.comparable(leader.group());
      if (others.stream().anyMatch(checksums::differs)) {
        differ++;
      } else if (!others.isEmpty()) {
        equal++;
      }
    }
    return new GroupTotals(
        status.replicas().size(),
        led.size(),
        led.stream().mapToLong(each -> GroupTotals.signatureOf(each.group())).sum(),
        led.stream().mapToLong(ReplicaStatus::dataBytes).sum(),
        led.stream().mapToLong(ReplicaStatus::last).sum(),
        lagMax,
        List.copyOf(lags.values()),
        equal,
        differ,
        counted,
        Arrays.stream(keys).boxed().toList());
  }

  private void addLag(ReplicaStatus leader, ReplicaStatus.Follower follower) {
    long entries = leader.last() - follower.match();
    if (entries > 0) {
      boolean snapshot = follower.state().equalsIgnoreCase("snapshot");
      lags.merge(
          follower.node(),
          new GroupTotals.Lag(follower.node(), entries, snapshot),
          GroupTotals.Lag::and);
      lagMax = Math.max(lagMax, follower.answering() ? entries : 0);
    }
  }
}
