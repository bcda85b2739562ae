package io.pontoon.node.lane.capacity;

import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.command.GrowthRoom;
import io.pontoon.node.lane.capacity.GrowthGrants.Ask;
import io.pontoon.node.replica.LogSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The room of this node and of its peers for writes that add more than their own size. Each group
 * has a share of every replica's node. A leader claims anything beyond that at those nodes one by
 * one, in the order of their IDs, so that two claims never wait for each other.
 *
 * <p>Each heartbeat repeats all claims and grants, so a lost one needs no retry. Thread-safe.
 */
@NullMarked
public final class GrowthClaims {
  /** A claim ends if its group has not asked for it for this long, as when its client has left. */
  private static final long IDLE_NANOS = 1_000_000_000;

  /** A claim that is in use ends after this time even if its entry is never applied. */
  private static final long IN_USE_NANOS = 30_000_000_000L;

  /** A released claim is repeated this long, so that its nodes learn how much it has added. */
  private static final long RELEASED_NANOS = 200_000_000;

  /**
   * The part of a heartbeat that is about room.
   *
   * @param asks the sender's claims on the receiver's room
   * @param granted the receiver's claims that the sender has granted
   * @param isContended whether claims wait for the sender's room
   */
  public record Report(
      boolean isBounded, GrowthRoom room, List<Ask> asks, List<Ask> granted, boolean isContended) {
    /** It takes no bytes in a heartbeat, and is what the heartbeat of an older build reads as. */
    @WhenAbsent
    public static final Report NONE =
        new Report(false, new GrowthRoom(0, 0, 0), List.of(), List.of(), false);
  }

  private final class Claim implements LogSpace.Claim {
    Ask ask;
    final int[] nodes;

    /** How many of the nodes have granted it. */
    int granted;

    long endsAt;

    Claim(Ask ask, int[] nodes) {
      this.ask = ask;
      this.nodes = nodes;
      this.endsAt = clock.getAsLong() + IDLE_NANOS;
    }

    @Override
    public long bytes() {
      return ask.bytes();
    }

    @Override
    public State poll() {
      synchronized (GrowthClaims.this) {
        advance();
        if (!claims.contains(this)) {
          return State.ENDED;
        } else if (granted == nodes.length) {
          return State.GRANTED;
        }
        endsAt = clock.getAsLong() + IDLE_NANOS;
        return State.WAITING;
      }
    }

    @Override
    public void use() {
      synchronized (GrowthClaims.this) {
        endsAt = clock.getAsLong() + IN_USE_NANOS;
      }
    }

    @Override
    public void idle() {
      synchronized (GrowthClaims.this) {
        endsAt = clock.getAsLong() + IDLE_NANOS;
      }
    }

    @Override
    public boolean isContended() {
      return grants.isContended()
          || Arrays.stream(nodes)
              .anyMatch(node -> reports.getOrDefault(node, Report.NONE).isContended);
    }

    @Override
    public void release(long added) {
      synchronized (GrowthClaims.this) {
        ask = new Ask(ask.id(), Math.min(added, ask.bytes()));
        endsAt = clock.getAsLong() + (granted == nodes.length ? RELEASED_NANOS : 0);
        hasNews = true;
      }
    }
  }

  private final int self;
  private final DiskSpace disk;
  private final LongSupplier memoryRoom;
  private final LongSupplier clock;
  private final Map<Integer, Report> reports = new ConcurrentHashMap<>();
  private final GrowthGrants grants = new GrowthGrants();
  private final List<Claim> claims = new ArrayList<>();
  private volatile int groups = 1;
  private long lastId;
  private boolean hasNews;

  /** {@code clock} gives monotonic nanoseconds. */
  public GrowthClaims(int self, DiskSpace disk, LongSupplier memoryRoom, LongSupplier clock) {
    this.self = self;
    this.disk = disk;
    this.memoryRoom = memoryRoom;
    this.clock = clock;
  }

  /** Sets the number of data groups that have a replica on this node. */
  public void groups(int count) {
    groups = Math.max(1, count);
  }

  /**
   * A full disk bounds its groups too. It accepts their scripts, which may delete, and it applies
   * what it has missed as soon as it has a little space.
   */
  private GrowthRoom own() {
    long forDisk = disk.room();
    long forMemory = memoryRoom.getAsLong();
    long whole = Math.min(forDisk, forMemory);
    long share = Math.max(0, whole - grants.grantedBytes()) / groups;
    return new GrowthRoom(forDisk, forMemory, whole == Long.MAX_VALUE ? whole : share);
  }

  /** The room that all live replicas of a group have. */
  public GrowthRoom room(GroupInfo group) {
    GrowthRoom room = own();
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      Report report = reports.get(replica.node());
      room = report == null ? room : room.min(report.room);
    }
    return room;
  }

  /** Begins to claim so many bytes at the nodes of a group's replicas. */
  public synchronized LogSpace.Claim claim(GroupInfo group, long bytes) {
    int[] nodes =
        group.replicas().stream().mapToInt(GroupInfo.ReplicaInfo::node).sorted().toArray();
    Claim claim = new Claim(new Ask(++lastId, bytes), nodes);
    claims.add(claim);
    hasNews = true;
    return claim;
  }

  private void advance() {
    long now = clock.getAsLong();
    hasNews |= claims.removeIf(claim -> claim.endsAt <= now);
    // The first pass brings claims to this node, and the second takes them past it.
    claims.forEach(this::advance);
    grants.asked(self, asksTo(self), now);
    hasNews |= grants.grant(own().whole(), now);
    claims.forEach(this::advance);
  }

  private void advance(Claim claim) {
    while (claim.granted < claim.nodes.length && grants(claim.nodes[claim.granted], claim.ask)) {
      claim.granted++;
      claim.endsAt = clock.getAsLong() + IDLE_NANOS;
      hasNews = true;
    }
  }

  private boolean grants(int node, Ask ask) {
    if (node == self) {
      return grants.grantedTo(self).contains(ask);
    }
    Report report = reports.get(node);
    return report == null || report.granted.contains(ask);
  }

  private List<Ask> asksTo(int node) {
    List<Ask> asks = new ArrayList<>();
    for (Claim claim : claims) {
      int place = Arrays.binarySearch(claim.nodes, node);
      if (place >= 0 && place <= claim.granted) {
        asks.add(claim.ask);
      }
    }
    return asks;
  }

  /** Grants and ends claims, and returns whether peers should get a heartbeat at once. */
  public synchronized boolean tick() {
    advance();
    boolean hadNews = hasNews;
    hasNews = false;
    return hadNews;
  }

  /** What the next heartbeat to a node carries. */
  public synchronized Report reportTo(int node) {
    GrowthRoom room = own();
    List<Ask> asks = asksTo(node);
    return room.whole() == Long.MAX_VALUE
        ? new Report(false, Report.NONE.room, asks, List.of(), false)
        : new Report(true, room, asks, grants.grantedTo(node), grants.isContended());
  }

  /** Takes a node's report, which is {@link Report#NONE} if the node is unreachable. */
  public synchronized void told(int node, Report report) {
    if (!report.isBounded) {
      reports.remove(node);
    } else {
      reports.put(node, report);
    }
    grants.asked(node, report.asks, clock.getAsLong());
  }
}
