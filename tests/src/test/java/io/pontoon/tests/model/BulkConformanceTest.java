package io.pontoon.tests.model;

import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.GroupCounts;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The random commands of {@link ConformanceTest} in numbers, where they are cheap. */
@Tag("integration")
class BulkConformanceTest {
  private static final long SEED = Long.getLong("conformance.seed", TestSeed.FIRST_WORLD + 100);

  /** In every build {@link ConformanceTest} compares as many, on clusters that run anyway. */
  @Tag("long")
  @ParameterizedTest(name = "groups: {0}")
  @MethodSource(GroupCounts.SOURCE)
  void randomCommandsAnswerAlike(int groups) {
    answerAlike(groups, SEED, Integer.getInteger("conformance.commands", 5_000));
  }

  @Tag("long")
  @ParameterizedTest(name = "groups: {0}")
  @MethodSource(GroupCounts.SOURCE)
  void manyRandomCommandsAnswerAlike(int groups) {
    answerAlike(groups, SEED + 100, 50_000);
  }

  private static void answerAlike(int groups, long seed, int commands) {
    try (Target target = new DevServer(groups)) {
      ConformanceTest.answerAlike(2, seed + 2L * groups, commands / 2, target);
      ConformanceTest.answerAlike(3, seed + 2L * groups + 1, commands / 2, target);
    }
  }
}
