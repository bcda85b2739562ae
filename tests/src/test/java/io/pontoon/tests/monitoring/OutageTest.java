package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.ops.monitoring.GrafanaFiles;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the Overview shows and which alerts fire in each kind of outage, evaluated by promtool on
 * synthetic series. The release under test breaks after three minutes. It shares its Prometheus
 * with two healthy releases of the same cluster name, one of them in the same namespace, and with
 * another program that keeps restarting.
 */
@Tag("integration")
class OutageTest {
  private static final Map<String, String> FILES =
      GrafanaFiles.json(Places.launcher().getParent().getParent());
  private static final String BROKEN = "namespace=\"a\",service=\"db-metrics\",cluster=\"pontoon\"";
  private static final List<String> HEALTHY =
      List.of(
          "namespace=\"b\",service=\"db-metrics\",cluster=\"pontoon\"",
          "namespace=\"a\",service=\"cache-metrics\",cluster=\"pontoon\"");
  private static final String VERDICT = "Are users affected?";
  private static final String NO_DATA = "No data";

  /** The values of each series, in promtool's notation. */
  private final Map<String, String> series = new LinkedHashMap<>();

  private final List<Object> checks = new ArrayList<>();

  @TempDir private Path dir;

  @BeforeEach
  void allAreHealthy() {
    release(BROKEN, 3);
    HEALTHY.forEach(labels -> release(labels, 3));
    series.put("process_start_time_seconds{namespace=\"a\",job=\"other\"}", "0+60x10");
  }

  @Test
  void healthy() throws IOException {
    verdict("No", "None", "green");
    nodes("Up", "Up", "Up");
    number("Keys", 30, "blue");
    number("Nodes down", 0, "green");
    number("Groups at minimum quorum", 0, "green");
    word("Error ratio", "No traffic", "blue");
    alerts();
  }

  @Test
  void oneNodeDown() throws IOException {
    kill(3);
    change("pontoon_raft_groups_led", 1, 5);
    change("pontoon_raft_groups_critical", 1, 7);
    verdict("No, but a node is down", "NodeDown", "orange");
    nodes("Up", "Up", "Down");
    number("Nodes down", 1, "orange");
    number("Groups without a leader", 0, "green");
    number("Groups at minimum quorum", 7, "orange");
    alerts("NodeDown 3");
  }

  @Test
  void oneNodeDownInAReleaseThatDoesNotListItsNodes() throws IOException {
    series.keySet().removeIf(name -> name.startsWith("pontoon_map_node_active"));
    kill(3);
    nodes("Up", "Up", "Down");
    alerts("NodeDown");
  }

  @Test
  void aDecommissionedNodeIsNotMissed() throws IOException {
    kill(3);
    for (int node = 1; node <= 2; node++) {
      change("pontoon_map_nodes", node, 2);
      change("pontoon_map_node_active", node, ",peer=\"3\"", 0);
    }
    verdict("No", "None", "green");
    nodes("Up", "Up");
    alerts();
  }

  @Test
  void noMajority() throws IOException {
    kill(2);
    kill(3);
    change("pontoon_raft_groups_led", 1, 0);
    change("pontoon_raft_groups_without_leader", 1, 7);
    verdict("Yes: no majority", "NoLeader", "red");
    nodes("Up, no leader", "Down", "Down");
    number("Groups without a leader", 7, "red");
    for (String title : List.of("Keys", "Groups at minimum quorum", "Under-replicated groups")) {
      word(title, NO_DATA, "red");
    }
    alerts("NoLeader", "NodeAlone 1", "NodeDown 2", "NodeDown 3");
  }

  @Test
  void allReplicasOfAGroupDownInALargeCluster() throws IOException {
    release(BROKEN, 7);
    for (int node = 5; node <= 7; node++) {
      kill(node);
    }
    change("pontoon_raft_groups_led", 1, 3);
    verdict("Yes: no majority", "NoLeader", "red");
    number("Groups without a leader", 1, "red");
    alerts("NoLeader", "NodeDown 5", "NodeDown 6", "NodeDown 7");
  }

  @Test
  void everythingDown() throws IOException {
    stop("");
    series.put("pontoon_commands_total{" + BROKEN + ",router=\"1\"}", "0+1x9 stale");
    verdict("Yes: all nodes down", "ClusterDown", "red");
    nodes("Down", "Down", "Down");
    number("Nodes down", 3, "red");
    number("Routers up", 0, "red");
    for (JsonObject panel : panels("pontoon-overview.json")) {
      String title = panel.get("title").getAsString();
      if (panel.getAsJsonObject("gridPos").get("h").getAsInt() == 3
          && !List.of("Nodes down", "Routers up").contains(title)) {
        word(title, NO_DATA, "red");
      }
    }
    alerts("ClusterDown");
  }

