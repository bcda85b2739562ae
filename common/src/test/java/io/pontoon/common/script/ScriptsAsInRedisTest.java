package io.pontoon.common.script;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same scripts here and in {@code redis-server}, and the replies compared byte for byte. The
 * commands of our runs are carried out by that server, too.
 */
class ScriptsAsInRedisTest {
  private static RedisOracle redis;
  private final List<String> differences = new ArrayList<>();

  @BeforeAll
  static void startRedis(@TempDir Path directory) throws IOException {
    assumeTrue(RedisOracle.isInstalled(), "redis-server is not installed");
    redis = new RedisOracle(directory);
  }

  @AfterAll
  static void stopRedis() throws IOException {
    if (redis != null) {
      redis.close();
    }
  }

  @AfterEach
  void nothingDiffered() {
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
  }

  @Test
  void chosenScripts() throws IOException {
    for (String source : cases("scripts.txt")) {
      compareScript(source, false, 1);
      compareScript(source, true, Scripts.STEPS);
    }
  }

  @Test
  void chosenLibraries() throws IOException {
    for (String text : cases("libraries.txt")) {
      String source = text.startsWith("#") ? text : "#!lua name=lib\n" + text;
      redis.call("function", "flush");
      String loaded = redis.call("function", "load", source);
      String expected = loaded.startsWith("-") ? loaded : theirs("fcall", "f", false);
      compare(
          source,
          expected,
          ours(() -> Scripts.start(Script.library(Scripts.bytes(source)), "f"), false, 1));
    }
  }

  private static List<String> cases(String file) throws IOException {
    try (InputStream in = ScriptsAsInRedisTest.class.getResourceAsStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("-- "))
          .map(line -> line.replace('¶', '\n'))
          .toList();
    }
  }

  private void compareScript(String source, boolean resp3, long slice) {
    compare(source, theirs("eval", source, resp3), ours(() -> Scripts.start(source), resp3, slice));
  }

  private static String theirs(String command, String script, boolean resp3) {
    redis.call("flushdb");
    List<String> words = new ArrayList<>(List.of(command, script, "" + Scripts.KEYS.size()));
    words.addAll(Scripts.KEYS);
    words.addAll(Scripts.ARGV);
    return redis.call(resp3, words);
  }

  private static String ours(Supplier<ScriptRun> start, boolean resp3, long slice) {
    redis.call("flushdb");
    try {
      return Scripts.finish(
          start.get(), slice, resp3, run -> redis.call(run.resp3(), Scripts.command(run)));
    } catch (ScriptException e) {
      return "-" + e.getMessage().replace('\n', ' ').replace('\r', ' ') + "\r\n";
    }
  }

  private void compare(String source, String expected, String actual) {
    if (!expected.equals(actual)) {
      differences.add(
          source
              + "\n  Redis: "
              + expected.replace("\r\n", " ")
              + "\n  here:  "
              + actual.replace("\r\n", " "));
    }
  }
}
