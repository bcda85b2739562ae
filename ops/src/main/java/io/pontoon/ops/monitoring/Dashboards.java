package io.pontoon.ops.monitoring;

import static io.pontoon.ops.monitoring.Panel.graph;
import static io.pontoon.ops.monitoring.Panel.number;
import static io.pontoon.ops.monitoring.Panel.table;
import static io.pontoon.ops.monitoring.PromQl.count;
import static io.pontoon.ops.monitoring.PromQl.max;
import static io.pontoon.ops.monitoring.PromQl.min;
import static io.pontoon.ops.monitoring.PromQl.sum;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.monitoring.Panel.Query;
import io.pontoon.ops.monitoring.Panel.Unit;
import java.util.List;

/** The dashboards. Each answers a question; the first says which of the others to open. */
final class Dashboards {
  /** Grafana puts in as much as one point of the graph stands for, and four scrapes at least. */
  private static final String WINDOW = "$__rate_interval";

  private static final PromQl Q =
      new PromQl(
          List.of("namespace=~\"$namespace\"", "cluster=~\"$cluster\""),
          List.of("node=~\"$node\""));

  /** Tells which clusters and nodes there are. */
  static final String GROUPS = MetricName.GROUPS.text();

  private static final String CLUSTER = "cluster";
  private static final String NODE = "cluster, node";

  /** Routers on machines of their own are called alike, by their port. */
  private static final String ROUTER = "cluster, router, instance";

  private static final String PROCESS = "cluster, process, instance";
  private static final String COMMAND = "command";

  private static final Dashboard OVERVIEW =
      new Dashboard(
          "pontoon-overview",
          "Pontoon / Overview",
          "Is the cluster well, who notices, and what may fail next?",
          List.of(
              number(
                      "Groups without a leader",
                      Unit.COUNT,
                      "As the node sees it that misses most. More than 0 for half a minute: their"
                          + " keys can be neither read nor written.")
                  .with(max(CLUSTER, Q.gauge(MetricName.GROUPS_LEADERLESS)), "{{cluster}}"),
              number(
                      "Groups that one more failure stops",
                      Unit.COUNT,
                      "They have a majority and not one replica more. Should be 0 again once the"
                          + " node is back, or its replicas were made anew elsewhere.")
                  .with(sum(CLUSTER, Q.gauge(MetricName.GROUPS_CRITICAL)), "{{cluster}}"),
              number(
                      "Groups with a replica away",
                      Unit.COUNT,
                      "Nobody notices yet. Expected while a node restarts.")
                  .with(sum(CLUSTER, Q.gauge(MetricName.GROUPS_DEGRADED)), "{{cluster}}"),
              number(
                      "Versions",
                      Unit.COUNT,
                      "More than one only during an upgrade; which process runs which is on"
                          + " Change.")
                  .with(
                      count(CLUSTER, count("cluster, version", Q.gauge(MetricName.BUILD_INFO))),
                      "{{cluster}}"),
              graph("Commands", Unit.PER_SECOND, "What clients got replies to, errors included.")
                  .with(rates(CLUSTER, MetricName.COMMANDS), "{{cluster}}"),
              graph(
                      "Failed commands",
                      Unit.PER_SECOND,
                      "Errors that are the cluster's fault, by the first word of the error; a"
                          + " client's own mistakes are on Commands and clients. After"
                          + " INDETERMINATE a write may or may not have been executed.")
                  .with(rates("reason", MetricName.COMMAND_FAILURES), "{{reason}}"),
              graph(
                      "Duration of commands",
                      Unit.SECONDS,
                      "From a command's last byte to its reply, in the router; commands that wait"
                          + " for a key left out.")
                  .with(duration(0.5), "median")
                  .with(duration(0.99), "99 %"),
              graph(
                      "Members",
                      Unit.COUNT,
                      "Nodes and routers by how the others find them: alive, suspect, dead or"
                          + " left.")
                  .with(max("cluster, state", Q.gauge(MetricName.MEMBERS)), "{{state}}"),
              graph(
                      "Least free disk",
                      Unit.SHARE,
                      "Of all nodes. Writes are refused before it is 0, as snapshots need room to"
                          + " free some.")
                  .with(min(CLUSTER, free()), "{{cluster}}"),
              graph(
                      "Memory of data, share of the limit",
                      Unit.SHARE,
                      "Of the fullest node; at 1 writes that need memory are refused. Empty where"
                          + " memory.policy may evict all keys.")
                  .with(max(CLUSTER, memory()), "{{cluster}}"),
              graph(
                      "Age of the last backup",
                      Unit.SECONDS,
                      "Since one was saved and read again; empty when there was none in 15 days.")
                  .with(
                      "time() - ("
                          + max(
                              CLUSTER,
                              "max_over_time(" + Q.over(MetricName.BACKUP_SUCCESS, "15d") + ")")
                          + " > 0)",
                      "{{cluster}}"),
              graph(
                      "Failed backups",
                      Unit.COUNT,
                      "Within a day; the program that took them says why.")
                  .with(sum(CLUSTER, Q.increase(MetricName.BACKUP_FAILURES, "1d")), "{{cluster}}")),
          List.of(
              new Query(
                  "changes(" + Q.over(MetricName.START_TIME, WINDOW) + ") > 0",
                  "{{process}} {{instance}} has started"),
              new Query(
                  sum(NODE, Q.increase(MetricName.ELECTIONS, WINDOW)) + " > 0",
                  "node {{node}} stood for election")));

