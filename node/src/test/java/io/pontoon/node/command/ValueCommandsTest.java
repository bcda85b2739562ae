package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands carried out on values that were fetched from elsewhere. */
class ValueCommandsTest {
  private static final CommandSpec FETCH = Store.TABLE.internal("fetch");
  private static final CommandSpec EVALUATE = Store.TABLE.internal("evaluate");
  private static final CommandSpec ASSIGN = Store.TABLE.internal("assign");

  private final Store alone = new Store();

  /** Has the keys; another one, with nothing of its own, carries the commands out. */
  private final Store owner = new Store();

  private final Store other = new Store();

  @AfterEach
  void close() {
    List.of(alone, owner, other).forEach(Store::close);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The strings of an array that begins at {@code at}. */
  private static List<byte[]> strings(byte[] reply, int at) {
    List<byte[]> strings = new ArrayList<>();
    int next = line(reply, at);
    while (next < reply.length) {
      int from = line(reply, next);
      int length = Integer.parseInt(new String(reply, next + 1, from - next - 3));
      strings.add(Arrays.copyOfRange(reply, from, from + length));
      next = from + length + 2;
    }
    return strings;
  }

  /** Where the next line begins. */
  private static int line(byte[] reply, int at) {
    int end = at;
    while (reply[end] != '\n') {
      end++;
    }
    return end + 1;
  }

  private static byte[] encoded(String line, List<byte[]> keys) {
    String[] words = line.split(" ");
    Args args = new Args();
    args.reset(bytes(line));
    int at = words[0].length() + 1;
    for (int i = 1; i < words.length; i++) {
      args.add(at, words[i].length());
      at += words[i].length() + 1;
    }
    CommandSpec spec = Store.TABLE.find(words[0]);
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); ) {
      keys.add(args.bytes(cursor.index()));
    }
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), 0, args));
  }

  /** Fetches, evaluates and assigns; returns the whole answer. */
  private byte[] runElsewhere(String line) {
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> args = new ArrayList<>();
    args.add(encoded(line, keys));
    byte[] fetched = owner.runUnchecked(FETCH, keys.toArray(byte[][]::new));
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      values.put(new String(keys.get(i)), strings(fetched, 0).get(i));
    }
    values.forEach((key, value) -> {
      args.add(bytes(key));
      args.add(value);
    });
    return other.runUnchecked(EVALUATE, args.toArray(byte[][]::new));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rename a b",
        "renamenx a b",
        "renamenx a none",
        "rename none a",
        "copy due none",
        "copy h a replace",
        "smove s t m",
        "smove s t none",
        "sunionstore a s t",
        "sinterstore s s t",
        "sdiffstore a none s",
        "zunionstore a 2 z s weights 2 3",
        "zrangestore z z 0 0",
        "bitop xor none a b",
        "lmove l none left right",
        "lmove l a left right",
        "sort l store b",
        "sinter s t",
        "lcs a b"
      })
  void aCommandDoesTheSameAsWhereTheKeysAre(String line) {
    for (Store store : List.of(alone, owner)) {
      store.run("set", "a", "1");
      store.run("set", "b", "23");
      store.run("set", "due", "x", "px", "5000");
      store.run("hset", "h", "f", "1", "g", "2");
      store.run("sadd", "s", "m", "n", "o");
      store.run("sadd", "t", "n", "p");
      store.run("zadd", "z", "1", "m", "2", "q");
      store.run("rpush", "l", "3", "1", "2");
    }
    byte[] answer = runElsewhere(line);
    String[] words = line.split(" ");
    byte[] expected =
        alone.runRaw(Arrays.stream(words).map(ValueCommandsTest::bytes).toArray(byte[][]::new));
    int reply = line(answer, 0);
    assertArrayEquals(expected, Arrays.copyOfRange(answer, reply, reply + expected.length), line);
    List<byte[]> changed = strings(answer, reply + expected.length);
    for (int i = 0; i < changed.size(); i += 2) {
      owner.runUnchecked(ASSIGN, changed.get(i), changed.get(i + 1));
    }
    assertEquals(alone.keyspace.digest(), owner.keyspace.digest());
    assertEquals(0, other.keyspace.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"rpush {k}KEY VALUE", "xadd {k}KEY * field VALUE"})
  void fetchedValuesThatLackTheirFirstPagesStaySeparate(String add) {
    boolean isList = add.startsWith("rpush");
    for (String key : List.of("a", "b")) {
      for (int i = 0; i < 12; i++) {
        owner.run(add.replace("KEY", key).replace("VALUE", key.repeat(1500)).split(" ", -1));
      }
      owner.run(
          (isList ? "ltrim {k}%s -2 -1" : "xtrim {k}%s maxlen 2").formatted(key).split(" ", -1));
    }
    String line = isList ? "lmove {k}a {k}b left right" : "xread streams {k}a {k}b 0 0";
    byte[] answer = runElsewhere(line);
    byte[] expected =
        owner.runRaw(
            Arrays.stream(line.split(" ", -1))
                .map(ValueCommandsTest::bytes)
                .toArray(byte[][]::new));
    int reply = line(answer, 0);
    assertArrayEquals(expected, Arrays.copyOfRange(answer, reply, reply + expected.length));
  }

  @ParameterizedTest
  @CsvSource({
    "copy x y, y",
    "xreadgroup group g c count 1 streams x >, x",
  })
  void aLargeStreamIsReturnedOnlyIfItHasChanged(String line, String changedKey) {
    for (int i = 1; i <= 12; i++) {
      owner.run("xadd", "x", i + "-1", "field", "v".repeat(1500));
    }
    owner.run("xgroup", "create", "x", "g", "0");
    byte[] answer = runElsewhere(line);
    byte[] expected =
        owner.runRaw(
            Arrays.stream(line.split(" ", -1))
                .map(ValueCommandsTest::bytes)
                .toArray(byte[][]::new));
    List<byte[]> changed = strings(answer, line(answer, 0) + expected.length);
    assertEquals(2, changed.size());
    assertArrayEquals(bytes(changedKey), changed.getFirst());
  }

  @Test
  void aLargeStreamIsNotReturnedByACommandThatRefusesItsType() {
    for (int i = 1; i <= 12; i++) {
      owner.run("xadd", "x", i + "-1", "field", "v".repeat(1500));
    }
    byte[] answer = runElsewhere("sort_ro x by *");
    String text = new String(answer, StandardCharsets.ISO_8859_1);
    assertTrue(text.startsWith("*2\r\n-WRONGTYPE") && text.endsWith("\r\n*0\r\n"), text);
  }

  @Test
  void aLargeHashTravelsWithTheDeadlinesOfItsFields() {
    Random random = new Random(5);
    byte[] value = new byte[5_000];
    random.nextBytes(value);
    owner.runRaw(bytes("hset"), bytes("h"), bytes("f"), value, bytes("g"), value);
    assertEquals('*', owner.runUnchecked(FETCH, bytes("h"))[0]);
    owner.run("hpexpire", "h", "5000", "fields", "1", "f");
    byte[] fetched = strings(owner.runUnchecked(FETCH, bytes("h")), 0).getFirst();
    for (String key : List.of("{a}1", "{a}2", "{a}1")) {
      other.runUnchecked(ASSIGN, bytes(key), fetched);
      assertEquals(
          owner.run("hpexpiretime", "h", "fields", "2", "f", "g"),
          other.run("hpexpiretime", key, "fields", "2", "f", "g"));
      assertEquals(owner.run("hget", "h", "g"), other.run("hget", key, "g"));
    }
  }

  @Test
  void aDamagedValueIsRefused() {
    owner.run("sadd", "s", "m", "n");
    byte[] value = strings(owner.runUnchecked(FETCH, bytes("s")), 0).getFirst();
    byte[] get = encoded("smembers s", new ArrayList<>());
    for (int i = 0; i < value.length; i++) {
      byte[] damaged = value.clone();
      damaged[i] ^= 4;
      for (byte[] each : List.of(damaged, Arrays.copyOf(value, Math.max(1, i)))) {
        assertEquals('-', other.runUnchecked(EVALUATE, get, bytes("s"), each)[0]);
        assertEquals('-', other.runUnchecked(ASSIGN, bytes("s"), each)[0]);
      }
    }
    assertEquals(0, other.keyspace.size());
    assertEquals('+', other.runUnchecked(ASSIGN, bytes("s"), value)[0]);
    assertEquals(":2", other.run("scard", "s"));
  }
}
