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
 * Divides {@code maxmemory} among the nodes according to need. The limit applies to all replicas
 * together, so a node may use whatever the groups on other nodes leave free. A node measures its
 * own groups, and learns the other groups' sizes from their leaders. All sizes refer to one
 * replica. Thread-safe.
 */
@NullMarked
public final class GroupSizes {
  /** The size of a group in bytes, as measured by its leader in this term. */
  public record Size(int group, long bytes, long term) {
    public Size {
      if (bytes < 0 || bytes > 1L << 46) {
        throw new IllegalArgumentException("a group of " + bytes + " bytes");
      }
    }
  }

  /**
   * The size that a replica on this node has measured.
   *
   * @param leaderTerm the replica's term if it leads and has applied an entry of that term;
   *     otherwise 0
   * @param isRecent whether the replica is recent enough that no other group counts any of its keys
   */
  public record Measurement(long bytes, long leaderTerm, boolean isRecent) {}

  /**
   * The body of {@code Frame.GROUP_SIZES}.
   *
   * @param sizes the sizes of the groups that the sender leads
   * @param relayed the sizes that the sender has recently received from other leaders
   * @param epoch the epoch of the sender's map
   */
  public record Announcement(List<Size> sizes, List<Size> relayed, long epoch) {}

  private static final long CHANGED_NANOS = 100_000_000;
  private static final long UNCHANGED_NANOS = 1_000_000_000;

  /**
   * A group's announced size is dropped at this age if slots may have moved since the announcement.
   * A live leader announces more often, so its size is never dropped. A group that receives a slot
   * waits longer than this before it counts the slot's bytes, so no slot is counted in two groups.
   */
  private static final long OUTDATED_NANOS = 1_500_000_000;

  /**
   * The term of a group's last announcement is forgotten after this long, because a recovered group
   * may continue in a lower term.
   */
  private static final long TERM_NANOS = 30 * UNCHANGED_NANOS;

  /** A size change of more than {@code maxmemory} divided by this is announced at the next tick. */
  private static final int URGENT_DIVISOR = 128;

  /**
   * The cluster may exceed {@code maxmemory} by {@code maxmemory} divided by this, to let a node
   * grow that has less than an even share. The excess makes the other nodes evict keys.
   */
  private static final int OVERDRAFT_DIVISOR = 20;

  /** A node of the meta group relays the sizes of all groups within this many announcements. */
  private static final int RELAY_ROUNDS = 8;

  private static final int RELAYED_MIN = 64;

  private static final long UNKNOWN = -1;

  private static final class Group {
    /** Whether this node has a replica of the group that has finished joining. */
    boolean isHosted;

    boolean isLed;
    long announced = UNKNOWN;

    /**
     * The term and map epoch of the leader that announced the size, and the time of the
     * announcement.
     */
    long term;

    long epoch;
    long receivedAt;

    long localBytes;
    long localBytesAtAnnouncement;

    /** The group's contribution to {@link GroupSizes#hostedBytes}. */
    long counted;
  }

  private final int node;
  private final TreeMap<Integer, Group> groups = new TreeMap<>();
  private int hostedGroups;
  private long replicas;
  private long remoteBytes;

  /**
   * The total size of the groups on this node. It is updated together with {@link #remoteBytes}, so
   * that a group that leaves the node is never counted in both.
   */
  private long hostedBytes;

  private boolean isMeasured;
  private boolean usesAnnouncements;
  private boolean relays;
  private int lastRelayed;
  private long announcedAt = Long.MIN_VALUE / 2;

  /**
   * The epoch of this node's cluster map. The next field is the newest epoch that any node is known
   * to have.
   */
  private long epoch;

  private long newestEpoch;
  private boolean areSlotsMoving;

  /**
   * Sizes are announced frequently until this time, because peers may learn of a new limit late.
   */
  private long eagerUntil = Long.MIN_VALUE;

  /** The time of the last tick. */
  private long now;

  GroupSizes(int node) {
    this.node = node;
  }

  synchronized void follow(ClusterMap map) {
    groups.keySet().removeIf(id -> map.group(id) == null);
    usesAnnouncements = map.version() >= ClusterVersion.GROUP_SIZES;
    relays = !Neighbors.isMesh(map) && Neighbors.holdsMeta(map, node);
    isMeasured = map.settings().number("maxmemory") > 0;
    eagerUntil = now + UNCHANGED_NANOS;
    hostedGroups = 0;
    replicas = 0;
    remoteBytes = 0;
    hostedBytes = 0;
    for (GroupInfo info : map.groups()) {
      if (info.id() != GroupInfo.META) {
        Group group = groups.computeIfAbsent(info.id(), id -> new Group());
        ReplicaInfo here = info.replicaOn(node);
        group.isHosted = here != null && here.role() != Role.JOINING;
        group.isLed &= here != null;
        hostedGroups += group.isHosted ? 1 : 0;
        replicas += replicaCount(info);
        remoteBytes += group.isHosted ? 0 : Math.max(0, group.announced);
        group.counted = group.isHosted && isMeasured ? group.counted : 0;
        hostedBytes += group.counted;
      }
    }
  }

  /** Called with every new map, to detect slot moves. */
  public synchronized void followSlots(ClusterMap map) {
    if (map.epoch() >= epoch) {
      epoch = map.epoch();
      newestEpoch = Math.max(newestEpoch, epoch);
      areSlotsMoving = !map.moves().isEmpty() || map.rules().change().isInProgress();
    }
  }

