package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.Panel.NODE_NAME;
import static io.pontoon.ops.monitoring.Panel.SITE;
import static io.pontoon.ops.monitoring.Panel.graph;
import static io.pontoon.ops.monitoring.Panel.table;
import static io.pontoon.ops.monitoring.PromQl.CLUSTER;
import static io.pontoon.ops.monitoring.PromQl.NODE;
import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.sum;
import static io.pontoon.ops.monitoring.Scale.Color.GREEN;
import static io.pontoon.ops.monitoring.Scale.Color.ORANGE;
import static io.pontoon.ops.monitoring.Scale.Color.RED;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.monitoring.Panel.Unit;
import io.pontoon.router.health.Thresholds;
import java.util.List;

/** The dashboards. Each answers a question; the first says which of the others to open. */
final class Dashboards {
  /** Grafana puts in as much as one point of the graph stands for, and four scrapes at least. */
  static final String WINDOW = "$__rate_interval";

  /** The matchers of the variables that every dashboard has. */
  static final List<String> SELECTED =
      List.of("namespace=~\"$namespace\"", "cluster=~\"$cluster\"");

  private static final PromQl Q = new PromQl(SELECTED, List.of("node=~\"$node\""));

  /** Tells which clusters and nodes there are. */
  static final String GROUPS = MetricName.GROUPS.text();

  static final Scale LATENCY = Scale.of(GREEN).from(Health.LATENCY_SECONDS, ORANGE);
  static final Scale DISK_FREE =
      Scale.of(RED).from(Thresholds.DISK_FULL, ORANGE).from(Thresholds.DISK_LOW, GREEN);
  static final Scale MEMORY_USED =
      Scale.of(GREEN).from(Thresholds.MEMORY_HIGH, ORANGE).from(0.99, RED);

  /** Routers on machines of their own are called alike, by their port. */
  private static final String ROUTER = CLUSTER + ", router, instance";

  private static final String PROCESS = CLUSTER + ", process, instance";
  private static final String COMMAND = "command";

