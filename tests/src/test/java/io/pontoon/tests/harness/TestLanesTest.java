package io.pontoon.tests.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The nodes of a process test really have the lanes that {@link TestLanes} chooses. */
@Tag("integration")
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
final class TestLanesTest {
  @Test
  void eachLaneOfTheSharedClusterTakesClients(TestCluster cluster) {
    int lanes = TestLanes.ofSharedCluster(6);
    assertEquals(lanes, cluster.clientPort("node2") - cluster.clientPort("node1"));
    int lastPort = cluster.clientPort("node3") + lanes - 1;
    for (int port = cluster.clientPort("node1"); port <= lastPort; port++) {
      try (RespConnection client = RespConnection.open(port)) {
        assertEquals("PONG", client.call("PING").text());
      }
    }
  }

  @Test
  void theCallingTestClassDecides() {
    assertEquals(TestLanes.ofClass("TestLanesTest"), TestLanes.ofCallingTest());
  }
}
