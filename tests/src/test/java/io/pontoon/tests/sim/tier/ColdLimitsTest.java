package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with tiering refuses writers at each of its limits, loses nothing, and recovers. */
@Tag("long")
@NullMarked
final class ColdLimitsTest extends TierScenario {
  private static final String OOM = "-OOM command not allowed";
  private static final int BATCH = 25;

  /** Writes from {@code from} on until a write is refused, and returns the replies. */
  private List<String> writeUntilRefused(int from, int countMax, IntFunction<String> command) {
    List<String> replies = new ArrayList<>();
    while (replies.stream().allMatch("+OK"::equals)) {
      assertTrue(replies.size() < countMax, "no write of " + countMax + " is refused");
      int first = from + replies.size();
      replies.addAll(callEach(first, first + BATCH, command));
    }
    return replies;
  }

  /** Checks that exactly the acknowledged writes are there. */
  private void checkOutcomes(int from, List<String> replies) {
    checkEach(
        from,
        from + replies.size(),
        i -> "GET k" + i,
        i -> replies.get(i - from).equals("+OK") ? "$" + value(i) : "$null");
  }

  private static String set(int number) {
    return "SET k" + number + " " + value(number);
  }

  @Test
  void writesGetOomAtTheDataLimit() {
    startTiered(2, config -> config.with(NodeConfig.TIERING_DATA_MAX, DATA_BYTES));
    List<String> replies = writeUntilRefused(0, KEYS * 11 / 10, ColdLimitsTest::set);

    assertTrue(replies.size() > 0.9 * KEYS, replies.size() + " of " + KEYS);
    replies.stream().filter(reply -> !reply.equals("+OK")).forEach(each -> assertStarts(OOM, each));
    checkOutcomes(0, replies);
    checkEach(0, KEYS / 10, i -> "DEL k" + i, _ -> ":1");
    await("room", () -> call(set(0)).equals("+OK"));
    audit();
  }

  @Test
  void writesGetOomWhenKeysFillTheMemory() {
    startTiered(2);
    fill();
    String name = "s".repeat(200);
    int fitting = (int) (MEMORY_MAX / name.length());
    List<String> replies = writeUntilRefused(0, fitting, i -> "SET " + name + i + " 1");

    assertTrue(replies.size() > fitting / 2, replies.size() + " of " + fitting);
    replies.stream().filter(reply -> !reply.equals("+OK")).forEach(each -> assertStarts(OOM, each));
    read(0, KEYS);
    checkEach(0, fitting / 2, i -> "DEL " + name + i, _ -> ":1");
    await("room", () -> call(set(KEYS)).equals("+OK"));
    write(KEYS, KEYS * 3 / 2);
    audit();
  }

  @Test
  void aMovingSlotWithHalfOfTheCapacityRefusesNoOtherWrite() {
    startTiered(2, config -> config.with(NodeConfig.TIERING_DATA_MAX, DATA_BYTES));
    String stream = key(1);
    String other = key(1);
    int entries = KEYS * 55 / 100;
    callEach(0, entries, i -> "XADD " + stream + " * f " + value(i));

    move(stream);
    long deadline = world.time() + 60 * SECOND;
    for (long end = deadline; world.time() < end; pass(20 * MILLI)) {
      check("SET " + other + " value", "+OK");
      end = groupOf(stream) == 2 ? Math.min(end, world.time() + 4 * SECOND) : end;
    }
    assertEquals(2, groupOf(stream));
    check("XLEN " + stream, ":" + entries);
  }

  /** With no room the log and the cold files fail at once; with some, the log keeps a reserve. */
  @ParameterizedTest
  @ValueSource(longs = {0, 2 * DATA_BYTES})
  void aFullDiskRefusesWritersAndLosesNothing(long room) {
    startTiered(2);
    fill();
    pass(SECOND);
    List<Object> runs = world.nodes().stream().<Object>map(SimNode::processRun).toList();
    world.nodes().forEach(node -> node.disk().limit(node.disk().used() + room));
    pass(SECOND);
    List<String> replies = writeUntilRefused(KEYS, 2 * KEYS, ColdLimitsTest::set);

    for (String reply : replies) {
      assertTrue(
          reply.equals("+OK") || reply.matches("-MISCONF .*No space left on device.*"), reply);
    }
    read(0, KEYS);
    world.nodes().forEach(node -> node.disk().heal());
    await("room", () -> call("SET another value").equals("+OK"));
    checkOutcomes(KEYS, replies);
    write(KEYS, KEYS + replies.size() + KEYS / 2);
    assertEquals(runs, world.nodes().stream().map(SimNode::processRun).toList(), "restarts");
    audit();
  }
}
