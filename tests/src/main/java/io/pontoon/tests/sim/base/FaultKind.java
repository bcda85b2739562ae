package io.pontoon.tests.sim.base;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What can go wrong. The name on the command line is the constant's, in small letters with dashes.
 */
public enum FaultKind {
  /** Frames between replicas get lost, though their connection stands. */
  LOSS,
  /** They come twice. */
  DUPLICATION,
  /** They overtake each other. */
  DISORDER,
  /** They come seconds late, even by way of a newer connection. */
  DELAY,
  /** Frames of clients' commands and of their answers get lost. */
  COMMAND_LOSS,
  /** The answers come twice. */
  REPLY_DUPLICATION,
  /**
   * From then on one link of a router after the other, or some frames of clients' commands and
   * replies, take up to 150 ms. That is no stall, so it must not affect order, but it widens every
   * race between groups.
   */
  LAG,
  /** A node's buffers are full for moments, in which its leaders refuse batches as busy. */
  FULL_BUFFERS,
  /** A connection breaks. */
  RESET,
  /** A connection takes nothing for a while. */
  CLOG,
  /** The processes fall into two parts that do not hear each other. */
  PARTITION,
  /** A process is heard by nobody, or hears nobody. */
  ONE_WAY,
  /** Some pairs do not hear each other, in one direction or both. */
  PARTIAL,
  /** A process is killed; its machine, and what it wrote, lives on. */
  KILL,
  /** A machine loses power, and what it had not synced, or some sectors of it. */
  POWER_CUT,
  /** A machine loses power in the middle of something that its disk does. */
  POWER_CUT_AT_DISK,
  /** Several machines lose power at once. */
  BLACKOUT,
  /** A node is stopped in order and started again. */
  RESTART,
  /** A router is killed. */
  ROUTER_KILL,
  /** A disk has no room left. */
  DISK_FULL,
  /** A sync fails. */
  FSYNC_FAILURE,
  /** A write fails. */
  WRITE_FAILURE,
  /** A bit rots in the log. */
  LOG_ROT,
  /** A bit rots in a snapshot. */
  SNAPSHOT_ROT,
  /** A machine gets an empty disk: its node has to be taken in again, under new names. */
  WIPE,
  SLOW_DISK,
  SLOW_NODE,
  /** A process stands still; its clock does not. */
  PAUSE,
  /** Somebody sets the wall clock. */
  CLOCK_JUMP,
  /** Clocks go at different rates, within what leases allow for. */
  CLOCK_DRIFT,
  /** Clocks go at rates beyond what leases allow for: strong reads may be stale then. */
  CLOCK_BEYOND,
  /** Disks say that they have synced, and have not: acknowledged writes may be lost then. */
  LYING_DISK,
  /** A group takes a snapshot now. */
  SNAPSHOT,
  /** A leader gives leadership away. */
  HAND_OVER,
  /** A group's replica moves to another node: its configuration changes, jointly. */
  MOVE,
  /** Slots move from group to group, and are pinned and unpinned. */
  SLOTS,
  /** Groups are added, sent away, or take another share of the slots. */
  GROUPS,
  /** A new node joins. */
  JOIN,
  /**
   * A node is told to leave; when it holds nothing any more it is removed, and never comes back.
   */
  LEAVE,
  /** All machines of a zone lose power. */
  ZONE_LOSS,
  /** A node is killed and started again at another address, as containers are. */
  ADDRESS,
  /** All nodes, or a majority, pause for longer than the routers' deadline. */
  STALL,
  /** A prefix rule is added or removed, and keys in use move with it. */
  RULES,
  /** One lane or router loop stands still, also in the middle of a tick; the others go on. */
  LANE_STALL,
  /**
   * All links get a delay and a rate by their zones. For a while, some directions of a link or of a
   * host are slow, narrow, lossy, or drop large packets.
   */
  BAD_LINK,
  /**
   * The controller splits and merges groups and balances load by itself, at thresholds that a small
   * world reaches. It moves thousands of slots, so it is asked for by name.
   */
  AUTO_SHARDS,
  /** A few slots hold most of the data, and {@code maxmemory} is only a quarter above it. */
  MAXMEMORY,
  /** One node leads all groups if it can, and the controller gathers them there again and again. */
  PACKED_LEADERS,
  /** An archiver runs and is killed, its store fails, and points are restored at the end. */
  ARCHIVE,
  /** Indexes are created and dropped while clients write documents and search. */
  SEARCH,
  /** {@code maxmemory} falls below the data for a while, and keys with a TTL are evicted. */
  VOLATILE_EVICTION,
  /** The same for all keys. Only clients whose checks account for that run in such a world. */
  ALLKEYS_EVICTION,
  /** {@code maxmemory} falls below the data for a while, and writes are refused. */
  OUT_OF_MEMORY,
  /** The cluster is founded at the previous cluster version, and upgraded process by process. */
  UPGRADE,
  /** An operator changes and deletes users while clients authenticate as them. */
  USERS,
  /** Clients subscribe to channels, shard channels and keyspace events, and track keys. */
  MESSAGES,
  /**
   * One zone, host or link after the other fails for twenty seconds, in a cluster with the default
   * timers. Every router that could be served must be, so no other fault may disrupt the world.
   */
  OUTAGES,
  /** At each start, a node has tiering off, or limits at which a small world's values go cold. */
  TIERING,
  /** Bits flip in a node's cold files. Needs {@link #TIERING}. */
  COLD_ROT,
  /** A node's reads of its cold files fail. Needs {@link #TIERING}. */
  COLD_READ_FAILURE,
  /** At the end, small disks and small memory are filled, and deleting must free them. */
  SMALL_DISKS;

