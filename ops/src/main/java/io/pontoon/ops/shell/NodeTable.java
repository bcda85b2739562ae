package io.pontoon.ops.shell;

import io.pontoon.router.status.ReplyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The table of nodes that {@code pontoon status} shows. The command {@code NODES} includes the meta
 * group in a node's role and group counts. This table gives the meta group a column of its own
 * instead, so that the counts agree with the command {@code SHARDS}.
 */
@NullMarked
final class NodeTable {
  private static final List<String> TITLES =
      List.of("NODE", "HOST", "STATE", "INTENT", "ZONE", "SHARDS", "LEADS", "META", "LAG");

  private NodeTable() {}

  /** Formats the table from the RESP2 replies to {@code NODES} and {@code SHARDS}. */
  static String of(List<String> nodeLines, List<String> shardLines) {
    List<Row> shards = Row.all(shardLines.subList(0, shardLines.size() - 1));
    List<Row> nodes = Row.all(nodeLines.subList(1, nodeLines.size()));
    Map<String, Integer> held = new HashMap<>();
    Map<String, Integer> led = new HashMap<>();
    for (Row shard : shards) {
      led.merge(shard.get("LEADER"), 1, Integer::sum);
      for (String id : shard.get("NODES").split(",", -1)) {
        held.merge("node" + id, 1, Integer::sum);
      }
    }
    List<List<?>> rows = new ArrayList<>(List.of(TITLES));
    for (Row node : nodes) {
      String name = node.get("NODE");
      int replicas = held.getOrDefault(name, 0);
      boolean inMeta = Integer.parseInt(node.get("GROUPS")) > replicas;
      rows.add(
          List.of(
              name,
              host(node.get("ADDRESS")),
              state(node),
              node.get("INTENT"),
              node.get("ZONE"),
              replicas,
              led.getOrDefault(name, 0),
              inMeta ? node.get("ROLE").toLowerCase(Locale.ROOT) : "-",
              node.get("LAG")));
    }
    return ReplyValue.table(new int[] {8, 16, 9, 9, 6, 8, 7, 10, 4}, rows).stream()
        .map(String::stripTrailing)
        .collect(Collectors.joining("\n"));
  }

  /**
   * The node's state, with its progress if it is loading or behind. Older routers report no
   * progress.
   */
  private static String state(Row node) {
    String progress = node.titles().contains("PROGRESS") ? node.get("PROGRESS") : "-";
    return progress.equals("-") ? node.get("STATE") : node.get("STATE") + "," + progress;
  }

  /** The pod's name for an address of a Kubernetes Service, otherwise the address. */
  private static String host(String address) {
    return address.contains(".svc.") ? address.substring(0, address.indexOf('.')) : address;
  }

  private record Row(List<String> titles, List<String> cells) {
    /** Parses a table whose first line has the column titles. */
    static List<Row> all(List<String> lines) {
      List<String> titles = List.of(lines.getFirst().replace("NODE ID", "NODE").split(" +", -1));
      return lines.stream()
          .skip(1)
          .map(line -> new Row(titles, List.of(line.split(" +", -1))))
          .toList();
    }

    String get(String title) {
      return cells.get(titles.indexOf(title));
    }
  }
}
