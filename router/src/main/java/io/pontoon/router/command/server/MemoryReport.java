package io.pontoon.router.command.server;

import io.pontoon.common.metrics.ProcessMemory;
import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeMemory;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.request.Clients;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.RouterFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Memory of the cluster's data in Redis's terms: all nodes are one server, whose data set is what
 * the leaders hold, and whose overhead is the copies that the other replicas hold.
 */
final class MemoryReport {
  private record Process(String host, long id) {}

  private final ClusterStatus cluster;

  /** Whether any node has ever reported to this router; otherwise the sums mean nothing. */
  final boolean isMeasured;

  /** Whether a replica of each group has answered, which the keys and the dataset need. */
  final boolean hasAllGroups;

  /** The replies that this router's clients have not read. */
  final long clientBytes;

  /** Of all nodes; one that is silent counts with what it has last reported. */
  final long usedBytes;

  /** The part of {@link #usedBytes} that is in memory, to which resident memory is compared. */
  final long hotBytes;

  /** The sums over the tiered nodes. */
  final NodeTiering tiering;

  /** What the nodes' stores and search indexes keep resident, with their holes. */
  final long storeBytes;

  /** The kernel's figure for the nodes' processes; a node that cannot tell it counts its store. */
  final long processBytes;

  final boolean isCompacting;
  final long peakBytes;

  /**
   * The nodes' bounds together, as far as their machines hold that; 0 when one of them has none.
   */
  final long maxBytes;

  /** Memory of the nodes' machines together. */
  final long systemBytes;

  /** Keys and memory of one replica of each group that has answered. */
  final long keys;

  final long datasetBytes;

