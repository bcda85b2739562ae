package io.pontoon.tests.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CommandCounts.Count;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The oracle's verdicts on written histories. Times are in arbitrary units. */
final class OracleTest {
  private static final RoundKeys KEYS =
      new RoundKeys("", List.of("a", "b", "c"), List.of("", "", ""), List.of(0, 1));
  private static final String VALID = "valid";
  private static final String OUT_OF_ORDER = "commands out of order";
  private static final String INVALID = "no serial order";
  private static final Reply OK = new Reply('+', "OK", null);
  private static final Reply NIL = new Reply('$', null, null);
  private static final Reply NIL_ARRAY = new Reply('*', null, List.of(), true);

  private final List<Operation> history = new ArrayList<>();
  private boolean isDisrupted;
  private boolean evicts;
  private int clusterVersion = ClusterVersion.CURRENT;

  private static Reply bulk(String text) {
    return new Reply('$', text, null);
  }

  private static Reply error(String text) {
    return new Reply('-', text, null);
  }

  private static Reply array(Reply... elements) {
    return Replies.array(List.of(elements));
  }

  /** Adds an operation. Several commands separated by semicolons form a transaction. */
  private Operation add(int connection, int from, int to, String line, Reply reply) {
    List<Part> parts =
        Stream.of(line.split("; ", -1))
            .map(each -> Part.of(Call.of(0, each.split(" ", -1))))
            .toList();
    Operation operation =
        parts.size() == 1 ? Operation.of(parts.getFirst()) : Operation.transaction(parts);
    return add(connection, from, to, operation, reply);
  }

  private Operation add(int connection, int from, int to, Operation operation, Reply reply) {
    operation.connection = connection;
    operation.number = history.size();
    operation.sentAt = from;
    operation.endedAt = to;
    operation.reply = reply;
    history.add(operation);
    return operation;
  }

  /** A script that ends at the first of these commands that fails. */
  private static Operation script(String... lines) {
    List<Call> calls = Stream.of(lines).map(line -> Call.of(0, line.split(" ", -1))).toList();
    return Operation.of(new Part(Part.Kind.STOPPING_SCRIPT, calls, List.of("eval", "", "0")));
  }

  private String verdict() {
    CommandCounts counts = new CommandCounts();
    try {
      new Oracle(KEYS, history, _ -> isDisrupted, _ -> evicts)
          .check(counts, clusterVersion, RedisVersion.V8_8);
    } catch (SimFailure failure) {
      return failure.kind();
    }
    return counts.get(Count.ROUNDS_CHECKED) == 1 ? VALID : "skipped";
  }

  @Test
  void aStepBackLeavesNoPagesOfDeletedValues() {
    try (ReferenceStore store = new ReferenceStore()) {
      store.clusterVersion(ClusterVersion.CURRENT);
      Replay replay = new Replay(store, KEYS, _ -> false);
      assertEquals(Replies.integer(1), store.execute(0, "bf.add", "a", "x"));
      replay.reset();
      long empty = store.storedBytes();
      for (int i = 0; i < 100; i++) {
        assertEquals(Replies.integer(1), store.execute(0, "bf.add", "a", "x"));
        replay.reset();
      }
      assertEquals(empty, store.storedBytes());
    }
  }

  /**
   * Before cluster version 9, the commands that one commit unblocks all get the same random seed.
   */
  @ParameterizedTest
  @CsvSource({"copy {k}a {k}b, 2", "rpush {k}b LONG LONG, 2", "rpush {k}b LONG LONG LONG, 3"})
  void listsThatAreCreatedWithOneSeedShareNoPages(String line, int length) {
    String element = "x".repeat(600);
    try (ReferenceStore store = new ReferenceStore()) {
      store.clusterVersion(ClusterVersion.DISTINCT_SEEDS - 1);
      store.seed(1);
      store.execute(0, "rpush", "{k}a", element, element);
      store.seed(1);
      store.execute(0, line.replace("LONG", element).split(" ", -1));
      store.execute(0, "rpop", "{k}a");
      store.execute(0, "del", "{k}a");
      store.freePages();
      assertEquals(
          Replies.array(Collections.nCopies(length, bulk(element))),
          store.execute(0, "lrange", "{k}b", "0", "-1"));
    }
  }

  @Test
  void aReadMayMissAWriteOnlyWhileBothAreInFlight() {
    Operation write = add(1, 0, 10, "set a 1", OK);
    add(2, 5, 6, "get a", NIL);
    assertEquals(VALID, verdict());
    write.endedAt = 4;
    assertEquals(INVALID, verdict());
  }

  @Test
  void aPipelineKeepsItsOrderAcrossKeysUnlessItIsDisrupted() {
    add(1, 0, 10, "set a 1", OK);
    add(1, 0, 10, "set b 1", OK);
    add(2, 1, 2, "get b", bulk("1"));
    add(2, 3, 4, "get a", NIL);
    assertEquals(OUT_OF_ORDER, verdict());
    isDisrupted = true;
    assertEquals(VALID, verdict());
  }

