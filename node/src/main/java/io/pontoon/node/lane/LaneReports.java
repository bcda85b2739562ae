package io.pontoon.node.lane;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.FollowerHealth;
import io.pontoon.node.lane.capacity.SnapshotSpace;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.raft.Status;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.Checksum;
import io.pontoon.node.snapshot.SnapshotId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a lane's report, some replicas in each tick so that ten thousand of them delay nothing. The
 * status of a hibernating replica is reused as long as nothing has changed. Owned by the lane's
 * thread, except for {@link #latest}.
 */
final class LaneReports {
  private static final Logger log = LoggerFactory.getLogger(LaneReports.class);

  private static final long EVERY_NANOS = 1_000_000_000;

  /**
   * The least time between reports when leaders have changed, so that a thousand changes do not
   * make a thousand reports.
   */
  private static final long SOON_NANOS = 100_000_000;

  /** The time in which all replicas are visited, however many there are. */
  private static final long ROUND_NANOS = 500_000_000;

  private static final int REPLICAS_PER_TICK = 64;

  /** The size of a snapshot's file; looked up once for each snapshot, on the disk thread. */
  private record SnapshotSize(SnapshotId id, long bytes) {}

  /** The last status of a replica, and the values that it was made from. */
  private record Told(
      ReplicaStatus status,
      Ready.SoftState softState,
      GroupInfo info,
      long last,
      SnapshotId snapshot,
      long snapshotBytes,
      List<Checksum> checksums) {}

  private final LaneContext parts;
  private final LaneReplicas replicas;
  private final LaneSnapshots snapshots;
  private final Consumer<Runnable> later;
  private final Map<Integer, SnapshotSize> sizes = new TreeMap<>();
  private final List<Integer> shrunk = new ArrayList<>();
  private Told[] told = {};
  private List<ReplicaStatus> open;
  private int next;
  private long begunAt;
  private long sessions;
  private SnapshotSpace snapshotSpace = SnapshotSpace.NONE;
  private FollowerHealth followerHealth;
  private boolean begun;
  private boolean soon;
  private long tickedAt;
  private volatile LaneReport latest = LaneReport.NOTHING;

  /** {@code later} runs a task on the lane's thread, from any other. */
  LaneReports(
      LaneContext parts, LaneReplicas replicas, LaneSnapshots snapshots, Consumer<Runnable> later) {
    this.parts = parts;
    this.replicas = replicas;
    this.snapshots = snapshots;
    this.later = later;
  }

  /** The latest report. Any thread. */
  LaneReport latest() {
    return latest;
  }

  /** Something has changed that users wait to see: the next report is made sooner. */
  void soon() {
    soon = true;
  }

  void tick(long now) {
    long since = now - tickedAt;
    tickedAt = now;
    if (open == null) {
      if (begun && now - begunAt <= (soon ? SOON_NANOS : EVERY_NANOS)) {
        return;
      }
      begun = true;
      soon = false;
      begunAt = now;
      open = new ArrayList<>(replicas.size());
      next = 0;
      sessions = 0;
      snapshotSpace = SnapshotSpace.NONE;
      shrunk.clear();
      followerHealth = new FollowerHealth(parts.heartbeat().view());
    }
    long share = replicas.size() * Math.min(since, ROUND_NANOS) / ROUND_NANOS;
    long end = Math.min(replicas.size(), next + Math.max(REPLICAS_PER_TICK, share));
    for (; next < end; next++) {
      Replica replica = replicas.at(next);
      sessions += replica.machine().sessions();
      ReplicaStatus status = status(replica);
      open.add(status);
      SnapshotSpace own =
          SnapshotSpace.of(replica.snapshots().expectedBytes(), status.snapshotBytes());
      snapshotSpace = snapshotSpace.plus(own);
      if (own.hasShrunk()) {
        shrunk.add(replica.group());
      }
      followerHealth.add(status, replica::ageBehind);
    }
    if (next >= replicas.size()) {
      publish();
    }
  }

  private void publish() {
    int led = 0;
    long logBytes = 0;
    long keys = 0;
    long dataBytes = 0;
    for (ReplicaStatus replica : open) {
      led += replica.role() == ReplicaStatus.Role.LEADER ? 1 : 0;
      logBytes += replica.logBytes();
      keys += replica.keys();
      dataBytes += replica.dataBytes();
    }
    latest =
        new LaneReport(
            begunAt,
            open.size(),
            replicas.awake(),
            led,
            logBytes,
            keys,
            dataBytes,
            sessions,
            parts.links().waitingBytes(),
            snapshots.heldBytes(),
            followerHealth.degraded(),
            followerHealth.critical(),
            followerHealth.lagMillis(),
            snapshotSpace,
            List.copyOf(shrunk),
            List.copyOf(open));
    open = null;
  }

  private ReplicaStatus status(Replica replica) {
    int group = replica.group();
    if (group >= told.length) {
      told = Arrays.copyOf(told, Math.max(group + 1, told.length * 2));
    }
    Told before = told[group];
    SnapshotId snapshot = replica.snapshots().newest();
    long bytes = snapshotBytes(snapshot);
    boolean same =
        before != null
            && replica.isAsleep()
            && !replica.slots().isBusy()
            && before.softState == replica.softState()
            && before.info == replica.info()
            && before.last == replica.lastIndex()
            && before.status.applied() == replica.appliedIndex()
            && before.snapshot == snapshot
            && before.snapshotBytes == bytes
            && before.checksums == replica.checksums().taken();
    if (!same) {
      told[group] =
          new Told(
              fresh(replica, snapshot, bytes),
              replica.softState(),
              replica.info(),
              replica.lastIndex(),
              snapshot,
              bytes,
              replica.checksums().taken());
    }
    return told[group].status;
  }

  private static ReplicaStatus fresh(Replica replica, SnapshotId snapshot, long snapshotBytes) {
    Status raft = replica.raftStatus();
    return new ReplicaStatus(
        replica.group(),
        raft.self(),
        role(raft),
        raft.term(),
        replica.leaderNode(),
        raft.config().toString(),
        raft.first(),
        raft.last(),
        raft.commit(),
        replica.appliedIndex(),
        snapshot.index(),
        snapshotBytes,
        raft.logBytes(),
        replica.snapshots().loggedBytes(),
        replica.machine().keys(),
        replica.machine().usedBytes(),
        checksums(replica),
        followers(replica, raft),
        replica.slots().copies());
  }

  private static ReplicaStatus.Role role(Status raft) {
    return switch (raft.role()) {
      case LEADER -> ReplicaStatus.Role.LEADER;
      case CANDIDATE, PRE_CANDIDATE -> ReplicaStatus.Role.CANDIDATE;
      case FOLLOWER ->
          raft.config().isVoter(raft.self())
              ? ReplicaStatus.Role.FOLLOWER
              : ReplicaStatus.Role.LEARNER;
    };
  }

  private static List<ReplicaStatus.Checksum> checksums(Replica replica) {
    List<ReplicaStatus.Checksum> checksums = new ArrayList<>();
    for (Checksum checksum : replica.checksums().taken()) {
      checksums.add(
          new ReplicaStatus.Checksum(
              checksum.index(), checksum.digest().high(), checksum.digest().low()));
    }
    return checksums;
  }

  private static List<ReplicaStatus.Follower> followers(Replica replica, Status raft) {
    List<ReplicaStatus.Follower> followers = new ArrayList<>();
    for (Status.Follower follower : raft.followers()) {
      followers.add(
          new ReplicaStatus.Follower(
              follower.replica(),
              replica.info().nodeOf(follower.replica()),
              follower.votes(),
              follower.answering(),
              follower.state(),
              follower.match()));
    }
    return followers;
  }

  /** -1 until it has been looked up. */
  private long snapshotBytes(SnapshotId id) {
    if (id.index() == 0) {
      return 0;
    }
    SnapshotSize known = sizes.get(id.group());
    if (known == null || !known.id.equals(id)) {
      known = new SnapshotSize(id, -1);
      sizes.put(id.group(), known);
      parts.disk().execute(() -> lookUp(id));
    }
    return known.bytes;
  }

  private void lookUp(SnapshotId id) {
    try {
      long bytes = parts.snapshots().bytes(id);
      later.accept(() -> sizes.put(id.group(), new SnapshotSize(id, bytes)));
    } catch (IOException failed) {
      log.debug("size of a snapshot of group {}: {}", id.group(), failed.getMessage());
    }
  }
}