  /**
   * Drops outdated group sizes. Such a size may include slots that have since moved to another
   * group, which would then be counted twice.
   */
  public synchronized void tick(long time) {
    now = time;
    for (Group group : isMeasured ? groups.values() : List.<Group>of()) {
      if (group.announced != UNKNOWN
          && !isFresh(group)
          && (areSlotsMoving || group.epoch < newestEpoch)) {
        announce(group, UNKNOWN);
        hostedBytes -= group.counted;
        group.counted = 0;
      }
    }
  }

  private boolean isFresh(Group group) {
    return now - group.receivedAt < OUTDATED_NANOS;
  }

  /** The number of the group's replicas. A replica that is being moved counts once. */
  private static long replicaCount(GroupInfo group) {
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
    group.localBytes = measurement.bytes;
    group.isLed = measurement.leaderTerm > 0 && !isDeposed(group, measurement.leaderTerm);
    group.term = group.isLed ? measurement.leaderTerm : group.term;
    if (group.isHosted) {
      long counted = bytesToCount(group, measurement.isRecent);
      hostedBytes += counted - group.counted;
      group.counted = counted;
    }
  }

  /**
   * The bytes of a local replica that count against {@code maxmemory}. A lagging replica may still
   * have keys that have moved to another group. So a follower's size is capped at the size that its
   * leader announced. If the follower is up to date, its growth since the announcement is added to
   * the cap.
   */
  private long bytesToCount(Group group, boolean isRecent) {
    if (group.isLed || !usesAnnouncements) {
      return group.localBytes;
    } else if (group.announced == UNKNOWN) {
      return isRecent ? group.localBytes : 0;
    }
    long growth = isRecent ? Math.max(0, group.localBytes - group.localBytesAtAnnouncement) : 0;
    return Math.min(group.localBytes, group.announced + growth);
  }

  /**
   * Whether a term belongs to a deposed leader, whose size may include slots that its successor has
   * given up.
   */
  private boolean isDeposed(Group group, long term) {
    return term < group.term && now - group.receivedAt < TERM_NANOS;
  }

  /** The fraction of this node's data that exceeds its {@link #share}; 0 if none does. */
  synchronized double excess(long maxMemory, boolean evicts) {
    return MemoryLimit.excess(hostedBytes, share(maxMemory, evicts));
  }

  /** Records another node's announcement. */
  public synchronized void receive(Announcement announcement) {
    newestEpoch = Math.max(newestEpoch, announcement.epoch());
    announcement.sizes().forEach(size -> receive(size, announcement.epoch()));
    if (!relays) { // or two relays could keep repeating an old size to each other
      announcement.relayed().forEach(size -> receive(size, announcement.epoch()));
    }
  }

  private void receive(Size size, long sendersEpoch) {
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
    group.receivedAt = now;
    announce(group, bytes);
  }

  private void announce(Group group, long bytes) {
    remoteBytes += group.isHosted ? 0 : Math.max(0, bytes) - Math.max(0, group.announced);
    group.announced = bytes;
    group.localBytesAtAnnouncement = group.localBytes;
  }

  /**
   * How many bytes this node's groups may use; 0 if it has none.
   *
   * @param maxMemory the memory limit of the entire cluster
   */
  synchronized long share(long maxMemory, boolean evicts) {
    if (hostedGroups == 0) {
      return 0;
    }
    double limit = (double) maxMemory * groups.size() / replicas;
    double even = limit * hostedGroups / groups.size();
    if (!usesAnnouncements) {
      return (long) Math.ceil(even);
    }
    // When the cluster exceeds maxmemory, each node must free a part of the excess in proportion to
    // its data.
    double share =
        Math.max(limit - remoteBytes, limit * hostedBytes / Math.max(1, hostedBytes + remoteBytes));
    if (evicts) {
      // Let a node grow towards an even share. Otherwise the nodes that filled first would keep
      // their memory, however cold their keys become.
      share = Math.max(share, Math.min(even, limit - remoteBytes + limit / OVERDRAFT_DIVISOR));
    }
    return Math.max(1, (long) Math.ceil(share));
  }

  /** Returns the announcement to send to the neighbors now; null if none is due. */
  synchronized @Nullable Announcement next(long maxMemory) {
    if (!usesAnnouncements) {
      return null;
    }
    long change = 0;
    for (Group group : groups.values()) {
      change += group.isLed ? Math.abs(group.localBytes - group.announced) : 0;
    }
    long interval = change > 0 || relays || now < eagerUntil ? CHANGED_NANOS : UNCHANGED_NANOS;
    if (now - announcedAt < interval && change <= maxMemory / URGENT_DIVISOR) {
      return null;
    }
    announcedAt = now;
    List<Size> sizes = new ArrayList<>();
    groups.forEach((id, group) -> {
      if (group.isLed) {
        renew(group, group.localBytes, epoch);
        sizes.add(new Size(id, group.localBytes, group.term));
      }
    });
    List<Size> relayed = relays ? relayed() : List.of();
    return sizes.isEmpty() && relayed.isEmpty() ? null : new Announcement(sizes, relayed, epoch);
  }

  /**
   * The sizes to relay. Unless the cluster is a full mesh, only the meta group's nodes are
   * neighbors of every leader.
   */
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
