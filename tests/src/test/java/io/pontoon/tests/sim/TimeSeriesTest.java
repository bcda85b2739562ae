package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compaction rules and label queries whose series are in different groups. */
class TimeSeriesTest extends Scenario {
  private String raw;
  private String sums;

  @BeforeEach
  void createARule() {
    start(Long.getLong("test.seed", 1));
    raw = key(1);
    sums = key(2);
    expect("TS.CREATE RAW DUPLICATE_POLICY SUM LABELS room a kind raw", "+OK");
    expect("TS.CREATE SUMS LABELS room a; TS.CREATERULE RAW SUMS AGGREGATION sum 10", "+OK");
  }

  private String named(String text) {
    return text.replace("RAW", raw).replace("SUMS", sums);
  }

  private void expect(String line, String reply) {
    assertEquals(named(reply), call(named(line)).replace("*[", "["), line);
  }

  @Test
  void everyKindOfWriteReachesTheDestination() {
    expect("TS.ADD RAW 1 1; TS.ADD RAW 2 2; TS.ADD RAW 11 4; TS.GET SUMS", "[:0, +3]");
    expect("TS.GET SUMS LATEST", "[:10, +4]");
    expect("TS.MADD RAW 3 5 RAW 21 1; TS.RANGE SUMS - +", "[[:0, +8], [:10, +4]]");
    expect("MULTI; TS.INCRBY RAW 1 TIMESTAMP 31; TS.GET SUMS; EXEC", "[:31, [:20, +1]]");
    expect("EVAL return(redis.call('TS.ADD',KEYS[1],41,7)) 1 RAW; TS.GET SUMS", "[:30, +2]");
    for (int sent = 0; sent < 2; sent++) {
      expect("CLIENT SESSION till FROM 1; TS.ADD RAW 32 1; TS.GET SUMS", "[:30, +3]");
    }
    expect("TS.INFO RAW; TS.ADD RAW 33 0; EVAL return(1) 1 SUMS", ":1");
    expect(
        "TS.INFO RAW; TS.ADD RAW 34 0; TS.INFO RAW; TS.ADD RAW 35 0; MULTI; TS.GET SUMS; EXEC",
        "[[:30, +3]]");
    expect("TS.DEL RAW 2 29; TS.RANGE SUMS - +", "[[:0, +1], [:30, +3]]");

    String renamed = key(2);
    expect("RENAME RAW " + renamed, "+OK");
    raw = renamed;
    expect("TS.ADD RAW 51 1; TS.GET SUMS", "[:40, +7]");
    expect("COPY RAW copy; TS.ADD copy 61 1; TS.GET SUMS", "[:40, +7]");
    expect("DEL SUMS; TS.CREATE SUMS; TS.ADD RAW 61 1; TS.GET SUMS", "[]");
    expect("TS.DELETERULE RAW SUMS", "-ERR TSDB: compaction rule does not exist");
  }

  @Test
  void noReaderSeesASampleWithoutItsCompactionWhileTheSlotMoves() {
    expect("TS.MADD RAW 0 1 RAW 10 1", "[:0, :10]");
    SimClient writer = client();
    List<Supplier<String>> reads = new ArrayList<>();
    move(raw);
    for (int time = 20; time <= 400; time += 10) {
      send(writer, router(1), named("TS.ADD RAW " + time + " 1"));
      pass(chance.between(0, 20 * MILLI));
      reads.add(ask(router(2), named("MULTI; TS.GET RAW; TS.GET SUMS; EXEC"), null));
      expect("TS.QUERYINDEX kind=raw", "[$RAW]");
    }
    await("the move", () -> groupOf(raw) == 2);
    await("the last sample", () -> call("TS.GET " + raw).contains(":400"));
    for (Supplier<String> read : reads) {
      await("a read", () -> read.get() != null);
      String[] numbers = read.get().split("\\D+", -1);
      assertEquals(Long.parseLong(numbers[1]) - 10, Long.parseLong(numbers[3]), read.get());
    }
    expect("TS.RANGE SUMS - + AGGREGATION sum 1000", "[[:0, +40]]");
  }

  @Test
  void labelQueriesSpanGroupsButNotDatabases() {
    expect("SELECT 1; TS.ADD other 1 1 LABELS room a; TS.QUERYINDEX room=a", "[$other]");
    expect(
        "TS.MADD RAW 0 1 RAW 10 2; TS.MGET LATEST FILTER room=a kind=", "[[$SUMS, [], [:10, +2]]]");
    expect(
        "TS.MRANGE - + FILTER room=(a,b) GROUPBY room REDUCE sum",
        "[[$room=a, [], [[:0, +2], [:10, +2]]]]");
    check("ACL SETUSER ann on nopass +@all ~" + raw, "+OK");
    String refusal = call("AUTH ann x; TS.MGET FILTER room=a");
    assertTrue(refusal.startsWith("-") && !refusal.contains(sums), refusal);
    expect("AUTH ann x; TS.MGET FILTER kind=raw", "[[$RAW, [], [:10, +2]]]");
    expect("MULTI; TS.ALTER RAW LABELS room b; TS.QUERYINDEX room=a; EXEC", "[+OK, [$SUMS]]");
    expect("EVAL return(redis.call('TS.QUERYINDEX','room=b')) 0", "[$RAW]");
    expect("SWAPDB 0 1; TS.QUERYINDEX room=(a,b)", "[$other]");
    expect("PEXPIRE other 5", ":1");
    pass(SECOND);
    expect("TS.QUERYINDEX room=a", "[]");
    expect("FLUSHALL; SELECT 1; TS.QUERYINDEX room=(a,b)", "[]");
  }
}