  private static final Dashboard CLIENTS =
      new Dashboard(
          "pontoon-clients",
          "Pontoon / Commands and clients",
          "Which commands and clients cause the load?",
          List.of(
              graph("Commands", Unit.PER_SECOND, "By command.")
                  .with(rates(COMMAND, MetricName.COMMANDS), "{{command}}"),
              graph(
                      "p99 latency",
                      Unit.SECONDS,
                      "By command. Blocking commands include the time they wait for data.")
                  .with(Q.quantile(0.99, MetricName.COMMAND, WINDOW, COMMAND), "{{command}}"),
              graph(
                      "Commands by group",
                      Unit.PER_SECOND,
                      "A group far above the others has a hot key, hash tag or prefix rule.")
                  .with(
                      rates(CLUSTER + ", group", MetricName.GROUP_COMMANDS),
                      SITE + " group {{group}}"),
              graph(
                      "Scripts",
                      Unit.PER_SECOND,
                      "Scripts that execute in one group are the cheapest. Many replanned scripts"
                          + " mean contention for keys in several groups.")
                  .with(rates("run", MetricName.SCRIPTS), "{{run}}"),
              crossGroupShare(new Health(Q, "1d")),
              graph(
                      "Cross-group transactions",
                      Unit.PER_SECOND,
                      "Attempts by outcome. Aborted attempts are retried; many of them mean"
                          + " contention. The groups resolve those in doubt.")
                  .with(
                      rates(CLUSTER + ", outcome", MetricName.TRANSACTIONS), SITE + " {{outcome}}"),
              graph(
                      "Blocked clients",
                      Unit.COUNT,
                      "Clients waiting in BLPOP, XREAD or another blocking command, or for the end"
                          + " of CLIENT PAUSE.")
                  .with(sum(ROUTER, Q.gauge(MetricName.CLIENTS_BLOCKED)), "{{instance}}"),
              graph(
                      "Slow commands",
                      Unit.PER_SECOND,
                      "Commands slower than 10 ms, excluding blocking commands.")
                  .with(rates(COMMAND, MetricName.SLOW_COMMANDS), "{{command}}"),
              graph(
                      "Errors",
                      Unit.PER_SECOND,
                      "All error replies, including client errors. Rejected commands failed before"
                          + " execution, for example with too few arguments.")
                  .with(rates(COMMAND, MetricName.COMMAND_ERRORS), "{{command}}")
                  .with(rates(COMMAND, MetricName.COMMANDS_REJECTED), "{{command}} rejected"),
              graph(
                      "Connected clients",
                      Unit.COUNT,
                      "By router, and by node for direct connections. Existing connections do not"
                          + " move to a new router.")
                  .with(sum(ROUTER, Q.gauge(MetricName.CLIENTS)), "{{instance}}"),
              graph(
                      "Commands in flight",
                      Unit.COUNT,
                      "Sent to a group and awaiting a reply. Rises when a group is slow.")
                  .with(sum(ROUTER, Q.gauge(MetricName.INFLIGHT)), "{{instance}}"),
              graph(
                      "Retries",
                      Unit.PER_SECOND,
                      "Batches retried because the leader was unreachable, busy or unknown. Clients"
                          + " see only higher latency.")
                  .with(rates(ROUTER, MetricName.RETRIES), "{{instance}}"),
              graph(
                      "Network traffic",
                      Unit.BYTES_PER_SECOND,
                      "Bytes received from and sent to clients.")
                  .with(rates(ROUTER, MetricName.CLIENT_BYTES_IN), "{{instance}} received")
                  .with(rates(ROUTER, MetricName.CLIENT_BYTES_OUT), "{{instance}} sent"),
              graph(
                      "Hit ratio",
                      Unit.SHARE,
                      "Share of key lookups by read commands that found the key.")
                  .with(hits(), SITE),
              graph("Expired keys", Unit.PER_SECOND, "Keys removed when their TTL ran out.")
                  .with(rates(CLUSTER, MetricName.KEYS_EXPIRED), SITE),
              graph(
                      "Evicted keys",
                      Unit.PER_SECOND,
                      "Keys removed by memory.policy to free memory.")
                  .with(rates(CLUSTER, MetricName.KEYS_EVICTED), SITE),
              graph("Reads", Unit.PER_SECOND, "By consistency level and source of the reply.")
                  .with(rates("level, by", MetricName.READS), "{{level}} by {{by}}"),
              graph("p99 read latency", Unit.SECONDS, "By consistency level.")
                  .with(Q.quantile(0.99, MetricName.READ, WINDOW, "level"), "{{level}}"),
              graph(
                      "Near cache",
                      Unit.PER_SECOND,
                      "Hits, misses and evictions of the router's cache for reads at level ANY.")
                  .with(rates("outcome", MetricName.NEAR_CACHE), "{{outcome}}"),
              graph(
                      "Near cache reply age",
                      Unit.SECONDS,
                      "Mean age of the replies served from the near cache.")
                  .with(Q.mean(MetricName.NEAR_CACHE_AGE, WINDOW, ROUTER), "{{instance}}"),
              graph(
                      "Limits reached",
                      Unit.PER_SECOND,
                      "Commands and connections rejected, delayed or closed by a per-user or"
                          + " per-address limit, or by maxclients.")
                  .with(rates("of, limit", MetricName.LIMITS_REACHED), "{{of}} {{limit}}")
                  .with(rates(CLUSTER, MetricName.CLIENTS_REFUSED), SITE + " maxclients"),
              graph(
                      "Load shedding",
                      Unit.PER_SECOND,
                      "Commands rejected because queueing delay stayed above limit.queue-delay, and"
                          + " long pipelines paused to serve other clients.")
                  .with(rates(CLUSTER, MetricName.COMMANDS_SHED), SITE + " commands shed")
                  .with(rates(CLUSTER, MetricName.PIPELINE_YIELDS), SITE + " pipelines paused"),
              graph(
                      "Subscriptions",
                      Unit.COUNT,
                      "Pub/sub subscriptions, and clients with CLIENT TRACKING on.")
                  .with(sum(CLUSTER, Q.gauge(MetricName.SUBSCRIPTIONS)), SITE + " subscriptions")
                  .with(
                      sum(CLUSTER, Q.gauge(MetricName.TRACKING_CLIENTS)),
                      SITE + " tracking clients"),
              graph(
                      "Pub/sub messages",
                      Unit.PER_SECOND,
                      "Messages and keyspace events sent to subscribers, and invalidations sent to"
                          + " tracking clients.")
                  .with(rates(CLUSTER, MetricName.MESSAGES_DELIVERED), SITE + " messages")
                  .with(rates(CLUSTER, MetricName.INVALIDATIONS), SITE + " invalidations"),
              graph(
                      "Forced disconnections",
                      Unit.PER_SECOND,
                      "Subscribers that read too slowly, router threads that missed notifications"
                          + " and disconnected their subscribers, and protocol errors.")
                  .with(rates(CLUSTER, MetricName.SLOW_SUBSCRIBERS), SITE + " slow subscribers")
                  .with(rates(CLUSTER, MetricName.MAILBOXES_LOST), SITE + " missed notifications")
                  .with(rates(CLUSTER, MetricName.PROTOCOL_ERRORS), SITE + " protocol errors")),
          List.of());

