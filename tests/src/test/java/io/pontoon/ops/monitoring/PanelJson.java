package io.pontoon.ops.monitoring;

import com.google.gson.JsonNull;
import io.pontoon.ops.monitoring.Panel.Kind;
import io.pontoon.ops.monitoring.Panel.Query;
import io.pontoon.ops.monitoring.Scale.Color;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A panel in Grafana's JSON model. */
@NullMarked
final class PanelJson {
  static final Map<String, Object> SOURCE = Map.of("type", "prometheus", "uid", "${datasource}");

  private static final String NO_DATA = "No data";

  private PanelJson() {}

  static Map<String, Object> of(Panel panel, int position) {
    boolean text = panel.kind() == Kind.TEXT;
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", text ? Runbooks.panelId(panel.title()) : position);
    json.put("type", panel.kind().type());
    json.put("title", panel.title());
    json.put("description", text ? Alert.RUNBOOKS + panel.title() + ".md" : panel.description());
    json.put("datasource", SOURCE);
    json.put("fieldConfig", Map.of("defaults", defaults(panel), "overrides", overrides(panel)));
    json.put("options", options(panel));
    json.put("targets", targets(panel));
    if (panel.kind() == Kind.TABLE) {
      Map<String, Object> hidden = Map.of("excludeByName", Map.of("Time", true));
      json.put("transformations", List.of(Map.of("id", "organize", "options", hidden)));
    }
    return json;
  }

  private static Map<String, Object> defaults(Panel panel) {
    Map<String, Object> defaults = new LinkedHashMap<>();
    defaults.put("unit", panel.kind() == Kind.TABLE ? "string" : panel.unit().id());
    Scale scale = panel.scale();
    if (panel.kind() == Kind.GRAPH) {
      if (panel.unit() != Panel.Unit.MILLIONTHS) {
        defaults.put("min", 0);
      }
      Map<String, Object> lines = Map.of("mode", scale.steps().isEmpty() ? "off" : "dashed");
      defaults.put(
          "custom", Map.of("fillOpacity", 8, "showPoints", "never", "thresholdsStyle", lines));
      if (!scale.steps().isEmpty()) {
        defaults.put(
            "thresholds",
            thresholds(
                scale.steps().getFirst().color(), scale.steps().subList(1, scale.steps().size())));
      }
    } else if (panel.kind() == Kind.NUMBER || panel.kind() == Kind.STATE) {
      // Grafana gives an empty result the base colour.
      defaults.put("color", Map.of("mode", "thresholds"));
      defaults.put("thresholds", thresholds(Color.RED, scale.steps()));
      defaults.put("noValue", NO_DATA);
      defaults.put("mappings", mappings(scale));
    }
    if (panel.kind() == Kind.STATE) {
      defaults.put("links", runbookLink(Runbooks.pathByLabel()));
    }
    return defaults;
  }

  private static Map<String, Object> thresholds(Color base, List<Scale.Step> steps) {
    List<Object> json = new ArrayList<>();
    Map<String, Object> first = new LinkedHashMap<>();
    first.put("color", base.id());
    first.put("value", JsonNull.INSTANCE);
    json.add(first);
    steps.forEach(step -> json.add(Map.of("color", step.color().id(), "value", step.from())));
    return Map.of("mode", "absolute", "steps", json);
  }

  private static List<Object> mappings(Scale scale) {
    Map<String, Object> missing = Map.of("text", NO_DATA, "color", Color.RED.id());
    Map<String, Object> words = new LinkedHashMap<>();
    words.put(Integer.toString(Scale.NO_DATA), missing);
    for (Scale.Word word : scale.words()) {
      words.put(
          Integer.toString(word.value()), Map.of("text", word.text(), "color", word.color().id()));
    }
    return List.of(
        Map.of("type", "value", "options", words),
        Map.of("type", "special", "options", Map.of("match", "null+nan", "result", missing)));
  }

  private static List<Object> runbookLink(String path) {
    return List.of(Map.of("title", "Open the runbook", "url", "/" + path, "targetBlank", false));
  }

  /**
   * The panel's field overrides. A table sets its unit here, for the value column only. As the
   * panel's default, the unit would also garble the label columns.
   */
  private static List<Object> overrides(Panel panel) {
    if (panel.kind() != Kind.TABLE) {
      return alertLinks(panel);
    }
    Map<String, Object> unit = Map.of("id", "unit", "value", panel.unit().id());
    Map<String, Object> matcher = Map.of("id", "byName", "options", "Value");
    return List.of(Map.of("matcher", matcher, "properties", List.of(unit)));
  }

  /** Links each series that is named after an alert to that alert's runbook. */
  private static List<Object> alertLinks(Panel panel) {
    List<Object> overrides = new ArrayList<>();
    if (panel.queries().stream().anyMatch(query -> query.legend().endsWith("{{alertname}}"))) {
      for (String name : Runbooks.names()) {
        Map<String, Object> link = Map.of("id", "links", "value", runbookLink(Runbooks.path(name)));
        Map<String, Object> matcher = Map.of("id", "byRegexp", "options", ".*Pontoon" + name);
        overrides.add(Map.of("matcher", matcher, "properties", List.of(link)));
      }
    }
    return overrides;
  }

  /**
   * The display options. Legends show no values, because a dead node's last value would look
   * current.
   */
  private static Map<String, Object> options(Panel panel) {
    return switch (panel.kind()) {
      case GRAPH ->
          Map.of(
              "legend",
                  Map.of(
                      "calcs",
                      List.of(),
                      "displayMode",
                      "list",
                      "placement",
                      "bottom",
                      "showLegend",
                      true),
              "tooltip", Map.of("mode", "multi", "sort", "desc"));
      case NUMBER, STATE ->
          Map.of(
              "colorMode",
              panel.kind() == Kind.STATE ? "background_solid" : "value",
              "graphMode",
              "none",
              "justifyMode",
              "center",
              "textMode",
              "value_and_name",
              "wideLayout",
              false,
              "text",
              panel.kind() == Kind.STATE
                  ? Map.of("titleSize", 16, "valueSize", 28)
                  : Map.of("titleSize", 13),
              "reduceOptions",
              Map.of("calcs", List.of("last"), "fields", "", "values", false));
      case TABLE -> Map.of("showHeader", true);
      case TEXT -> Map.of("mode", "markdown", "content", panel.description());
    };
  }

  /**
   * The panel's queries. Only graphs query a range, because other panels would keep showing the
   * last value of a series that has ended.
   */
  private static List<Object> targets(Panel panel) {
    List<Object> targets = new ArrayList<>();
    for (Query query : panel.queries()) {
      Map<String, Object> target = new LinkedHashMap<>();
      target.put("refId", String.valueOf((char) ('A' + targets.size())));
      target.put("datasource", SOURCE);
      target.put("expr", query.expression());
      target.put("legendFormat", query.legend());
      if (panel.kind() == Kind.TABLE) {
        target.put("format", "table");
      }
      if (panel.kind() != Kind.GRAPH) {
        target.put("instant", true);
        target.put("range", false);
      }
      targets.add(target);
    }
    return targets;
  }
}
