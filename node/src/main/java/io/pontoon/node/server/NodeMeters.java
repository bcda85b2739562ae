package io.pontoon.node.server;

import io.pontoon.common.env.Disk;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.ZoneRisk;
import io.pontoon.node.controller.Controller;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.archive.LaneArchive;
import io.pontoon.node.lane.capacity.MachineRoom;
import io.pontoon.node.lane.capacity.ResidentMemory;
import io.pontoon.node.lane.capacity.SyncTimes;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.LaneReport;
import io.pontoon.node.replica.search.SearchUsage;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalListener;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** What a node measures besides its replicas: the log, and gauges over its lanes. */
final class NodeMeters {
  private NodeMeters() {}

  /** Counts what the log's thread does. */
  static WalListener log(Metrics metrics, SyncTimes syncTimes, StartProgress start) {
    SingleWriterHistogram fsync = metrics.histogram(MetricName.WAL_FSYNC);
    SingleWriterHistogram batchRecords = metrics.histogram(MetricName.WAL_BATCH_RECORDS);
    SingleWriterHistogram batchBytes = metrics.histogram(MetricName.WAL_BATCH_BYTES);
    SingleWriterCounter bytesWritten = metrics.counter(MetricName.WAL_BYTES);
    return new WalListener() {
      @Override
      public void written(int batches, int records, long bytes) {
        batchRecords.record(records);
        batchBytes.record(bytes);
        bytesWritten.add(bytes);
      }

      @Override
      public void synced(long nanos) {
        fsync.record(nanos);
        syncTimes.record(nanos);
      }

      @Override
      public void checked(int segments, int all) {
        start.checked(segments, all);
      }

      @Override
      public void failed(Exception cause) {
        // the lanes are told with their batches, and stop the node
      }
    };
  }

  static void gauges(Metrics metrics, Lanes lanes, Wal wal) {
    metrics.gauge(MetricName.NODE_UNFIT, () -> lanes.fitness().isUnfit() ? 1 : 0);
    progress(metrics, lanes::progress);
    archive(metrics, lanes);
    tiering(metrics, lanes::tiering);
    metrics.gauge(MetricName.WAL_QUEUE, wal::waiting);
    metrics.gauge(MetricName.WAL_SEGMENTS, () -> wal.status().segments());
    metrics.gauge(MetricName.WAL_DISK_BYTES, () -> wal.status().bytes());
    sum(metrics, MetricName.GROUPS, lanes, LaneReport::groups);
    sum(metrics, MetricName.GROUPS_AWAKE, lanes, LaneReport::awake);
    sum(metrics, MetricName.GROUPS_LED, lanes, LaneReport::led);
    sum(metrics, MetricName.RAFT_LOG_BYTES, lanes, LaneReport::logBytes);
    sum(metrics, MetricName.KEYS, lanes, LaneReport::keys);
    sum(metrics, MetricName.DATA_BYTES, lanes, LaneReport::dataBytes);
    sum(metrics, MetricName.PEER_OUTBOX, lanes, LaneReport::outboxBytes);
    sum(metrics, MetricName.SNAPSHOT_HELD, lanes, LaneReport::heldBytes);
    sum(metrics, MetricName.SESSIONS, lanes, LaneReport::sessions);
    sum(metrics, MetricName.GROUPS_DEGRADED, lanes, LaneReport::degraded);
    sum(metrics, MetricName.GROUPS_CRITICAL, lanes, LaneReport::critical);
    metrics.reading(
        MetricName.FOLLOWER_LAG_SECONDS,
        "",
        () ->
            lanes.all().stream().mapToLong(lane -> lane.report().lagMillis()).max().orElse(0)
                / 1e3);
    for (int i = 0; i < lanes.all().size(); i++) {
      Lane lane = lanes.all().get(i);
      metrics.gauge(MetricName.LANE_INBOX, Integer.toString(i), lane::inboxSize);
    }
  }

  static void gauges(Metrics metrics, ResidentMemory memory) {
    metrics.gauge(MetricName.MEMORY_SLACK, memory::slackBytes);
    metrics.reading(MetricName.MEMORY_COMPACTION, "", () -> memory.compactionNanos() / 1e9);
  }

  /** Creates the node's account of search, which may take a quarter of the heap for queries. */
  static SearchUsage search(Metrics metrics, MachineRoom room) {
    SearchUsage usage = new SearchUsage(Runtime.getRuntime().maxMemory() / 4, room::hasSpare);
    metrics.gauge(MetricName.SEARCH_INDEX_BYTES, () -> usage.total().indexBytes());
    metrics.gauge(MetricName.SEARCH_HEAP_BYTES, () -> usage.total().heapBytes());
    metrics.gauge(MetricName.SEARCH_UNINDEXED_SLOTS, () -> usage.total().unindexedSlots());
    metrics.gauge(MetricName.SEARCH_PENDING_VECTORS, () -> usage.total().pendingVectors());
    return usage;
  }

