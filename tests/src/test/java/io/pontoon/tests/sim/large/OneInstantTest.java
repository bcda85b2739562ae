package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No time passes within a long script over several groups, as on Redis. */
@Tag("integration")
final class OneInstantTest extends LongScriptScenario {
  /** The keys expire at some point between the script's first chunk and its last read. */
  @ParameterizedTest
  @CsvSource({
    "SET <k> v PXAT <t>, exists",
    "SET <k> v PXAT <t>, pttl",
    "HSET <k> f v g v; HPEXPIREAT <k> <t> FIELDS 1 f, hlen"
  })
  void keysThatExpireTogetherLookAlike(String write, String read) {
    begin(1, 2);
    String first = key(1);
    String second = key(2);
    String script =
        "local function at(i) local r = redis.call(ARGV[1], KEYS[i]) assert(r ~= 1e9) return r end"
            + " local a = at(1)"
            + " for i = 1, 9000 do redis.call('set', KEYS[3], i) end"
            + " assert(redis.call('get', KEYS[3]) == '9000') local b = at(2)"
            + " return {a, b, at(1)}";
    for (int millis = 10; millis <= 160; millis *= 2) {
      long expiry = unixMillis() + 500;
      for (String key : List.of(first, second)) {
        assertFalse(call(write.replace("<k>", key).replace("<t>", "" + expiry)).startsWith("-"));
      }
      pass((expiry - millis - unixMillis()) * MILLI);
      String reply = call(eval(script, "3 " + first + " " + second + " " + key(1) + " " + read));

      assertTrue(reply.matches("\\[(:-?\\d+), \\1, \\1]"), millis + " ms ahead: " + reply);
    }
  }
}