  private static final Dashboard CLIENTS =
      new Dashboard(
          "pontoon-clients",
          "Pontoon / Commands and clients",
          "Which commands and which clients make the load?",
          List.of(
              graph("Commands", Unit.PER_SECOND, "By command.")
                  .with(rates(COMMAND, MetricName.COMMANDS), "{{command}}"),
              graph(
                      "Duration, 99 %",
                      Unit.SECONDS,
                      "By command; one that waits for a key takes as long as its client likes.")
                  .with(Q.quantile(0.99, MetricName.COMMAND, WINDOW, COMMAND), "{{command}}"),
              graph(
                      "Commands by group",
                      Unit.PER_SECOND,
                      "One far above the others has a hot key, or a hash tag that many keys share.")
                  .with(rates("cluster, group", MetricName.GROUP_COMMANDS), "group {{group}}"),
              graph(
                      "Scripts",
                      Unit.PER_SECOND,
                      "Those that one group can run are the cheapest. Many replanned ones compete"
                          + " for keys: a hash tag helps.")
                  .with(rates("run", MetricName.SCRIPTS), "{{run}}"),
              graph(
                      "Commands that span groups",
                      Unit.SHARE,
                      "Their share of all commands; each costs many times more than one within a"
                          + " group. LOCALITY shows what keeps keys together.")
                  .with(
                      rates(CLUSTER, MetricName.CROSS_GROUP_COMMANDS)
                          + " / "
                          + rates(CLUSTER, MetricName.COMMANDS),
                      "{{cluster}}"),
              graph(
                      "Slow commands",
                      Unit.PER_SECOND,
                      "Those that took more than 10 ms, by command.")
                  .with(rates(COMMAND, MetricName.SLOW_COMMANDS), "{{command}}"),
              graph(
                      "Errors",
                      Unit.PER_SECOND,
                      "Commands answered with an error, whoever's fault it was; rejected ones were"
                          + " wrong as they stood, such as one with too few arguments.")
                  .with(rates(COMMAND, MetricName.COMMAND_ERRORS), "{{command}}")
                  .with(rates(COMMAND, MetricName.COMMANDS_REJECTED), "{{command}} rejected"),
              graph(
                      "Clients",
                      Unit.COUNT,
                      "By router, and by node for its own port. Clients that keep their connections"
                          + " stay where they are when a router is added.")
                  .with(sum(ROUTER, Q.gauge(MetricName.CLIENTS)), "{{instance}}"),
              graph(
                      "Commands under way",
                      Unit.COUNT,
                      "They left for a group and have no reply yet. Grows when a group is slow.")
                  .with(sum(ROUTER, Q.gauge(MetricName.INFLIGHT)), "{{instance}}"),
              graph(
                      "Batches sent again",
                      Unit.PER_SECOND,
                      "Their leader was lost, busy or not yet known. Clients notice only the time"
                          + " it takes.")
                  .with(rates(ROUTER, MetricName.RETRIES), "{{instance}}"),
              graph("Traffic", Unit.BYTES_PER_SECOND, "What clients send, and what they get.")
                  .with(rates(ROUTER, MetricName.CLIENT_BYTES_IN), "{{instance}} received")
                  .with(rates(ROUTER, MetricName.CLIENT_BYTES_OUT), "{{instance}} sent"),
              graph(
                      "Keys found",
                      Unit.SHARE,
                      "Of those that commands looked for to read them. Falls when a cache is cold,"
                          + " or too much expires.")
                  .with(hits(), "{{cluster}}"),
              graph("Keys expired", Unit.PER_SECOND, "Their time was up.")
                  .with(rates(CLUSTER, MetricName.KEYS_EXPIRED), "{{cluster}}"),
              graph("Keys evicted", Unit.PER_SECOND, "By memory.policy, to make room for others.")
                  .with(rates(CLUSTER, MetricName.KEYS_EVICTED), "{{cluster}}"),
              graph("Reads", Unit.PER_SECOND, "By consistency level, and by who answered.")
                  .with(rates("level, by", MetricName.READS), "{{level}} by {{by}}"),
              graph("Duration of reads, 99 %", Unit.SECONDS, "By consistency level.")
                  .with(Q.quantile(0.99, MetricName.READ, WINDOW, "level"), "{{level}}"),
              graph(
                      "Near cache",
                      Unit.PER_SECOND,
                      "Reads at level ANY that looked for a reply kept in the router, by what came"
                          + " of it.")
                  .with(rates("outcome", MetricName.NEAR_CACHE), "{{outcome}}"),
              graph("Age of replies from the near cache", Unit.SECONDS, "On the average.")
                  .with(Q.mean(MetricName.NEAR_CACHE_AGE, WINDOW, ROUTER), "{{instance}}")),
          List.of());

