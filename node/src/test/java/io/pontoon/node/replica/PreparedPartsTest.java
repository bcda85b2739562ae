package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.abort;
import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.end;
import static io.pontoon.node.replica.PartCommand.exec;
import static io.pontoon.node.replica.PartCommand.hold;
import static io.pontoon.node.replica.PartCommand.prepare;
import static io.pontoon.node.replica.PartCommand.prepareWatched;
import static io.pontoon.node.replica.PartCommand.snapshotRead;
import static io.pontoon.node.replica.PartCommand.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one group does with its parts of transactions over several. */
class PreparedPartsTest {
  private static final int WAITS = PartHeader.WAITS;

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  @AfterTry
  void close() {
    group.close();
  }

  @Test
  void aPartThatIsPreparedChangesNothingUntilItIsCommitted() {
    assertEquals("*2 +OK $1 v", group.write(prepare(1, 0, "set k v", "get k")));
    assertEquals("$-1", group.readAny("get k"));
    assertEquals(TwoReplicas.ORDER, group.read("get k"), "whoever wants the newest must wait");
    assertEquals("$-1", group.read("get other"));
    assertEquals("+OK", group.write(commit(1)));
    assertEquals("$1 v", group.read("get k"));
  }

  @Test
  void aPartCommitsWithTheOptionsThatItWasTriedWith() {
    group.upgraded(false);
    assertEquals("*1 -ERR syntax error", group.write(prepare(1, 0, "set k v ifne x")));
    group.upgraded(true);
    group.write(commit(1));
    assertEquals("$-1", group.read("get k"));
    assertEquals("*1 +OK", group.write(prepare(2, 0, "set k v ifne x")));
    group.restore();
    group.write(commit(2));
    assertEquals("$1 v", group.read("get k"));
  }

  @Test
  void aPartCommitsWithTheFiltersThatItWasTriedWith() {
    String delete = "json.del k $[?(@[*]!=1)]";
    group.clusterVersion(8);
    group.write("json.set k $ [[1,2],[3],[1]]");
    assertEquals("*1 :2", group.write(prepare(1, 0, delete)));
    group.clusterVersion(9);
    group.write(commit(1));
    assertEquals("$5 [[1]]", group.read("json.get k"));
    group.write("json.set k $ [[1,2],[3]]");
    assertEquals("*1 :1", group.write(prepare(2, 0, delete)));
    group.restore();
    group.write(commit(2));
    assertEquals("$7 [[1,2]]", group.read("json.get k"));
  }

  @Test
  void theAnnouncedVersionChoosesTheResultsFromVersion10On() {
    String halfValid = "json.mset k $.x 3 k $.y.z 1";
    String refused = "-ERR Path '$.y.z' does not exist";
    group.clusterVersion(9);
    group.write("json.set k $ {}");
    assertEquals("*1 +OK", group.write(prepare(1, 0, halfValid)));
    group.clusterVersion(10);
    group.write(commit(1));
    assertEquals("$7 {\"x\":3}", group.read("json.get k"));

    group.write("json.set k $ {}");
    assertEquals(refused, group.write(halfValid));
    group.restore();
    assertTrue(group.read("json.get k $[").startsWith("-ERR JSON Path error"));
    assertEquals("*1 " + refused, group.write(prepare(2, 0, halfValid)));
    group.configure(ClusterSettings.DEFAULTS.with(Map.of("redis-version", "8.8.0")));
    group.write(commit(2));
    assertEquals("$2 {}", group.read("json.get k"));
    assertEquals("+OK", group.write(halfValid));
  }

  @Test
  void aPartThatIsGivenUpHasDoneNothingAndNeverWill() {
    group.write(prepare(1, 0, "set k v"));
    group.write(abort(1));
    assertEquals("$-1", group.read("get k"));
    assertEquals("ENDED", group.write(prepare(1, 0, "set k v")));
    group.write(abort(2));
    assertEquals("ENDED", group.write(prepare(2, 0, "set k v")), "its prepare came late");
    assertEquals("*1 +OK", group.write(prepare(3, 0, "set k v")));
  }

