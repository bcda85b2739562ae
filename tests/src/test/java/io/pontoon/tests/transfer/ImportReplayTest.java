package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An import succeeds exactly if the data is equal, also where writes cannot be replayed. */
@Tag("integration")
@Tag("long")
class ImportReplayTest {
  private static final String SAFE = "safe to switch";

  /**
   * The initial data. It has two series whose open compaction buckets cannot be recomputed from
   * their samples. The bucket of {@code a} includes a sample that has since expired. The bucket of
   * {@code b} lacks a sample that was added before the compaction rule.
   */
  private static final String BASE =
      """
      TS.CREATE a; TS.CREATE a:sum; TS.CREATERULE a a:sum AGGREGATION sum 10; TS.ALTER a RETENTION 2;
      TS.ADD a 1 1; TS.ADD a 8 1; TS.ADD b 1 9; TS.CREATE b:avg;
      TS.CREATERULE b b:avg AGGREGATION avg 10; TS.ADD b 2 1; TS.ADD b 3 2;
      BF.RESERVE full 0.001 1 NONSCALING; VADD vectors VALUES 2 1 2 e; SET plain 1\
      """;

  private static DevServer source;
  private static DevServer pontoon;
  private MockMaster master;

  @BeforeAll
  static void start() {
    source = new DevServer(1);
    pontoon = new DevServer(6);
  }

  @AfterAll
  static void stop() {
    source.close();
    pontoon.close();
  }

  @BeforeEach
  void begin(@TempDir Path directory) throws IOException {
    call(pontoon, "FLUSHALL");
    call(source, "FLUSHALL");
    setDefaults("block", "0", "100");
    master = new MockMaster(source, directory);
    write(BASE);
  }

  @AfterEach
  void end() throws IOException {
    master.close();
  }

  private static void setDefaults(String policy, String ignoredTime, String capacity) {
    call(source, "CONFIG", "SET", "ts-duplicate-policy", policy, "bf-initial-size", capacity);
    call(source, "CONFIG", "SET", "ts-ignore-max-time-diff", ignoredTime);
  }

  private static Stream<String[]> commands(String text) {
    return Stream.of(text.split(";", -1)).map(command -> command.strip().split(" ", -1));
  }

  private void write(String text) {
    commands(text).forEach(master::write);
  }

  /**
   * Asserts that both sides have equal data. It first closes their open buckets, which reveals the
   * buckets' state.
   */
  private static void assertEqualData() {
    assertEquals(contents(source), contents(pontoon));
    Stream.of(source, pontoon)
        .forEach(side -> call(side, "TS.MADD a 29 5 a 99 1 b 9 7 b 99 1".split(" ", -1)));
    assertEquals(contents(source), contents(pontoon));
  }

  private static Map<String, List<Reply>> contents(Target server) {
    Map<String, List<Reply>> contents = new TreeMap<>();
    for (String key : call(server, "KEYS", "*").texts()) {
      boolean isSeries = call(server, "TYPE", key).text().equals("TSDB-TYPE");
      Reply detail = isSeries ? call(server, "TS.GET", key, "LATEST") : call(server, "TYPE", key);
      contents.put(key, List.of(call(server, "DUMP", key), detail));
    }
    return contents;
  }

  @ParameterizedTest
  @CsvSource({"true,''", "false,''", "false,CONFIG", "true,DUMP", "true,TS.INFO"})
  void whatIsNotReproducedIsCopiedAtTheSwitch(boolean verifies, String denied) {
    setDefaults("sum", "5", "500");
    master.deny(List.of(denied));
    Flag[] flags = verifies ? new Flag[] {Flag.VERIFY} : new Flag[0];
    try (RunningImport running = new RunningImport(master.port(), pontoon, flags)) {
      running.await(SAFE);
      String start = running.output();
      String named = denied.equals("CONFIG") ? "CONFIG GET is refused" : "ts-duplicate-policy";
      assertTrue(start.contains(named) && start.indexOf(named) < start.indexOf(SAFE), start);
      write(
          """
          TS.ADD new 1 1; TS.ADD new 1 2; TS.MADD new 1 4; RENAME new renamed; BF.ADD filter x;
          BF.ADD full x; BF.ADD full y; TS.ALTER b CHUNK_SIZE 128; TS.CREATE counter;
          TS.CREATE counter:sum; TS.CREATERULE counter counter:sum AGGREGATION sum 1;
          TS.INCRBY counter 1; TS.INCRBY counter 2\
          """);
      call(source, "VADD", "vectors", "VALUES", "2", "5", "1", "e");
      assertTrue(running.stop(), running::output);
    }
    assertEqualData();
  }

