package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.transfer.MockMirror.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An import from a mirror leaves a whole cut in the standby, or says that it has not. */
@Tag("integration")
class StandbyImportTest {
  static final String USER =
      "ACL SETUSER standby reset on >secret ~* +@read +@write +@connection +info +time"
          + " +cluster|info +function|list +config|get +config|set +ft.config";
  private static final String LEVEL = "; 0 bytes behind";

  private static DevServer standby;
  private MockMirror mirror;

  @BeforeAll
  static void startStandby() {
    standby = new DevServer(3);
  }

  @AfterAll
  static void stopStandby() {
    standby.close();
  }

  @BeforeEach
  void begin() throws IOException {
    mirror = new MockMirror();
    assertEquals("OK", ask(USER));
    StandbyRig.forgetRole(standby);
    ask("CONFIG SET expiry-paused-until 0");
    ask("FLUSHALL");
    ask("SET old 1");
  }

  @AfterEach
  void end() throws IOException {
    mirror.close();
  }

  private static String ask(String line) {
    return call(standby, line.split(" ")).utf8();
  }

  private static List<String> keys() {
    return call(standby, "KEYS", "*").texts().stream().sorted().toList();
  }

  private RunningImport start(Flag... flags) {
    Access login = new Access(null, "standby", "secret");
    return new RunningImport(
        SentinelLookup.none(RunningImport.at(mirror.port())),
        new Endpoint(RunningImport.at(standby.port()).place(), login),
        flags);
  }

  private RunningImport follow() throws IOException {
    mirror.restart(State.READY, "a");
    RunningImport running = start(Flag.FLUSH);
    running.await(LEVEL);
    return running;
  }

  private static void assertFails(RunningImport running, String text) {
    String message = assertThrows(CompletionException.class, running::succeeds).getMessage();
    assertTrue(message.contains(text), message);
  }

  private static void assertPrinted(RunningImport running, String text) {
    assertTrue(running.output().contains(text), running::output);
  }

  private void cutTwoDumps() throws IOException {
    int before = mirror.dumps();
    mirror.restart(State.CUTS_DUMP, "never");
    Await.until(() -> "two dumps", Await.PATIENCE, () -> mirror.dumps() >= before + 2);
  }

  @Test
  void theLastCutStaysUntilAWholeDumpHasArrived() throws IOException {
    try (RunningImport running = start(Flag.FLUSH)) {
      running.await("waiting for the source");
      mirror.restart(State.LOADING);
      running.await("LOADING");
      cutTwoDumps();
      assertEquals(List.of("old"), keys());
      mirror.restart(State.READY, "a");
      running.await(LEVEL);
      mirror.restart(State.LOADING);
      running.awaitNext("loading; Pontoon holds a whole cut");
      cutTwoDumps();
      assertEquals(List.of("a"), keys());
      mirror.restart(State.READY, "b");
      running.awaitNext(LEVEL);
      assertTrue(running.stop(), running::output);
      assertEquals(List.of("b"), keys());
      assertFalse(running.output().matches("(?s).*(note|warning):.*"), running::output);
    }
  }

  @Test
  void aBatchWithoutItsEndIsNotBegun() throws IOException {
    try (RunningImport running = follow()) {
      mirror.batch("SET whole 1");
      mirror.beginBatch("SET", "half", "1");
      running.awaitNext("then 1 commands" + LEVEL);
      mirror.restart(State.ABSENT);
      assertFalse(running.stop());
      assertPrinted(running, "holds a whole cut, but may lack");
      assertEquals(List.of("a", "whole"), keys());
    }
  }

  @Test
  void aBegunBatchIsFinishedAfterAStopAndANewHistory() throws IOException {
    int count = 20_000;
    try (RunningImport running = follow()) {
      mirror.batch(IntStream.range(0, count).mapToObj(i -> List.of("SET", "k" + i, "EX")).toList());
      RedisCluster.await(standby, "1", "EXISTS", "k0");
      mirror.restart(State.CUTS_DUMP, "never");
      running.stop();
      assertPrinted(running, "Pontoon holds a whole cut");
      assertEquals(count + 1, call(standby, "DBSIZE").number());
    }
  }

