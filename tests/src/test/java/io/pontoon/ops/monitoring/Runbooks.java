package io.pontoon.ops.monitoring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The runbooks as a dashboard with one text panel each. Alerts and status panels link there: the
 * text matches the installed version, and opens while the cluster is down.
 */
@NullMarked
final class Runbooks {
  private static final String ID = "pontoon-runbooks";

  /** Grafana's default address; the chart replaces it with {@code metrics.grafanaUrl}. */
  private static final String GRAFANA = "http://localhost:3000";

  private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\(([^)#:]+)\\.md(#[^)]*)?\\)");

  private Runbooks() {}

  static List<String> names() {
    return Alerts.all(1).stream().map(Alert::name).distinct().sorted().toList();
  }

  /**
   * The ID of a runbook's panel. It depends only on the name, so that links survive the addition of
   * runbooks.
   */
  static int panelId(String name) {
    return 1 + Math.floorMod(name.hashCode(), 99_999);
  }

  /**
   * The runbook's URL for alerts. Grafana ignores the path's last segment, which is there for
   * readers.
   */
  static String url(String name) {
    return GRAFANA + "/" + path(name);
  }

  /** The runbook's path for links within Grafana, which resolves it against its own root. */
  static String path(String name) {
    return "d/" + ID + "/" + name + "?viewPanel=" + panelId(name);
  }

  /** A link to the runbook whose panel id is in the label {@code runbook} of the clicked series. */
  static String pathByLabel() {
    return "d/" + ID + "?viewPanel=${__field.labels.runbook}";
  }

  /** Builds the dashboard from the runbooks in the repository at {@code root}. */
  static Dashboard dashboard(Path root) {
    List<Panel> panels =
        names().stream().map(name -> Panel.text(name, markdown(root, name))).toList();
    return new Dashboard(
        ID, "Pontoon / Runbooks", "What should I do about an alert?", panels, List.of());
  }

  private static String markdown(Path root, String name) {
    try {
      String text = Files.readString(root.resolve(Alert.RUNBOOKS + name + ".md"));
      return LINK.matcher(text.substring(text.indexOf('\n')).strip().replace("\n## ", "\n#### "))
          .replaceAll(link -> Matcher.quoteReplacement(link(link.group(1), link.group(2))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Rewrites a link. Other pages of the manual are not in Grafana, so they are named by their path.
   */
  private static String link(String text, String page) {
    return page.contains("/")
        ? text + " (`" + Path.of(Alert.RUNBOOKS, page + ".md").normalize() + "`)"
        : "[" + text + "](" + path(page) + ")";
  }
}
