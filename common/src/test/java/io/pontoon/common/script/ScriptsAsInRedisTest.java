package io.pontoon.common.script;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.testing.RedisProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same scripts here and in {@code redis-server}, and the replies compared byte for byte. The
 * commands of our runs are carried out by that server, too.
 */
@Tag("integration")
class ScriptsAsInRedisTest {
  private static final String PRELUDE = String.join("\n", Scripts.lines("prelude.lua"));
  private static final int DIFFERENCES_MAX = 25;

  private static RedisOracle redis;

  /** Whether the server has the security fixes for Lua that Debian has added to Redis 7.0. */
  private static boolean isHardened;

  private final List<String> differences = new ArrayList<>();

  @BeforeAll
  static void startRedis() throws IOException {
    RedisProcess.reasonToSkip(RedisProcess.INSTALLED, "7.0", "7.2").ifPresent(Assumptions::abort);
    redis = new RedisOracle();
    isHardened =
        redis.call("eval", "getmetatable('').a=1 getmetatable('').a=nil", "0").startsWith("-");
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
  void chosenScripts() {
    for (String source : Scripts.lines("scripts.txt")) {
      compareScript(source, false, 1);
      compareScript(source, true, Scripts.STEPS);
    }
  }

  @Test
  void chosenLibraries() {
    for (String text : Scripts.lines("libraries.txt")) {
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

  /** {@code -Dscripts.count=500000} compares more, {@code -Dscripts.seed=n} others. */
  @Test
  void randomScripts() {
    RandomScripts scripts = new RandomScripts();
    long first = Long.getLong("scripts.seed", 0);
    long end = first + Long.getLong("scripts.count", 2000);
    for (long seed = first; seed < end && differences.size() < DIFFERENCES_MAX; seed++) {
      compareScript(
          PRELUDE + "-- seed " + seed + "\n" + scripts.script(seed), seed % 2 == 0, 1 + seed % 97);
      if (seed % 100 == 0) {
        redis.call("script", "flush");
      }
    }
  }

  private void compareScript(String source, boolean resp3, long slice) {
    String actual = ours(() -> Scripts.start(source), resp3, slice);
    // Redis has no limits, and would take the machine with it.
    assertFalse(actual.startsWith("out of "), source);
    compare(source, theirs("eval", source, resp3), actual);
  }

  private static String theirs(String command, String script, boolean resp3) {
    redis.queue("flushdb", "async");
    List<String> words = new ArrayList<>(List.of(command, script, "" + Scripts.KEYS.size()));
    words.addAll(Scripts.KEYS);
    words.addAll(Scripts.ARGV);
    return redis.call(resp3, words);
  }

  private static String ours(Supplier<ScriptRun> start, boolean resp3, long slice) {
    redis.queue("flushdb", "async");
    try {
      return Scripts.finish(
          start.get(), slice, resp3, run -> redis.call(run.resp3(), Scripts.command(run)));
    } catch (ScriptException e) {
      return "-" + e.getMessage().replace('\n', ' ').replace('\r', ' ') + "\r\n";
    }
  }

  private void compare(String source, String expected, String actual) {
    int at = Arrays.mismatch(expected.toCharArray(), actual.toCharArray());
    if (at >= 0 && (isHardened || !isChangedByHardening(source, expected))) {
      differences.add(
          "%s%n  Redis: %s%n  here:  %s"
              .formatted(
                  source.replace(PRELUDE, "").replace('\n', '¶'),
                  around(at, expected),
                  around(at, actual)));
    }
  }

  private static boolean isChangedByHardening(String source, String expected) {
    return expected.contains("nesting of [[...]] is deprecated")
        || source.startsWith("getmetatable('').")
        || source.contains("setfenv");
  }

  private static String around(int at, String reply) {
    return reply
        .substring(Math.max(0, at - 70), Math.min(reply.length(), at + 90))
        .replaceAll("\r?\n", " ");
  }
}
