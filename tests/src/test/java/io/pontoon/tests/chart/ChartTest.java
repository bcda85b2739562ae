package io.pontoon.tests.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.ops.cli.CommandTree;
import io.pontoon.ops.monitoring.GrafanaFiles;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the chart makes of its values: what Kubernetes takes, and what complaints of others taught.
 */
@Tag("integration")
class ChartTest {
  private static final Path CHART = Path.of("..", "charts", "pontoon").toAbsolutePath().normalize();
  private static final String OLDEST = "v1.20.2";
  private static final String TODAY = "v1.35.0";

  /** What the chart sets by itself: the names, places and ports of its own objects. */
  private static final Set<String> OWN =
      Set.of(
          "node.id",
          "node.host",
          "node.bind",
          "node.port",
          "client.port",
          "cluster.nodes",
          "cluster.seeds",
          "data-dir",
          "metrics.bind",
          "metrics.port",
          "router.bind",
          "router.port",
          "fault.file",
          "aclfile",
          "tls.clients.cert-file",
          "tls.clients.key-file",
          "tls.clients.ca-file",
          "tls.peers.cert-file",
          "tls.peers.key-file",
          "tls.peers.ca-file");

  /** Everything that can be switched on. */
  private static final Map<String, Object> ALL =
      Map.of(
          "networkPolicy.enabled",
          true,
          "backup.enabled",
          true,
          "backup.existingClaim",
          "backups",
          "routers.autoscaling.enabled",
          true,
          "config.wal\\.fsync",
          "everysec",
          "routers.service.type",
          "LoadBalancer",
          "nodes.podLabels.team",
          "a",
          "commonAnnotations.team",
          "b",
          "global.imageRegistry",
          "registry.example",
          "image.digest",
          "sha256:" + "0".repeat(64));

  private static String render(String name, String version, Map<String, ?> values) {
    TemplateCommand template =
        new Helm(CHART).template().withName(name).withNamespace("data").withKubeVersion(version);
    values.forEach(template::set);
    return template.call();
  }

  @Test
  void aNamespaceOfDigitsIsRenderedAsAString() {
    TemplateCommand template =
        new Helm(CHART).template().withName("db").withNamespace("4711").withKubeVersion(TODAY);
    ALL.forEach(template::set);
    List<JsonNode> namespaces = new ArrayList<>();
    for (String document : template.call().split("(?m)^---$")) {
      if (document.lines().anyMatch(line -> line.startsWith("kind:"))) {
        JsonNode object = new KubernetesSerialization().unmarshal(document, JsonNode.class);
        namespaces.addAll(object.findValues("namespace"));
      }
    }
    assertFalse(namespaces.isEmpty());
    assertEquals(List.of(), namespaces.stream().filter(JsonNode::isNumber).toList());
  }

  private static String refusal(Map<String, ?> values) {
    return assertThrows(IllegalStateException.class, () -> render("db", TODAY, values))
        .getMessage();
  }

  /** As an API server of today reads them, which refuses what it does not know. */
  private static List<HasMetadata> objects(String rendered) {
    KubernetesSerialization kubernetes = new KubernetesSerialization();
    List<HasMetadata> objects = new ArrayList<>();
    for (String document : rendered.split("(?m)^---$")) {
      if (document.lines().anyMatch(line -> line.startsWith("kind:"))) {
        HasMetadata object = kubernetes.unmarshal(document);
        assertEquals(Set.of(), unknown(object), document);
        objects.add(object);
      }
    }
    return objects;
  }

  /** The names in an object of the model, at any depth, that Kubernetes has no field for. */
  private static Set<String> unknown(Object object) {
    Set<String> names = new TreeSet<>();
    if (object instanceof Collection<?> all) {
      all.forEach(one -> names.addAll(unknown(one)));
    } else if (object instanceof Map<?, ?> all) {
      all.values().forEach(one -> names.addAll(unknown(one)));
    } else if (object != null && object.getClass().getName().startsWith("io.fabric8.")) {
      for (Method method : object.getClass().getMethods()) {
        if (method.getName().startsWith("get") && method.getParameterCount() == 0) {
          Object value = read(object, method);
          if (method.getName().equals("getAdditionalProperties")) {
            ((Map<?, ?>) value).keySet().forEach(name -> names.add(name.toString()));
          } else {
            names.addAll(unknown(value));
          }
        }
      }
    }
    return names;
  }