  private static final Dashboard RAFT =
      new Dashboard(
          "pontoon-raft",
          "Pontoon / Raft",
          "Who leads, and who is behind?",
          List.of(
              graph(
                      "Groups led",
                      Unit.COUNT,
                      "By node; about equal once leadership was evened out.")
                  .with(Q.gauge(MetricName.GROUPS_LED), "node {{node}}"),
              graph(
                      "From proposal to commit, 99 %",
                      Unit.SECONDS, "A write waits for so long until a majority has it on disk.")
                  .with(Q.quantile(0.99, MetricName.COMMIT, WINDOW, NODE), "node {{node}}"),
              graph("Proposals", Unit.PER_SECOND, "Entries of the log; one carries many commands.")
                  .with(rates(NODE, MetricName.PROPOSALS), "node {{node}}")
                  .with(rates(NODE, MetricName.PROPOSALS_REFUSED), "node {{node}} refused"),
              graph(
                      "Elections",
                      Unit.PER_SECOND,
                      "Each time a replica stood for one. Expected when a node stops; else a"
                          + " network or a disk is at fault.")
                  .with(rates(NODE, MetricName.ELECTIONS), "node {{node}}"),
              graph(
                      "Farthest follower",
                      Unit.COUNT,
                      "Entries by which the last follower is behind, by the leader's node; dead"
                          + " ones count.")
                  .with(Q.gauge(MetricName.FOLLOWER_LAG_MAX), "node {{node}}"),
              graph(
                      "Age of what followers lack",
                      Unit.SECONDS,
                      "Of followers that answer. Grows when one is slower than the writes that"
                          + " come.")
                  .with(Q.gauge(MetricName.FOLLOWER_LAG_SECONDS), "node {{node}}"),
              graph("Round trip between nodes, 99 %", Unit.SECONDS, "Of heartbeats.")
                  .with(
                      Q.quantile(0.99, MetricName.HEARTBEAT_ROUND_TRIP, WINDOW, NODE),
                      "node {{node}}"),
              graph(
                      "Difference of clock rates",
                      Unit.MILLIONTHS,
                      "How much faster a peer's clock runs. Beyond raft.lease-drift it is not"
                          + " trusted.")
                  .with(Q.gauge(MetricName.CLOCK_RATE), "{{peer}} seen from {{node}}"),
              graph(
                      "Leases trusted",
                      Unit.COUNT,
                      "1 while a leader may answer reads by itself; at 0 each read takes a round.")
                  .with(Q.gauge(MetricName.LEASE_TRUSTED), "node {{node}}"),
              graph(
                      "Groups left out below",
                      Unit.COUNT,
                      "More than 0: the node has more groups than metrics.groups-max and shows none"
                          + " of them singly.")
                  .with(Q.gauge(MetricName.GROUPS_LEFT_OUT), "node {{node}}"),
              table("Leader of each group", Unit.COUNT, "Its node, by number.")
                  .with(max("group", Q.gauge(MetricName.GROUP_LEADER)), "{{group}}"),
              table("Term of each group", Unit.COUNT, "Grows with each election.")
                  .with(max("group", Q.gauge(MetricName.GROUP_TERM)), "{{group}}"),
              table("Entries that followers lack", Unit.COUNT, "By group and the follower's node.")
                  .with(
                      max("group, follower", Q.gauge(MetricName.GROUP_FOLLOWER_LAG)),
                      "{{group}} {{follower}}")),
          List.of());

