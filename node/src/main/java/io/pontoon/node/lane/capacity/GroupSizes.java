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
  /** The size of a group in bytes, as its leader of this term has measured it. */
  public record Size(int group, long bytes, long term) {
    public Size {
      if (bytes < 0 || bytes > 1L << 46) {
        throw new IllegalArgumentException("a group of " + bytes + " bytes");
      }
    }
  }

  /**
   * What a replica of this node measures.
   *
   * @param leaderTerm its term if it leads and has applied an entry of that term; otherwise 0
   * @param isRecent whether it is so up to date that no other group counts any of its keys
   */
  public record Measurement(long bytes, long leaderTerm, boolean isRecent) {}

  /**
   * Body of {@code Frame.GROUP_SIZES}.
   *
   * @param sizes of the groups that the sender leads
   * @param relayed what it has heard lately from other leaders
   * @param epoch of the sender's map
   */
  public record Announcement(List<Size> sizes, List<Size> relayed, long epoch) {}

  private static final long CHANGED_NANOS = 100_000_000;
  private static final long UNCHANGED_NANOS = 1_000_000_000;

  /**
   * A size is dropped if it is this old and slots may have moved since. That is longer than a live
   * leader is silent, and shorter than a slot's new group waits before it counts the slot.
   */
  private static final long OUTDATED_NANOS = 1_500_000_000;

  /** A term is forgotten after this long, because a recovered group may continue in a lower one. */
  private static final long TERM_NANOS = 30 * UNCHANGED_NANOS;

  /** A change of this part of the limit is announced at the next tick. */
  private static final int URGENT_DIVISOR = 128;

  /** A node below its even share may exceed the limit by this part, so that the others evict. */
  private static final int OVERDRAFT_DIVISOR = 20;

  /** A node of the meta group relays the sizes of all groups within this many announcements. */
  private static final int RELAY_ROUNDS = 8;

  private static final int RELAYED_MIN = 64;

  private static final long UNKNOWN = -1;

  private static final class Group {
    /** Whether this node has a replica that is past joining. */
    boolean isHosted;

    boolean isLed;
    long announced = UNKNOWN;

    /** The term and the map epoch of the leader that has announced it, and when that was. */
    long term;

    long epoch;
    long heardAt;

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

  private boolean isMeasured;
  private boolean areAnnounced;
  private boolean relays;
  private int lastRelayed;
  private long announcedAt = Long.MIN_VALUE / 2;

  /** The epoch of this node's map, and the newest that any node is known to have. */
  private long epoch;

  private long newestEpoch;
  private boolean areSlotsMoving;

  /** Until then sizes are announced often, because peers may get a new limit later. */
  private long eagerUntil = Long.MIN_VALUE;

  /** The time of the last tick. */
  private long now;

  GroupSizes(int node) {
    this.node = node;
  }

  synchronized void follow(ClusterMap map) {
    groups.keySet().removeIf(id -> map.group(id) == null);
    areAnnounced = map.version() >= ClusterVersion.GROUP_SIZES;
    relays = !Neighbors.isMesh(map) && Neighbors.holdsMeta(map, node);
    isMeasured = map.settings().number("maxmemory") > 0;
    eagerUntil = now + UNCHANGED_NANOS;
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

  /** Called with every map, since any of them may show that slots move. */
  public synchronized void followSlots(ClusterMap map) {
    if (map.epoch() >= epoch) {
      epoch = map.epoch();
      newestEpoch = Math.max(newestEpoch, epoch);
      areSlotsMoving = !map.moves().isEmpty() || map.rules().change().isInProgress();
    }
  }

  /** Drops the sizes that may include slots which another group counts by now. */
  public synchronized void tick(long time) {
    now = time;
    for (Group group : isMeasured ? groups.values() : List.<Group>of()) {
      if (group.announced != UNKNOWN
          && !isFresh(group)
          && (areSlotsMoving || group.epoch < newestEpoch)) {
        announce(group, UNKNOWN);
        used -= group.counted;
        group.counted = 0;
      }
    }
  }

  private boolean isFresh(Group group) {
    return now - group.heardAt < OUTDATED_NANOS;
  }

  /** A replica that moves counts once. */
  private static long copies(GroupInfo group) {
    long moving = Math.min(count(group, Role.JOINING), count(group, Role.LEAVING));
    return Math.max(1, count(group, Role.VOTER) + moving);
  }

  private static long count(GroupInfo group, Role role) {
    return group.replicas().stream().filter(replica -> replica.role() == role).count();
  }

  /** Records the size of this node's replica. */
  public synchronized void measured(int id, Measurement measurement) {
    Group group = groups.get(id);
    if (group == null) {
      return;
    }
    group.local = measurement.bytes;
    group.isLed = measurement.leaderTerm > 0 && !isDeposed(group, measurement.leaderTerm);
    group.term = group.isLed ? measurement.leaderTerm : group.term;
    if (group.isHosted) {
      long counted = countable(group, measurement.isRecent);
      used += counted - group.counted;
      group.counted = counted;
    }
  }

  /**
   * A replica that lags may still have keys that are counted in another group. So it counts for no
   * more than its leader has announced, and only a recent one adds what it has grown since.
   */
  private long countable(Group group, boolean isRecent) {
    if (group.isLed || !areAnnounced) {
      return group.local;
    } else if (group.announced == UNKNOWN) {
      return isRecent ? group.local : 0;
    }
    long growth = isRecent ? Math.max(0, group.local - group.localWhenAnnounced) : 0;
    return Math.min(group.local, group.announced + growth);
  }

  /** A deposed leader's size may include slots that its successor has given up. */
  private boolean isDeposed(Group group, long term) {
    return term < group.term && now - group.heardAt < TERM_NANOS;
  }

  /** The part of this node's data that is above its {@link #share}; 0 for none. */
  synchronized double excess(long whole, boolean evicts) {
    return MemoryLimit.excess(used, share(whole, evicts));
  }

  /** Takes another node's announcement. */
  public synchronized void told(Announcement announcement) {
    newestEpoch = Math.max(newestEpoch, announcement.epoch());
    announcement.sizes().forEach(size -> told(size, announcement.epoch()));
    if (!relays) { // two relaying nodes would keep an old size alive for each other
      announcement.relayed().forEach(size -> told(size, announcement.epoch()));
    }
  }

  private void told(Size size, long sendersEpoch) {
    Group group = groups.get(size.group());
    if (group != null
        && !isDeposed(group, size.term())
        && (!group.isLed || size.term() > group.term)) {
      group.isLed = false;
      group.term = size.term();
      renew(group, size.bytes(), sendersEpoch);
    }
  }

  private void renew(Group group, long bytes, long sendersEpoch) {
    group.epoch = sendersEpoch;
    group.heardAt = now;
    announce(group, bytes);
  }

  private void announce(Group group, long bytes) {
    elsewhere += group.isHosted ? 0 : Math.max(0, bytes) - Math.max(0, group.announced);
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
  synchronized @Nullable Announcement next(long whole) {
    if (!areAnnounced) {
      return null;
    }
    long change = 0;
    for (Group group : groups.values()) {
      change += group.isLed ? Math.abs(group.local - group.announced) : 0;
    }
    long interval = change > 0 || relays || now < eagerUntil ? CHANGED_NANOS : UNCHANGED_NANOS;
    if (now - announcedAt < interval && change <= whole / URGENT_DIVISOR) {
      return null;
    }
    announcedAt = now;
    List<Size> sizes = new ArrayList<>();
    groups.forEach(
        (id, group) -> {
          if (group.isLed) {
            renew(group, group.local, epoch);
            sizes.add(new Size(id, group.local, group.term));
          }
        });
    List<Size> relayed = relays ? relayed() : List.of();
    return sizes.isEmpty() && relayed.isEmpty() ? null : new Announcement(sizes, relayed, epoch);
  }

  /** In a cluster that is no mesh, only the meta group's nodes are neighbors of every leader. */
  private List<Size> relayed() {
    List<Size> sizes = new ArrayList<>();
    int count = Math.max(RELAYED_MIN, Math.ceilDiv(groups.size(), RELAY_ROUNDS));
    for (int left = Math.min(count, groups.size()); left > 0; left--) {
      Map.Entry<Integer, Group> next = groups.higherEntry(lastRelayed);
      next = next != null ? next : groups.firstEntry();
      lastRelayed = next.getKey();
      Group group = next.getValue();
      if (!group.isLed && group.announced != UNKNOWN && isFresh(group)) {
        sizes.add(new Size(next.getKey(), group.announced, group.term));
      }
    }
    return sizes;
  }
}
