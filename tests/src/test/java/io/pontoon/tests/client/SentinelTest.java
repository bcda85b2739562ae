package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.node.server.Node;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPoolConfig;
import redis.clients.jedis.JedisSentinelPool;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Routers as Sentinels, beside one node in this process. */
@Tag("integration")
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
final class SentinelTest {
  private static final String NAME = "mymaster";

  private final Launcher launcher = new Launcher("sentinel");
  private final List<Router> routers = new ArrayList<>();
  private Node node;

  @BeforeEach
  void startNode() throws StartupException {
    Map<String, String> settings =
        Map.of(
            "node.port", Integer.toString(Places.freePort()),
            "data-dir", launcher.dir().resolve("node").toString(),
            "cluster.shards", "2",
            "cluster.replicas", "1",
            "wal.fsync", "os",
            "wal.segment-bytes", "1mb");
    node = Node.start(NodeConfig.read(null, Map.of(), settings));
  }

  @AfterEach
  void stop() {
    routers.forEach(Router::close);
    node.close();
    launcher.close();
  }

  private Router startRouter(Map<String, String> more) throws StartupException {
    Map<String, String> settings = new TreeMap<>(more);
    settings.put("cluster.nodes", "1@127.0.0.1:" + node.peerPort());
    settings.put("router.port", "0");
    settings.put("router.loops", "1");
    settings.put("router.deadline", "5m");
    settings.put("sentinel.port", "0");
    Router router = Router.start(RouterConfig.read(null, Map.of(), settings));
    routers.add(router);
    Await.until("the router is ready", Await.PATIENCE, router::isReady);
    return router;
  }

