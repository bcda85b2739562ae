package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.addresses;
import static io.pontoon.common.config.ValueKind.choice;
import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.host;
import static io.pontoon.common.config.ValueKind.integer;
import static io.pontoon.common.config.ValueKind.nodes;
import static io.pontoon.common.config.ValueKind.optionalPath;
import static io.pontoon.common.config.ValueKind.path;
import static io.pontoon.common.config.ValueKind.size;
import static io.pontoon.common.config.ValueKind.word;

import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.Preset;
import io.pontoon.common.config.choice.ReadLevel;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClientPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The settings of a node: {@code config.get(NodeConfig.LANES)}. Durations are milliseconds, sizes
 * bytes. Immutable.
 */
public final class NodeConfig {
  public static final Setting<Integer> NODE_ID =
      Setting.of("node.id", ValueKind.nodeId(), "1", "this node's number in cluster.nodes");
  public static final Setting<String> NODE_HOST =
      Setting.of(
          "node.host",
          host(),
          "127.0.0.1",
          "the host name or address that other members use to reach this node");
  public static final Setting<String> NODE_BIND =
      Setting.of(
          "node.bind", host(), "127.0.0.1", "the address to listen on for peers and routers");
  public static final Setting<Integer> NODE_PORT =
      Setting.of("node.port", integer(1, 65_535), "7001", "the port for peers and routers");
  public static final Setting<Integer> CLIENT_PORT =
      Setting.of(
          "client.port",
          integer(0, 65_535),
          "0",
          "the port for cluster-aware clients; further lanes use the following ports; 0: none");
  public static final Setting<ReadLevel> CLIENT_CONSISTENCY =
      Setting.of(
          "client.consistency",
          choice(ReadLevel.class, ReadLevel.SYNONYMS),
          "strong",
          "the default read consistency at client.port");
  public static final Setting<Integer> CLIENT_MAX =
      Setting.of(
          "client.max-clients",
          integer("clients", 1, 1_000_000),
          "10000",
          "maximum number of clients at client.port");
  public static final Setting<Integer> WARM_UP_MAX =
      Setting.of(
          "warm-up.max",
          duration("0", "10m"),
          "20s",
          "how long a started node may wait for its JIT compilers before it takes leaderships"
              + " back");

  public static final Setting<String> NODE_ZONE =
      Setting.of("node.zone", word(64), "", "this node's failure zone");

  public static final Setting<String> CLUSTER_NAME =
      Setting.of(
          "cluster.name",
          ValueKind.name(64),
          "pontoon",
          "the cluster's name; nodes and data directories of other clusters are rejected");
  public static final Setting<String> CLUSTER_FORK =
      Setting.of(
          "cluster.fork",
          word(64),
          "",
          "makes copied data directories a cluster of their own; the same name on all its nodes"
              + " and routers");
  public static final Setting<List<NodeAddress>> CLUSTER_NODES =
      Setting.of(
          "cluster.nodes",
          nodes(),
          "",
          "the nodes that form the cluster at its first start; empty: this node alone");
  public static final Setting<List<HostPort>> CLUSTER_SEEDS =
      Setting.of(
          "cluster.seeds",
          addresses(),
          "",
          "addresses of a running cluster, which this node joins; a founder without data asks them"
              + " before it creates a cluster; a name may resolve to several");
  public static final Setting<Integer> CLUSTER_SEED_WAIT =
      Setting.of(
          "cluster.seed-wait",
          duration("0", "24h"),
          "20s",
          "how long a founder without data waits for seeds that refuse connections, if no"
              + " router knows a cluster");
  public static final Setting<Integer> CLUSTER_SHARDS =
      Setting.of(
          "cluster.shards",
          integer(1, 10_000),
          "1",
          "number of shard groups, created at the first start; unless it is given, the number then"
              + " follows load and size (the CONFIG option auto-shards)");
  public static final Setting<Integer> CLUSTER_REPLICAS =
      Setting.of(
          "cluster.replicas", integer(1, 9), "3", "replicas per group, at most one per node");
  public static final Setting<Integer> CLUSTER_VERSION =
      Setting.of(
          "cluster.version",
          integer(0, 1_000_000),
          "0",
          "initial cluster version, equal on all nodes; a lower one admits older builds; 0: the"
              + " highest that this build supports");
  public static final Setting<PrefixRules> CLUSTER_PREFIX_RULES =
      Setting.of(
          "cluster.prefix-rules",
          ValueKind.prefixRules(),
          "bull:*:,rq:",
          "initial prefix rules of a new cluster, equal on all nodes; empty: none");
  public static final Setting<Integer> CLUSTER_DEFAULT_EXPIRY =
      Setting.of(
          "cluster.default-expiry",
          integer("seconds", 0, Integer.MAX_VALUE),
          "0",
          "initial value of the CONFIG option default-expiry, equal on all nodes; 0: none");
  public static final Setting<Integer> RING_VIRTUAL_NODES =
      Setting.of(
          "ring.virtual-nodes",
          integer(1, 1_000),
          "32",
          "maximum number of virtual nodes per group on the hash ring");

