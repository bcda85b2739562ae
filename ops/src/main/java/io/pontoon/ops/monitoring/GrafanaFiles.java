package io.pontoon.ops.monitoring;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.pontoon.ops.monitoring.Panel.Kind;
import io.pontoon.ops.monitoring.Panel.Query;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * The dashboards as Grafana reads them. The data source, the namespace, the cluster and the node
 * are variables: what they are called elsewhere need not be known here.
 */
public final class GrafanaFiles {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  /** Of Grafana 10; later ones bring it up to date by themselves. */
  private static final int SCHEMA = 39;

  private static final int COLUMNS = 24;
  private static final Map<String, Object> SOURCE =
      Map.of("type", "prometheus", "uid", "${datasource}");

  private GrafanaFiles() {}

  /** The text of each file, by its name. */
  public static Map<String, String> json() {
    Map<String, String> files = new TreeMap<>();
    for (Dashboard dashboard : Dashboards.all()) {
      files.put(dashboard.id() + ".json", GSON.toJson(ordered(dashboard(dashboard))) + "\n");
    }
    return files;
  }

  /** Every query of every panel and event, with what Grafana would put in for all of everything. */
  public static List<String> queries(String window) {
    List<String> queries = new ArrayList<>();
    for (Dashboard dashboard : Dashboards.all()) {
      dashboard.panels().forEach(panel -> queries.addAll(expressions(panel.queries())));
      queries.addAll(expressions(dashboard.events()));
    }
    return queries.stream()
        .map(query -> query.replace("$__rate_interval", window))
        .map(query -> query.replaceAll("\\$(namespace|cluster|node)\\b", ".*"))
        .distinct()
        .toList();
  }

  private static List<String> expressions(List<Query> queries) {
    return queries.stream().map(Query::expression).toList();
  }