  private static final Dashboard STORAGE =
      new Dashboard(
          "pontoon-storage",
          "Pontoon / Disk and memory",
          "What is slow, and what is full?",
          List.of(
              graph("Sync of the log", Unit.SECONDS, "Every write waits for one on a majority.")
                  .with(Q.quantile(0.5, MetricName.WAL_FSYNC, WINDOW, NODE), "node {{node}} median")
                  .with(Q.quantile(0.99, MetricName.WAL_FSYNC, WINDOW, NODE), "node {{node}} 99 %"),
              graph(
                      "Records that share a sync",
                      Unit.COUNT,
                      "On the average. Grows with the load, so that a slow disk costs time and not"
                          + " commands.")
                  .with(Q.mean(MetricName.WAL_BATCH_RECORDS, WINDOW, NODE), "node {{node}}"),
              graph("Batches that wait for the log", Unit.COUNT, "Stays low unless the disk hangs.")
                  .with(Q.gauge(MetricName.WAL_QUEUE), "node {{node}}"),
              graph("Written to the log", Unit.BYTES_PER_SECOND, "By node.")
                  .with(rates(NODE, MetricName.WAL_BYTES), "node {{node}}"),
              graph("Free disk", Unit.BYTES, "Of the file system that the data directory is on.")
                  .with(Q.gauge(MetricName.DISK_FREE), "node {{node}}"),
              graph("Log on disk", Unit.BYTES, "Snapshots let it be cut.")
                  .with(Q.gauge(MetricName.WAL_DISK_BYTES), "node {{node}}"),
              graph(
                      "Snapshots",
                      Unit.PER_SECOND,
                      "Taken, and installed from a leader: the latter by replicas that were away"
                          + " for long.")
                  .with(rates(NODE, MetricName.SNAPSHOTS), "node {{node}} taken")
                  .with(rates(NODE, MetricName.SNAPSHOTS_INSTALLED), "node {{node}} installed"),
              graph(
                      "Memory held for snapshots",
                      Unit.BYTES,
                      "Old forms of keys that changed while a snapshot is written.")
                  .with(Q.gauge(MetricName.SNAPSHOT_HELD), "node {{node}}"),
              graph(
                      "Memory of data",
                      Unit.BYTES,
                      "Keys and values, and the line from which writes are refused; 0 stands for"
                          + " none.")
                  .with(Q.gauge(MetricName.DATA_BYTES), "node {{node}}")
                  .with(Q.gauge(MetricName.MEMORY_LIMIT), "node {{node}} limit"),
              graph(
                      "Memory of processes",
                      Unit.BYTES,
                      "What the system counts, and the heap as a part of it. Data lies outside of"
                          + " the heap.")
                  .with(Q.gauge(MetricName.RESIDENT_BYTES), "{{process}} {{instance}}")
                  .with(Q.gauge(MetricName.HEAP_BYTES), "{{process}} {{instance}} heap"),
              graph("Keys", Unit.COUNT, "Each replica counts.")
                  .with(Q.gauge(MetricName.KEYS), "node {{node}}"),
              graph(
                      "Sessions",
                      Unit.COUNT,
                      "Of routers, remembered so that a command that is sent again counts once.")
                  .with(Q.gauge(MetricName.SESSIONS), "node {{node}}")),
          List.of());