  private static final Dashboard RAFT =
      new Dashboard(
          "pontoon-raft",
          "Pontoon / Raft",
          "Which nodes lead, and which replicas lag?",
          List.of(
              graph(
                      "Leaders per node",
                      Unit.COUNT,
                      "Includes the meta group. One node leads all data groups while their load"
                          + " fits; under more load the nodes lead about equally many.")
                  .with(Q.gauge(MetricName.GROUPS_LED), NODE_NAME),
              graph(
                      "p99 commit latency",
                      Unit.SECONDS,
                      "Time until a majority has a write on disk.")
                  .with(Q.quantile(0.99, MetricName.COMMIT, WINDOW, NODE), NODE_NAME),
              graph(
                      "Proposals",
                      Unit.PER_SECOND,
                      "Log entries proposed. One entry carries many commands.")
                  .with(rates(NODE, MetricName.PROPOSALS), NODE_NAME)
                  .with(rates(NODE, MetricName.PROPOSALS_REFUSED), NODE_NAME + " rejected"),
              graph(
                      "Elections",
                      Unit.PER_SECOND,
                      "Expected when a node stops. Otherwise they indicate a network or disk"
                          + " problem.")
                  .with(rates(NODE, MetricName.ELECTIONS), NODE_NAME),
              graph(
                      "Replication lag in entries",
                      Unit.COUNT,
                      "Largest follower lag, by the leader's node. Includes unreachable followers.")
                  .with(Q.gauge(MetricName.FOLLOWER_LAG_MAX), NODE_NAME),
              graph(
                      "Replication lag",
                      Unit.SECONDS,
                      "Largest lag of a reachable follower, by the leader's node.")
                  .with(Q.gauge(MetricName.FOLLOWER_LAG_SECONDS), NODE_NAME)
                  .scaled(Scale.of(GREEN).from(60, ORANGE)),
              graph("p99 peer round-trip time", Unit.SECONDS, "Measured with heartbeats.")
                  .with(Q.quantile(0.99, MetricName.HEARTBEAT_ROUND_TRIP, WINDOW, NODE), NODE_NAME),
              graph(
                      "Clock drift",
                      Unit.MILLIONTHS,
                      "How much faster a peer's clock runs. Leases are disabled beyond"
                          + " raft.lease-drift.")
                  .with(Q.gauge(MetricName.CLOCK_RATE), NODE_NAME + " peer {{peer}}"),
              graph(
                      "Lease reads enabled",
                      Unit.COUNT,
                      "1 if leaders can serve reads locally; 0 if each STRONG read needs a round"
                          + " trip.")
                  .with(Q.gauge(MetricName.LEASE_TRUSTED), NODE_NAME),
              graph(
                      "Reachable peers",
                      Unit.COUNT,
                      "1 while a node receives the peer's heartbeats, otherwise 0.")
                  .with(Q.gauge(MetricName.PEER_HEARD), NODE_NAME + " from {{peer}}"),
              graph(
                      "Checksum mismatches",
                      Unit.COUNT,
                      "In the preceding hour. Must be 0: replicas hold different data otherwise.")
                  .with(sum(NODE, Q.increase(MetricName.CHECKSUM_MISMATCHES, "1h")), NODE_NAME)
                  .scaled(Scale.of(GREEN).from(1, RED)),
              graph(
                      "Groups without series",
                      Unit.COUNT,
                      "Above 0, the node has more groups than metrics.groups-max and is missing"
                          + " from per-group panels.")
                  .with(Q.gauge(MetricName.GROUPS_LEFT_OUT), NODE_NAME),
              table(
                      "Leader by group",
                      Unit.COUNT,
                      "ID of the leader's node; 0 if there is none. Group 0 is the meta group.")
                  .with(max(CLUSTER + ", group", Q.gauge(MetricName.GROUP_LEADER)), "{{group}}"),
              table(
                      "Term by group",
                      Unit.COUNT,
                      "Increases with each election. Group 0 is the meta group.")
                  .with(max(CLUSTER + ", group", Q.gauge(MetricName.GROUP_TERM)), "{{group}}"),
              table(
                      "Replication lag by group",
                      Unit.COUNT,
                      "In log entries, by group and follower node.")
                  .with(
                      max(CLUSTER + ", group, follower", Q.gauge(MetricName.GROUP_FOLLOWER_LAG)),
                      "{{group}} {{follower}}")),
          List.of());

