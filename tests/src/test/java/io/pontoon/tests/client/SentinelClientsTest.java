package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.node.server.Node;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.transfer.CuttingProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs six Sentinel client libraries together, while a router goes through each state that the
 * manual lists.
 */
@NullMarked
@Tag("integration")
@Tag("long")
final class SentinelClientsTest {
  /** A router's process, which reaches the node only through its proxy. */
  private record Router(Process process, int port, int sentinel, CuttingProxy proxy) {}

  private final Launcher launcher = new Launcher("sentinel-clients");
  private final List<CuttingProxy> proxies = new ArrayList<>();
  private final int nodePort = Places.freePort();

  @AfterEach
  void stop() {
    launcher.close();
    proxies.forEach(CuttingProxy::close);
  }

  /**
   * Starts the node. It publishes an unreachable address in the cluster map, so a router can reach
   * it only through the proxy that the router's settings name.
   */
  private Node startNode() throws StartupException {
    return Node.start(
        NodeConfig.read(
            null,
            Map.of(),
            Map.of(
                "node.host", "127.0.0.2",
                "node.port", Integer.toString(nodePort),
                "data-dir", launcher.dir().resolve("node").toString(),
                "cluster.shards", "2",
                "cluster.replicas", "1",
                "wal.fsync", "os",
                "wal.segment-bytes", "1mb")));
  }

  private Router startRouter(boolean reachesNode) {
    CuttingProxy proxy = new CuttingProxy(nodePort);
    proxies.add(proxy);
    proxy.down(!reachesNode);
    int port = Places.freePort();
    int sentinel = Places.freePort();
    Process process =
        launcher.start(
            launcher.dir().resolve("router-" + port),
            "router",
            "--router.port=" + port,
            "--router.loops=1",
            "--warm-up.max=0",
            "--sentinel.port=" + sentinel,
            "--cluster.nodes=1@127.0.0.1:" + proxy.port());
    Await.until("PONG", Await.PATIENCE, () -> RedisServer.answersPing(sentinel));
    return new Router(process, port, sentinel, proxy);
  }

  private static Reply ask(int port, String line) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.call(line.split(" "));
    }
  }

  /** The port of the master that a router's Sentinel names; 0 if it names none. */
  private static int namedBy(Router asked) {
    try {
      Reply reply = ask(asked.sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
      return reply.isNil() ? 0 : Integer.parseInt(reply.texts().getLast());
    } catch (UncheckedIOException closedWithoutMaster) {
      return 0;
    }
  }

  private static void awaitNamed(Router master, Router... asked) {
    Await.until(
        () ->
            "the Sentinels of %s name %s instead of %s"
                .formatted(
                    ports(asked),
                    master.port,
                    Stream.of(asked).map(SentinelClientsTest::namedBy).toList()),
        Await.PATIENCE,
        () -> Stream.of(asked).allMatch(router -> namedBy(router) == master.port));
  }

  private static List<Integer> ports(Router... routers) {
    return Stream.of(routers).map(Router::port).toList();
  }

  @Test
  void clientsEndUpOnARouterThatCanServe() throws StartupException, IOException {
    try (Node _ = startNode();
        SentinelClients clients = new SentinelClients(launcher.dir())) {
      Router a = startRouter(true);
      awaitNamed(a, a);
      Router b = startRouter(true);
      Router c = startRouter(true);
      Router late = startRouter(false);
      awaitNamed(a, b, c);
      List<Integer> sentinels = Stream.of(late, a, b, c).map(Router::sentinel).toList();
      clients.start(sentinels);
      clients.awaitServed("starting", a.port, ports(b, c));
      assertEquals(a.port, portOfPlainLettuce(sentinels));

      late.proxy.down(false);
      awaitNamed(a, late);
      try (RespConnection old = RespConnection.open(a.port)) {
        assertEquals("master", old.call("ROLE").parts().getFirst().text());
        Processes.signal(a.process.pid(), "STOP");
        clients.awaitServed("hung", b.port, ports(b, c, late));
        Processes.signal(a.process.pid(), "CONT");
        assertThrows(UncheckedIOException.class, old::read, "a demoted master disconnects");
      }
      awaitNamed(b, a, b, c, late);
      assertEquals("slave", ask(a.port, "ROLE").parts().getFirst().text());
      awaitReplicas(b, 3);

      b.proxy.down(true);
      clients.awaitServed("cut off", a.port, ports(a, c, late));
      awaitNamed(a, a, b, c, late);
      b.proxy.down(false);
      awaitReplicas(a, 3);
      awaitNamed(a, a, b, c, late);

      a.process.destroy();
      clients.awaitServed("stopping", b.port, ports(b, c, late));
      b.process.destroyForcibly();
      clients.awaitServed("dead", c.port, ports(c, late));
    }
  }

  private static void awaitReplicas(Router asked, int count) {
    Await.until(
        count + " replicas are up",
        Await.PATIENCE,
        () ->
            ask(asked.sentinel, "SENTINEL REPLICAS mymaster").parts().stream()
                    .filter(replica -> replica.texts().get(9).equals("slave"))
                    .count()
                == count);
  }

  private static int portOfPlainLettuce(List<Integer> sentinels) {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId("mymaster");
    sentinels.forEach(port -> uri.withSentinel("127.0.0.1", port));
    try (RedisClient client = RedisClient.create(uri.build())) {
      return Integer.parseInt(client.connect().sync().configGet("port").get("port"));
    }
  }
}
