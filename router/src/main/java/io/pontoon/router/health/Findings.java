package io.pontoon.router.health;

import io.pontoon.router.health.Finding.Severity;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Collects the findings of one diagnosis, and keeps the first most serious one of each problem. */
@NullMarked
final class Findings {
  private final Map<Problem, Finding> worst = new EnumMap<>(Problem.class);

  void add(Problem problem, Severity severity, String clause) {
    worst.merge(
        problem,
        new Finding(problem, severity, clause),
        (known, next) -> next.severity().compareTo(known.severity()) > 0 ? next : known);
  }

  /**
   * Adds a finding unless {@code affected} is empty. That list replaces {@code {}} in the clause.
   */
  void add(Problem problem, Severity severity, List<?> affected, String clause) {
    if (!affected.isEmpty()) {
      add(problem, severity, clause.replace("{}", Phrases.list(affected)));
    }
  }

  boolean has(Problem problem) {
    return worst.containsKey(problem);
  }

  List<Finding> sorted() {
    return worst.values().stream()
        .sorted(Comparator.comparing(Finding::severity).reversed())
        .toList();
  }
}
