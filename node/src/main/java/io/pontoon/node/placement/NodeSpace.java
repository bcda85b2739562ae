package io.pontoon.node.placement;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.GroupInfo.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The memory and disk that each node will need when all moves in flight have finished, and what
 * else fits there. Nodes and groups are numbered as in {@link ClusterLayout}. A replica that leaves
 * a node frees nothing until it is gone, because it may have to stay.
 */
@NullMarked
final class NodeSpace {
  /** Placement fills this share of {@code memory.max}; the rest is headroom for writes. */
  static final double FILL_MAX = 0.85;

  /**
   * Above this fraction of {@code memory.max}, moves for balancing are restricted. The receiving
   * node must then stay emptier than the node that gives the replica away.
   */
  private static final double BALANCING_FILL_MAX = 0.7;

  /**
   * The fraction of {@code memory.max} that placement accepts on a node that evicts keys, because
   * such a node hovers around its limit.
   */
  private static final double EVICTING_FILL_MAX = 1.05;

  /** Above this fraction of {@code memory.max}, a node accepts no more data for new replicas. */
  private static final double REFUSING_FILL = 1.1;

  /**
   * The cap on the disk space that stays free for the WAL, which is otherwise a tenth of the disk.
   */
  private static final long DISK_RESERVE_MAX = 1L << 30;

  /** The fill ratio at which a node that evicts keys counts as full. */
  private static final double FULL = 0.97;

  /**
   * The fraction of {@code memory.max} that a node may reach while it holds a migrating slot twice,
   * in the old group and in the new one.
   */
  private static final double COPY_FILL_MAX = 1.2;

  private static final long UNKNOWN = -1;

  private final ClusterLayout layout;
  private final @Nullable LoadReport[] reports;
  private final boolean[] awaited;

  /** The size of each group's largest replica. */
  private final long[] sizes;

  /** The bytes that are still to arrive at each node. */
  private final long[] incoming;

  /** The size of the largest group on each node, whose next snapshot needs disk space. */
  private final long[] largest;

  /** The reported size of each replica, by {@link #key}. */
  private final Map<Long, Long> held = new TreeMap<>();

  private final Map<Integer, List<Integer>> sizeQuantiles = new TreeMap<>();

  /**
   * The sizes of the large slots that leaders have reported, by slot. The next field has their sum
   * by group.
   */
  private final Map<Integer, Long> largeSlots = new TreeMap<>();

  private final Map<Integer, Long> inLargeSlots = new TreeMap<>();

  NodeSpace(ClusterLayout layout, Load load) {
    this.layout = layout;
    int nodes = layout.nodeIds.length;
    reports = new LoadReport[nodes];
    awaited = new boolean[nodes];
    incoming = new long[nodes];
    largest = new long[nodes];
    sizes = new long[layout.groups.size()];
    Arrays.fill(sizes, UNKNOWN);
    for (int node = 0; node < nodes; node++) {
      LoadReport report = layout.isAlive(node) ? load.report(layout.nodeIds[node]) : null;
      reports[node] = report;
      awaited[node] = report == null && load.awaitsReport(layout.nodeIds[node]);
      if (report != null) {
        readGroups(node, report);
      }
    }
    for (int g = 0; g < sizes.length; g++) {
      measure(g, load.bytes(layout.groupId(g)));
    }
  }

  private void readGroups(int node, LoadReport report) {
    for (LoadReport.Group group : report.groups()) {
      int g = layout.group(group.id());
      if (g >= 0) {
        held.put(key(g, node), group.bytes());
        group.largeSlots().forEach(slot -> largeSlots.merge(slot.slot(), slot.bytes(), Math::max));
        inLargeSlots.merge(
            g, group.largeSlots().stream().mapToLong(LoadReport.SlotSize::bytes).sum(), Math::max);
        if (!group.sizeQuantiles().isEmpty()) {
          sizeQuantiles.put(g, group.sizeQuantiles());
        }
      }
    }
  }

  private static long key(int g, int node) {
    return (long) g << 32 | node;
  }

