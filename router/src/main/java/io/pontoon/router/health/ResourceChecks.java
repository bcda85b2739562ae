package io.pontoon.router.health;

import static io.pontoon.router.health.Finding.Severity.CRITICAL;
import static io.pontoon.router.health.Finding.Severity.OUTAGE;
import static io.pontoon.router.health.Finding.Severity.WARNING;
import static io.pontoon.router.health.Phrases.mebibytes;

import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.protocol.NodeVitals.Syncs;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.topology.GroupInfo;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Finds problems with the nodes' memory and disks, and with the placement of the data. */
@NullMarked
record ResourceChecks(HealthFacts facts, AvailabilityChecks availability) {
  /**
   * A node is fragmented if its unused memory exceeds this fraction of its data, plus {@link
   * #SLACK_BYTES}.
   */
  private static final double SLACK_PART = 0.3;

  private static final long SLACK_BYTES = 32 << 20;
  private static final int DISK_FORECAST_HOURS = 4;

  /** The minimum number of slow syncs for a finding, whatever their share. */
  private static final int SLOW_SYNCS_MIN = 5;

  void check(Findings findings) {
    facts
        .nodes()
        .sorted(Comparator.comparingDouble(ResourceChecks::memoryUsed).reversed())
        .forEach(node -> {
          checkMachine(node, findings);
          checkMemoryLimit(node, findings);
          checkFragmentation(node, findings);
        });
    checkDiskSpace(findings);
    checkSyncs(findings);
    findings.add(
        Problem.COLD_READS_SLOW,
        WARNING,
        facts.nodesWith(node -> node.disk().coldWaitPercent() > 100 * Thresholds.COLD_WAIT),
        "the lanes of {} mostly wait for cold values; add memory or nodes, or use a faster disk");
    checkPlacement(findings);
  }

  private static double memoryUsed(NodeStatus node) {
    NodeData data = node.data();
    double ofLimit = data.maxBytes() == 0 ? 0 : (double) data.usedBytes() / data.maxBytes();
    return Math.max(ofLimit, fixedPart(data.memory().tiering()));
  }

  /**
   * The share of {@code memory.max} that cannot go cold. It warns earlier than a tiered node's
   * capacity, which assumes that some of the future data can go cold.
   */
  private static double fixedPart(NodeTiering tiering) {
    return tiering.isOn() ? (double) tiering.fixedBytes() / tiering.memoryMax() : 0;
  }

  private static void checkMachine(NodeStatus node, Findings findings) {
    NodeVitals.Memory memory = node.vitals().memory();
    if (memory.machineFull()) {
      findings.add(
          Problem.MEMORY_FULL,
          leadsData(node) ? OUTAGE : CRITICAL,
          (leadsData(node) ? "writes are refused with OOM: " : "")
              + "the machine or container of node %s is full; stop other programs, delete keys or add memory"
                  .formatted(node.node()));
    }
    if (memory.suspendedIndexes() > 0) {
      findings.add(
          Problem.MEMORY_FULL,
          CRITICAL,
          "node %s has suspended search indexes for lack of memory; delete documents, drop indexes or add memory"
              .formatted(node.node()));
    }
  }

  private void checkMemoryLimit(NodeStatus node, Findings findings) {
    NodeVitals.Memory memory =
        node.vitals().isKnown()
            ? node.vitals().memory()
            : new NodeVitals.Memory(
                !facts.evictsAnyKey() && memoryUsed(node) > 1,
                facts.evictsAnyKey(),
                maxmemory() > 0,
                false,
                0,
                0);
    if (!memory.full() && (memory.evictsAnyKey() || memoryUsed(node) <= Thresholds.MEMORY_HIGH)) {
      return;
    }
    String advice =
        memory.shared() && fixedPart(node.data().memory().tiering()) <= Thresholds.MEMORY_HIGH
            ? "the data of all replicas takes %s, and maxmemory is %s; delete keys or raise maxmemory"
                .formatted(
                    mebibytes(facts.nodes().mapToLong(each -> each.data().usedBytes()).sum()),
                    mebibytes(maxmemory()))
            : ownLimitAdvice(node);
    if (!memory.full()) {
      findings.add(Problem.MEMORY_FULL, WARNING, "memory is nearly full: " + advice);
    } else if (leadsData(node)) {
      findings.add(Problem.MEMORY_FULL, OUTAGE, "writes are refused with OOM: " + advice);
    } else {
      findings.add(Problem.MEMORY_FULL, CRITICAL, "memory is full: " + advice);
    }
  }

  /** Names the limit that a node is nearest to, and the remedy. */
  private static String ownLimitAdvice(NodeStatus node) {
    NodeData data = node.data();
    NodeTiering tiering = data.memory().tiering();
    String advice = "node %s holds %s, and its %s is %s; %s";
    String raise = "delete keys, raise %s or add a node";
    if (tiering.isOn() && fixedPart(tiering) * tiering.dataMax() > data.usedBytes()) {
      return advice.formatted(
          node.node(),
          mebibytes(tiering.fixedBytes()) + " that cannot go cold",
          "memory.max",
          mebibytes(tiering.memoryMax()),
          tiering.fullDisks() > 0
              ? "its disk takes no more cold values, so free space there"
              : raise.formatted("memory.max"));
    }
    String setting = tiering.isOn() ? "tiering.data-max" : "memory.max";
    return advice.formatted(
        node.node(),
        mebibytes(data.usedBytes()),
        setting,
        mebibytes(tiering.isOn() ? tiering.dataMax() : data.maxBytes()),
        raise.formatted(setting));
  }

