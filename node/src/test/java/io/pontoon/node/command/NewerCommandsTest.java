package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the commands of Redis 8 and Valkey 9 against replies recorded from those servers. It also
 * tests how the commands depend on the clock and on the cluster version. {@code
 * NewerConformanceTest} compares with running servers.
 */
class NewerCommandsTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  /** Returns the reply to the last of the commands, which are separated by semicolons. */
  private String run(String commands) {
    String reply = "";
    for (String command : commands.split("; ", -1)) {
      reply = store.run(command.split(" ", -1));
    }
    return reply;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SET k x; DIGEST k | $16 eaf06c6480b2cd11",
        "SET k x; SET k y IFDEQ EAF06C6480B2CD11; SET k z IFEQ x; GET k | $1 y",
        "SET k x; DELEX k IFNE x; DELIFEQ k y; DELEX k IFEQ x | :1",
        "SET b 0; MSETEX 2 a 1 b 2 NX; MSETEX 1 b 3 XX EX 9; MGET a b | *2 $-1 $1 3",
        "INCREX n; INCREX n BYINT 5 UBOUND 3 | *2 :1 :0",
        "INCREX n; INCREX n BYINT 5 UBOUND 3 SATURATE | *2 :3 :2",
        "INCREX n EX 9 ENX; INCREX n EX 50 ENX; TTL n | :9",
        "SET a c; SET b 1; BITOP DIFF d a b; GET d | $1 B",
        "ZADD z 5 a; ZUNION 2 z z WEIGHTS 2 3 AGGREGATE COUNT WITHSCORES | *2 $1 a $1 5",
        "XADD s 1 f v; XGROUP CREATE s g 0; XDELEX s ACKED IDS 1 1 | *1 :2",
        "XADD s 1 f v; XGROUP CREATE s g $; XNACK s g FATAL IDS 1 1 FORCE; XPENDING s g - + 9"
            + " | *1 *4 $3 1-0 $0  :-1 :9223372036854775807",
        "XADD s IDMP p i * f v; XADD s REPLAY IDMP p i 9000000000000 f v; XADD s IDMP p i * f v"
            + " | $15 9000000000000-0",
      })
  void repliesAsRecorded(String commands, String reply) {
    assertEquals(reply, run(commands));
  }

  @ParameterizedTest
  @CsvSource({
    "SET k w IFEQ v",
    "BITOP DIFF d k k",
    "ZUNIONSTORE d 1 z AGGREGATE COUNT",
    "HSETEX h NX FIELDS 1 f v",
    "GEOSEARCHSTORE d z BYPOLYGON 3 0 0 4 0 0 4",
    "XADD s ACKED * f v",
    "XADD s IDMPAUTO p * f v",
    "XTRIM s MAXLEN 0 DELREF",
    "XREADGROUP GROUP g c CLAIM 0 STREAMS s >",
  })
  void aNewOptionStaysAnErrorInAnOldLogEntry(String command) {
    String setUp = "SET k v; ZADD z 1 m; XGROUP CREATE s g 0 MKSTREAM; ";
    assertFalse(run(setUp + command).startsWith("-"));
    store.atClusterVersion5();
    assertTrue(run(command).startsWith("-ERR"));
  }

  @Test
  void anIdempotentIdExpiresAndIsRemovedByLaterMessages() {
    String first = run("XADD s IDMP p i * f v");
    store.now += 99_999;
    assertEquals(first, run("XADD s IDMP p i * f v"));
    store.now += 1;
    run("XADD s IDMP p i * f v");
    assertEquals(":2", run("XLEN s"));
    long used = 0;
    for (int i = 0; i < 2_000; i++) {
      store.now += 1_000;
      run("XADD s IDMP producer" + i + " i MAXLEN 1 * f v");
      used = i == 500 ? store.keyspace.memory().usedBytes() : used;
    }
    assertTrue(run("XINFO STREAM s").contains("pids-tracked :100 $12 iids-tracked :100"));
    assertTrue(store.keyspace.memory().usedBytes() < 2 * used);
  }

  @Test
  void releasedEntriesAreClaimedFirstAndThenThoseIdleForLongest() {
    run("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 1; i <= 300; i++) {
      store.now += 10;
      run("XADD s " + i + " f v; XREADGROUP GROUP g c STREAMS s >");
    }
    run("XNACK s g FAIL IDS 2 300 7; XDEL s 1");
    String claimed = run("XREADGROUP GROUP g d COUNT 9 CLAIM 2970 STREAMS s >");
    assertTrue(claimed.matches("\\*1 \\*2 \\$1 s \\*4 .* 300-0 .* 7-0 .* 2-0 .* 3-0 .*"), claimed);
    assertTrue(run("XPENDING s g").endsWith("$1 c $3 296 *2 $1 d $1 4"));
  }
}
