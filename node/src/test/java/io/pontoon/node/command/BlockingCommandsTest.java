package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.blocked.BlockedCommands;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlockingCommandsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final long LOOP = -7;
  private static final long OTHER_LOOP = 8;

  private final Store store = new Store();
  private final BlockedCommands blocked = store.blocked();

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static byte[] longs(long... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(8 * numbers.length);
    Arrays.stream(numbers).forEach(bytes::putLong);
    return bytes.array();
  }

  private byte[] blPop(long id, long loop, String key) {
    return pop("blpop", id, loop, key);
  }

  /** {@code BLPOP key 1}, or another such; returns the reply. */
  private byte[] pop(String name, long id, long loop, String key) {
    Args args = new Args();
    args.reset(bytes(key + "1"));
    args.add(0, key.length());
    args.add(key.length(), 1);
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(to, 0, TABLE.find(name).id(), 0, args);
    return store.runUnchecked(
        COMPOUND.block(), longs(id, loop), bytes("1"), bytes(key), Arrays.copyOf(to, length));
  }

  private void write(String... words) {
    store.run(words);
    store.wake();
  }

  /** Each command that got its reply since the last call, with it. */
  private List<String> replied() {
    List<String> told = new ArrayList<>();
    for (BlockedCommands.Command command : blocked.takeReplied()) {
      String reply = new String(command.told(), StandardCharsets.ISO_8859_1);
      told.add(command.id() + ": " + reply.replace("\r\n", " ").strip());
    }
    return told;
  }

  private byte[] unblock(long... ids) {
    byte[][] each = Arrays.stream(ids).mapToObj(id -> longs(id)).toArray(byte[][]::new);
    return store.runUnchecked(TABLE.internal("unblock"), each);
  }

  @Test
  void whatFindsSomethingDoesNotWait() {
    store.run("rpush", "k", "a");
    assertArrayEquals(bytes("*2\r\n$1\r\nk\r\n$1\r\na\r\n"), blPop(1, LOOP, "k"));
    assertTrue(blocked.isEmpty());
  }

  @Test
  void whoWaitsIsServedInOrderAndEachOnce() {
    byte[] reply = blPop(1, LOOP, "k");
    assertEquals(1000, ((Signal.Blocked) Signal.of(reply)).timeoutMillis());
    blPop(2, OTHER_LOOP, "k");
    blPop(3, LOOP, "other");
    write("rpush", "k", "a", "b", "c");
    assertEquals(List.of("1: *2 $1 k $1 a", "2: *2 $1 k $1 b"), replied());
    assertEquals("*1 $1 c", store.run("lrange", "k", "0", "-1"));
    write("rpush", "k", "d");
    assertEquals(List.of(), replied());
  }

  @Test
  void eachIsServedByWhatItWaitsFor() {
    pop("bzpopmax", 1, LOOP, "k");
    pop("blpop", 2, LOOP, "k");
    pop("bzpopmin", 3, LOOP, "k");
    write("rpush", "k", "a", "b");
    assertEquals(List.of("2: *2 $1 k $1 a"), replied());
    store.run("del", "k");
    write("zadd", "k", "1", "a", "2", "b", "3", "c");
    assertEquals(List.of("1: *3 $1 k $1 c $1 3", "3: *3 $1 k $1 a $1 1"), replied());
    assertEquals("*1 $1 b", store.run("zrange", "k", "0", "-1"));
  }

  /** A command that waits for the key of its argument {@code at}; returns the reply. */
  private byte[] wait(long id, int at, String... words) {
    Args args = new Args();
    args.reset(bytes(String.join("", words)));
    int from = words[0].length();
    for (int i = 1; i < words.length; i++) {
      args.add(from, words[i].length());
      from += words[i].length();
    }
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(to, 0, TABLE.find(words[0]).id(), 0, args);
    return store.runUnchecked(
        COMPOUND.block(), longs(id, LOOP), bytes("1"), bytes(words[at]), Arrays.copyOf(to, length));
  }

  @Test
  void whoReadsAStreamWaitsForWhatComesBehindTheEndAsItWas() {
    store.run("xadd", "s", "5-5", "a", "b");
    byte[] reply = wait(1, 4, "xread", "block", "0", "streams", "s", "$");
    Signal.Blocked signal = (Signal.Blocked) Signal.of(reply);
    assertEquals("*-1\r\n", new String(signal.nil()));
    assertTrue(new String(signal.rewritten()).endsWith("5-5"), "so it is sent anew");
    wait(2, 4, "xread", "block", "0", "streams", "s", "6-6");
    write("del", "s");
    write("xadd", "s", "5-4", "a", "b");
    assertEquals(List.of(), replied());
    write("xadd", "s", "5-6", "a", "b");
    assertEquals(List.of("1: *1 *2 $1 s *1 *2 $3 5-6 *2 $1 a $1 b"), replied());
    write("xadd", "s", "6-7", "a", "b");
    assertEquals(List.of("2: *1 *2 $1 s *1 *2 $3 6-7 *2 $1 a $1 b"), replied());
  }

  @Test
  void anEntryGoesToOneConsumerOfAGroup() {
    store.run("xgroup", "create", "s", "g", "$", "mkstream");
    wait(1, 7, "xreadgroup", "group", "g", "c", "block", "0", "streams", "s", ">");
    wait(2, 7, "xreadgroup", "group", "g", "d", "block", "0", "streams", "s", ">");
    write("xadd", "s", "1-1", "a", "b");
    assertEquals(List.of("1: *1 *2 $1 s *1 *2 $3 1-1 *2 $1 a $1 b"), replied());
    write("xadd", "s", "1-2", "a", "b");
    assertEquals(List.of("2: *1 *2 $1 s *1 *2 $3 1-2 *2 $1 a $1 b"), replied());
  }

  @Test
  void whoReadsForAGroupIsToldThatItIsGone() {
    String gone =
        ": -NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option";
    for (String[] end :
        new String[][] {{"xgroup", "destroy", "s", "g"}, {"del", "s"}, {"flushall"}}) {
      store.run("xgroup", "create", "s", "g", "$", "mkstream");
      wait(1, 7, "xreadgroup", "group", "g", "c", "block", "0", "streams", "s", ">");
      write(end);
      assertEquals(List.of("1" + gone), replied());
      unblock(1);
    }
  }

  @Test
  void whoReadsForAGroupIsToldThatItsStreamWasEvicted() {
    store.run("xgroup", "create", "s", "g", "$", "mkstream");
    wait(1, 7, "xreadgroup", "group", "g", "c", "block", "0", "streams", "s", ">");
    store.evict("s");
    assertEquals(
        List.of(
            "1: -NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option"),
        replied());
  }

  /** Its other keys are in other groups: it is told when it is its turn, and takes it itself. */
  private void await(long id, long loop) {
    Args args = new Args();
    args.reset(bytes("listk0"));
    args.add(0, 4);
    args.add(4, 1);
    args.add(5, 1);
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    int length = CommandCodec.write(to, 0, TABLE.internal("await").id(), 0, args);
    store.runUnchecked(
        COMPOUND.block(), longs(id, loop), bytes("1"), bytes("k"), Arrays.copyOf(to, length));
  }

  private void waitOn(long id) {
    store.runUnchecked(TABLE.internal("wait_on"), longs(id));
    store.wake();
  }

  @Test
  void asManyHaveTheirTurnAsTheKeyHasElements() {
    await(1, LOOP);
    await(2, LOOP);
    blPop(3, LOOP, "k");
    await(4, LOOP);
    write("rpush", "k", "a");
    assertEquals(List.of("1: $1 k"), replied());
    write("rpush", "k", "b", "c");
    assertEquals(List.of("2: $1 k", "3: *2 $1 k $1 a"), replied(), "in the order of coming");
    store.run("lpop", "k");
    unblock(1);
    store.wake();
    assertEquals(List.of(), replied(), "what is left is left to the second");
    write("rpush", "k", "d");
    assertEquals(List.of("4: $1 k"), replied());
  }

  @Test
  void whoseTurnWasInVainKeepsHisPlace() {
    await(1, LOOP);
    await(2, LOOP);
    write("rpush", "k", "a");
    assertEquals(List.of("1: $1 k"), replied());
    store.run("lpop", "k"); // by somebody else
    waitOn(1);
    assertEquals(List.of(), replied());
    write("rpush", "k", "b");
    assertEquals(List.of("1: $1 k"), replied());
  }

  @Test
  void aTurnIsPassedOnWhenItIsNotTaken() {
    await(1, LOOP);
    await(2, OTHER_LOOP);
    await(3, LOOP);
    write("rpush", "k", "a");
    assertEquals(List.of("1: $1 k"), replied());
    unblock(1); // it has got something from another group
    store.wake();
    assertEquals(List.of("2: $1 k"), replied());
    blocked.hold(OTHER_LOOP, true, store.now);
    store.wake();
    assertEquals(List.of("3: $1 k"), replied(), "the second one's router is not reached");
  }

  @Test
  void aLateReplyIsKeptUntilTheRouterHasIt() {
    blPop(1, LOOP, "k");
    write("rpush", "k", "a");
    byte[] asked =
        store.runUnchecked(TABLE.internal("late"), longs(LOOP), longs(1, 5)); // 5 is not known
    String said = new String(asked, StandardCharsets.ISO_8859_1);
    assertTrue(said.startsWith("*2\r\n") && said.contains("$1\r\na\r\n"), said);
    assertArrayEquals(bytes("*2\r\n$1\r\nk\r\n$1\r\na\r\n"), unblock(1));
    assertArrayEquals(new Signal.Resend().reply(), unblock(1), "it may have been carried out");
    assertTrue(blocked.isEmpty());
    assertEquals(0, blocked.bytes());
  }

  @Test
  void whoGivesUpGetsNothingLater() {
    blPop(1, LOOP, "k");
    assertArrayEquals(new Signal.Cancelled().reply(), unblock(1));
    write("rpush", "k", "a");
    assertEquals(List.of(), replied());
    assertEquals(":1", store.run("llen", "k"));
  }

  @Test
  void clientsOfARouterThatIsNotReachedGetNothingUntilItIs() {
    blPop(1, LOOP, "k");
    blPop(2, OTHER_LOOP, "k");
    blocked.hold(LOOP, true, store.now);
    write("rpush", "k", "a", "b");
    assertEquals(List.of("2: *2 $1 k $1 a"), replied());
    blocked.hold(LOOP, false, store.now);
    store.wake();
    assertEquals(List.of("1: *2 $1 k $1 b"), replied());
  }

  @Test
  void clientsOfARouterThatIsGoneAreForgotten() {
    blPop(1, LOOP, "k");
    blocked.hold(LOOP, true, store.now);
    blocked.expire(store.now + 9_999);
    assertArrayEquals(new Signal.Cancelled().reply(), unblock(1), "it was known");
    blPop(2, LOOP, "k");
    blocked.hold(LOOP, true, store.now);
    blocked.expire(store.now + 10_000);
    assertTrue(blocked.isEmpty());
  }

  @Test
  void whatWaitsInASlotThatLeavesIsSentOn() {
    blPop(1, LOOP, "k");
    int slot = Slots.plain(bytes("k"), 0, 1);
    blocked.keysLeft(key -> Slots.plain(key) == slot, store.now);
    assertArrayEquals(new Signal.Resend().reply(), blocked.takeReplied().getFirst().reply());
  }

  @Test
  void whatIsWrittenIsReadAgain() {
    blPop(1, LOOP, "k");
    blPop(2, OTHER_LOOP, "other");
    write("rpush", "other", "a");
    blocked.hold(LOOP, true, store.now);
    await(3, OTHER_LOOP);
    write("rpush", "k", "a");
    assertEquals(2, replied().size());
    BlockedCommands read = new BlockedCommands();
    read.read(blocked.write(true));
    assertArrayEquals(blocked.write(true), read.write(true));
    assertEquals(blocked.bytes(), read.bytes());
  }
}
