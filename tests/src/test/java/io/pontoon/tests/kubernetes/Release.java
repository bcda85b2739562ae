package io.pontoon.tests.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import com.marcnuri.helm.UpgradeCommand;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The chart, installed under a name of its own in a namespace of its own. */
final class Release {
  static final Duration PATIENCE = Duration.ofMinutes(8);

  /** So many that each of a few groups has some. */
  private static final int KEYS = 64;

  /** Some versions of kube-proxy take connections for a service without pods, and never answer. */
  private static final int ANSWER_MILLIS = 2_000;

  /** In the reply to NODES. */
  private static final int LED_COLUMN = 6;

  static final Path CHART = Path.of("..", "charts", "pontoon").toAbsolutePath().normalize();

  private final KubernetesClient client;
  private final Path config;
  private final String namespace;
  private final String name;

  /** Values that the machine's Kubernetes needs; an empty file otherwise. */
  private final Path values;

  Release(KubernetesClient client, Path config, String namespace, String name, Path values) {
    this.name = name;
    this.client = client;
    this.config = config;
    this.namespace = namespace;
    this.values = values;
  }

  /** A release beside this one; its name contains the chart's. */
  Release another(String otherName) {
    return new Release(client, config, namespace, otherName, values);
  }

  private String nodes() {
    return name + "-nodes";
  }

  /** {@code helm install --wait}. */
  void install(Map<String, String> changed) {
    InstallCommand command =
        new Helm(CHART)
            .install()
            .withName(name)
            .withNamespace(namespace)
            .withKubeConfig(config)
            .withValuesFile(values)
            .waitReady()
            .withTimeout((int) PATIENCE.toSeconds());
    changed.forEach(command::set);
    command.call();
  }

  /** {@code helm upgrade}; values not named are as at the beginning. */
  void upgrade(Map<String, String> changed) {
    UpgradeCommand command =
        new Helm(CHART)
            .upgrade()
            .withName(name)
            .withNamespace(namespace)
            .withKubeConfig(config)
            .withValuesFile(values);
    changed.forEach(command::set);
    command.call();
  }

  /** {@code helm rollback}, by the program itself: the library has everything but that. */
  void rollBack() {
    type("helm rollback " + name);
  }

  /** A line for {@code helm} or {@code kubectl}, as the chart's README has it; it must succeed. */
  String type(String line) {
    List<String> words =
        new ArrayList<>(List.of(line.replace("charts/pontoon", CHART.toString()).split(" +")));
    words.addAll(1, List.of("--namespace", namespace, "--kubeconfig", config.toString()));
    Processes.Ended ended = Processes.run(PATIENCE, Map.of(), new byte[0], words);
    assertEquals(0, ended.exit(), () -> line + ": " + ended.text());
    return ended.out();
  }

  /** {@code helm test}; fails when that does. */
  void test() {
    Helm.test(name).withNamespace(namespace).withKubeConfig(config).call();
  }

  void uninstall() {
    Helm.uninstall(name).withNamespace(namespace).withKubeConfig(config).call();
    Await.until("all pods are gone", PATIENCE, () -> pods("node").isEmpty());
  }

  List<Pod> pods(String component) {
    return client
        .pods()
        .inNamespace(namespace)
        .withLabel("app.kubernetes.io/instance", name)
        .withLabel("app.kubernetes.io/component", component)
        .list()
        .getItems();
  }

  void delete(Pod pod, long graceSeconds) {
    client.resource(pod).withGracePeriod(graceSeconds).delete();
  }

  /** Deletes a pod and returns when another is ready in its place. */
  void replace(Pod pod) {
    client.resource(pod).delete();
    awaitWhole(pod.getMetadata().getUid());
  }

  void scale(int nodes) {
    client.apps().statefulSets().inNamespace(namespace).withName(nodes()).scale(nodes);
  }

  void deleteVolume(int ordinal) {
    client
        .persistentVolumeClaims()
        .inNamespace(namespace)
        .withName("data-" + nodes() + "-" + ordinal)
        .delete();
  }

  private int wanted() {
    StatefulSet set = client.apps().statefulSets().inNamespace(namespace).withName(nodes()).get();
    return set.getSpec().getReplicas();
  }

  /** All pods that are wanted are ready and of the newest revision, and {@code gone} is not one. */
  void awaitWhole(String gone) {
    Await.until(
        "every pod is ready",
        PATIENCE,
        () -> {
          StatefulSet set =
              client.apps().statefulSets().inNamespace(namespace).withName(nodes()).get();
          var routers =
              client.apps().deployments().inNamespace(namespace).withName(name + "-routers").get();
          boolean current =
              set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
                  && set.getStatus()
                      .getUpdateRevision()
                      .equals(set.getStatus().getCurrentRevision())
                  && routers
                      .getStatus()
                      .getObservedGeneration()
                      .equals(routers.getMetadata().getGeneration());
          return current
              && isWhole("node", wanted(), gone)
              && isWhole("router", routers.getSpec().getReplicas(), gone);
        });
  }

  private boolean isWhole(String component, int count, String gone) {
    List<Pod> pods = pods(component);
    return pods.size() == count
        && pods.stream()
            .allMatch(
                pod ->
                    !pod.getMetadata().getUid().equals(gone)
                        && pod.getMetadata().getDeletionTimestamp() == null
                        && Readiness.isPodReady(pod));
  }

  /** Where clients outside reach the routers. */
  String host() {
    return client
        .nodes()
        .list()
        .getItems()
        .getFirst()
        .getStatus()
        .getAddresses()
        .getFirst()
        .getAddress();
  }

  int port() {
    return client
        .services()
        .inNamespace(namespace)
        .withName(name)
        .get()
        .getSpec()
        .getPorts()
        .getFirst()
        .getNodePort();
  }

  /** Whether a client that connects now can write, to every group. */
  boolean takesWrites() {
    try (RespConnection connection =
        RespConnection.open(new InetSocketAddress(host(), port()), 1_000).within(ANSWER_MILLIS)) {
      return IntStream.range(0, KEYS)
          .allMatch(key -> connection.call("SET", "up:" + key, "yes").text().equals("OK"));
    } catch (UncheckedIOException nobody) {
      return false;
    }
  }

  /** The names of the nodes that the cluster itself counts. */
  Set<String> members() {
    return groupsLed().keySet();
  }

  /** How many groups each of them leads. */
  Map<String, String> groupsLed() {
    try (RespConnection connection =
        RespConnection.open(new InetSocketAddress(host(), port()), 10_000)) {
      return connection.call("NODES").texts().stream()
          .map(line -> line.strip().split(" +"))
          .filter(row -> row[0].matches("node[0-9]+"))
          .collect(Collectors.toMap(row -> row[0], row -> row[LED_COLUMN]));
    }
  }
}
