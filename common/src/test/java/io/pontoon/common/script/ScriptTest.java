package io.pontoon.common.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is known of a script or library before it runs. */
class ScriptTest {
  private static Script compile(String source) {
    return Script.compile(Scripts.bytes(source));
  }

  private static Script library(String body) {
    return Script.library(Scripts.bytes("#!lua name=lib\n" + body));
  }

  @Test
  void onlyAShebangGivesAScriptFlags() {
    assertFalse(compile("return 1").function("").hasFlags());
    assertTrue(compile("#!lua\nreturn 1").function("").hasFlags());
    assertEquals(
        List.of("no-writes", "allow-oom"),
        compile("#!lua flags=allow-oom,no-writes\n").function("").flags());
  }

  @Test
  void aLibraryNamesItsFunctions() {
    Script script =
        library(
"""
redis.register_function{
  function_name = 'Get', callback = function() end, description = 'reads', flags = {'no-writes'}}
""");
    assertEquals("lib", script.libraryName());
    assertEquals(
        new ScriptFunction("Get", "reads", List.of("no-writes"), true), script.function("gET"));
    assertNull(script.function("other"));
  }

  @Test
  void loadingIsBounded() {
    assertEquals(
        "ERR Error registering functions: ERR FUNCTION LOAD timeout",
        assertThrows(ScriptException.class, () -> library("while true do end")).getMessage());
    assertEquals(
        "ERR Error registering functions: ERR not enough memory",
        assertThrows(ScriptException.class, () -> library("local s = ('x'):rep(1e9)"))
            .getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local n = 0 local function count() n = n + 1 return n end",
        "local t = {} local function count() t[#t + 1] = 0 return #t end",
        "local count = ('abc'):gmatch('()')"
      })
  void everyCallBeginsWithTheLibraryAsItWasLoaded(String counter) {
    Script script =
        library(counter + " redis.register_function('f', function() return count() end)");
    assertEquals(":1", Scripts.finish(Scripts.start(script, "f")));
    assertEquals(":1", Scripts.finish(Scripts.start(script, "f")));
  }

  @Test
  void aLibraryWithoutStateIsNotLoadedAgain() {
    Script script =
        library(
            "for i = 1, 1000 do redis.register_function('f' .. i, function() return i end) end");
    ScriptRun run = Scripts.start(script, "f9");
    assertEquals(":9", Scripts.finish(run));
    assertTrue(run.steps() < 100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return 1",
        "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end",
        "local key = KEYS[1] local function f() redis.pcall('expire', key, tonumber(ARGV[1])) end",
        "local call, keys = redis.call, KEYS for i = 1, #keys do call('incr', keys[i]) end",
        "redis.call('time') redis.call('mset', KEYS[1], 'a', KEYS[2], 'b')",
        "for i, key in ipairs(KEYS) do redis.call('set', key, ARGV[i]) end return #KEYS",
        "for _, key in pairs(KEYS) do local k = key redis.pcall('del', k) end",
        "for i = 1, #KEYS do redis.call('del', KEYS[i]) end",
        "redis.call('del', unpack(KEYS)) return redis.status_reply('done')"
      })
  void keysAreProvedToBeDeclared(String source) {
    assertTrue(compile(source).declaresAllKeys());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('get', 'k')",
        "redis.call('get', KEYS[1] .. ':a')",
        "redis.call(ARGV[1], KEYS[1])",
        "redis.call('dbsize')",
        "redis.call('select', 1)",
        "redis.call('rename', KEYS[1], 'k')",
        "redis.call('mset', KEYS[1], unpack(ARGV))",
        "redis.call('sort', KEYS[1], 'by', 'w*')",
        "redis.call('zunionstore', KEYS[1], 1, 'k')",
        "redis.call('move', KEYS[1], 1)",
        "redis.call('copy', KEYS[1], KEYS[2], 'db', 1)",
        "local k = KEYS[1] local function f() redis.call('get', k) end k = 'k' f()",
        "local KEYS = ARGV redis.call('get', KEYS[1])",
        "KEYS[1] = 'k' redis.call('get', KEYS[1])",
        "local t = KEYS t[1] = 'k' redis.call('get', KEYS[1])",
        "table.insert(KEYS, 1, 'k') redis.call('get', KEYS[1])",
        "local a = redis local b = a b.call('get', 'k')",
        "local c = redis.call c('get', 'k') c = nil",
        "pcall(redis.call, 'get', 'k')",
        "redis['ca' .. 'll']('get', 'k')",
        "(redis).call('get', 'k')",
        "_G.redis.call('get', 'k')",
        "for i, key in ipairs(KEYS) do redis.call('get', i) end",
        "for _, key in ipairs(ARGV) do redis.call('get', key) end",
        "for _, key in ipairs(KEYS) do key = key .. 'x' redis.call('get', key) end",
        "local ipairs = cjson.decode for _, key in ipairs(KEYS) do redis.call('get', key) end",
        "local f, t = ipairs(KEYS) t[1] = 'k' redis.call('get', KEYS[1])",
        "redis.call('spublish', KEYS[1], 'm')",
        "redis.call('object', 'idletime', KEYS[1])",
        "loadstring(ARGV[1])()"
      })
  void whatMayReachAnotherKeyIsNotProved(String source) {
    assertFalse(compile(source).declaresAllKeys());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "true  | for _, key in ipairs(KEYS) do redis.call('del', key) end",
        "true  | local n = #ARGV for i = 1, n - 1, 2 do redis.call('sadd', KEYS[1], ARGV[i]) end",
        "false | for i = 1, tonumber(ARGV[1]) do end",
        "false | for i = 1, 1e9 do end",
        "false | for i = 1, 2, 1e-9 do end",
        "false | for i = 1, #ARGV do for j = 1, #ARGV do end end",
        "false | for _, each in ipairs(redis.call('smembers', KEYS[1])) do end",
        "false | while redis.call('lpop', KEYS[1]) do end",
        "false | repeat until true",
        "false | local function f() f() end",
        "false | return redis.call('hscan', KEYS[1], 0)",
        "false | return redis.call('get', 'k')"
      })
  void aScriptIsPlainIfItsTextAndArgumentsBoundItsSteps(boolean isPlain, String source) {
    assertEquals(isPlain, compile(source).plainCalls() != null);
  }
}