  private static Map<String, Object> dashboard(Dashboard dashboard) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("uid", dashboard.id());
    json.put("title", dashboard.title());
    json.put("description", dashboard.question());
    json.put("tags", List.of("pontoon"));
    json.put("schemaVersion", SCHEMA);
    json.put("editable", true);
    json.put("graphTooltip", 1);
    json.put("refresh", "30s");
    json.put("time", Map.of("from", "now-1h", "to", "now"));
    json.put("links", List.of(links()));
    json.put("templating", Map.of("list", variables()));
    json.put("annotations", Map.of("list", annotations(dashboard)));
    json.put("panels", panels(dashboard));
    return json;
  }

  /** To the other dashboards, with the same time and variables. */
  private static Map<String, Object> links() {
    Map<String, Object> link = new LinkedHashMap<>();
    link.put("type", "dashboards");
    link.put("title", "Pontoon");
    link.put("tags", List.of("pontoon"));
    link.put("asDropdown", false);
    link.put("includeVars", true);
    link.put("keepTime", true);
    link.put("targetBlank", false);
    link.put("icon", "external link");
    link.put("tooltip", "");
    link.put("url", "");
    return link;
  }

  private static List<Object> variables() {
    Map<String, Object> source = new LinkedHashMap<>();
    source.put("type", "datasource");
    source.put("name", "datasource");
    source.put("label", "Data source");
    source.put("query", "prometheus");
    return List.of(
        source,
        variable("namespace", "Namespace", ""),
        variable("cluster", "Cluster", "namespace=~\"$namespace\""),
        variable("node", "Node", "namespace=~\"$namespace\",cluster=~\"$cluster\""));
  }

  /** Its values are those that the label has; outside of Kubernetes there is no namespace. */
  private static Map<String, Object> variable(String label, String title, String matchers) {
    String query = "label_values(" + Dashboards.GROUPS + "{" + matchers + "}, " + label + ")";
    Map<String, Object> variable = new LinkedHashMap<>();
    variable.put("type", "query");
    variable.put("name", label);
    variable.put("label", title);
    variable.put("datasource", SOURCE);
    variable.put("query", Map.of("query", query, "refId", label));
    variable.put("definition", query);
    variable.put("refresh", 2);
    variable.put("sort", 3);
    variable.put("multi", true);
    variable.put("includeAll", true);
    variable.put("allValue", ".*");
    variable.put("current", Map.of("text", "All", "value", "$__all"));
    return variable;
  }

  private static List<Object> annotations(Dashboard dashboard) {
    List<Object> annotations = new ArrayList<>();
    for (Query event : dashboard.events()) {
      Map<String, Object> annotation = new LinkedHashMap<>();
      annotation.put("name", event.legend().replaceAll("\\{\\{(\\w+)}}", "$1"));
      annotation.put("datasource", SOURCE);
      annotation.put("enable", true);
      annotation.put("iconColor", annotations.isEmpty() ? "blue" : "orange");
      annotation.put("expr", event.expression());
      annotation.put("titleFormat", event.legend());
      annotations.add(annotation);
    }
    return annotations;
  }

  private static List<Object> panels(Dashboard dashboard) {
    List<Object> panels = new ArrayList<>();
    int x = 0;
    int y = 0;
    int rowHeight = 0;
    for (Panel panel : dashboard.panels()) {
      int width = panel.kind() == Kind.NUMBER ? COLUMNS / 4 : COLUMNS / 3;
      int height = panel.kind() == Kind.NUMBER ? 4 : 8;
      if (x + width > COLUMNS || rowHeight > 0 && rowHeight != height) {
        x = 0;
        y += rowHeight;
      }
      Map<String, Object> json = panel(panel, panels.size() + 1);
      json.put("gridPos", Map.of("x", x, "y", y, "w", width, "h", height));
      panels.add(json);
      x += width;
      rowHeight = height;
    }
    return panels;
  }

  private static Map<String, Object> panel(Panel panel, int id) {
    Map<String, Object> defaults = new LinkedHashMap<>();
    defaults.put("unit", panel.unit().id());
    if (panel.kind() == Kind.GRAPH) {
      defaults.put("min", panel.unit() == Panel.Unit.MILLIONTHS ? null : 0);
      defaults.put("custom", Map.of("fillOpacity", 8, "showPoints", "never"));
    }
    defaults.values().removeIf(java.util.Objects::isNull);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", id);
    json.put("type", panel.kind().type());
    json.put("title", panel.title());
    json.put("description", panel.description());
    json.put("datasource", SOURCE);
    json.put("fieldConfig", Map.of("defaults", defaults, "overrides", List.of()));
    json.put("options", options(panel.kind()));
    json.put("targets", targets(panel));
    if (panel.kind() == Kind.TABLE) {
      Map<String, Object> hidden = Map.of("excludeByName", Map.of("Time", true));
      json.put("transformations", List.of(Map.of("id", "organize", "options", hidden)));
    }
    return json;
  }

  private static Map<String, Object> options(Kind kind) {
    return switch (kind) {
      case GRAPH ->
          Map.of(
              "legend",
              Map.of(
                  "calcs",
                  List.of("lastNotNull"),
                  "displayMode",
                  "list",
                  "placement",
                  "bottom",
                  "showLegend",
                  true),
              "tooltip",
              Map.of("mode", "multi", "sort", "desc"));
      case NUMBER ->
          Map.of(
              "colorMode",
              "value",
              "reduceOptions",
              Map.of("calcs", List.of("lastNotNull"), "fields", "", "values", false));
      case TABLE -> Map.of("showHeader", true);
    };
  }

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
        target.put("instant", true);
      }
      targets.add(target);
    }
    return targets;
  }

  /** Sorts the maps that have no order of their own, so that the text is the same each time. */
  private static Object ordered(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        Map<Object, Object> copy =
            map instanceof SequencedMap ? new LinkedHashMap<>() : new TreeMap<>();
        map.forEach((name, member) -> copy.put(name, ordered(member)));
        yield copy;
      }
      case List<?> list -> list.stream().map(GrafanaFiles::ordered).toList();
      default -> value;
    };
  }
}
