package io.pontoon.common.topology;

/**
 * What the members of a cluster may say to each other and write to disk, as one number that the
 * {@link ClusterMap} holds. Each build knows all numbers up to its own. New builds come into a
 * cluster one by one and keep to the cluster's number, so that old ones understand them and can
 * come back; {@code UPGRADE FINISH} raises it when all members are new. CockroachDB calls that
 * finalizing an upgrade, etcd the cluster version.
 *
 * <pre>
 * 1  strings, hashes, lists, transactions, clients that wait
 * 2  sets and sorted sets
 * 3  streams, bits, HyperLogLogs, SORT, DUMP, fields that expire, databases beside number 0,
 *    eviction
 * 4  transactions over several groups
 * 5  scripts, messages, settings of the whole cluster, users
 * 6  moves wait for their source only, groups drop the replies of lost routers, TIME in scripts
 *    has microseconds, pins, prefix rules
 * 7  nodes report their memory, disk and progress
 * 8  outages do not count as a router's silence, blocked commands wake in an order that snapshots
 *    preserve, long strings move by changed ranges, nodes share maxmemory by need, leaders are
 *    packed
 * 9  leaders log the limits of sessions, counted work follows the cost of a command, and the types,
 *    options and results are those of Redis 8.8
 * 10 page IDs are unique by construction, and the seeds of commands are independent
 * 11 nodes and routers probe their links, and leaders move to the nodes that all can use
 * </pre>
 *
 * <p>A command that needs a number says so in its row of the command table. Each other change has
 * its own constant, also if it shares the number.
 */
public final class ClusterVersion {
  /** Of clusters whose map does not tell one. */
  public static final int FIRST = 1;

  /**
   * The lowest version whose behaviour this build has. Every release that can share a cluster with
   * it knows this version, so a map with a lower number keeps that number and is served like this
   * one.
   */
  public static final int FLOOR = 5;

  /** The highest that this build knows. */
  public static final int CURRENT = 11;

  /** From here on a script travels with its router's time, see {@code ScriptRequest.TIMED}. */
  public static final int TIMED_SCRIPTS = 6;

  /** From here on routers hand out SCAN cursors of 46 bits. */
  public static final int SHORT_CURSORS = 6;

  /** From here on only its source wakes a blocked move, and groups drop lost routers' replies. */
  public static final int REVISED_WAITS = 6;

  /** From here on the map and the groups' logs may hold prefix rules. */
  @Replayed public static final int PREFIX_RULES = 6;

  /** From here on pipelines travel as runs, and leaders reserve keys for runs over groups. */
  public static final int RUNS = 6;

  /** From here on the ring may hold pins, and routers report slots that are used together. */
  @Replayed public static final int PINS = 6;

  /** From here on a script may use any key of its group, and a MULTI with scripts runs there. */
  public static final int GROUP_SCRIPTS = 6;

  /** Long scripts change their keys in place over several log entries, and read in bulk. */
  public static final int LONG_SCRIPTS = 6;

  /** From here on the settings may hold {@code default-expiry}. */
  public static final int DEFAULT_EXPIRY = 6;

  /** From here on the settings may hold {@code expiry-paused-until}. */
  public static final int EXPIRY_PAUSE = 6;

  /** From here on the settings may hold {@code seed-compat}. */
  public static final int POSITIONAL_EXPIRY = 6;

  /** From here on log entries are marked, and commands accept what Redis 8 and Valkey 9 added. */
  @Replayed public static final int EXTENDED_COMMANDS = 6;

  /** From here on large commands and replies travel in pieces, and strings may have 512 MB. */
  public static final int LARGE_COMMANDS = 6;

  /** From here on the map may name groups whose leader was chosen with {@code FAILOVER}. */
  public static final int MANUAL_LEADERS = 6;

  /** From here on a backup asks the leaders to pause their slot migrations. */
  public static final int BACKUP_PREPARATION = 7;

  /** From here on any change of the map is logged and sent as a {@link MapPatch}. */
  public static final int MAP_EDITS = 7;

  /** From here on a large cluster opens links on demand, see {@link Neighbors}. */
  public static final int LINKS_ON_DEMAND = 7;

  /** From here on nodes report their load to the controller, and their progress while loading. */
  public static final int LOAD_REPORTS = 7;

  /** From here on a log entry may limit a group to its share of the node's buffers. */
  public static final int ALLOWANCES = 7;

  /** From here on a node on an old copy of its data directory can ask for new replicas. */
  public static final int REFILL = 7;

