package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads and changes that could bypass locks, watches, change marks or the near cache. In commands,
 * {@code #} is the hash tag of a slot in group 1, and {@code @} that of a slot in group 2.
 */
@Tag("integration")
final class TransactionGapsTest extends Scenario {
  /** How a nil array is shown. */
  private static final String NIL = "[]";

  private static final String CACHED = "CONSISTENCY ANY MAXLAG 60000 ";

  private String first;
  private String second;

  /**
   * Starts a cluster with one node for each group, so that each group can be delayed separately.
   */
  @BeforeEach
  void start() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    first = "{" + key(1) + "}";
    second = "{" + key(2) + "}";
    for (SimRouter router : world.routers()) {
      ask(router, tagged("SET #warm v; SET @warm v"), "+OK");
    }
    judge();
  }

  private String tagged(String line) {
    return line.replace("#", first).replace("@", second);
  }

  private void expect(String line, String expected) {
    check(tagged(line), expected);
  }

  private String awaited(Supplier<String> reply) {
    await("a reply", () -> reply.get() != null);
    return reply.get();
  }

  /**
   * Sends a transaction, and returns when group 1 has prepared it. Group 2 gets its part only after
   * 1.5 s.
   */
  private Supplier<String> holdUp(String line) {
    delay(router(1), leader(2), 1_500 * MILLI);
    Supplier<String> reply = ask(router(1), tagged(line), null);
    pass(200 * MILLI);
    return reply;
  }

  /** The client has its reply, and the commit is still in flight to group 1. */
  @ParameterizedTest
  @ValueSource(strings = {"SORT_RO", "SORT"})
  void aPatternSeesAnAcknowledgedTransaction(String sort) {
    expect("RPUSH #ids 1; SET #job:1 old", "+OK");
    delay(leader(2), router(1), 300 * MILLI);
    ask(router(1), tagged("MSET #job:1 new @other new"), "+OK");
    pass(200 * MILLI);
    delay(router(1), leader(1), 1_500 * MILLI);
    judge();

    expect(sort + " #ids GET #job:*", "[$new]");
  }

  @Test
  void aPatternReadsTheSameAtThePrepareAndAtTheCommit() {
    expect("RPUSH #ids 1; SET #job:1 old", "+OK");
    Supplier<String> exec =
        holdUp("MULTI; SORT #ids GET #job:* STORE #out; LINDEX #out 0; SET @other v; EXEC");

    expect("SET #job:1 new", "+OK");

    String reply = awaited(exec);
    assertEquals("[:1, " + call(tagged("LINDEX #out 0")) + ", +OK]", reply);
  }

  /** Group 1 is read before a transaction, and group 2 after it. */
  @Test
  void aValidatedReadNoticesAnAcknowledgedEntry() {
    expect("XGROUP CREATE @jobs g $ MKSTREAM; XADD @jobs 1-1 f v", "$1-1");
    call(tagged("XREADGROUP GROUP g c STREAMS @jobs >"));
    String read = tagged("MULTI; GET #result; XPENDING @jobs g; EXEC");
    String before = call(read);
    for (int i = 0; i < 2; i++) { // the groups record changes, and the router learns their indexes
      ask(router(1), read, before);
      judge();
    }
    pass(100 * MILLI);
    delay(router(1), leader(2), SECOND / 2);
    Supplier<String> reply = ask(router(1), read, null);
    pass(100 * MILLI);
    assertNull(reply.get());

    expect("MULTI; SET #result done; XACK @jobs g 1-1; EXEC", "[+OK, :1]");

    String seen = awaited(reply);
    assertTrue(List.of(before, call(read)).contains(seen), seen);
  }

  @Test
  void aWatchedKeyExpiresWhileAnotherTransactionReadsIt() {
    expect("SET #lease v PX 600", "+OK");
    SimClient watcher = client();
    ask(watcher, router(2), tagged("WATCH #lease; GET #lease"), "$v", false);
    judge();
    Supplier<String> other = holdUp("MULTI; GET #lease; SET @other v; EXEC");
    pass(600 * MILLI);

    ask(watcher, router(2), tagged("MULTI; GET #lease; SET @data v; EXEC"), NIL, true);

    judge();
    assertEquals("[$v, +OK]", awaited(other));
  }

  @Test
  void aReadThatFindsAFieldGoneFollowsTheTransactionThatHasSeenIt() {
    expect("HSET #hash lease v other v; HPEXPIRE #hash 500 FIELDS 1 lease", "[:1]");
    Supplier<String> exec = holdUp("MULTI; HGET #hash lease; SET @data new; EXEC");
    pass(SECOND / 2);

    expect("HEXISTS #hash lease", ":0");
    String data = call(tagged("GET @data"));

    assertFalse(awaited(exec).equals("[$v, +OK]") && !data.equals("$new"), data);
  }

  @Test
  void aTransactionThatFindsAKeyGoneFollowsTheOneThatHasSeenIt() {
    expect("SET #lease v PX 500", "+OK");
    Supplier<String> exec = holdUp("MULTI; GET #lease; SET @data new; EXEC");
    pass(SECOND / 2);

    String later = call(tagged("MULTI; EXISTS #lease; EXISTS @data; SET @other v; EXEC"));

    assertFalse(awaited(exec).equals("[$v, +OK]") && later.equals("[:0, :0, +OK]"), later);
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "DEL #lease"})
  void aWatchedKeyThatHasExpiredIsRemovedBeforeTheSweep(String removal) {
    expect("DEBUG SET-ACTIVE-EXPIRE 0", "+OK");
    pass(SECOND);
    expect("SET #lease v PX 300", "+OK");
    SimClient watcher = client();
    ask(watcher, router(1), tagged("WATCH #lease; GET #lease"), "$v", false);
    judge();
    pass(SECOND / 2);
    call(tagged(removal));

    ask(watcher, router(1), tagged("MULTI; SET #data v; EXEC"), NIL, true);
    judge();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MULTI; SET #temp v; RENAME #temp @final; EXEC",
        "MULTI; FLUSHALL; SET #temp v; RENAME #temp @final; EXEC",
        "MULTI; RPUSH #temp v; LMOVE #temp @final LEFT LEFT; EXEC",
        "MULTI; SADD #temp v; SUNIONSTORE @final #temp; DEL #temp; EXEC",
        "EVAL redis.call('SET',KEYS[1],1);redis.call('RENAME',KEYS[1],KEYS[2]) 2 #temp @final"
      })
  void aWatchSeesAKeyThatOneTransactionCreatesAndRemoves(String transaction) {
    SimClient watcher = client();
    ask(watcher, router(1), tagged("WATCH #temp; GET #temp"), "$null", false);
    judge();
    call(tagged(transaction));
    expect("EXISTS #temp @final", ":1");

    ask(watcher, router(1), tagged("MULTI; SET #data v; EXEC"), NIL, true);
    judge();
  }

  @Test
  void withoutActiveExpiryAReadRemovesTheKeysAndFieldsThatItMeets() {
    expect("DEBUG SET-ACTIVE-EXPIRE 0", "+OK");
    pass(SECOND);
    expect("FLUSHALL; SET #read v PX 5; SET #unread v PX 5; HSETEX #hash PX 5 FIELDS 1 f v", ":1");
    pass(SECOND);
    expect("DBSIZE", ":3");
    expect("EXISTS #read", ":0");
    expect("DBSIZE", ":2");
    expect("HEXISTS #hash f", ":0");
    expect("DBSIZE", ":1");
  }

  /** The transaction, the SORT and the GET use three different slots of group 1. */
  @Test
  void aSortDoesNotWaitForTheLocksOfOtherSlots() {
    String locked = key(1);
    String unrelated = key(1);
    expect("SET " + unrelated + " v; RPUSH #ids 1; SET #job:1 old", "+OK");
    holdUp("MSET " + locked + " v @other v");
    ask(router(2), tagged("SORT_RO #ids GET #job:*"), "[$old]");
    pass(100 * MILLI);

    Supplier<String> read = ask(router(2), "GET " + unrelated, null);
    pass(300 * MILLI);

    assertEquals("$v", read.get());
    judge();
  }

  /**
   * The key {@code #lease} still exists when the read begins to wait for another key, and has
   * expired when the read is executed.
   */
  @Test
  void aKeyExpiresWhileItsReaderWaitsForAnother() {
    expect("SET #lease v PX 700", "+OK");
    Supplier<String> exec = holdUp("MULTI; GET #lease; SET @data new; EXEC");
    delay(router(2), leader(2), 700 * MILLI);
    ask(router(2), tagged("MSET #busy v @other v"), "+OK");
    pass(100 * MILLI);
    Supplier<String> read = ask(router(2), tagged("EXISTS #lease #busy"), null);
    pass(100 * MILLI);
    assertNull(read.get());

    String existing = awaited(read);
    String data = call(tagged("GET @data"));

    assertFalse(
        awaited(exec).equals("[$v, +OK]") && existing.equals(":1") && !data.equals("$new"), data);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EVAL redis.call('SET',KEYS[1],'new')redis.call('SET',KEYS[2],'new') 2 #k @k",
        "EVAL redis.call('SET',ARGV[1],'new')redis.call('SET',KEYS[2],'new') 2 #a @a #k",
        "EVAL redis.call('SET',ARGV[1],'new') 1 #a #k",
        "DEL #k; SELECT 1; SET #k new; MOVE #k 0"
      })
  void aWriteInvalidatesTheNearCache(String line) {
    int last = line.lastIndexOf("; ");
    boolean isMove = last >= 0;
    call(tagged(isMove ? line.substring(0, last) : "SET #k old"));
    for (int i = 0; i < 3; i++) {
      call(tagged(CACHED + "GET #k"));
    }

    call(tagged(isMove ? "SELECT 1" + line.substring(last) : line));

    expect("GET #k", "$new");
    expect(CACHED + "GET #k", "$new");
  }

  /**
   * From the script's second call on, the router knows that it is long and has it executed over
   * several log entries.
   */
  @Test
  void aLongScriptInvalidatesTheNearCache() {
    String eval =
        "EVAL for\ti=1,20000\tdo\tredis.call('incr',KEYS[1])for\tj=1,100\tdo\tend\tend\t"
            + "return(redis.call('incr',ARGV[1])) 1 #count #k";
    expect(eval, ":1");
    for (int i = 0; i < 3; i++) {
      expect(CACHED + "GET #k", "$1");
    }

    expect(eval, ":2");

    expect(CACHED + "GET #k", "$2");
  }

  @Test
  void aWokenMoveInvalidatesTheNearCache() {
    Supplier<String> move = ask(router(2), tagged("BLMOVE #from #to LEFT LEFT 0"), null);
    pass(200 * MILLI);
    for (int i = 0; i < 3; i++) {
      expect(CACHED + "LLEN #to", ":0");
    }

    expect("RPUSH #from a", ":1");
    assertEquals("$a", awaited(move));

    expect(CACHED + "LLEN #to", ":1");
  }

  /**
   * Two transactions hold locks, and the flush waits for both. The transaction that holds {@code
   * #lease} ends first, and the flush must keep waiting for the other one.
   */
  @Test
  void aFlushThatNamesAnExpiringKeyWaitsForAllHolders() {
    expect("SET #lease v EX 100; SET #count 5", "+OK");
    Supplier<String> exec = holdUp("MULTI; INCR #count; SET @data new; EXEC");
    delay(router(2), leader(2), 300 * MILLI);
    ask(router(2), tagged("MULTI; GET #lease; SET @other v; EXEC"), "[$v, +OK]");
    pass(100 * MILLI);

    expect("MULTI; GET #lease; FLUSHALL; EXEC", "[$v, +OK]");

    assertEquals("[:6, +OK]", awaited(exec));
    expect("DBSIZE", ":0");
    judge();
  }
}
