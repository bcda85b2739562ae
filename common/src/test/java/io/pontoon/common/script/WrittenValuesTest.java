package io.pontoon.common.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class WrittenValuesTest {
  private static int copies(String source) {
    return Script.compile(source.getBytes(US_ASCII)).copies();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('set', KEYS[1], 0, 'EX', ARGV[2]) return redis.call('incrby', KEYS[1],"
            + " ARGV[1])",
        "local n = tonumber(redis.call('get', KEYS[1])) or ARGV[1] n = math.min(n - 1, 5)"
            + " redis.call('set', KEYS[1], n)",
        "local t = redis.call('time') redis.call('zadd', KEYS[1], t[1], t[1] .. ':' .. ARGV[1])",
        "redis.call('rpush', KEYS[1], unpack(ARGV))",
        "for i, key in ipairs(KEYS) do redis.call('set', key, ARGV[i]) end"
      })
  void numbersAndArgumentsAreSmall(String source) {
    assertTrue(copies(source) <= 1024, source);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('set', KEYS[1], ('x'):rep(ARGV[1]))",
        "redis.call('set', KEYS[2], redis.call('get', KEYS[1]))",
        "local v = ARGV[1] for i = 1, 20 do v = v .. v end redis.call('set', KEYS[1], v)",
        "local a, b = unpack(redis.call('hvals', KEYS[1])) redis.call('set', KEYS[2], b)",
        "ARGV[1] = string.rep('x', 1e7) redis.call('set', KEYS[1], ARGV[1])"
      })
  void otherValuesMayBeLarge(String source) {
    assertEquals(Integer.MAX_VALUE, copies(source));
  }
}