  @Test
  void allRoutersDown() throws IOException {
    series.put("pontoon_build_info{" + BROKEN + ",process=\"mirror6390\"}", "1x10");
    stop("router");
    verdict("Yes: all routers down", "RoutersDown", "red");
    alerts("RoutersDown");
  }

  @Test
  void oneDiskFull() throws IOException {
    change("pontoon_disk_free_bytes", 2, 1);
    verdict("At risk: disk full", "DiskFull", "red");
    nodes("Up", "Disk full", "Up");
    number("Lowest free disk space", 0.01, "red");
    alerts("DiskFull 2");
  }

  @Test
  void memoryFull() throws IOException {
    for (int node = 1; node <= 3; node++) {
      change("pontoon_memory_data_bytes", node, 100);
    }
    series.put(
        "pontoon_command_failures_total{" + BROKEN + ",router=\"1\",reason=\"oom\"}", "0x2 1+1x8");
    verdict("Yes: memory full", "MemoryFull", "red");
    nodes("Memory full", "Memory full", "Memory full");
    number("Highest memory use", 1, "red");
    alerts("MemoryFull");
  }

  @Test
  void everyStatusPanelShowsAnEmptyResultInRedAndNoStaleValue() {
    for (String file : FILES.keySet()) {
      for (JsonObject panel : panels(file)) {
        String title = panel.get("title").getAsString();
        assertFalse(panel.toString().contains("lastNotNull"), title);
        if (panel.get("type").getAsString().equals("stat")) {
          assertEquals("red", colour(panel, Double.NEGATIVE_INFINITY), title);
          assertEquals(NO_DATA, defaults(panel).get("noValue").getAsString(), title);
          assertTrue(target(panel).get("instant").getAsBoolean(), title);
        }
      }
    }
  }

  @Test
  void everyAlertLinksToThePanelOfItsRunbook() {
    List<String> panels = new ArrayList<>();
    for (JsonObject panel : panels("pontoon-runbooks.json")) {
      panels.add(panel.get("title").getAsString() + "?viewPanel=" + panel.get("id"));
    }
    assertEquals(
        AlertRules.runbooks().size(),
        panels.stream().map(link -> link.split("=", -1)[1]).distinct().count());
    Matcher rule =
        Pattern.compile("(?s)alert: Pontoon(\\w+).*?runbook_url: (\\S+)")
            .matcher(AlertRules.yaml(1));
    int rules = 0;
    for (; rule.find(); rules++) {
      URI url = URI.create(rule.group(2));
      assertTrue(
          url.isAbsolute() && panels.contains(rule.group(1) + "?" + url.getQuery()), rule.group(2));
    }
    assertTrue(rules >= panels.size());
  }

  private void release(String labels, int nodes) {
    for (int node = 1; node <= nodes; node++) {
      String own = "{" + labels + ",node=\"" + node + "\"";
      Map.of(
              "raft_groups", 7,
              "raft_groups_led", 7 / nodes + (node <= 7 % nodes ? 1 : 0),
              "map_groups", 7,
              "map_nodes", nodes,
              "keys_led", 10,
              "disk_free_bytes", 90,
              "disk_size_bytes", 100,
              "memory_data_bytes", 10,
              "memory_limit_bytes", 100)
          .forEach((name, value) -> series.put("pontoon_" + name + own + "}", value + "x10"));
      for (String zero : List.of("without_leader", "critical", "degraded")) {
        series.put("pontoon_raft_groups_" + zero + own + "}", "0x10");
      }
      for (int peer = 1; peer <= nodes; peer++) {
        series.put("pontoon_map_node_active" + own + ",peer=\"" + peer + "\"}", "1x10");
        if (peer != node) {
          series.put("pontoon_peer_heard" + own + ",peer=\"" + peer + "\"}", "1x10");
        }
      }
      series.put("pontoon_build_info{" + labels + ",process=\"node" + node + "\"}", "1x10");
    }
    series.put("pontoon_build_info{" + labels + ",process=\"router1\"}", "1x10");
    series.put("pontoon_clients_connected{" + labels + ",router=\"1\"}", "2x10");
  }

  private void change(String metric, int node, int value) {
    change(metric, node, "", value);
  }

  private void change(String metric, int node, String labels, int value) {
    String name = metric + "{" + BROKEN + ",node=\"" + node + "\"" + labels + "}";
    series.put(name, series.get(name).split("x", -1)[0] + "x2 " + value + "x8");
  }

  /** Ends the broken release's series whose names contain this text. */
  private void stop(String text) {
    series.replaceAll((name, values) ->
        name.contains(BROKEN) && name.contains(text)
            ? values.split("x", -1)[0] + "x2 stale"
            : values);
  }

  private void kill(int node) {
    series.replaceAll((name, values) ->
        name.startsWith("pontoon_peer_heard{" + BROKEN)
                && name.contains("peer=\"" + node)
                && !values.endsWith("stale")
            ? "1x2 0x8"
            : values);
    stop("node=\"" + node);
    stop("process=\"node" + node);
  }

