package io.pontoon.tests.network;

import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The files that {@code ops/docs/production.md} writes on each machine, with {@code node.zone}
 * added. A test compares them with that page.
 *
 * @param keys the directory that stands for {@code /etc/pontoon}
 */
@NullMarked
record GuideFiles(Setup setup, Path keys) {
  static final int CLIENT_PORT = 6379;
  static final int ROUTER_METRICS_PORT = 8080;

  static String users(String defaultPassword, String appPassword) {
    return """
    user default on >%s ~* &* +@all
    user app on >%s ~* &* +@all -@admin -@dangerous +info
    """
        .formatted(defaultPassword, appPassword);
  }

  String node(int host, Path data) {
    return shared()
        + """
        node.id: %s
        node.host: %s
        node.bind: %s
        node.port: 7001
        node.stop-wait: 1m
        data-dir: %s
        memory.max: 4gb
        metrics.port: 8081
        node.zone: z%s
        """
            .formatted(host, Hosts.name(host), anyAddress(), data, setup.zone(host))
        + setup.settings().stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  String router() {
    return shared()
        + """
        router.bind: %1$s
        tls.clients.cert-file: %2$s/server.crt
        tls.clients.key-file: %2$s/server.key
        metrics.port: %3$s
        """
            .formatted(anyAddress(), keys, ROUTER_METRICS_PORT);
  }

  private String shared() {
    String founders =
        IntStream.rangeClosed(1, setup.nodes())
            .mapToObj(host -> host + "@" + Hosts.name(host) + ":7001")
            .collect(Collectors.joining(","));
    return """
    cluster.nodes: %1$s
    cluster.secret-file: %2$s/peer.secret
    aclfile: %2$s/users.acl
    tls.peers.cert-file: %2$s/peer.crt
    tls.peers.key-file: %2$s/peer.key
    tls.peers.ca-file: %2$s/ca.crt
    metrics.bind: %3$s
    """
        .formatted(founders, keys, anyAddress());
  }

  private String anyAddress() {
    return setup.isIpv6() ? "'::'" : "0.0.0.0";
  }
}
