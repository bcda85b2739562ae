package io.pontoon.common.protocol;

import io.pontoon.common.codec.WhenAbsent;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A node's raw measurements, from which routers judge the cluster's health.
 *
 * @param version of the node's program
 * @param archiveGaps that have appeared in the last hour
 * @param certificateExpiry Unix seconds at which the first certificate expires; 0 without TLS
 * @param routersLost whether gossip has shown a live router in the last day, and shows none now
 * @param lastBackup Unix seconds of the newest backup that any router has reported; 0 for none
 * @param routers the recent reports that routers have sent to this node
 */
@NullMarked
public record NodeVitals(
    String version,
    Memory memory,
    Disk disk,
    Raft raft,
    Placement placement,
    long archiveGaps,
    long certificateExpiry,
    boolean routersLost,
    long lastBackup,
    List<RouterVitals> routers,
    Links links) {
  /** The value for a node of an earlier release, which reports none of this. */
  @WhenAbsent
  public static final NodeVitals NONE =
      new NodeVitals(
          "",
          Memory.NONE,
          new Disk(0, 0, 0, false, new Syncs(0, 0, 0, 0), 0),
          new Raft(0, 0, 0, 0, 0, 0, 0, false, 0),
          new Placement(0, List.of(), 0, 0),
          0,
          0,
          false,
          0,
          List.of(),
          Links.NONE);

  /**
   * The node's knowledge of links.
   *
   * @param heard the peers whose heartbeats it receives
   * @param faults those that it has found, and those that others have reported to it
   */
  public record Links(List<Integer> heard, List<LinkReport> faults) {
    @WhenAbsent public static final Links NONE = new Links(List.of(), List.of());

    public Links {
      heard = List.copyOf(heard);
      faults = List.copyOf(faults);
    }
  }

  /**
   * The state of the limit in {@link NodeData#maxBytes}.
   *
   * @param full whether the node rejects writes to the groups that it leads
   * @param evictsAnyKey whether it evicts keys at its limit, and so still accepts writes
   * @param shared whether the limit is its share of {@code maxmemory} instead of {@code memory.max}
   * @param machineFull whether it rejects those writes because its machine or container is full
   * @param suspendedIndexes the search indexes that its lanes have freed for lack of memory
   * @param ownMax its limit without {@code maxmemory}; 0 if it has none
   */
  public record Memory(
      boolean full,
      boolean evictsAnyKey,
      boolean shared,
      boolean machineFull,
      int suspendedIndexes,
      long ownMax) {
    @WhenAbsent public static final Memory NONE = new Memory(false, false, false, false, 0, 0);
  }

  /**
   * The file system of the data directory.
   *
   * @param sizeBytes 0 if it has no known size
   * @param shrinkPerHour the loss of free bytes, measured over the last half hour; 0 during the
   *     node's first half hour
   * @param full whether the node accepts no commands into its log
   * @param coldWaitPercent the share of the last five minutes that the lanes with keys have waited
   *     for cold values, on average
   */
  public record Disk(
      long freeBytes,
      long sizeBytes,
      long shrinkPerHour,
      boolean full,
      Syncs syncs,
      int coldWaitPercent) {}

  /**
   * The WAL's syncs in the last {@link RouterVitals#WINDOW_SECONDS}.
   *
   * @param latestMillis the shortest duration among the last few syncs, or the age of one that
   *     hangs
   */
  public record Syncs(long count, long slow, long verySlow, int latestMillis) {
    public static final int SLOW_MILLIS = 100;
    public static final int VERY_SLOW_MILLIS = 500;
  }

  /**
   * The node's replicas.
   *
   * @param peers the nodes with which it shares groups
   * @param leaderless replicas that know no leader
   * @param critical the groups led by the node that have lost a voter, and would stop if they lost
   *     another
   * @param elections the elections started recently, except those that a restart may have caused
   * @param lagMillis the largest lag of a reachable voter in the groups that it leads
   * @param slowClock whether its clock is too slow for leases
   * @param checksumMismatches found in the last hour
   */
  public record Raft(
      int peers,
      int peersHeard,
      int leaderless,
      int critical,
      long elections,
      long lagMillis,
      int quarantined,
      boolean slowClock,
      long checksumMismatches) {}

  /**
   * The node's measurements about the placement of replicas and slots. Only the leader of the meta
   * group knows {@code blocked} and {@code hotSlots}.
   *
   * @param blocked replicas and slots that have to move and fit on no node
   * @param hotSlots the slots that take more than half of a lane's time
   * @param largestGroup among the data groups that have a replica on this node
   */
  public record Placement(
      int blocked, List<Integer> hotSlots, int largestGroup, long largestGroupBytes) {
    public Placement {
      hotSlots = List.copyOf(hotSlots);
    }
  }

  public NodeVitals {
    routers = List.copyOf(routers);
  }

  public boolean isKnown() {
    return !version.isEmpty();
  }
}
