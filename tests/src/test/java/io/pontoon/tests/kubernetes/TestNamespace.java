package io.pontoon.tests.kubernetes;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A new namespace with a quota on memory, which rejects pods without resources. While it exists,
 * every machine has a zone.
 */
final class TestNamespace implements AutoCloseable {
  private static final String ZONE = "topology.kubernetes.io/zone";

  private final KubernetesClient client;
  private final String name;
  private final Release release;
  private final List<String> labelled = new ArrayList<>();

  TestNamespace(Path directory, String subject) throws IOException {
    assertNotNull(System.getenv("KUBECONFIG"), "KUBECONFIG names no Kubernetes to test on");
    client = new KubernetesClientBuilder().build();
    name = "pontoon-" + subject + "-" + Long.toString(System.currentTimeMillis() / 1000, 36);
    String own = System.getProperty("kubernetes.values", "");
    String values =
        own.isEmpty() ? "routers: {service: {type: NodePort}}\n" : Files.readString(Path.of(own));
    release = Release.in(client, directory, name, values);
    release.type("command kubectl create namespace " + name);
    release.type("kubectl create quota memory --hard=requests.memory=1Ti,limits.memory=1Ti");
    for (Node node : client.nodes().withoutLabel(ZONE).list().getItems()) {
      labelled.add(node.getMetadata().getName());
      release.type("kubectl label node " + labelled.getLast() + " " + ZONE + "=test");
    }
  }

  /** The release {@code pontoon}, which is not installed yet. */
  Release release() {
    return release;
  }

  String zoneOf(String machine) {
    return client.nodes().withName(machine).get().getMetadata().getLabels().get(ZONE);
  }

  /** Uninstalls first, because a ClusterRole outlives its namespace. */
  @Override
  public void close() {
    try (client) {
      release.type("for one in $(helm list --short); do helm uninstall $one --no-hooks; done");
      release.type("kubectl delete pods --all --grace-period=1 --wait=false");
      labelled.forEach(node -> release.type("kubectl label node " + node + " " + ZONE + "-"));
      client.namespaces().withName(name).delete();
    }
  }
}