  /** The faults that only cold files can have. */
  public static Set<FaultKind> ofColdFiles() {
    return EnumSet.of(COLD_ROT, COLD_READ_FAILURE);
  }

  /** The kinds that set {@code maxmemory} below the data. */
  public static Set<FaultKind> memoryPressure() {
    return EnumSet.of(VOLATILE_EVICTION, ALLKEYS_EVICTION, OUT_OF_MEMORY);
  }

  /** What placement and operators do to a healthy cluster. */
  public static Set<FaultKind> placement() {
    return EnumSet.of(
        SNAPSHOT, HAND_OVER, MOVE, SLOTS, GROUPS, JOIN, LEAVE, AUTO_SHARDS, MAXMEMORY);
  }

  /** All faults that Pontoon promises to bear; the other kinds are asked for by name. */
  public static Set<FaultKind> borne() {
    EnumSet<FaultKind> named = EnumSet.range(AUTO_SHARDS, SMALL_DISKS);
    named.addAll(List.of(CLOCK_BEYOND, LYING_DISK));
    return EnumSet.complementOf(named);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the text that {@link #parse} turns into these kinds. */
  public static String words(Set<FaultKind> kinds) {
    boolean all = kinds.containsAll(borne());
    Stream<String> named =
        kinds.stream().filter(kind -> !all || !borne().contains(kind)).map(FaultKind::word);
    return kinds.isEmpty()
        ? "none"
        : Stream.concat(all ? Stream.of("all") : Stream.empty(), named)
            .collect(Collectors.joining(","));
  }

  /**
   * @param words separated by commas; {@code all} and {@code none} are understood
   * @throws IllegalArgumentException naming the words there are
   */
  public static Set<FaultKind> parse(String words) {
    Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    List<String> unknown = new ArrayList<>();
    for (String word : words.split(",")) {
      switch (word.strip()) {
        case "all" -> kinds.addAll(borne());
        case "none", "" -> {}
        default ->
            Stream.of(values())
                .filter(kind -> kind.word().equals(word.strip()))
                .findFirst()
                .ifPresentOrElse(kinds::add, () -> unknown.add(word.strip()));
      }
    }
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(
          "no fault '"
              + unknown.getFirst()
              + "'; there are all, none, "
              + Stream.of(values()).map(FaultKind::word).collect(Collectors.joining(", ")));
    }
    return kinds;
  }
}
