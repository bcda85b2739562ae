package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * How many commands a router has sent to leaders since its last report. It travels as the words of
 * an {@link AdminRequest}.
 *
 * @param zone the router's zone; empty if the commands speak for no zone
 */
@NullMarked
public record ZoneUsage(String zone, int commands) {
  private static final List<String> REPORT = List.of("LOCALITY", "ZONE");

  public ZoneUsage {
    if (commands < 1) {
      throw new IllegalArgumentException("invalid usage: " + commands + " commands");
    }
  }

  public List<String> toReport() {
    return List.of(REPORT.getFirst(), REPORT.getLast(), zone, Integer.toString(commands));
  }

  /** Whether these are the words of a report. */
  public static boolean isReport(List<String> words) {
    return words.size() == REPORT.size() + 2 && words.subList(0, REPORT.size()).equals(REPORT);
  }

  /**
   * Decodes words for which {@link #isReport} is true.
   *
   * @throws IllegalArgumentException if the count is malformed
   */
  public static ZoneUsage fromReport(List<String> words) {
    return new ZoneUsage(words.get(REPORT.size()), Integer.parseInt(words.getLast()));
  }
}
