package io.pontoon.node.server;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.capacity.SnapshotSpace;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.lane.wire.SnapshotRateLimiter;
import io.pontoon.node.replica.LogRetention.Pressure;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalStatus;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the next log file ready and drops those no longer needed, away from the thread that writes,
 * and sees to it that the log and the snapshots fit the disk. One idle group must not hold the log
 * of all for ever: whoever needs the oldest file of a log that has grown too long takes a snapshot.
 */
final class WalMaintenance {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  private static final long PERIOD_NANOS = 100_000_000;

  /** While nothing happens in the log. */
  private static final long IDLE_PERIOD_NANOS = 400_000_000;

  private static final long TOLD_NANOS = 1_000_000_000;

  /** A log so many times its bound can no longer wait for snapshots that spare the disk. */
  private static final int URGENT = 2;

  /** A log so many times as large as the snapshots that it waits for is worth taking them. */
  private static final int WORTHWHILE = 4;

  /** The syncs of a snapshot cost about as much as writing so many bytes. */
  private static final long SNAPSHOT_OVERHEAD = 256 << 10;

  /** Freed segments are kept for reuse up to one in so many parts of the log's bound. */
  private static final int SPARE_PART = 4;

  private final NodePorts ports;
  private final NodeConfig config;
  private final Wal wal;
  private final DiskSpace diskSpace;
  private final SnapshotRateLimiter share;
  private final Lanes lanes;
  private final Consumer<Exception> fatal;
  private LogRoom room = LogRoom.EMPTY;
  private WalStatus last;
  private byte told;
  private long toldAt;
  private volatile boolean stopped;

  WalMaintenance(
      NodeConfig config,
      NodePorts ports,
      Wal wal,
      DiskSpace diskSpace,
      SnapshotRateLimiter share,
      Lanes lanes,
      Consumer<Exception> fatal) {
    this.ports = ports;
    this.config = config;
    this.wal = wal;
    this.diskSpace = diskSpace;
    this.share = share;
    this.lanes = lanes;
    this.fatal = fatal;
  }

  void start() {
    ports.files().execute(this::maintain);
  }

  void stop() {
    stopped = true;
  }

  private void maintain() {
    if (stopped) {
      return;
    }
    try {
      wal.maintain();
      WalStatus status = wal.status();
      measure(status);
      share.urgent(diskSpace.isShort() || status.bytes() > URGENT * diskSpace.logBound());
      if (status.bytes() > diskSpace.logBound()) {
        boolean urgent =
            diskSpace.isShort() || status.bytes() > room.boundDuringCatchUp(diskSpace.logBound());
        releaseOldest(status, urgent ? Pressure.URGENT : Pressure.BOUND);
      } else if (isWorthReleasing(status)) {
        releaseOldest(status, Pressure.WORTHWHILE);
      }
      if (diskSpace.isShort()) {
        replaceLargeSnapshots();
      }
      if (wal.isStalled()) {
        ports.log().ask();
      }
      boolean idle = status == last && !diskSpace.isShort();
      ports.files().schedule(this::maintain, idle ? IDLE_PERIOD_NANOS : PERIOD_NANOS);
      last = status;
    } catch (IOException | RuntimeException failed) {
      fatal.accept(failed);
    }
  }

  private void releaseOldest(WalStatus status, Pressure pressure) {
    for (int group : status.holders()) {
      lanes.releaseLog(group, wal.lastNeeded(group, status.oldestSegment()), pressure);
    }
  }

  /**
   * Whether the groups that hold the oldest segment are small beside the log. Without this an idle
   * group, such as the meta group, would keep the log at its bound, and each start would read it.
   */
  private boolean isWorthReleasing(WalStatus status) {
    long allowed = status.bytes() / WORTHWHILE;
    if (allowed <= config.get(NodeConfig.SNAPSHOT_AFTER_BYTES)) {
      return false;
    }
    long cost = 0;
    for (Lane lane : lanes.all()) {
      for (ReplicaStatus replica : lane.report().replicas()) {
        if (Arrays.binarySearch(status.holders(), replica.group()) >= 0) {
          cost += replica.dataBytes() + SNAPSHOT_OVERHEAD;
        }
      }
    }
    return cost < allowed;
  }

