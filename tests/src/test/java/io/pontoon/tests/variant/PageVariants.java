package io.pontoon.tests.variant;

import java.util.List;

/**
 * Mutation variants for the bugs that made two values share pages. Each has two parts: commands
 * must share a seed, and the search for a free page ID must miss a value.
 */
final class PageVariants {
  static final String SIMULATION = CommandVariants.SIMULATION + "$OfPages";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String PAGES = NODE + "store/Pages.java";
  private static final String EXECUTION = NODE + "command/Execution.java";
  private static final String VALUES = NODE + "command/internal/ValueCommands.java";
  private static final String FETCH_SEED = "on.seed = x.derivedSeed(i);";
  private static final String SHARED_SEED = "on.seed = x.seed;";
  private static final String RESEEDING = "      seed = derivedSeed(id);";

  /**
   * Matches the expected failure messages. The reference store gives each command its own seed, so
   * a variant damages only the cluster.
   */
  private static final String DAMAGE = "^(a damaged store: group|no serial order|stops by itself)";

  private static final int SEEDS = 120;

  private PageVariants() {}

  static final List<Variant> ALL =
      List.of(
          missingTrimmedValues(
              "pipelined scripts draw the same seeds",
              NODE + "replica/machine/BatchExecutor.java",
              "return session == 0 || state.settings.followsVersion10() ? mix(stepped) : stepped;",
              "return stepped;"),
          missingTrimmedValues(
              "the values that one command fetches share a seed", VALUES, FETCH_SEED, SHARED_SEED),
          missingTrimmedValues(
              "commands that resume together share a seed", EXECUTION, RESEEDING, ""),
          Variant.of(
                  "the search for a page ID misses a list that begins with page 1",
                  PAGES,
                  "ids.isUsed(slot, id); attempt++",
                  "ids.isUsed(slot, id) && (find(slot, id, 1) == Keyspace.ABSENT"
                      + " || find(slot, id, 0) != Keyspace.ABSENT || isDetached(slot, id));"
                      + " attempt++",
                  SEEDS,
                  DAMAGE)
              .andIn(EXECUTION, RESEEDING, "")
              .andIn(VALUES, FETCH_SEED, SHARED_SEED)
              .under("none", 5));

  /**
   * Builds a variant with two bugs: the given replacement, and the search for a free page ID as it
   * was before cluster version 10. That search overlooked values that had lost their first pages.
   */
  private static Variant missingTrimmedValues(
      String name, String source, String find, String replace) {
    return Variant.of(name, source, find, replace, SEEDS, DAMAGE)
        .andIn(PAGES, "if (!uniqueIds) {", "if (slot >= 0) {")
        .under("none", 5);
  }
}
