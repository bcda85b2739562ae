package io.pontoon.tests.chart;

import static io.pontoon.tests.chart.ChartCopy.ALL_PODS;
import static io.pontoon.tests.chart.ChartCopy.FROM_ARCHIVE;
import static io.pontoon.tests.chart.ChartCopy.yaml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The rules that hold for every pod of the chart. */
@Tag("integration")
final class ChartPodsTest {
  /** The values under which each component has its pod options. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          "node", "nodes: %s",
          "router", "routers: %s",
          "backup", "backup: %s",
          "restore", "restore: %s",
          "archiver", "archive: %s",
          "verify", "archive: {verify: %s}",
          "mirror", "mirror: %s",
          "standby", "mirror: {standby: %s}",
          "test", "test: %s");

  /** Each pod option, a value for it, and where that appears in the pod. OWN names the pod. */
  private static final List<Option> OPTIONS =
      """
      resources | {limits: {memory: 3Gi, example.org/OWN: 1}} | /spec/containers/0/resources
      podAnnotations | {team: OWN} | /metadata/annotations
      podLabels | {team: OWN} | /metadata/labels
      extraEnv | [{name: TEAM, value: OWN}] | /spec/containers/0/env
      extraEnvFrom | [{secretRef: {name: OWN}}] | /spec/containers/0/envFrom
      extraVolumes | [{name: OWN, configMap: {name: a}}] | /spec/volumes
      extraVolumeMounts | [{name: OWN, mountPath: /OWN}] | /spec/containers/0/volumeMounts
      extraContainers | [{name: OWN, image: a}] | /spec/containers/1
      extraInitContainers | [{name: OWN, image: a}] | /spec/initContainers
      nodeSelector | {pool: OWN} | /spec/nodeSelector
      tolerations | [{key: OWN}] | /spec/tolerations
      affinity | {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: OWN}]}} | /spec/affinity
      topologySpreadConstraints | [{topologyKey: OWN}] | /spec/topologySpreadConstraints
      priorityClassName | OWN | /spec/priorityClassName
      podSecurityContext | {seLinuxOptions: {type: OWN}} | /spec/securityContext
      securityContext | {seLinuxOptions: {type: OWN}} | /spec/containers/0/securityContext
      terminationGracePeriodSeconds | 77 | /spec/terminationGracePeriodSeconds
      jvmOptions | -Dteam=OWN-jvm | /spec/containers/0/env
      """
          .lines()
          .map(line -> line.split(" \\| ", -1))
          .map(cells -> new Option(cells[0], cells[1], cells[2]))
          .toList();

  private record Option(String name, String value, String place) {}

  private ChartCopy chart;

  @BeforeEach
  void copy(@TempDir Path directory) throws IOException {
    chart = new ChartCopy(directory);
  }

  private void forEveryPod(List<String> values, BiConsumer<String, JsonNode> rule) {
    for (String restore : List.of("{}", FROM_ARCHIVE)) {
      Map<String, JsonNode> pods =
          chart.pods(
              Stream.concat(Stream.of(ALL_PODS, restore), values.stream()).toArray(String[]::new));
      assertEquals(SECTIONS.keySet(), pods.keySet());
      pods.forEach(rule);
    }
  }

