package io.pontoon.common.config;

import static io.pontoon.common.config.Alias.converted;
import static io.pontoon.common.config.Alias.renamed;

import io.pontoon.common.command.option.ConfigOption;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The other names of settings: those of Redis and of other key-value stores. */
@NullMarked
final class Aliases {
  /**
   * Environment variables whose names are not derived from a setting's name, each with the setting
   * that it sets. They have the lowest precedence: any other way of giving the setting overrides
   * them.
   */
  static final Map<String, String> BARE_VARIABLES =
      Map.of("RAFT_DIR", "data-dir", "PONTOON_SEED_COMPAT", ConfigOption.SEED_COMPAT);

  /**
   * The environment variables that are read instead of {@link #BARE_VARIABLES} if the option {@code
   * seed-compat} is on. Without that option the additional variables are ignored, because other
   * programs use the same names.
   */
  static final Map<String, String> SEED_VARIABLES =
      withBareVariables(
          "node-id",
          "cluster-id",
          "data-dir",
          "storage-mode",
          "listen-client-urls",
          "advertise-client-urls",
          "listen-peer-urls",
          "initial-advertise-peer-urls",
          "initial-cluster",
          "log-level",
          "raft-log-level",
          "grpc-port");

  private static final List<Alias> BOTH =
      List.of(
          renamed("cluster-id", "cluster.name"),
          renamed("loglevel", "log-level"),
          renamed("logfile", "log-file"),
          renamed("appendfsync", "wal.fsync"),
          renamed("maxmemory-policy", "memory.policy"),
          renamed("tls-cert-file", "tls.clients.cert-file"),
          renamed("tls-key-file", "tls.clients.key-file"),
          renamed("tls-ca-cert-file", "tls.clients.ca-file"),
          renamed("tls-auth-clients", "tls.clients.auth"),
          renamed("tls-auth-clients-user", "tls.clients.user"),
          renamed("initial-cluster", "cluster.nodes"),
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
          renamed("node-id", "node.id"),
          renamed("host", "node.host"),
          renamed("cluster-port", "node.port"),
          renamed("port", "client.port").withoutVariable(),
          renamed("consistency", "client.consistency").withoutVariable(),
          renamed("max-clients", "client.max-clients").withoutVariable(),
          renamed("seed", "cluster.seeds"),
          renamed("seeds", "cluster.seeds"),
          renamed("shards", "cluster.shards"),
          renamed("replication-factor", "cluster.replicas"),
          renamed("default-expiry", "cluster.default-expiry"),
          renamed("default_expiry", "cluster.default-expiry"),
          renamed("raft-dir", "data-dir"),
          renamed("persistence_file_dir", "data-dir"),
          renamed("election-timeout", "raft.election-timeout"),
          renamed("maxmemory", "memory.max"),
          renamed("maxmemory-samples", "memory.samples"),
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
          renamed("bind", "router.bind"),
          renamed("host", "router.bind").withoutVariable(),
          renamed("port", "router.port"),
          renamed("peers", "cluster.nodes"),
          renamed("consistency", "router.consistency"),
          renamed("maxclients", "router.max-clients"),
          renamed("max-clients", "router.max-clients"));

  private Aliases() {}

  private static Map<String, String> withBareVariables(String... settings) {
    Map<String, String> variables = new LinkedHashMap<>(BARE_VARIABLES);
    for (String name : settings) {
      variables.put(name.toUpperCase(Locale.ROOT).replace('-', '_'), name);
    }
    return Collections.unmodifiableMap(variables);
  }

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
        return HostPort.parse(HostPort.text(parsed.getHost(), parsed.getPort()));
      }
    } catch (URISyntaxException e) {
      // Reported by the throw below.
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
