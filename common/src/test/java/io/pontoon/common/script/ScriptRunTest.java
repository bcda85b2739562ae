package io.pontoon.common.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a run promises its owner, and what cannot be compared with every version of Redis. */
class ScriptRunTest {
  @Test
  void aRunStopsAtEachCommandAndSaysWhetherItsResultIsUsed() {
    ScriptRun run =
        Scripts.start(
            "redis.call('SET', KEYS[1], 5) return redis.call('object', 'encoding', KEYS[1])");
    assertEquals(ScriptRun.State.CALL, run.run(Long.MAX_VALUE));
    assertEquals(List.of("set", "k1", "5"), Scripts.command(run));
    assertFalse(run.isResultUsed());
    Scripts.reply(run, "+OK\r\n");
    assertEquals(ScriptRun.State.CALL, run.run(Long.MAX_VALUE));
    assertEquals("object|encoding", run.command().name());
    assertTrue(run.isResultUsed());
    Scripts.reply(run, "$3\r\nint\r\n");
    assertEquals("$3 int", Scripts.finish(run));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pcall(f)",
        "xpcall(error, f)",
        "coroutine.wrap(f)()",
        "string.gsub('a', 'a', f)",
        "table.sort({1, 2}, f)",
        "table.foreach({1}, f)",
        "load(f)",
        "for _ in f do end",
        "local _ = 1 .. setmetatable({}, {__concat = f})"
      })
  void aCommandMayBeCalledFromAnyCallback(String use) {
    assertEquals(
        ":7",
        Scripts.eval(
            "local got local function f() got = redis.call('incr', 'k') end "
                + use
                + " return got"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_",
        "#t",
        "#f",
        ",3.141",
        ",-inf",
        "(123456789012345678901",
        "=6 txt:ab",
        "%1 :1 #f",
        "~2 :1 :2",
        "*2 +OK *0"
      })
  void aReplyInResp3ComesBackAsItWas(String lines) {
    String reply = lines.replace(" ", "\r\n") + "\r\n";
    assertEquals(
        reply,
        Scripts.finish(
            Scripts.start("redis.setresp(3) return redis.call('ping')"), 1, true, _ -> reply));
  }

  @Test
  void numbersBecomeArgumentsAsInRedis72() {
    ScriptRun run =
        Scripts.start("redis.call('del', 0.1, 1e15, 5e18, 1e-7, -1/0, 1700000000.123456)");
    run.run(Scripts.STEPS);
    assertEquals(
        "del 0.1 1000000000000000 5e+18 1e-7 -inf 1700000000.123456",
        String.join(" ", Scripts.command(run)));
  }

  @Test
  void anErrorWithoutTextIsStillAReply() {
    assertTrue(Scripts.eval("error({})").startsWith("-ERR unknown error script: "));
  }

  @Test
  void keysAreTraversedInTheOrderOfInsertion() {
    assertEquals(
        "$19 {\"z\":1,\"a\":2,\"m\":3}", Scripts.eval("return cjson.encode{z = 1, a = 2, m = 3}"));
  }

  @Test
  void aRunLeavesNothingForTheNext() {
    Script script =
        Script.compile(
            Scripts.bytes(
"""
local seen = {tostring({}), tostring(type), math.random(1e6), cjson.encode(1/3), gcinfo()}
cjson.encode_number_precision(2)
return seen
"""));
    assertEquals(
        Scripts.finish(Scripts.start(script, "")), Scripts.finish(Scripts.start(script, "")));
  }

  @Test
  void randomNumbersAreThoseOfANewRedisUnlessSeeded() {
    String source = "return math.random(1e6)";
    assertEquals(":396465", Scripts.eval(source));
    ScriptRun seeded = Scripts.start(source);
    seeded.seed(1);
    assertNotEquals(":396465", Scripts.finish(seeded));
  }

  @Test
  void theLogIsBoundedAndHasNoControlCharacters() {
    ScriptRun run =
        Scripts.start(
            "redis.log(0, 'debug') redis.log(2, 'a\\n"
                + "b', 1) for i = 1, 200 do redis.log(3, ('x'):rep(2000)) end");
    Scripts.finish(run);
    assertEquals(100, run.logLines().size());
    assertEquals(List.of("a b 1", "x".repeat(1024)), run.logLines().subList(0, 2));
  }

  /**
   * Replicas of two builds must stop a script at the same step: other prices need a new cluster
   * version.
   */
  @ParameterizedTest
  @CsvSource({"8, *1 :19873 after 10391", "9, *1 :19955 after 10392"})
  void thePricesOfStepsAndMemoryStayAsTheyAre(int clusterVersion, String expected) {
    ScriptRun run =
        Scripts.start(
            clusterVersion,
"""
local rows = {}
for i = 1, 20 do rows[i] = {name = ('%s:%.1f'):format(KEYS[1], i / 3), n = redis.call('incr', i)} end
table.sort(rows, function(a, b) return a.name > b.name end)
local text = cjson.encode(cmsgpack.unpack(cmsgpack.pack(rows))):gsub('%d+', '%0')
pcall(error, redis.sha1hex(text .. #cjson.decode(text)))
collectgarbage()
return {collectgarbage('count') * 1024}
""");
    assertEquals(expected, Scripts.finish(run) + " after " + run.steps());
  }
}
