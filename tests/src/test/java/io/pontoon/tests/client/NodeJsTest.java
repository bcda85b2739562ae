package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The two common clients of Node.js over each data type. Fetches them with npm. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
class NodeJsTest {
  private static final Path SOURCES = Path.of("src/test/js");

  @TempDir private static Path dir;

  @BeforeAll
  static void install() throws IOException {
    for (String file :
        List.of(
            "package.json",
            "node-redis.mjs",
            "modules.mjs",
            "time-series.mjs",
            "vector-sets.mjs",
            "sketches.mjs",
            "ioredis.mjs")) {
      Files.copy(SOURCES.resolve(file), dir.resolve(file));
    }
    run(
        Places.tool("npm"),
        "install",
        "--ignore-scripts",
        "--no-audit",
        "--prefix",
        dir.toString());
  }

  @ParameterizedTest(name = "{0}, RESP{1}")
  @CsvSource({
    "node-redis.mjs, 2",
    "node-redis.mjs, 3",
    "modules.mjs, 2",
    "modules.mjs, 3",
    "sketches.mjs, 2",
    "sketches.mjs, 3",
    "time-series.mjs, 2",
    "time-series.mjs, 3",
    "vector-sets.mjs, 2",
    "vector-sets.mjs, 3",
    "ioredis.mjs, 2"
  })
  void eachType(String script, String protocol, Target target) {
    run(Places.tool("node"), dir.resolve(script).toString(), "" + target.port(), protocol);
  }

  private static void run(String... command) {
    Processes.Ended ended = Processes.run(Await.PATIENCE, Map.of(), new byte[0], List.of(command));
    assertEquals(0, ended.exit(), ended.text());
  }
}