  /** A pod that no values of these tests turn on still gets the shared template. */
  @Test
  void onlyOneTemplateWritesPods() throws IOException {
    try (Stream<Path> files = Files.walk(ChartCopy.SOURCE.resolve("templates"))) {
      List<String> writers = new ArrayList<>();
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file).matches("(?s).*(containers:|imagePullPolicy).*")) {
          writers.add(file.getFileName().toString());
        }
      }
      assertEquals(List.of("_pod.tpl"), writers);
    }
  }

  @Test
  void everyPodTakesEveryOption() throws IOException {
    JsonNode schema = yaml(Files.readString(ChartCopy.SOURCE.resolve("values.schema.json")));
    assertEquals(
        schema.at("/definitions/pod/properties").properties().stream()
            .map(Map.Entry::getKey)
            .toList(),
        OPTIONS.stream().map(Option::name).toList());
    String all =
        OPTIONS.stream()
            .map(option -> option.name + ": " + option.value)
            .collect(Collectors.joining(", ", "{", "}"));
    List<String> values = new ArrayList<>();
    SECTIONS.forEach((pod, at) -> values.add(at.formatted(all.replace("OWN", "of-" + pod))));
    forEveryPod(
        values,
        (name, pod) -> {
          for (Option option : OPTIONS) {
            String expected = option.value.contains("OWN") ? "of-" + name : option.value;
            expected += option.value.endsWith("-jvm") ? "-jvm" : "";
            assertTrue(
                pod.at(option.place).toString().contains(expected), name + " lacks " + option.name);
          }
          assertEquals(2, pod.at("/spec/containers").size(), name + " has another's sidecar");
        });
  }

  @Test
  void everyPodPassesAQuotaAndTheRestrictedStandard() {
    forEveryPod(
        List.of(),
        (name, pod) -> {
          JsonNode container = pod.at("/spec/containers/0");
          for (String path : List.of("/requests/cpu", "/requests/memory", "/limits/memory")) {
            assertTrue(container.at("/resources" + path).isString(), name + " lacks " + path);
          }
          assertTrue(pod.at("/spec/securityContext/runAsNonRoot").asBoolean(), name);
          assertTrue(container.at("/securityContext/readOnlyRootFilesystem").asBoolean(), name);
          assertFalse(pod.at("/spec/enableServiceLinks").asBoolean(true), name);
          assertEquals(
              name.equals("node"), pod.at("/spec/automountServiceAccountToken").asBoolean(true));
        });
  }

  @Test
  void commonValuesReachEveryPodAndNeverChangeASelector() {
    String values =
        """
        commonAnnotations: {team: a}
        commonLabels: {team: b, app.kubernetes.io/version: own, app.kubernetes.io/name: other}
        nodes: {podLabels: {app.kubernetes.io/component: other}}
        global: {imagePullSecrets: [private]}
        image: {tag: 20270104}
        metrics: {dashboards: {enabled: true, labels: {team: c}}}
        """;
    forEveryPod(
        List.of(values),
        (name, pod) -> {
          JsonNode labels = pod.at("/metadata/labels");
          assertEquals("a", pod.at("/metadata/annotations/team").asString(), name);
          assertEquals("b", labels.path("team").asString(), name);
          assertEquals("own", labels.path("app.kubernetes.io/version").asString(), name);
          assertEquals("pontoon", labels.path("app.kubernetes.io/name").asString(), name);
          assertEquals("private", pod.at("/spec/imagePullSecrets/0/name").asString(), name);
          assertEquals("pontoon:20270104", pod.at("/spec/containers/0/image").asString(), name);
        });
  }

  @Test
  void onOpenShiftNoPodHasFixedIds() {
    forEveryPod(
        List.of("{openShift: true, backup: {securityContext: {runAsUser: 5}}}"),
        (name, pod) -> {
          for (String id : List.of("runAsUser", "runAsGroup", "fsGroup")) {
            assertEquals(List.of(), pod.findValues(id), name);
          }
          assertTrue(pod.at("/spec/securityContext/runAsNonRoot").asBoolean(), name);
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {config: {requirepass: a$b}} | "value":"a$$b"
          {config: {requirepass: $(WORD)}, routers: {extraEnvFrom: [{secretRef: {name: words}}]}} | "name":"words"
          {routers: {extraEnv: [{name: PONTOON_REQUIREPASS, valueFrom: {secretKeyRef: {name: words, key: a}}}]}} | "name":"words"
          {routers: {extraEnv: [{name: WORD, value: words}, {name: PONTOON_REQUIREPASS, value: $(WORD)}]}} | "value":"words"
          {auth: {enabled: true, existingSecret: words}} | "name":"words"
          """)
  void everyClientOfTheRoutersLogsIn(String values, String source) {
    forEveryPod(
        List.of(values),
        (name, pod) -> {
          String text = pod.toString();
          if (pod.at("/spec/containers/0/args").toString().contains("db-pontoon:6379")) {
            assertTrue(text.matches(".*(\"PONTOON_PASSWORD\"|--password-file).*"), name);
            // The standby has a login of its own, which a promotion revokes.
            assertEquals(!name.equals("standby"), text.contains(source), name);
          } else if (!name.matches("node|router")) {
            assertFalse(text.contains(source), name);
          }
        });
  }

  @Test
  void aFailedProbeKillsWithinHalfAMinute() {
    forEveryPod(
        List.of("nodes: {livenessProbe: {periodSeconds: 5}}"),
        (name, pod) -> {
          int ofPod = pod.at("/spec/terminationGracePeriodSeconds").asInt(30);
          for (String kind : List.of("startupProbe", "livenessProbe")) {
            for (JsonNode probe : pod.findValues(kind)) {
              assertTrue(probe.path("terminationGracePeriodSeconds").asInt(ofPod) <= 30, name);
            }
          }
        });
    JsonNode onOldest = chart.on("v1.20.2").pods().get("node").at("/spec/containers");
    assertEquals(List.of(), onOldest.findValues("terminationGracePeriodSeconds"));
  }

  @Test
  void onlyPodsThatNeedScratchSpaceStopADrain() {
    forEveryPod(
        List.of(),
        (name, pod) ->
            assertTrue(
                pod.findValues("emptyDir").isEmpty()
                    || Set.of("verify", "restore", "standby").contains(name),
                name));
    for (String writesFiles :
        List.of(
            "config: {backup.dir: dumps}",
            "config: {log-file: router.log}",
            "routers: {extraContainers: [{name: a, volumeMounts: [{name: data, mountPath:"
                + " /a}]}]}")) {
      assertEquals(1, chart.pods(writesFiles).get("router").findValues("emptyDir").size());
    }
  }

  @Test
  void nodesAndRoutersCanReadTheirZoneIfThatIsPermitted() {
    String permitted = "zones: {readNodes: true}";
    forEveryPod(
        List.of(permitted),
        (name, pod) -> {
          boolean isServer = name.matches("node|router");
          assertEquals(isServer, pod.toString().contains("spec.nodeName"), name);
          assertEquals(isServer, pod.at("/spec/automountServiceAccountToken").asBoolean(), name);
        });
    assertEquals(
        yaml("[{apiGroups: [''], resources: [nodes], verbs: [get]}]"),
        chart.only("ClusterRole", permitted).get("rules"));
    assertFalse(chart.text().contains("kind: ClusterRole"));
  }

  @Test
  void everyProcessOfATrialIsToldOfAllPods() {
    Map<String, JsonNode> pods = chart.pods("nodes: {founders: 1, replicas: 1}");
    for (String name : List.of("node", "router", "test")) {
      String variables = pods.get(name).at("/spec/containers/0/env").toString();
      assertTrue(variables.matches(".*[\"@]db-pontoon-nodes\\.data\\.svc.*"), name);
    }
    assertEquals(pods, chart.pods("nodes: {founders: 1, replicas: 5}"));
    chart.only(
        "PodDisruptionBudget", "{nodes: {founders: 1, replicas: 1}, routers: {replicas: 1}}");
  }
}