  private static final Dashboard STORAGE =
      new Dashboard(
          "pontoon-storage",
          "Pontoon / Disk and memory",
          "What is slow, and what is full?",
          List.of(
              graph(
                      "WAL fsync latency",
                      Unit.SECONDS,
                      "Every write waits for an fsync on a majority of replicas.")
                  .with(Q.quantile(0.5, MetricName.WAL_FSYNC, WINDOW, NODE), NODE_NAME + " p50")
                  .with(Q.quantile(0.99, MetricName.WAL_FSYNC, WINDOW, NODE), NODE_NAME + " p99")
                  .scaled(
                      Scale.of(GREEN)
                          .from(Health.FSYNC_SLOW_SECONDS, ORANGE)
                          .from(Health.FSYNC_CRITICAL_SECONDS, RED)),
              graph(
                      "Records per WAL write",
                      Unit.COUNT,
                      "Mean batch size. Rises with load and with disk latency.")
                  .with(Q.mean(MetricName.WAL_BATCH_RECORDS, WINDOW, NODE), NODE_NAME),
              graph(
                      "WAL queue",
                      Unit.COUNT,
                      "Batches waiting to be written. Stays low unless the disk stalls.")
                  .with(Q.gauge(MetricName.WAL_QUEUE), NODE_NAME),
              graph("WAL write rate", Unit.BYTES_PER_SECOND, "By node.")
                  .with(rates(NODE, MetricName.WAL_BYTES), NODE_NAME),
              graph("Free disk space", Unit.BYTES, "On the data directory's file system.")
                  .with(Q.gauge(MetricName.DISK_FREE), NODE_NAME),
              graph("WAL size", Unit.BYTES, "The WAL is truncated after snapshots.")
                  .with(Q.gauge(MetricName.WAL_DISK_BYTES), NODE_NAME),
              graph(
                      "Snapshots",
                      Unit.PER_SECOND,
                      "Taken locally, and installed from a leader by replicas that fell far"
                          + " behind.")
                  .with(rates(NODE, MetricName.SNAPSHOTS), NODE_NAME + " taken")
                  .with(rates(NODE, MetricName.SNAPSHOTS_INSTALLED), NODE_NAME + " installed"),
              graph(
                      "Snapshot copy-on-write memory",
                      Unit.BYTES,
                      "Old versions of keys that changed while a snapshot is written.")
                  .with(Q.gauge(MetricName.SNAPSHOT_HELD), NODE_NAME),
              graph(
                      "Data memory",
                      Unit.BYTES,
                      "Memory used by keys and values, including cold ones, and the limit above"
                          + " which writes are rejected (0: none).")
                  .with(Q.gauge(MetricName.DATA_BYTES), NODE_NAME)
                  .with(Q.gauge(MetricName.MEMORY_LIMIT), NODE_NAME + " limit"),
              graph(
                      "Unused memory",
                      Unit.BYTES,
                      "Resident memory of the store that holds no data. Compaction returns it to"
                          + " the system.")
                  .with(Q.gauge(MetricName.MEMORY_SLACK), NODE_NAME),
              graph(
                      "Compaction",
                      Unit.SHARE,
                      "Time spent compacting memory, as a share of one lane.")
                  .with(rates(NODE, MetricName.MEMORY_COMPACTION), NODE_NAME),
              graph(
                      "Process memory",
                      Unit.BYTES,
                      "Resident memory and JVM heap. Data is stored off-heap.")
                  .with(Q.gauge(MetricName.RESIDENT_BYTES), "{{process}} {{instance}}")
                  .with(Q.gauge(MetricName.HEAP_BYTES), "{{process}} {{instance}} heap"),
              graph("Keys per node", Unit.COUNT, "Counts all replicas on the node.")
                  .with(Q.gauge(MetricName.KEYS), NODE_NAME),
              graph(
                      "Data by group",
                      Unit.BYTES,
                      "A group far above the others has a huge slot: a large key, or many keys"
                          + " under one prefix rule or hash tag.")
                  .with(
                      max(
                          CLUSTER + ", group",
                          Q.gauge(MetricName.GROUP_DATA_BYTES, "group!=\"0\"")),
                      SITE + " group {{group}}"),
              graph("Sessions", Unit.COUNT, "Router sessions kept to deduplicate retried commands.")
                  .with(Q.gauge(MetricName.SESSIONS), NODE_NAME),
              graph(
                      "Tiering: memory",
                      Unit.BYTES,
                      "Hot data stays a little below memory.max. Writes are rejected when the data"
                          + " that cannot go cold reaches it.")
                  .with(Q.gauge(MetricName.TIERING_HOT), NODE_NAME + " hot")
                  .with(Q.gauge(MetricName.TIERING_FIXED), NODE_NAME + " cannot go cold")
                  .with(Q.gauge(MetricName.TIERING_MEMORY_MAX), NODE_NAME + " memory.max")
                  .wide(6),
              graph(
                      "Tiering: disk",
                      Unit.BYTES,
                      "Cold values, and their files, which include garbage.")
                  .with(Q.gauge(MetricName.TIERING_COLD), NODE_NAME + " values")
                  .with(Q.gauge(MetricName.TIERING_DISK), NODE_NAME + " files")
                  .wide(6),
              graph(
                      "Tiering: traffic",
                      Unit.BYTES_PER_SECOND,
                      "Reads include those of snapshots, and those that the page cache serves.")
                  .with(rates(NODE, MetricName.TIERING_READ_BYTES), NODE_NAME + " read")
                  .with(rates(NODE, MetricName.TIERING_WRITTEN), NODE_NAME + " written")
                  .wide(6),
              graph(
                      "Tiering: wait for reads",
                      Unit.SHARE,
                      "Share of the last five minutes that lanes have waited for cold values. All"
                          + " their commands wait too.")
                  .with(Q.gauge(MetricName.TIERING_WAIT), NODE_NAME)
                  .scaled(Scale.of(GREEN).from(Thresholds.COLD_WAIT, ORANGE))
                  .wide(6)),
          List.of());