  private static final Dashboard CHANGE =
      new Dashboard(
          "pontoon-change",
          "Pontoon / Change",
          "What is moving, and will it end?",
          List.of(
              graph("Still to be moved", Unit.COUNT, "Replicas that join or leave, and slots.")
                  .with(
                      max("cluster, kind", Q.gauge(MetricName.PLACEMENT_PENDING)),
                      "{{cluster}} {{kind}}"),
              graph(
                      "Pinned slots",
                      Unit.COUNT,
                      "Slots kept in one group because commands use them together; at most 256.")
                  .with(max(CLUSTER, Q.gauge(MetricName.PINNED_SLOTS)), "{{cluster}}"),
              graph("Slots moved", Unit.PER_SECOND, "By the node that gave them away.")
                  .with(rates(NODE, MetricName.SLOTS_MIGRATED), "node {{node}}"),
              graph("Data of slots moved", Unit.BYTES_PER_SECOND, "By the node that sends it.")
                  .with(rates(NODE, MetricName.SLOT_BYTES), "node {{node}}"),
              graph(
                      "Slots frozen, 99 %",
                      Unit.SECONDS, "For so long commands for a slot wait at the end of its move.")
                  .with(Q.quantile(0.99, MetricName.SLOT_FREEZE, WINDOW, CLUSTER), "{{cluster}}"),
              graph("Replicas that catch up", Unit.COUNT, "They have no vote yet.")
                  .with(Q.gauge(MetricName.REPLICAS_JOINING), "node {{node}}"),
              graph("Nodes", Unit.COUNT, "That are to hold data, and that are scraped.")
                  .with(max(CLUSTER, Q.gauge(MetricName.MAP_NODES)), "{{cluster}} wanted")
                  .with(count(CLUSTER, Q.gauge(MetricName.GROUPS)), "{{cluster}} there"),
              graph("Members", Unit.COUNT, "Nodes and routers, as gossip has them.")
                  .with(
                      max("cluster, state", Q.gauge(MetricName.MEMBERS)), "{{cluster}} {{state}}"),
              graph(
                      "Taken in",
                      Unit.COUNT,
                      "0 while the cluster does not know a node by its data directory: it is new,"
                          + " or has lost its disk.")
                  .with(Q.gauge(MetricName.NODE_MEMBER), "node {{node}}"),
              table("Started", Unit.TIME, "Each process.")
                  .with(
                      max(PROCESS, Q.gauge(MetricName.START_TIME)) + " * 1000",
                      "{{process}} {{instance}}"),
              table("Versions", Unit.COUNT, "Which process runs which.")
                  .with(
                      count("cluster, process, instance, version", Q.gauge(MetricName.BUILD_INFO)),
                      "")),
          List.of());

