package io.pontoon.node.lane.capacity;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.GroupInfo.Role;
import io.pontoon.common.topology.Neighbors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Divides {@code maxmemory} by need. That limit is for all replicas together, so a node may use
 * what the groups that it does not host leave free. It measures its own groups, and their leaders
 * announce the sizes of the others. All sizes are those of one replica. Thread-safe.
 */
@NullMarked
public final class GroupSizes {
  /** The size of a group, in bytes. */
  public record Size(int group, long bytes) {
    public Size {
      if (bytes < 0 || bytes > 1L << 46) {
        throw new IllegalArgumentException("a group of " + bytes + " bytes");
      }
    }
  }

  /** Body of {@code Frame.GROUP_SIZES}. */
  public record Announcement(List<Size> sizes) {}

  private static final long CHANGED_NANOS = 100_000_000;
  private static final long UNCHANGED_NANOS = 1_000_000_000;

  /** A change of this part of the limit is announced at the next tick. */
  private static final int URGENT_DIVISOR = 128;

  /** A node below its even share may exceed the limit by this part, so that the others evict. */
  private static final int OVERDRAFT_DIVISOR = 20;

  /** How many sizes of other nodes' groups a node of the meta group adds to an announcement. */
  private static final int RELAYED = 64;

  private static final long UNKNOWN = -1;

  private static final class Group {
    /** Whether this node has a replica that is past joining. */
    boolean isHosted;

    boolean isLed;
    long announced = UNKNOWN;
    long local;
    long localWhenAnnounced;

    /** What it adds to {@link GroupSizes#used}. */
    long counted;
  }

  private final int node;
  private final TreeMap<Integer, Group> groups = new TreeMap<>();
  private int hosted;
  private long replicas;
  private long elsewhere;

  /** Changes together with {@link #elsewhere}, so that a group that leaves never counts twice. */
  private long used;

  private boolean areAnnounced;
  private boolean relays;
  private int lastRelayed;
  private long announcedAt = Long.MIN_VALUE / 2;

  GroupSizes(int node) {
    this.node = node;
  }

  synchronized void follow(ClusterMap map) {
    groups.keySet().removeIf(id -> map.group(id) == null);
    areAnnounced = map.version() >= ClusterVersion.GROUP_SIZES;
    relays = !Neighbors.isMesh(map) && Neighbors.holdsMeta(map, node);
    boolean isMeasured = map.settings().number("maxmemory") > 0;
    hosted = 0;
    replicas = 0;
    elsewhere = 0;
    used = 0;
    for (GroupInfo info : map.groups()) {
      if (info.id() != GroupInfo.META) {
        Group group = groups.computeIfAbsent(info.id(), id -> new Group());
        ReplicaInfo here = info.replicaOn(node);
        group.isHosted = here != null && here.role() != Role.JOINING;
        group.isLed &= here != null;
        hosted += group.isHosted ? 1 : 0;
        replicas += copies(info);
        elsewhere += group.isHosted ? 0 : Math.max(0, group.announced);
        group.counted = group.isHosted && isMeasured ? group.counted : 0;
        used += group.counted;
      }
    }
  }

  /** A replica that moves counts once. */
  private static long copies(GroupInfo group) {
    long moving = Math.min(count(group, Role.JOINING), count(group, Role.LEAVING));
    return Math.max(1, count(group, Role.VOTER) + moving);
  }

  private static long count(GroupInfo group, Role role) {
    return group.replicas().stream().filter(replica -> replica.role() == role).count();
  }

  /**
   * Records the size of this node's replica. A follower counts for no more than its leader has
   * announced and it has grown since: if it lags, it may still have keys that are counted in
   * another group.
   */
  public synchronized void measured(int id, long bytes, boolean leads) {
    Group group = groups.get(id);
    if (group == null) {
      return;
    }
    group.local = bytes;
    group.isLed = leads;
    if (group.isHosted) {
      long counted =
          leads || group.announced == UNKNOWN
              ? bytes
              : Math.min(bytes, group.announced + Math.max(0, bytes - group.localWhenAnnounced));
      used += counted - group.counted;
      group.counted = counted;
    }
  }

  /** The part of this node's data that is above its {@link #share}; 0 for none. */
  synchronized double excess(long whole, boolean evicts) {
    return MemoryLimit.excess(used, share(whole, evicts));
  }

  /** Takes another node's announcement. */
  public synchronized void told(Announcement announcement) {
    for (Size size : announcement.sizes()) {
      Group group = groups.get(size.group());
      if (group != null && !group.isLed) {
        announce(group, size.bytes());
      }
    }
  }

  private void announce(Group group, long bytes) {
    elsewhere += group.isHosted ? 0 : bytes - Math.max(0, group.announced);
    group.announced = bytes;
    group.localWhenAnnounced = group.local;
  }

  /**
   * How many bytes this node's groups may use; 0 if it has none.
   *
   * @param whole {@code maxmemory}
   */
  synchronized long share(long whole, boolean evicts) {
    if (hosted == 0) {
      return 0;
    }
    double limit = (double) whole * groups.size() / replicas;
    double even = limit * hosted / groups.size();
    if (!areAnnounced) {
      return (long) Math.ceil(even);
    }
    // Above the limit each node is responsible for its proportion of the excess.
    double share = Math.max(limit - elsewhere, limit * used / Math.max(1, used + elsewhere));
    if (evicts) {
      // Otherwise the keys that came first would keep their memory, however cold they become.
      share = Math.max(share, Math.min(even, limit - elsewhere + limit / OVERDRAFT_DIVISOR));
    }
    return Math.max(1, (long) Math.ceil(share));
  }

  /** What to send to the neighbors now; null if nothing is due. */
  synchronized @Nullable Announcement next(long whole, long now) {
    if (!areAnnounced) {
      return null;
    }
    long change = 0;
    for (Group group : groups.values()) {
      change += group.isLed ? Math.abs(group.local - group.announced) : 0;
    }
    long interval = change > 0 || relays ? CHANGED_NANOS : UNCHANGED_NANOS;
    if (now - announcedAt < interval && change <= whole / URGENT_DIVISOR) {
      return null;
    }
    announcedAt = now;
    List<Size> sizes = new ArrayList<>();
    groups.forEach(
        (id, group) -> {
          if (group.isLed) {
            announce(group, group.local);
            sizes.add(new Size(id, group.local));
          }
        });
    if (relays) {
      addRelayed(sizes);
    }
    return sizes.isEmpty() ? null : new Announcement(sizes);
  }

  /** In a cluster that is no mesh, only the meta group's nodes are neighbors of every leader. */
  private void addRelayed(List<Size> sizes) {
    for (int left = Math.min(RELAYED, groups.size()); left > 0; left--) {
      Map.Entry<Integer, Group> next = groups.higherEntry(lastRelayed);
      next = next != null ? next : groups.firstEntry();
      lastRelayed = next.getKey();
      if (!next.getValue().isLed && next.getValue().announced != UNKNOWN) {
        sizes.add(new Size(next.getKey(), next.getValue().announced));
      }
    }
  }
}
