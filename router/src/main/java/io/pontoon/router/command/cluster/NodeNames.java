package io.pontoon.router.command.cluster;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Names and addresses of nodes in replies, and parsing of node names. */
final class NodeNames {
  private NodeNames() {}

  /** {@code node3}; nil for none. */
  static String node(int id) {
    return id == 0 ? null : "node" + id;
  }

  static String host(NodeInfo node, int port) {
    return new HostPort(node.host(), port).toString();
  }

  /** The node's client address if it has a client port, else its cluster address. */
  static String address(NodeInfo node) {
    return host(node, node.clients().isNone() ? node.port() : node.clients().first());
  }

  /**
   * Forty hexadecimal digits, like a Redis node id: the same at every router and node, different in
   * another cluster.
   */
  static String hex(ClusterMap map, String what) {
    try {
      String text = map.cluster() + "/" + map.clusterId() + "/" + what;
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }

  static String hex(ClusterMap map, int node) {
    return hex(map, "node" + node);
  }

  /** Id of one lane of a node, which cluster clients see as a node. */
  static String hex(ClusterMap map, int node, int lane) {
    return lane == 0 ? hex(map, node) : hex(map, "node" + node + "/lane" + lane);
  }

  /** Parses {@code 3} or {@code node3}; -1 when it is no number above 0. */
  static int parse(String word) {
    String digits = word.toLowerCase(Locale.ROOT).startsWith("node") ? word.substring(4) : word;
    int number = number(digits);
    return number == 0 ? -1 : number;
  }

  /**
   * As {@link #parse(String)}; or the one node whose host name is the word or has it as its first
   * label, which on Kubernetes is the pod's name.
   */
  static int parse(String word, ClusterMap map) {
    int id = parse(word);
    if (id > 0 || number(word) == 0) {
      return id;
    }
    List<NodeInfo> named =
        map.nodes().stream()
            .filter(node -> node.host().equals(word) || node.host().split("\\.", 2)[0].equals(word))
            .toList();
    return named.size() == 1 ? named.getFirst().id() : -1;
  }

  /** Parses a number from 0 on; -1 when it is none. */
  static int number(String digits) {
    try {
      return digits.matches("[0-9]{1,9}") ? Integer.parseInt(digits) : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }
}
