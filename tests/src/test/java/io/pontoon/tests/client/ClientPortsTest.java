package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Clients that know the slots at the nodes' own client ports, and others at the router beside them.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
class ClientPortsTest {
  private static final Duration SOON = Await.PATIENCE;
  private static final int TIMEOUT = RespConnection.ANSWER_WITHIN_MILLIS;
  private static final int KEYS = 300;

  private TestCluster cluster;
  private List<Integer> doors;

  @BeforeEach
  void theDoorsAreKnown(TestCluster cluster) {
    this.cluster = cluster;
    doors = cluster.nodes().stream().flatMap(node -> cluster.clientPorts(node).stream()).toList();
    Await.until(
        "every door knows all the others and every leader",
        SOON,
        () -> doors.stream().allMatch(this::isComplete));
  }

  /**
   * Some seconds after a node is back it gets its groups again; what ports say in that moment does
   * not add up.
   */
  private void awaitLeadersStay() {
    Await.until(
        "every group is led by its first replica, and all ports say so",
        SOON,
        () ->
            ask(cluster.port(), "SHARDS").texts().stream()
                    .filter(row -> row.matches("[0-9].*"))
                    .allMatch(row -> row.matches(".* node([0-9]) +\\1,.*"))
                && doors.stream()
                        .map(door -> ask(door, "CLUSTER", "SLOTS").toString())
                        .distinct()
                        .count()
                    == 1);
  }

