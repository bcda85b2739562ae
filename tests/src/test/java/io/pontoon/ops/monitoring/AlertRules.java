package io.pontoon.ops.monitoring;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** The alerts as a file of rules for Prometheus. */
public final class AlertRules {
  private static final int LINE = 1 << 16;

  private AlertRules() {}

  /**
   * The file's text.
   *
   * @param speed 1, or by how much every duration is shortened, for tests
   */
  public static String yaml(int speed) {
    List<Map<String, Object>> rules = new ArrayList<>();
    for (Alert alert : Alerts.all(speed)) {
      Map<String, Object> rule = new LinkedHashMap<>();
      rule.put("alert", alert.fullName());
      rule.put("expr", alert.condition().expression());
      if (!alert.lasting().isZero()) {
        rule.put("for", PromQl.time(alert.lasting()));
      }
      rule.put("labels", Map.of("severity", alert.severity().word()));
      Map<String, Object> annotations = new LinkedHashMap<>();
      annotations.put("summary", alert.summary());
      annotations.put("runbook_url", Runbooks.url(alert.name()));
      annotations.put("runbook", alert.runbook());
      rule.put("annotations", annotations);
      rules.add(rule);
    }
    Map<String, Object> group = new LinkedHashMap<>();
    group.put("name", "pontoon");
    group.put("rules", rules);
    DumpSettings block =
        DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).setWidth(LINE).build();
    return "# Generated; see ops/docs/monitoring.md.\n"
        + new Dump(block).dumpToString(Map.of("groups", List.of(group)));
  }

  /** What the rules compare with numbers: each has an answer in a healthy cluster. */
  public static List<String> values(int speed) {
    return Alerts.all(speed).stream()
        .flatMap(alert -> alert.condition().values().stream())
        .distinct()
        .toList();
  }

  /** The runbook of each alert, seen from the repository's root. */
  public static List<String> runbooks() {
    return Alerts.all(1).stream().map(Alert::runbook).distinct().toList();
  }
}
