package io.pontoon.tests.model;

import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The random commands of {@link ConformanceTest} in numbers, where they are cheap. */
@Tag("integration")
class BulkConformanceTest {
  private static final int COMMANDS = Integer.getInteger("conformance.commands", 50_000);
  private static final long SEED = Long.getLong("conformance.seed", 9);

  @Test
  void randomCommandsAnswerAlike() {
    try (Target target = new DevServer()) {
      ConformanceTest.answerAlike(2, SEED, COMMANDS / 2, target);
      ConformanceTest.answerAlike(3, SEED + 1, COMMANDS / 2, target);
    }
  }
}
