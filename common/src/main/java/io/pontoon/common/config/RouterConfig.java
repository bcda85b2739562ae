package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.choice;
import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.host;
import static io.pontoon.common.config.ValueKind.integer;
import static io.pontoon.common.config.ValueKind.nodes;
import static io.pontoon.common.config.ValueKind.optionalPath;
import static io.pontoon.common.config.ValueKind.size;
import static io.pontoon.common.config.ValueKind.text;
import static io.pontoon.common.config.ValueKind.word;

import io.pontoon.common.config.choice.CommandOrder;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.Preset;
import io.pontoon.common.config.choice.ReadLevel;
import io.pontoon.common.config.choice.Switch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The settings of a router: {@code config.get(RouterConfig.PORT)}. Durations are milliseconds,
 * sizes bytes. Immutable.
 */
public final class RouterConfig {
  public static final Setting<String> BIND =
      Setting.of("router.bind", host(), "127.0.0.1", "the address to listen on for clients");
  public static final Setting<Integer> PORT =
      Setting.of(
          "router.port", integer(0, 65_535), "6379", "the port for clients; 0 picks a free one");
  public static final Setting<Integer> TEXT_PORT =
      Setting.of(
          "text.port",
          integer(0, 65_535),
          "0",
          "a port for telnet, with a login prompt and plain-text replies, usually 6000; 0: none");
  public static final Setting<Integer> LOOPS =
      Setting.of(
          "router.loops",
          integer(0, 256),
          "0",
          "threads that serve clients; 0: a quarter of the processors, at least one");

  public static final Setting<String> CLUSTER_NAME =
      Setting.of(
          "cluster.name",
          ValueKind.name(64),
          "pontoon",
          "the cluster's name; nodes of other clusters are rejected");
  public static final Setting<String> CLUSTER_FORK =
      Setting.of("cluster.fork", ValueKind.word(64), "", "the nodes' cluster.fork");
  public static final Setting<List<NodeAddress>> CLUSTER_NODES =
      Setting.of(
          "cluster.nodes",
          nodes(),
          "1@127.0.0.1:7001",
          "seed nodes for fetching the cluster map at startup; one live node is enough; update the"
              + " list when nodes are replaced");

  public static final Setting<Integer> DEADLINE =
      Setting.of(
          "router.deadline",
          duration("10ms", "5m"),
          "5s",
          "how long a command is retried before it fails");
  public static final Setting<ReadLevel> CONSISTENCY =
      Setting.of(
          "router.consistency",
          choice(ReadLevel.class, ReadLevel.SYNONYMS),
          "strong",
          "the default read consistency");
  public static final Setting<Long> NEAR_CACHE =
      Setting.of(
          "router.near-cache",
          size("0", "64gb"),
          "64mb",
          "size of the router's cache for reads at ANY with MAXLAG; 0: none");
  public static final Setting<Long> NEAR_CACHE_VALUE_MAX =
      Setting.of(
          "router.near-cache-value-max", size("0", "16mb"), "64kb", "largest reply that is cached");
  public static final Setting<Integer> HEDGE =
      Setting.of(
          "router.hedge",
          integer("percent", 0, 100),
          "5",
          "share of reads that may be hedged to a second replica when the first is slow; 0: none");
  public static final Setting<String> ZONE =
      Setting.of(
          "router.zone",
          word(64),
          "",
          "this router's failure zone; follower reads prefer replicas in it, and its traffic"
              + " attracts leaders");

  public static final Setting<Integer> STOP_DELAY =
      Setting.of(
          "router.stop-delay",
          duration("0", "10m"),
          "0",
          "how long a stopping router still accepts clients, so that the load balancer can notice");
  public static final Setting<Integer> STOP_WAIT =
      Setting.of(
          "router.stop-wait",
          duration("0", "10m"),
          "5s",
          "how long a stopping router waits, after router.stop-delay, for clients to become idle"
              + " before it disconnects them");
  public static final Setting<Integer> CONNECTION_AGE_MAX =
      Setting.of(
          "router.connection-age-max",
          duration("0", "24d"),
          "0",
          "age at which a connection is closed when idle, so that clients spread over new routers;"
              + " up to a quarter earlier; 0: never");