  private static Reply ask(int port, String... command) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.call(command);
    }
  }

  private boolean isComplete(int door) {
    try (RespConnection connection = RespConnection.open(door)) {
      String nodes = connection.call("CLUSTER", "NODES").text();
      return connection.call("CLUSTER", "INFO").text().startsWith("cluster_state:ok")
          && doors.stream().allMatch(other -> nodes.contains("127.0.0.1:" + other + "@"));
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  private JedisCluster jedisCluster() {
    return new JedisCluster(new HostAndPort("127.0.0.1", doors.getLast()), TIMEOUT, 20);
  }

  @Test
  @Tag("long")
  void jedisFindsEachKeyAtItsNodeAndTheRouterSeesTheSame() {
    awaitLeadersStay();
    try (JedisCluster jedis = jedisCluster();
        Jedis router = new Jedis("127.0.0.1", cluster.port(), TIMEOUT)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals("OK", jedis.set("jedis:" + i, "v" + i));
        assertEquals("v" + i, router.get("jedis:" + i));
        assertEquals(1, router.incr("count:" + i));
        assertEquals(2, jedis.incr("count:" + i));
      }
      assertEquals("OK", jedis.mset("{t}1", "a", "{t}2", "b"));
      assertEquals(List.of("a", "b"), jedis.mget("{t}1", "{t}2"));
      long held = 0;
      for (int door : doors) {
        try (Jedis node = new Jedis("127.0.0.1", door, TIMEOUT)) {
          held += node.dbSize();
        }
      }
      assertEquals(router.dbSize(), held);
    }
  }

  @Test
  void eachPortCountsOnlyItsOwnSubscribersAndAcceptsTheSameLibrary() {
    try (RespConnection listener = RespConnection.open(doors.getFirst())) {
      listener.call("SUBSCRIBE", "counted");
      listener.call("PSUBSCRIBE", "counted*");
      long subscribers = 0;
      long patterns = 0;
      long channels = 0;
      for (int door : doors) {
        subscribers += ask(door, "PUBSUB", "NUMSUB", "counted").parts().getLast().number();
        patterns += ask(door, "PUBSUB", "NUMPAT").number();
        channels += ask(door, "PUBSUB", "CHANNELS", "count*").parts().size();
      }
      assertEquals(List.of(1L, 1L, 1L), List.of(subscribers, patterns, channels));
    }
    String code = "#!lua name=each\nredis.register_function('each', function() return 1 end)";
    doors.forEach(door -> assertEquals("each", ask(door, "FUNCTION", "LOAD", code).text()));
    assertTrue(ask(doors.getFirst(), "FUNCTION", "LOAD", code + " ").isError());
    assertTrue(ask(cluster.port(), "FUNCTION", "LOAD", code).isError());
    doors.forEach(door -> assertEquals("OK", ask(door, "FUNCTION", "DELETE", "each").text()));
  }

  @Test
  @Tag("long")
  void onlyTheMasterOfAKeyPublishesItsEvents() {
    awaitLeadersStay();
    List<RespConnection> listeners = doors.stream().map(RespConnection::open).toList();
    try {
      ask(cluster.port(), "CONFIG", "SET", "notify-keyspace-events", "E$");
      listeners.forEach(listener -> listener.call("SUBSCRIBE", "__keyevent@0__:set"));
      // Plain channels belong to slot 0, as this key does, so the marker follows its event.
      ask(cluster.port(), "SET", "{06S}event", "1");
      ask(cluster.port(), "PUBLISH", "__keyevent@0__:set", "end");
      int events = 0;
      for (RespConnection listener : listeners) {
        while (!listener.read().texts().getLast().equals("end")) {
          events++;
        }
      }
      assertEquals(1, events);
    } finally {
      listeners.forEach(RespConnection::close);
      ask(cluster.port(), "CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void lettuceTakesTheRouterAsItsSeedAndCountsEachKeyOnce() {
    awaitLeadersStay();
    RedisClusterClient client =
        RedisClusterClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.port())
                .withTimeout(SOON)
                .build());
    try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
      assertEquals("OK", connection.sync().mset(Map.of("a", "1", "b", "2", "c", "3")));
      assertEquals("2", connection.sync().get("b"));
      assertEquals(3, connection.sync().dbsize());
    } finally {
      client.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  void lettuceSeesEveryNodeAsAMasterOfItsSlots() {
    awaitLeadersStay();
    RedisClusterClient client =
        RedisClusterClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(doors.getFirst())
                .withTimeout(SOON)
                .build());
    try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
      Partitions nodes = client.getPartitions();
      Set<Integer> ports = new HashSet<>();
      int slots = 0;
      for (var node : nodes) {
        ports.add(node.getUri().getPort());
        slots += node.getSlots().size();
        assertTrue(node.getRole().isUpstream());
      }
      assertEquals(Set.copyOf(doors), ports);
      assertEquals(16_384, slots);
      RedisAdvancedClusterCommands<String, String> redis = connection.sync();
      Map<String, String> values = new HashMap<>();
      for (int i = 0; i < KEYS; i++) {
        values.put("lettuce:" + i, "v" + i);
      }
      assertEquals("OK", redis.mset(values));
      assertNull(redis.get("none"));
      assertEquals("v7", redis.get("lettuce:7"));
      assertEquals(KEYS, redis.dbsize());
      assertEquals(KEYS, redis.keys("lettuce:*").size());
      assertEquals(KEYS, redis.del(values.keySet().toArray(String[]::new)));
      try (RespConnection router = cluster.connect()) {
        assertEquals("0", router.call("DBSIZE").text());
      }
    } finally {
      client.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  @Tag("long")
  void redissOwnToolsTakeItForARedisCluster() {
    awaitLeadersStay();
    String cli = Places.tool("redis-cli");
    String first = Integer.toString(doors.getFirst());
    for (int i = 0; i < 20; i++) {
      assertEquals("OK", run(cli, "-c", "-p", first, "SET", "cli:" + i, "v" + i));
      assertEquals("v" + i, run(cli, "-c", "-p", first, "GET", "cli:" + i));
    }
    String check = run(cli, "--cluster", "check", "127.0.0.1:" + first);
    assertTrue(check.contains("[OK] All nodes agree about slots configuration."), check);
    assertTrue(check.contains("[OK] All 16384 slots covered."), check);
    benchmark(cli, first);
    String nodes = run(cli, "--no-raw", "-p", Integer.toString(cluster.port()), "NODES");
    assertTrue(nodes.startsWith("1) Cluster Nodes:\n2) NODE ID             ADDRESS   "), nodes);
    assertTrue(nodes.contains(" 127.0.0.1:" + first + " "), nodes);
  }

  /** It wants two masters with slots; who leads is chance when an earlier test has killed nodes. */
  private void benchmark(String cli, String door) {
    if (run(cli, "-p", door, "CLUSTER", "INFO").contains("cluster_size:1")) {
      return;
    }
    String bench =
        run(Places.tool("redis-benchmark"), "-p", door, "--cluster", "-n", "3000", "-t", "set");
    assertTrue(
        IntStream.rangeClosed(2, doors.size())
            .anyMatch(masters -> bench.startsWith("Cluster has " + masters + " master nodes")),
        bench);
    assertTrue(bench.contains("3000 requests completed"), bench);
    assertFalse(bench.contains("Error"), bench);
  }

  private static String run(String... command) {
    Processes.Ended ended = Processes.run(SOON, Map.of(), new byte[0], List.of(command));
    assertEquals(0, ended.exit(), ended::text);
    return ended.out().strip();
  }

  /** Each thread that owns keys is a node of its own to them, at the next port. */
  @Test
  @Tag("long")
  void everyLaneOfANodeHasItsDoor() {
    try (TestCluster wide = TestCluster.start(1, 4, "--set", "lanes=2")) {
      int first = wide.clientPort("node1");
      for (int lane : List.of(first, first + 1)) {
        Await.until(
            "each lane knows all leaders",
            SOON,
            () -> ask(lane, "CLUSTER", "INFO").text().startsWith("cluster_state:ok"));
      }
      HostAndPort second = new HostAndPort("127.0.0.1", first + 1);
      try (JedisCluster jedis = new JedisCluster(second, TIMEOUT, 20);
          Jedis router = new Jedis("127.0.0.1", wide.port(), TIMEOUT)) {
        assertEquals(
            Set.of("127.0.0.1:" + first, second.toString()), jedis.getClusterNodes().keySet());
        for (int i = 0; i < KEYS; i++) {
          assertEquals("OK", jedis.set("lane:" + i, "v" + i));
          assertEquals("v" + i, router.get("lane:" + i));
        }
        assertEquals(router.dbSize(), keys(first) + keys(first + 1));
        assertTrue(keys(first) > 0 && keys(first + 1) > 0);
      }
    }
  }

  private static long keys(int door) {
    try (Jedis lane = new Jedis("127.0.0.1", door, TIMEOUT)) {
      return lane.dbSize();
    }
  }

  /** A client that is sent on goes on: what was acknowledged at any door is there at the end. */
  @Test
  void aLostNodeIsLeftForTheNewLeaders() {
    List<String> acknowledged = new ArrayList<>();
    cluster.kill("node1");
    doors = doors.subList(cluster.clientPorts("node1").size(), doors.size());
    Await.until(
        "the others lead all groups",
        SOON,
        () -> {
          try (JedisCluster jedis = jedisCluster()) {
            for (int i = 0; i < KEYS; i++) {
              jedis.set("lost:" + i, "v");
              acknowledged.add("lost:" + i);
            }
            return true;
          } catch (redis.clients.jedis.exceptions.JedisException unfinished) {
            return false;
          }
        });
    try (Jedis router = new Jedis("127.0.0.1", cluster.port(), TIMEOUT)) {
      for (String key : acknowledged) {
        assertEquals("v", router.get(key));
      }
    } catch (JedisDataException failed) {
      throw new AssertionError(failed);
    }
  }
}
