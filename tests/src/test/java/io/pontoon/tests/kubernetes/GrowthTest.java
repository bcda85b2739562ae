package io.pontoon.tests.kubernetes;

import static io.pontoon.tests.kubernetes.ArchivedRelease.connect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A trial with one founder grows, shrinks and loses pods. After each step it has all its keys. A
 * pod that waited for its grace period of an hour would exceed {@link Release#PATIENCE}.
 */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GrowthTest {
  private static final Set<String> THREE = Set.of("node1", "node2", "node3");
  private static final int KEYS = 1_000;

  @TempDir private static Path directory;

  private static TestNamespace namespace;
  private static Release release;

  @BeforeAll
  static void aTrialGrows() throws IOException {
    namespace = new TestNamespace(directory, "growth");
    release = namespace.release();
    release.install(
        "--wait --set nodes.founders=1,nodes.replicas=1,routers.replicas=1,zones.readNodes=true");
    release.test();
    release.scale(3);
    release.awaitWhole("");
    release.test();
    try (RespConnection client = connect(release)) {
      for (int key = 0; key < KEYS; key++) {
        client.ask("SET", "kept:" + key, "yes");
      }
      Await.until(
          "every group has three replicas",
          Release.PATIENCE,
          () ->
              client.ask("INFO", "raft").lines().stream()
                  .filter(line -> line.matches("group[0-9]+:.*"))
                  .allMatch(line -> line.contains("replicas=3")));
    }
  }

  @AfterAll
  static void nothingStays() {
    if (namespace != null) {
      namespace.close();
    }
  }

  @AfterEach
  void itIsOneClusterWithAllKeys() {
    release.awaitWhole("");
    release.test();
    assertEquals(THREE, release.members());
    try (RespConnection client = connect(release)) {
      assertEquals(KEYS, client.ask("KEYS", "kept:*").texts().size());
    }
  }

  @Test
  @Order(8)
  void everyNodeHasTheZoneOfItsMachine() {
    for (Pod pod : release.pods("node")) {
      String zone = namespace.zoneOf(pod.getSpec().getNodeName());
      String row = "(?s).* " + pod.getMetadata().getName() + "\\.[^\n]* " + zone + " .*";
      try (RespConnection client = connect(release)) {
        Await.until(
            "the map has the zone",
            Release.PATIENCE,
            () -> String.join("\n", client.ask("NODES").texts()).matches(row));
      }
    }
  }

  @Test
  @Order(1)
  void theFounderLosesItsVolumeAndTheRouterRestarts() {
    release.deleteVolume(0);
    release.killNodes(0);
    release.replace(release.pods("router").getFirst());
  }

  /** A quota holds back the other pods, so the Service's name resolves to the founder alone. */
  @Test
  @Order(1)
  void theEmptyFounderStartsBeforeTheOthers() {
    release.scale(0);
    Await.until("no node is left", Release.PATIENCE, () -> release.pods("node").isEmpty());
    release.type("kubectl delete pvc data-pontoon-nodes-0");
    release.type("kubectl create quota pods --hard=pods=2");
    release.scale(3);
    Await.until(
        "the founder waits",
        Release.PATIENCE,
        () -> release.type("kubectl logs pontoon-nodes-0 || true").contains("waits for the seeds"));
    release.type("kubectl delete quota pods");
  }

  @Test
  @Order(2)
  void aRouterStartsWhileTheFounderIsAway() {
    Pod router = release.pods("router").getFirst();
    freeze(0);
    release.delete(router, 1);
    Await.until(
        "the new router takes writes",
        Release.PATIENCE,
        () ->
            release.pods("router").stream().noneMatch(pod -> uid(pod).equals(uid(router)))
                && release.takesWrites());
    Await.until(
        "the liveness probe has restarted the hung node",
        Release.PATIENCE,
        () -> container(0).filter(status -> status.getRestartCount() > 0).isPresent());
  }

  @Test
  @Order(3)
  void aHungNodeIsDeleted() {
    freeze(1);
    release.replace(node(1).orElseThrow());
  }

  @Test
  @Order(4)
  void aPodIsDeletedAsSoonAsItRuns() {
    for (int round = 0; round < 4; round++) {
      Pod old = node(2).orElseThrow();
      release.delete(old, old.getSpec().getTerminationGracePeriodSeconds());
      Await.until(
          "a new pod runs",
          Release.PATIENCE,
          () ->
              node(2).filter(pod -> !uid(pod).equals(uid(old))).isPresent()
                  && container(2).map(status -> status.getState().getRunning()).isPresent());
    }
  }

  @Test
  @Order(5)
  void fiveToOneToThree() {
    release.scale(5);
    release.awaitWhole("");
    Await.until("five members", Release.PATIENCE, () -> release.members().size() == 5);
    release.keepGroups(5);
    try (RespConnection client = connect(release)) {
      Await.until(
          "the new nodes hold replicas",
          Release.PATIENCE,
          () ->
              client.ask("SHARDS").texts().stream().anyMatch(row -> row.matches(".*,[45][, ].*")));
    }
    release.scale(1);
    Await.until("one pod is left", Release.PATIENCE, () -> release.pods("node").size() == 1);
    release.scale(3);
  }

  @Test
  @Order(6)
  void theTestFindsAMemberWithoutAPod() {
    release.scale(4);
    release.awaitWhole("");
    Await.until("four members", Release.PATIENCE, () -> release.members().size() == 4);
    freeze(3);
    release.scale(3);
    release.type("kubectl delete pod pontoon-nodes-3 --grace-period=1");
    assertThrows(IllegalStateException.class, release::test);
    String log = release.type("kubectl logs pontoon-test");
    assertTrue(log.contains("node4 is a member, but has no pod"), log);
    try (RespConnection client = connect(release)) {
      client.ask("NODE", "DECOMMISSION", "4");
      Await.until(
          "the node is removed",
          Release.PATIENCE,
          () -> !client.call("NODE", "REMOVE", "4").isError());
    }
  }

  @Test
  @Order(7)
  void moreFoundersChangeNoPod() {
    String before = release.type("kubectl get pods -l app.kubernetes.io/component=node -o yaml");
    release.upgrade("--reuse-values --set nodes.founders=3");
    assertFalse(release.type("kubectl get statefulset -o yaml").contains("2@pontoon-nodes-1"));
    release.awaitWhole("");
    release.pods("node").forEach(pod -> assertTrue(before.contains(uid(pod))));
  }

  /** Suspends the JVM, which is every process of the container but the first. */
  private static void freeze(int ordinal) {
    release.type("kubectl exec pontoon-nodes-" + ordinal + " -- bash -c 'kill -STOP -1'");
  }

  private static String uid(Pod pod) {
    return pod.getMetadata().getUid();
  }

  private static Optional<Pod> node(int ordinal) {
    return release.pods("node").stream()
        .filter(pod -> pod.getMetadata().getName().equals("pontoon-nodes-" + ordinal))
        .findFirst();
  }

  private static Optional<ContainerStatus> container(int ordinal) {
    return node(ordinal)
        .flatMap(pod -> pod.getStatus().getContainerStatuses().stream().findFirst());
  }
}
