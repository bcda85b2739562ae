package io.pontoon.ops.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A router's verdict on the cluster, from its reply to {@code INFO health}.
 *
 * @param level empty if the router gives no verdict, as before release 0.7.0
 */
@NullMarked
public record HealthReport(String level, String summary, List<String> problems) {
  public static HealthReport read(List<String> lines) {
    String level = "";
    String summary = "";
    List<String> problems = new ArrayList<>();
    for (String line : lines) {
      String value = line.substring(line.indexOf(':') + 1).strip();
      if (line.startsWith("health:")) {
        level = value;
      } else if (line.startsWith("health_summary:")) {
        summary = value;
      } else if (line.startsWith("health_problem")) {
        problems.add(value);
      }
    }
    return new HealthReport(level, summary, List.copyOf(problems));
  }

  public boolean isDown() {
    return level.equals("down");
  }

  /** The level and the summary, then a line for each problem. */
  public String text() {
    return level + ": " + summary + "\n" + String.join("\n", problems);
  }
}
