package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A router whose {@code cluster.nodes} leads to two clusters of one name. */
@Tag("integration")
class TwoClustersTest {
  private final FakeCluster empty = new FakeCluster(1, 1);
  private final FakeCluster original = new FakeCluster(3, 1);

  @AfterEach
  void stop() {
    empty.close();
    original.close();
  }

  /** Node 1 of the original cluster has lost its data, and has founded another at its address. */
  private RouterConfig splitCluster() {
    NodeAddress first = empty.config().get(RouterConfig.CLUSTER_NODES).getFirst();
    empty.editMap(map -> map.next(0xe));
    original.editMap(map -> {
      List<NodeInfo> nodes = new ArrayList<>(map.nodes());
      nodes.set(0, new NodeInfo(1, first.host(), first.port(), ""));
      return map.next(nodes, map.groups()).next(0xa);
    });
    List<NodeAddress> all = new ArrayList<>(original.config().get(RouterConfig.CLUSTER_NODES));
    all.set(0, first);
    return empty
        .config()
        .with(RouterConfig.CLUSTER_NODES, all)
        .with(RouterConfig.DEADLINE, FakeCluster.PATIENT);
  }

  @Test
  void itDoesNotStartUntilOneIsStopped() throws Exception {
    RouterConfig config = splitCluster();
    String error = assertThrows(StartupException.class, () -> Router.start(config)).getMessage();
    assertTrue(error.contains("ID a on") && error.contains("ID e on"), error);
    assertTrue(error.contains("stop the nodes of the wrong cluster"), error);

    original.silent(true);
    try (Router router = Router.start(config);
        TestClient client = new TestClient(router.port())) {
      router.ready().get(60, TimeUnit.SECONDS);
      assertEquals("+OK", client.call("SET", "k", "v"));
    }
  }

  @Test
  void theVerdictNamesTheNodeThatHasFoundedAnotherCluster() throws Exception {
    empty.silent(true); // The router's survey gets no map from it.
    empty.greetAs(0xe);
    original.greetAs(0xa);
    try (Router router = Router.start(splitCluster());
        TestClient client = new TestClient(router.port())) {
      String advice = "nother cluster runs at the address of node1";
      client.await(reply -> reply.contains(advice), "INFO", "health");
    }
  }

  @Test
  void itStopsServingWhenTheDisplacedClusterReturns() throws Exception {
    original.silent(true);
    try (Router router = Router.start(splitCluster());
        TestClient client = new TestClient(router.port())) {
      router.ready().get(60, TimeUnit.SECONDS);
      assertEquals("+PONG", client.call("PING"));

      original.silent(false);
      client.await(reply -> !reply.equals("+PONG"), "PING");
      String error = client.call("GET", "k");
      assertTrue(error.startsWith("-CLUSTERDOWN cluster.nodes leads to two clusters"), error);
      assertFalse(router.isReady());
      assertTrue(client.call("INFO", "server").contains("redis_version"));
    }
  }
}
