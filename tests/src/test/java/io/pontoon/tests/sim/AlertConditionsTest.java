package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.health.Problem;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every alert is covered by {@link VerdictTest} and by the health verdict. */
final class AlertConditionsTest {
  private static final Pattern RULE =
      Pattern.compile("alert: Pontoon(\\w+)\\n +expr: (.*)\\n(?:.*\\n){1,2}? +severity: (\\w+)");

  /**
   * The alert that {@code HealthToolsTest} provokes with real processes, because only a node can
   * report it.
   */
  private static final String NO_ROUTER = "RoutersDown critical";

  private static final Path ROOT = Places.launcher().getParent().getParent();

  @Test
  void everyAlertHasARowAndAProblem() throws IOException {
    String rules = Files.readString(ROOT.resolve("ops/prometheus/alerts.yaml"));
    assertEquals(rules.split("- alert:", -1).length - 1, RULE.matcher(rules).results().count());
    Set<String> alerts = new TreeSet<>();
    RULE.matcher(rules)
        .results()
        // Only Kubernetes knows the state of its Jobs and Deployments.
        .filter(rule -> !rule.group(2).contains("kube_"))
        // Nodes and routers know nothing of mirrors.
        .filter(rule -> !rule.group(2).contains("pontoon_mirror_"))
        .forEach(rule -> alerts.add(rule.group(1) + " " + rule.group(3)));
    Set<String> rows = new TreeSet<>(Set.of(NO_ROUTER));
    AlertConditions.ROWS.forEach(row -> rows.add(row.alert()));
    assertEquals(alerts, rows);
    assertEquals(
        alerts.stream().map(alert -> alert.split(" ", 2)[0]).distinct().toList(),
        Arrays.stream(Problem.values()).map(Problem::title).sorted().toList());
    for (Problem problem : Problem.values()) {
      assertTrue(Files.exists(ROOT.resolve(problem.runbook())), problem.runbook());
    }
  }
}
