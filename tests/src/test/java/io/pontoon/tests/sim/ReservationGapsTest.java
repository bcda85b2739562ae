package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the time in which a pipeline's write is already visible in group 2, while its batch for
 * group 1 is still in flight and only a reservation protects its keys.
 */
@Tag("integration")
final class ReservationGapsTest extends Scenario {
  private SimNode home;
  private String tag;
  private String later;

  private void startApart(int sessionMillis) {
    start(1, 2, config -> config.with(NodeConfig.SESSION_EXPIRY, sessionMillis));
    home = leader(1);
    SimNode away = world.nodes().stream().filter(node -> node != home).findFirst().orElseThrow();
    world.nemesis().request(new MapChange.ManualLead(2, away.id()));
    await("separate leaders", () -> world.watch().leaderOf(2) == away);
    tag = "{" + key(1) + "}";
    later = key(2);
    for (SimRouter router : world.routers()) {
      ask(router, "SET " + key(1) + " v; SET " + key(2) + " v", "+OK");
    }
    judge();
  }

  /** Replaces each # with the hash tag of a slot in group 1. */
  private String tagged(String line) {
    return line.replace("#", tag);
  }

  /**
   * Sends the commands to group 1 with a delay of 425 ms, followed by a write to group 2. Returns
   * when that write is visible.
   */
  private List<Supplier<String>> sendDelayed(String line) {
    delay(home, router(1), 50 * MILLI);
    List<Supplier<String>> replies = send(client(), router(1), tagged(line) + "; INCR " + later);
    pass(25 * MILLI);
    delay(router(1), home, 400 * MILLI);
    await("the later write", () -> call("GET " + later).equals("$1"));
    return replies;
  }

  private List<String> awaitAll(List<Supplier<String>> replies) {
    await("all replies", () -> replies.getLast().get() != null);
    return replies.stream().map(Supplier::get).toList();
  }

  @Test
  void aWokenMoveDoesNotPassTheReservationOfItsDestination() {
    startApart(3_600_000);
    ask(router(2), tagged("BLMOVE #from #to LEFT RIGHT 0"), "$second");
    pass(100 * MILLI);
    List<Supplier<String>> replies = sendDelayed("RPUSH #to first");

    check(tagged("RPUSH #from second"), ":1");

    assertEquals(List.of(":1", ":1"), awaitAll(replies));
    check(tagged("LRANGE #to 0 -1"), "[$first, $second]");
    judge();
  }

  /**
   * The three cases exceed, in this order, the work budget of a log entry, 32 times that budget,
   * and the limit for stored replies.
   */
  @ParameterizedTest
  @CsvSource({
    "2000000, 12, COPY #big #copy REPLACE",
    "12000000, 100, COPY #big #copy REPLACE",
    "2000000, 12, GETEX #big"
  })
  void expensiveCommandsDoNotLetALaterWriteOvertakeTheirRun(
      int bytes, int times, String expensive) {
    startApart(3_600_000);
    check(tagged("SETRANGE #big " + (bytes - 1) + " x"), ":" + bytes);
    List<Supplier<String>> replies = sendDelayed((expensive + "; ").repeat(times) + "INCR #count");

    assertEquals("$1", call(tagged("GET #count")));

    assertEquals(":1", awaitAll(replies).getLast());
    judge();
  }