  public static final Setting<Path> DATA_DIR =
      Setting.of("data-dir", path(), "./data", "directory for the log and snapshots");
  public static final Setting<Integer> LANES =
      Setting.of(
          "lanes",
          integer(0, 256),
          "0",
          "threads that own the replicas, at most one for each processor; 0: half as many, at least"
              + " one");
  public static final Setting<Integer> LANE_INBOX_MAX =
      Setting.of(
          "lane.inbox-max",
          integer("frames", 16, 1_000_000),
          "4096",
          "maximum queued frames per lane, above which requests get BUSY");

  public static final Setting<Preset> PRESET =
      Setting.of(
          "preset",
          choice(Preset.class, Preset.SYNONYMS),
          "none",
          "named defaults for wal.fsync, snapshot.after-bytes and snapshot.after-age");

  public static final Setting<FsyncPolicy> WAL_FSYNC =
      Setting.of(
          "wal.fsync",
          choice(FsyncPolicy.class, Map.of("no", FsyncPolicy.OS)),
          "always",
          "when the log is synced to disk; everysec and os can lose acknowledged writes in a power"
              + " failure");
  public static final Setting<Long> WAL_SEGMENT_BYTES =
      Setting.of(
          "wal.segment-bytes",
          size("64kb", "1gb"),
          "16mb",
          "size of a log segment; smaller on a disk below 512 MB");
  public static final Setting<Long> WAL_MAX_RECORD_BYTES =
      Setting.of(
          "wal.max-record-bytes",
          size("16kb", "128mb"),
          "20mb",
          "largest record that this node proposes as a leader, and so the largest batch of"
              + " commands");

  public static final Setting<Long> WAL_BYTES_MAX =
      Setting.of(
          "wal.bytes-max",
          size("0", "16tb"),
          "0",
          "log size above which the groups in its oldest segment take a snapshot; 0: twice the"
              + " node's data, at least 1 GB; lower on a small disk");

