package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A slot that is being written moves in time, and its clients notice no more than a short delay.
 */
@Tag("integration")
final class MigrationUnderWritesTest extends LongScriptScenario {
  private static final int LENGTH = 12 << 20;

  private long slowest;

  private void timed(String line) {
    long began = world.time();
    String reply = call(line);
    assertFalse(reply.startsWith("-"), reply);
    slowest = Math.max(slowest, world.time() - began);
  }

  /** Returns how many writes the move took. */
  private int moveWhile(String key, IntFunction<String> write) {
    move(key);
    int writes = 0;
    while (groupOf(key) != 2) {
      assertTrue(writes < 3_000, "the move does not end");
      timed(write.apply(writes++));
    }
    return writes;
  }

  @Test
  void aLargeBitmapIsNotFrozenForItsTransfer() {
    begin(1, 2);
    String key = key(1);
    check("SETRANGE " + key + " " + (LENGTH - 1) + " \1", ":" + LENGTH);
    check("PEXPIRE " + key + " 1000000", ":1");
    long began = world.time();
    int writes =
        moveWhile(key, i -> "SETBIT " + key + " " + (i * 8_000_009L % (8L * LENGTH - 8)) + " 1");

    assertTrue(slowest < (world.time() - began) / 4, slowest + " ns of " + (world.time() - began));
    check("BITCOUNT " + key, ":" + (writes + 1));
    check("PERSIST " + key, ":1");
    replicasAreAlike();
  }

  @Test
  void aStringThatGrowsAndChangesItsExpiryArrivesWhole() {
    begin(1, 2);
    String key = key(1);
    check("SETRANGE " + key + " " + (LENGTH / 4 - 1) + " x", ":" + LENGTH / 4);
    int writes =
        moveWhile(
            key, i -> "APPEND " + key + " yz; PEXPIREAT " + key + " " + (4_000_000_000_000L + i));

    check("STRLEN " + key, ":" + (LENGTH / 4 + 2 * writes));
    check("GETRANGE " + key + " " + (LENGTH / 4 - 1) + " -1", "$x" + "yz".repeat(writes));
    check("PEXPIRETIME " + key, ":" + (4_000_000_000_000L + writes - 1));
  }

  /** Each write changes more data than the slot's move can transfer in one piece. */
  @Test
  void aSlotThatChangesFasterThanItIsCopiedArrives() {
    begin(1, 2);
    String key = key(1);
    String script =
        "for i = 1, 8 do redis.call('set', KEYS[1] .. (ARGV[1] * 8 + i) % 32, string.rep(ARGV[1] %"
            + " 10, 60000)) end";
    IntFunction<String> write = i -> eval(script, "1 {" + key + "} " + i);
    IntStream.range(0, 4).mapToObj(write).forEach(this::timed);
    int last = moveWhile(key, write) - 1;

    check("DBSIZE", ":32");
    check("GETRANGE {" + key + "}" + (last * 8 + 1) % 32 + " -1 -1", "$" + last % 10);
    replicasAreAlike();
  }
}