  /** From here on SCAN and KEYS ask groups for ranges of slots. */
  public static final int SLOT_SCANS = 7;

  /** From here on nodes answer a status request with totals if it asks for them. */
  public static final int GROUP_TOTALS = 7;

  /** From here on a shard channel lives in the group of its slot. */
  public static final int SHARD_SLOTS = 7;

  /** Scripts know {@code redis} by Valkey's name {@code server} too. */
  public static final int LUA_SERVER = 7;

  /** From here on leaders send their followers the effects of scripts. */
  public static final int SCRIPT_EFFECTS = 7;

  /** From here on all leaders keep the short leases that let a lost one be replaced early. */
  public static final int SHORT_LEASES = 7;

  /** From here on the settings hold the key that signs outcome tokens. */
  public static final int SIGNED_OUTCOMES = 7;

  /** From here on groups report the memory of private keyspaces. */
  public static final int KEYSPACE_SIZES = 7;

  /**
   * From here on log entries are marked, and no effect of theirs on blocked commands, lock queues
   * and watches depends on whether a replica was loaded from a snapshot. A SORT with patterns waits
   * for the locks in its slot, commands wait for a locked key that has expired in any part, and a
   * flush fails the watches of expired keys.
   */
  @Replayed public static final int STABLE_WAITS = 8;

  /** From here on a leader logs the time in which its group could not hear any router. */
  public static final int OUTAGES = 8;

  /** From here on a slot migration resends only the changed ranges of a long string. */
  public static final int RANGE_COPIES = 8;

  /** From here on leaders announce the sizes of their groups while {@code maxmemory} is set. */
  public static final int GROUP_SIZES = 8;

  /** From here on a script over several groups sees the same time in all of them. */
  public static final int SHARED_INSTANT = 8;

  /** From here on the move of a replica to a lost node can be taken back. */
  @Replayed public static final int CANCELLED_MOVES = 8;

  /** From here on a router can tell a group to return a transaction's or a script's messages. */
  public static final int RETURNED_MESSAGES = 8;

  /** From here on a cluster starts with one group, and the controller packs leaders. */
  public static final int GROUPS_ON_DEMAND = 8;

  /** From here on a lane tells routers which of its reads show the same moment. */
  public static final int READ_MOMENTS = 8;

  /** From here on leaders hold their logs for the cuts of an archive, and retain entries for it. */
  public static final int ARCHIVE = 8;

  /** From here on keys can hold JSON documents and Bloom filters. */
  @Replayed public static final int MODULE_TYPES = 8;

  /** From here on leaders log the limits of sessions, and no replica applies its own. */
  @Replayed public static final int LOGGED_SESSION_LIMITS = 9;

  /** From here on the counted work of every command follows its cost, see {@code Work}. */
  @Replayed public static final int COUNTED_WORK = 9;

  /** From here on routers reserve a key's name in all databases, as locks do. */
  public static final int RESERVED_NAMES = 9;

  /** From here on no budget of work stops a command that later ones may have overtaken. */
  @Replayed public static final int UNBROKEN_RUNS = 9;

  /** From here on a plan is stale if OBJECT IDLETIME or FREQ finds a key that it did not before. */
  @Replayed public static final int VALIDATED_NILS = 9;

  /** From here on a write that keeps a string's deadline does not remove it at that very time. */
  @Replayed public static final int LAST_MILLISECOND = 9;

  /** From here on private keyspaces keep their own scripts, and groups report expected growth. */
  public static final int TENANT_ISOLATION = 9;

  /** From here on commands have the options and results of Redis 8.8 that version 8 lacks. */
  @Replayed public static final int REDIS_8 = 9;

  /** From here on a reply that may differ between replicas counts for a constant. */
  @Replayed public static final int CONSTANT_CHARGES = 9;

  /** From here on a snapshot may consist of an earlier one and the log entries after it. */
  public static final int SNAPSHOTS_FROM_LOG = 9;

  /** From here on one step of a query can search all groups of a lane. */
  public static final int JOINT_QUERIES = 9;

  /** From here on keys can hold suggestions, and the search catalog word lists and shapes. */
  public static final int SEARCH_FEATURES = 9;

  /** From here on the reply of a transaction in doubt ages from its commit, not its prepare. */
  @Replayed public static final int RETENTION_FROM_COMMIT = 9;

  /** From here on an XREADGROUP over several groups gets a turn, and keeps its place meanwhile. */
  @Replayed public static final int CONSUMER_TURNS = 9;

