package io.pontoon.tests.chart;

import static io.pontoon.tests.chart.ChartCopy.ALL_PODS;
import static io.pontoon.tests.chart.ChartCopy.yaml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.ConfigOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Values that cannot work are refused, doubtful ones get a warning, and old ones keep working. */
@Tag("integration")
final class ChartValuesTest {
  private ChartCopy chart;

  @BeforeEach
  void copy(@TempDir Path directory) throws IOException {
    chart = new ChartCopy(directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nodes: {founders: 2} | Set it to 3
          nodes: {resources: {limits: {memory: 128Mi}}} | 512Mi or more
          nodes: {resources: {limits: {memory: 300000000}}} | 512Mi or more
          mirror: {resources: {limits: {memory: 256M}}} | mirror.resources.limits.memory
          options: {maxmemory-policy: allkeys-lur} | allkeys-lru
          options: {maxmemory: much} | a size
          options: {maxmemory-samples: 0} | a whole number from 1
          options: {appendonly: maybe} | yes or no
          options: {notify-keyspace-events: Kq} | event classes
          """)
  void whatCannotWorkIsRefusedWithTheRemedy(String values, String remedy) {
    String refusal =
        assertThrows(IllegalStateException.class, () -> chart.text(ALL_PODS, values)).getMessage();
    assertTrue(refusal.contains(remedy), refusal);
  }

  /** GitOps tools show no notes, so the manifest has the warnings too. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          auth: {enabled: true, existingSecret: users} | peer port | peerSecret: {existingSecret: a}
          auth: {enabled: true, existingSecret: users} | peer port | tls: {peers: {existingSecret: a}}
          config: {requirepass: word} | peer port | networkPolicy: {enabled: true}
          config: {memory.max: 2Gi} | memory.max does not fit | nodes: {resources: {limits: {memory: 4Gi}}}
          config: {cluster.replicas: 5} | cluster.replicas is 5 | nodes: {replicas: 5}
          nodes: {founders: 1, replicas: 2} | Two nodes | nodes: {replicas: 3}
          nodes: {resources: {limits: {memory: 400Mi}}} | below the minimum | nodes: {resources: {limits: {memory: 512Mi}}}
          {config: {memory.max: 16mb}, nodes: {resources: {limits: {memory: 300Mi}}}} | below the minimum | nodes: {resources: {limits: {memory: 1Gi}}}
          routers: {resources: {limits: {memory: 128Mi}}} | may be killed | routers: {resources: {limits: {memory: 1Gi}}}
          nodes: {persistence: {enabled: false}} | loses its replicas | nodes: {persistence: {enabled: true}}
          """)
  void whatIsDoubtfulGetsAWarningUntilItIsRemedied(String values, String warning, String remedy) {
    assertTrue(chart.notes(values).contains(warning));
    assertTrue(warnings(values).contains(warning));
    assertEquals("", warnings(values, remedy));
  }

  private String warnings(String... values) {
    return chart
        .only("StatefulSet", values)
        .at("/metadata/annotations/pontoon.io~1warnings")
        .asString();
  }

  @Test
  void theNotesCallThePeerPortOpenOnlyIfItIs() {
    assertTrue(chart.notes().contains("full access"));
    assertFalse(chart.notes("peerSecret: {existingSecret: a}").contains("full access"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zones: {readNodes: true}",
        "config: {node.zone: a}",
        "nodes: {podLabels: {topology.kubernetes.io/zone: a}}"
      })
  void nodesWithoutAZoneGetAWarning(String remedy) {
    assertEquals("", warnings());
    chart.on("v1.34.2-gke.1");
    assertTrue(chart.notes().contains("Nodes have no zone"));
    assertEquals("", warnings(remedy));
  }

  @Test
  void everyOptionAcceptsItsDefault() {
    ObjectNode options = JsonNodeFactory.instance.objectNode();
    ConfigOption.all().values().stream()
        .filter(option -> option.scope().isSettable())
        .forEach(option -> options.put(option.name(), option.defaultValue()));
    assertTrue(chart.text("options: " + options).contains("PONTOON_OPTIONS_MAXMEMORY_POLICY"));
    chart.text("options: {appendfsync: false, maxmemory-policy: AllKeys-LRU, maxmemory: 1GB}");
  }

  static List<Path> valuesOfReleases() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/chart"))) {
      return files.sorted().toList();
    }
  }

  /** With --reuse-values, the defaults of the earlier chart replace those of this one. */
  @ParameterizedTest
  @MethodSource("valuesOfReleases")
  void reusedValuesGetEveryNewDefault(Path old) throws IOException {
    String monitored =
        """
        config: {http.api: 'on'}
        networkPolicy: {enabled: true}
        metrics: {serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}}
        """;
    List<JsonNode> plain = chart.objects();
    List<JsonNode> full = chart.objects(ALL_PODS, monitored);
    chart.useDefaults(old);
    assertEquals(plain, chart.objects());
    assertEquals(full, chart.objects(ALL_PODS, monitored));
  }

  /** These are the fields of 0.7.0, and the two that the API server adds to a claim. */
  @Test
  void theImmutableFieldsStay() {
    String fields =
        """
        serviceName: db-pontoon-nodes
        podManagementPolicy: Parallel
        selector:
          matchLabels: &own
            {app.kubernetes.io/name: pontoon, app.kubernetes.io/instance: db, app.kubernetes.io/component: node}
        volumeClaimTemplates:
          - apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data, labels: *own}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
        """;
    JsonNode spec = chart.only("StatefulSet", "commonLabels: {team: a}").get("spec");
    yaml(fields).properties().forEach(one -> assertEquals(one.getValue(), spec.get(one.getKey())));
  }

  @ParameterizedTest
  @CsvSource({
    "4711, r4711-pontoon",
    "shop.eu, shop-eu-pontoon",
    "true, true-pontoon",
    "pontoon-of-the-shop-in-the-western-region-1, pontoon-of-the-shop-in-the-western-regio"
  })
  void everyReleaseNameGivesValidNames(String release, String base) {
    for (JsonNode object : chart.named(release).objects(ALL_PODS)) {
      String name = object.at("/metadata/name").stringValue();
      assertTrue(name.startsWith(base) && name.matches("[a-z][a-z0-9-]{0,62}"), name);
      object.at("/metadata/labels").forEach(label -> assertTrue(label.isString(), name));
    }
    assertEquals(release.length() > 40, warnings().contains("fullnameOverride"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1.20.2", "v1.35.0"})
  void theValuesForProductionNeedOnlyABucketAndGetNoWarning(String version) throws IOException {
    String[] values = {
      Files.readString(ChartCopy.SOURCE.resolve("values-production.yaml")),
      "archive: {url: 's3://bucket/prod'}"
    };
    String notes = chart.on(version).notes(values);
    assertFalse(notes.contains("WARNING") || notes.contains("is off"), notes);
    List<String> kinds = chart.objects(values).stream().map(o -> o.get("kind").asString()).toList();
    assertTrue(
        kinds.containsAll(List.of("ClusterRole", "CronJob", "PrometheusRule", "ServiceMonitor")));
    assertTrue(chart.pods(values).get("node").toString().contains("DoNotSchedule"));
  }
}
