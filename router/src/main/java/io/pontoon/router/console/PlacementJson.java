package io.pontoon.router.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import org.jspecify.annotations.NullMarked;

/** What the console shows of {@code REBALANCE STATUS}. */
@NullMarked
final class PlacementJson {
  private PlacementJson() {}

  /**
   * {@code status} has lines of {@code key:value}, and is empty if the controller has not answered.
   */
  static JsonObject of(String status) {
    JsonArray warnings = new JsonArray();
    JsonArray decisions = new JsonArray();
    JsonArray reasons = new JsonArray();
    for (String line : status.lines().toList()) {
      String value = line.substring(line.indexOf(':') + 1);
      if (line.startsWith("decision_")) {
        decisions.add(value);
      } else if (line.startsWith("hot_slots:") && !value.equals("none")) {
        warnings.add("Too hot to balance: " + value);
      } else if (line.startsWith("blocked_reason:") && !value.equals("none")) {
        warnings.add("Blocked: " + value);
      } else if (line.startsWith("groups_reason:") && !value.equals("none")) {
        reasons.add("Groups: " + value);
      } else if (line.startsWith("leaders_reason:") && !value.equals("none")) {
        reasons.add("Leaders: " + value);
      }
    }
    JsonObject placement = new JsonObject();
    placement.add("warnings", warnings);
    placement.add("reasons", reasons);
    placement.add("decisions", decisions);
    return placement;
  }
}
