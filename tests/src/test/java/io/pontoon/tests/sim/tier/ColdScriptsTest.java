package io.pontoon.tests.sim.tier;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long scripts on five times {@code memory.max}, in a group with hot and cold replicas. */
@Tag("long")
@NullMarked
final class ColdScriptsTest extends TierScenario {
  private static final String VALUE =
      "string.rep(i .. '-', 4000 / (#tostring(i) + 1) + 1):sub(1, 4000)";
  private static final String FOR_ALL = "for i = 0, " + (KEYS - 1) + " do local k = '{s}' .. i ";

  private void writeByScript() {
    startTiered(1);
    restartWithoutTiering(world.nodes().getLast());
    check(eval(FOR_ALL + "redis.call('set', k, " + VALUE + ") end return 1", "1 {s}"), ":1");
    assertMostlyCold();
  }

  @Test
  void aScriptReadsAllData() {
    writeByScript();
    String count =
        "local n = 0 "
            + FOR_ALL
            + "if redis.call('get', k) == "
            + VALUE
            + " then n = redis.call('incr', KEYS[1]) end end return n";
    world.watch().compareEveryEntry();
    check(eval(count, "1 {s}"), ":" + KEYS);
    audit();
  }

  @Test
  void aKilledScriptLeavesTheColdValues() {
    writeByScript();
    String endless = FOR_ALL + "redis.call('set', k, 'short') end while true do end return 1";
    Supplier<String> killed = ask(router(2), eval(endless, "1 {s}"), null);
    await("the last write", () -> usage(world.nodes().getFirst()).coldBytes() < MEMORY_MAX / 2);
    check("SCRIPT KILL", "+OK");
    await("the script's end", () -> killed.get() != null);

    assertStarts("-ERR Script killed", killed.get());
    checkEach(0, KEYS, i -> "GET {s}" + i, i -> "$" + value(i));
    audit();
  }
}