  private static final Dashboard CHANGE =
      new Dashboard(
          "pontoon-change",
          "Pontoon / Change",
          "Is rebalancing or an upgrade making progress?",
          List.of(
              graph("Pending moves", Unit.COUNT, "Replicas and slots that still have to move.")
                  .with(
                      max(CLUSTER + ", kind", Q.gauge(MetricName.PLACEMENT_PENDING)),
                      SITE + " {{kind}}"),
              graph(
                      "Pinned slots",
                      Unit.COUNT,
                      "Slots kept in one group because commands use them together; at most 256.")
                  .with(max(CLUSTER, Q.gauge(MetricName.PINNED_SLOTS)), SITE),
              graph("Slot migrations", Unit.PER_SECOND, "By source node.")
                  .with(rates(NODE, MetricName.SLOTS_MIGRATED), NODE_NAME),
              graph("Slot migration traffic", Unit.BYTES_PER_SECOND, "By source node.")
                  .with(rates(NODE, MetricName.SLOT_BYTES), NODE_NAME),
              graph(
                      "p99 slot freeze time",
                      Unit.SECONDS,
                      "Commands for a slot wait this long at the end of its migration.")
                  .with(Q.quantile(0.99, MetricName.SLOT_FREEZE, WINDOW, CLUSTER), SITE),
              graph(
                      "Joining replicas",
                      Unit.COUNT,
                      "Replicas that are catching up and are not voters yet.")
                  .with(Q.gauge(MetricName.REPLICAS_JOINING), NODE_NAME),
              graph(
                      "Nodes",
                      Unit.COUNT,
                      "Nodes in the cluster map, and nodes that Prometheus scrapes.")
                  .with(max(CLUSTER, Q.gauge(MetricName.MAP_NODES)), SITE + " expected")
                  .with(count(CLUSTER, Q.gauge(MetricName.GROUPS)), SITE + " up"),
              graph("Members", Unit.COUNT, "Nodes and routers by gossip state.")
                  .with(max(CLUSTER + ", state", Q.gauge(MetricName.MEMBERS)), SITE + " {{state}}"),
              graph(
                      "Cluster member",
                      Unit.COUNT,
                      "0 while a node with a new, empty data directory is joining.")
                  .with(Q.gauge(MetricName.NODE_MEMBER), NODE_NAME),
              table("Start times", Unit.TIME, "By process.")
                  .with(
                      max(PROCESS, Q.gauge(MetricName.START_TIME)) + " * 1000",
                      "{{process}} {{instance}}"),
              table("Versions", Unit.COUNT, "By process.")
                  .with(
                      count(
                          CLUSTER + ", process, instance, version", Q.gauge(MetricName.BUILD_INFO)),
                      "")),
          List.of());

