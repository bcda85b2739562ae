package io.pontoon.ops.monitoring;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.pontoon.ops.monitoring.Panel.Query;
import java.nio.file.Path;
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
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().serializeNulls().create();

  /** Of Grafana 10; later ones bring it up to date by themselves. */
  private static final int SCHEMA = 39;

  private static final int COLUMNS = 24;

  private GrafanaFiles() {}

  /** The text of each file, by its name. {@code root}: the repository, for the runbooks. */
  public static Map<String, String> json(Path root) {
    List<Dashboard> all = new ArrayList<>(Dashboards.all());
    all.add(Runbooks.dashboard(root));
    Map<String, String> files = new TreeMap<>();
    for (Dashboard dashboard : all) {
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
    json.put("templating", Map.of("list", variables(dashboard)));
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

  private static List<Object> variables(Dashboard dashboard) {
    Map<String, Object> source = new LinkedHashMap<>();
    source.put("type", "datasource");
    source.put("name", "datasource");
    source.put("label", "Data source");
    source.put("query", "prometheus");
    List<Object> variables = new ArrayList<>(List.of(source));
    variables.add(variable("namespace", "Namespace", ""));
    variables.add(variable("cluster", "Cluster", "namespace=~\"$namespace\""));
    if (dashboard.panels().stream()
        .flatMap(panel -> panel.queries().stream())
        .anyMatch(query -> query.expression().contains("$node"))) {
      variables.add(variable("node", "Node", String.join(",", Dashboards.SELECTED)));
    }
    // Selects one of several releases in a namespace, by the label service.
    variables.add(
        Map.of(
            "type",
            "adhoc",
            "name",
            "filters",
            "label",
            "Filters",
            "datasource",
            PanelJson.SOURCE));
    return variables;
  }

  /** Its values are those that the label has; outside of Kubernetes there is no namespace. */
  private static Map<String, Object> variable(String label, String title, String matchers) {
    String query = "label_values(" + Dashboards.GROUPS + "{" + matchers + "}, " + label + ")";
    Map<String, Object> variable = new LinkedHashMap<>();
    variable.put("type", "query");
    variable.put("name", label);
    variable.put("label", title);
    variable.put("datasource", PanelJson.SOURCE);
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
      annotation.put("datasource", PanelJson.SOURCE);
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
      int width = panel.width();
      int height = panel.kind().height();
      if (x + width > COLUMNS || rowHeight > 0 && rowHeight != height) {
        x = 0;
        y += rowHeight;
      }
      Map<String, Object> json = PanelJson.of(panel, panels.size() + 1);
      json.put("gridPos", Map.of("x", x, "y", y, "w", width, "h", height));
      panels.add(json);
      x += width;
      rowHeight = height;
    }
    return panels;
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