  /**
   * Records a group's size. It counts as known only once a voter's node has reported, because a
   * joining replica may be empty.
   */
  private void measure(int g, long bytes) {
    for (ReplicaInfo replica : layout.groups.get(g).replicas()) {
      int node = layout.node(replica.node());
      if (node >= 0 && reports[node] != null && replica.role() != Role.JOINING) {
        sizes[g] = bytes;
      }
    }
    for (int node : layout.holders[g]) {
      incoming[node] += missing(g, node);
      largest[node] = Math.max(largest[node], sizes[g]);
    }
  }

  private long missing(int g, int node) {
    return Math.max(0, sizes[g] - held.getOrDefault(key(g, node), 0L));
  }

  /** A group's size; 0 if it is not known. */
  long size(int g) {
    return Math.max(0, sizes[g]);
  }

  boolean isLarge(int slot) {
    return largeSlots.containsKey(slot);
  }

  /**
   * The size of one of a group's {@code owned} slots: as reported, or the average of the others.
   */
  long slotBytes(int g, int slot, int owned) {
    Long large = largeSlots.get(slot);
    return large != null
        ? large
        : Math.max(0, size(g) - inLargeSlots.getOrDefault(g, 0L)) / Math.max(1, owned);
  }

  /** How a large group's data is distributed over its slots; empty if that was not reported. */
  List<Integer> sizeQuantiles(int g) {
    return sizeQuantiles.getOrDefault(g, List.of());
  }

  /** The report of a node that is alive; null if it has sent none recently. */
  @Nullable LoadReport report(int node) {
    return reports[node];
  }

  /** Whether a node's first report is about to arrive, so that a decision should wait for it. */
  boolean isAwaited(int node) {
    return awaited[node];
  }

  boolean isFitToLead(int node) {
    LoadReport report = reports[node];
    return report == null || !report.unfitToLead();
  }

  /**
   * Whether a replica that has to be placed fits on a node. The node may be filled beyond the usual
   * limit, up to the fill ratio of the group's emptiest current node. Otherwise a full node could
   * not be replaced by a node of equal size.
   */
  boolean fitsReplica(int g, int node) {
    return sizes[g] != UNKNOWN
        && fitsGroup(g, node, Math.clamp(leastFill(g), usual(node), most(node)));
  }

  /** The lowest memory fill ratio among the nodes that have a replica of the group. */
  private double leastFill(int g) {
    double emptiest = Double.MAX_VALUE;
    for (int holder : layout.holders[g]) {
      if (reports[holder] != null) {
        emptiest = Math.min(emptiest, fill(holder, 0));
      }
    }
    return emptiest;
  }

  /** Whether a replica that only moves to even out the counts fits on a node. */
  boolean fitsForBalance(int g, int from, int to) {
    return sizes[g] != UNKNOWN
        && fitsGroup(g, to, Math.clamp(fill(from, 0), BALANCING_FILL_MAX, usual(to)));
  }

  private boolean fitsGroup(int g, int node, double limit) {
    return fits(node, sizes[g], layout.groupId(g) == GroupInfo.META ? Double.MAX_VALUE : limit);
  }

  /**
   * Whether a node has room for {@code bytes} of keys from group {@code g}. A node that evicts may
   * make room by eviction, but only if all nodes of {@code g} are full too.
   */
  boolean fitsKeys(int g, int node, long bytes) {
    return fits(
        node, bytes, evicts(node) && leastFill(g) >= FULL ? EVICTING_FILL_MAX : usual(node));
  }

  /**
   * Whether a node has room for {@code bytes} of keys of a new group that takes its slots from all
   * other groups.
   */
  boolean fitsKeys(int node, long bytes) {
    return fits(
        node, bytes, evicts(node) && fill(node, 0) >= FULL ? EVICTING_FILL_MAX : usual(node));
  }

  /** Whether a node has room for a second copy of a slot, while that moves between its groups. */
  boolean fitsCopy(int node, long bytes) {
    return fits(node, bytes, COPY_FILL_MAX);
  }