  public static final Setting<Integer> RAFT_TICK =
      Setting.of("raft.tick", duration("1ms", "1s"), "25ms", "interval of a group's timers");
  public static final Setting<Integer> RAFT_HEARTBEAT =
      Setting.of(
          "raft.heartbeat",
          duration("5ms", "10s"),
          "50ms",
          "interval between a leader's heartbeats");
  public static final Setting<Integer> RAFT_ELECTION_TIMEOUT =
      Setting.of(
          "raft.election-timeout",
          duration("20ms", "1m"),
          "300ms",
          "minimum time without a heartbeat before a follower starts an election");
  public static final Setting<Switch> RAFT_LEASE =
      Setting.of(
          "raft.lease",
          choice(Switch.class, Switch.SYNONYMS),
          "on",
          "whether STRONG reads use a leader lease; off: each needs a round trip to a majority");
  public static final Setting<Integer> RAFT_HIBERNATE_AFTER =
      Setting.of(
          "raft.hibernate-after",
          duration("0", "1h"),
          "3s",
          "time without a write after which a group is no longer ticked; 0: never, and each group"
              + " sends its own heartbeats");
  public static final Setting<Integer> RAFT_LEASE_DRIFT =
      Setting.of(
          "raft.lease-drift",
          integer("percent", 1, 90),
          "10",
          "maximum clock drift between two machines; leases for STRONG reads rely on it");
  public static final Setting<Long> RAFT_APPEND_BYTES_MAX =
      Setting.of(
          "raft.append-bytes-max",
          size("1kb", "64mb"),
          "1mb",
          "maximum size of a message to a follower, unless it has a single entry");
  public static final Setting<Integer> RAFT_INFLIGHT_MAX =
      Setting.of(
          "raft.inflight-max",
          integer("messages", 1, 10_000),
          "64",
          "maximum unacknowledged messages per follower and group");
  public static final Setting<Integer> RAFT_BATCH_INTERVAL =
      Setting.of(
          "raft.batch-interval",
          duration("0", "1s"),
          "5ms",
          "how often a busy leader sends entries to the followers that a majority does not need;"
              + " 0: each entry at once");
  public static final Setting<Long> RAFT_LOG_BYTES_MAX =
      Setting.of(
          "raft.log-bytes-max",
          size("64kb", "16gb"),
          "8mb",
          "maximum size of a group's log in memory; a follower further behind is served from disk");

  public static final Setting<Integer> RAFT_CHECKSUM_EVERY =
      Setting.of(
          "raft.checksum-every",
          duration("0ms", "7d"),
          "60s",
          "interval between checksum comparisons of an active group's replicas; 0: only on"
              + " request");

  public static final Setting<Long> SNAPSHOT_AFTER_BYTES =
      Setting.of(
          "snapshot.after-bytes",
          size("16kb", "64gb"),
          "64mb",
          "log size of a group that triggers a snapshot and log truncation");
  public static final Setting<Integer> SNAPSHOT_AFTER_AGE =
      Setting.of(
          "snapshot.after-age",
          duration("0", "7d"),
          "0",
          "a group also takes a snapshot when its oldest entry that no snapshot covers is this old;"
              + " 0: by size only");
  public static final Setting<Integer> SNAPSHOT_DISK_SHARE =
      Setting.of(
          "snapshot.disk-share",
          integer("percent", 1, 100),
          "25",
          "share of disk time for writing snapshots, unless the log has reached twice its limit");
  public static final Setting<Integer> SNAPSHOT_TRANSFERS_MAX =
      Setting.of(
          "snapshot.transfers-max",
          integer("snapshots", 1, 64),
          "3",
          "maximum concurrent snapshot transfers from this node, and to it");
  public static final Setting<Long> MEMORY_MAX =
      Setting.of(
          "memory.max",
          size("0", "16tb"),
          "0",
          "data size above which writes fail with OOM or, with tiering, idle values move to disk;"
              + " 0: derived from the machine's or container's memory");
  public static final Setting<Long> TIERING_DATA_MAX =
      Setting.of(
          "tiering.data-max",
          size("0", "16tb"),
          "0",
          "data size that the node holds by moving idle values to disk, about ten times memory.max"
              + " at most; 0: all data stays in memory");
  public static final Setting<Path> TIERING_DIR =
      Setting.of(
          "tiering.dir",
          optionalPath(),
          "",
          "directory in which the node makes a directory for its cold files, which need not"
              + " survive a restart; empty: data-dir");
  public static final Setting<Long> MEMORY_BUFFERS_MAX =
      Setting.of(
          "memory.buffers-max",
          size("0", "1tb"),
          "0",
          "heap that all groups of a node share for log tails, waiting commands and other buffers;"
              + " 0: a quarter of the heap");
  public static final Setting<EvictionPolicy> MEMORY_POLICY =
      Setting.of(
          "memory.policy",
          choice(EvictionPolicy.class, Map.of()),
          "noeviction",
          "which keys are evicted above memory.max or a tiered node's capacity, as Redis's"
              + " maxmemory-policy; the same at all nodes");
  public static final Setting<Integer> MEMORY_SAMPLES =
      Setting.of(
          "memory.samples",
          integer("keys", 1, 64),
          "5",
          "keys sampled per eviction; more samples are more accurate and slower");