  /**
   * The first script loops in proportion to a value's length. The second has a fixed loop, and
   * reads a long value 100 times.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "for\ti=1,redis.call('strlen',KEYS[2])*6\tdo\tend",
        "for\ti=1,100\tdo\tredis.call('get',KEYS[2])end"
      })
  void aScriptKeepsItsPlaceWhenItFirstExceedsItsBudget(String loop) {
    startApart(3_600_000);
    String eval = "EVAL " + loop + "\treturn(redis.call('incr',KEYS[1])) 2 #count #big";
    assertEquals(List.of(":1"), awaitAll(send(client(), router(1), tagged(eval))));
    check(tagged("SETRANGE #big 1999999 x"), ":2000000");

    List<Supplier<String>> replies = sendDelayed(eval);

    check(tagged("GET #count"), "$2");
    assertEquals(List.of(":2", ":1"), awaitAll(replies));
  }

  @Test
  void aPlainScriptThatLacksMemoryFailsInItsPlaceAndThenRunsByItself() {
    startApart(3_600_000);
    String eval = "EVAL redis.call('incr',KEYS[1])return(string.rep('x',ARGV[1]):len()) 1 #count ";
    assertEquals(List.of(":1"), awaitAll(send(client(), router(1), tagged(eval + 1))));
    String line = tagged(eval + 40_000_000) + "; INCR " + later;

    List<String> first = awaitAll(send(client(), router(1), line));

    assertTrue(first.getFirst().startsWith("-TRYAGAIN the script needs more"), first::toString);
    check(tagged("GET #count"), "$1");
    assertEquals(List.of(":40000000", ":2"), awaitAll(send(client(), router(1), line)));
  }

  @Test
  void aMoveToAnotherDatabaseDoesNotPassTheReservationOfItsDestination() {
    startApart(3_600_000);
    check(tagged("SET #k moved"), "+OK");

    List<Supplier<String>> replies = sendDelayed("SELECT 1; SETNX #k first; SELECT 0");

    check(tagged("MOVE #k 1"), ":0");
    assertEquals(":1", awaitAll(replies).get(1));
  }

  /**
   * The script waits for a transaction's lock on its declared key. When that transaction commits,
   * the script resumes and accesses an undeclared key that is reserved.
   */
  @Test
  void aScriptThatACommitResumesDoesNotPassAReservation() {
    routerCount = 3;
    startApart(3_600_000);
    delay(router(3), leader(2), 250 * MILLI);
    List<Supplier<String>> transaction =
        send(client(), router(3), tagged("MULTI; INCR #lock; INCR " + later + "; EXEC"));
    pass(30 * MILLI);
    List<Supplier<String>> script =
        send(client(), router(2), tagged("EVAL return(redis.call('incr',ARGV[1])) 1 #lock #count"));
    pass(30 * MILLI);
    List<Supplier<String>> replies = sendDelayed("INCR #count");

    boolean followsRun = awaitAll(transaction).getLast().equals("[:1, :2]");
    awaitAll(replies);
    assertFalse(followsRun && awaitAll(script).equals(List.of(":1")), "it has passed the run");
  }

  @Test
  void aReadThatSeesARunSeesTheMoveThatItHasWoken() {
    startApart(3_600_000);
    ask(router(2), tagged("BLMOVE #from #to LEFT RIGHT 0"), "$job");
    pass(100 * MILLI);
    List<Supplier<String>> replies = sendDelayed("RPUSH #from job; LLEN #from");

    String moved = call(tagged("LLEN #to"));

    assertEquals(List.of(":1", ":0", ":1"), awaitAll(replies));
    assertEquals(":1", moved);
    judge();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SORT_RO", "SORT"})
  void aPatternDoesNotPassAReservation(String sort) {
    startApart(3_600_000);
    check(tagged("RPUSH #ids 1; SET #job:1 old"), "+OK");
    List<Supplier<String>> replies = sendDelayed("SET #job:1 new");

    check(tagged(sort + " #ids GET #job:*"), "[$new]");

    assertEquals(List.of("+OK", ":1"), awaitAll(replies));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "MULTI; %s; EXEC"})
  void aPatternInARunDoesNotSeeALaterWrite(String form) {
    startApart(3_600_000);
    check(tagged("RPUSH #ids 1; SET #job:1 old"), "+OK");
    List<Supplier<String>> replies =
        sendDelayed("INCR #count; " + form.formatted("SORT #ids GET #job:*"));

    check(tagged("SET #job:1 new"), "+OK");

    assertTrue(awaitAll(replies).toString().contains("[$old]"));
  }

  @Test
  void aKeyThatARunHasSeenExpiredIsNotSeenBehindTheRun() {
    startApart(3_600_000);
    check(tagged("SET #lease v PX 300"), "+OK");
    List<Supplier<String>> replies = sendDelayed("INCR #count; GET #lease");

    String after = call(tagged("GET #lease"));

    String before = awaitAll(replies).get(1);
    assertFalse(before.equals("$null") && after.equals("$v"), "an expired key has returned");
  }

