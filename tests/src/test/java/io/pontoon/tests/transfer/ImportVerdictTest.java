package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamWriter;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command's exit code and its "safe to switch" are correct, and it cleans up after itself. */
@Tag("integration")
class ImportVerdictTest {
  private static final String SAFE = "safe to switch";

  private final Launcher launcher = new Launcher("import");
  private final Path output = launcher.dir().resolve("output");
  private RedisServer redis = new RedisServer("--repl-diskless-sync-delay", "0");
  private static DevServer pontoon;

  @BeforeAll
  static void startPontoon() {
    pontoon = new DevServer(4);
  }

  @AfterAll
  static void stopPontoon() {
    pontoon.close();
  }

  @BeforeEach
  void begin() {
    call(pontoon, "FLUSHALL");
    call(pontoon, "FUNCTION", "FLUSH");
    call(redis, "MSET", "a", "1", "b", "2");
  }

  @AfterEach
  void end() {
    launcher.close();
    redis.close();
    call(pontoon, "CONFIG", "SET", "expiry-paused-until", "0");
  }

  private String[] arguments(Object... more) {
    return Stream.concat(
            Stream.of("import", "--to", "127.0.0.1:" + pontoon.port()), Stream.of(more))
        .map(word -> word instanceof Integer port ? "--from=127.0.0.1:" + port : word.toString())
        .toArray(String[]::new);
  }

  /**
   * Runs the command and checks its exit code and output. A number among the arguments means the
   * source at that port.
   */
  private void assertEnds(int exit, String text, Object... more) {
    Processes.Ended ended = launcher.run(arguments(more));
    assertEquals(exit, ended.exit(), ended.text());
    assertTrue(ended.text().contains(text), ended.text());
  }

  private void awaitOutput(String text) {
    Await.until(
        () -> text + " in " + Processes.read(output),
        Await.PATIENCE,
        () -> Processes.read(output).contains(text));
  }

  private int stop(Process process) throws InterruptedException {
    process.destroy();
    return process.waitFor();
  }

  private String paused() {
    return call(pontoon, "CONFIG", "GET", "expiry-paused-until").texts().getLast();
  }

  @Tag("long")
  @Test
  void aSignalLeavesTheRightTtlsAndExpiryRunning() throws InterruptedException {
    call(redis, "PEXPIREAT", "a", "4102444800000");
    Process process = launcher.start(output, arguments(redis.port()));
    awaitOutput(SAFE);
    assertNotEquals("0", paused());
    call(redis, "SET", "last", "1");
    assertEquals(0, stop(process), () -> Processes.read(output));
    assertEquals("0", paused());
    Contents.assertEqual(List.of(redis.port()), pontoon);
  }

  @Tag("long")
  @Test
  void afterAKillKeysExpireAgainByThemselves() {
    Process process = launcher.start(output, arguments(redis.port()));
    awaitOutput(SAFE);
    call(redis, "SET", "short", "1", "EX", "5");
    RedisCluster.await(pontoon, "1", "EXISTS", "short");
    process.destroyForcibly();
    RedisCluster.await(pontoon, "0", "EXISTS", "short");
  }

  @Tag("long")
  @Test
  void aSignalWhileWritesAreMissingIsAFailure() throws InterruptedException {
    try (CuttingProxy proxy = new CuttingProxy(redis.port())) {
      Process process = launcher.start(output, arguments(proxy.port()));
      awaitOutput(SAFE);
      proxy.downDuring(() -> {
        call(redis, "SET", "missing", "1");
        process.destroy();
        process.onExit().join();
      });
      assertEquals(1, process.waitFor());
      awaitOutput("stopped without the source's last writes");
    }
  }

  @Tag("long")
  @Test
  void aSignalWhileWritersRunIsAFailure() {
    try (RandomWriter writer = new RandomWriter(1, List.of(redis.port()));
        RunningImport running = new RunningImport(redis.port(), pontoon)) {
      running.await(SAFE);
      writer.await(10);
      assertFalse(running.stop(), running::output);
    }
  }

  @Test
  void aRefusedWriteShowsAtOnce() throws InterruptedException {
    Process process = launcher.start(output, arguments(redis.port()));
    awaitOutput(SAFE);
    call(pontoon, "SET", "list", "a string");
    call(redis, "RPUSH", "list", "x");
    awaitOutput("bytes behind; NOT TAKEN: 1 RPUSH commands");
    awaitOutput("Do not switch now");
    assertEquals(1, stop(process));
  }