  public static final Setting<Integer> SWEEP_INTERVAL =
      Setting.of(
          "expiry.sweep-interval",
          duration("0", "1h"),
          "0",
          "how often a leader deletes expired keys, which no command sees meanwhile; 0: at every"
              + " raft.tick");

  public static final Setting<Integer> STOP_WAIT =
      Setting.of(
          "node.stop-wait",
          duration("0", "1h"),
          "0",
          "how long shutdown waits while a group would lose its majority without this node");

  public static final Setting<Integer> SESSION_MAX =
      Setting.of(
          "session.max",
          integer("sessions", 16, 1_000_000),
          "10000",
          "maximum sessions per group; sessions deduplicate retried commands; the value of a"
              + " group's leader applies");
  public static final Setting<Integer> SESSION_EXPIRY =
      Setting.of(
          "session.expiry",
          duration("1s", "7d"),
          "1h",
          "idle time after which a session expires; the value of a group's leader applies");

  public static final Setting<Path> BACKUP_DIR =
      Setting.of(
          "backup.dir",
          optionalPath(),
          "",
          "the directory below which BACKUP PATH saves; none: clients may not save here");

  public static final Setting<String> METRICS_BIND =
      Setting.of(
          "metrics.bind", host(), "127.0.0.1", "the address to listen on for HTTP (/metrics)");
  public static final Setting<Switch> METRICS_JMX =
      Setting.of(
          "metrics.jmx",
          choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether to show the metrics as JMX MBeans too; this opens no port");
  public static final Setting<Integer> METRICS_PORT =
      Setting.of(
          "metrics.port",
          integer(-1, 65_535),
          "-1",
          "the port of /metrics; -1: none, 0 picks a free one");

  public static final Setting<Path> FAULT_FILE =
      Setting.of(
          "fault.file",
          optionalPath(),
          "",
          "for tests only: a file that controls clock, disk and network faults; empty: off");

  public static final Setting<Switch> FAULT_COMMAND =
      Setting.of(
          "fault.command",
          choice(Switch.class, Switch.SYNONYMS),
          "off",
          "whether administrators may delay and cut this node's links with FAULT; on in dev and"
              + " cluster start");
  public static final Setting<Integer> METRICS_GROUPS_MAX =
      Setting.of(
          "metrics.groups-max",
          integer("groups", 0, 1_000_000),
          "256",
          "maximum groups on a node for which /metrics has per-group series; above it there are"
              + " none");

  public static final Schema SCHEMA =
      new Schema(
              List.of(
                  NODE_ID,
                  NODE_HOST,
                  NODE_BIND,
                  NODE_PORT,
                  CLIENT_PORT,
                  CLIENT_CONSISTENCY,
                  CLIENT_MAX,
                  NODE_ZONE,
                  STOP_WAIT,
                  CLUSTER_NAME,
                  CLUSTER_FORK,
                  CLUSTER_NODES,
                  CLUSTER_SEEDS,
                  CLUSTER_SEED_WAIT,
                  CLUSTER_SHARDS,
                  CLUSTER_REPLICAS,
                  CLUSTER_VERSION,
                  CLUSTER_PREFIX_RULES,
                  CLUSTER_DEFAULT_EXPIRY,
                  RING_VIRTUAL_NODES,
                  DATA_DIR,
                  LANES,
                  LANE_INBOX_MAX,
                  PRESET,
                  WAL_FSYNC,
                  WAL_SEGMENT_BYTES,
                  WAL_MAX_RECORD_BYTES,
                  WAL_BYTES_MAX,
                  RAFT_TICK,
                  RAFT_HEARTBEAT,
                  RAFT_ELECTION_TIMEOUT,
                  RAFT_LEASE,
                  RAFT_LEASE_DRIFT,
                  RAFT_HIBERNATE_AFTER,
                  RAFT_APPEND_BYTES_MAX,
                  RAFT_INFLIGHT_MAX,
                  RAFT_BATCH_INTERVAL,
                  RAFT_LOG_BYTES_MAX,
                  RAFT_CHECKSUM_EVERY,
                  SNAPSHOT_AFTER_BYTES,
                  SNAPSHOT_AFTER_AGE,
                  SNAPSHOT_DISK_SHARE,
                  SNAPSHOT_TRANSFERS_MAX,
                  MEMORY_MAX,
                  MEMORY_BUFFERS_MAX,
                  MEMORY_POLICY,
                  MEMORY_SAMPLES,
                  TIERING_DATA_MAX,
                  TIERING_DIR,
                  SWEEP_INTERVAL,
                  SESSION_MAX,
                  SESSION_EXPIRY,
                  BACKUP_DIR,
                  WARM_UP_MAX,
                  METRICS_BIND,
                  METRICS_PORT,
                  METRICS_JMX,
                  METRICS_GROUPS_MAX,
                  FAULT_COMMAND,
                  FAULT_FILE))
          .and(LogConfig.ALL)
          .and(AuditConfig.ALL)
          .and(AuthConfig.ALL)
          .and(LimitConfig.ALL)
          .and(TlsConfig.ALL)
          .and(MembershipConfig.ALL)
          .and(PlacementConfig.ALL)
          .with(Aliases.OF_NODE)
          .withOptions();

  private final Values values;

  private NodeConfig(Values values) {
    this.values = values;
  }

  /** Every setting at its default: a cluster of one. */
  public static NodeConfig defaults() {
    return new NodeConfig(Values.defaults(SCHEMA));
  }

  /**
   * Defaults, then the file, then the environment, then flags; the later wins.
   *
   * @param file null for none
   * @param flags name to text, without the dashes
   */
  public static NodeConfig read(
      Path file, Map<String, String> environment, Map<String, String> flags)
      throws StartupException {
    NodeConfig config =
        new NodeConfig(
            ConfigReader.read(SCHEMA, file, environment, flags).withZoneOfOption(NODE_ZONE));
    config.check();
    config.tls().check();
    return config;
  }

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** The settings of the node's own client port: a router's, with this node's users and limits. */
  public RouterConfig ofClientPort() {
    RouterConfig port =
        RouterConfig.defaults()
            .withOptions(values.options())
            .with(RouterConfig.ZONE, get(NODE_ZONE))
            .with(RouterConfig.CONSISTENCY, get(CLIENT_CONSISTENCY))
            .with(RouterConfig.MAX_CLIENTS, get(CLIENT_MAX));
    for (List<Setting<?>> shared :
        List.of(AuditConfig.ALL, AuthConfig.ALL, LimitConfig.ALL, LogConfig.ALL)) {
      for (Setting<?> setting : shared) {
        port = copy(setting, port);
      }
    }
    return port;
  }

  private <T> RouterConfig copy(Setting<T> setting, RouterConfig to) {
    return to.with(setting, get(setting));
  }

  /** {@link PlacementConfig#GROUP_BYTES_MAX} if it was given, else 0. */
  public long groupBytesMax() {
    return values.isGiven(PlacementConfig.GROUP_BYTES_MAX)
        ? get(PlacementConfig.GROUP_BYTES_MAX)
        : 0;
  }

  /** Whether {@link #CLUSTER_SHARDS} was given, which fixes a new cluster's number of groups. */
  public boolean fixesShards() {
    return values.isGiven(CLUSTER_SHARDS);
  }

  /** Its settings of TLS. */
  public TlsConfig tls() {
    return new TlsConfig(values);
  }

  /** The same with one value changed; the value is not checked against its range. */
  public <T> NodeConfig with(Setting<T> setting, T value) {
    return new NodeConfig(values.with(setting, value));
  }

  /**
   * {@link #LANES}, its 0 resolved. More threads than processors would only share each command's
   * work among more wake-ups.
   */
  public int lanes() {
    int processors = Runtime.getRuntime().availableProcessors();
    int lanes = get(LANES);
    return lanes > 0 ? Math.min(lanes, processors) : Math.max(1, processors / 2);
  }

  /** {@link #CLIENT_PORT} and those behind it: one for each lane. */
  public ClientPorts clientPorts() {
    return new ClientPorts(get(CLIENT_PORT), lanes());
  }

  /** {@link #CLUSTER_NODES}, its emptiness resolved: never empty, and this node is among them. */
  public List<NodeAddress> clusterNodes() {
    List<NodeAddress> nodes = get(CLUSTER_NODES);
    return nodes.isEmpty()
        ? List.of(new NodeAddress(get(NODE_ID), get(NODE_HOST), get(NODE_PORT), get(NODE_ZONE)))
        : nodes;
  }

  /**
   * The host under which others reach this node: {@link #NODE_HOST} or, where nobody has set that,
   * what {@link #CLUSTER_NODES} has.
   */
  public String ownHost() {
    String own = get(NODE_HOST);
    if (!own.equals(NODE_HOST.defaultText())) {
      return own;
    }
    return clusterNodes().stream()
        .filter(node -> node.id() == get(NODE_ID))
        .map(NodeAddress::host)
        .findFirst()
        .orElse(own);
  }

  /** The name under which the cluster's processes greet each other and report metrics. */
  public String clusterName() {
    return clusterName(get(CLUSTER_NAME), get(CLUSTER_FORK));
  }

  /** No {@code cluster.name} contains a slash, so a fork's name is no other cluster's. */
  static String clusterName(String name, String fork) {
    return fork.isEmpty() ? name : name + "/" + fork;
  }

  /** Whether this node joins a cluster that there is, and founds none. */
  public boolean joins() {
    return !get(CLUSTER_SEEDS).isEmpty()
        && get(CLUSTER_NODES).stream().noneMatch(node -> node.id() == get(NODE_ID));
  }

  /** What no setting can check alone. */
  private void check() throws StartupException {
    int id = get(NODE_ID);
    if (!joins() && clusterNodes().stream().noneMatch(node -> node.id() == id)) {
      throw StartupException.configuration(
          "node.id: node " + id + " is not in cluster.nodes, which has " + clusterNodes());
    }
    if (get(CLIENT_PORT) + lanes() > 65_536) {
      throw StartupException.configuration(
          "client.port: " + lanes() + " lanes need as many ports from " + get(CLIENT_PORT) + " on");
    }
    if (get(RAFT_HEARTBEAT) < get(RAFT_TICK)) {
      throw StartupException.configuration(
          "raft.heartbeat: "
              + get(RAFT_HEARTBEAT)
              + " ms is less than raft.tick, "
              + get(RAFT_TICK)
              + " ms");
    }
    if (get(RAFT_ELECTION_TIMEOUT) < 2 * get(RAFT_HEARTBEAT)) {
      throw StartupException.configuration(
          "raft.election-timeout: "
              + get(RAFT_ELECTION_TIMEOUT)
              + " ms is less than twice raft.heartbeat, "
              + get(RAFT_HEARTBEAT)
              + " ms");
    }
    if (get(RAFT_HIBERNATE_AFTER) != 0 && get(RAFT_HIBERNATE_AFTER) < get(RAFT_ELECTION_TIMEOUT)) {
      throw StartupException.configuration(
          "raft.hibernate-after: "
              + get(RAFT_HIBERNATE_AFTER)
              + " ms is less than raft.election-timeout, "
              + get(RAFT_ELECTION_TIMEOUT)
              + " ms");
    }
  }
}