  public static final Setting<Integer> MAX_CLIENTS =
      Setting.of(
          "router.max-clients",
          integer("clients", 1, 1_000_000),
          "10000",
          "maximum number of clients");
  public static final Setting<Integer> PIPELINE_MAX =
      Setting.of(
          "router.pipeline-max",
          integer("commands", 16, 1_000_000),
          "10000",
          "pending commands per client, above which its socket is not read");
  public static final Setting<CommandOrder> PIPELINE_ORDER =
      Setting.of(
          "pipeline.order",
          ValueKind.choice(CommandOrder.class, Map.of()),
          "connection",
          "whether pipelined commands take effect in the order sent across groups, or only within"
              + " each group");
  public static final Setting<Integer> TIMEOUT =
      Setting.of(
          "timeout",
          integer("seconds", 0, Integer.MAX_VALUE),
          "0",
          "idle time after which a client is disconnected, unless it is blocked; 0: never");

  public static final Setting<Long> PROTO_MAX_BULK_LEN =
      Setting.of(
          "proto-max-bulk-len",
          size("1mb", "2047mb"),
          "512mb",
          "longest argument of a command; no string can be longer than 512mb whatever this is");
  public static final Setting<Long> PIECE_BYTES =
      Setting.of(
          "router.piece-bytes",
          size("256", "1mb"),
          "1mb",
          "a command of more than 16 times this size enters the log in pieces of this size");
  public static final Setting<Long> CLIENT_QUERY_BUFFER_LIMIT =
      Setting.of(
          "client-query-buffer-limit",
          size("1mb", "2047mb"),
          "1gb",
          "query buffer size above which a client is disconnected");
  public static final Setting<Long> CLIENT_OUTPUT_LIMIT =
      Setting.of(
          "client-output-limit",
          size("64kb", "16gb"),
          "256mb",
          "output buffer size above which a client is disconnected");
  public static final Setting<Long> CLIENT_OUTPUT_PAUSE =
      Setting.of(
          "client-output-pause",
          size("4kb", "1gb"),
          "1mb",
          "output buffer size above which a client's next commands wait, unless its query buffer is"
              + " larger");
  public static final Setting<Long> MAXMEMORY_CLIENTS =
      Setting.of(
          "maxmemory-clients",
          size("0", "1024gb"),
          "0",
          "total size of output buffers above which the client with the largest is disconnected; 0:"
              + " half the heap");

  public static final Setting<EvictionPolicy> MEMORY_POLICY =
      Setting.of(
          "memory.policy",
          choice(EvictionPolicy.class, Map.of()),
          "noeviction",
          "the nodes' setting of this name, for CONFIG GET and INFO");

  public static final Setting<Preset> PRESET =
      Setting.of(
          "preset", NodeConfig.PRESET.kind(), "none", "the nodes' preset, for its wal.fsync");

  public static final Setting<FsyncPolicy> WAL_FSYNC =
      Setting.of(
          "wal.fsync",
          NodeConfig.WAL_FSYNC.kind(),
          "always",
          "the nodes' setting of this name, for CONFIG GET appendfsync");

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

  /** Who is served by the REST API and the web console. */
  public enum HttpApi {
    LOCAL,
    ON,
    OFF
  }

  public static final Setting<HttpApi> HTTP_API =
      Setting.of(
          "http.api",
          choice(
              HttpApi.class,
              Map.of(
                  "yes", HttpApi.ON, "true", HttpApi.ON, "no", HttpApi.OFF, "false", HttpApi.OFF)),
          "local",
          "who gets the REST API and the console at metrics.port; local: clients on loopback, on:"
              + " all who reach the port");
  public static final Setting<String> HTTP_HOSTS =
      Setting.of(
          "http.hosts",
          text(),
          "",
          "host names, separated by commas, by which the REST API and the console may be called,"
              + " besides localhost and IP addresses");

  public static final Setting<Integer> HTTP_IDLE_TIMEOUT =
      Setting.of(
          "http.idle-timeout",
          duration("1s", "1d"),
          "75s",
          "how long a client of metrics.port may be silent; keep it above a load balancer's");

  public static final Setting<Integer> WARM_UP_MAX =
      Setting.of(
          "warm-up.max",
          duration("0", "10m"),
          "20s",
          "how long a router that joins a busy cluster may run a built-in workload before /ready"
              + " succeeds");

