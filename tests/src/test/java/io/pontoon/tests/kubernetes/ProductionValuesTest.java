package io.pontoon.tests.kubernetes;

import static io.pontoon.tests.kubernetes.ArchivedRelease.commands;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.SeaweedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The values for production, by the README's commands: in a new release, and in a trial. */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
final class ProductionValuesTest {
  /** Stands in for the Prometheus Operator's definitions, where a cluster lacks them. */
  private static final String DEFINITION =
      """
      kubectl get crd %2$s.monitoring.coreos.com || kubectl create -f - <<END
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: %2$s.monitoring.coreos.com}
      spec:
        group: monitoring.coreos.com
        scope: Namespaced
        names: {kind: %1$s, plural: %2$s}
        versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
      END
      kubectl wait crd %2$s.monitoring.coreos.com --for=condition=Established
      """;

  /** A test machine cannot reserve a production cluster's processors. */
  private static final String SMALL =
      " --set nodes.resources.requests.cpu=100m,nodes.resources.requests.memory=1Gi"
          + " --set nodes.resources.limits.memory=1Gi,routers.resources.limits.memory=1Gi"
          + " --set routers.resources.requests.cpu=100m,routers.replicas=1 --timeout 7m";

  private static final String CLIENT =
      "kubectl exec -i deployment/pontoon-routers -- pontoon %s --sni pontoon"
          + " --cacert /etc/pontoon/tls/clients/ca.crt --password-file /dev/stdin <password";

  @TempDir private Path directory;

  @Test
  void aNewReleaseIsInstalled() throws IOException {
    ArchivedRelease.run(
        directory,
        "production",
        (release, store) -> {
          prepare(release, store);
          typeOneByOne(release, commands("Production", 1, store));
          assertIsProduction(release);
        });
  }

  @Test
  void aTrialBecomesOne() throws IOException {
    ArchivedRelease.run(
        directory,
        "trial",
        (release, store) -> {
          release.install("--wait --set nodes.founders=1,nodes.replicas=1,routers.replicas=1");
          release.type("kubectl exec deployment/pontoon-routers -- pontoon set kept yes");
          prepare(release, store);
          typeOneByOne(release, commands("From a trial to production", 0, store));
          assertIsProduction(release);
          assertTrue(release.type(CLIENT.formatted("get kept")).contains("yes"));
        });
  }

  /** Creates the Secrets as the README does before each of its {@code helm} commands. */
  private static void prepare(Release release, SeaweedServer store) throws IOException {
    release.type(DEFINITION.formatted("ServiceMonitor", "servicemonitors"));
    release.type(DEFINITION.formatted("PrometheusRule", "prometheusrules"));
    for (String heading : List.of("Passwords and TLS", "Continuous backup", "Production")) {
      String block = commands(heading, 0, store).replaceFirst("^sh", "");
      release.type(
          "AWS_ACCESS_KEY_ID=writer AWS_SECRET_ACCESS_KEY=writer-secret\n"
              + block.split("\nhelm ", 2)[0]);
    }
  }

  private static void typeOneByOne(Release release, String block) {
    String variables = "";
    for (String line : block.replace("\\\n", "").strip().lines().toList()) {
      if (line.startsWith("helm ")) {
        release.type(variables + line + " --values values.yaml" + SMALL);
      } else {
        variables += line + "\n";
      }
    }
  }

  private static void assertIsProduction(Release release) {
    release.awaitWhole("");
    release.test();
    assertFalse(release.takesWrites(), "without TLS");
    String notes = release.type("helm get notes pontoon");
    assertFalse(notes.contains("WARNING") || notes.contains("optional"), notes);
    String zones = "kubectl get nodes -o 'jsonpath={..labels.topology\\.kubernetes\\.io/zone}'";
    String anyZone = "(?s).* (" + release.type(zones).strip().replace(' ', '|') + ") .*";
    Await.until(
        "three nodes have zones",
        Release.PATIENCE,
        () ->
            release
                    .type(CLIENT.formatted("status"))
                    .lines()
                    .filter(line -> line.startsWith("node") && line.matches(anyZone))
                    .count()
                == 3);
    release.type(
        "until kubectl exec deployment/pontoon-archiver -- pontoon archive list; do sleep 5; done");
    release.type("kubectl get prometheusrule/pontoon-metrics servicemonitor/pontoon-metrics");
  }
}