  @Test
  void aPartThatMayNotWaitIsRefusedForALock() {
    group.write(prepare(1, 0, "set k v"));
    assertEquals("LOCKED", group.write(prepare(2, 0, "set other w", "get k")));
    assertEquals("*1 $-1", group.write(prepare(3, 0, "get other")), "it holds nothing");
    assertEquals("*1 $-1", group.write(prepare(4, 0, "get other")), "both only read");
    assertEquals("LOCKED", group.write(prepare(5, 0, "set other w")));
  }

  @Test
  void aPartThatMayWaitIsGrantedLater() {
    group.write(prepare(1, 0, "incr k"));
    assertEquals(TwoReplicas.WAITS, group.write(prepare(2, WAITS, "incr k")));
    group.restore();
    group.write(commit(1));
    assertEquals(List.of("*1 :2"), group.late());
    assertEquals("$1 1", group.readAny("get k"));
    group.write(commit(2));
    assertEquals("$1 2", group.read("get k"));
  }

  @Test
  void aPartThatIsGivenUpWhileItWaitsIsToldSo() {
    group.write(prepare(1, 0, "incr k"));
    group.write(prepare(2, WAITS, "incr k"));
    group.write(abort(2));
    assertEquals(List.of("ENDED"), group.late());
    group.write(commit(1));
    assertEquals("$1 1", group.read("get k"));
  }

  @Test
  void commandsOfOthersAreCarriedOutInTheirOrderAfterTheRelease() {
    group.write(prepare(1, 0, "rpush k a"));
    assertEquals(TwoReplicas.WAITS, group.write("rpush k b"));
    assertEquals(TwoReplicas.WAITS, group.write("lrange k 0 -1"));
    assertEquals(TwoReplicas.WAITS, group.write(exec("rpush k c", "llen k")));
    assertEquals("+OK", group.write("set other v"), "what needs other keys does not wait");
    assertEquals(List.of(), group.late());
    group.restore();
    group.write(commit(1));
    assertEquals(List.of(":2", "*2 $1 a $1 b", "*2 :3 :3"), group.late());
  }

  @Test
  void whatConcernsAllKeysWaitsForAllHolders() {
    group.write("set gone v");
    group.write(prepare(1, 0, "set a v"));
    assertEquals(TwoReplicas.WAITS, group.write("dbsize"));
    assertEquals(TwoReplicas.WAITS, group.write("flushall"));
    assertEquals(TwoReplicas.WAITS, group.write("set c v"), "it came after the FLUSHALL");
    assertEquals(TwoReplicas.WAITS, group.write("set d v"));
    group.restore();
    group.write(commit(1));
    assertEquals(List.of(":2", "+OK", "+OK", "+OK"), group.late());
    assertEquals(":2", group.read("dbsize"));
  }

  /** For a backup: nothing changes as long as it is held, and whoever ends it learns that. */
  @Test
  void aPartMayHoldTheWholeGroup() {
    int whole = PartHeader.HOLDS | PartHeader.ALL_KEYS;
    group.write("set k v");
    group.write(prepare(1, 0, "incr n"));
    assertEquals("LOCKED", group.write(prepare(2, whole)));
    assertEquals(TwoReplicas.WAITS, group.write(prepare(3, whole | WAITS)));
    group.write(commit(1));
    assertEquals(List.of("*0"), group.late());
    group.restore();
    assertEquals(TwoReplicas.WAITS, group.write("set k w"));
    assertEquals("LOCKED", group.write(prepare(4, 0, "set other w")));
    assertEquals("$1 v", group.readAny("get k"));
    assertEquals(":1", group.write(end("release", 3)));
    assertEquals(List.of("+OK"), group.late());
    assertEquals("$1 w", group.read("get k"));
    assertEquals(":0", group.write(end("release", 3)), "it is not held any more");
    assertEquals("ENDED", group.write(prepare(3, whole)));
  }

