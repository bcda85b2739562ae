package io.pontoon.tests.chart;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;

/** A copy of the chart in which the test's pod is no hook, because the library renders no hooks. */
final class ChartCopy {
  static final Path SOURCE = Path.of("..", "charts", "pontoon").toAbsolutePath().normalize();

  /** Values that turn on every pod. */
  static final String ALL_PODS =
      """
      backup: {enabled: true, existingClaim: backups}
      restore: {file: latest}
      archive: {enabled: true, url: 's3://bucket/own', keySecret: keys}
      mirror:
        enabled: true
        passwordSecret: mirror
        archive: {url: 's3://bucket/other'}
        standby: {enabled: true, passwordSecret: standby}
      """;

  /** Added to {@link #ALL_PODS}, these give the restore's other pod. */
  static final String FROM_ARCHIVE = "restore: {file: '', timeline: 0f3a}";

  private final Path directory;
  private final Path chart;
  private String release = "db";
  private String kubernetes = "v1.35.0";

  ChartCopy(Path directory) throws IOException {
    this.directory = directory;
    this.chart = directory.resolve("pontoon");
    try (Stream<Path> files = Files.walk(SOURCE)) {
      for (Path file : files.toList()) {
        Files.copy(file, chart.resolve(SOURCE.relativize(file).toString()));
      }
    }
    Path test = chart.resolve("templates/tests/health.yaml");
    Files.writeString(test, Files.readString(test).replace("helm.sh/hook", "example.org/hook"));
  }

  ChartCopy named(String name) {
    release = name;
    return this;
  }

  ChartCopy on(String version) {
    kubernetes = version;
    return this;
  }

  /** Replaces the defaults, as {@code helm upgrade --reuse-values} does. */
  void useDefaults(Path values) throws IOException {
    Files.writeString(chart.resolve("values.yaml"), Files.readString(values));
  }

  /** Renders with several documents of values, of which later ones win. */
  String text(String... values) {
    return new Helm(chart)
        .template()
        .withName(release)
        .withNamespace("data")
        .withKubeVersion(kubernetes)
        .withValuesFile(merged(values))
        .call();
  }

  String notes(String... values) {
    String output =
        new Helm(chart)
            .install()
            .withName(release)
            .clientOnly()
            .dryRun()
            .withKubeVersion(kubernetes)
            .withValuesFile(merged(values))
            .call()
            .getOutput();
    return output.substring(output.lastIndexOf("NOTES:"));
  }

  /** The rendered objects. A duplicate key is an error, as it is for strict tools. */
  List<JsonNode> objects(String... values) {
    List<JsonNode> objects = new ArrayList<>();
    LoadSettings strict = LoadSettings.builder().setAllowDuplicateKeys(false).build();
    for (Object document : new Load(strict).loadAllFromString(text(values))) {
      if (document != null) {
        objects.add(new KubernetesSerialization().convertValue(document, JsonNode.class));
      }
    }
    return objects;
  }

  JsonNode only(String kind, String... values) {
    return objects(values).stream()
        .filter(object -> object.get("kind").asString().equals(kind))
        .findFirst()
        .orElseThrow();
  }

  /** Every pod or pod template, wherever it is nested, by its component. */
  Map<String, JsonNode> pods(String... values) {
    Map<String, JsonNode> pods = new TreeMap<>();
    objects(values).forEach(object -> addPods(object, pods));
    return pods;
  }

  private static void addPods(JsonNode node, Map<String, JsonNode> pods) {
    if (node.path("spec").has("containers")) {
      String component = node.at("/metadata/labels/app.kubernetes.io~1component").asString();
      if (pods.put(component, node) != null) {
        throw new AssertionError("two pods are the component " + component);
      }
    }
    node.forEach(child -> addPods(child, pods));
  }

  static JsonNode yaml(String text) {
    Object loaded = new Load(LoadSettings.builder().build()).loadFromString(text);
    return new KubernetesSerialization().convertValue(loaded, JsonNode.class);
  }

  private Path merged(String... values) {
    JsonNode all = yaml("{}");
    Stream.of(values).forEach(document -> merge(all, yaml(document)));
    try {
      return Files.writeString(directory.resolve("values.json"), all.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void merge(JsonNode into, JsonNode from) {
    for (Map.Entry<String, JsonNode> field : from.properties()) {
      if (field.getValue().isObject() && into.path(field.getKey()).isObject()) {
        merge(into.get(field.getKey()), field.getValue());
      } else {
        into.withObject("").set(field.getKey(), field.getValue());
      }
    }
  }
}
