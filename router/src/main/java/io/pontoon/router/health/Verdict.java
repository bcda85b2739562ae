package io.pontoon.router.health;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The cluster's health, as {@link Diagnosis} has judged it.
 *
 * @param summary one sentence: the most serious finding, or how many nodes may fail
 * @param findings at most one for each problem, the most serious first
 * @param lastBackup Unix seconds of the newest known backup; 0 if none is known
 */
@NullMarked
public record Verdict(String summary, List<Finding> findings, long lastBackup) {
  /** The overall state of the cluster. */
  public enum Level {
    OK(0),
    DEGRADED(1),
    DOWN(2);

    private final int number;

    Level(int number) {
      this.number = number;
    }

    /** The value in metrics. */
    public int number() {
      return number;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Verdict {
    findings = List.copyOf(findings);
  }

  public Level level() {
    if (findings.isEmpty()) {
      return Level.OK;
    }
    return findings.getFirst().severity() == Finding.Severity.OUTAGE ? Level.DOWN : Level.DEGRADED;
  }

  public Optional<Finding> find(Problem problem) {
    return findings.stream().filter(finding -> finding.problem() == problem).findAny();
  }

  /** The level and a line for each finding, as the doctors print them; empty if all is well. */
  public String report() {
    return findings.isEmpty()
        ? ""
        : findings.stream()
            .map(Finding::line)
            .collect(Collectors.joining("\n", "The cluster is " + level().word() + ".\n", "\n"));
  }
}
