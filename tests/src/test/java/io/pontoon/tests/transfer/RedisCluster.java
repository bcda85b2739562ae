package io.pontoon.tests.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A Redis Cluster of three masters, of which the second has a replica. */
final class RedisCluster implements AutoCloseable {
  private final Function<String[], RedisServer> start;
  private final List<RedisServer> nodes = new ArrayList<>();

  RedisCluster(Function<String[], RedisServer> start) {
    this.start = start;
    for (int i = 0; i < 3; i++) {
      RedisServer master = startNode();
      List<String> add = new ArrayList<>(List.of("CLUSTER", "ADDSLOTS"));
      IntStream.range(i * Slots.COUNT / 3, (i + 1) * Slots.COUNT / 3)
          .forEach(slot -> add.add("" + slot));
      call(master, add.toArray(String[]::new));
      call(master, "CLUSTER", "SET-CONFIG-EPOCH", "" + (i + 1));
    }
    RedisServer replica = add();
    call(replica, "CLUSTER", "REPLICATE", id(node(1)));
    await(replica, "master_link_status:up", "INFO", "replication");
    nodes.forEach(node -> await(node, "slave", "CLUSTER", "NODES"));
  }

  private RedisServer startNode() {
    nodes.add(
        start.apply(
            "--cluster-enabled yes --repl-diskless-sync-delay 0 --cluster-node-timeout 5000"
                .split(" ")));
    return nodes.getLast();
  }

  /** Adds a master without slots. */
  RedisServer add() {
    RedisServer added = startNode();
    for (RedisServer node : nodes) {
      nodes.forEach(other -> call(node, "CLUSTER", "MEET", "127.0.0.1", "" + other.port()));
    }
    for (RedisServer node : nodes) {
      nodes.forEach(other -> await(node, id(other), "CLUSTER", "NODES"));
      await(node, "cluster_state:ok", "CLUSTER", "INFO");
    }
    return added;
  }

  RedisServer node(int index) {
    return nodes.get(index);
  }

  static Reply call(Target node, String... command) {
    try (RespConnection connection = node.connect()) {
      return connection.call(command);
    }
  }

  static void await(Target node, String text, String... command) {
    Await.until(
        () -> text + " in " + call(node, command).lines(),
        Await.PATIENCE,
        () -> call(node, command).lines().stream().anyMatch(line -> line.contains(text)));
  }

  private static String id(Target node) {
    return call(node, "CLUSTER", "MYID").text();
  }

  List<Integer> ports() {
    return nodes.stream().map(RedisServer::port).toList();
  }

  private List<RedisServer> masters() {
    return nodes.stream()
        .filter(node -> call(node, "ROLE").parts().getFirst().text().equals("master"))
        .toList();
  }

  List<Integer> masterPorts() {
    return masters().stream().map(RedisServer::port).toList();
  }

  RedisServer owner(int tag) {
    RedisServer[] owner = new RedisServer[1];
    Await.until(
        "a master for tag " + tag,
        Await.PATIENCE,
        () -> {
          List<RedisServer> serving =
              masters().stream()
                  .filter(node -> !call(node, "TYPE", "{" + tag + "}").isError())
                  .toList();
          owner[0] = serving.size() == 1 ? serving.getFirst() : null;
          return owner[0] != null;
        });
    return owner[0];
  }

  /** Moves a tag's slot key by key, as {@code redis-cli --cluster reshard} does. */
  void migrate(int tag, RedisServer to) {
    RedisServer from = owner(tag);
    if (from == to) {
      return;
    }
    String slot = call(from, "CLUSTER", "KEYSLOT", "{" + tag + "}").text();
    assertEquals("OK", call(to, "CLUSTER", "SETSLOT", slot, "IMPORTING", id(from)).text());
    assertEquals("OK", call(from, "CLUSTER", "SETSLOT", slot, "MIGRATING", id(to)).text());
    List<String> keys = call(from, "CLUSTER", "GETKEYSINSLOT", slot, "9").texts();
    while (!keys.isEmpty()) {
      keys.forEach(
          key -> call(from, "MIGRATE", "127.0.0.1", "" + to.port(), key, "0", "60000", "REPLACE"));
      keys = call(from, "CLUSTER", "GETKEYSINSLOT", slot, "9").texts();
    }
    call(to, "CLUSTER", "SETSLOT", slot, "NODE", id(to));
    masters().forEach(node -> call(node, "CLUSTER", "SETSLOT", slot, "NODE", id(to)));
  }

  /** Moves a tag's slot in one step, on servers that can: Redis from 8.4 and Valkey from 9.0. */
  void migrateAtomically(int tag, RedisServer to) {
    RedisServer from = owner(tag);
    String slot = call(from, "CLUSTER", "KEYSLOT", "{" + tag + "}").text();
    if (from != to
        && !(call(to, "CLUSTER", "MIGRATION", "IMPORT", slot, slot).isError()
            && call(from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", id(to))
                .isError())) {
      Await.until(
          () -> "the slot moves\n" + from.logs() + to.logs(),
          Await.PATIENCE,
          () -> owner(tag) == to);
    }
  }

  /** Promotes the replica. Its former master becomes its replica. */
  void failOver() {
    Await.until(
        "the replica takes over",
        Await.PATIENCE,
        () -> {
          call(node(3), "CLUSTER", "FAILOVER");
          Await.elapse(Duration.ofMillis(500));
          return masters().contains(node(3)) && !masters().contains(node(1));
        });
    await(node(1), "master_link_status:up", "INFO", "replication");
  }

  /** Kills the new master after {@link #failOver}, so that the first master takes over again. */
  void killMaster() {
    RedisServer dead = nodes.remove(3);
    dead.close();
    call(node(1), "CLUSTER", "FAILOVER", "TAKEOVER");
    await(node(1), "role:master", "INFO", "replication");
  }

  @Override
  public void close() {
    nodes.forEach(RedisServer::close);
  }
}