  /** From here on a cancellation that was redirected says nothing about its command's outcome. */
  @Replayed public static final int REDIRECTED_CANCELLATIONS = 9;

  /** From here on a key that a transaction over groups creates and removes counts as changed. */
  public static final int TEMPORARY_KEYS = 9;

  /** From here on each command that has waited for a lock or a key gets its own random seed. */
  @Replayed public static final int DISTINCT_SEEDS = 9;

  /**
   * From here on no page ID is handed out while it is in use, whatever the seeds, and the random
   * choices of different commands are independent.
   */
  @Replayed public static final int UNIQUE_PAGE_IDS = 10;

  /** From here on routers execute a merge of many sketches in slices. */
  public static final int SLICED_MERGES = 10;

  /** From here on routers execute a long label query in slices. */
  public static final int SLICED_LABEL_QUERIES = 10;

  /** From here on a cluster that announces Redis 7.4 gives the replies of version 8 again. */
  public static final int ANNOUNCED_REPLIES = 10;

  /** A build that knows this version reports its slow commands, hot keys and clients to others. */
  public static final int ACTIVITY = 10;

  /** From here on the cluster's settings hold the last start value of each option. */
  public static final int START_OPTIONS = 10;

  /** From here on changes are appended to the search catalog, and groups' copies lack its words. */
  public static final int CATALOG_LOG = 10;

  /** From here on followers tell their leader which keys their reads have used. */
  public static final int REPORTED_READS = 10;

  /** From here on a reservation names its commands that may reach linked keys. */
  public static final int RESERVED_LINKS = 10;

  /** From here on a group that refuses a read for its linked keys names these keys. */
  public static final int REFUSED_WITH_LINKS = 10;

  /** From here on a leader with a small heap lowers the limits on replies and working memory. */
  public static final int SMALL_HEAP_LIMITS = 10;

  /** From here on nodes and routers probe their links to nodes, and report what they find. */
  public static final int LINK_PROBES = 11;

  /** From here on the controller gives each node the zone that the node states. */
  public static final int STATED_ZONES = 11;

  /** From here on routers report their zones' commands, and leaders move to the busiest zone. */
  public static final int LOAD_ZONE = 11;

  /** From here on an entry states its leader's disk space, and apply refuses what exceeds it. */
  public static final int DISK_ALLOWANCE = 11;

  /** From here on an approximate trim of a stream obeys {@code stream-node-max-bytes}. */
  @Replayed public static final int STREAM_NODE_BYTES = 11;

  /** From here on a distant router may lengthen the leases on scripts and functions. */
  public static final int SCRIPT_LEASES = 11;

  /** From here on a router limits the replies that nodes send it unasked. */
  public static final int INLINE_LIMITS = 11;

  /** From here on a run for one group can continue in later batches, before it has replies. */
  public static final int CONTINUED_RUNS = 11;

  /** From here on a pop over several groups is stored with its waits, for a group to execute. */
  public static final int STORED_POPS = 11;

  /** From here on one part of a transaction may check the watches of several clients. */
  public static final int SHARED_WATCHES = 11;

  /** From here on a watch moves with the slots of its keys, and EXEC checks each watched key. */
  @Replayed public static final int MOVING_WATCHES = 11;

  /**
   * Marks a gate that stored entries need, so it stays as long as their release must open. The
   * other gates only decide what is sent, and can go once no supported peer is older.
   */
  @interface Replayed {}

  /** From here on a planned part that only holds its keys can return the replies of its trial. */
  @Replayed public static final int LOCKED_TRIALS = 11;

  /** From here on a router may ask the controller to gather the slots of a script. */
  public static final int GATHERED_SCRIPTS = 11;

  /** From here on the end of a transaction may list older ones that are not settled yet. */
  public static final int SETTLED_GAPS = 11;

  /** From here on the settings may hold the cluster's role as a standby. */
  public static final int STANDBY = 11;

  /** From here on a reservation marks a push that follows one in another group. */
  public static final int ORDERED_PUSHES = 11;

  private ClusterVersion() {}

  /** What a build says of itself: its own version, then the highest that it knows. */
  public static String said(String build) {
    return build + "+" + CURRENT;
  }

  /** The highest version that a build knows which said this of itself. */
  public static int of(String said) {
    String number = said.substring(said.lastIndexOf('+') + 1);
    return said.indexOf('+') >= 0 && number.matches("[0-9]{1,9}")
        ? Integer.parseInt(number)
        : FIRST;
  }
}
