package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** redis-py with the types of Redis 8. {@code -Dpython=PATH} selects the interpreter. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
class RedisPyTest {
  @ParameterizedTest(name = "{0}, RESP{1}")
  @CsvSource({
    "modules.py, 2",
    "modules.py, 3",
    "time_series.py, 2",
    "time_series.py, 3",
    "vector_sets.py, 2",
    "vector_sets.py, 3",
    "sketches.py, 2",
    "sketches.py, 3"
  })
  void everyCommand(String script, String protocol, Target target) {
    String python =
        Optional.ofNullable(System.getProperty("python"))
            .orElseGet(() -> Places.provided("redis-py", "python3").toString());
    String isRecent = "import redis; assert redis.VERSION >= (5, 2)";
    assumeTrue(run(python, "-c", isRecent).exit() == 0, "needs redis-py 5.2 or newer");
    Processes.Ended ended = run(python, "src/test/python/" + script, "" + target.port(), protocol);
    assertEquals(0, ended.exit(), ended.text());
  }

  private static Processes.Ended run(String... command) {
    return Processes.run(Await.PATIENCE, Map.of(), new byte[0], List.of(command));
  }
}
