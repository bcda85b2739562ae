package io.pontoon.tests.variant;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutation variants that make it visible which values are cold, or that leave files behind. */
@NullMarked
final class TierVariants {
  static final String SCENARIOS = "io.pontoon.tests.sim.tier.TierScenarios";

  private static final String STORE = "node/src/main/java/io/pontoon/node/store/";
  private static final String TIERING = STORE + "Tiering.java";
  private static final String VALUES = STORE + "cold/ColdValues.java";

  static final List<Variant> IN_WORLDS =
      List.of(
          Variant.of(
                  "a cold file is deleted while it has a few values",
                  VALUES,
                  "file.liveBytes == 0 && file.heldStubs == 0",
                  "8 * file.liveBytes < file.writtenBytes && file.heldStubs == 0",
                  20,
                  "a stub without its file|a damaged store|is damaged")
              .under("tiering", 5),
          Variant.of(
                  "a flush leaves the cold files",
                  TIERING,
                  "if (deletesFiles) {",
                  "if (!deletesFiles) {",
                  20,
                  "stale cold files")
              .under("tiering", 5));

  static final List<Variant> IN_SCENARIOS =
      List.of(
          Variant.of(
                  "a cold file is deleted while an undo journal needs it",
                  STORE + "cold/HeldFiles.java",
                  "if (files.add(file)) {",
                  "if (files.contains(file)) {",
                  3,
                  "a stub without its file|is damaged")
              .under("killed-script", 0),
          Variant.of(
                  "loading a cold value spends replicated steps",
                  VALUES,
                  "effort.report(STEPS_OF_LOAD);",
                  "effort.spend(STEPS_OF_LOAD + length);",
                  3,
                  "states differ")
              .under("pipeline", 0),
          Variant.of(
                  "a cold value's hash is not checked",
                  VALUES,
                  "Digest.contentHash(stub, address) != Stub.hash(body)",
                  "length < 0",
                  3,
                  "a wrong value")
              .under("rot", 0));

  private TierVariants() {}
}