  @Test
  void aDisruptedPipelineKeepsItsOrderOnOneKey() {
    isDisrupted = true;
    add(1, 0, 10, "set a 1", OK);
    add(1, 0, 10, "get a", NIL);
    assertEquals(OUT_OF_ORDER, verdict());
  }

  @Test
  void aRefusedWriteHasNoEffectAndAnUnknownOneAtMostOne() {
    Operation write = add(1, 0, 1, "incr a", error("BUSY try again"));
    add(2, 2, 3, "get a", NIL);
    Operation read = add(2, 4, 5, "get a", bulk("1"));
    assertEquals(INVALID, verdict());
    write.reply = error("INDETERMINATE 1");
    assertEquals(VALID, verdict());
    read.reply = bulk("2");
    assertEquals(INVALID, verdict());
  }

  @Test
  void aTransactionIsNeverSeenInPart() {
    add(1, 0, 10, "set a 1; set b 1", null);
    add(2, 1, 2, "mget a b", array(bulk("1"), NIL));
    assertEquals(INVALID, verdict());
  }

  @Test
  void aTransactionIsNotExecutedAfterAWatchedKeyHasChanged() {
    Operation watch = add(1, 0, 1, "watch a", OK);
    add(2, 2, 3, "set a 1", OK);
    Operation transaction = add(1, 4, 5, "set b 1; set c 1", array(OK, OK));
    transaction.watch = watch;
    assertEquals(INVALID, verdict());
    transaction.reply = NIL_ARRAY;
    assertEquals(VALID, verdict());
  }

  @Test
  void aNilExecNeedsAChangedKeyOrADocumentedCause() {
    Operation watch = add(1, 2, 3, "watch a", OK);
    Operation transaction = add(1, 6, 7, "set b 1; set c 1", NIL_ARRAY);
    transaction.watch = watch;
    add(2, 4, 5, "del a", Replies.integer(0));
    Operation write = add(3, 0, 1, "set a 1 XX", NIL);
    assertEquals(INVALID, verdict());
    transaction.mayLoseWatch = true;
    assertEquals(VALID, verdict());
    transaction.mayLoseWatch = false;
    watch.reply = error("CLUSTERDOWN no leader");
    assertEquals(VALID, verdict());
    watch.reply = OK;
    write.reply = null;
    assertEquals(INVALID, verdict());
    Operation late = add(4, 8, 9, "set a 1", null);
    assertEquals(INVALID, verdict());
    late.sentAt = 5;
    assertEquals(VALID, verdict());
  }

  @Test
  void onlyOlderVersionsMayFailTheWatchOfACopiedKey() {
    Operation watch = add(1, 2, 3, "watch a", OK);
    add(1, 6, 7, "set b 1; set c 1", NIL_ARRAY).watch = watch;
    Reply none = Replies.integer(0);
    add(2, 4, 5, "copy a b; copy a c", Replies.array(List.of(none, none)));
    assertEquals(INVALID, verdict());
    clusterVersion = ClusterVersion.UNIQUE_PAGE_IDS - 1;
    assertEquals(VALID, verdict());
  }

  @Test
  void onlyOlderVersionsMayFailTheWatchOfASortedKey() {
    Operation watch = add(1, 2, 3, "watch a", OK);
    add(1, 6, 7, "set b 1; set c 1", NIL_ARRAY).watch = watch;
    add(2, 4, 5, "sort_ro a by *", Replies.array(List.of()));
    assertEquals(INVALID, verdict());
    clusterVersion = ClusterVersion.UNIQUE_PAGE_IDS - 1;
    assertEquals(VALID, verdict());
  }

  @Test
  void onlyOlderVersionsMayFailAWatchByAnUndoneScript() {
    isDisrupted = true;
    Operation watch = add(1, 2, 3, "watch a", OK);
    add(1, 6, 7, "set b 1; set c 1", NIL_ARRAY).watch = watch;
    add(2, 4, 5, script("set a 1"), error("BUSY not executed"));
    assertEquals(INVALID, verdict());
    clusterVersion = ClusterVersion.UNIQUE_PAGE_IDS - 1;
    assertEquals(VALID, verdict());
  }

  @Test
  void outOfMemoryNeedsMemoryPressure() {
    Reply refusal = error(CommandErrors.OUT_OF_MEMORY);
    Operation transaction = add(1, 0, 1, "set a 1; set b 1", array(OK, refusal));
    for (Reply reply : List.of(array(OK, refusal), refusal)) {
      transaction.reply = reply;
      transaction.isUnderMemoryPressure = false;
      assertEquals("OOM without memory pressure", verdict());
      transaction.isUnderMemoryPressure = true;
      assertEquals(VALID, verdict());
    }
  }

