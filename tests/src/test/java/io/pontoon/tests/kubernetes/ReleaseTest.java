package io.pontoon.tests.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.local.TestAuthority;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.SteadyLoad;
import io.pontoon.tests.harness.TlsConnection;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * One release's life, from its installation to its return on old volumes, with an application at
 * work through the routers' service. Each step begins with what the one before has left.
 */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleaseTest {
  private static final Set<String> THREE = Set.of("node1", "node2", "node3");

  /** The longest that nobody may write after all pods were killed, on a machine of their own. */
  private static final Duration RETURN =
      Duration.ofSeconds(Integer.getInteger("kubernetes.return", 15));

  private static final Path REPORT = Path.of("target", "kubernetes.md");

  /** The only difference from the README: the application runs outside the cluster. */
  private static final String VALUES = "routers: {service: {type: NodePort}}\n";

  private static final String MISSING_IMAGE =
      "--set image.tag=missing --set image.pullPolicy=Never";

  private static final String BACKED_UP = "backed-up";

  @TempDir static Path directory;

  private static KubernetesClient client;
  private static String namespace;
  private static Release release;
  private static SteadyLoad load;

  @BeforeAll
  static void namespaceOfItsOwn() throws IOException {
    assertTrue(System.getenv("KUBECONFIG") != null, "KUBECONFIG names no Kubernetes to test on");
    for (String program : List.of("helm", "kubectl")) {
      assertTrue(
          Stream.of(System.getenv("PATH").split(File.pathSeparator))
              .anyMatch(directory -> Files.isExecutable(Path.of(directory, program))),
          "no " + program + " on the PATH");
    }
    client = new KubernetesClientBuilder().build();
    namespace = "pontoon-test-" + Long.toString(System.currentTimeMillis() / 1000, 36);
    client
        .resource(
            new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build())
        .create();
    String own = System.getProperty("kubernetes.values", "");
    String values = own.isEmpty() ? VALUES : Files.readString(Path.of(own));
    release = Release.in(client, directory, namespace, values);
    Files.writeString(
        REPORT, "| what | took | slowest command | failed |\n| --- | --- | --- | --- |\n");
  }

  @AfterAll
  static void nothingStays() {
    if (load != null) {
      load.close();
    }
    if (client != null) {
      client.namespaces().withName(namespace).delete();
      client.close();
    }
  }

  /** Does it, and writes down what it took and what the application noticed: no error at all. */
  private static void step(String what, Callable<Object> deed) throws Exception {
    if (load != null) {
      load.failures();
      load.slowest();
    }
    long begun = System.nanoTime();
    deed.call();
    List<String> failures = load == null ? List.of() : load.failures();
    report(what, Duration.ofNanos(System.nanoTime() - begun), failures.size());
    assertEquals(List.of(), failures, what);
  }

  private static void report(String what, Duration took, int failures) throws IOException {
    Files.writeString(
        REPORT,
        String.format(
            "| %s | %d s | %s | %d |%n",
            what,
            took.toSeconds(),
            load == null ? "" : load.slowest().toMillis() + " ms",
            failures),
        java.nio.file.StandardOpenOption.APPEND);
  }

  private static Object whole() {
    release.awaitWhole("");
    load.awaitProgress(50);
    return null;
  }

  /** Without a majority, the one pod that a rolling update replaces first cannot catch up. */
  @Test
  @Order(0)
  void anUpgradeCorrectsAWrongInstall() throws Exception {
    Release wrong = release.another("pontoon-0");
    wrong.install(MISSING_IMAGE);
    Await.until(
        "a pod finds no image",
        Release.PATIENCE,
        () -> wrong.pods("node").stream().anyMatch(ReleaseTest::hasNoImage));
    step(
        "`helm upgrade --wait` after an install with a missing image",
        () -> {
          wrong.upgrade("--wait");
          wrong.awaitWhole("");
          return null;
        });
    wrong.test();
    wrong.scale(0);
    Await.until("no node is left", Release.PATIENCE, () -> wrong.pods("node").isEmpty());
    wrong.uninstall();
  }

  @Test
  @Order(1)
  void installsAndWaits() throws Exception {
    step("`helm install --wait` and `helm test`", () -> release.typeFromReadme("Install"));
    assertEquals(THREE, release.members());
    load = SteadyLoad.start(release.host(), release.port(), "all");
    load.awaitProgress(50);
  }

  @Test
  @Order(2)
  void everyPodIsDeletedInTurn() throws Exception {
    for (String component : List.of("node", "router")) {
      for (Pod pod : release.pods(component)) {
        step(
            "delete a " + component + "'s pod",
            () -> {
              release.replace(pod);
              return whole();
            });
      }
    }
    assertEquals(THREE, release.members());
  }

  @Test
  @Order(3)
  void aSettingChanges() throws Exception {
    step(
        "`helm upgrade` with a changed setting: all pods in turn",
        () -> {
          release.typeFromReadme("REST API and console");
          return whole();
        });
    URI leader =
        URI.create(
            "http://" + release.host() + ":" + release.port("http") + "/api/v1/cluster/leader");
    try (InputStream reply = leader.toURL().openStream()) {
      assertTrue(new String(reply.readAllBytes(), UTF_8).contains("\"leader\":\"node"));
    }
  }

  @Test
  @Order(4)
  void aMissingImageIsTakenBack() throws Exception {
    step(
        "upgrade to an image that is missing, and `helm rollback`",
        () -> {
          release.upgrade("--reuse-values " + MISSING_IMAGE);
          Await.until(
              "a pod finds no image",
              Release.PATIENCE,
              () -> release.pods("node").stream().anyMatch(ReleaseTest::hasNoImage));
          release.rollBack();
          return whole();
        });
  }

  private static boolean hasNoImage(Pod pod) {
    return pod.getStatus().getContainerStatuses().stream()
        .anyMatch(one ->
            one.getState().getWaiting() != null
                && String.valueOf(one.getState().getWaiting().getReason()).contains("Image"));
  }

  @Test
  @Order(5)
  void threeToSixToThree() throws Exception {
    step(
        "`kubectl scale` from 3 to 6 nodes",
        () -> {
          release.typeFromReadme("Scaling");
          whole();
          Await.until("six members", Release.PATIENCE, () -> release.members().size() == 6);
          release.keepGroups(12);
          Await.until(
              "each leads two of twelve groups, and one also the meta group",
              Release.PATIENCE,
              () -> Set.of("2", "3").containsAll(release.groupsLed().values()));
          return null;
        });
    release.upgrade("--reuse-values");
    assertEquals(6, release.wanted(), "nodes after an upgrade");
    step(
        "`kubectl scale` from 6 to 3 nodes: their data leaves first",
        () -> {
          release.keepGroups(6);
          release.scale(3);
          return whole();
        });
    assertEquals(THREE, release.members());
  }

  @Test
  @Order(6)
  void aVolumeIsLost() throws Exception {
    step(
        "a lost volume: claim and pod deleted",
        () -> {
          release.typeFromReadme("One volume is lost");
          return whole();
        });
    assertEquals(THREE, release.members());
  }

  @Test
  @Order(7)
  void clientsSpreadOverNewRouters() throws Exception {
    release.upgrade(
        "--reuse-values --set 'routers.extraEnv[0].name=PONTOON_ROUTER_CONNECTION_AGE_MAX'"
            + " --set 'routers.extraEnv[0].value=20s'");
    whole();
    InetSocketAddress service = new InetSocketAddress(release.host(), release.port());
    RespConnection[] clients = new RespConnection[400];
    Arrays.setAll(clients, i -> RespConnection.open(service, 10_000));
    step(
        "from 2 to 4 routers, until each has its share of 400 clients within a quarter",
        () -> {
          release.type("kubectl scale deployment pontoon-routers --replicas=4");
          Await.until(
              "clients are spread",
              Release.PATIENCE,
              () ->
                  clientsByRouter(clients, service).stream()
                          .filter(count -> Math.abs(count - 100) <= 25)
                          .count()
                      == 4);
          return null;
        });
    Stream.of(clients).forEach(RespConnection::close);
    step(
        "from 4 to 2 routers",
        () -> {
          release.upgrade("--reuse-values --set-json 'routers.extraEnv=[]'");
          assertEquals(
              "4",
              release.type("kubectl get deployment pontoon-routers -o jsonpath={.spec.replicas}"));
          release.type("kubectl scale deployment pontoon-routers --replicas=2");
          return whole();
        });
  }

  /** Who was disconnected connects again, and is counted the next time. */
  private static Collection<Integer> clientsByRouter(
      RespConnection[] clients, InetSocketAddress service) {
    Map<String, Integer> counts = new TreeMap<>();
    for (int i = 0; i < clients.length; i++) {
      try {
        String info = clients[i].call("CLIENT", "INFO").text();
        counts.merge(info.replaceAll("(?s).* laddr=(\\S+).*", "$1"), 1, Integer::sum);
      } catch (UncheckedIOException closed) {
        clients[i].close();
        clients[i] = RespConnection.open(service, 10_000);
      }
    }
    return counts.values();
  }

  @Test
  @Order(8)
  void backupsAreTakenOnASchedule() throws Exception {
    client
        .resource(
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """)
        .inNamespace(namespace)
        .create();
    try (RespConnection admin =
        RespConnection.open(new InetSocketAddress(release.host(), release.port()), 10_000)) {
      assertEquals("OK", admin.call("SET", BACKED_UP, "yes").text());
    }
    step("backups are switched on, and one is taken", () -> release.typeFromReadme("Backups"));
    assertTrue(release.type("kubectl logs job/backup-now").contains("read back and verified"));
  }

  @Test
  @Order(9)
  void anotherSizeOfVolumesIsRefusedWithTheWayToIt() throws Exception {
    String refusal =
        assertThrows(
                IllegalStateException.class,
                () -> release.upgrade("--set nodes.persistence.size=16Gi"))
            .getMessage();
    assertTrue(refusal.contains("Volumes that are too small"), refusal);
    step(
        "the StatefulSet is replaced for larger volumes",
        () -> {
          release.typeFromReadme("Volumes that are too small");
          return whole();
        });
  }

  /**
   * Nobody is there for a while. What counts is for how long a client that connects anew cannot
   * write. The application rests from here on: its client waits up to half a minute between tries.
   */
  @Test
  @Order(10)
  void allPodsAreKilledAtOnce() throws Exception {
    assertEquals(0, load.lost(release.host(), release.port()), "keys that are not as written");
    List<Pod> killed = new ArrayList<>(release.pods("node"));
    killed.addAll(release.pods("router"));
    long begun = System.nanoTime();
    killed.forEach(pod -> release.delete(pod, 0));
    Await.until("nobody answers", Release.PATIENCE, () -> !release.takesWrites());
    Await.until("writes go on", Release.PATIENCE, release::takesWrites);
    Duration took = Duration.ofNanos(System.nanoTime() - begun);
    report("all pods killed at once, until writes go on", took, load.failures().size());
    for (Pod pod : killed) {
      release.awaitWhole(pod.getMetadata().getUid());
    }
    assertTrue(took.compareTo(RETURN) <= 0, () -> "writes went on only after " + took);
  }

  @Test
  @Order(11)
  void itReturnsOnItsOldVolumes() throws Exception {
    assertEquals(0, load.lost(release.host(), release.port()), "keys that are not as written");
    load.failures();
    step(
        "uninstall, and install again on the old volumes",
        () -> {
          release.uninstall();
          release.install("--wait");
          return null;
        });
    assertEquals(0, load.lost(release.host(), release.port()), "keys lost with the release");
  }

  @Test
  @Order(12)
  void itReturnsFromNoNodesAtAll() throws Exception {
    step(
        "`kubectl scale` from 3 to 0 nodes and back",
        () -> {
          release.scale(0);
          Await.until("no node is left", Release.PATIENCE, () -> release.pods("node").isEmpty());
          release.scale(3);
          release.awaitWhole("");
          return null;
        });
    assertEquals(THREE, release.members());
    assertEquals(0, load.lost(release.host(), release.port()));
  }

  /** The new release begins as a trial does, with one node, and grows afterwards. */
  @Test
  @Order(13)
  void twoOfThreeVolumesAreLost() throws Exception {
    release.deleteVolume(1);
    release.deleteVolume(2);
    release.killNodes(1, 2);
    Release second = release.another("pontoon-2");
    step(
        "two of three volumes lost: recovered into a new release",
        () -> {
          second.install(
              "--wait --set 'config.cluster\\.name=second,nodes.founders=1,nodes.replicas=1'");
          return release.typeFromReadme("A majority of volumes is lost");
        });
    release.uninstall();
    step(
        "`kubectl scale` from 1 to 3 nodes",
        () -> {
          second.scale(3);
          second.awaitWhole("");
          Await.until("three members", Release.PATIENCE, () -> second.members().size() == 3);
          return null;
        });
    second.test();
    assertEquals(0, load.lost(second.host(), second.port()));
    second.uninstall();
  }

  /** As the README has it; then new certificates in the same Secrets, and no pod is restarted. */
  @Test
  @Order(14)
  void withPasswordsAndTls() throws Exception {
    load.close();
    load = null;
    release.typeFromReadme("Uninstalling");
    step(
        "`helm install --wait` with passwords and TLS",
        () -> release.typeFromReadme("Passwords and TLS"));
    release.test();
    assertFalse(release.takesWrites(), "without TLS");
    TestAuthority authority = TestAuthority.in(directory.resolve("tls"));
    step(
        "new certificates in the Secrets, until clients are shown them",
        () -> {
          certify(authority);
          Await.until(
              "every router shows the new certificate",
              Release.PATIENCE,
              () -> areAllRenewed(authority));
          return null;
        });
    release.test();
    for (Pod pod : release.pods("router")) {
      assertEquals(0, pod.getStatus().getContainerStatuses().getFirst().getRestartCount());
    }
  }

  /** The backup is that of the first release; this one has passwords and TLS, and no keys. */
  @Test
  @Order(15)
  void aBackupIsRestored() throws Exception {
    step(
        "the latest backup is restored, with passwords and TLS",
        () -> {
          String log = release.typeFromReadme("Restoring");
          assertTrue(log.contains("the file is intact"), log);
          return null;
        });
    TestAuthority authority = TestAuthority.in(directory.resolve("tls"));
    try (TlsConnection admin =
        TlsConnection.open(release.host(), release.port(), TlsConnection.trusting(authority))) {
      admin.call("AUTH " + Files.readString(directory.resolve("password")).strip());
      assertEquals(":1", admin.call("EXISTS " + BACKED_UP).strip());
    }
  }

  private static void certify(TestAuthority authority) throws Exception {
    authority.server(List.of("pontoon", release.host()), 60);
    authority.peer("pontoon-peer", 60);
    for (String name : List.of("server", "peer")) {
      secret(
          name.equals("server") ? "pontoon-clients" : "pontoon-peers",
          Map.of(
              "tls.crt", Files.readString(authority.certificate(name)),
              "tls.key", Files.readString(authority.key(name)),
              "ca.crt", Files.readString(authority.certificate("ca"))));
    }
  }

  private static void secret(String name, Map<String, String> files) {
    client
        .secrets()
        .inNamespace(namespace)
        .resource(
            new SecretBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withStringData(files)
                .build())
        .createOr(NonDeletingOperation::update);
  }

  /**
   * The kubelet updates each pod's Secret at its own time. The Service picks a router at random, so
   * this many connections reach all of them.
   */
  private static boolean areAllRenewed(TestAuthority authority) {
    return IntStream.range(0, 40).allMatch(_ -> isRenewed(authority));
  }

  /** Whether a client is shown the newest certificate; without a password it gets no further. */
  private static boolean isRenewed(TestAuthority authority) {
    try (TlsConnection stranger =
            TlsConnection.open(release.host(), release.port(), TlsConnection.trusting(authority));
        InputStream newest = Files.newInputStream(authority.certificate("server"))) {
      assertTrue(stranger.call("GET key").startsWith("-NOAUTH"));
      return stranger
          .shown()
          .equals(CertificateFactory.getInstance("X.509").generateCertificate(newest));
    } catch (UncheckedIOException notForThisAddress) {
      return false;
    } catch (IOException | CertificateException unreadable) {
      throw new AssertionError(unreadable);
    }
  }
}
