package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestSeed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The same scripts to a real redis-server and through a router: the same bytes come back, whether a
 * group runs them or the router plans them. {@code -Dconformance.scripts} says how many are drawn.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ScriptConformanceTest {
  private static final int SCRIPTS = Integer.getInteger("conformance.scripts", 300);

  /** Their replies are sorted for scripts, or show scores, which Redis 7.0 writes otherwise. */
  private static final String LEFT_OUT =
      "(?i)SORT.*|COMMAND|CLIENT|CONFIG|DEBUG|HELLO|XREAD.*|B[LRZ].*";

  private final RedisServer server = new RedisServer();
  private final RespConnection redis = server.connect();
  private RespConnection ours;

  @BeforeEach
  void connect(Target target) {
    ours = target.connect();
  }

  @AfterEach
  void close() {
    ours.close();
    redis.close();
    server.close();
  }

  private void assertAlike(String... command) {
    redis.send(command);
    ours.send(command);
    String expected = new String(redis.readRaw(), StandardCharsets.ISO_8859_1);
    String actual = new String(ours.readRaw(), StandardCharsets.ISO_8859_1);
    if (!KnownDifferences.allow(List.of("EXEC"), expected, actual)) {
      assertEquals(expected, actual, String.join(" ", command));
    }
  }

  @Test
  void randomCallsAnswerAlike() {
    CommandStream stream = new CommandStream(TestSeed.VALUE);
    Random random = new Random(TestSeed.VALUE);
    for (int i = 0; i < SCRIPTS; i++) {
      StringBuilder source = new StringBuilder("local r = {}");
      List<String> words =
          new ArrayList<>(random.nextBoolean() ? List.of("0") : List.of("1", "{near}"));
      int first = words.size();
      for (int calls = random.nextInt(1, 9); calls > 0; calls--) {
        List<String> command =
            Stream.generate(stream::next)
                .filter(
                    each -> KnownDifferences.isExact(each) && !each.getFirst().matches(LEFT_OUT))
                .findFirst()
                .orElseThrow();
        int from = words.size() - first + 1;
        words.addAll(command);
        source
            .append(random.nextInt(4) == 0 ? "\n" : "\nr[#r + 1] = ")
            .append(random.nextInt(8) == 0 ? "redis.call" : "redis.pcall")
            .append("(unpack(ARGV, %d, %d))".formatted(from, words.size() - first));
      }
      words.addAll(0, List.of("EVAL", source + "\nreturn r"));
      assertAlike(words.toArray(String[]::new));
    }
  }

  @ParameterizedTest(name = "RESP{0}")
  @ValueSource(strings = {"2", "3"})
  void commandsAnswerAlike(String protocol) {
    redis.call("HELLO", protocol);
    ours.call("HELLO", protocol);
    COMMANDS.lines().forEach(line -> assertAlike(line.replace("¶", "\n").split(" \\| ")));
  }

  @Test
  void eachRestoresTheLibrariesThatTheOtherHasDumped() {
    assertAlike(
        "FUNCTION",
        "LOAD",
        "#!lua name=a\nredis.register_function('f', function() return '"
            + "a".repeat(200)
            + "' end)");
    String payload = redis.call("FUNCTION", "DUMP").text();
    assertAlike("FUNCTION", "RESTORE", payload);
    assertAlike("FUNCTION", "RESTORE", payload, "REPLACE");
    assertAlike("FUNCTION", "RESTORE", ours.call("FUNCTION", "DUMP").text(), "FLUSH");
    assertAlike("FCALL", "f", "0");
    assertAlike("FUNCTION", "FLUSH");
  }

  /** A bar stands between words, and ¶ for a line's end. */
  private static final String COMMANDS =
      """
      SCRIPT | FLUSH
      SCRIPT | FLUSH | now
      SCRIPT | KILL
      SCRIPT | DEBUG | no
      SCRIPT | DEBUG | maybe
      SCRIPT | LOAD | return (
      EVALSHA | e0e1f9fabfc9d4800c877a703b823ac0578ff8db | 0
      EVALSHA | short | x
      EVAL | return 1 | 0
      EVALSHA | E0E1F9FABFC9D4800C877A703B823AC0578FF8DB | 0
      SCRIPT | EXISTS | e0e1f9fabfc9d4800c877a703b823ac0578ff8db | none
      EVAL | return 1 | -1
      EVAL | return 1 | 2 | a
      EVAL | return 1 | 01 | a
      EVAL | return { | 0
      EVAL |  | 1 | a
      EVAL_RO | return redis.call('set', KEYS[1], 1) | 1 | a
      EVAL_RO | return redis.call('publish', 'a', 1) | 0
      EVAL_RO | #!lua¶return 1 | 0
      EVAL | #!lua flags=no-writes¶return redis.call('del', 'a') | 0
      EVAL | return redis.call('mset', 'a', 1, 'b') | 0
      EVAL | return redis.call('blmpop', 0, 3, 'a', 'b', 'c', 'left') | 0
      EVAL | redis.call('dbsize') redis.call('xrange', 'x', 'bad', '+') return 1 | 0
      EVAL | return redis.call('multi') | 0
      EVAL | return redis.call('eval', 'return 1', 0) | 0
      EVAL | return {redis.call('ping'), #redis.call('time'), type(redis.call('info'))} | 0
      EVAL | redis.call('hset', 'h', 'f', 1) redis.setresp(3) return redis.call('hgetall', 'h') | 0
      EVAL | redis.setresp(3) return redis.call('hgetall', KEYS[1]) | 1 | h
      EVAL | redis.call('rpush', 'l', 1, 2) redis.call('mset', 'w1', 9, 'w2', 3) | 0
      EVAL | return redis.call('sort', KEYS[1], 'by', 'w*', 'get', 'w*') | 1 | l
      EVAL | return {redis.call('msetnx', 'x', 1, 'w1', 1, 'y', 1), redis.call('dbsize')} | 0
      EVAL | redis.call('sadd', 's', 9, 10, 8) return redis.call('sort', 's', 'by', '_') | 0
      COMMAND | GETKEYS | EVAL | return 1 | 0
      SELECT | 3
      EVAL | redis.call('set', KEYS[1], 3) return KEYS[1] | 1 | a
      EVAL | redis.call('move', 'a', 4) redis.call('select', 4) return redis.call('get', 'a') | 0
      EVAL | redis.call('swapdb', 3, 4) return redis.call('get', 'a') | 0
      EVAL | redis.call('flushall') redis.call('incr', 'b') return redis.call('keys', '*') | 0
      MULTI
      SCRIPT | LOAD | return 2
      EVALSHA | 7f923f79fe76194c868d7e1d0820de36700eb649 | 0
      INCR | b
      EVAL | return redis.call('incr', 'b') | 0
      EVAL | return redis.call('lpop', 'b') | 0
      SELECT | 0
      EVAL | return redis.call('incr', KEYS[1]) | 1 | b
      FCALL | none | 0
      EXEC
      FUNCTION | LOAD | #!lua name=a¶redis.register_function('f', function(k, a) return {k, a} end)
      FUNCTION | LOAD | #!lua name=a¶redis.register_function('g', function() end)
      FUNCTION | LOAD | #!lua name=b¶redis.register_function('F', function() end)
      FUNCTION | LOAD | now | code
      FUNCTION | LOAD | code
      FCALL | F | 1 | key | argument
      FCALL | f | x
      FCALL_RO | f | 0
      FUNCTION | LIST | WITHCODE | LIBRARYNAME | A*
      FUNCTION | LIST | LIBRARYNAME
      FUNCTION | LIST | all
      FUNCTION | STATS
      FUNCTION | KILL
      FUNCTION | RESTORE | nonsense
      FUNCTION | RESTORE | nonsense | how
      FUNCTION | FLUSH | now
      FUNCTION | FLUSH | sync | now
      FUNCTION | DELETE | b
      FUNCTION | DELETE | a
      FUNCTION | LIST
      """;
}