  @Test
  void aScanReproducesOpenBuckets() {
    try (RunningImport running =
        new RunningImport(master.port(), pontoon, Flag.SCAN, Flag.UNTIL_CAUGHT_UP)) {
      assertTrue(running.succeeds(), running::output);
    }
    assertEqualData();
  }

  @Test
  void anOpenBucketThatHasLostSamplesNeedsASnapshot() {
    String rule =
        "TS.CREATE c RETENTION 2; TS.CREATE c:avg; TS.CREATERULE c c:avg AGGREGATION avg 100000;"
            + IntStream.range(1, 2000)
                .mapToObj(time -> " c " + time + " " + time)
                .reduce("TS.MADD", String::concat);
    try (RunningImport running = new RunningImport(master.port(), pontoon, Flag.VERIFY)) {
      running.await(SAFE);
      setDefaults("last", "0", "100");
      write(rule);
      assertTrue(running.stop(), running::output);
      assertTrue(running.output().contains("second snapshot"), running::output);
    }
    assertEquals("1000", call(pontoon, "TS.GET", "c:avg", "LATEST").parts().getLast().text());
    try (RunningImport running =
        new RunningImport(master.port(), pontoon, Flag.SCAN, Flag.FLUSH, Flag.UNTIL_CAUGHT_UP)) {
      assertFalse(running.succeeds(), running::output);
      assertTrue(running.output().contains("samples that have expired"), running::output);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVectorOfRedisIsCopiedAgainUnlessItKeepsChanging(boolean keepsChanging) {
    try (RedisServer redis =
        RedisServer.ofRelease("redis-8.8", "--repl-diskless-sync-delay", "0")) {
      call(redis, "VADD", "v", "VALUES", "2", "1", "0", "e", "NOQUANT");
      AtomicBoolean isWriting = new AtomicBoolean(keepsChanging);
      try (RunningImport running = new RunningImport(redis.port(), pontoon, Flag.VERIFY)) {
        running.await(SAFE);
        call(redis, "VADD", "v", "VALUES", "2", "0", "1", "e", "NOQUANT");
        CompletableFuture<Void> writer =
            CompletableFuture.runAsync(() -> {
              for (int i = 1; isWriting.get(); i++) {
                call(redis, "VADD", "v", "VALUES", "2", "1", "" + i, "e", "NOQUANT");
              }
            });
        boolean succeeds = running.stop();
        isWriting.set(false);
        writer.join();
        assertEquals(!keepsChanging, succeeds, running::output);
        assertEquals(keepsChanging, running.output().contains("still being written to"));
      }
      assertTrue(
          keepsChanging || call(pontoon, "VEMB", "v", "e").texts().equals(List.of("0", "1")));
    }
  }

  /** Imports the source's data and these commands as an AOF, and returns the output. */
  private String importAof(String log, boolean succeeds) throws IOException {
    Path file = master.save();
    for (String[] command : commands(log).toList()) {
      Files.write(file, RespConnection.encode(List.of(command)), StandardOpenOption.APPEND);
    }
    write(log);
    List<String> lines = new ArrayList<>();
    TransferReport report = new TransferReport();
    new FileImport(file, report)
        .run(
            new Destination(RunningImport.at(pontoon.port()), 1),
            ImportOptions.of(Flag.VERIFY),
            lines::add);
    String output = String.join("\n", lines) + RunningImport.shown(report);
    assertEquals(succeeds, report.isWhole(), output);
    return output;
  }

  @Test
  void anAofMayCloseBucketsAndOverfillFilters() throws IOException {
    String output = importAof("TS.ADD a 21 1; BF.ADD full x; BF.ADD full y; BF.MADD full z", true);
    assertTrue(output.contains("does not record its server's defaults"), output);
    assertEqualData();
  }

  @Test
  void anAofThatNeedsOtherDefaultsNamesThem() throws IOException {
    String output = importAof("TS.ADD new 1 1; TS.MADD new 1 2", false);
    assertTrue(output.matches("(?s).*NOT TAKEN: 1 TS.MADD.*ts-duplicate-policy.*"), output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TS.INCRBY counter 1", "CF.LOADCHUNK filter 1 header"})
  void anAofThatLacksDataIsRefusedBeforeTheFirstKey(String log) throws IOException {
    assertTrue(importAof(log, false).contains("BGREWRITEAOF"));
    assertEquals(0, call(pontoon, "DBSIZE").number());
  }
}