  private void measure(WalStatus status) {
    // In this order: what the log is given meanwhile is counted twice rather than not at all.
    long taken = wal.takenBytes();
    long free = ports.disk().freeBytes();
    SnapshotSpace snapshots = snapshotSpace();
    DiskSpace.Found found =
        new DiskSpace.Found(
            free,
            wal.preparedBytes(),
            status.bytes(),
            status.holders().length > 0,
            wal.openBytes(),
            snapshots,
            coldSpace(snapshots));
    long now = ports.clock().monotonicNanos();
    long available = Math.min(free, Long.MAX_VALUE / 2) + found.prepared() + status.bytes();
    room = LogRoom.measure(snapshots, available);
    long logBytesMax = room.bound(config.get(NodeConfig.WAL_BYTES_MAX));
    diskSpace.logBytesMax(logBytesMax);
    if (diskSpace.measured(found, taken, now)) {
      sayWhetherShort(found);
    }
    if (last == null && diskSpace.logBound() < logBytesMax) {
      sayThatLogIsBound(free);
    }
    wal.leaveFree(diskSpace.leftByLog());
    wal.keepSpare(diskSpace.logBound() / SPARE_PART);
    if (diskSpace.state() != told || diskSpace.isShort() && now - toldAt > TOLD_NANOS) {
      told = diskSpace.state();
      toldAt = now;
      lanes.sendAll(Frame.DISK_SPACE, MessageCodec.encode(new DiskSpace.Told(told)));
    }
  }

  /** The lanes' reports are up to a second old, in which the data can grow by much. */
  private SnapshotSpace snapshotSpace() {
    SnapshotSpace space = SnapshotSpace.NONE;
    long reported = 0;
    int groups = 0;
    for (Lane lane : lanes.all()) {
      LaneReport report = lane.report();
      space = space.plus(report.snapshotSpace());
      reported += report.dataBytes();
      for (ReplicaStatus replica : report.replicas()) {
        groups += replica.group() == GroupInfo.META ? 0 : 1;
      }
    }
    lanes.all().getFirst().parts().diskSpace().growth().groups(groups);
    return reported == 0 ? space : space.grownBy(Math.max(0, memory().usedBytes() - reported));
  }

  private MemoryLimit memory() {
    return lanes.all().getFirst().parts().memory();
  }

  /** A start loads the snapshots, so it needs cold files also for the data deleted since them. */
  private DiskSpace.Cold coldSpace(SnapshotSpace snapshots) {
    NodeTier tier = memory().tier();
    if (tier == null) {
      return DiskSpace.Cold.NONE;
    }
    long reserve = tier.diskReserve(snapshots.freedBytes());
    boolean isShared = tier.files().mayShare(ports.disk());
    // A script that rewrites a group's values many times also needs space for their garbage. On a
    // shared volume, it borrows that from the reserve for snapshots.
    long garbage = isShared ? 0 : Math.min(reserve, snapshots.largestBytes());
    tier.files().leaveFree(isShared ? diskSpace.reserve() : garbage);
    return new DiskSpace.Cold(isShared ? reserve : 0, tier.files().roomBytes() - reserve - garbage);
  }

  /** A snapshot of a group that has shrunk frees space, even if it truncates no log. */
  private void replaceLargeSnapshots() {
    for (Lane lane : lanes.all()) {
      lane.report().shrunk().forEach(lanes::wantSnapshot);
    }
  }

  private void sayWhetherShort(DiskSpace.Found found) {
    NodeTier tier = memory().tier();
    if (tier != null && found.cold().spare() <= 0 && !tier.files().mayShare(ports.disk())) {
      log.warn(
          "{} has only the reserve for rewriting cold values left: writes that add data are"
              + " refused; delete keys, or enlarge the volume of tiering.dir",
          tier.files().describe());
    } else if (diskSpace.isShort()) {
      log.warn(
          "{} has {} MiB free, which is the reserve for snapshots and deletions: writes that add"
              + " data are refused; delete keys, or enlarge the disk",
          ports.disk().describe(),
          found.free() >> 20);
    } else {
      log.info("{} has space again: writes are accepted", ports.disk().describe());
    }
  }

  private void sayThatLogIsBound(long free) {
    log.warn(
        "{} has {} MiB free: the log is limited to {} MiB, less than wal.bytes-max, so snapshots"
            + " are more frequent; give it more space, or set wal.bytes-max lower",
        ports.disk().describe(),
        free >> 20,
        diskSpace.logBound() >> 20);
  }
}
