package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.replica.machine.TransactionEnd;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a script that runs over several log entries, and its effect on the group's other clients.
 */
class SlicedScriptsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final int IN_PLACE = PartHeader.HOLDS | PartHeader.IN_PLACE;
  private static final String PAUSED = refusal(ScriptRefusal.TOO_LONG);
  private static final String NEXT_SLICE = " for i = 1, 3e6 do end ";

  private final TwoReplicas group = new TwoReplicas();

  @BeforeEach
  void ownAllSlots() {
    BitSet slots = new BitSet();
    slots.set(0, Slots.COUNT);
    group.change(new SlotChange.Confirm(slots.toByteArray()));
  }

  @AfterEach
  void close() {
    group.close();
  }

  private static String refusal(ScriptRefusal refusal) {
    return "*1 $2 " + new String(refusal.reply(), ISO_8859_1);
  }

  private int flags = ScriptRequest.WHOLE_GROUP | ScriptRequest.VERSION_7;

  private byte[] script(String row, String source) {
    byte[] header = ScriptRequest.header(flags, Script.sha1(bytes(source)), 0, "");
    return PartCommand.encode(TABLE.internal(row), header, bytes(""), bytes(source), bytes("0"));
  }

  /** Begins transaction 1, and runs the first slice of the script in it. */
  private String begin(String source) {
    assertEquals("*0", next());
    PartHeader header =
        new PartHeader(IN_PLACE, PartCommand.LOOP, 1, Long.MAX_VALUE, 0, 0, List.of(1));
    return group.write(
        PartCommand.encode(
            TABLE.internal("prepare"), header.encode(), bytes("0"), script("run_script", source)));
  }

  private String next() {
    return group.write(PartCommand.prepare(1, IN_PLACE));
  }

  private void commit() {
    assertEquals("*0", group.write(PartCommand.prepare(1, 0)));
    group.write(PartCommand.commit(1));
  }

  @Test
  void onlyAScriptThatWorksOnKeysIsToBeSliced() {
    String calls = "while true do redis.call('incr', 'a') end";
    String computes = "redis.call('incr', 'a') while true do end";
    assertTrue(PAUSED.endsWith(group.write(script("run_script", calls))));
    assertTrue(
        refusal(ScriptRefusal.OVER_BUDGET).endsWith(group.write(script("run_script", computes))));
  }

  @Test
  void othersWaitForTheKeysThatItHasUsedAndForNoOthers() {
    String source = "redis.call('incr', 'a')" + NEXT_SLICE + "return redis.call('incr', 'b')";
    assertEquals(PAUSED, begin(source));
    assertFalse(group.machine.maySnapshot());
    assertEquals(":1", group.write("INCR b"));
    assertEquals(TwoReplicas.WAITS, group.write("INCR a"));
    assertEquals(TwoReplicas.ORDER, group.readAny("GET a"));
    assertEquals("LOCKED", group.write(PartCommand.prepare(2, 0, "INCR a")));
    assertEquals("LOCKED", group.write(PartCommand.prepare(3, IN_PLACE)));
    assertEquals("*1 $4 :2", next());
    commit();
    assertEquals(":3", group.write("INCR a"));
    group.restore();
  }

  @Test
  void anAbortKeepsTheWatchesOfTheKeysThatItHasChanged() {
    group.clusterVersion(ClusterVersion.CURRENT);
    group.write(PartCommand.watch(7, "a"));
    assertEquals(PAUSED, begin("redis.call('incr', 'a')" + NEXT_SLICE));
    group.end(1, TransactionEnd.NEVER);
    assertEquals("*1 :1", group.write(PartCommand.prepareWatched(2, 7, "a", "INCR b")));
  }

  @Test
  void itsCommitFailsTheWatchesOfTheKeysThatItHasChanged() {
    group.clusterVersion(ClusterVersion.CURRENT);
    group.write(PartCommand.watch(7, "a"));
    group.restore();
    assertEquals(PAUSED, begin("redis.call('incr', 'a')" + NEXT_SLICE + "return 5"));
    group.restoreFromLog();
    assertEquals("LOCKED", group.write(PartCommand.prepareWatched(2, 7, "a", "INCR b")));
    assertEquals("*1 $4 :5", next());
    commit();
    assertEquals("CHANGED", group.write(PartCommand.prepareWatched(3, 7, "a", "INCR b")));
  }

  @Test
  void thePatternsOfSortDoNotSeeItsWrites() {
    group.write("RPUSH {t}names a");
    group.write("SET {t}a old");
    assertEquals(PAUSED, begin("redis.call('set', '{t}a', 'new')" + NEXT_SLICE));
    assertEquals(TwoReplicas.ORDER, group.readAny("SORT_RO {t}names ALPHA GET {t}*"));
    assertEquals("LOCKED", group.write(PartCommand.prepare(2, 0, "SORT {t}names ALPHA GET {t}*")));
    assertEquals(TwoReplicas.WAITS, group.write("SORT {t}names ALPHA GET {t}* STORE {t}copy"));
    group.end(1, TransactionEnd.NEVER);
    assertEquals("$3 old", group.read("LINDEX {t}copy 0"));
  }

  @Test
  void itWaitsForAKeyOfAnotherTransaction() {
    assertEquals("*1 :1", group.write(PartCommand.prepare(2, 0, "INCR b")));
    assertEquals(refusal(ScriptRefusal.LOCKED), begin("return redis.call('incr', 'b')"));
    group.write(PartCommand.commit(2));
    assertEquals("*1 $4 :2", next());
  }

  @Test
  void anAbortBringsBackALargeValueWhosePagesWereDueToBeFreed() {
    for (int i = 0; i < 100; i++) {
      group.write("RPUSH list " + "x".repeat(1000));
    }
    assertEquals(PAUSED, begin("redis.call('del', 'list')" + NEXT_SLICE));
    assertFalse(group.machine.slots().hasPagesToFree());
    group.end(1, TransactionEnd.NEVER);
    assertEquals(":100", group.write("LLEN list"));
    assertEquals("ENDED", next());
  }

  @Test
  void noKeyExpiresWhileItRuns() {
    group.write("SET early 1 PX 10");
    group.write("SET late 1 PX 10");
    group.write("SET unused 1 PX 10");
    group.write("SET lasting 1");
    String exist = "return redis.call('exists', 'early') * 10 + redis.call('exists', 'late')";
    assertEquals(PAUSED, begin("redis.call('get', 'early')" + NEXT_SLICE + exist));
    group.now += 100;
    assertEquals(TwoReplicas.ORDER, group.readAny("GET late"));
    assertEquals(TwoReplicas.WAITS, group.write("INCR unused"));
    assertEquals("LOCKED", group.write(PartCommand.prepare(2, 0, "INCR late")));
    assertEquals(":2", group.write("INCR lasting"));
    assertEquals("*1 $5 :11", next());
    commit();
    assertEquals(":0", group.read("EXISTS early late"));
    assertEquals("$1 1", group.read("GET unused"));
    group.restore();
  }

  @Test
  void aTransactionWaitsForAKeyOfAnotherDatabaseThatHasExpiredMeanwhile() {
    String lease = new String(Database.named(5, bytes("lease")), ISO_8859_1);
    group.write("SET " + lease + " 1 PX 10");
    assertEquals(PAUSED, begin("redis.call('get', 'a')" + NEXT_SLICE));
    group.now += 100;
    assertEquals("LOCKED", group.write(PartCommand.prepare(2, 0, "INCR " + lease)));
  }

  @Test
  void beforeVersion7AKeyExpiresMeanwhileIfItWasNotUsedYet() {
    flags = ScriptRequest.WHOLE_GROUP;
    group.write("SET early 1 PX 10");
    group.write("SET late 1 PX 10");
    String exist = "return redis.call('exists', 'early') * 10 + redis.call('exists', 'late')";
    assertEquals(PAUSED, begin("redis.call('get', 'early')" + NEXT_SLICE + exist));
    group.now += 100;
    assertEquals("*1 $5 :10", next());
  }

  @Test
  void itsMessagesArePostedAtTheCommit() {
    byte[][] words = {bytes(""), bytes("0"), bytes("7"), bytes("0"), bytes("news"), bytes("2")};
    assertEquals("+OK", group.write(PartCommand.encode(TABLE.internal("subscribe"), words)));
    long before = group.machine.slots().mailboxes().posted();
    assertEquals("*1 $4 :2", begin("return redis.call('publish', 'news', 'x')"));
    assertEquals(before, group.machine.slots().mailboxes().posted());
    commit();
    assertEquals(before + 1, group.machine.slots().mailboxes().posted());
  }

  @Test
  void recoveryFromFilesUndoesIt() {
    assertEquals(PAUSED, begin("redis.call('set', 'a', 1)" + NEXT_SLICE));
    new OfflineReplica(group.machine).commit(id -> true);
    assertEquals(0, group.machine.keys());
  }
}