  private static final Dashboard PROCESSES =
      new Dashboard(
          "pontoon-processes",
          "Pontoon / Processes",
          "Is a process short of CPU, heap or file descriptors?",
          List.of(
              graph("CPU usage", Unit.COUNT, "In cores.")
                  .with(rates(PROCESS, MetricName.CPU_SECONDS), "{{process}} {{instance}}"),
              graph(
                      "GC pause time",
                      Unit.SHARE,
                      "Share of time in stop-the-world pauses. Excludes concurrent collection.")
                  .with(
                      sum(PROCESS, Q.share(MetricName.GC, WINDOW, "gc!~\".*Cycles\"")),
                      "{{process}} {{instance}}"),
              graph("JVM heap", Unit.BYTES, "Used heap and its limit.")
                  .with(Q.gauge(MetricName.JVM_MEMORY, "area=\"heap\""), "{{process}} {{instance}}")
                  .with(
                      Q.gauge(MetricName.JVM_MEMORY_MAX, "area=\"heap\""),
                      "{{process}} {{instance}} limit"),
              graph(
                      "Open file descriptors",
                      Unit.SHARE,
                      "Share of the limit. At 100%, new connections fail.")
                  .with(
                      Q.gauge(MetricName.OPEN_FILES) + " / " + Q.gauge(MetricName.OPEN_FILES_MAX),
                      "{{process}} {{instance}}"),
              graph("Threads", Unit.COUNT, "Independent of the number of clients.")
                  .with(Q.gauge(MetricName.JVM_THREADS), "{{process}} {{instance}}"),
              graph(
                      "Lane queue",
                      Unit.COUNT,
                      "Messages queued for a lane. Rises when the lane is saturated.")
                  .with(Q.gauge(MetricName.LANE_INBOX), NODE_NAME + " lane {{lane}}"),
              graph(
                      "Dropped lane messages",
                      Unit.PER_SECOND,
                      "Dropped because a lane's queue was full. Senders retry them.")
                  .with(
                      rates(CLUSTER + ", node, lane", MetricName.LANE_DROPPED),
                      NODE_NAME + " lane {{lane}}"),
              graph("Peer send queue", Unit.BYTES, "Rises when the network or a peer is slow.")
                  .with(Q.gauge(MetricName.PEER_OUTBOX), NODE_NAME),
              graph("Dropped gossip messages", Unit.PER_SECOND, "A low rate is harmless.")
                  .with(rates(NODE, MetricName.GOSSIP_DROPPED), NODE_NAME)
                  .with(rates(ROUTER, MetricName.ROUTER_GOSSIP_DROPPED), "router {{instance}}")),
          List.of());

