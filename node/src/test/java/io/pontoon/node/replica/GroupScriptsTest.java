package io.pontoon.node.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.migration.SlotChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests scripts that may access any key of their group, alone and inside transactions. */
class GroupScriptsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final String NOT_LOCAL = text(ScriptRefusal.NOT_LOCAL);
  private static final String LOCKED = text(ScriptRefusal.LOCKED);
  private static final String OVER_BUDGET = text(ScriptRefusal.OVER_BUDGET);
  private static final String SET_BOTH = "redis.call('set', 'a', 1) return redis.call('incr', 'b')";
  private static final String NEEDS_ROUTER = "redis.call('info')";
  private static final byte[] NO_WATCH = {};

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private static String text(ScriptRefusal refusal) {
    return new String(refusal.reply(), ISO_8859_1).strip();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static byte[] internal(String row, String... words) {
    return PartCommand.encode(
        TABLE.internal(row),
        Arrays.stream(words).map(GroupScriptsTest::bytes).toArray(byte[][]::new));
  }

  /** Encodes a script that declares no keys. */
  private static byte[] script(String row, int flags, String source) {
    return PartCommand.encode(
        TABLE.internal(row),
        ScriptRequest.header(flags, Script.sha1(bytes(source)), 0, ""),
        bytes(""),
        bytes((flags & ScriptRequest.STORED) == 0 ? source : ""),
        bytes("0"));
  }

  private static byte[] script(String source) {
    return script("run_script", ScriptRequest.WHOLE_GROUP, source);
  }

  private static byte[] exec(byte[] watch, byte[]... commands) {
    List<byte[]> words = new ArrayList<>(List.of(watch, bytes("0")));
    words.addAll(List.of(commands));
    return PartCommand.encode(TABLE.internal("exec_scripts"), words.toArray(byte[][]::new));
  }

  private void ownAllSlotsExcept(int... others) {
    BitSet slots = new BitSet();
    slots.set(0, Slots.COUNT);
    Arrays.stream(others).forEach(slots::clear);
    group.change(new SlotChange.Confirm(slots.toByteArray()));
  }

  private long posted() {
    return group.machine.slots().mailboxes().posted();
  }

  private void subscribe() {
    assertEquals("+OK", group.write(internal("subscribe", "", "0", "7", "0", "news", "2")));
  }

  @Test
  void aFoundingGroupTakesUndeclaredKeysOnlyInConfirmedSlots() {
    assertEquals(NOT_LOCAL, group.write(script(SET_BOTH)));
    ownAllSlotsExcept(Slots.plain(bytes("c")));
    group.restore();

    assertEquals(":1", group.write(script(SET_BOTH)));
    assertEquals(NOT_LOCAL, group.write(script("redis.call('del', 'a') redis.call('get', 'c')")));
    assertEquals(NOT_LOCAL, group.write(script("return redis.call('dbsize')")));
    assertEquals("$1 1", group.read("get a"));
  }

  @Test
  void entriesWithoutTheFlagKeepToTheSlotsOfTheirDeclaredKeys() {
    ownAllSlotsExcept();
    subscribe();

    assertEquals(NOT_LOCAL, group.write(script("run_script", 0, SET_BOTH)));
    assertEquals(NOT_LOCAL, group.write(script("run_script", 0, "redis.call('ping')")));
    group.write(script("run_script", 0, "redis.call('publish', 'news', 'x')"));
    assertEquals(0, posted());
  }

  @Test
  void aKeyOfAFrozenSlotIsRefused() {
    ownAllSlotsExcept();
    assertEquals(":1", group.write(script(SET_BOTH)));
    group.write("del a");
    group.change(new SlotChange.Freeze(Slots.plain(bytes("b")), 2, 1));

    assertEquals(NOT_LOCAL, group.write(script(SET_BOTH)));
    assertEquals("$-1", group.read("get a"));
  }

  @Test
  void aLockedKeyIsRefused() {
    ownAllSlotsExcept();
    group.write(PartCommand.prepare(1, 0, "set b 5"));

    assertEquals(LOCKED, group.write(script(SET_BOTH)));
    assertEquals(LOCKED, group.write(script("return redis.call('keys', '*')")));
    assertEquals(":1", group.write(script("return redis.call('incr', 'a')")));
    group.write(PartCommand.commit(1));
    assertEquals(":6", group.write(script(SET_BOTH)));
  }

  @Test
  void theOnlyGroupRunsCommandsThatDoNotNameTheirKeys() {
    ownAllSlotsExcept();
    group.write("mset w2 1 w1 2 w3 0");
    group.write("rpush list 1 2 3");

    assertEquals("*3 $2 w1 $2 w2 $2 w3", group.write(script("return redis.call('keys', 'w*')")));
    assertEquals(
        "*3 $1 3 $1 2 $1 1", group.write(script("return redis.call('sort', 'list', 'by', 'w*')")));
    assertEquals(
        "*3 :1 +PONG $1 x",
        group.write(
            script(
                "redis.call('select', 3) redis.call('set', 'w1', 9) return {redis.call('dbsize'),"
                    + " redis.call('ping'), redis.call('echo', 'x')}")));
    assertEquals("$1 2", group.read("get w1"));
  }

  @Test
  void onlyAReadMayUseRepliesThatDifferBetweenReplicas() {
    ownAllSlotsExcept();
    group.write("set a 1");
    String idle = "return redis.call('object', 'idletime', 'a')";

    assertEquals(NOT_LOCAL, group.write(script(idle)));
    assertEquals(":0", group.read(script("run_script_ro", ScriptRequest.WHOLE_GROUP, idle)));
    assertEquals(
        NOT_LOCAL,
        group.write(exec(NO_WATCH, script("run_script_ro", ScriptRequest.WHOLE_GROUP, idle))));
  }

  @Test
  void messagesArePostedInTheSameEntryUnlessTheScriptIsUndone() {
    ownAllSlotsExcept();
    subscribe();
    String publish = "local n = redis.call('publish', 'news', 'x') ";

    assertEquals(NOT_LOCAL, group.write(script(publish + NEEDS_ROUTER)));
    assertEquals(
        NOT_LOCAL,
        group.write(exec(NO_WATCH, CommandLine.encode("publish news x"), script(NEEDS_ROUTER))));
    assertEquals(0, posted());
    assertEquals(":2", group.write(script(publish + "return n")));
    assertEquals(
        "*2 :2 :0",
        group.write(
            exec(
                NO_WATCH,
                CommandLine.encode("publish news x"),
                CommandLine.encode("spublish news x"))));
    assertEquals(2, posted());
  }

  @Test
  void aQueuedShardMessageIsPostedAlthoughSlotZeroHasLeft() {
    group.clusterVersion(9);
    ownAllSlotsExcept(ChannelKind.SLOT);
    Args args = Args.of(List.of(new byte[] {'c'}, new byte[] {'m'}));
    byte[] message = new byte[CommandCodec.sizeBound(args)];
    int length =
        CommandCodec.write(
            message,
            0,
            CommandTable.standard().find("spublish").id(),
            CommandCodec.SHARD_SLOT,
            args);

    assertEquals("*1 :0", group.write(exec(NO_WATCH, Arrays.copyOf(message, length))));
  }

  @Test
  void aGroupWithoutTheChannelsReturnsMessagesInFrontOfItsReply() {
    ownAllSlotsExcept(ChannelKind.SLOT);

    assertEquals(NOT_LOCAL, group.write(script("return redis.call('publish', 'news', 'x')")));
    String reply =
        group.write(
            exec(
                NO_WATCH,
                script("redis.call('publish', 'one', 'x') return 7"),
                CommandLine.encode("publish two y")));
    assertTrue(reply.matches("(?s)\\x11.*one.*two.*\\*2 :7 :0"), reply);
  }

  @Test
  void aScriptFailsOtherClientsWatchesOnlyIfItCommits() {
    group.clusterVersion(ClusterVersion.CURRENT);
    ownAllSlotsExcept();
    group.write(internal("watch", "watch-01", "0", "a"));
    group.write(internal("watch", "watch-02", "0", "a"));
    assertEquals(NOT_LOCAL, group.write(script("redis.call('set', 'a', 1) " + NEEDS_ROUTER)));
    assertEquals(NOT_LOCAL, group.write(exec(NO_WATCH, script(SET_BOTH), script(NEEDS_ROUTER))));
    assertEquals("*1 :7", group.write(exec(bytes("watch-01"), script("return 7"))));
    assertEquals(":1", group.write(script(SET_BOTH)));
    assertEquals("*-1", group.write(exec(bytes("watch-02"), script("return 7"))));
  }

  @Test
  void anUndoneScriptOfAnOlderVersionStillFailsWatches() {
    ownAllSlotsExcept();
    group.clusterVersion(9);
    group.write(internal("watch", "watch-01", "0", "a"));
    assertEquals(NOT_LOCAL, group.write(script("redis.call('set', 'a', 1) " + NEEDS_ROUTER)));
    assertEquals("*-1", group.write(exec(bytes("watch-01"), script("return 7"))));
  }

  @Test
  void aRefusedScriptUndoesItsWholeTransactionAndKeepsTheWatch() {
    ownAllSlotsExcept();
    String id = "watch-01";
    group.write(internal("watch", id, "0", "a"));
    byte[] incr = CommandLine.encode("incr a");

    assertEquals(
        NOT_LOCAL, group.write(exec(bytes(id), incr, script(SET_BOTH), script(NEEDS_ROUTER))));
    assertEquals("*2 $-1 $-1", group.read("mget a b"));
    group.restore();
    assertEquals("*3 :1 :1 :2", group.write(exec(bytes(id), incr, script(SET_BOTH), incr)));
    assertEquals("*-1", group.write(exec(bytes(id), script(SET_BOTH))));
  }

  @Test
  void anErrorInATransactionUndoesNothing() {
    ownAllSlotsExcept();
    String fails = "redis.call('incr', 'a') return redis.error_reply('ERR no')";

    assertEquals(
        "*2 -ERR no :2", group.write(exec(NO_WATCH, script(fails), CommandLine.encode("incr a"))));
  }

  @Test
  void theScriptsOfATransactionShareOneBudget() {
    byte[][] lengthy = new byte[12][];
    Arrays.fill(lengthy, script("for i = 1, 1000000 do end return 1"));

    assertEquals("*1 :1", group.write(exec(NO_WATCH, lengthy[0])));
    assertEquals(OVER_BUDGET, group.write(exec(NO_WATCH, lengthy)));
  }

  @Test
  void timeIncreasesThroughATransaction() {
    byte[] micros = ByteBuffer.allocate(Long.BYTES).putLong(group.now * 1000 + 5).array();
    byte[] time = PartCommand.encode(TABLE.find("time"), micros);

    assertEquals(
        "*3 *2 $4 1000 $1 5 $1 6 *2 $4 1000 $1 7",
        group.write(exec(NO_WATCH, time, script("return redis.call('time')[2]"), time)));
    assertThrows(
        IllegalArgumentException.class,
        () -> group.write(exec(NO_WATCH, CommandLine.encode("time"))));
  }

  @Test
  void aSourceIsNamedByItsSha1OnceItIsStored() {
    byte[] named = script("run_script", ScriptRequest.STORED, "return 1");

    assertEquals(text(ScriptRefusal.NO_SOURCE), group.write(named));
    assertEquals(
        "*2 :1 :1",
        group.write(exec(NO_WATCH, script("run_script", ScriptRequest.STORE, "return 1"), named)));
    assertEquals(":1", group.write(named));
  }
}