  private static String list(int elements) {
    ValueWriter value = new ValueWriter(256);
    value.begin(ValueForm.LIST);
    for (int i = 0; i < elements; i++) {
      byte[] element = (i + "x".repeat(100)).getBytes(ISO_8859_1);
      value.string(element, 0, element.length);
    }
    value.count(elements);
    value.end();
    return new String(value.array(), 0, value.length(), ISO_8859_1);
  }

  @Test
  void overdueKeysOfAnySizeWaitForTheirNewDeadlines() throws IOException {
    ask("CONFIG SET proto-max-bulk-len 1mb");
    try (RunningImport running = follow()) {
      List<List<String>> commands = new ArrayList<>();
      commands.add(List.of("SET", "large", "replaced"));
      commands.add(List.of("RESTORE", "large", "1000", list(20_000), "REPLACE", "ABSTTL"));
      commands.add(List.of("RPUSH", "large", "last"));
      commands.add(List.of("RESTORE", "small", "1000", list(2), "REPLACE", "ABSTTL"));
      commands.add(List.of("SET", "string", "1", "PXAT", "1000"));
      commands.add(List.of("RESTORE", "due", "1000", list(5_000), "REPLACE", "ABSTTL"));
      mirror.batch(commands);
      running.awaitNext("then 6 commands" + LEVEL);
      mirror.batch("PERSIST large", "PEXPIREAT small 4102444800000", "PERSIST string");
      assertTrue(running.stop(), running::output);
      assertEquals("0", call(standby, "CONFIG", "GET", "expiry-paused-until").texts().getLast());
      RedisCluster.await(standby, "0", "EXISTS", "due");
      assertEquals("20001", ask("LLEN large"));
      assertEquals("last", ask("LINDEX large -1"));
      assertEquals("4102444800000", ask("PEXPIRETIME small"));
      assertEquals("-1", ask("PTTL string"));
    } finally {
      ask("CONFIG SET proto-max-bulk-len 512mb");
    }
  }

  @Test
  void aRefusedWriteEndsTheImport() throws IOException {
    try (RunningImport running = follow()) {
      mirror.batch("TS.ADD a 1 1 ON_DUPLICATE LAST");
      assertFalse(running.succeeds());
      assertPrinted(running, "NOT TAKEN: 1 TS.ADD commands");
      assertPrinted(running, "does not hold a whole cut");
      assertFalse(running.output().contains(LEVEL + "; NOT"), running::output);
    }
  }

  @Test
  void aDeletedUserCannotWriteAlthoughTheDefaultUserCan() throws IOException {
    try (RunningImport running = follow()) {
      ask("ACL DELUSER standby");
      mirror.restart(State.READY, "late");
      assertFails(running, "WRONGPASS");
      assertPrinted(running, "Pontoon holds a whole cut");
      assertPrinted(running, "expiry resumes within");
    }
    try (RunningImport restarted = start(Flag.FLUSH)) {
      assertFails(restarted, "WRONGPASS");
    }
    assertEquals(List.of("a"), keys());
  }

  @Test
  void withoutThePauseOfExpiryNothingIsFlushed() throws IOException {
    ask("ACL SETUSER standby -config|set");
    mirror.restart(State.READY, "a");
    try (RunningImport running = start(Flag.FLUSH)) {
      assertFails(running, "+config|set");
    }
    assertEquals(List.of("old"), keys());
  }

  @Test
  void theComparisonUsesASecondDump() throws IOException {
    mirror.restart(State.READY, "a", "b");
    try (RunningImport running = start(Flag.FLUSH, Flag.VERIFY, Flag.UNTIL_CAUGHT_UP)) {
      assertTrue(running.succeeds(), running::output);
      assertPrinted(running, "compared: 2 keys, all alike");
    }
  }
}
