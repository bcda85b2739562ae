package io.pontoon.tests.monitoring;

import io.pontoon.tests.harness.Prometheus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * A dashboard's file, drawn with what a Prometheus answers, about as Grafana lays it out. It is for
 * people who want to see the panels where no Grafana is at hand; it does not show what Grafana
 * itself would make of the file.
 */
final class DashboardPicture {
  private static final int COLUMN = 60;
  private static final int ROW = 32;
  private static final int GAP = 8;
  private static final int HEADER = 44;
  private static final int LINE = 14;
  private static final int AXIS = 62;

  /** More series than that are counted in the legend, and not named. */
  private static final int NAMED = 8;

  private static final List<String> COLOURS =
      List.of(
          "#73bf69", "#f2cc0c", "#5794f2", "#ff780a", "#f2495c", "#b877d9", "#8ab8ff", "#ffb357",
          "#96d98d", "#ca95e5");

  private final Prometheus prometheus;
  private final Duration back;
  private final StringBuilder svg = new StringBuilder();

  /** One line of a graph, or one row of a table. */
  private record Series(String name, Map<?, ?> labels, List<double[]> points) {
    double last() {
      return points.getLast()[1];
    }
  }

  private DashboardPicture(Prometheus prometheus, Duration back) {
    this.prometheus = prometheus;
    this.back = back;
  }

  /**
   * The picture as SVG.
   *
   * @param json the dashboard's file
   * @param back how far into the past graphs reach
   */
  static String draw(String json, Prometheus prometheus, Duration back) {
    // JSON is YAML.
    Map<?, ?> dashboard = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(json);
    return new DashboardPicture(prometheus, back).draw(dashboard);
  }

  private String draw(Map<?, ?> dashboard) {
    List<Map<?, ?>> panels = maps(dashboard.get("panels"));
    int height =
        panels.stream()
            .mapToInt(panel -> place(panel, "y") + place(panel, "h"))
            .max()
            .orElseThrow();
    svg.append(
        String.format(
            "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d'"
                + " font-family='sans-serif' font-size='11'>"
                + "<rect width='100%%' height='100%%' fill='#111217'/>",
            24 * COLUMN + GAP, height * ROW + HEADER + GAP));
    text(GAP, 20, "#ffffff", dashboard.get("title") + ": " + dashboard.get("description"));
    for (Map<?, ?> panel : panels) {
      panel(panel);
    }
    return svg.append("</svg>\n").toString();
  }

  private static int place(Map<?, ?> panel, String side) {
    return (Integer) ((Map<?, ?>) panel.get("gridPos")).get(side);
  }

  private void panel(Map<?, ?> panel) {
    int x = place(panel, "x") * COLUMN + GAP;
    int y = place(panel, "y") * ROW + HEADER;
    int width = place(panel, "w") * COLUMN - GAP;
    int height = place(panel, "h") * ROW - GAP;
    svg.append(
        String.format(
            "<rect x='%d' y='%d' width='%d' height='%d' fill='#181b1f' stroke='#2c3235'/>",
            x, y, width, height));
    text(x + GAP, y + 16, "#d8d9da", String.valueOf(panel.get("title")));
    Map<?, ?> defaults = (Map<?, ?>) ((Map<?, ?>) panel.get("fieldConfig")).get("defaults");
    String unit = String.valueOf(defaults.get("unit"));
    List<Series> all = answers(panel);
    if (all.isEmpty()) {
      text(x + width / 2 - 20, y + height / 2, "#8e8e8e", "No data");
      return;
    }
    switch (String.valueOf(panel.get("type"))) {
      case "stat" -> numbers(all, unit, x, y);
      case "table" -> table(all, unit, x, y, height);
      default -> graph(all, unit, defaults.get("min") != null, new int[] {x, y, width, height});
    }
  }

  private List<Series> answers(Map<?, ?> panel) {
    List<Series> all = new ArrayList<>();
    for (Map<?, ?> target : maps(panel.get("targets"))) {
      String query =
          String.valueOf(target.get("expr"))
              .replace("$__rate_interval", "15s")
              .replaceAll("\\$(namespace|cluster|node)\\b", ".*");
      String legend = String.valueOf(target.get("legendFormat"));
      for (Map<?, ?> series : prometheus.range(query, back)) {
        Map<?, ?> labels = (Map<?, ?>) series.get("metric");
        List<double[]> points = new ArrayList<>();
        for (Object point : (List<?>) series.get("values")) {
          List<?> pair = (List<?>) point;
          double value = Double.parseDouble(String.valueOf(pair.get(1)));
          if (Double.isFinite(value)) {
            points.add(new double[] {((Number) pair.get(0)).doubleValue(), value});
          }
        }
        if (!points.isEmpty()) {
          all.add(new Series(named(legend, labels), labels, points));
        }
      }
    }
    return all;
  }

  private static String named(String legend, Map<?, ?> labels) {
    String name = legend;
    for (Map.Entry<?, ?> label : labels.entrySet()) {
      name = name.replace("{{" + label.getKey() + "}}", String.valueOf(label.getValue()));
    }
    return name.replaceAll("\\{\\{\\w+}}", "");
  }

