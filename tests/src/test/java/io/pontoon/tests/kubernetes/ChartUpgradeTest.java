package io.pontoon.tests.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/** Releases of earlier charts, which come from the repository's history, are upgraded. */
@Tag("kubernetes")
@ResourceLock(Release.CLUSTER)
final class ChartUpgradeTest {
  private static final Path APPS = Path.of("apps").toAbsolutePath();
  private static final String COMMIT_0_6 = "39709de4";
  private static final String COMMIT_0_7 = "bd25829e";
  private static final String NO_PODS = " --set nodes.replicas=0,routers.replicas=0";
  private static final String PONTOON =
      "kubectl exec deployment/pontoon-routers -- env PONTOON_PASSWORD=word pontoon ";

  private TestNamespace namespace;
  private Release release;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    namespace = new TestNamespace(directory, "upgrade");
    release = namespace.release();
  }

  @AfterEach
  void delete() {
    namespace.close();
  }

  private void installChartOf(String commit, String name, String flags) {
    release.type(
        """
        mkdir old && git -C "$(readlink charts)" archive %s pontoon | tar -C old -xf -
        helm install %s old/pontoon %s
        """
            .formatted(commit, name, flags));
  }

  private String tag() {
    return release.type("sed -n 's/^appVersion: //p' charts/pontoon/Chart.yaml").strip();
  }

  /** The old chart runs this build's image, unless {@code kubernetes.oldTag} names its own. */
  private String oldTag() {
    return System.getProperty("kubernetes.oldTag", tag());
  }

  @Test
  void aRunningReleaseWithRequirepassIsUpgradedTestedAndBackedUp() throws IOException {
    installChartOf(
        COMMIT_0_7,
        "pontoon",
        "--wait --set config.requirepass=word,routers.replicas=1,image.tag=" + oldTag());
    release.type(PONTOON + "set kept yes");
    release.upgrade("--reuse-values --wait --timeout 7m --set image.tag=" + tag());
    release.awaitWhole("");
    release.test();
    assertTrue(release.type(PONTOON + "get kept").contains("yes"));
    release.type(
        """
        kubectl create -f - <<END
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: backups}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        END
        """);
    release.typeFromReadme("Backups");
    assertTrue(release.type("kubectl logs job/backup-now").contains("read back and verified"));
    String drained = release.type("kubectl get pods -o jsonpath={..volumes}");
    assertFalse(drained.contains("emptyDir"), drained);
  }

  @Test
  void bullMqRunsThroughAnUpgradeThatGivesTheFoundersZones(@TempDir Path files) throws Exception {
    installChartOf(
        COMMIT_0_7,
        "pontoon",
        "--wait --timeout 7m --set 'nodes.founders=4,nodes.replicas=4,config.cluster\\.shards=6'"
            + " --set image.tag="
            + oldTag());
    assertFalse(PodZones.areSpread(release));
    String image = release.pods("node").getFirst().getSpec().getContainers().getFirst().getImage();
    Path values = Files.writeString(files.resolve("zones.yaml"), PodZones.values(image));
    Path log = files.resolve("jobs.log");
    Process jobs = startJobs(log);
    try {
      Await.until("jobs run", Release.PATIENCE, () -> Processes.read(log).contains("working"));
      release.upgrade("--reuse-values --values " + values + " --set image.tag=" + tag());
      Await.until(
          "every pod is upgraded",
          Release.PATIENCE,
          () -> {
            PodZones.label(release);
            return release.isWhole("");
          });
      release.type("kubectl exec deployment/pontoon-routers -- pontoon upgrade finish");
      Await.until("the groups are spread", Release.PATIENCE, () -> PodZones.areSpread(release));
      jobs.destroy();
      assertTrue(jobs.waitFor(Release.PATIENCE), () -> Processes.read(log));
      assertEquals(0, jobs.exitValue(), () -> Processes.read(log));
      LoggerFactory.getLogger(ChartUpgradeTest.class).info("BullMQ: {}", Processes.read(log));
    } finally {
      jobs.destroyForcibly();
    }
  }

  /** At SIGTERM, the application exits with 0 if it got no error and ran each job once. */
  private Process startJobs(Path log) throws IOException {
    release.type(
        "cd '%s'; [ -d node_modules ] || npm install --silent --ignore-scripts --no-package-lock"
            .formatted(APPS));
    String script = APPS.resolve("upgrade_jobs.mjs").toString();
    return new ProcessBuilder("node", script, release.host() + ":" + release.port())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  @Test
  void reusedValuesGetNewDefaults() {
    installChartOf(COMMIT_0_6, "pontoon", NO_PODS);
    release.upgrade("--reuse-values");
    assertTrue(release.type("kubectl get statefulset -o yaml").contains("PONTOON_AUDIT_STDOUT"));
  }

  @Test
  void aLongNameKeepsItsObjectsAndASimilarOneGetsItsOwn() {
    String common = "pontoon-of-the-shop-in-the-western-region-";
    installChartOf(COMMIT_0_7, common + 1, NO_PODS);
    Release second = release.another(common + 2);
    second.install(NO_PODS);
    release.type("helm install 4711 charts/pontoon" + NO_PODS);
    String names = release.type("kubectl get statefulsets -o name");
    assertEquals(3, names.lines().count(), names);
    release.another(common + 1).upgrade("--reuse-values");
    second.upgrade("--reuse-values");
    assertEquals(names, release.type("kubectl get statefulsets -o name"));
    release.type("helm uninstall " + common + 1);
    second.upgrade("--reuse-values");
    String left = release.type("kubectl get statefulsets -o name");
    assertEquals(2, left.lines().filter(names::contains).count(), left);
  }
}