  public static final Schema SCHEMA =
      new Schema(
              List.of(
                  BIND,
                  PORT,
                  TEXT_PORT,
                  LOOPS,
                  CLUSTER_NAME,
                  CLUSTER_FORK,
                  CLUSTER_NODES,
                  DEADLINE,
                  CONSISTENCY,
                  NEAR_CACHE,
                  NEAR_CACHE_VALUE_MAX,
                  HEDGE,
                  ZONE,
                  WARM_UP_MAX,
                  STOP_DELAY,
                  STOP_WAIT,
                  CONNECTION_AGE_MAX,
                  MAX_CLIENTS,
                  PIPELINE_MAX,
                  PIPELINE_ORDER,
                  TIMEOUT,
                  PROTO_MAX_BULK_LEN,
                  PIECE_BYTES,
                  CLIENT_QUERY_BUFFER_LIMIT,
                  CLIENT_OUTPUT_LIMIT,
                  CLIENT_OUTPUT_PAUSE,
                  MAXMEMORY_CLIENTS,
                  MEMORY_POLICY,
                  PRESET,
                  WAL_FSYNC,
                  BACKUP_DIR,
                  METRICS_BIND,
                  METRICS_PORT,
                  METRICS_JMX,
                  HTTP_API,
                  HTTP_HOSTS,
                  HTTP_IDLE_TIMEOUT))
          .and(LogConfig.ALL)
          .and(SentinelConfig.ALL)
          .and(AuditConfig.ALL)
          .and(AuthConfig.ALL)
          .and(LimitConfig.ALL)
          .and(TlsConfig.ALL)
          .and(MembershipConfig.ALL)
          .with(Aliases.OF_ROUTER)
          .withOptions();

  private final Values values;

  private RouterConfig(Values values) {
    this.values = values;
  }

  /** Every setting at its default. */
  public static RouterConfig defaults() {
    return new RouterConfig(Values.defaults(SCHEMA));
  }

  /**
   * Defaults, then the file, then the environment, then flags; the later wins.
   *
   * @param file null for none
   * @param flags name to text, without the dashes
   */
  public static RouterConfig read(
      Path file, Map<String, String> environment, Map<String, String> flags)
      throws StartupException {
    RouterConfig config =
        new RouterConfig(
            ConfigReader.read(SCHEMA, file, environment, flags).withZoneOfOption(ZONE));
    config.check();
    config.tls().check();
    return config;
  }

  /** As {@link #read}, without checking that the settings fit each other. */
  public static RouterConfig readUnchecked(
      Map<String, String> environment, Map<String, String> flags) throws StartupException {
    return new RouterConfig(ConfigReader.read(SCHEMA, null, environment, flags));
  }

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** The start values of CONFIG options, normalized, by the options' names. */
  public SortedMap<String, String> options() {
    return values.options();
  }

  /** The same with these further start values, which must be normalized. */
  public RouterConfig withOptions(Map<String, String> more) {
    return new RouterConfig(values.withOptions(more));
  }

  /** Its settings of TLS. */
  public TlsConfig tls() {
    return new TlsConfig(values);
  }

  /** The same with all these settings of TLS. */
  public RouterConfig with(TlsConfig tls) {
    Values changed = values;
    for (Setting<?> setting : TlsConfig.ALL) {
      changed = changed.with(setting, tls.get(setting));
    }
    return new RouterConfig(changed);
  }

  /** The same with one value changed; the value is not checked against its range. */
  public <T> RouterConfig with(Setting<T> setting, T value) {
    return new RouterConfig(values.with(setting, value));
  }

  /** {@link #LOOPS}, its 0 resolved. */
  public int loops() {
    int loops = get(LOOPS);
    return loops > 0 ? loops : Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
  }

  private void check() throws StartupException {
    if (get(CLUSTER_NODES).isEmpty()) {
      throw StartupException.configuration(
          "cluster.nodes: a router needs at least one node to ask");
    }
    if (get(CLIENT_OUTPUT_PAUSE) > get(CLIENT_OUTPUT_LIMIT)) {
      throw StartupException.configuration(
          "client-output-pause: "
              + get(CLIENT_OUTPUT_PAUSE)
              + " is more than client-output-limit, "
              + get(CLIENT_OUTPUT_LIMIT));
    }
  }

  /** See {@link NodeConfig#clusterName()}. */
  public String clusterName() {
    return NodeConfig.clusterName(get(CLUSTER_NAME), get(CLUSTER_FORK));
  }
}
