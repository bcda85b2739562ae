package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.RouterConfig;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the cluster topology that a router reports to cluster-aware clients that cannot connect to
 * the nodes directly.
 */
@Tag("integration")
class RouterAsMasterTest {
  @ParameterizedTest(name = "{0} of 3 nodes have client ports")
  @ValueSource(ints = {0, 2})
  void theRouterNamesItselfForAllSlots(int withPorts) throws Exception {
    try (FakeCluster cluster = new FakeCluster(3, 4, withPorts);
        Router router =
            Router.start(cluster.config().with(RouterConfig.DEADLINE, FakeCluster.PATIENT))) {
      router.ready().get(60, TimeUnit.SECONDS);
      int port = router.port();
      try (TestClient client = new TestClient(port)) {
        client.awaitAllNodes();
        String id = client.call("CLUSTER", "MYID");
        assertEquals(
            "[[:0 :16383 [127.0.0.1 :" + port + " " + id + " []]]]",
            client.call("CLUSTER", "SLOTS"));
        assertEquals(
            "[[slots [:0 :16383] nodes [[id "
                + id
                + " port :"
                + port
                + " ip 127.0.0.1 endpoint 127.0.0.1 role master replication-offset :0 health"
                + " online]]]]",
            client.call("CLUSTER", "SHARDS"));
        assertEquals(
            id + " 127.0.0.1:" + port + "@0 myself,master - 0 TIME 1 connected 0-16383\n",
            client.call("CLUSTER", "NODES").replaceFirst(" [0-9]{13} ", " TIME "));
        String info = client.call("CLUSTER", "INFO");
        assertTrue(info.contains("cluster_known_nodes:1\r\ncluster_size:1\r\n"), info);
        assertEquals("[]", client.call("CLUSTER", "REPLICAS", id));
      }
    }
  }
}