  private static final Dashboard PROCESSES =
      new Dashboard(
          "pontoon-processes",
          "Pontoon / Processes",
          "Is it the JVM, or the machine?",
          List.of(
              graph("Processors used", Unit.COUNT, "1 is one processor, all of the time.")
                  .with(rates(PROCESS, MetricName.CPU_SECONDS), "{{process}} {{instance}}"),
              graph(
                      "Time in pauses of the collector",
                      Unit.SHARE,
                      "In it nothing is served. Collections that go on beside the work do not"
                          + " count.")
                  .with(
                      sum(PROCESS, Q.share(MetricName.GC, WINDOW, "gc!~\".*Cycles\"")),
                      "{{process}} {{instance}}"),
              graph("Heap", Unit.BYTES, "Used, and the most that it may be.")
                  .with(Q.gauge(MetricName.JVM_MEMORY, "area=\"heap\""), "{{process}} {{instance}}")
                  .with(
                      Q.gauge(MetricName.JVM_MEMORY_MAX, "area=\"heap\""),
                      "{{process}} {{instance}} limit"),
              graph(
                      "Open files and sockets",
                      Unit.SHARE,
                      "Of those allowed; at 1 no client gets in.")
                  .with(
                      Q.gauge(MetricName.OPEN_FILES) + " / " + Q.gauge(MetricName.OPEN_FILES_MAX),
                      "{{process}} {{instance}}"),
              graph("Threads", Unit.COUNT, "Their number does not depend on clients.")
                  .with(Q.gauge(MetricName.JVM_THREADS), "{{process}} {{instance}}"),
              graph(
                      "Messages that wait for a lane",
                      Unit.COUNT,
                      "Grows when a lane is at its limit.")
                  .with(Q.gauge(MetricName.LANE_INBOX), "node {{node}} lane {{lane}}"),
              graph(
                      "Messages dropped",
                      Unit.PER_SECOND,
                      "A lane's inbox was full; their senders say it again.")
                  .with(
                      rates("cluster, node, lane", MetricName.LANE_DROPPED),
                      "node {{node}} lane {{lane}}"),
              graph("Waits to leave for other nodes", Unit.BYTES, "Grows when a network is slow.")
                  .with(Q.gauge(MetricName.PEER_OUTBOX), "node {{node}}"),
              graph("Gossip dropped", Unit.PER_SECOND, "A little of it does no harm.")
                  .with(rates(NODE, MetricName.GOSSIP_DROPPED), "node {{node}}")
                  .with(rates(ROUTER, MetricName.ROUTER_GOSSIP_DROPPED), "router {{instance}}")),
          List.of());

  private static final Dashboard SECURITY =
      new Dashboard(
          "pontoon-security",
          "Pontoon / Security",
          "Who is kept out, and when do certificates end?",
          List.of(
              graph(
                      "Logins refused",
                      Unit.PER_SECOND,
                      "A client with an old password, or somebody who guesses.")
                  .with(rates(ROUTER, MetricName.AUTH_FAILURES), "router {{instance}}"),
              graph(
                      "Until a certificate ends",
                      Unit.SECONDS,
                      "The one in use that ends first; it rises when all processes have a new one."
                          + " 0 without TLS.")
                  .with(
                      "clamp_min("
                          + min("cluster, use", Q.gauge(MetricName.CERTIFICATE_EXPIRY))
                          + " - time(), 0)",
                      "{{cluster}} {{use}}"),
              graph(
                      "TLS handshakes",
                      Unit.PER_SECOND,
                      "Each costs milliseconds of a processor: clients should keep their"
                          + " connections. Plain ones must have ended before TLS is required.")
                  .with(
                      rates("cluster, use, outcome", MetricName.TLS_HANDSHAKES),
                      "{{cluster}} {{use}} {{outcome}}"),
              graph(
                      "Certificates read anew",
                      Unit.PER_SECOND,
                      "After a failure the process goes on with those from before; its log says"
                          + " what is wrong.")
                  .with(
                      rates("cluster, use, outcome", MetricName.CERTIFICATE_RELOADS),
                      "{{cluster}} {{use}} {{outcome}}")),
          List.of());

  private Dashboards() {}

  static List<Dashboard> all() {
    return List.of(OVERVIEW, CLIENTS, RAFT, STORAGE, CHANGE, PROCESSES, SECURITY);
  }

  private static String rates(String by, MetricName name, String... matchers) {
    return sum(by, Q.rate(name, WINDOW, matchers));
  }

  private static String duration(double q) {
    return Q.quantile(
        q, MetricName.COMMAND, WINDOW, CLUSTER, "command!~\"" + Alerts.blocking() + "\"");
  }

  private static String hits() {
    String hits = rates(CLUSTER, MetricName.KEYSPACE_HITS);
    return hits + " / (" + hits + " + " + rates(CLUSTER, MetricName.KEYSPACE_MISSES) + ")";
  }

  private static String free() {
    return Q.gauge(MetricName.DISK_FREE) + " / " + Q.gauge(MetricName.DISK_SIZE);
  }

  private static String memory() {
    return Q.gauge(MetricName.DATA_BYTES) + " / (" + Q.gauge(MetricName.MEMORY_LIMIT) + " > 0)";
  }
}
