package io.pontoon.tests.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The chart, installed under a name of its own in a namespace of its own. */
final class Release {
  /** Test classes take this lock, because a small cluster cannot schedule the pods of two. */
  static final String CLUSTER = "kubernetes";

  static final Duration PATIENCE = Duration.ofMinutes(8);

  /** So many that each of a few groups has some. */
  private static final int KEYS = 64;

  /** Some versions of kube-proxy take connections for a service without pods, and never answer. */
  private static final int ANSWER_MILLIS = 2_000;

  /** In the reply to NODES. */
  private static final int LED_COLUMN = 6;

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Gives every command the namespace, and every install the values. */
  private static final String PRELUDE =
      """
      kubectl() { command kubectl --namespace "$NAMESPACE" "$@"; }
      helm() {
        if [ "$1" = install ]; then set -- "$@" --values values.yaml; fi
        command helm --namespace "$NAMESPACE" "$@"
      }
      cd "$DIRECTORY"
      """;

  private final KubernetesClient client;
  private final Path directory;
  private final String namespace;
  private final String name;

  private Release(KubernetesClient client, Path directory, String namespace, String name) {
    this.name = name;
    this.client = client;
    this.directory = directory;
    this.namespace = namespace;
  }

  /** The release {@code pontoon}. Commands run in {@code directory}, made to look like a clone. */
  static Release in(KubernetesClient client, Path directory, String namespace, String values)
      throws IOException {
    Files.writeString(directory.resolve("values.yaml"), values);
    Files.createSymbolicLink(directory.resolve("charts"), ROOT.resolve("charts"));
    Path ops = Files.createDirectory(directory.resolve("ops"));
    Files.createSymbolicLink(ops.resolve("pontoon"), ROOT.resolve("ops/pontoon"));
    return new Release(client, directory, namespace, "pontoon");
  }

  /** A release beside this one; its name contains the chart's. */
  Release another(String otherName) {
    return new Release(client, directory, namespace, otherName);
  }

  private String nodes() {
    return name + "-nodes";
  }

  void install(String flags) {
    type("helm install " + name + " charts/pontoon " + flags);
  }

  /** Values that the flags do not set are as at the install. */
  void upgrade(String flags) {
    type("helm upgrade " + name + " charts/pontoon --values values.yaml " + flags);
  }

  void rollBack() {
    type("helm rollback " + name);
  }

  /** Runs shell commands, which must succeed, and returns their output. */
  String type(String commands) {
    Processes.Ended ended =
        Processes.run(
            PATIENCE,
            Map.of(
                "NAMESPACE", namespace, "DIRECTORY", directory.toString(), "PONTOON_NO_BUILD", "1"),
            new byte[0],
            List.of("bash", "-ec", PRELUDE + commands));
    if (ended.exit() != 0) {
      throw new IllegalStateException(commands + ": " + ended.text());
    }
    return ended.out();
  }

  /** Runs the first block of commands under this heading of the chart's README. */
  String typeFromReadme(String heading) throws IOException {
    String readme = Files.readString(ROOT.resolve("charts/pontoon/README.md"));
    return type(readme.substring(readme.indexOf("## " + heading)).split("```(sh)?", 3)[1]);
  }

  /** {@code helm test}; fails when that does. */
  void test() {
    type("helm test " + name);
  }

  void uninstall() {
    type("helm uninstall " + name);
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

  /** Adds or replaces labels of a pod, unless the pod is gone. */
  void label(Pod pod, Map<String, String> labels) {
    StringBuilder command = new StringBuilder("kubectl label --overwrite pod/");
    command.append(pod.getMetadata().getName());
    labels.forEach((key, value) -> command.append(' ').append(key).append('=').append(value));
    type(command + " || true");
  }

  void delete(Pod pod, long graceSeconds) {
    client.resource(pod).withGracePeriod(graceSeconds).delete();
  }

  /**
   * Kills the pods of these nodes, and returns when they are gone. {@code kubectl delete} 1.34 can
   * miss that a pod was replaced under the same name, and then waits forever.
   */
  void killNodes(int... ordinals) {
    List<Pod> killed =
        IntStream.of(ordinals)
            .mapToObj(n -> client.pods().inNamespace(namespace).withName(nodes() + "-" + n).get())
            .toList();
    killed.forEach(pod -> delete(pod, 1));
    List<String> uids = killed.stream().map(pod -> pod.getMetadata().getUid()).toList();
    Await.until(
        "the killed pods are gone",
        PATIENCE,
        () -> pods("node").stream().noneMatch(pod -> uids.contains(pod.getMetadata().getUid())));
  }

  /** Deletes a pod and returns when another is ready in its place. */
  void replace(Pod pod) {
    client.resource(pod).delete();
    awaitWhole(pod.getMetadata().getUid());
  }

  void scale(int nodes) {
    type("kubectl scale statefulset " + nodes() + " --replicas=" + nodes);
  }

  void deleteVolume(int ordinal) {
    client
        .persistentVolumeClaims()
        .inNamespace(namespace)
        .withName("data-" + nodes() + "-" + ordinal)
        .delete();
  }

  int wanted() {
    StatefulSet set = client.apps().statefulSets().inNamespace(namespace).withName(nodes()).get();
    return set.getSpec().getReplicas();
  }

  void awaitWhole(String gone) {
    Await.until("every pod is ready", PATIENCE, () -> isWhole(gone));
  }

  /** All pods that are wanted are ready and of the newest revision, and {@code gone} is not one. */
  boolean isWhole(String gone) {
    StatefulSet set = client.apps().statefulSets().inNamespace(namespace).withName(nodes()).get();
    var routers =
        client.apps().deployments().inNamespace(namespace).withName(name + "-routers").get();
    boolean current =
        set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
            && set.getStatus().getUpdateRevision().equals(set.getStatus().getCurrentRevision())
            && routers
                .getStatus()
                .getObservedGeneration()
                .equals(routers.getMetadata().getGeneration());
    return current
        && isWhole("node", wanted(), gone)
        && isWhole("router", routers.getSpec().getReplicas(), gone);
  }

  private boolean isWhole(String component, int count, String gone) {
    List<Pod> pods = pods(component);
    return pods.size() == count
        && pods.stream()
            .allMatch(pod ->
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
    return port("redis");
  }

  int port(String portName) {
    return client
        .services()
        .inNamespace(namespace)
        .withName(name)
        .get()
        .getSpec()
        .getPorts()
        .stream()
        .filter(port -> port.getName().equals(portName))
        .findFirst()
        .orElseThrow()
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

  /** Has the cluster keep so many groups, since no load needs them. */
  void keepGroups(int count) {
    try (RespConnection connection =
        RespConnection.open(new InetSocketAddress(host(), port()), 10_000)) {
      connection.ask("CONFIG", "SET", "min-shards", Integer.toString(count));
    }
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