  private static void tiering(Metrics metrics, Supplier<NodeTiering> now) {
    metrics.gauge(MetricName.TIERING_DATA_MAX, () -> now.get().dataMax());
    metrics.gauge(MetricName.TIERING_MEMORY_MAX, () -> now.get().memoryMax());
    metrics.gauge(MetricName.TIERING_HOT, () -> now.get().hotBytes());
    metrics.gauge(MetricName.TIERING_FIXED, () -> now.get().fixedBytes());
    metrics.gauge(MetricName.TIERING_COLD_VALUES, () -> now.get().coldValues());
    metrics.gauge(MetricName.TIERING_COLD, () -> now.get().coldBytes());
    metrics.gauge(MetricName.TIERING_DISK, () -> now.get().diskBytes());
    metrics.gauge(MetricName.TIERING_DISK_FULL, () -> now.get().fullDisks());
    metrics.reading(MetricName.TIERING_READS, "", () -> now.get().reads());
    metrics.reading(MetricName.TIERING_READ_BYTES, "", () -> now.get().readBytes());
    metrics.reading(MetricName.TIERING_READ_TIME, "", () -> now.get().readMicros() / 1e6);
    metrics.reading(MetricName.TIERING_WRITTEN, "", () -> now.get().writtenBytes());
  }

  private static void archive(Metrics metrics, Lanes lanes) {
    metrics.gauge(MetricName.ARCHIVE_ENABLED, () -> lanes.archive().enabled() ? 1 : 0);
    metrics.gauge(MetricName.ARCHIVE_RETAINED, () -> lanes.archive().retainedBytes());
    metrics.reading(MetricName.ARCHIVE_LAG, "", () -> lanes.archive().lagMillis() / 1e3);
    metrics.reading(
        MetricName.ARCHIVE_BASE_AGE,
        "",
        () -> {
          ArchiveStatus status = lanes.archive();
          return (status.baseAgeMillis() < 0 ? status.lagMillis() : status.baseAgeMillis()) / 1e3;
        });
    LaneArchive first = lanes.all().getFirst().archive();
    metrics.reading(MetricName.ARCHIVE_GAPS, "", () -> first.failures().gaps());
    metrics.reading(MetricName.ARCHIVE_STORE_ERRORS, "", () -> first.failures().storeErrors());
    metrics.reading(MetricName.ARCHIVE_VOID_CUTS, "", () -> first.failures().voidCuts());
  }

  /** Each phase reads 1 while it is not in progress. */
  static void progress(Metrics metrics, Supplier<Optional<NodeProgress>> progress) {
    for (NodeProgress.Phase phase : NodeProgress.Phase.values()) {
      metrics.reading(
          MetricName.NODE_PROGRESS,
          phase.label(),
          () ->
              progress
                  .get()
                  .filter(each -> each.phase() == phase)
                  .map(each -> Math.min(0.99, each.ratio()))
                  .orElse(1.0));
    }
  }

  static void gauges(Metrics metrics, Controller controller) {
    metrics.gauge(MetricName.PLACEMENT_BLOCKED, "replica", () -> controller.blocked().replicas());
    metrics.gauge(MetricName.PLACEMENT_BLOCKED, "slot", () -> controller.blocked().slots());
    metrics.gauge(MetricName.HOT_SLOT, "none", () -> 0);
    metrics.table(sink ->
        controller
            .hotSlots()
            .forEach(
                hot -> sink.gauge(MetricName.HOT_SLOT, Integer.toString(hot.slot()), hot.busy())));
  }

  static void gauges(Metrics metrics, NodeIdentity nodeIdentity) {
    metrics.gauge(MetricName.NODE_MEMBER, () -> nodeIdentity.isMember() ? 1 : 0);
    metrics.gauge(MetricName.REPLICAS_JOINING, nodeIdentity::joining);
    metrics.gauge(MetricName.REPLICAS_QUARANTINED, nodeIdentity.refill()::count);
  }

  /** What the node's machine has for it. */
  static void gauges(Metrics metrics, Disk disk) {
    metrics.gauge(MetricName.DISK_FREE, disk::freeBytes);
    metrics.gauge(MetricName.DISK_SIZE, disk::totalBytes);
  }

  /** What the cluster map wants, and what is not so yet. */
  static void gauges(Metrics metrics, int self, Supplier<ClusterMap> map) {
    metrics.gauge(
        MetricName.MAP_NODES, () -> map.get().nodes().stream().filter(NodeInfo::isActive).count());
    metrics.gauge(
        MetricName.PLACEMENT_PENDING,
        "replica",
        () ->
            map.get().groups().stream()
                .flatMap(group -> group.replicas().stream())
                .filter(replica -> replica.role() != GroupInfo.Role.VOTER)
                .count());
    metrics.gauge(
        MetricName.PLACEMENT_PENDING,
        "slot",
        () -> map.get().slots().differentFrom(map.get().ring().targets()).length);
    metrics.gauge(MetricName.MAP_GROUPS, () -> map.get().groups().size());
    metrics.gauge(MetricName.GROUPS_ZONE_RISK, () -> ZoneRisk.of(map.get()).size());
    metrics.table(sink -> nodeSeries(sink, self, map.get()));
    metrics.gauge(MetricName.PINNED_SLOTS, () -> map.get().ring().pins().entries().size());
  }

  /**
   * In a large cluster only a few nodes export these, or their number would be its size squared.
   */
  static void nodeSeries(Metrics.Sink sink, int self, ClusterMap map) {
    if (Neighbors.isMesh(map) || Neighbors.holdsMeta(map, self)) {
      for (NodeInfo node : map.nodes()) {
        sink.gauge(
            MetricName.MAP_NODE_ACTIVE, Integer.toString(node.id()), node.isActive() ? 1 : 0);
      }
    }
  }

  private static void sum(
      Metrics metrics, MetricName name, Lanes lanes, ToLongFunction<LaneReport> part) {
    metrics.gauge(
        name,
        () -> {
          long sum = 0;
          for (Lane lane : lanes.all()) {
            sum += part.applyAsLong(lane.report());
          }
          return sum;
        });
  }
}