  MemoryReport(ClusterStatus cluster, RouterFacts facts, Clients clients) {
    this.cluster = cluster;
    this.clientBytes = clients.unsentBytes();
    Map<String, NodeData> byHost = new HashMap<>();
    NodeData sum = NodeData.NONE;
    boolean bounded = true;
    Map<Process, Long> byProcess = new HashMap<>();
    long unmeasured = 0;
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      NodeData its = facts.statistics().history.latest(answer);
      if (!its.equals(NodeData.NONE)) {
        byHost.merge(answer.node().host(), its, NodeData::and);
        sum = sum.and(its);
        bounded &= its.maxBytes() > 0;
        NodeMemory memory = its.memory();
        byProcess.merge(
            new Process(answer.node().host(), memory.process()), memory.processBytes(), Math::max);
        unmeasured += memory.processBytes() == 0 ? its.hotBytes() + memory.slackBytes() : 0;
      }
    }
    isMeasured = !byHost.isEmpty();
    usedBytes = sum.usedBytes();
    hotBytes = sum.hotBytes();
    tiering = sum.memory().tiering();
    storeBytes = hotBytes + sum.memory().slackBytes();
    processBytes = unmeasured + byProcess.values().stream().mapToLong(Long::longValue).sum();
    isCompacting = sum.memory().compacting();
    peakBytes = facts.statistics().peakBytes(usedBytes);
    long bounds = byHost.values().stream().mapToLong(MemoryReport::maxBytes).sum();
    maxBytes = bounded ? bounds : 0;
    systemBytes = byHost.values().stream().mapToLong(MemoryReport::machineBytes).sum();
    List<GroupView> groups = GroupView.of(cluster);
    List<ReplicaStatus> replicas =
        groups.stream().flatMap(group -> group.newest().stream()).toList();
    // Totals cover only the groups that have a leader, and a handover can hide one for a moment.
    hasAllGroups =
        cluster.answers().size() == cluster.nodes().size()
            || replicas.size() + cluster.totals().stream().mapToLong(GroupTotals::led).sum()
                >= groups.size();
    keys = replicas.stream().mapToLong(ReplicaStatus::keys).sum();
    long led = cluster.totals().stream().mapToLong(GroupTotals::dataBytes).sum();
    datasetBytes =
        Math.min(usedBytes, led + replicas.stream().mapToLong(ReplicaStatus::dataBytes).sum());
  }

  /**
   * Nodes with one address share a machine. In containers each knows only its own limit, so the
   * machine is taken to hold at least what they use together.
   */
  private static long machineBytes(NodeData ofHost) {
    long told = ofHost.machineBytes() > 0 ? ofHost.machineBytes() : ProcessMemory.machineBytes();
    return Math.max(told, ofHost.hotBytes());
  }

  /** A machine's memory does not limit the data that its tiered nodes may keep on disk. */
  private static long maxBytes(NodeData ofHost) {
    return Math.min(ofHost.maxBytes(), machineBytes(ofHost) + ofHost.memory().tiering().dataMax());
  }

  private static double part(long of, long whole) {
    return whole == 0 ? 0 : (double) of / whole;
  }

  static double ratio(long bytes, long base) {
    return base == 0 ? 1 : (double) bytes / base;
  }

  /** MEMORY STATS, with Redis's names; what Redis has and Pontoon has not is 0. */
  void stats(RespWriter to) {
    long used = usedBytes;
    long overhead = Math.max(0, used - datasetBytes);
    to.map(27);
    number(to, "peak.allocated", peakBytes);
    number(to, "total.allocated", used);
    number(to, "startup.allocated", 0);
    number(to, "replication.backlog", 0);
    number(to, "clients.slaves", 0);
    number(to, "clients.normal", clientBytes);
    number(to, "cluster.links", 0);
    number(to, "aof.buffer", 0);
    number(to, "lua.caches", 0);
    number(to, "functions.caches", 0);
    number(to, "overhead.total", overhead);
    number(to, "keys.count", keys);
    number(to, "keys.bytes-per-key", keys == 0 ? 0 : used / keys);
    number(to, "dataset.bytes", datasetBytes);
    fraction(to, "dataset.percentage", 100 * part(datasetBytes, used));
    fraction(to, "peak.percentage", peakBytes == 0 ? 100 : 100 * part(used, peakBytes));
    number(to, "allocator.allocated", hotBytes);
    number(to, "allocator.active", storeBytes);
    number(to, "allocator.resident", storeBytes);
    fraction(to, "allocator-fragmentation.ratio", ratio(storeBytes, hotBytes));
    number(to, "allocator-fragmentation.bytes", storeBytes - hotBytes);
    fraction(to, "allocator-rss.ratio", 1);
    number(to, "allocator-rss.bytes", 0);
    fraction(to, "rss-overhead.ratio", ratio(processBytes, storeBytes));
    number(to, "rss-overhead.bytes", processBytes - storeBytes);
    fraction(to, "fragmentation", ratio(processBytes, hotBytes));
    number(to, "fragmentation.bytes", processBytes - hotBytes);
  }

  private static void number(RespWriter to, String name, long value) {
    to.bulk(name);
    to.integer(value);
  }

  private static void fraction(RespWriter to, String name, double value) {
    to.bulk(name);
    to.number(value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value));
  }

  /** MEMORY MALLOC-STATS: a line for each node. */
  String ofNodes() {
    StringBuilder text = new StringBuilder();
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      text.append("node").append(answer.node().id());
      if (answer.status() == null) {
        text.append(":silence=").append(answer.silence()).append("\r\n");
        continue;
      }
      NodeData its = answer.status().data();
      text.append(":used=").append(its.usedBytes());
      text.append(",max=").append(its.maxBytes());
      text.append(",slack=").append(its.memory().slackBytes());
      text.append(",rss=").append(its.memory().processBytes());
      NodeTiering tier = its.memory().tiering();
      if (tier.isOn()) {
        text.append(",hot=").append(tier.hotBytes());
        text.append(",fixed=").append(tier.fixedBytes());
        text.append(",cold=").append(tier.coldBytes());
        text.append(",disk=").append(tier.diskBytes());
      }
      text.append("\r\n");
    }
    return text.toString();
  }
}
