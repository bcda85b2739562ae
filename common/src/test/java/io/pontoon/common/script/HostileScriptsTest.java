package io.pontoon.common.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No script takes more than it is given, and all replicas stop it at the same step. */
class HostileScriptsTest {
  private static final long BUDGET = 1_000_000;

  /** One pass over the longest string or table of these scripts. */
  private static final long OVERRUN_MAX = 300_000;

  static List<String> endless() {
    return Scripts.lines("endless.txt");
  }

  static List<String> greedy() {
    return Scripts.lines("greedy.txt");
  }

  @ParameterizedTest
  @MethodSource("endless")
  void anEndlessScriptPausesAtTheSameStepHoweverItIsSliced(String source) {
    ScriptRun whole = Scripts.start(source);
    assertEquals(ScriptRun.State.PAUSED, whole.run(BUDGET - whole.steps()));
    ScriptRun sliced = Scripts.start(source);
    while (sliced.steps() < BUDGET) {
      long before = sliced.steps();
      assertEquals(ScriptRun.State.PAUSED, sliced.run(Math.min(37, BUDGET - before)));
      assertTrue(sliced.steps() - before < OVERRUN_MAX);
    }
    assertEquals(whole.steps(), sliced.steps());
  }

  @ParameterizedTest
  @MethodSource("greedy")
  void aGreedyScriptEndsAtTheSameStepHoweverItIsSliced(String source) {
    ScriptRun whole = Scripts.start(source);
    ScriptRun sliced = Scripts.start(source);
    assertEquals("out of memory", Scripts.finish(whole));
    assertEquals("out of memory", Scripts.finish(sliced, 37, false, _ -> ":1\r\n"));
    assertEquals(whole.steps(), sliced.steps());
  }

  @Test
  void garbageDoesNotCount() {
    assertEquals(
        ":1",
        Scripts.eval(
            "local kept = ('x'):rep(6e6) for i = 1, 1e4 do local t = {('y'):rep(1e4)} end return"
                + " 1"));
  }

  @Test
  void aLongStringCountsOnceHoweverOftenItIsHeld() {
    assertEquals(
        ":999",
        Scripts.eval(
            "local s, t = ('x'):rep(1e6), {} for i = 1, 999 do t[i] = s end collectgarbage() return"
                + " #t"));
  }

  @Test
  void argumentsAndRepliesCount() {
    int size = (int) Scripts.MEMORY;
    Script script = Script.compile(Scripts.bytes("return #redis.call('get', 'k')"));
    assertEquals(
        "out of memory",
        Scripts.finish(new ScriptRun(script, "", List.of(), List.of(new byte[size]), size)));
    assertEquals(
        "out of memory",
        Scripts.finish(
            Scripts.start(script, ""),
            100,
            false,
            _ -> "$" + size + "\r\n" + "x".repeat(size) + "\r\n"));
  }

  @Test
  void keysWithOneHashAreFoundAndKeepTheirOrder() {
    assertEquals("Aa".hashCode(), "BB".hashCode());
    assertEquals(
        ":16384",
        Scripts.eval(
"""
local t, count = {}, 0
local function fill(key, left)
  if left == 0 then count = count + 1 t[key] = count return end
  fill(key .. 'BB', left - 1) fill(key .. 'Aa', left - 1)
end
fill('', 14)
local seen = 0
for key in pairs(t) do seen = seen + 1 assert(t[key] == seen) end
t[t], t[true], t[0], t[type] = 1, 2, 3, 4
assert(t[t] == 1 and t[true] == 2 and t[-0] == 3 and t[type] == 4 and not t[{}])
return seen
"""));
  }

  @Test
  void keysThatComeAndGoInAFullTableAreCheap() {
    assertEquals(
        ":1",
        Scripts.eval(
            "local t = {} for i = 1, 5e4 do t[-i] = 1 if i >= 4096 then t[4095 - i] = nil end end"
                + " return 1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return 1 + f()",
        "assert(pcall(f))",
        "coroutine.wrap(f)()",
        "string.gsub('a', 'a', f)",
        "table.sort({1, 2}, f)",
        "tostring(setmetatable({}, {__tostring = f}))"
      })
  void endlessRecursionIsAnErrorOfTheScript(String body) {
    String reply = Scripts.eval("local function f() " + body + " end f()");
    assertTrue(reply.contains("stack overflow script: "), reply);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "{", "not ", "a..", "a^", "f(", "a[", "function() return "})
  void deepNestingIsASyntaxError(String opener) {
    assertRefused("return " + opener.repeat(10_000), "chunk has too many syntax levels");
  }

  @ParameterizedTest
  @ValueSource(strings = {"+a", ".a", "()", ":a()", " and a", " or a", "==a"})
  void longChainsNeedNoJavaStack(String link) {
    assertEquals(
        ":1", Scripts.eval("local function f(a) return a" + link.repeat(20_000) + " end return 1"));
  }

  @Test
  void codeIsBounded() {
    assertRefused("f()".repeat(90_000), "chunk has more than 250000 tokens");
    assertRefused("return 1" + ",1".repeat(2000), "function or expression too complex");
  }

  @Test
  void aCyclicResultEndsInAnError() {
    assertEquals(
        "*1 ".repeat(1001) + "-ERR reached lua stack limit",
        Scripts.eval("local t = {} t[1] = t return t"));
  }

  @Test
  void aLengthInMessagePackIsNotTrusted() {
    assertTrue(
        Scripts.eval("cmsgpack.unpack('\\221\\127\\255\\255\\255')")
            .contains("Missing bytes in input."));
  }

  @Test
  void nothingThatRunsShareCanBeChanged() {
    assertEquals(
        ":13",
        Scripts.eval(
"""
local seen, count = {[KEYS] = true, [ARGV] = true}, 0
local function attack(t)
  if type(t) ~= 'table' or seen[t] then return end
  seen[t], count = true, count + 1
  assert(not pcall(function() t[next(t)] = nil end))
  assert(not pcall(rawset, t, 'new', 1))
  assert(not pcall(setmetatable, t, {}))
  assert(not pcall(table.insert, t, 0, 1))
  attack(getmetatable(t))
  for _, value in pairs(t) do attack(value) end
end
attack(_G) attack(getmetatable(''))
return count
"""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io",
        "debug",
        "package",
        "require",
        "dofile",
        "loadfile",
        "setfenv",
        "getfenv",
        "newproxy",
        "print"
      })
  void nothingLeadsOutOfTheSandbox(String name) {
    assertTrue(
        Scripts.eval("return " + name).contains("nonexistent global variable '" + name + "'"));
  }

  private static void assertRefused(String source, String reason) {
    assertEquals(
        "ERR Error compiling script (new function): user_script:1: " + reason,
        assertThrows(ScriptException.class, () -> Scripts.start(source)).getMessage());
  }

  @Test
  void osHasOnlyItsClock() {
    assertEquals("*1 $5 clock", Scripts.eval("return {next(os), next(os, 'clock')}"));
  }
}