  private boolean fits(int node, long bytes, double limit) {
    if (reports[node] == null) {
      return awaited[node];
    }
    return fill(node, bytes) <= limit && hasDisk(node, bytes);
  }

  /** Whether a joining replica has not arrived, and its node has no memory left for it. */
  boolean cannotArrive(int g, int node) {
    return missing(g, node) > 0
        && fill(node, 0) > (missing(g, node) > size(g) / 2 ? most(node) : REFUSING_FILL);
  }

  private boolean evicts(int node) {
    LoadReport report = reports[node];
    return report != null && report.evicts();
  }

  private double usual(int node) {
    return evicts(node) ? 1 : FILL_MAX;
  }

  private double most(int node) {
    return evicts(node) ? EVICTING_FILL_MAX : 1;
  }

  /**
   * The share of its memory that a node will use with {@code bytes} more bytes; 0 without a limit.
   */
  private double fill(int node, long bytes) {
    LoadReport report = reports[node];
    return report == null || report.memoryMax() == 0
        ? 0
        : (double) (report.memoryUsed() + incoming[node] + bytes) / report.memoryMax();
  }

  private boolean hasDisk(int node, long bytes) {
    LoadReport report = reports[node];
    return report == null
        || report.diskTotal() == 0
        || report.diskFree() >= diskNeeded(node, report, bytes);
  }

  /**
   * The disk space needed for new data, which is on disk twice: as a snapshot, and as the log that
   * grows until the next one.
   */
  private long diskNeeded(int node, LoadReport report, long bytes) {
    return 2 * (incoming[node] + bytes)
        + coldReserve(report.tiering(), incoming[node] + bytes)
        + Math.max(largest[node], bytes)
        + Math.min(report.diskTotal() / 10, DISK_RESERVE_MAX);
  }

  /**
   * The space by which a node's cold files can grow if all new data goes cold. They take up to
   * twice their values, because a file is collected only when half of it is garbage.
   */
  private static long coldReserve(NodeTiering tiering, long newBytes) {
    return tiering.isOn()
        ? Math.max(0, 2 * tiering.coldBytes() - tiering.diskBytes()) + 2 * newBytes
        : 0;
  }

  /** Counts a replica that this plan moves; -1 stands for no node. */
  void move(int g, int from, int to) {
    if (from >= 0) {
      incoming[from] -= missing(g, from);
    }
    incoming[to] += size(g);
    largest[to] = Math.max(largest[to], sizes[g]);
  }

  /** Counts keys that are migrating to a node. */
  void add(int node, long bytes) {
    incoming[node] += bytes;
  }

  /** Why a group's replica does not fit on a node. */
  String whyNoReplica(int g, int node) {
    return sizes[g] == UNKNOWN
        ? "no node has reported the group's size"
        : whyNot(node, layout.holds(g, node) ? 0 : sizes[g]);
  }

  /** Explains why {@code bytes} more bytes do not fit on a node, and names the remedy. */
  String whyNot(int node, long bytes) {
    LoadReport report = reports[node];
    String name = "node " + layout.nodeIds[node];
    if (report == null) {
      return name + " does not report its memory and disk; check its log";
    }
    if (!hasDisk(node, bytes)) {
      return name
          + " has "
          + (report.diskFree() >> 20)
          + " MiB of free disk space and would need "
          + Math.ceilDiv(diskNeeded(node, report, bytes), 1 << 20)
          + " MiB; add a node or enlarge the disk";
    }
    return name
        + " would use "
        + (long) Math.ceil(100 * fill(node, bytes))
        + (report.tiering().isOn()
            ? "% of its capacity; add a node, or raise tiering.data-max and memory.max"
            : "% of its memory.max; add a node or raise memory.max");
  }

  /**
   * Returns whichever of two nodes uses the smaller share of its memory. An argument of -1 means no
   * node.
   */
  int emptier(int one, int other) {
    return one < 0 || fill(other, 0) < fill(one, 0) ? other : one;
  }
}