  private static Object read(Object object, Method getter) {
    try {
      return getter.invoke(object);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static <T> T one(Class<T> type, String rendered) {
    return objects(rendered).stream().filter(type::isInstance).map(type::cast).findFirst().get();
  }

  @Test
  void helmFindsNothingToSay() {
    var lint = new Helm(CHART).lint().strict().call();
    assertFalse(lint.isFailed(), lint.getMessages().toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, TODAY})
  void kubernetesTakesAllOfIt(String version) {
    assertEquals(10, objects(render("db", version, Map.of())).size());
    assertEquals(14, objects(render("db", version, ALL)).size());
  }

  @Test
  void theBudgetAndTheScalerAreOfAVersionThatKubernetesHas() {
    assertTrue(render("db", OLDEST, ALL).contains("policy/v1beta1"));
    assertTrue(render("db", OLDEST, ALL).contains("autoscaling/v2beta2"));
    String today = render("db", TODAY + "-gke.100", ALL);
    assertFalse(today.contains("beta"), today);
  }

  /** Helm upgrades what has changed: a second run that differs would restart everything. */
  @Test
  void theSameValuesMakeTheSameBytes() {
    assertEquals(render("db", TODAY, ALL), render("db", TODAY, ALL));
  }

  @Test
  void moreNodesChangeNoPod() {
    String three = render("db", TODAY, Map.of());
    String five = render("db", TODAY, Map.of("nodes.replicas", 5));
    assertEquals(three, five.replace("replicas: 5", "replicas: 3"));
  }

  /** Kubernetes refuses to change these: a version in them would end all upgrades. */
  @Test
  void whatCannotChangeNamesNoVersion() {
    StatefulSet nodes = one(StatefulSet.class, render("db", TODAY, Map.of()));
    Set<String> names =
        Set.of(
            "app.kubernetes.io/name", "app.kubernetes.io/instance", "app.kubernetes.io/component");
    assertEquals(names, nodes.getSpec().getSelector().getMatchLabels().keySet());
    assertEquals(
        names,
        nodes.getSpec().getVolumeClaimTemplates().getFirst().getMetadata().getLabels().keySet());
    assertEquals("Parallel", nodes.getSpec().getPodManagementPolicy());
  }

  /** A service named as the release would otherwise set variables that look like settings. */
  @Test
  void noPodIsToldOfServices() {
    String rendered = render("pontoon", TODAY, Map.of());
    StatefulSet nodes = one(StatefulSet.class, rendered);
    Deployment routers = one(Deployment.class, rendered);
    assertFalse(nodes.getSpec().getTemplate().getSpec().getEnableServiceLinks());
    assertFalse(routers.getSpec().getTemplate().getSpec().getEnableServiceLinks());
  }

  @Test
  void podsWriteTheAuditLogUnlessItIsTurnedOff() {
    String variable = "name: PONTOON_AUDIT_STDOUT value: \"on\"";
    String rendered = render("db", TODAY, Map.of()).replaceAll("\\s+", " ");
    assertEquals(2, Pattern.compile(variable).matcher(rendered).results().count());
    assertFalse(render("db", TODAY, Map.of("audit.enabled", false)).contains("AUDIT"));
  }

  @Test
  void optionsReachTheRoutersAndRestartNoNode(@TempDir Path directory) throws Exception {
    String rendered =
        renderYaml(directory, "options: {maxmemory: 8000000000, appendonly: no, save: ''}");
    assertEquals(nodePod(renderYaml(directory, "{}")), nodePod(rendered));
    Map<String, String> variables =
        new TreeMap<>(variables(one(Deployment.class, rendered).getSpec().getTemplate().getSpec()));
    variables.keySet().removeIf(name -> !name.startsWith("PONTOON_OPTIONS_"));
    assertEquals(
        Map.of("maxmemory", "8000000000", "appendonly", "no", "save", ""),
        RouterConfig.read(null, variables, Map.of()).options());
    assertTrue(refusal(Map.of("options.maxmemroy", "1")).contains("maxmemroy"));
  }

  @Test
  void theServiceCanKeepTrafficWithinAZone() {
    Map<String, String> values = Map.of("routers.service.trafficDistribution", "PreferClose");
    assertEquals(10, objects(render("db", TODAY, values)).size());
    assertTrue(render("db", TODAY, values).contains("trafficDistribution: PreferClose"));
    String refusal =
        assertThrows(IllegalStateException.class, () -> render("db", OLDEST, values)).getMessage();
    assertTrue(refusal.contains("topology-mode"), refusal);
  }

  @Test
  void thereIsOneImage() {
    Set<String> images =
        render("db", TODAY, ALL)
            .lines()
            .filter(line -> line.strip().startsWith("image:"))
            .map(String::strip)
            .collect(Collectors.toSet());
    assertEquals(Set.of("image: registry.example/pontoon@sha256:" + "0".repeat(64)), images);
  }

  /** As where a platform chooses the ids. */
  @Test
  void idsCanBeLeftAway(@TempDir Path directory) throws IOException {
    Path values = directory.resolve("values.yaml");
    Files.writeString(values, "nodes: {podSecurityContext: {runAsUser: null, fsGroup: null}}\n");
    String rendered = new Helm(CHART).template().withName("db").withValuesFile(values).call();
    var context =
        one(StatefulSet.class, rendered).getSpec().getTemplate().getSpec().getSecurityContext();
    assertEquals(null, context.getRunAsUser());
    assertTrue(context.getRunAsNonRoot());
  }

  @Test
  void itCanBeAPartOfAnotherChart(@TempDir Path directory) throws IOException {
    Path parts = Files.createDirectories(directory.resolve("charts"));
    try (Stream<Path> files = Files.walk(CHART)) {
      for (Path file : files.toList()) {
        Files.copy(file, parts.resolve("pontoon").resolve(CHART.relativize(file).toString()));
      }
    }
    Files.writeString(
        directory.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies: [{name: pontoon, version: "*", condition: pontoon.enabled}]
        """);
    Files.writeString(
        directory.resolve("values.yaml"), "global: {team: a}\npontoon: {enabled: true}\n");
    String rendered = new Helm(directory).template().withName("shop").call();
    assertTrue(rendered.contains("kind: StatefulSet"), rendered);
  }

  @Test
  void alertsAndDashboardsComeWithItWhenAskedFor(@TempDir Path directory) throws IOException {
    Path values = directory.resolve("values.yaml");
    Files.writeString(
        values,
        """
        commonAnnotations: {team: b}
        metrics:
          serviceMonitor: {enabled: true}
          prometheusRule: {enabled: true, labels: {release: monitoring}, disabled: [PontoonRestarts]}
          dashboards: {enabled: true}
        """);
    String rendered =
        new Helm(CHART)
            .template()
            .withName("db")
            .withNamespace("shop")
            .withValuesFile(values)
            .call();
    JsonNode rule =
        Stream.of(rendered.split("(?m)^---$"))
            .filter(document -> document.contains("kind: PrometheusRule"))
            .map(document -> new KubernetesSerialization().unmarshal(document, JsonNode.class))
            .findFirst()
            .get();
    assertEquals("monitoring", rule.at("/metadata/labels/release").asString());
    assertEquals("b", rule.at("/metadata/annotations/team").asString());
    JsonNode all =
        new KubernetesSerialization()
            .unmarshal(Files.readString(CHART.resolve("files/alerts.yaml")), JsonNode.class);
    List<JsonNode> wanted = new ArrayList<>();
    all.at("/groups/0/rules").forEach(wanted::add);
    assertTrue(wanted.removeIf(one -> one.get("alert").asString().equals("PontoonRestarts")));
    assertTrue(wanted.removeIf(one -> one.get("alert").asString().equals("PontoonMirrorBehind")));
    List<JsonNode> rules = new ArrayList<>();
    String own = "namespace=\"shop\",service=\"db-pontoon-metrics\"";
    for (JsonNode one : rule.at("/spec/groups/0/rules")) {
      String expression = one.get("expr").asString();
      assertFalse(
          Pattern.compile("\\b(pontoon|process)_\\w++(?!\\{" + own + ")")
              .matcher(expression)
              .find(),
          expression);
      rules.add(
          ((ObjectNode) one)
              .put("expr", expression.replace("{" + own + "}", "").replace(own + ",", "")));
    }
    assertEquals(wanted, rules);
    assertHasAllDashboards(rendered);
  }

  private static void assertHasAllDashboards(String rendered) {
    Map<String, String> dashboards = new TreeMap<>();
    for (String document : rendered.split("(?m)^---$")) {
      if (document.contains("grafana_dashboard")) {
        ConfigMap map = new KubernetesSerialization().unmarshal(document, ConfigMap.class);
        assertEquals("1", map.getMetadata().getLabels().get("grafana_dashboard"));
        assertTrue(
            new KubernetesSerialization().asJson(map).length() < 256 * 1024,
            "too large for kubectl apply");
        dashboards.putAll(map.getData());
      }
    }
    assertEquals(GrafanaFiles.json(CHART.getParent().getParent()), dashboards);
  }

  @Test
  void alertsLinkToTheGivenGrafanaOrCopyOfTheRunbooks() {
    String rules = "metrics.prometheusRule.enabled";
    String grafana =
        render("db", TODAY, Map.of(rules, true, "metrics.grafanaUrl", "https://example.org/g/"));
    assertTrue(
        grafana.contains("runbook_url: https://example.org/g/d/pontoon-runbooks/NoLeader?"),
        grafana);
    String copy =
        render(
            "db",
            TODAY,
            Map.of(rules, true, "metrics.prometheusRule.runbookBaseUrl", "https://example.org/r"));
    assertTrue(copy.contains("runbook_url: https://example.org/r/NoLeader.md"), copy);
  }

  @Test
  void thresholdsOfAlertsCanBeSet() {
    String rendered =
        render(
                "db",
                TODAY,
                Map.of(
                    "metrics.prometheusRule.enabled",
                    true,
                    "metrics.prometheusRule.thresholds.latencySeconds",
                    "0.25",
                    "metrics.prometheusRule.thresholds.backupAgeSeconds",
                    7200))
            .replaceAll("\\s+", " ");
    assertTrue(rendered.contains("> 0.25) and on"), rendered);
    assertTrue(rendered.contains("> 7200) and on"), rendered);
  }

  @ParameterizedTest
  @ValueSource(strings = {"global.imagePullSecrets[0]", "global.imagePullSecrets[0].name"})
  void everyPodCanPullFromAPrivateRegistry(String value) {
    Map<String, Object> values = new TreeMap<>(ALL);
    values.put(value, "private");
    String rendered = render("db", TODAY, values);
    assertEquals(14, objects(rendered).size());
    // Nodes, routers and backups; the library renders no tests.
    assertEquals(3, rendered.lines().filter(line -> line.endsWith("- name: private")).count());
  }

  @Test
  void theChartsOwnClientsPassItsNetworkPolicy() {
    String rendered =
        render(
            "db",
            TODAY,
            Map.of(
                "networkPolicy.enabled",
                true,
                "networkPolicy.clients[0].podSelector.matchLabels.app",
                "shop"));
    String routers =
        objects(rendered).stream()
            .filter(one ->
                one.getKind().equals("NetworkPolicy")
                    && one.getMetadata().getName().endsWith("routers"))
            .findFirst()
            .get()
            .toString();
    for (String client :
        List.of(
            "app=shop",
            "component=test",
            "component=backup",
            "component=restore",
            "component=archiver")) {
      assertTrue(routers.contains(client), routers);
    }
  }

  private static final Map<String, Object> SECURED =
      Map.of(
          "auth.enabled",
          true,
          "auth.existingSecret",
          "users",
          "peerSecret.existingSecret",
          "shared",
          "tls.clients.existingSecret",
          "front",
          "tls.clients.toolsSecret",
          "tools",
          "tls.peers.existingSecret",
          "inner",
          "config.tls\\.clients\\.auth",
          "yes",
          "backup.enabled",
          true,
          "backup.existingClaim",
          "backups");

  private static Map<String, String> variables(PodSpec pod) {
    return pod.getContainers().getFirst().getEnv().stream()
        .filter(variable -> variable.getValue() != null && !variable.getValue().contains("$("))
        .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
  }

  /** The Secret that is mounted where this file is, as a whole directory. */
  private static String secretOf(PodSpec pod, Object file) {
    VolumeMount mount =
        pod.getContainers().getFirst().getVolumeMounts().stream()
            .filter(one -> Path.of(file.toString()).getParent().equals(Path.of(one.getMountPath())))
            .findFirst()
            .get();
    assertEquals(null, mount.getSubPath());
    return pod.getVolumes().stream()
        .filter(volume -> volume.getName().equals(mount.getName()))
        .findFirst()
        .get()
        .getSecret()
        .getSecretName();
  }

  @Test
  void nodesAndRoutersTakeTheirSettingsAndFindTheirSecrets() throws StartupException {
    String rendered = render("db", TODAY, SECURED);
    PodSpec node = one(StatefulSet.class, rendered).getSpec().getTemplate().getSpec();
    PodSpec router = one(Deployment.class, rendered).getSpec().getTemplate().getSpec();
    TlsConfig ofNode = NodeConfig.read(null, variables(node), Map.of()).tls();
    TlsConfig ofRouter = RouterConfig.read(null, variables(router), Map.of()).tls();
    assertEquals("inner", secretOf(node, ofNode.get(TlsConfig.PEERS_KEY)));
    assertEquals("shared", secretOf(node, ofNode.get(TlsConfig.SECRET_FILE)));
    assertEquals("shared", secretOf(router, ofRouter.get(TlsConfig.SECRET_FILE)));
    assertFalse(ofNode.has(TlsConfig.CLIENTS_KEY));
    assertEquals("inner", secretOf(router, ofRouter.get(TlsConfig.PEERS_CA)));
    assertEquals("front", secretOf(router, ofRouter.get(TlsConfig.CLIENTS_CA)));
    assertEquals(TlsConfig.ClientAuth.YES, ofRouter.get(TlsConfig.CLIENTS_AUTH));
    for (PodSpec pod : List.of(node, router)) {
      assertEquals("users", secretOf(pod, variables(pod).get("PONTOON_ACLFILE")));
    }
  }

  @Test
  void backupsGetWhatLetsThemInAndNoMore() {
    PodSpec pod =
        one(CronJob.class, render("db", TODAY, SECURED))
            .getSpec()
            .getJobTemplate()
            .getSpec()
            .getTemplate()
            .getSpec();
    List<String> given = new ArrayList<>();
    for (VolumeProjection source : pod.getVolumes().getFirst().getProjected().getSources()) {
      for (KeyToPath item : source.getSecret().getItems()) {
        given.add(source.getSecret().getName() + "/" + item.getKey());
        assertTrue(
            pod.getContainers().getFirst().getArgs().stream()
                .anyMatch(argument -> argument.endsWith("=/etc/pontoon/access/" + item.getPath())));
      }
    }
    assertEquals(
        List.of("front/ca.crt", "tools/tls.crt", "tools/tls.key", "users/password"), given);
  }

  private static Job restoreJob(String file) {
    Map<String, Object> values = new TreeMap<>(SECURED);
    values.put("restore.file", file);
    return one(Job.class, render("db", TODAY, values));
  }

  @Test
  void aRestoreRunsInThePodOfABackup() {
    String rendered = render("db", TODAY, SECURED);
    assertFalse(rendered.contains("kind: Job"));
    PodSpec backup =
        one(CronJob.class, rendered).getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
    Job job = restoreJob("it's monday.rdb");
    PodSpec restore = job.getSpec().getTemplate().getSpec();
    var ofBackup = backup.getContainers().getFirst();
    var container = restore.getContainers().getFirst();
    assertEquals(
        List.of("sh", "-c", "exec pontoon restore \"/data/$0\" \"$@\"", "it's monday.rdb"),
        container.getCommand());
    List<String> args = ofBackup.getArgs();
    assertEquals(
        Stream.concat(
                Stream.of("--wait=1h", "--to"), args.stream().skip(args.indexOf("--from") + 1))
            .toList(),
        container.getArgs());
    container.setName(ofBackup.getName());
    container.setCommand(ofBackup.getCommand());
    container.setArgs(args);
    assertEquals(backup, restore);
    assertFalse(job.getMetadata().getName().equals(restoreJob("latest").getMetadata().getName()));
    assertTrue(refusal(Map.of("restore.file", "latest")).contains("backup.existingClaim"));
  }

  private static Map<String, Object> archived(Object... more) {
    Map<String, Object> values = new TreeMap<>(SECURED);
    values.put("backup.enabled", false);
    values.put("archive.enabled", true);
    values.put("archive.url", "s3://bucket/prod");
    values.put("archive.credentialsSecret", "s3");
    values.put("archive.keySecret", "keys");
    return with(values, more);
  }

  /** Adds pairs of a name and a value. */
  private static Map<String, Object> with(Map<String, Object> values, Object... more) {
    for (int i = 0; i < more.length; i += 2) {
      values.put(more[i].toString(), more[i + 1]);
    }
    return values;
  }

  /** The container of a pod that uses the archive, whose command line must be valid. */
  private static Container archiveClient(PodSpec pod) throws StartupException {
    Container container = pod.getContainers().getFirst();
    CommandTree.parse(container.getArgs().toArray(String[]::new));
    ArchiveConfig config = ArchiveConfig.read(null, variables(pod), Map.of());
    assertEquals("s3://bucket/prod", config.get(ArchiveConfig.URL));
    assertEquals("keys", secretOf(pod, config.get(ArchiveConfig.KEY_FILE).resolve("any")));
    assertEquals("s3", container.getEnvFrom().getFirst().getSecretRef().getName());
    return container;
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, TODAY})
  void onlyTheArchiversPodsGetItsSecrets(String version) {
    List<String> informed =
        objects(render("db", version, archived())).stream()
            .filter(one -> one.toString().matches("(?s).*(ARCHIVE|[nN]ame=(s3|keys),).*"))
            .map(one -> one.getKind() + " " + one.getMetadata().getName())
            .toList();
    assertEquals(List.of("Deployment db-pontoon-archiver", "CronJob db-pontoon-verify"), informed);
  }

  @Test
  void oneArchiverRunsAndACronJobVerifies() throws StartupException {
    String rendered =
        render(
            "db",
            TODAY,
            archived(
                "archive.config.retention", "30d",
                "archive.config.archive\\.path-style", true,
                "archive.serviceAccount", "irsa",
                "nodes.resources.limits.memory", "4Gi"));
    DeploymentSpec archiver = one(Deployment.class, rendered).getSpec();
    PodSpec pod = archiver.getTemplate().getSpec();
    Container container = archiveClient(pod);
    assertEquals(1, archiver.getReplicas());
    assertEquals("Recreate", archiver.getStrategy().getType());
    assertEquals("irsa", pod.getServiceAccountName());
    assertEquals("30d", variables(pod).get("PONTOON_ARCHIVE_RETENTION"));
    assertEquals("true", variables(pod).get("PONTOON_ARCHIVE_PATH_STYLE"));
    assertEquals("640Mi", container.getResources().getLimits().get("memory").toString());
    assertTrue(container.getArgs().contains("--password-file=/etc/pontoon/access/password"));

    PodSpec verify =
        one(CronJob.class, rendered).getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
    assertEquals("4Gi", archiveClient(verify).getResources().getLimits().get("memory").toString());
    assertFalse(verify.toString().contains("users"), "it needs no login");
    assertFalse(render("db", TODAY, archived("archive.verifySchedule", "")).contains("CronJob"));
  }

  @ParameterizedTest
  @CsvSource({
    "at, 2026-12-28T14:03:10Z, --at",
    "beforeFlush, 12000000, --before-flush",
    "timeline, 0f3a, --timeline"
  })
  void aJobRestoresAPointOfTheArchive(String name, String value, String flag)
      throws StartupException {
    Map<String, Object> values =
        archived("archive.enabled", false, "restore." + name, value, "restore.scratchSize", "9Gi");
    String rendered = render("db", TODAY, values);
    PodSpec pod = one(Job.class, rendered).getSpec().getTemplate().getSpec();
    List<String> args = archiveClient(pod).getArgs();
    assertEquals(List.of("restore", "s3://bucket/prod"), args.subList(0, 2));
    assertEquals(value, args.get(args.indexOf(flag) + 1));
    assertTrue(args.contains("--wait=1h"), args::toString);
    assertEquals("9Gi", pod.getVolumes().getLast().getEmptyDir().getSizeLimit().toString());
    assertFalse(rendered.contains("archiver"));
  }

  /** With --reuse-values, a release of an older chart lacks the newer defaults. */
  @Test
  void theArchiveNeedsNoDefaults(@TempDir Path directory) throws IOException {
    assertFalse(renderYaml(directory, "{archive: null, restore: null}").contains("archiver"));
    String values =
        """
        restore: null
        archive: {enabled: true, url: 's3://b/p', keySecret: k, config: null, resources: null,
          credentialsSecret: null, serviceAccount: null, verifySchedule: null, nodeSelector: null,
          tolerations: null, extraEnv: null, extraVolumes: null, extraVolumeMounts: null}
        """;
    String rendered = renderYaml(directory, values);
    assertTrue(rendered.contains("schedule: \"0 5 * * 0\""), rendered);
  }

  @Test
  void anArchiveThatCannotWorkIsRefused() {
    assertTrue(refusal(archived("archive.url", "")).contains("archive.url"));
    assertTrue(refusal(Map.of("restore.at", "latest")).contains("archive.url"));
    assertTrue(refusal(archived("archive.url", "file:///data")).contains("extraVolumeMounts"));
    assertTrue(refusal(archived("archive.keySecret", "")).contains("archive.keySecret"));
    assertTrue(refusal(archived("archive.config.retension", "1d")).contains("retension"));
    assertTrue(refusal(archived("archive.config.interval", "often")).contains("interval"));
    assertTrue(refusal(archived("restore.at", "x", "restore.beforeFlush", "1")).contains("one"));
    assertTrue(refusal(archived("archive.url", "s3:bucket/prod")).contains("s3://"));
    render("db", TODAY, archived("restore.at", "latest", "restore.timeline", "0f3a"));
    render("db", TODAY, archived("archive.keySecret", "", "archive.config.encryption", "none"));
  }

  @ParameterizedTest
  @CsvSource({
    "restore.at, 2026-12-28T14:03:10Z, clear the restore values",
    "restore.beforeFlush, 12, clear the restore values",
    "archive.config.retention, 604800000, has no unit"
  })
  void doubtfulValuesThatAnEarlierChartAcceptedGetAWarning(
      String name, String value, String warning) {
    InstallCommand install =
        new Helm(CHART).install().withName("db").clientOnly().dryRun().withKubeVersion(TODAY);
    archived(name, value).forEach(install::set);
    String output = install.call().getOutput();
    assertTrue(output.contains(warning), output);
  }

  @Test
  void theAlertForAMissingArchiverNeedsOnlyPontoonsMetrics() {
    String rendered = render("db", TODAY, archived("metrics.prometheusRule.enabled", true));
    assertTrue(rendered.contains("PontoonArchiverMissing"), rendered);
    assertFalse(rendered.contains("kube_deployment_spec_replicas"), rendered);
  }

  private static Map<String, Object> mirrored(Object... more) {
    return with(archived("mirror.enabled", true, "mirror.passwordSecret", "word"), more);
  }

  private static Map<String, Object> standby(Object... more) {
    Map<String, Object> values = mirrored(more);
    values.putIfAbsent("mirror.archive.url", "s3://bucket/other");
    values.putIfAbsent("mirror.standby.enabled", true);
    values.putIfAbsent("mirror.standby.passwordSecret", "login");
    return values;
  }

  private static <T> T named(Class<T> type, String suffix, String rendered) {
    return objects(rendered).stream()
        .filter(one -> type.isInstance(one) && one.getMetadata().getName().endsWith(suffix))
        .map(type::cast)
        .findFirst()
        .get();
  }

  private static PodSpec podOf(String suffix, String rendered) {
    return named(Deployment.class, suffix, rendered).getSpec().getTemplate().getSpec();
  }

  @ParameterizedTest
  @ValueSource(strings = {OLDEST, TODAY})
  void theMirrorFollowsTheReleasesArchive(String version) throws StartupException {
    String rendered =
        render(
            "db",
            version,
            mirrored(
                "mirror.for", "redis-8.8",
                "mirror.modules[0]", "json",
                "mirror.modules[1]", "bloom",
                "mirror.skipUnsupported", true,
                "mirror.extraEnv[0].name", "PONTOON_LOG_LEVEL",
                "mirror.extraEnv[0].value", "debug",
                "config.log-level", "warn",
                "config.cluster\\.name", "shop",
                "nodes.resources.limits.memory", "4Gi"));
    PodSpec pod = podOf("-mirror", rendered);
    Container container = archiveClient(pod);
    assertEquals(
        "mirror --for redis-8.8 --modules json,bloom --skip-unsupported",
        String.join(" ", container.getArgs()));
    MirrorConfig config = MirrorConfig.read(variables(pod), Map.of());
    assertEquals("0.0.0.0", config.get(MirrorConfig.BIND));
    assertEquals("shop", config.get(MirrorConfig.CLUSTER_NAME));
    assertEquals("debug", variables(pod).get("PONTOON_LOG_LEVEL"));
    assertEquals("word", secretOf(pod, config.get(MirrorConfig.PASSWORD_FILE)));
    assertEquals("front", secretOf(pod, config.get(TlsConfig.CLIENTS_KEY)));
    assertEquals(TlsConfig.ClientAuth.YES, config.get(TlsConfig.CLIENTS_AUTH));
    assertFalse(pod.toString().matches("(?s).*secretName=(users|shared|inner).*"));
    assertEquals("4Gi", container.getResources().getLimits().get("memory").toString());
    assertEquals("/health", container.getStartupProbe().getHttpGet().getPath());
    assertEquals("/health", container.getLivenessProbe().getHttpGet().getPath());
    assertEquals("/ready", container.getReadinessProbe().getHttpGet().getPath());
    assertEquals(
        named(PersistentVolumeClaim.class, "-mirror", rendered).getMetadata().getName(),
        pod.getVolumes().getLast().getPersistentVolumeClaim().getClaimName());
    assertEquals(
        config.get(MirrorConfig.PORT),
        named(Service.class, "-mirror", rendered).getSpec().getPorts().getFirst().getPort());
    assertEquals(config.get(MirrorConfig.PORT), container.getPorts().getFirst().getContainerPort());
  }

  /** With --reuse-values, a release of an older chart lacks the newer defaults. */
  @Test
  void theMirrorRunsAloneAndNeedsNoDefaults(@TempDir Path directory) throws IOException {
    assertFalse(renderYaml(directory, "{mirror: null}").contains("-mirror"));
    String rendered =
        renderYaml(
            directory,
            """
            archive: null
            networkPolicy: {enabled: true, followers: null}
            mirror: {enabled: true, standalone: true, passwordSecret: word, archive: {url: 's3://b/p'},
              for: null, modules: null, skipUnsupported: null, timeline: null, resources: null,
              persistence: null, service: null, nodeSelector: null, tolerations: null, extraEnv: null,
              standby: null}
            """);
    assertEquals(
        List.of("Deployment", "NetworkPolicy", "PersistentVolumeClaim", "Service", "Service"),
        objects(rendered).stream().map(HasMetadata::getKind).sorted().toList());
    Container container = podOf("-mirror", rendered).getContainers().getFirst();
    assertEquals(List.of("mirror"), container.getArgs());
    assertEquals("1Gi", container.getResources().getLimits().get("memory").toString());
  }

  @Test
  void aStandbyImportsFromTheMirrorOfAnotherArchive() {
    String rendered =
        render(
            "db",
            TODAY,
            standby(
                "mirror.archive.keySecret", "theirs",
                "mirror.persistence.enabled", false,
                "networkPolicy.enabled", true,
                "networkPolicy.clients[0].podSelector.matchLabels.app", "shop",
                "networkPolicy.followers[0].podSelector.matchLabels.app", "redis"));
    PodSpec mirror = podOf("-mirror", rendered);
    assertEquals("s3://bucket/other", variables(mirror).get("PONTOON_ARCHIVE_URL"));
    assertEquals("theirs", secretOf(mirror, "/etc/pontoon/archive-key/any"));
    assertEquals("keys", secretOf(podOf("-archiver", rendered), "/etc/pontoon/archive-key/any"));
    assertFalse(objects(rendered).stream().anyMatch(PersistentVolumeClaim.class::isInstance));

    PodSpec pod = podOf("-standby", rendered);
    List<String> args = pod.getContainers().getFirst().getArgs();
    CommandTree.parse(args.toArray(String[]::new));
    String line = String.join(" ", args);
    assertTrue(
        line.matches(
            "import --from db-pontoon-mirror:6390 --server db-pontoon:6379 --user standby"
                + " .*--flush --skip-compare .*--from-cacert=.*--from-key=.*--from-sni=db-pontoon"),
        line);
    assertEquals("Always", pod.getRestartPolicy());
    assertEquals("login", secretOf(pod, "/etc/pontoon/standby/password"));
    assertEquals("word", secretOf(pod, "/etc/pontoon/mirror/password"));
    assertFalse(pod.toString().matches("(?s).*(ARCHIVE|[nN]ame=(s3|keys|theirs|users),).*"));
    String followers = named(NetworkPolicy.class, "-mirror", rendered).toString();
    assertTrue(followers.contains("app=redis") && followers.contains("=standby"), followers);
    assertFalse(followers.contains("app=shop"), followers);
    assertTrue(named(NetworkPolicy.class, "-routers", rendered).toString().contains("=standby"));
  }

  @Test
  void aMirrorThatCannotWorkOrWouldFlushItsSourceIsRefused() {
    assertTrue(refusal(mirrored("mirror.passwordSecret", "")).contains("mirror.passwordSecret"));
    assertTrue(refusal(Map.of("mirror.enabled", true)).contains("mirror.archive.url"));
    assertTrue(refusal(mirrored("mirror.for", "redis-6.2")).contains("for"));
    assertTrue(refusal(mirrored("mirror.modules[0]", "json")).contains("mirror.for"));
    assertTrue(refusal(mirrored("mirror.archive.config.regoin", "a")).contains("regoin"));
    assertTrue(refusal(mirrored("mirror.standalone", true)).contains("no cluster"));
    assertTrue(refusal(standby("mirror.enabled", false)).contains("need mirror.enabled"));
    assertTrue(refusal(standby("mirror.for", "redis-8.8")).contains("remove mirror.for"));
    assertTrue(refusal(standby("mirror.archive.url", "s3://bucket/prod/")).contains("must differ"));
    assertTrue(refusal(mirrored("mirror.standby.enabled", true)).contains("must differ"));
  }

  @Test
  void aMirrorAloneGetsItsAlertItsCertificateAndItsNotes() {
    Map<String, Object> values =
        Map.of(
            "mirror.enabled", true,
            "mirror.standalone", true,
            "mirror.passwordSecret", "word",
            "mirror.archive.url", "s3://bucket/prod",
            "tls.clients.certManager.issuerRef.name", "company",
            "metrics.serviceMonitor.enabled", true,
            "metrics.prometheusRule.enabled", true);
    String rendered = render("db", TODAY, values).replaceAll("\\s+", " ");
    String own = "namespace=\"data\",service=\"db-pontoon-metrics\",cluster=\"pontoon\"";
    assertTrue(rendered.contains("or on () absent(pontoon_mirror_ready{" + own + "})"), rendered);
    assertFalse(rendered.contains("PontoonClusterDown"), rendered);
    assertTrue(rendered.contains("\"db-pontoon-mirror.data.svc\""), rendered);
    InstallCommand install =
        new Helm(CHART).install().withName("db").clientOnly().dryRun().withKubeVersion(TODAY);
    values.forEach(install::set);
    String notes = install.call().getOutput();
    assertTrue(notes.contains("Mirror address") && !notes.contains("Redis address"), notes);
  }

  @Test
  void theCertificateCoversTheHostsThatSentinelAnnounces() {
    String rendered =
        render(
            "db",
            TODAY,
            Map.of(
                "tls.clients.certManager.issuerRef.name",
                "company",
                "config.sentinel\\.port",
                26379));
    String hosts = "\\*\\.data\\.pod\\.cluster\\.local";
    assertTrue(Pattern.compile("dnsNames: .*\"" + hosts + "\"").matcher(rendered).find());
    assertTrue(
        Pattern.compile("PONTOON_SENTINEL_ANNOUNCE_HOST\\W+value\\W+" + hosts)
            .matcher(rendered)
            .find());
  }

  @Test
  void certManagerIsAskedForWhatThePodsMount() {
    String rendered =
        render(
            "db",
            TODAY,
            Map.of(
                "tls.clients.certManager.issuerRef.name", "company",
                "tls.peers.certManager.issuerRef.name", "own"));
    List<JsonNode> asked =
        Stream.of(rendered.split("(?m)^---$"))
            .filter(document -> document.contains("kind: Certificate"))
            .map(document -> new KubernetesSerialization().unmarshal(document, JsonNode.class))
            .map(certificate -> certificate.get("spec"))
            .toList();
    assertEquals(2, asked.size());
    assertTrue(asked.get(0).get("dnsNames").toString().contains("\"db-pontoon.data.svc\""));
    assertEquals("[\"pontoon-peer\"]", asked.get(1).get("dnsNames").toString());
    assertTrue(asked.get(1).get("usages").toString().contains("client auth"));
    for (JsonNode one : asked) {
      String secret = "secretName: " + one.get("secretName").asString();
      assertTrue(rendered.indexOf(secret) < rendered.lastIndexOf(secret), secret);
    }
  }

  @Test
  void badValuesAreRefusedWithTheReason() {
    assertTrue(refusal(Map.of("nodes.replicas", 2)).contains("nodes.founders is 3"));
    assertTrue(refusal(Map.of("nodes.founders", 2)).contains("founders"));
    assertTrue(refusal(Map.of("config.wal\\.fsynk", "os")).contains("wal.fsynk"));
    assertTrue(refusal(Map.of("auth.enabled", true)).contains("auth.existingSecret"));
    assertTrue(refusal(Map.of("auth.existingSecret", "users")).contains("auth.enabled"));
    assertTrue(refusal(Map.of("config.tls\\.clients\\.auth", "yes")).contains("tls.clients"));
    assertTrue(
        refusal(
                Map.of(
                    "tls.peers.existingSecret", "a", "tls.peers.certManager.issuerRef.name", "b"))
            .contains("choose one"));
    assertTrue(refusal(Map.of("backup.enabled", true)).contains("backup.existingClaim"));
    assertTrue(refusal(Map.of("tls.enabled", true)).contains("tls"));
    assertTrue(refusal(Map.of("nodes.persistence.size", "much")).contains("size"));
  }

  /** The chart's settings are the product's own, except those that the chart sets. */
  @Test
  void everySettingCanBeSet() throws IOException {
    ChartSettings settings = new ChartSettings(OWN);
    Path schema = CHART.resolve("values.schema.json");
    Map<Path, String> files =
        Map.of(
            schema,
            settings.schema(Files.readString(schema)),
            CHART.resolve("files/settings.json"),
            settings.rules());
    for (Map.Entry<Path, String> file : files.entrySet()) {
      if (Boolean.getBoolean("pontoon.docs.write")) {
        Files.writeString(file.getKey(), file.getValue());
      }
      assertEquals(
          file.getValue(),
          Files.readString(file.getKey()),
          "out of date; run this test with -Dpontoon.docs.write=true");
    }
  }

  private static String renderYaml(Path directory, String values) throws IOException {
    Path file = Files.writeString(directory.resolve("values.yaml"), values);
    return new Helm(CHART).template().withName("db").withValuesFile(file).call();
  }

  private static PodSpec nodePod(String rendered) {
    return one(StatefulSet.class, rendered).getSpec().getTemplate().getSpec();
  }

  private static PodSpec routerPod(String rendered) {
    return one(Deployment.class, rendered).getSpec().getTemplate().getSpec();
  }

  @Test
  void everyDefaultPassesTheChartsChecks(@TempDir Path directory) throws IOException {
    Map<String, String> defaults = new TreeMap<>();
    ChartSettings.all()
        .filter(setting -> !OWN.contains(setting.name()))
        .forEach(setting -> defaults.put(setting.name(), setting.defaultText()));
    String values = new ObjectMapper().writeValueAsString(Map.of("config", defaults));
    assertEquals(
        "always", variables(nodePod(renderYaml(directory, values))).get("PONTOON_WAL_FSYNC"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "wal.fsync=never",
        "wal.fsync=true",
        "cluster.shards=many",
        "cluster.shards=0",
        "memory.max=1parsec",
        "router.deadline=1h",
        "router.near-cache=65Gi",
        "cluster.name=a b"
      })
  void aValueThatWouldStopTheStartIsRefused(String setting) {
    String[] parts = setting.split("=", 2);
    String refusal = refusal(Map.of("config." + parts[0].replace(".", "\\."), parts[1]));
    assertTrue(refusal.contains(parts[0]), refusal);
  }

  @Test
  void valuesReachThePodsAsTheyWereMeant(@TempDir Path directory)
      throws IOException, StartupException {
    String values =
        """
        config: {log-level: off, wal.fsync: EverySec, memory.max: 1.5Gi, wal.bytes-max: 8000000000,
          requirepass: 'a$$b$(HOME)$'}
        """;
    List<EnvVar> all = nodePod(renderYaml(directory, values)).getContainers().getFirst().getEnv();
    Map<String, String> variables = new TreeMap<>();
    all.stream()
        .filter(one -> one.getValue() != null && !one.getName().equals("PONTOON_NODE_HOST"))
        .forEach(one -> variables.put(one.getName(), one.getValue()));
    assertEquals("a$$$$b$$(HOME)$$", variables.get("PONTOON_REQUIREPASS"));
    assertEquals("8000000000", variables.get("PONTOON_WAL_BYTES_MAX"));
    assertEquals("off", variables.get("PONTOON_LOG_LEVEL"));
    assertEquals(3L << 29, NodeConfig.read(null, variables, Map.of()).get(NodeConfig.MEMORY_MAX));
  }

  @Test
  void aSettingMayReferToAVariableOfExtraEnvFrom(@TempDir Path directory) throws IOException {
    String values =
        "{config: {requirepass: $(PASSWORD)}, nodes: {extraEnvFrom: [{secretRef: {name: a}}]}}";
    assertTrue(renderYaml(directory, values).contains("value: $(PASSWORD)"));
  }

  /** Server-side apply, which Helm 4 uses, refuses a list in which a key is repeated or missing. */
  @Test
  void variablesAreUniqueAndPortsHaveAProtocol(@TempDir Path directory) throws IOException {
    String rendered =
        renderYaml(
            directory,
            """
            config: {wal.fsync: os, http.api: on}
            nodes:
              extraEnv:
                - {name: PONTOON_WAL_FSYNC, value: everysec}
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: WAIT, value: 5s}
                - {name: PONTOON_NODE_STOP_WAIT, value: $(WAIT)}
            """);
    List<String> names =
        nodePod(rendered).getContainers().getFirst().getEnv().stream()
            .map(EnvVar::getName)
            .toList();
    assertEquals(names.stream().distinct().toList(), names);
    assertEquals("everysec", variables(nodePod(rendered)).get("PONTOON_WAL_FSYNC"));
    assertTrue(names.indexOf("POD_NAME") < names.indexOf("PONTOON_NODE_HOST"));
    assertTrue(names.indexOf("WAIT") < names.indexOf("PONTOON_NODE_STOP_WAIT"));
    assertEquals(
        rendered.lines().filter(line -> line.matches(".*(target|container)Port:.*")).count(),
        rendered.lines().filter(line -> line.contains("protocol: TCP")).count());
  }

  @Test
  void podsHaveAMemoryLimitUnlessResourcesAreGiven() {
    String rendered = render("db", TODAY, Map.of("routers.resources.requests.memory", "8Gi"));
    var ofNode = nodePod(rendered).getContainers().getFirst().getResources();
    assertEquals("1Gi", ofNode.getLimits().get("memory").toString());
    assertEquals(
        Map.of(), routerPod(rendered).getContainers().getFirst().getResources().getLimits());
  }

  @Test
  void theRestApiIsOnTheServiceOnlyWhenItIsOn() {
    assertFalse(render("db", TODAY, Map.of()).contains("PONTOON_HTTP"));
    String rendered =
        render("db", TODAY, Map.of("config.http\\.api", "on", "config.http\\.hosts", "db.example"));
    assertEquals(
        "db-pontoon,db-pontoon.data,db-pontoon.data.svc,db-pontoon.data.svc.cluster.local,db.example",
        variables(routerPod(rendered)).get("PONTOON_HTTP_HOSTS"));
    assertEquals(List.of(6379), servicePorts(render("db", TODAY, Map.of())));
    assertEquals(List.of(6379, 8080), servicePorts(rendered));
    Map<String, Object> open =
        Map.of(
            "config.http\\.api", "on",
            "networkPolicy.enabled", true,
            "networkPolicy.clients[0].podSelector.matchLabels.app", "shop");
    assertTrue(refusal(open).contains("networkPolicy.monitoring"));
  }

  private static List<Integer> servicePorts(String rendered) {
    return objects(rendered).stream()
        .filter(one -> one instanceof Service && one.getMetadata().getName().equals("db-pontoon"))
        .flatMap(one -> ((Service) one).getSpec().getPorts().stream())
        .map(ServicePort::getPort)
        .toList();
  }

  /** An empty variable would stop the start. */
  @Test
  void anEmptyPasswordSetsNoVariable() {
    assertFalse(render("db", TODAY, Map.of("config.requirepass", "")).contains("REQUIREPASS"));
    assertTrue(render("db", TODAY, Map.of("config.requirepass", 0)).contains("REQUIREPASS"));
  }
}
