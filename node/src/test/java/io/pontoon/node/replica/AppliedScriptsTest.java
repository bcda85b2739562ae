package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.script.Script;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Scripts at apply: all replicas come to the same end, and soon. */
class AppliedScriptsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final String OVER_BUDGET =
      new String(ScriptRefusal.OVER_BUDGET.reply(), StandardCharsets.ISO_8859_1);

  private static final String TIME = "local t = redis.call('time') return t[1] * 1e6 + t[2]";

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  /** With the one declared key {@code k}. */
  private static byte[] script(String source) {
    return PartCommand.encode(
        TABLE.internal("run_script"),
        ScriptRequest.header(0, Script.sha1(bytes(source)), ""),
        bytes(""),
        bytes(source),
        bytes("1"),
        bytes("k"));
  }

  /** The same from a router of cluster version 6, whose clock shows {@code micros}. */
  private static byte[] timed(String row, long micros, String source) {
    return PartCommand.encode(
        TABLE.internal(row),
        ScriptRequest.header(0, Script.sha1(bytes(source)), micros, ""),
        bytes(""),
        bytes(source),
        bytes("1"),
        bytes("k"));
  }

  private long time(long routerMicros) {
    return Long.parseLong(group.write(timed("run_script", routerMicros, TIME)).substring(1));
  }

  @Test
  void aNewCommandStaysUnknownInAnOldLogEntry() {
    byte[] call = script("return redis.pcall('increx', 'k')");
    group.upgraded(false);
    assertEquals("-ERR Unknown Redis command called from script", group.write(call));
    group.upgraded(true);
    assertEquals("*2 :1 :1", group.write(call));
  }

  @Test
  void timeIncreasesWithinOneMillisecondAndAcrossASnapshot() {
    long entry = group.now * 1000;
    String store = "redis.call('set', 'k', (function() " + TIME + " end)()) " + TIME;
    assertEquals(":" + (entry + 1), group.write(timed("run_script", entry, store)));
    group.restore();
    assertEquals(":" + (entry + 3), group.write(timed("run_script", entry, store)));
    group.now += 5;
    assertEquals(entry + 5_000, time(entry + 5_000));
  }

  @Test
  void theRoutersClockGivesTheMicrosecondsButCannotMoveTimeFar() {
    long entry = group.now * 1000;
    assertEquals(entry - 250_000, time(0));
    assertEquals(entry - 40_000, time(entry - 40_000));
    assertEquals(entry + 432, time(entry + 432));
    assertEquals(entry + 433, time(entry + 17));
    assertEquals(entry + 250_000, time(entry + 3_600_000_000L));
  }

  @Test
  void readOnlyAndRefusedScriptsLeaveTheReplicatedClockAlone() {
    long first = time(0);
    assertEquals(":" + (first + 1), group.read(timed("run_script_ro", 0, TIME)));
    assertEquals(":" + (first + 2), group.read(timed("run_script_ro", 0, TIME)));
    assertEquals(
        OVER_BUDGET, group.write(timed("run_script", 0, "while true do redis.call('time') end")));
    assertEquals(first + 1, time(0));
  }

  @Test
  void timeFollowsWallClocksThatAreSetBack() {
    long first = time(0);
    group.unixAhead = -60_000;
    assertEquals(":" + (first - 60_000_000), group.read(timed("run_script_ro", 0, TIME)));
  }

  @Test
  void entriesOfClusterVersion5KeepTheirTimeInMilliseconds() {
    time(0);
    assertEquals(":" + group.now * 1000, group.write(script("redis.call('time') " + TIME)));
  }

  @Test
  void entriesOfClusterVersion5KeepTheirOrderOfAssignment() {
    String direct =
        "local t, s = {}, 1 local function f() s = 2 end t.x, t[s] = 0, 0, f() return t[2] and 2 or"
            + " 1";
    for (String source : List.of(direct, "return loadstring('" + direct + "')()")) {
      assertEquals(":1", group.write(script(source)));
      assertEquals(":2", group.write(timed("run_script", 0, source)));
      assertEquals(":1", group.write(script(source)));
    }
  }

  @Test
  void memoryUsageDoesNotDependOnHowAReplicaGotTheValue() {
    group.write("set k x");
    group.write("setrange k 1000000 x");
    group.restore();
    assertEquals(
        "+OK",
        group.write(
            script("return redis.call('set', '{k}size', redis.call('memory', 'usage', 'k'))")));
  }

  @Test
  void theDataThatCallsGoThroughCountsThoughTheirRepliesAreShort() {
    group.write("setrange k 1000000 x");
    String loop = "for i = 1, %d do redis.call('bitcount', 'k') end return 1";
    assertEquals(":1", group.write(script(loop.formatted(10))));
    assertEquals(OVER_BUDGET, group.write(script(loop.formatted(1000))));
  }

  @Test
  void valuesBeyondWhatTheJournalKeepsOnTheHeapAreRestored() {
    for (String key : List.of("k", "{k}2", "{k}3")) {
      group.write("setrange " + key + " 3000000 " + key);
    }
    Digest before = group.machine.keyspace().digest();
    assertEquals(
        OVER_BUDGET,
        group.write(script("redis.call('del', 'k', '{k}2', '{k}3') while true do end")));
    assertEquals(before, group.machine.keyspace().digest());
  }

  @Test
  void endlessScriptsThatRunTogetherGetLessAndLess() {
    byte[] lengthy = script("for i = 1, 300000 do end return 1");
    group.write(PartCommand.prepare(1, 0, "set k x"));
    for (int i = 0; i < 6; i++) {
      group.write(script("while true do end"));
    }
    group.write(lengthy);
    group.write(script("return 2"));
    group.write(PartCommand.commit(1));
    assertEquals(List.of(OVER_BUDGET, ":2"), group.late().subList(6, 8));
    assertEquals(":1", group.write(lengthy));
  }
}
