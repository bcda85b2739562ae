package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What tools call besides the data types. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class AdministrationTest {
  private RespConnection client;

  @BeforeEach
  void connect(Target target) {
    client = target.connect();
  }

  @AfterEach
  void restoreDefaults() {
    call(
        "CONFIG SET slowlog-log-slower-than 10000 slowlog-max-len 128 latency-monitor-threshold 0"
            + " maxmemory-policy noeviction lfu-log-factor 10 lfu-decay-time 1 proto-max-bulk-len"
            + " 512mb active-expire yes");
    client.close();
  }

  private Reply call(String line) {
    return client.call(line.split(" "));
  }

  @Test
  void repliesAreThoseOfRedis() {
    try (RedisServer server = new RedisServer("--enable-debug-command", "yes");
        RespConnection redis = server.connect()) {
      for (String protocol : List.of("2", "3")) {
        redis.call("HELLO", protocol);
        call("HELLO " + protocol);
        for (String line : ALIKE.split("\n|; ")) {
          assertEquals(redis.call(line.split(" ")), call(line), line);
        }
      }
      List<String> theirs = redis.call("CONFIG", "GET", "*").texts();
      List<String> ours = call("CONFIG GET *").texts();
      for (int i = 0; i < theirs.size(); i += 2) {
        assertTrue(ours.contains(theirs.get(i)), theirs.get(i));
      }
    }
  }

  @Test
  void aPasswordAmongOtherOptionsIsRefusedAndSetsNone() {
    assertTrue(call("CONFIG SET slowlog-max-len 7 requirepass secret").isError());
    assertEquals("128", call("CONFIG GET slowlog-max-len").texts().get(1));
  }

  @Test
  void theSlowLogKeepsTheNewestShortenedAndWithoutPasswords() {
    call("CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 3");
    call("PING");
    call("AUTH secret");
    call("set k " + "v".repeat(130));
    call("SADD s" + " m".repeat(32));
    List<List<String>> commands =
        call("SLOWLOG GET -1").parts().stream().map(entry -> entry.parts().get(3).texts()).toList();
    assertEquals(3, commands.size());
    assertEquals("... (3 more arguments)", commands.get(0).get(31));
    assertEquals(List.of("set", "k", "v".repeat(128) + "... (2 more bytes)"), commands.get(1));
    assertEquals(List.of("AUTH", "(redacted)"), commands.get(2));
  }

  @Test
  void aSpikeIsNotedUntilItIsReset() {
    call("CONFIG SET latency-monitor-threshold 20");
    call("DEBUG SLEEP 0.03");
    call("CONFIG SET latency-monitor-threshold 0");
    assertEquals("command", call("LATENCY LATEST").parts().getFirst().texts().getFirst());
    assertTrue(call("LATENCY GRAPH command").text().startsWith("command - high "));
    assertEquals(1, call("LATENCY RESET command").number());
    assertEquals(List.of(), call("LATENCY HISTORY command").parts());
  }

  @Test
  void statisticsCountFromTheirReset() {
    call("SET k v");
    call("CONFIG RESETSTAT");
    call("LLEN k");
    call("LLEN");
    String info = call("INFO all").text();
    assertFalse(info.contains("cmdstat_set:"), info);
    assertTrue(
        info.lines()
            .anyMatch(
                line -> line.matches("cmdstat_llen:calls=1,.*rejected_calls=1,failed_calls=1")),
        info);
    assertTrue(info.contains("errorstat_WRONGTYPE:count=1\r\n"), info);
    assertEquals("llen", call("LATENCY HISTOGRAM set LLEN").texts().getFirst());
  }

  @Test
  void aClientThatDoesNotTouchLeavesNoTraceOfUse() {
    call("CONFIG SET maxmemory-policy allkeys-lfu lfu-log-factor 0 lfu-decay-time 0");
    call("SET k v");
    call("CLIENT NO-TOUCH ON");
    call("GET k");
    call("APPEND k w");
    assertEquals(5, call("OBJECT FREQ k").number());
  }

  @Test
  void withoutActiveExpiryAKeyIsGoneAndStillCounted() {
    call("DEBUG SET-ACTIVE-EXPIRE 0");
    call("SET k v PX 1");
    call("DEBUG SLEEP 0.1");
    assertEquals(1, call("DBSIZE").number());
    call("DEBUG SET-ACTIVE-EXPIRE 1");
    Await.until("it is removed", Await.PATIENCE, () -> call("DBSIZE").number() == 0);
  }

  @Test
  void debugObjectTellsOfAKeyOfTheSelectedDatabase() {
    call("SELECT 2");
    call("SET k hello");
    assertTrue(call("DEBUG OBJECT k").text().contains(" encoding:embstr serializedlength:6 "));
  }

  @Test
  void aLimitIsLoweredForConnectionsThatAreOpen(Target target) {
    try (RespConnection other = target.connect()) {
      other.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
      other.send("*1\r\n$1048577\r\n".getBytes(StandardCharsets.US_ASCII));
      assertEquals("ERR Protocol error: invalid bulk length", other.read().text());
    }
  }

  private static final String ALIKE =
      """
      CONFIG SET nosuch 1; CONFIG SET hz 1 hz; CONFIG SET hz 1 HZ 2; CONFIG SET hz x
      CONFIG SET hz -1; CONFIG SET databases 16; CONFIG SET dir /tmp; CONFIG SET maxmemory 1tb
      CONFIG SET maxmemory-policy x; CONFIG SET activedefrag 1; CONFIG SET save 1
      CONFIG SET maxmemory-clients 101%
      CONFIG SET client-output-buffer-limit normal; CONFIG SET latency-tracking-info-percentiles 101
      CONFIG SET repl-backlog-size 2MB; CONFIG GET repl-backlog-s*
      CONFIG SET slave-priority 7; CONFIG GET Replica-Priority; CONFIG RESETSTAT
      CLIENT KILL nobody; CLIENT KILL ID 0; CLIENT KILL TYPE x; CLIENT KILL TYPE master
      CLIENT KILL USER x; CLIENT KILL SKIPME x; CLIENT KILL a b c; CLIENT KILL LADDR x
      CLIENT LIST ID -1; CLIENT LIST ID x; CLIENT LIST TYPE replica; CLIENT LIST x
      CLIENT PAUSE x; CLIENT PAUSE -1; CLIENT PAUSE 1 x; CLIENT PAUSE 1 ALL x; CLIENT PAUSE 0
      CLIENT UNPAUSE; CLIENT NO-EVICT on; CLIENT NO-EVICT x
      SLOWLOG; SLOWLOG x; SLOWLOG GET -2; SLOWLOG GET 1 2; SLOWLOG GET 0; SLOWLOG RESET
      LATENCY GRAPH x; LATENCY HISTORY x; LATENCY RESET x; LATENCY HISTOGRAM x
      DEBUG Nosuch; DEBUG OBJECT; DEBUG OBJECT nosuch; DEBUG RELOAD; DEBUG RELOAD x
      DEBUG PROTOCOL string; DEBUG PROTOCOL integer; DEBUG PROTOCOL double; DEBUG PROTOCOL bignum
      DEBUG PROTOCOL null; DEBUG PROTOCOL array; DEBUG PROTOCOL set; DEBUG PROTOCOL map
      DEBUG PROTOCOL verbatim; DEBUG PROTOCOL true; DEBUG PROTOCOL x
      SAVE; BGSAVE x; REPLICAOF NO ONE; LOLWUT VERSION x
      MULTI; SAVE; EXEC; MULTI; MONITOR; EXEC
      MULTI; SET k v; CONFIG SET hz 10; SLOWLOG RESET; DEBUG OBJECT nosuch; CLIENT UNPAUSE; EXEC
      """;
}
