package io.pontoon.router.health;

import org.jspecify.annotations.NullMarked;

/**
 * One problem that the cluster has now.
 *
 * @param clause what is wrong and what to do, without a capital or a full stop
 */
@NullMarked
public record Finding(Problem problem, Severity severity, String clause) {
  /** Ordered from the least to the most serious. */
  public enum Severity {
    /** The problem can wait for working hours. */
    WARNING,
    /** The problem needs action now, although the cluster serves. */
    CRITICAL,
    /** Some keys cannot be read or written now, or their replicas differ. */
    OUTAGE;

    /** The severity of the corresponding alert. */
    public String word() {
      return this == WARNING ? "warning" : "critical";
    }
  }

  public String sentence() {
    return Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
  }

  /** One line for a terminal. */
  public String line() {
    return "%s %s: %s See %s"
        .formatted(severity.word(), problem.title(), sentence(), problem.runbook());
  }
}