  private void verdict(String text, String runbook, String colour) {
    word(VERDICT, text, colour);
    String value = Long.toString((long) valueOf(VERDICT, text));
    assertEquals(runbook, words("Runbook").getAsJsonObject(value).get("text").getAsString());
    assertEquals(query(VERDICT), query("Runbook"));
    for (String labels : HEALTHY) {
      expect(shown(VERDICT, labels), Map.of("{}", valueOf(VERDICT, "No")));
    }
  }

  private void nodes(String... states) {
    Map<String, Double> expected = new LinkedHashMap<>();
    for (int i = 0; i < states.length; i++) {
      expected.put("{node=\"" + (i + 1) + "\"}", valueOf("Nodes", states[i]));
    }
    expect(shown("Nodes", BROKEN), expected);
  }

  private void word(String title, String text, String colour) {
    double value = valueOf(title, text);
    assertEquals(
        colour,
        words(title).getAsJsonObject(Long.toString((long) value)).get("color").getAsString(),
        title);
    expect(shown(title, BROKEN), Map.of("{}", value));
  }

  private void number(String title, double value, String colour) {
    assertEquals(colour, colour(panel(title), value), title);
    expect(shown(title, BROKEN), Map.of("{}", value));
  }

  /**
   * Runs all checks, and asserts that exactly these alerts fire. The name of an alert about a node
   * is followed by a space and the node.
   */
  private void alerts(String... names) throws IOException {
    Map<String, Double> expected = new LinkedHashMap<>();
    for (String name : names) {
      String labels = "alertname=\"Pontoon" + name.replace(" ", "\",node=\"") + "\"";
      expected.put("{" + BROKEN + "," + labels + "}", 1.0);
    }
    expect("group without (severity, alertstate) (ALERTS{alertstate=\"firing\"})", expected);
    long tiles =
        Math.max(1, List.of(names).stream().map(name -> name.split(" ", -1)[0]).distinct().count());
    expect("count(" + query("Firing alerts") + ")", Map.of("{}", (double) tiles + HEALTHY.size()));
    List<Object> input = new ArrayList<>();
    series.forEach((name, values) -> input.add(Map.of("series", name, "values", values)));
    Map<String, Object> test =
        Map.of("interval", "1m", "input_series", input, "promql_expr_test", checks);
    Files.writeString(dir.resolve("alerts.yaml"), AlertRules.yaml(1));
    String json =
        new Gson().toJson(Map.of("rule_files", List.of("alerts.yaml"), "tests", List.of(test)));
    Promtool.assertPasses("test", Files.writeString(dir.resolve("test.yaml"), json));
  }

  private void expect(String query, Map<String, Double> expected) {
    List<Object> samples = new ArrayList<>();
    expected.forEach((labels, value) -> samples.add(Map.of("labels", labels, "value", value)));
    checks.add(Map.of("expr", query, "eval_time", "10m", "exp_samples", samples));
  }

  /** The panel's values for one release, with all releases selected. */
  private static String shown(String title, String labels) {
    String release = "last_over_time(pontoon_raft_groups{" + labels + "}[1h])";
    return "sum by (node) (" + query(title) + " and on (namespace, service) " + release + ")";
  }

  private static String query(String title) {
    return target(panel(title))
        .get("expr")
        .getAsString()
        .replaceAll("\\$(namespace|cluster)", ".*");
  }

  private static double valueOf(String title, String text) {
    String value =
        words(title).entrySet().stream()
            .filter(
                word -> word.getValue().getAsJsonObject().get("text").getAsString().equals(text))
            .findFirst()
            .orElseThrow()
            .getKey();
    return Double.parseDouble(value);
  }

  private static JsonObject words(String title) {
    return defaults(panel(title))
        .getAsJsonArray("mappings")
        .get(0)
        .getAsJsonObject()
        .getAsJsonObject("options");
  }

  private static String colour(JsonObject panel, double value) {
    String colour = "";
    for (JsonElement step : defaults(panel).getAsJsonObject("thresholds").getAsJsonArray("steps")) {
      JsonElement from = step.getAsJsonObject().get("value");
      if (from.isJsonNull() || from.getAsDouble() <= value) {
        colour = step.getAsJsonObject().get("color").getAsString();
      }
    }
    return colour;
  }

  private static JsonObject defaults(JsonObject panel) {
    return panel.getAsJsonObject("fieldConfig").getAsJsonObject("defaults");
  }

  private static JsonObject target(JsonObject panel) {
    return panel.getAsJsonArray("targets").get(0).getAsJsonObject();
  }

  private static JsonObject panel(String title) {
    return panels("pontoon-overview.json").stream()
        .filter(panel -> panel.get("title").getAsString().equals(title))
        .findFirst()
        .orElseThrow();
  }

  private static List<JsonObject> panels(String file) {
    return JsonParser.parseString(FILES.get(file))
        .getAsJsonObject()
        .getAsJsonArray("panels")
        .asList()
        .stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }
}
