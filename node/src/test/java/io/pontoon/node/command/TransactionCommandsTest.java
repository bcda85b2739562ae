package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransactionCommandsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final CommandSpec WATCH = TABLE.internal("watch");

  private final Store store = new Store();
  private final Map<Long, List<String>> watched = new HashMap<>();

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static byte[] id(long watch) {
    return ByteBuffer.allocate(8).putLong(watch).array();
  }

  private void watch(long watch, String before, String... keys) {
    watched.computeIfAbsent(watch, _ -> new ArrayList<>()).addAll(List.of(keys));
    List<byte[]> args = new ArrayList<>(List.of(id(watch), bytes(before)));
    Arrays.stream(keys).map(TransactionCommandsTest::bytes).forEach(args::add);
    store.runUnchecked(WATCH, args.toArray(byte[][]::new));
  }

  private static byte[] encoded(String line) {
    String[] words = line.split(" ");
    Args args = new Args();
    args.reset(bytes(line));
    int at = words[0].length() + 1;
    for (int i = 1; i < words.length; i++) {
      args.add(at, words[i].length());
      at += words[i].length() + 1;
    }
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, TABLE.find(words[0]).id(), 0, args));
  }

  /** {@code watch} 0: none. */
  private String exec(long watch, String... lines) {
    List<String> keys = new ArrayList<>(Collections.nCopies(lines.length, "k"));
    keys.addAll(watched.getOrDefault(watch, List.of()));
    return exec(store, watch, keys, lines);
  }

  static String exec(Store store, long watch, String... lines) {
    return exec(store, watch, List.of("k"), lines);
  }

  private static String exec(Store store, long watch, List<String> keys, String... lines) {
    List<byte[]> args = new ArrayList<>();
    args.add(watch == 0 ? new byte[0] : id(watch));
    args.add(bytes(Integer.toString(keys.size())));
    keys.forEach(key -> args.add(bytes(key)));
    Arrays.stream(lines).map(TransactionCommandsTest::encoded).forEach(args::add);
    byte[] reply = store.runUnchecked(COMPOUND.transaction(true), args.toArray(byte[][]::new));
    return new String(reply, StandardCharsets.ISO_8859_1).replace("\r\n", " ").strip();
  }

  @Test
  void eachCommandHasItsReplyAndAnErrorUndoesNothing() {
    assertEquals(
        "*4 +OK -WRONGTYPE Operation against a key holding the wrong kind of value :2 $1 2",
        exec(0, "set k 1", "lpush k x", "incr k", "get k"));
    assertEquals("$1 2", store.run("get", "k"));
  }

  @Test
  void aWatchHoldsUntilItsTransactionAndNoLonger() {
    watch(7, "0", "k", "other");
    assertEquals("*1 +OK", exec(7, "set k 1"));
    assertEquals("*-1", exec(7, "set k 2"), "the watch has ended");
    assertEquals("$1 1", store.run("get", "k"));
  }

  @Test
  void aChangedKeyEndsAllItsWatches() {
    watch(7, "0", "k");
    watch(8, "0", "other", "k");
    watch(9, "0", "other");
    store.run("set", "k", "x");
    assertEquals("*-1", exec(7));
    assertEquals("*-1", exec(8));
    assertEquals("*0", exec(9));
  }

  @Test
  void anEvictedKeyHasChanged() {
    store.run("set", "k", "x");
    watch(7, "0", "k");
    watch(8, "0", "gone");
    store.evict("k");
    store.evict("gone");
    assertEquals("*-1", exec(7));
    assertEquals("*0", exec(8), "it was not there");
  }

  @Test
  void keysAddedLaterDoNotRenewAWatch() {
    watch(7, "0", "k");
    store.run("set", "k", "x");
    watch(7, "1", "other");
    assertEquals("*-1", exec(7));
  }

  @Test
  void aKeyWhoseTimeIsUpHasChangedUnlessItWasSoBefore() {
    store.run("set", "k", "x", "px", "100");
    store.run("set", "gone", "x", "px", "10");
    store.now += 50;
    watch(7, "0", "k");
    watch(8, "0", "gone");
    store.now += 100;
    assertEquals("*-1", exec(7));
    assertEquals("*0", exec(8));
  }

  @Test
  void whatIsWrittenIsReadAgain() {
    Watches watches = new Watches();
    byte[] names = bytes("key1key2");
    watches.begin(-5);
    watches.add(-5, names, 0, 4);
    watches.add(-5, names, 4, 4);
    watches.begin(6);
    watches.add(6, names, 4, 4);
    Watches read = new Watches();
    read.read(watches.write());
    assertEquals(watches.bytes(), read.bytes());
    read.keysLeft(key -> Slots.plain(key) == Slots.plain(names, 0, 4));
    assertFalse(read.end(-5));
    assertTrue(read.end(6));
    assertTrue(read.isEmpty());
    assertEquals(0, read.bytes());
  }

  @Test
  void atTheBoundTheOldestWatchIsForgotten() {
    Watches watches = new Watches();
    for (int i = 0; i <= 100_000; i++) {
      watches.begin(i);
      watches.add(i, id(i), 0, 8);
    }
    assertFalse(watches.end(0));
    assertTrue(watches.end(1));
    assertTrue(watches.end(100_000));
  }

  @Test
  void aDamagedTransactionIsRefusedBeforeItIsInTheLog() {
    byte[] set = encoded("set k 1");
    check(new byte[0], bytes("1"), bytes("k"), set);
    byte[] longer = Arrays.copyOf(set, set.length + 1);
    byte[] wrongId = set.clone();
    wrongId[0] = 0x7f;
    assertDamaged(new byte[0], bytes("1"));
    assertDamaged(new byte[3], bytes("0"));
    assertDamaged(new byte[0], bytes("x"), bytes("k"), set);
    assertDamaged(new byte[0], bytes("1"), bytes("k"), longer);
    assertDamaged(new byte[0], bytes("1"), bytes("k"), wrongId);
    assertDamaged(new byte[0], bytes("1"), bytes("k"), new byte[0]);
    assertDamaged(new byte[0], bytes("1"), bytes("k"), encoded("ping"));
  }

  @Test
  void idsThatAreNoneAreRefusedBeforeTheyAreInTheLog() {
    check(TABLE.internal("unblock"), id(1), id(2));
    check(TABLE.internal("late"), id(1), new byte[24]);
    check(WATCH, id(1), bytes("0"), bytes("k"));
    List.of("unblock", "late", "watch", "unwatch", "block")
        .forEach(name ->
            assertThrows(
                IllegalArgumentException.class,
                () -> check(TABLE.internal(name), bytes("short"), bytes("k"), bytes("k"))));
    assertThrows(
        IllegalArgumentException.class, () -> check(TABLE.internal("late"), id(1), new byte[23]));
  }

  private static void assertDamaged(byte[]... args) {
    assertThrows(IllegalArgumentException.class, () -> check(args));
  }

  private static void check(byte[]... words) {
    check(COMPOUND.transaction(true), words);
  }

  private static void check(CommandSpec spec, byte[]... words) {
    Args args = new Args();
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(words).mapToInt(word -> word.length).sum());
    args.reset(all.array());
    for (byte[] word : words) {
      args.add(all.position(), word.length);
      all.put(word);
    }
    COMPOUND.check(spec, args, new Args());
  }
}