  private static Reply ask(int port, String line) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.call(line.split(" "));
    }
  }

  private static String master(int sentinel) {
    return ask(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME " + NAME).texts().getLast();
  }

  private static void awaitAgreement(List<Integer> sentinels, int master) {
    Await.until(
        "all Sentinels know each other and name " + master,
        Await.PATIENCE,
        () ->
            sentinels.stream()
                .allMatch(port ->
                    master(port).equals("" + master)
                        && ask(port, "SENTINEL SENTINELS " + NAME).parts().size()
                            == sentinels.size() - 1));
  }

  @Test
  void aMasterThatStopsNamesItsSuccessorAndSoDoesTheOther() throws StartupException {
    Router first = startRouter(Map.of());
    Router second = startRouter(Map.of());
    awaitAgreement(List.of(first.sentinelPort(), second.sentinelPort()), first.port());
    String message = "%s 127.0.0.1 %d 127.0.0.1 %d".formatted(NAME, first.port(), second.port());
    try (RespConnection own = RespConnection.open(first.sentinelPort());
        RespConnection other = RespConnection.open(second.sentinelPort())) {
      own.call("SUBSCRIBE", "+switch-master");
      other.call("HELLO", "3");
      other.call("PSUBSCRIBE", "*switch*");
      routers.removeFirst().close();
      assertEquals(List.of("message", "+switch-master", message), own.read().texts());
      assertEquals(
          List.of("pmessage", "*switch*", "+switch-master", message), other.read().texts());
    }
    assertEquals("" + second.port(), master(second.sentinelPort()));
  }

  @Test
  void thePortHasItsOwnPasswordAndServesNoData() throws StartupException {
    Router router = startRouter(Map.of("sentinel.requirepass", "own", "requirepass", "data"));
    try (RespConnection connection = RespConnection.open(router.sentinelPort())) {
      assertTrue(connection.call("SENTINEL", "MASTERS").text().startsWith("NOAUTH"));
      assertTrue(connection.call("AUTH", "data").text().startsWith("WRONGPASS"));
      assertEquals('%', connection.call("HELLO", "3", "AUTH", "default", "own").type());
      assertEquals(1, connection.call("SENTINEL", "MASTERS").parts().size());
      assertTrue(connection.call("GET", "k").text().startsWith("ERR unknown command"));
    }
  }

  @Test
  void anotherRouterIsAReplicaThatStillTakesWrites() throws StartupException {
    Router first = startRouter(Map.of());
    Router second = startRouter(Map.of());
    awaitAgreement(List.of(first.sentinelPort(), second.sentinelPort()), first.port());
    assertEquals(
        List.of("slave", "127.0.0.1", "" + first.port(), "connected"),
        ask(second.port(), "ROLE").texts().subList(0, 4));
    assertTrue(ask(second.port(), "INFO replication").text().contains("role:slave\r\n"));
    assertTrue(ask(second.port(), "HELLO 2").texts().contains("replica"));
    assertEquals("master", ask(first.port(), "ROLE").parts().getFirst().text());
    assertEquals("OK", ask(second.port(), "SET k v").text());
  }

  @Test
  void theAnnouncedPortsAreNamed() throws StartupException {
    Router router =
        startRouter(Map.of("sentinel.announce-client-port", "7", "sentinel.announce-port", "8"));
    assertEquals("7", master(router.sentinelPort()));
    assertTrue(ask(router.sentinelPort(), "INFO").text().contains("tcp_port:8\r\n"));
  }

  @Tag("long")
  @Test
  void redissonStartsOnOneRouterWithTwoSentinelPorts() throws StartupException {
    Router router = startRouter(Map.of());
    router.addSentinelPort(0);
    Config config = new Config();
    config
        .useSentinelServers()
        .setMasterName(NAME)
        .setTimeout((int) Await.PATIENCE.toMillis())
        .addSentinelAddress("redis://127.0.0.1:" + router.sentinelPort());
    RedissonClient client = Redisson.create(config);
    try {
      assertEquals(1, client.getAtomicLong("count").incrementAndGet());
    } finally {
      client.shutdown();
    }
  }

  /**
   * A reply reduced to its types, lengths and field names. An error is reduced to its first word.
   */
  private static String shape(Reply reply) {
    if (reply.parts() == null) {
      return reply.isError()
          ? reply.text().split(" ", 2)[0]
          : reply.isNil() ? "nil" : "" + reply.type();
    }
    List<Reply> parts = reply.parts();
    boolean isPairs = parts.size() > 10;
    return IntStream.range(0, parts.size())
        .mapToObj(i -> isPairs && i % 2 == 0 ? parts.get(i).text() : shape(parts.get(i)))
        .collect(Collectors.joining(" ", reply.type() + "[", "]"));
  }

  @Tag("long")
  @Test
  void repliesHaveTheFormOfARealSentinelAndImportFindsItsMaster()
      throws StartupException, IOException {
    Router router = startRouter(Map.of());
    try (RedisServer redis = new RedisServer("--repl-diskless-sync-delay", "0");
        RedisServer real = RedisServer.sentinel(NAME, redis)) {
      int port = real.port();
      compare(port, router.sentinelPort());
      ask(redis.port(), "SET imported 1");
      Processes.Ended ended =
          launcher.run(
              "import",
              "--from=127.0.0.1:" + port,
              "--server=127.0.0.1:" + router.port(),
              "--until-caught-up");
      assertEquals(0, ended.exit(), ended::text);
      assertEquals("1", ask(router.port(), "GET imported").text());
    }
  }

  @Tag("long")
  @Test
  void replicasAndAFailoverHaveTheFormOfARealSentinel() throws StartupException, IOException {
    Router first = startRouter(Map.of());
    Router second = startRouter(Map.of());
    awaitAgreement(List.of(first.sentinelPort(), second.sentinelPort()), first.port());
    try (RedisServer master = new RedisServer("--repl-diskless-sync-delay", "0");
        RedisServer replica = new RedisServer("--replicaof", "127.0.0.1", "" + master.port());
        RedisServer real =
            RedisServer.sentinel(NAME, master, "sentinel down-after-milliseconds mymaster 5000")) {
      int port = real.port();
      String replicas = "SENTINEL REPLICAS " + NAME;
      Await.until(
          "the Sentinel knows the replica",
          Await.PATIENCE,
          () -> ask(port, replicas).parts().stream().anyMatch(one -> one.texts().contains("ok")));
      assertEquals(shape(ask(port, replicas)), shape(ask(second.sentinelPort(), replicas)));
      assertEquals(shape(ask(replica.port(), "ROLE")), shape(ask(second.port(), "ROLE")));
      Set<String> expected = eventsOfFailover(port, master::kill);
      Set<String> own =
          eventsOfFailover(second.sentinelPort(), () -> routers.removeFirst().close());
      assertTrue(expected.containsAll(own), () -> own + " are not among " + expected);
      assertTrue(own.contains("+sdown master mymaster N.N.N.N N"), own::toString);
    }
  }

  /**
   * Ends the master, and returns the Sentinel events until the old master is reported as a replica
   * that is down. Each number in them is replaced by N.
   */
  private static Set<String> eventsOfFailover(int sentinel, Runnable endMaster) {
    try (RespConnection subscriber = RespConnection.open(sentinel)) {
      subscriber.call("PSUBSCRIBE", "*");
      endMaster.run();
      Set<String> events = new HashSet<>();
      while (events.stream().noneMatch(event -> event.startsWith("+sdown slave"))) {
        events.add(
            String.join(" ", subscriber.read().texts().subList(2, 4)).replaceAll("\\d+", "N"));
      }
      return events;
    }
  }

  private static void compare(int realPort, int ownPort) {
    String lines =
        """
        PING; PING x; ROLE; GET k; CLIENT SETNAME a; CLIENT GETNAME; CLIENT ID; CLIENT NOSUCH
        AUTH x; HELLO 4; INFO; SENTINEL; SENTINEL nosuch; SENTINEL MYID; SENTINEL MASTERS
        SENTINEL MASTER mymaster; SENTINEL MASTER other; SENTINEL MASTER; SENTINEL CKQUORUM mymaster
        SENTINEL REPLICAS mymaster; SENTINEL slaves other; SENTINEL SENTINELS mymaster
        SENTINEL get-master-addr-by-name mymaster; SENTINEL get-master-addr-by-name other
        UNSUBSCRIBE; SUBSCRIBE +switch-master; PING; PSUBSCRIBE x*; PUNSUBSCRIBE; UNSUBSCRIBE\
        """;
    for (String protocol : List.of("2", "3")) {
      try (RespConnection real = RespConnection.open(realPort);
          RespConnection own = RespConnection.open(ownPort)) {
        for (String line : ("HELLO " + protocol + "\n" + lines).split("; |\n", -1)) {
          String[] command = line.split(" ");
          assertEquals(shape(real.call(command)), shape(own.call(command)), line);
        }
      }
    }
  }

  @Tag("long")
  @Test
  void jedisAndLettuceContinueAfterAStopAndAKill() throws InterruptedException {
    List<Integer> ports = new ArrayList<>();
    List<Integer> sentinels = new ArrayList<>();
    List<Process> processes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      ports.add(Places.freePort());
      sentinels.add(Places.freePort());
      processes.add(
          launcher.start(
              launcher.dir().resolve("router" + i),
              "router",
              "--router.port=" + ports.getLast(),
              "--sentinel.port=" + sentinels.getLast(),
              "--cluster.nodes=1@127.0.0.1:" + node.peerPort()));
      Await.until("PONG", Await.PATIENCE, () -> RedisServer.answersPing(ports.getLast()));
    }
    awaitAgreement(sentinels, ports.getFirst());
    RedisURI.Builder uri =
        RedisURI.builder().withSentinelMasterId(NAME).withTimeout(Await.PATIENCE);
    sentinels.forEach(port -> uri.withSentinel("127.0.0.1", port));
    Set<String> addresses =
        sentinels.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.toSet());
    // Validate connections on borrow. Otherwise a connection that was in use during the failover
    // would return to the pool, still connected to the old master.
    JedisPoolConfig validating = new JedisPoolConfig();
    validating.setTestOnBorrow(true);
    try (RedisClient client = RedisClient.create(uri.build());
        JedisSentinelPool pool = new JedisSentinelPool(NAME, addresses, validating)) {
      RedisCommands<String, String> lettuce = client.connect().sync();
      Await.elapse(Duration.ofSeconds(2)); // the pool subscribes to the Sentinels in the background
      processes.getFirst().destroy();
      long count = 0;
      while (processes.getFirst().isAlive()) {
        try (Jedis jedis = pool.getResource()) {
          assertEquals(++count, jedis.incr("count"));
        }
        assertEquals("" + count, lettuce.get("count"));
      }
      processes.get(1).destroyForcibly().waitFor();
      assertEquals("" + count, lettuce.get("count"));
      Await.until("Jedis has moved", Await.PATIENCE, () -> reads(pool));
      assertEquals(ports.getLast(), pool.getCurrentHostMaster().getPort());
    }
  }

  private static boolean reads(JedisSentinelPool pool) {
    try (Jedis jedis = pool.getResource()) {
      return jedis.exists("count");
    } catch (JedisConnectionException notYet) {
      return false;
    }
  }
}
