package io.pontoon.router.command.server;

import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.metrics.ProcessMemory;
import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeMemory;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.status.GroupView;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Memory of the cluster's data in Redis's terms: all nodes are one server, whose data set is what
 * the leaders hold, and whose overhead is the copies that the other replicas hold.
 */
final class MemoryReport {
  /** Above this part of its bound a node has little room. */
  private static final double NEARLY_FULL = 0.9;

  // A node is fragmented if its holes exceed this part of its data, plus these bytes.
  private static final double SLACK_PART = 0.3;
  private static final long SLACK_BYTES = 32 << 20;

  private record Process(String host, long id) {}

  private final ClusterStatus cluster;
  private final EvictionPolicy policy;

  /** Of all nodes; one that is silent counts with what it has last reported. */
  final long usedBytes;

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

  /** Keys and memory of one replica of each group. */
  final long keys;

  final long datasetBytes;

  MemoryReport(ClusterStatus cluster, RouterFacts facts) {
    this.cluster = cluster;
    this.policy = facts.evictionPolicy();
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
        unmeasured += memory.processBytes() == 0 ? its.usedBytes() + memory.slackBytes() : 0;
      }
    }
    usedBytes = sum.usedBytes();
    storeBytes = usedBytes + sum.memory().slackBytes();
    processBytes = unmeasured + byProcess.values().stream().mapToLong(Long::longValue).sum();
    isCompacting = sum.memory().compacting();
    peakBytes = facts.statistics().peakBytes(usedBytes);
    long bounds =
        byHost.values().stream()
            .mapToLong(host -> Math.min(host.maxBytes(), machineBytes(host)))
            .sum();
    maxBytes = bounded ? bounds : 0;
    systemBytes = byHost.values().stream().mapToLong(MemoryReport::machineBytes).sum();
    List<ReplicaStatus> replicas =
        GroupView.of(cluster).stream().flatMap(group -> newest(group).stream()).toList();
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
    return Math.max(told, ofHost.usedBytes());
  }

  /** The leader, or else the replica that has applied the most. */
  private static Optional<ReplicaStatus> newest(GroupView group) {
    return group.leader() != null
        ? Optional.of(group.leader().status())
        : group.members().stream()
            .map(GroupView.Member::status)
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(ReplicaStatus::applied));
  }

  static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.2fM", bytes / 1048576.0);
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
    for (String none :
        List.of(
            "startup.allocated",
            "replication.backlog",
            "clients.slaves",
            "clients.normal",
            "cluster.links",
            "aof.buffer",
            "lua.caches",
            "functions.caches")) {
      number(to, none, 0);
    }
    number(to, "overhead.total", overhead);
    number(to, "keys.count", keys);
    number(to, "keys.bytes-per-key", keys == 0 ? 0 : used / keys);
    number(to, "dataset.bytes", datasetBytes);
    fraction(to, "dataset.percentage", 100 * part(datasetBytes, used));
    fraction(to, "peak.percentage", peakBytes == 0 ? 100 : 100 * part(used, peakBytes));
    number(to, "allocator.allocated", used);
    number(to, "allocator.active", storeBytes);
    number(to, "allocator.resident", storeBytes);
    fraction(to, "allocator-fragmentation.ratio", ratio(storeBytes, used));
    number(to, "allocator-fragmentation.bytes", storeBytes - used);
    fraction(to, "allocator-rss.ratio", 1);
    number(to, "allocator-rss.bytes", 0);
    fraction(to, "rss-overhead.ratio", ratio(processBytes, storeBytes));
    number(to, "rss-overhead.bytes", processBytes - storeBytes);
    fraction(to, "fragmentation", ratio(processBytes, used));
    number(to, "fragmentation.bytes", processBytes - used);
  }

  private static void number(RespWriter to, String name, long value) {
    to.bulk(name);
    to.integer(value);
  }

  private static void fraction(RespWriter to, String name, double value) {
    to.bulk(name);
    to.number(value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value));
  }

  /** MEMORY DOCTOR: what is wrong, and what to do about it. */
  String doctor() {
    List<String> findings = new ArrayList<>();
    for (ClusterStatus.Answer answer : cluster.nodes()) {
      String node = "Node " + answer.node().id();
      if (answer.status() == null) {
        findings.add(node + " does not report its memory: " + answer.silence() + ".");
        continue;
      }
      NodeData its = answer.status().data();
      if (its.maxBytes() > 0 && its.usedBytes() > NEARLY_FULL * its.maxBytes()) {
        String next = policy.evicts() ? "evicts keys" : "refuses writes";
        findings.add(
            String.format(
                Locale.ROOT,
                "%s holds %s of at most %s and soon %s: add a node, or raise memory.max.",
                node,
                mebibytes(its.usedBytes()),
                mebibytes(its.maxBytes()),
                next));
      }
      long slack = its.memory().slackBytes();
      if (slack > SLACK_PART * its.usedBytes() + SLACK_BYTES) {
        findings.add(
            "%s keeps %s of unused memory resident beside %s of data: %s."
                .formatted(
                    node,
                    mebibytes(slack),
                    mebibytes(its.usedBytes()),
                    its.memory().compacting()
                        ? "it is compacting its memory, and MEMORY PURGE speeds that up"
                        : "run MEMORY PURGE"));
      }
    }
    return findings.isEmpty() ? "All nodes have room for more data." : String.join("\n", findings);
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
      text.append(",rss=").append(its.memory().processBytes()).append("\r\n");
    }
    return text.toString();
  }
}
