package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The modes of redis-cli that go through all keys, and redis-benchmark. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class RedisToolsTest {
  private static final int KEYS_A_TYPE = 10;

  /** Each adds an element to a key that is named after its type. */
  private static final List<String> ADDITIONS =
      List.of(
          "APPEND string:%d %d",
          "HSET hash:%d f%d v",
          "RPUSH list:%d e%d",
          "SADD set:%d m%d",
          "ZADD zset:%d 1 m%d",
          "XADD stream:%d * f %d");

  @Test
  void whatIsPipedInIsScannedAndMeasured(Target target) {
    StringBuilder commands = new StringBuilder();
    Set<String> keys = new HashSet<>();
    for (String addition : ADDITIONS) {
      for (int i = 0; i < 100; i++) {
        String command = addition.formatted(i < KEYS_A_TYPE ? i : 7, i);
        commands.append(command).append("\r\n");
        keys.add(command.split(" ")[1]);
      }
    }
    String piped = run(target, commands.toString(), "redis-cli", "--pipe");
    assertTrue(piped.contains("errors: 0, replies: 600"), piped);
    assertEquals(keys, Set.of(run(target, "", "redis-cli", "--scan").split("\n")));
    for (String mode : List.of("--bigkeys", "--memkeys")) {
      String report = run(target, "", "redis-cli", mode);
      assertTrue(report.contains("Sampled " + keys.size() + " keys"), report);
      long biggest = report.lines().filter(line -> line.matches("Biggest .*:7\\W+ has .*")).count();
      assertEquals(ADDITIONS.size(), biggest, report);
    }
  }

  /** It ends with 1 at the first error, and warns when it cannot read the server's settings. */
  @Test
  void theBenchmarkRunsItsDefaultList(Target target) {
    String report = run(target, "", "redis-benchmark", "-n", "100", "--csv");
    assertTrue(report.contains("PING_INLINE") && report.contains("MSET"), report);
    assertFalse(report.contains("WARN"), report);
  }

  private static String run(Target target, String input, String tool, String... arguments) {
    List<String> command = new ArrayList<>(List.of(Places.tool(tool), "-p", "" + target.port()));
    command.addAll(List.of(arguments));
    Processes.Ended ended =
        Processes.run(Await.PATIENCE, Map.of(), input.getBytes(StandardCharsets.UTF_8), command);
    assertEquals(0, ended.exit(), ended.text());
    return ended.text();
  }
}