  /**
   * The router's session exists when the keys are reserved. Another client's write then makes the
   * session expire, before the pipeline's batch arrives.
   */
  @Test
  void aRunKeepsItsOrderIfItsSessionExpiresBehindTheReservation() {
    startApart(1_000);
    long used = world.time();
    pass(750 * MILLI);
    List<Supplier<String>> replies = sendDelayed("INCR #count");
    world.until(Math.max(world.time(), used + 1_050 * MILLI));
    check(tagged("SET #other v"), "+OK");

    String seen = call(tagged("GET #count"));

    assertEquals(List.of(":1", ":1"), awaitAll(replies));
    assertEquals("$1", seen);
  }

  /**
   * A transaction locks the source list of a blocked move before the pipeline's reservation is
   * granted, and commits late because its other group is slow.
   */
  @Test
  void aMoveThatACommitWakesDoesNotPassAReservation() {
    routerCount = 3;
    startApart(3_600_000);
    ask(router(2), tagged("BLMOVE #from #to LEFT RIGHT 0"), "$second");
    pass(100 * MILLI);
    delay(router(3), leader(2), 250 * MILLI);
    List<Supplier<String>> transaction =
        send(client(), router(3), tagged("MULTI; RPUSH #from second; INCR " + later + "; EXEC"));
    pass(50 * MILLI);

    List<Supplier<String>> replies = sendDelayed("RPUSH #to first");

    boolean followsRun = awaitAll(transaction).getLast().equals("[:1, :2]");
    awaitAll(replies);
    check(tagged("LRANGE #to 0 -1"), followsRun ? "[$first, $second]" : "[$second, $first]");
    judge();
  }

  /**
   * When the pipeline's keys are reserved, the SET that gives the key its TTL is in the leader's
   * log but has not been applied.
   */
  @Test
  void aKeyWhoseExpiryIsNotAppliedAtTheGrantIsNotSeenBehindTheRun() {
    startApart(3_600_000);
    world.nodes().stream()
        .filter(node -> node != home)
        .forEach(node -> delay(node, home, 60 * MILLI));
    ask(router(2), tagged("SET #lease v PX 300"), "+OK");
    pass(10 * MILLI);
    List<Supplier<String>> replies = sendDelayed("INCR #count; GET #lease");
    judge();

    String after = call(tagged("GET #lease"));

    String before = awaitAll(replies).get(1);
    assertFalse(before.equals("$null") && after.equals("$v"), "an expired key has returned");
  }

  /**
   * A lock covers a key's name in all databases, so the pipeline's first write must wait for the
   * transaction.
   */
  @ParameterizedTest
  @CsvSource({"0, 3", "3, 0"})
  void aKeyThatIsLockedInAnotherDatabaseIsNotReserved(int ofLock, int ofRun) {
    startApart(3_600_000);
    SimClient one = client();
    SimClient other = client();
    awaitAll(send(one, router(1), "SELECT " + ofRun));
    awaitAll(send(other, router(2), "SELECT " + ofLock));
    delay(router(2), leader(2), 400 * MILLI);
    send(other, router(2), tagged("MULTI; INCR #count; INCR " + key(2) + "; EXEC"));
    pass(80 * MILLI);
    List<Supplier<String>> run = send(one, router(1), tagged("INCR #count; INCR " + later));
    pass(100 * MILLI);

    SimClient reader = client();
    String second = awaitAll(send(reader, router(1), "SELECT " + ofRun + "; GET " + later)).get(1);

    assertFalse(second.equals("$1") && run.getFirst().get() == null, "the later write is first");
    assertEquals(List.of(":1", ":1"), awaitAll(run));
  }

  /**
   * A transaction has locked a key in group 1, and is still waiting for group 2. A pipeline on the
   * same two keys must come entirely before or entirely after the transaction.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aLockedKeyIsNotReservedInAnyDatabase(int database) {
    startApart(3_600_000);
    SimClient one = client();
    SimClient other = client();
    awaitAll(send(one, router(1), "SELECT " + database));
    awaitAll(send(other, router(2), "SELECT " + database));
    String both = tagged("INCR #count; INCR " + later);
    delay(router(2), leader(2), 250 * MILLI);
    List<Supplier<String>> transaction = send(other, router(2), "MULTI; " + both + "; EXEC");
    pass(80 * MILLI);

    List<String> run = awaitAll(send(one, router(1), both));

    assertEquals(run.getFirst(), run.getLast());
    assertTrue(List.of("[:1, :1]", "[:2, :2]").contains(awaitAll(transaction).getLast()));
  }
}