  private void numbers(List<Series> all, String unit, int x, int y) {
    svg.append("<g font-size='32'>");
    String values =
        all.stream().map(one -> value(one.last(), unit)).collect(Collectors.joining(" "));
    text(x + 24, y + 72, "#73bf69", values);
    svg.append("</g>");
  }

  private void table(List<Series> all, String unit, int x, int y, int height) {
    int line = y + 34;
    text(
        x + GAP,
        line,
        "#6e9fff",
        String.join("  ", all.getFirst().labels().keySet().stream().map(String::valueOf).toList())
            + "  Value");
    for (Series row : all) {
      line += LINE;
      if (line > y + height - LINE) {
        text(x + GAP, line, "#8e8e8e", "… " + all.size() + " rows");
        return;
      }
      String labels =
          row.labels().values().stream().map(String::valueOf).collect(Collectors.joining("  "));
      text(x + GAP, line, "#d8d9da", labels + "  " + value(row.last(), unit));
    }
  }

  /** {@code box}: x, y, width and height. */
  private void graph(List<Series> all, String unit, boolean fromZero, int[] box) {
    int lines = (Math.min(all.size(), NAMED) + 1) / 2 + (all.size() > NAMED ? 1 : 0);
    int left = box[0] + AXIS;
    int top = box[1] + 28;
    int width = box[2] - AXIS - GAP;
    int height = box[3] - 44 - lines * LINE;
    double least = fromZero ? 0 : least(all);
    double most = Math.max(least + 1e-9, most(all));
    double end = all.stream().mapToDouble(one -> one.points().getLast()[0]).max().orElseThrow();
    for (int i = 0; i <= 4; i++) {
      int at = top + height - height * i / 4;
      svg.append(String.format("<path d='M%d %dh%d' stroke='#2c3235'/>", left, at, width));
      text(box[0] + 4, at + 4, "#8e8e8e", value(least + (most - least) * i / 4, unit));
    }
    for (int i = 0; i < all.size(); i++) {
      Series series = all.get(i);
      String colour = COLOURS.get(i % COLOURS.size());
      String path =
          series.points().stream()
              .map(point ->
                  String.format(
                      Locale.ROOT,
                      "%.1f,%.1f",
                      left + width * (1 - (end - point[0]) / back.toSeconds()),
                      top + height * (1 - (point[1] - least) / (most - least))))
              .collect(Collectors.joining(" "));
      svg.append("<polyline fill='none' stroke='" + colour + "' points='" + path + "'/>");
      if (i < NAMED) {
        text(
            box[0] + GAP + i % 2 * (box[2] / 2),
            top + height + 18 + i / 2 * LINE,
            colour,
            series.name() + "  " + value(series.last(), unit));
      }
    }
    if (all.size() > NAMED) {
      text(box[0] + GAP, box[1] + box[3] - 5, "#8e8e8e", "… " + all.size() + " series");
    }
  }

  private static double least(List<Series> all) {
    return all.stream()
        .flatMap(one -> one.points().stream())
        .mapToDouble(point -> point[1])
        .min()
        .orElseThrow();
  }

  private static double most(List<Series> all) {
    return all.stream()
        .flatMap(one -> one.points().stream())
        .mapToDouble(point -> point[1])
        .max()
        .orElseThrow();
  }

  /** A number as Grafana shows it in this unit. */
  private static String value(double value, String unit) {
    return switch (unit) {
      case "s" ->
          value != 0 && Math.abs(value) < 1e-3
              ? number(value * 1e6) + " µs"
              : Math.abs(value) < 1 ? number(value * 1e3) + " ms" : number(value) + " s";
      case "bytes" -> scaled(value, 1024, "B", "KiB", "MiB", "GiB", "TiB");
      case "Bps" -> scaled(value, 1000, "B/s", "kB/s", "MB/s", "GB/s");
      case "ops" -> scaled(value, 1000, "ops/s", "K ops/s", "M ops/s");
      case "percentunit" -> number(value * 100) + "%";
      case "ppm" -> number(value) + " ppm";
      case "dateTimeFromNow" ->
          number((System.currentTimeMillis() - value) / 60_000) + " minutes ago";
      default -> scaled(value, 1000, "", "K", "Mil", "Bil");
    };
  }

  private static String scaled(double value, int step, String... names) {
    double rest = value;
    int at = 0;
    while (Math.abs(rest) >= step && at < names.length - 1) {
      rest /= step;
      at++;
    }
    return (number(rest) + " " + names[at]).strip();
  }

  private static String number(double value) {
    String text = String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : "%.1f", value);
    return text.replaceAll("\\.?0+$", "");
  }

  private void text(int x, int y, String colour, String text) {
    String safe = text.replace("&", "&amp;").replace("<", "&lt;");
    svg.append(String.format("<text x='%d' y='%d' fill='%s'>%s</text>%n", x, y, colour, safe));
  }

  @SuppressWarnings("unchecked")
  private static List<Map<?, ?>> maps(Object list) {
    return (List<Map<?, ?>>) list;
  }
}
