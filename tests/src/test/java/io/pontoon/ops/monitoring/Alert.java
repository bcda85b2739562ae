package io.pontoon.ops.monitoring;

import java.time.Duration;

/**
 * One alert rule.
 *
 * @param name without the prefix that all have; its runbook is called so too
 * @param lasting how long the condition must hold without a break
 * @param summary one sentence for whoever is woken; may contain Prometheus's templates
 */
record Alert(
    String name, Severity severity, Condition condition, Duration lasting, String summary) {
  /** Where the runbooks are, seen from the repository's root. */
  static final String RUNBOOKS = "ops/docs/runbooks/";

  private static final String PREFIX = "Pontoon";

  /** Alertmanager's usual words. */
  enum Severity {
    /** Somebody is woken: clients notice, or will soon. */
    CRITICAL,
    /** To be looked at in working hours. */
    WARNING;

    String word() {
      return name().toLowerCase(java.util.Locale.ROOT);
    }
  }

  String fullName() {
    return PREFIX + name;
  }

  String runbook() {
    return RUNBOOKS + name + ".md";
  }
}