  private long maxmemory() {
    return facts.cluster().map().settings().number("maxmemory");
  }

  private static boolean leadsData(NodeStatus node) {
    return node.totals().led() > 0
        || node.replicas().stream()
            .anyMatch(
                each -> each.role() == ReplicaStatus.Role.LEADER && each.group() != GroupInfo.META);
  }

  private static void checkFragmentation(NodeStatus node, Findings findings) {
    NodeData data = node.data();
    long slack = data.memory().slackBytes();
    if (slack > SLACK_PART * data.hotBytes() + SLACK_BYTES) {
      findings.add(
          Problem.MEMORY_FRAGMENTED,
          WARNING,
          "node %s keeps %s of unused memory resident in addition to %s of data; %s"
              .formatted(
                  node.node(),
                  mebibytes(slack),
                  mebibytes(data.hotBytes()),
                  data.memory().compacting()
                      ? "it is compacting its memory, and MEMORY PURGE speeds that up"
                      : "run MEMORY PURGE"));
    }
  }

  private void checkDiskSpace(Findings findings) {
    String remedy = "; free space there, or enlarge the disk";
    boolean refuses = availability.lacksMajorityWithout(node -> node.disk().full());
    findings.add(
        Problem.DISK_FULL,
        refuses ? OUTAGE : CRITICAL,
        facts.nodesWith(node -> node.disk().full()),
        (refuses ? "writes are refused: " : "") + "the disk of {} is full" + remedy);
    findings.add(
        Problem.DISK_FULL,
        CRITICAL,
        facts.nodesWith(node -> hasLessFree(node.disk(), Thresholds.DISK_FULL)),
        "the disk of {} is almost full" + remedy);
    findings.add(
        Problem.DISK_FULL,
        WARNING,
        facts.nodesWith(node -> hasLessFree(node.disk(), Thresholds.DISK_LOW)),
        "the disk of {} has little free space" + remedy);
    findings.add(
        Problem.DISK_FULL,
        WARNING,
        facts.nodesWith(node ->
            hasLessFree(node.disk(), 0.5)
                && node.disk().shrinkPerHour() * DISK_FORECAST_HOURS > node.disk().freeBytes()),
        "the disk of {} will be full within " + DISK_FORECAST_HOURS + " hours" + remedy);
  }

  private static boolean hasLessFree(NodeVitals.Disk disk, double part) {
    return disk.freeBytes() < part * disk.sizeBytes();
  }

  private void checkSyncs(Findings findings) {
    String clause = "WAL syncs on {} take more than %s ms; check the disk";
    findings.add(
        Problem.LOG_SYNC_SLOW,
        CRITICAL,
        nodesWithSyncs(Syncs::verySlow, Syncs.VERY_SLOW_MILLIS),
        clause.formatted(Syncs.VERY_SLOW_MILLIS));
    findings.add(
        Problem.LOG_SYNC_SLOW,
        WARNING,
        nodesWithSyncs(Syncs::slow, Syncs.SLOW_MILLIS),
        clause.formatted(Syncs.SLOW_MILLIS));
  }

  private List<String> nodesWithSyncs(ToLongFunction<Syncs> slow, int millis) {
    return facts.nodesWith(node -> {
      Syncs syncs = node.disk().syncs();
      long count = slow.applyAsLong(syncs);
      return syncs.latestMillis() >= millis
          || (count >= SLOW_SYNCS_MIN && count > Thresholds.SLOW_RATIO * syncs.count());
    });
  }

  private void checkPlacement(Findings findings) {
    long blocked = facts.sumOfNodes(node -> node.placement().blocked());
    if (blocked > 0) {
      findings.add(
          Problem.NO_ROOM,
          WARNING,
          "no node has room for "
              + blocked
              + " replicas and slots that have to move; REBALANCE STATUS says why");
    }
    findings.add(
        Problem.HOT_SLOT,
        WARNING,
        facts.nodes().flatMap(node -> node.vitals().placement().hotSlots().stream()).toList(),
        "slot {} takes more than half of a lane's time, and cannot be split; find its hot keys");
    // A group counts as oversized if it meets two conditions. It has three times the mean size of
    // the other groups, and it is large compared with a node's memory.
    long skewed = 3 * availability.dataBytes() / (facts.cluster().map().groups().size() + 1);
    long large =
        facts
            .nodes()
            .filter(node -> node.data().maxBytes() > 0 && !node.vitals().memory().evictsAnyKey())
            .mapToLong(node -> node.data().maxBytes() / 4)
            .min()
            .orElse(1 << 30);
    // The check compares a group with the other groups. So it needs at least two data groups, and
    // leaders that report their sizes.
    if (facts.cluster().map().groups().size() > 2 && !findings.has(Problem.NO_LEADER)) {
      findings.add(
          Problem.GROUP_OVERSIZED,
          WARNING,
          facts
              .nodes()
              .map(node -> node.vitals().placement())
              .filter(node -> node.largestGroupBytes() > Math.max(skewed, large))
              .map(node -> "group " + node.largestGroup())
              .distinct()
              .toList(),
          "far more data is in {} than in the others; a prefix rule or hash tag may put too many"
              + " keys into one slot");
    }
  }
}
