package io.pontoon.common.config;

import static io.pontoon.common.config.Alias.converted;
import static io.pontoon.common.config.Alias.of;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The other names of settings: those of Redis and of other key-value stores. */
@NullMarked
final class Aliases {
  /** Variables that are read without the prefix; everything else overrides them. */
  static final Map<String, String> BARE_VARIABLES = Map.of("RAFT_DIR", "data-dir");

  private static final List<Alias> BOTH =
      List.of(
          of("cluster-id", "cluster.name"),
          of("loglevel", "log-level"),
          of("logfile", "log-file"),
          of("appendfsync", "wal.fsync"),
          of("maxmemory-policy", "memory.policy"),
          of("tls-cert-file", "tls.clients.cert-file"),
          of("tls-key-file", "tls.clients.key-file"),
          of("tls-ca-cert-file", "tls.clients.ca-file"),
          of("tls-auth-clients", "tls.clients.auth"),
          of("tls-auth-clients-user", "tls.clients.user"),
          of("initial-cluster", "cluster.nodes"),
          converted(
              "listen-client-urls",
              "metrics.bind and metrics.port, the HTTP port, from one URL",
              url("metrics.bind", "metrics.port")),
          converted(
              "advertise-client-urls",
              "nothing: HTTP clients are never redirected",
              url("metrics.bind", "metrics.port").andThen(checked -> Map.of())),
          converted("grpc-port", "refused: there is no gRPC", Aliases::grpc));

  static final List<Alias> OF_NODE =
      withBoth(
          of("node-id", "node.id"),
          of("host", "node.host"),
          of("cluster-port", "node.port"),
          of("port", "client.port").withoutVariable(),
          of("consistency", "client.consistency").withoutVariable(),
          of("max-clients", "client.max-clients").withoutVariable(),
          of("seed", "cluster.seeds"),
          of("seeds", "cluster.seeds"),
          of("shards", "cluster.shards"),
          of("replication-factor", "cluster.replicas"),
          of("default-expiry", "cluster.default-expiry"),
          of("default_expiry", "cluster.default-expiry"),
          of("raft-dir", "data-dir"),
          of("persistence_file_dir", "data-dir"),
          of("election-timeout", "raft.election-timeout"),
          of("maxmemory", "memory.max"),
          of("maxmemory-samples", "memory.samples"),
          converted(
                  "peers",
                  "cluster.nodes if the entries have ids; cluster.seeds if they are host:port",
                  Aliases::peers)
              .withoutVariable(),
          converted(
              "listen-peer-urls",
              "node.bind and node.port, from one URL",
              url("node.bind", "node.port")),
          converted(
              "initial-advertise-peer-urls",
              "node.host and node.port, from one URL",
              url("node.host", "node.port")),
          converted(
              "storage-mode",
              "persistent: nothing; inmemory: wal.fsync os, so the log is written but not synced",
              Aliases::storageMode),
          converted(
              "enable-raft",
              "nothing: Raft is always on, and a node without peers is a cluster of one",
              Aliases::raftSwitch));

  static final List<Alias> OF_ROUTER =
      withBoth(
          of("bind", "router.bind"),
          of("host", "router.bind").withoutVariable(),
          of("port", "router.port"),
          of("peers", "cluster.nodes"),
          of("consistency", "router.consistency"),
          of("maxclients", "router.max-clients"),
          of("max-clients", "router.max-clients"));

  private Aliases() {}

  private static List<Alias> withBoth(Alias... own) {
    return Stream.concat(Stream.of(own), BOTH.stream()).toList();
  }

  private static Function<String, Map<String, String>> url(String hostSetting, String portSetting) {
    return text -> {
      HostPort address = address(text);
      return Map.of(hostSetting, address.host(), portSetting, Integer.toString(address.port()));
    };
  }

  /** The host and port of {@code http://host:port}. */
  static HostPort address(String url) {
    try {
      URI parsed = new URI(url);
      if ("http".equals(parsed.getScheme()) && parsed.getHost() != null && parsed.getPort() > 0) {
        return HostPort.parse(parsed.getHost() + ":" + parsed.getPort());
      }
    } catch (URISyntaxException e) {
      // Falls through to the one message.
    }
    throw new IllegalArgumentException(
        "'" + url + "' is not one URL of the form http://host:port; TLS is set with tls.*");
  }

  private static Map<String, String> peers(String list) {
    boolean withoutIds =
        !list.isBlank()
            && Stream.of(list.split("[,\n]", -1))
                .allMatch(entry -> entry.strip().matches("([^@=:]+|\\[.*\\]):[0-9]+|"));
    return Map.of(withoutIds ? "cluster.seeds" : "cluster.nodes", list);
  }

  private static Map<String, String> storageMode(String mode) {
    return switch (mode.toLowerCase(Locale.ROOT)) {
      case "persistent" -> Map.of();
      case "inmemory" -> Map.of("wal.fsync", "os");
      default ->
          throw new IllegalArgumentException(
              "'" + mode + "' is not allowed, it must be persistent or inmemory");
    };
  }

  private static Map<String, String> raftSwitch(String word) {
    if (!word.matches("(?i)true|false|yes|no|on|off|1|0")) {
      throw new IllegalArgumentException("'" + word + "' is not allowed, it must be true or false");
    }
    return Map.of();
  }

  private static Map<String, String> grpc(String port) {
    throw new IllegalArgumentException(
        "cannot serve gRPC on port " + port + ": remove this setting, and use RESP or HTTP");
  }
}
