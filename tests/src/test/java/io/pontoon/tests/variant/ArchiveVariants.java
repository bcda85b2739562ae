package io.pontoon.tests.variant;

import java.util.List;

/** Mutation variants for the cuts of an archive and for restores. */
final class ArchiveVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.ArchiveSimulation";

  private static final String HOLD = "node/src/main/java/io/pontoon/node/replica/CutHold.java";
  private static final String RESTORE =
      "ops/src/main/java/io/pontoon/ops/archive/restore/Restore.java";
  private static final String RECORDER =
      "ops/src/main/java/io/pontoon/ops/mirror/follow/GroupRecorder.java";
  private static final String MIRROR_DIFFERS = "^a mirror differs";
  private static final String NO_INSTANT = "^a restore of no instant";

  private ArchiveVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a leader goes on proposing during its hold",
                  HOLD,
                  "return stopsWrites && phase == Phase.HELD;",
                  "return false;",
                  20,
                  NO_INSTANT)
              .under("none", 2),
          Variant.of(
                  "a hold does not wait for reserved runs",
                  HOLD,
                  "!(stopsWrites && replica.runs().hasUnproposed())",
                  "true",
                  20,
                  NO_INSTANT + ".*breaks a pipeline")
              .under("none", 2),
          Variant.of(
                  "a leader confirms a cut without proving its term",
                  HOLD,
                  "phase = Phase.CONFIRMING;",
                  "phase = Phase.CONFIRMED;",
                  40,
                  NO_INSTANT)
              .under("none", 5),
          Variant.of(
                  "a restore to a time stops at the base",
                  RESTORE,
                  "if (next.time() > time) {",
                  "if (time != LATEST) {",
                  10,
                  NO_INSTANT + ".*it lacks")
              .under("none", 2),
          Variant.of(
                  "a mirror keeps an undone call",
                  RECORDER,
                  "if (isKept) {",
                  "if (isKept || !spansEntries) {",
                  5,
                  MIRROR_DIFFERS + "|" + NO_INSTANT + ": the mirror")
              .under("none", 2),
          Variant.of(
                  "a mirror sends a part twice",
                  RECORDER,
                  "} else if (!isRepeat) {",
                  "} else {",
                  5,
                  MIRROR_DIFFERS)
              .under("none", 2));
}
