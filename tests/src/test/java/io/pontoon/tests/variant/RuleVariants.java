package io.pontoon.tests.variant;

import java.util.List;

/** Mutation variants for changes of the prefix rules. */
final class RuleVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.RulesSimulation";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";

  /** Matches a failure from any history checker, but not an exception in a process. */
  private static final String SEEN = "^(?!broken:)";

  private RuleVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a group serves commands while its keys are copied",
                  NODE + "migration/SlotOwnership.java",
                  "return holds(slot) && !frozenForRules;",
                  "return holds(slot);",
                  20,
                  SEEN)
              .under("none", 4),
          Variant.of(
                  "a group freezes under a lock",
                  NODE + "migration/GroupRules.java",
                  "hasLocks ? State.DRAINING : State.FROZEN",
                  "State.FROZEN",
                  60,
                  SEEN)
              .under("none", 4),
          Variant.of(
                  "the survey misses keys that are written after its scan",
                  NODE + "migration/RuleSurvey.java",
                  "slots.survey((slot, entry) -> note(entry));",
                  "",
                  60,
                  SEEN)
              .under("none", 4),
          Variant.of(
                  "a group's rules are lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "slots.rules().read(loader.part(KeyspaceSnapshot.RULES_PART));",
                  "loader.part(KeyspaceSnapshot.RULES_PART);",
                  30,
                  SEEN)
              .under("snapshot,kill", 4));
}
