package io.pontoon.ops.monitoring;

import java.util.ArrayList;
import java.util.List;

/**
 * One panel of a dashboard.
 *
 * @param description what it shows, and what to make of it
 * @param unit of all its queries
 * @param width in Grafana's 24 columns
 */
record Panel(
    String title,
    String description,
    Kind kind,
    Unit unit,
    int width,
    Scale scale,
    List<Query> queries) {
  /** In a legend: the cluster, as its namespace and Helm release or else as its name. */
  static final String SITE = "{{namespace}} {{site}}";

  static final String NODE_NAME = SITE + " node {{node}}";

  /** {@code legend}: what a series is called, with labels as Grafana writes them. */
  record Query(String expression, String legend) {}

  /** How it is drawn: Grafana's name of the panel's type. */
  enum Kind {
    GRAPH("timeseries", 8),
    NUMBER("stat", 3),
    /** Coloured tiles that show words and link to runbooks. */
    STATE("stat", 4),
    TABLE("table", 8),
    /** A runbook; the description is its Markdown. */
    TEXT("text", 18);

    private final String type;
    private final int height;

    Kind(String type, int height) {
      this.type = type;
      this.height = height;
    }

    int height() {
      return height;
    }

    String type() {
      return type;
    }
  }

  /** What the numbers count: Grafana's name of the unit. */
  enum Unit {
    COUNT("short"),
    PER_SECOND("ops"),
    SECONDS("s"),
    BYTES("bytes"),
    BYTES_PER_SECOND("Bps"),
    SHARE("percentunit"),
    MILLIONTHS("ppm"),
    TIME("dateTimeFromNow");

    private final String id;

    Unit(String id) {
      this.id = id;
    }

    String id() {
      return id;
    }
  }

  Panel {
    queries = List.copyOf(queries);
  }

  static Panel graph(String title, Unit unit, String description) {
    return new Panel(title, description, Kind.GRAPH, unit, 8, Scale.NONE, List.of());
  }

  static Panel number(String title, Unit unit, String description) {
    return new Panel(title, description, Kind.NUMBER, unit, 4, Scale.NONE, List.of());
  }

  static Panel table(String title, Unit unit, String description) {
    return new Panel(title, description, Kind.TABLE, unit, 12, Scale.NONE, List.of());
  }

  static Panel state(String title, int width, String description) {
    return new Panel(title, description, Kind.STATE, Unit.COUNT, width, Scale.NONE, List.of());
  }

  static Panel text(String title, String markdown) {
    return new Panel(title, markdown, Kind.TEXT, Unit.COUNT, 12, Scale.NONE, List.of());
  }

  /** The same panel with one query more. */
  Panel with(String expression, String legend) {
    List<Query> more = new ArrayList<>(queries);
    more.add(new Query(legend.contains(SITE) ? withSite(expression) : expression, legend));
    return new Panel(title, description, kind, unit, width, scale, more);
  }

  private static String withSite(String expression) {
    return "label_replace(label_replace("
        + expression
        + ", \"site\", \"$1\", \"cluster\", \"(.*)\"), \"site\", \"$1\", \"service\","
        + " \"(.+?)(-metrics)?\")";
  }

  Panel wide(int columns) {
    return new Panel(title, description, kind, unit, columns, scale, queries);
  }

  Panel scaled(Scale colours) {
    return new Panel(title, description, kind, unit, width, colours, queries);
  }
}