  private static final Dashboard SECURITY =
      new Dashboard(
          "pontoon-security",
          "Pontoon / Security",
          "Are logins failing, and when do certificates expire?",
          List.of(
              graph(
                      "Authentication failures",
                      Unit.PER_SECOND,
                      "An outdated password or a brute-force attempt.")
                  .with(rates(ROUTER, MetricName.AUTH_FAILURES), "router {{instance}}"),
              graph(
                      "ACL denials",
                      Unit.PER_SECOND,
                      "Commands denied by ACL rules. ACL LOG shows the users.")
                  .with(rates(CLUSTER + ", reason", MetricName.ACL_DENIALS), SITE + " {{reason}}"),
              graph(
                      "Time to certificate expiry",
                      Unit.SECONDS,
                      "For the certificate in use that expires first; 0 without TLS.")
                  .with(
                      "clamp_min("
                          + min(CLUSTER + ", use", Q.gauge(MetricName.CERTIFICATE_EXPIRY))
                          + " - time(), 0)",
                      SITE + " {{use}}"),
              graph(
                      "TLS handshakes",
                      Unit.PER_SECOND,
                      "Each costs milliseconds of CPU, so clients should reuse connections. Plain"
                          + " connections must stop before TLS is required.")
                  .with(
                      rates(CLUSTER + ", use, outcome", MetricName.TLS_HANDSHAKES),
                      SITE + " {{use}} {{outcome}}"),
              graph(
                      "Certificate reloads",
                      Unit.PER_SECOND,
                      "After a failed reload, the process keeps its previous certificate and logs"
                          + " the cause.")
                  .with(
                      rates(CLUSTER + ", use, outcome", MetricName.CERTIFICATE_RELOADS),
                      SITE + " {{use}} {{outcome}}")),
          List.of());

  private Dashboards() {}

  static List<Dashboard> all() {
    return List.of(Overview.dashboard(), CLIENTS, RAFT, STORAGE, CHANGE, PROCESSES, SECURITY);
  }

  private static String rates(String by, MetricName name, String... matchers) {
    return sum(by, Q.rate(name, WINDOW, matchers));
  }

  private static String hits() {
    String hits = rates(CLUSTER, MetricName.KEYSPACE_HITS);
    return hits + " / (" + hits + " + " + rates(CLUSTER, MetricName.KEYSPACE_MISSES) + ")";
  }

  static Panel crossGroupShare(Health health) {
    return graph(
            "Commands that span groups",
            Unit.SHARE,
            "Share of all commands. Each is a distributed transaction and much slower; LOCALITY"
                + " SUGGESTIONS proposes prefix rules that avoid them.")
        .with(health.crossGroup(WINDOW) + " / " + health.commands(WINDOW), SITE)
        .scaled(Scale.of(GREEN).from(Thresholds.CROSS_GROUP_RATIO, ORANGE));
  }
}