  @Tag("long")
  @Test
  void keysThatOnlyPontoonHasAreNeverPassedOver() {
    assertEnds(0, "taken: 2 keys", redis.port(), "--until-caught-up");
    call(redis, "DEL", "b");
    assertEnds(1, "already has 1 of the source's keys", redis.port(), "--until-caught-up");
    assertEnds(
        1, "1 keys that the source does not", redis.port(), "--until-caught-up", "--replace");
    assertEnds(1, "1 keys that only Pontoon has (for example b)", redis.port(), "--compare-only");
    assertEnds(
        0, "all alike", redis.port(), "--until-caught-up", "--replace", "--merge", "--compare");
    assertEnds(
        1,
        "1 keys that the source does not",
        redis.port(),
        "--until-caught-up",
        "--replace",
        "--scan");
    assertEquals("2", call(pontoon, "GET", "b").text());
    call(redis, "SAVE");
    Path dump = Path.of(call(redis, "CONFIG", "GET", "dir").texts().getLast(), "dump.rdb");
    assertEnds(1, "1 keys that only Pontoon has", dump, "--replace", "--compare");
    assertEnds(0, "all alike", redis.port(), "--until-caught-up", "--flush", "--compare");
    call(pontoon, "EXPIRE", "a", "1000");
    assertEnds(1, "1 keys with another TTL", redis.port(), "--compare-only");
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"--connections=1", "--scan"})
  void unsupportedDataIsRefusedBeforeTheFirstKey(String how) {
    redis.close();
    redis =
        RedisServer.ofRelease("redis-8.8", "--repl-diskless-sync-delay", "0", "--databases", "20");
    try (RespConnection source = redis.connect()) {
      source.ask("SET", "a", "1");
      source.ask("VADD", "vectors", "VALUES", "2", "1", "2", "one");
      source.ask("ARSET", "array", "0", "x");
      source.ask("SELECT", "17");
      source.ask("MSET", "a", "1", "b", "2");
    }
    Processes.Ended refused = launcher.run(arguments(redis.port(), "--until-caught-up", how));
    assertEquals(1, refused.exit());
    for (String text : List.of("2 keys of databases above 15", "--skip-unsupported")) {

      assertTrue(refused.text().contains(text), refused.text());
    }
    assertEquals(0, call(pontoon, "DBSIZE").number());
    assertEnds(
        0,
        "skipped as asked: 2 keys",
        redis.port(),
        "--until-caught-up",
        how,
        "--skip-unsupported",
        "--compare");
    assertEquals(
        List.of("a", "array", "vectors"),
        call(pontoon, "KEYS", "*").texts().stream().sorted().toList());
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"--connections=1", "--scan"})
  void largeArraysAndVectorSetsArriveExactly(String how) {
    redis.close();
    redis = RedisServer.ofRelease("redis-8.8", "--repl-diskless-sync-delay", "0");
    String fill =
        """
        for i = 1, 1200 do
          local text, x, y = string.rep('t', 150) .. i, math.sin(i), math.cos(3 * i)
          redis.call('ARINSERT', 'array', i, i / 8, text)
          redis.call('VADD', 'q8', 'VALUES', 3, x, y, 1, i, 'SETATTR', text, 'EF', 9)
          redis.call('VADD', 'f32', 'REDUCE', 2, 'VALUES', 3, x, y, 1, text, 'NOQUANT', 'EF', 9)
        end
        redis.call('VADD', 'bin', 'VALUES', 2, 1, -1, 'e', 'BIN', 'M', 5)
        redis.call('ARSET', 'array', '18446744073709551614', 'last')
        """;
    call(redis, "EVAL", fill, "0");
    assertEnds(0, "4 keys", redis.port(), "--until-caught-up", how, "--compare");
    assertEquals(1200, call(pontoon, "VCARD", "f32").number());
    assertEquals(3600, call(pontoon, "ARNEXT", "array").number());
    assertReadInPagesAsDumped("q8");
    assertReadInPagesAsDumped("bin");
  }

  /**
   * Asserts that a vector set gives the same summary when it is read page by page as when it is
   * dumped. The import's comparison reads it page by page if it is too large for DUMP.
   */
  private void assertReadInPagesAsDumped(String key) {
    ValueSummary paged = ValueSummary.ofPages(0);
    try (RespConnection ours = pontoon.connect()) {
      paged.largeModule(
          ModuleType.VECTOR_SET,
          (command, rest) ->
              ours.call(
                  Stream.concat(
                          Stream.of(command, key),
                          Words.of(rest).stream().map(word -> new String(word, ISO_8859_1)))
                      .toArray(String[]::new)));
    }
    assertTrue(paged.isAlike(ValueSummary.of(call(redis, "DUMP", key), 0)));
  }

  @Tag("long")
  @Test
  void aKeyThatLeavesASkippedDatabaseIsNotPassedOver() throws InterruptedException {
    redis.close();
    redis = new RedisServer("--repl-diskless-sync-delay", "0", "--databases", "20");
    Process process = launcher.start(output, arguments(redis.port(), "--skip-unsupported"));
    awaitOutput(SAFE);
    try (RespConnection source = redis.connect()) {
      source.ask("SELECT", "17");
      source.ask("SET", "high", "1");
      source.ask("MOVE", "high", "0");
    }
    assertEquals(1, stop(process));
    awaitOutput("NOT TAKEN: 1 MOVE commands");
  }

  @Tag("long")
  @Test
  void theClusterIsRefusedAsItsOwnSource() {
    call(pontoon, "SET", "own", "1");
    try (CuttingProxy otherAddress = new CuttingProxy(pontoon.port())) {
      assertEnds(1, "the same cluster", otherAddress.port(), "--flush", "--until-caught-up");
    }
    assertEquals(1, call(pontoon, "DBSIZE").number());
  }

  private static String library(String name, int result) {
    return "#!lua name=%s\nredis.register_function('%s', function() return %d end)"
        .formatted(name, name, result);
  }

  @Tag("long")
  @Test
  void functionLibrariesAreFollowedAndCompared() {
    call(redis, "FUNCTION", "LOAD", library("kept", 1));
    call(redis, "FUNCTION", "LOAD", library("deleted", 1));
    try (RunningImport running = new RunningImport(redis.port(), pontoon, Flag.SCAN)) {
      running.await(SAFE);
      call(redis, "FUNCTION", "DELETE", "deleted");
      call(redis, "FUNCTION", "LOAD", "REPLACE", library("kept", 2));
      running.assertSwitches(List.of(redis.port()), pontoon);
    }
    assertEquals(2, call(pontoon, "FCALL", "kept", "0").number());
    assertTrue(call(pontoon, "FCALL", "deleted", "0").isError());

    call(redis, "FUNCTION", "LOAD", "REPLACE", library("kept", 3));
    assertEnds(1, "DIFFERENT: 1 function libraries", redis.port(), "--compare-only");
    call(redis, "SAVE");
    Path dump = Path.of(call(redis, "CONFIG", "GET", "dir").texts().getLast(), "dump.rdb");
    assertEnds(1, "DIFFERENT: 1 function libraries", dump, "--compare-only");
  }

  @Tag("long")
  @Test
  void librariesThatCannotBeListedAreRefusedBeforeTheFirstKey() {
    call(redis, "FUNCTION", "LOAD", library("hidden", 1));
    call(redis, "ACL", "SETUSER", "default", "-function");
    assertEnds(1, "allow +function|list", redis.port(), "--scan", "--until-caught-up");
    assertEquals(0, call(pontoon, "DBSIZE").number());
    assertEnds(
        0, "cannot be copied", redis.port(), "--scan", "--until-caught-up", "--skip-unsupported");
  }

  @Tag("long")
  @Test
  void successNeedsTheFinalComparisonAlsoWithoutReadRights()
      throws IOException, InterruptedException {
    call(redis, "ACL", "SETUSER", "default", "resetkeys", "~a");
    assertEnds(1, "~*", redis.port(), "--scan", "--until-caught-up");
    assertEquals(0, call(pontoon, "DBSIZE").number());
    assertEnds(0, "second snapshot", redis.port(), "--until-caught-up");

    for (String keys : List.of("~a", "~*")) {
      call(redis, "ACL", "SETUSER", "default", keys);
      Files.deleteIfExists(output);
      Process process = launcher.start(output, arguments(redis.port(), "--flush"));
      awaitOutput(SAFE);
      call(pontoon, "DEL", "b");
      assertEquals(1, stop(process), () -> Processes.read(output));
      awaitOutput("keys that Pontoon lacks");
    }
  }

  @Tag("long")
  @Test
  void aConsumerKeepsTheTimeOfItsLastDelivery() throws IOException {
    // A stream as Redis 7.2 dumps it, with a consumer that was seen but never got an entry.
    ValueWriter value = new ValueWriter(64);
    StreamWriter stream = new StreamWriter(value, ValueForm.STREAM_LISTPACKS_3);
    stream.endEntries(0);
    IntStream.range(0, 7).forEach(_ -> stream.number(0));
    stream.number(1);
    stream.name(new byte[] {'g'});
    IntStream.range(0, 4).forEach(_ -> stream.number(0));
    stream.number(1);
    stream.name(new byte[] {'c'});
    stream.time(1_000);
    stream.time(-1);
    stream.number(0);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes("REDIS0011".getBytes(StandardCharsets.US_ASCII));
    file.writeBytes(new byte[] {ValueForm.STREAM_LISTPACKS_3, 1, 's'});
    file.write(value.array(), 1, value.length() - 1);
    file.writeBytes(new byte[] {-1, 0, 0, 0, 0, 0, 0, 0, 0});
    assertEnds(
        0, "compared: 1", Files.write(launcher.dir().resolve("dump.rdb"), file.toByteArray()));
    String inactive = "return redis.call('XINFO', 'CONSUMERS', KEYS[1], 'g')[1][8]";
    assertEquals(-1, call(pontoon, "EVAL", inactive, "1", "s").number());
  }

  @Tag("long")
  @Test
  void theDocumentedReplicaUserIsEnough() {
    call(redis, "ACL", "SETUSER", "replica", "on", ">secret", "+psync", "+replconf", "+ping");
    Endpoint source =
        new Endpoint(RunningImport.at(redis.port()).place(), new Access(null, "replica", "secret"));
    try (RunningImport running = new RunningImport(source, pontoon.port())) {
      running.await(SAFE);
      call(redis, "INCR", "a");
      running.assertSwitches(List.of(redis.port()), pontoon);
    }
  }

  @Tag("long")
  @Test
  void aLinkThatSilentlyStallsIsReplaced() {
    try (CuttingProxy proxy = new CuttingProxy(redis.port());
        RunningImport running = new RunningImport(proxy.port(), pontoon)) {
      running.await(SAFE);
      proxy.stall();
      call(redis, "INCR", "a");
      RedisCluster.await(pontoon, "2", "GET", "a");
      running.assertSwitches(List.of(redis.port()), pontoon);
    }
  }

  @Tag("long")
  @Test
  void aBrokenConnectionToPontoonLosesNothing() {
    try (CuttingProxy proxy = new CuttingProxy(pontoon.port());
        RandomWriter writer = new RandomWriter(1, List.of(redis.port()));
        RunningImport running = new RunningImport(RunningImport.at(redis.port()), proxy.port())) {
      running.await(SAFE);
      proxy.downDuring(() -> writer.await(300));
      running.await("starting over");
      running.awaitNext("; 0 bytes behind");
      writer.stop();
      running.assertSwitches(List.of(redis.port()), pontoon);
    }
  }

  @Tag("long")
  @Test
  void aSourceThatRestartsEmptyDoesNotEmptyPontoon() throws InterruptedException {
    Process process = launcher.start(output, arguments(redis.port()));
    awaitOutput(SAFE);
    redis.kill();
    redis.start();
    assertEquals(1, process.waitFor());
    awaitOutput("has come back empty");
    assertEquals(2, call(pontoon, "DBSIZE").number());
  }

  @Tag("long")
  @Test
  void aSourceThatRestartsAndGetsOneKeyDoesNotEmptyPontoon() throws InterruptedException {
    try (CuttingProxy proxy = new CuttingProxy(redis.port())) {
      Process process = launcher.start(output, arguments(proxy.port()));
      awaitOutput(SAFE);
      proxy.downDuring(() -> {
        redis.kill();
        redis.start();
        call(redis, "SET", "new", "1");
      });
      assertEquals(1, process.waitFor());
    }
    assertEquals(2, call(pontoon, "EXISTS", "a", "b", "new").number());
    assertEquals("1", call(pontoon, "GET", "a").text());
  }

  @Tag("long")
  @Test
  void whatTheSourceUserCannotSeeIsAFailure() {
    call(redis, "ACL", "SETUSER", "default", "-@all", "+@read", "+acl");
    assertEnds(1, "+function|list", redis.port(), "--until-caught-up");
    call(redis, "ACL", "SETUSER", "default", "+function|list");
    assertEnds(1, "+select", redis.port(), "--until-caught-up");
    assertEquals(0, call(pontoon, "DBSIZE").number());
  }

  @Tag("long")
  @Test
  void whatTheTargetUserCannotSeeIsAFailure() {
    try {
      call(pontoon, "CONFIG", "SET", "default-expiry", "1000");
      call(pontoon, "ACL", "SETUSER", "default", "-config");
      assertEnds(1, "default-expiry would give", redis.port(), "--until-caught-up");
      call(pontoon, "ACL", "SETUSER", "default", "-info");
      assertEnds(1, "allow +info", redis.port(), "--until-caught-up", "--scan");
      assertEquals(0, call(pontoon, "DBSIZE").number());
    } finally {
      call(pontoon, "ACL", "SETUSER", "default", "+@all");
      call(pontoon, "CONFIG", "SET", "default-expiry", "0");
    }
  }

  @Tag("long")
  @Test
  void evictionsAfterTheLastWriteAreAFailure() {
    call(redis, "EVAL", "for i = 1, 500 do redis.call('SETRANGE', i, 20000, 'x') end", "0");
    try {
      call(pontoon, "CONFIG", "SET", "maxmemory", "8mb", "maxmemory-policy", "allkeys-lru");
      assertEnds(1, "maxmemory", redis.port(), "--until-caught-up");
    } finally {
      call(pontoon, "CONFIG", "SET", "maxmemory", "0", "maxmemory-policy", "noeviction");
    }
  }

  @Tag("long")
  @Test
  void flushDeletesLibrariesAndADumpMayEndWithAMark() throws IOException {
    call(pontoon, "FUNCTION", "LOAD", library("stale", 1));
    call(redis, "SAVE");
    Path dump = Path.of(call(redis, "CONFIG", "GET", "dir").texts().getLast(), "dump.rdb");
    Files.writeString(dump, "0f".repeat(20), StandardOpenOption.APPEND);
    assertEnds(0, "all alike", dump, "--flush", "--compare");
    assertTrue(call(pontoon, "FCALL", "stale", "0").isError());
  }

  @Tag("long")
  @Test
  void aWritableReplicaIsRefused() {
    try (RedisServer replica =
        new RedisServer(
            "--replicaof", "127.0.0.1", "" + redis.port(), "--replica-read-only", "no")) {
      assertEnds(1, "is a writable replica", replica.port(), "--until-caught-up");
    }
  }

  @Tag("long")
  @Test
  void theSourceDoesNotFailOverToTheImport() {
    try (RunningImport running = new RunningImport(redis.port(), pontoon)) {
      running.await(SAFE);
      call(redis, "INCR", "a");
      RedisCluster.await(pontoon, "2", "GET", "a");
      assertEquals("OK", call(redis, "FAILOVER", "TIMEOUT", "1500").text());
      RedisCluster.await(redis, "master_failover_state:no-failover", "INFO", "replication");
      assertEquals(3, call(redis, "INCR", "a").number());
      running.assertSwitches(List.of(redis.port()), pontoon);
    }
  }

  @Tag("long")
  @Test
  void valuesLargerThanDumpAllowsAreTakenAndCompared() {
    call(redis, "SETRANGE", "large", "" + (20 << 20), "end");
    String fill =
        """
        local long = string.rep('x', 1024 * 1024)
        for i = 1, 70 do redis.call('RPUSH', 'list', i .. long) end
        """;
    call(redis, "EVAL", fill, "0");
    assertEnds(0, "compared: 4 keys, all alike", redis.port(), "--until-caught-up", "--compare");
    assertEquals((20 << 20) + 3, call(pontoon, "STRLEN", "large").number());
    call(pontoon, "LSET", "list", "69", "y".repeat(1 << 20));
    assertEnds(1, "1 keys with another value (for example list)", redis.port(), "--compare-only");
  }

  @Tag("long")
  @Test
  void anAofIsTakenWholeOrNotAtAll() throws IOException {
    Path aof = launcher.dir().resolve("appendonly.aof");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String line :
        List.of("SET n 1 PXAT 1000", "INCR n", "PERSIST n", "RPUSH l a", "MULTI", "INCR n")) {
      bytes.write(RespConnection.encode(List.of(line.split(" "))));
    }
    Files.write(aof, bytes.toByteArray());
    assertEnds(1, "ends inside a transaction; redis-check-aof --fix", aof);
    assertEquals(0, call(pontoon, "DBSIZE").number());
    Files.write(aof, RespConnection.encode(List.of("EXEC")), StandardOpenOption.APPEND);
    assertEnds(0, "then executed: 5 commands", aof);
    assertEnds(1, "already has 2 of the source's keys", aof);
    assertEnds(0, "then executed: 5 commands", aof, "--replace");
    assertEquals("3", call(pontoon, "GET", "n").text());
    assertEquals(1, call(pontoon, "LLEN", "l").number());
    assertEquals("0", paused());
  }
}