  /** The 15 writes are concurrent, so a naive search would try each of their 32,768 subsets. */
  @Test
  void aWrongHistoryWithManyOrdersIsRefuted() {
    for (int i = 0; i < 15; i++) {
      add(i, 0, 10, "set " + KEYS.tags().get(i % 3) + " " + i / 3, OK);
    }
    Operation read = add(20, 11, 12, "mget a b c", array(bulk("0"), bulk("2"), bulk("1")));
    assertEquals(VALID, verdict());
    read.reply = array(bulk("0"), bulk("2"), NIL);
    assertEquals(INVALID, verdict());
  }

  /** The search's pruning must neither reject a valid history nor give up on an invalid one. */
  @Test
  void drawnRoundsAreAcceptedUntilTheirLastReplyIsWrong() {
    SimRandom random = new SimRandom(1);
    for (int round = 0; round < 20; round++) {
      history.clear();
      isDisrupted = round % 2 == 0;
      try (ReferenceStore store = new ReferenceStore()) {
        for (int i = 0; i < 30; i++) {
          String line =
              random
                  .pick(List.of("incr K", "set K 5", "del K", "get K", "rename K L", "mget K L"))
                  .replace("K", random.pick(KEYS.tags()))
                  .replace("L", random.pick(KEYS.tags()));
          Reply reply = store.execute(0, line.split(" ", -1));
          int wave = 100 * (i / 10);
          add(random.below(4), wave, wave + 1 + random.below(50), line, reply);
        }
      }
      assertEquals(VALID, verdict(), history::toString);
      add(0, 300, 301, "get a", bulk("never written"));
      assertEquals(INVALID, verdict(), history::toString);
    }
  }

  @Test
  void onlyAShortLivedKeyExpiresAndItDoesNotReturn() {
    add(1, 0, 1, "set a 1 PX 5; set b 1 EX 8640000", array(OK, OK));
    add(1, 2, 3, "get a", NIL);
    assertEquals(VALID, verdict());
    Operation read = add(1, 4, 5, "mget a b", array(bulk("1"), bulk("1")));
    assertEquals(INVALID, verdict());
    read.reply = array(NIL, NIL);
    assertEquals(INVALID, verdict());
    evicts = true;
    assertEquals(VALID, verdict());
  }

  @ParameterizedTest
  @CsvSource({"idletime, selected", "freq, not selected"})
  void theEvictionPolicyMayStopAScriptAtAnExistingKey(String subcommand, String lfu) {
    Reply policyError = error("ERR An LFU maxmemory policy is " + lfu);
    Operation write = add(1, 0, 1, "set a 1", OK);
    Operation script =
        add(1, 2, 3, script("object " + subcommand + " a", "set b x", "incr b"), policyError);
    Operation read = add(1, 4, 5, "get b", NIL);
    assertEquals(VALID, verdict());
    read.reply = bulk("x");
    assertEquals(INVALID, verdict());

    script.reply = error("ERR value is not an integer or out of range");
    assertEquals(VALID, verdict());
    read.reply = NIL;
    assertEquals(INVALID, verdict());

    script.reply = policyError;
    write.reply = error("BUSY try again");
    assertEquals(INVALID, verdict());
  }

  @Test
  void onlyAnOlderVersionMayRefuseToCopyAHashWithExpiringFields() {
    add(1, 0, 1, "hset a f 1", Replies.integer(1));
    Operation copy =
        add(1, 2, 3, "set c 1; copy a b", array(OK, error(Signal.TooLarge.EXPIRING_FIELDS)));
    assertEquals(INVALID, verdict());
    clusterVersion = ClusterVersion.REDIS_8 - 1;
    assertEquals("skipped", verdict());
    copy.reply = array(OK, error("ERR a damaged value"));
    assertEquals(INVALID, verdict());
  }

  @Test
  void aRandomPickIsAnyMemberAndIsThenGone() {
    add(1, 0, 1, "sadd a x y z", Replies.integer(3));
    Operation pop = add(1, 2, 3, "spop a", bulk("y"));
    add(1, 4, 5, "smembers a", array(bulk("z"), bulk("x")));
    assertEquals(VALID, verdict());
    pop.reply = bulk("x");
    assertEquals(INVALID, verdict());
    pop.reply = null;
    assertEquals("skipped", verdict());
  }

  @Test
  void aWokenMoveFollowsThePushThatWokeIt() {
    add(3, 0, 10, "blmove a b LEFT RIGHT 0", bulk("x"));
    Operation earlier = add(1, 1, 10, "llen b", Replies.integer(0));
    add(1, 1, 10, "set c 1", OK);
    add(2, 2, 3, "get c", bulk("1"));
    add(2, 4, 5, "rpush a x", Replies.integer(1));
    assertEquals(VALID, verdict());
    earlier.reply = Replies.integer(1);
    assertEquals(OUT_OF_ORDER, verdict());
  }
}