  @Test
  void aPartOfAllKeysIsCarriedOutAndAnsweredOnlyWhenItIsCommitted() {
    group.write("mset a 1 b 2");
    int all = PartHeader.ALL_KEYS;
    assertEquals("*0", group.write(prepare(1, all, "dbsize", "flushall", "set c 3", "dbsize")));
    assertEquals("$1 1", group.readAny("get a"));
    assertEquals(TwoReplicas.ORDER, group.read("get d"), "nobody sees any key meanwhile");
    assertEquals("LOCKED", group.write(prepare(2, 0, "set d 4")));
    assertEquals(TwoReplicas.WAITS, group.write("set d 4"));
    group.restore();
    assertEquals("*4 :2 +OK +OK :1", group.write(commit(1)));
    assertEquals(List.of("+OK"), group.late());
    assertEquals("+OK", group.write(commit(1)), "its replies were kept for one time");
    assertEquals(":2", group.read("exists a b c d"));
  }

  @Test
  void noSlotLeavesWhileAPartNeedsOrAwaitsAllKeys() {
    int all = PartHeader.ALL_KEYS;
    group.write(prepare(1, 0, "set k v"));
    assertEquals(TwoReplicas.WAITS, group.write(prepare(2, all | WAITS, "dbsize")));
    int slot = Slots.plain(new byte[] {'o'}, 0, 1);
    group.change(new SlotChange.Freeze(slot, 2, 1));
    group.write(commit(1));
    group.change(new SlotChange.Freeze(slot, 2, 1));
    assertEquals(List.of("*0"), group.late());
    assertEquals("*1 :1", group.write(commit(2)));
    assertEquals("+OK", group.write("set o v"));
    group.change(new SlotChange.Freeze(slot, 2, 1));
    assertEquals("MOVED", group.write(prepare(3, all, "dbsize")), "a slot is on its way");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dbsize", "keys *"})
  void aReadOfAllKeysIsRedirectedIfASlotLeavesWhileItWaits(String read) {
    group.clusterVersion(ClusterVersion.CURRENT);
    group.write("set o v");
    group.write(prepare(1, 0, "set k v"));
    assertEquals(TwoReplicas.WAITS, group.write(read));
    int slot = Slots.plain(PartCommand.bytes("o"));
    group.change(new SlotChange.Freeze(slot, 2, 2));
    group.change(new SlotChange.Gone(slot, 2, 3));
    group.restore();
    group.epoch = 3;
    assertEquals(TwoReplicas.WAITS, group.write("dbsize"));
    group.write(commit(1));
    assertEquals(List.of(TwoReplicas.MOVED, ":1"), group.late(), "only the second knows the move");
  }

  @Test
  void aReadOfAllKeysIsRedirectedIfASlotArrivesWhileItWaits() {
    group.clusterVersion(ClusterVersion.CURRENT);
    group.write(prepare(1, 0, "set k v"));
    assertEquals(TwoReplicas.WAITS, group.write("dbsize"));
    int slot = Slots.plain(PartCommand.bytes("o"));
    group.change(new SlotChange.Piece(slot, 2, 2, 1, 0, true, 0, new byte[0]));
    group.write(commit(1));
    assertEquals(List.of(TwoReplicas.MOVED), group.late());
  }

  @Test
  void aCopyCountsOnlyWhileItsRoundsArrive() {
    int copies = PartHeader.HOLDS | PartHeader.NO_ERRORS;
    Transactions transactions = group.machine.transactions();
    group.write(prepare(1, copies, "exists k"));
    assertFalse(transactions.isCopying(group.now), "the first round only takes the locks");
    group.write(prepare(1, copies, "exists k"));
    assertTrue(transactions.isCopying(group.now));
    assertFalse(transactions.isCopying(group.now + 5_000));
    group.write(abort(1));
    assertFalse(transactions.isCopying(group.now));
  }

  @Test
  void aPartIsRefusedWhenItsConditionDoesNotHold() {
    group.write("set k v");
    assertEquals("CHANGED", group.write(prepare(1, PartHeader.NEW_KEYS, "mset new x k y")));
    assertEquals("*1 +OK", group.write(prepare(2, PartHeader.NEW_KEYS, "mset new x")));
    group.write(abort(2));
    String error = group.write(prepare(3, PartHeader.NO_ERRORS, "set new x", "incr k"));
    assertEquals("-ERR value is not an integer or out of range", error);
    assertEquals("+OK", group.write("set k w"), "refused parts hold nothing");
  }

  @Test
  void aPartIsRefusedWhenAWatchedKeyHasChanged() {
    group.write(watch(7, "w"));
    group.write(watch(8, "w"));
    assertEquals("*1 +OK", group.write(prepareWatched(1, 7, "w", "set k v")));
    assertEquals(TwoReplicas.WAITS, group.write("set w x"), "a watched key is held, too");
    group.write(commit(1));
    assertEquals("CHANGED", group.write(prepareWatched(2, 8, "w", "set k v")));
  }

  @Test
  void aRouterThatDoesNotKnowTheEndAsksForIt() {
    group.write(prepare(1, 0, "set k v"));
    assertEquals(":0", group.write(end("resolve", 1)), "granted, and not ended yet");
    group.write(commit(1));
    assertEquals("+OK", group.write(end("resolve", 1)));
    group.write(hold(2, "k"));
    assertEquals("+OK", group.write(end("resolve", 2)));
    assertEquals("ENDED", group.write(prepare(2, 0, "set k w")));
    assertEquals("+OK", group.write(end("resolve", 3)));
    assertEquals("ENDED", group.write(prepare(3, 0, "set k w")), "its prepare came late");
  }

  @Test
  void theSnapshotReadOfAnEarlierRouterIsAnsweredAndPromisesNoTime() {
    group.write("set k v");
    assertEquals("*2 :-1 *1 $1 v", group.read(snapshotRead("get k")));
    group.write(prepare(1, 0, "set k w"));
    assertEquals(TwoReplicas.ORDER, group.read(snapshotRead("get other", "get k")));
    group.write(abort(1));
    assertEquals("*2 :-1 *1 $1 v", group.read(snapshotRead("get k")), "it was only tried");
    group.write(prepare(2, 0, "set k w"));
    group.end(2, TransactionEnd.COMMIT);
    assertEquals("*2 :-1 *1 $1 w", group.read(snapshotRead("get k")));
  }

  /** Also when the last command before that was one that only tried. */
  @Test
  void aCommitIsAChangeForThoseWhoWatchWhoeverSaysIt() {
    for (boolean byRouter : List.of(true, false)) {
      group.write(watch(7, "k"));
      group.write(prepare(byRouter ? 1 : 2, 0, "set k v"));
      group.write(prepare(byRouter ? 3 : 4, 0, "set other" + byRouter + " v"));
      if (byRouter) {
        group.write(commit(1));
      } else {
        group.end(2, TransactionEnd.COMMIT);
      }
      assertEquals("CHANGED", group.write(prepareWatched(byRouter ? 5 : 6, 7, "k", "set x y")));
    }
  }

  /** Time has passed, chance is another, and one replica began anew. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "spop s 2",
        "xadd x * a b",
        "incrbyfloat f 0.1",
        "hincrbyfloat h f 1.5",
        "expire k 100",
        "set k w px 5000",
        "hpexpire h 700 fields 1 f",
        "getex k ex 10",
        "zpopmin z 2",
        "lpop l 2",
        "sort l alpha store k",
        "rename s l"
      })
  void whatWasAnsweredIsWhatIsDone(String line) {
    fill(group);
    String type = "type " + line.split(" ")[1];
    try (TwoReplicas other = new TwoReplicas()) {
      fill(other);
      String answered = group.write(prepare(1, 0, line, type));
      assertEquals(other.write(exec(line, type)), answered);
      group.now += 10_000;
      group.seed++;
      group.restore();
      group.write(commit(1));
      assertEquals(other.machine.keyspace().digest(), group.machine.keyspace().digest());
    }
  }

  private static void fill(TwoReplicas group) {
    group.write("sadd s a b c d e f g h i j k l m n o p");
    group.write("xadd x 5-5 a b");
    group.write("set f 1.1");
    group.write("hset h f 1 g 2");
    group.write("set k v px 1000");
    group.write("zadd z 1 a 2 b 3 c");
    group.write("rpush l c a b");
  }

  private static final String[] LINES = {
    "spop s 2",
    "sadd s a b z",
    "srem s c",
    "xadd x * a b",
    "xtrim x maxlen 1",
    "incrbyfloat f 0.1",
    "append f 1",
    "hset h f 3",
    "hdel h f g",
    "hincrby h g 3",
    "hpexpire h 5 fields 1 f",
    "expire k 100",
    "persist k",
    "set k w px 5",
    "getdel k",
    "zpopmin z 2",
    "zadd z 5 a 7 q",
    "lpop l 2",
    "rpush l x y",
    "linsert l before a n",
    "del h s",
    "rename s l",
    "copy z k",
    "smove s t a",
    "lmove l m left right",
    "setrange f 3 x",
    "getex f ex 1"
  };

  /** Whatever was given up in between, a committed part is as if it had been done at once. */
  @Property(tries = 10)
  void manyPartsAreAsTheSameTransactionsInOneGroup(@ForAll long seed) {
    Random random = new Random(seed);
    try (TwoReplicas other = new TwoReplicas();
        TwoReplicas world = new TwoReplicas()) {
      fill(world);
      fill(other);
      for (int number = 1; number <= 15; number++) {
        String[] lines = new String[1 + random.nextInt(4)];
        for (int i = 0; i < lines.length; i++) {
          lines[i] = LINES[random.nextInt(LINES.length)];
        }
        world.seed = random.nextLong();
        world.now += random.nextInt(10);
        other.seed = world.seed;
        other.now = world.now;
        String answered = world.write(prepare(number, 0, lines));
        if (random.nextInt(4) == 0) {
          world.restore();
        }
        world.now += random.nextInt(10);
        world.seed++;
        if (random.nextInt(3) == 0) {
          world.write(abort(number));
        } else {
          assertEquals(other.write(exec(lines)), answered);
          world.write(commit(number));
        }
        assertEquals(other.machine.keyspace().digest(), world.machine.keyspace().digest());
      }
    }
  }

  @Test
  void aKeyThatIsHeldDoesNotExpire() {
    group.write("set k v px 100");
    group.write(prepare(1, 0, "get k"));
    group.now += 200;
    assertEquals(TwoReplicas.WAITS, group.write("get k"), "it was seen, and is not gone yet");
    assertEquals(TwoReplicas.ORDER, group.read("get k"));
    group.write(commit(1));
    assertEquals(List.of("$-1"), group.late());
  }

  @Test
  void aSlotStaysUntilItsKeysAreReleased() {
    int slot = Slots.plain(PartCommand.bytes("k"), 0, 1);
    SlotChange leaves = new SlotChange.Freeze(slot, 2, 9);
    group.write(prepare(1, 0, "set k v"));
    group.change(leaves);
    assertTrue(group.machine.slots().table().outgoing().isEmpty());
    assertEquals("LOCKED", group.write(prepare(2, WAITS, "set k w")), "or it would never leave");
    assertEquals(TwoReplicas.WAITS, group.write("set k x"));
    group.restore();
    group.write(commit(1));
    assertEquals(List.of("+OK"), group.late());
    group.change(leaves);
    assertFalse(group.machine.slots().table().outgoing().isEmpty());
    assertEquals("MOVED", group.write(prepare(3, WAITS, "set k y")));
  }

  @Test
  void aSlotLeavesThoughOneTransactionFollowsTheOther() {
    SlotChange leaves = new SlotChange.Freeze(Slots.plain(PartCommand.bytes("k")), 2, 9);
    group.write(prepare(1, 0, "incr k"));
    group.change(leaves);
    group.write(commit(1));
    assertEquals("LOCKED", group.write(prepare(2, WAITS, "incr k")), "though no key is held");
    group.change(leaves);
    assertEquals("MOVED", group.write(prepare(3, WAITS, "incr k")));
  }

  @Test
  void aPartForASlotThatHasLeftIsRefusedThoughItsRouterKnowsThatByNow() {
    int slot = Slots.plain(PartCommand.bytes("k"));
    group.change(new SlotChange.Freeze(slot, 2, 1));
    group.change(new SlotChange.Gone(slot, 1, 1)); // in the epoch that all batches name
    assertEquals("MOVED", group.write(prepare(1, WAITS, "incr k")));
  }

  @Test
  void whatNamesNoKeyWaitsForNobody() {
    group.write(prepare(1, PartHeader.ALL_KEYS, "dbsize"));
    group.write(abort(2));
    assertEquals("ENDED", group.write(prepare(2, WAITS)));
    assertEquals("-ERR numkeys should be greater than 0", group.write("lmpop 0 k left"));
    group.write(commit(1));
    assertEquals("*0", group.write(prepare(3, PartHeader.ALL_KEYS | WAITS, "dbsize")));
  }

  @Test
  void replicasStayAlikeWhenALateReplyThatDiffersIsAcknowledged() {
    for (int i = 0; i < 20; i++) {
      group.write("set k" + i + " v"); // each replica lists them in the order of its own table
    }
    group.write(prepare(1, PartHeader.ALL_KEYS, "dbsize"));
    assertEquals(TwoReplicas.WAITS, group.write("keys *"));
    group.write(abort(1));
    byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(group.waiting).array();
    byte[] unblock = PartCommand.encode(CommandTable.standard().internal("unblock"), id);
    assertTrue(group.write(unblock).startsWith("*20 "));
  }

  @Test
  void whatHasWaitedGoesByTheUnixTimeOfTheLogAndNotOfTheLastRead() {
    group.write(prepare(1, 0, "del k"));
    assertEquals(TwoReplicas.WAITS, group.write("xadd k * f v"));
    group.unixAhead = 500;
    group.read("get other");
    group.end(1, TransactionEnd.ABORT);
    assertEquals(List.of("$9 1000000-0"), group.late());
  }

  @Test
  void keysAreHeldUntilItIsKnownWhatIsToBeDoneToThem() {
    group.write("set k v");
    String values = group.write(hold(1, "k", "none"));
    assertTrue(values.startsWith("*1 *2 $"), values);
    assertTrue(values.endsWith("v $0"), values);
    assertEquals(TwoReplicas.WAITS, group.write("set none x"));
    assertEquals("*2 +OK $1 v", group.write(prepare(1, 0, "set none y", "get k")));
    assertEquals("ENDED", group.write(hold(1, "k")), "it was granted already");
    group.end(1, TransactionEnd.NEVER);
    group.write(commit(1));
    assertEquals("$1 x", group.read("get none"));
  }

  @Test
  void aPartThatOnlyHoldsItsKeysIsGivenUpWhenNobodyGoesOn() {
    group.write(hold(1, "k"));
    assertEquals(TwoReplicas.WAITS, group.write("set k x"));
    group.end(1, TransactionEnd.NEVER);
    assertEquals(List.of("+OK"), group.late());
    assertEquals("ENDED", group.write(prepare(1, 0, "set k v")));
  }
}
