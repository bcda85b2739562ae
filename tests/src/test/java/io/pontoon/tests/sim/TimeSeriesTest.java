package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction rules and label queries whose series are in different groups. */
@Tag("integration")
class TimeSeriesTest extends Scenario {
  private String raw;
  private String sums;

  @BeforeEach
  void createARule() {
    start(
        Long.getLong("test.seed", 1),
        node ->
            node.with(NodeConfig.WAL_MAX_RECORD_BYTES, 16L << 20)
                .with(NodeConfig.MEMORY_BUFFERS_MAX, 256L << 20));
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

  /**
   * The router combines a pipeline's samples into one call. It cannot do so if a sample creates a
   * series or writes to the destination of a compaction rule.
   */
  @ParameterizedTest
  @ValueSource(strings = {"TS.ADD RAW 5 x", "TS.ADD new 5 1", "TS.ADD SUMS 0 7 ON_DUPLICATE SUM"})
  void pipelinedLateSamplesHaveTheRepliesOfSingleOnes(String other) {
    expect("TS.ADD RAW 100 1", ":100");
    String late = "TS.ADD RAW 1 1; TS.ADD RAW 2 9 ON_DUPLICATE MIN; TS.ADD RAW 12 1; ".repeat(8);
    String last = "; TS.ADD RAW 1 1 ON_DUPLICATE BLOCK; TS.ADD RAW 13 1";
    List<Supplier<String>> replies = send(client(), router(1), named(late + other + last));
    await("the replies", () -> replies.getLast().get() != null);
    assertEquals(
        ":1:2:12".repeat(8),
        replies.stream().limit(24).map(Supplier::get).collect(Collectors.joining()));
    assertEquals(other.endsWith("x"), replies.get(24).get().equals("-ERR TSDB: invalid value"));
    assertTrue(replies.get(25).get().startsWith("-ERR TSDB: Error at upsert"));
    expect("TS.RANGE SUMS - +", "[[:0, +" + (other.contains("SUMS") ? 24 : 17) + "], [:10, +9]]");
  }

  @Test
  void aRuleFollowsEveryKindOfRename() {
    List<String> forms =
        List.of(
            "MULTI; INCR {RAW}n; RENAME RAW NEW; EXEC",
            "WATCH RAW; MULTI; INCR {RAW}n; RENAMENX RAW NEW; EXEC",
            "MULTI; INCR {RAW}n; RENAME RAW NEW; EXISTS SUMS; PING; EXEC",
            "MULTI; INCR {RAW}n; RENAME RAW NEW; DBSIZE; EXEC",
            "MULTI; INCR {RAW}n; RENAME RAW NEW; PUBLISH news 1; EXEC",
            "CLIENT SESSION NEW; INCR {RAW}n; RENAME RAW NEW",
            "CLIENT SESSION NEW; MULTI; INCR {RAW}n; RENAME RAW NEW; EXEC",
            "EVAL redis.call('INCR',KEYS[3])redis.call('RENAME',KEYS[1],KEYS[2]) 3 RAW NEW {RAW}n");
    expect("TS.ADD RAW 0 1", ":0");
    int time = 0;
    for (String form : forms) {
      for (int group : List.of(1, 2, 2, 1)) {
        String renamed = key(group);
        String line = form + "; TS.ADD NEW " + (time + 10) + " 1; TS.GET SUMS";
        expect(line.replace("NEW", renamed), "[:" + time + ", +1]");
        expect("GET {RAW}n", "$1");
        raw = renamed;
        time += 10;
      }
    }
  }

  @Test
  void renamingOneDestinationToAnotherEndsTheOthersRule() {
    expect("TS.CREATE most; TS.CREATERULE RAW most AGGREGATION max 10; RENAME SUMS most", "+OK");
    expect("TS.MADD RAW 1 2 RAW 2 3 RAW 10 1; TS.GET most", "[:0, +5]");
  }

  @Test
  void replacingTheOnlyNaNOfABucketCorrectsItsCount() {
    expect("TS.CREATE gaps; TS.CREATERULE RAW gaps AGGREGATION countnan 10", "+OK");
    expect("TS.MADD RAW 11 nan RAW 20 1; TS.GET gaps", "[:10, +1]");
    expect("TS.ADD RAW 11 4 ON_DUPLICATE LAST; TS.GET gaps", "[:10, +0]");
  }

  @Test
  void aRuleWritesOnlyWhatItsWriterMay() {
    expect("ACL SETUSER ann on nopass +@all ~RAW %R~SUMS", "+OK");
    expect("AUTH ann x; TS.MADD RAW 0 1 RAW 10 2; TS.GET SUMS", "[]");
    expect("ACL SETUSER ann ~SUMS; AUTH ann x; TS.ADD RAW 20 1; TS.RANGE SUMS - +", "[[:10, +2]]");

    expect("ACL SETUSER bob on nopass +@all ~* keyspace=b", "+OK");
    expect("AUTH bob x; TS.CREATE RAW; TS.CREATE SUMS; TS.QUERYINDEX room=a", "[]");
    expect(
        "TS.CREATERULE keyspace:b:RAW SUMS AGGREGATION sum 10",
        "-ERR TSDB: the source key and destination key should be in the same keyspace");
    expect("AUTH bob x; TS.CREATERULE RAW SUMS AGGREGATION sum 10", "+OK");
    expect("AUTH bob x; TS.MADD RAW 50 7 RAW 60 1; TS.GET SUMS", "[:50, +7]");
    expect("RENAME RAW keyspace:b:RAW; AUTH bob x; TS.ADD RAW 70 1", ":70");
    expect("TS.RANGE SUMS - +", "[[:10, +2]]");
  }

  @Test
  @Tag("long")
  void aBatchThatWouldRewriteTooManyChunksChangesNothing() {
    expect("TS.ADD SUMS 99999999 1", ":99999999");
    String samples =
        IntStream.range(0, 110_000)
            .mapToObj(i -> " RAW " + 10 * i + " 1")
            .collect(Collectors.joining());
    assertEquals(
        "-ERR the command has to look at more than 5000000 elements; not executed",
        call(named("TS.MADD" + samples)));
    expect("TS.GET RAW", "[]");
    expect("TS.MADD RAW 0 1 RAW 10 1; TS.RANGE SUMS 0 99", "[[:0, +1]]");
  }

  @Test
  void newSeriesIgnoreCloseSamplesAsConfigured() {
    expect("CONFIG SET ts-ignore-max-time-diff 5 ts-ignore-max-val-diff 0.5", "+OK");
    expect("TS.ADD k 1 1 DUPLICATE_POLICY LAST; TS.MADD k 2 1.4 k 3 1.6 k 9 1.6", "[:1, :3, :9]");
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
  void aLabelQueryInSlicesHasTheResultOfOneInATransaction() {
    // The empty buckets between the two samples make each series cost a fifth of a slice of work.
    for (int i = 0; i < 12; i++) {
      String key = key(1 + i % 2);
      expect("TS.ADD " + key + " 0 " + i + " LABELS room a", ":0");
      expect("TS.ADD " + key + " 7000 1", ":7000");
    }
    expect("TS.ADD RAW 5 100", ":5");
    String query =
        "TS.MRANGE - + LATEST AGGREGATION sum 1 EMPTY FILTER room=a GROUPBY room REDUCE sum";
    String reply = call(query);
    assertTrue(reply.contains("[:0, +166]") && reply.contains("[:7000, +12]"));
    expect("MULTI; " + query + "; EXEC", "[" + reply.replace("*[", "[") + "]");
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
