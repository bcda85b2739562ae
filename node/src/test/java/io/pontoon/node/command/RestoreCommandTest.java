package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.Crc64;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Redis 6.2, 7.0 and 7.2 have dumped is restored, and what is damaged changes nothing. */
class RestoreCommandTest {
  private static final String OK = "+OK";
  private static final String BAD = "-ERR Bad data format";

  private static final String LONG = "x".repeat(65);
  private static final int DAMAGED = Integer.getInteger("hostile.inputs", 5_000);

  /** One of each form. */
  private static final List<String> DUMPED =
      List.of(
          "00c30a2802616261e01a01016162090027d5bdf853b4a007",
          "0202c0070161090024586446016b07b9",
          "0201c3094041017878e034000178780900dff63749b2d9cc34",
          "04010166c3094041017878e03400017878090021f480cb4fa03fa9",
          "0501c3094041017878e03400017878000000000000d03f0900b20a869e2dd0a68a",
          "0b0c0200000002000000fdff05000900901057e1e1381388",
          "0c23230000001d000000060000f802042d696e660601610303312e3505016303f0a08601ff0900b7d615262ddffc"
              + "b1",
          "0d181800000012000000040000016603f202016703f090eefeff0900456aff63ab21ce0c",
          "0e01c31f405e045e0000001420030f040000016103fefb03c02c0104404678e03b000178ff09001b9a404ad3cf7e"
              + "bd",
          "10141400000004008166020101816702f290eefe04ff0a0022d473f5cfbc54fc",
          "111f1f00000006000701842d696e660581610283312e3504816302f2a0860104ff0a00627d19fd9d0e6f7f",
          "120102c319405911590000000400816102dffb02c12c02e04678e03c000148ff0a00d23de4b38c8f10d8",
          "140c0c00000002008161020701ff0b00a48e366a6e46a2f6",
          "0f011000000000000000010000000000000001c3406740c207c20000002e00040140000c866f74686572300700"
              + "01020100200102e04b78e04100004d4063000020660d02018161020101816202dffb02082012406e6014200406"
              + "6202f2701101044016402d20110261020340160180018013a03f00044013018176203f00ff0402020202673002"
              + "020400000000000000010000000000000002bd030da3a20100000100000000000000010000000000000003bd03"
              + "0da3a20100000100000000000000020000000000000001c4030da3a20100000100000000000000020000000000"
              + "000002c4030da3a2010000010205616c696365bd030da3a2010000020000000000000001000000000000000200"
              + "00000000000001000000000000000303626f62c4030da3a2010000020000000000000002000000000000000100"
              + "000000000000020000000000000002067365636f6e64020200010469646c65c6030da3a2010000000900f1f86e"
              + "f6028ee0a0",
          "13011000000000000000010000000000000001c3406740c207c20000002e00040140000c866f74686572300700"
              + "01020100200102e04b78e04100004d4063000020660d02018161020101816202dffb02082012406e6014200406"
              + "6202f2701101044016402d20110261020340160180018013a03f00044013018176203f00ff0402020101010205"
              + "0202673002020504000000000000000100000000000000024cf60ca3a201000001000000000000000100000000"
              + "000000034cf60ca3a201000001000000000000000200000000000000014ef60ca3a20100000100000000000000"
              + "0200000000000000024ef60ca3a2010000010205616c6963654cf60ca3a2010000020000000000000001000000"
              + "00000000020000000000000001000000000000000303626f624ef60ca3a2010000020000000000000002000000"
              + "000000000100000000000000020000000000000002067365636f6e64020281ffffffffffffffff00010469646c"
              + "654ef60ca3a2010000000a005872ab06635bf633",
          "15011000000000000000010000000000000001c3406740c207c20000002e00040140000c866f74686572300700"
              + "01020100200102e04b78e04100004d4063000020660d02018161020101816202dffb02082012406e6014200406"
              + "6202f2701101044016402d20110261020340160180018013a03f00044013018176203f00ff0402020101010205"
              + "020267300202050400000000000000010000000000000002d9000da3a201000001000000000000000100000000"
              + "00000003d9000da3a20100000100000000000000020000000000000001db000da3a20100000100000000000000"
              + "020000000000000002db000da3a2010000010205616c696365d9000da3a2010000d9000da3a201000002000000"
              + "000000000100000000000000020000000000000001000000000000000303626f62db000da3a2010000db000da3"
              + "a2010000020000000000000002000000000000000100000000000000020000000000000002067365636f6e6402"
              + "0281ffffffffffffffff00010469646c65de000da3a2010000ffffffffffffffff000b00f6e21e3c37d8b020");

  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] reply) {
    return new String(reply, StandardCharsets.ISO_8859_1).replace("\r\n", " ").strip();
  }

  private String restore(byte[] payload, String... options) {
    byte[][] words = new byte[4 + options.length][];
    words[0] = bytes("RESTORE");
    words[1] = bytes("k");
    words[2] = bytes("0");
    words[3] = payload;
    for (int i = 0; i < options.length; i++) {
      words[4 + i] = bytes(options[i]);
    }
    return text(store.runRaw(words));
  }

  private static byte[] sealed(byte[] value, int version) {
    byte[] payload = Arrays.copyOf(value, value.length + 10);
    payload[value.length] = (byte) version;
    long checksum = Crc64.update(0, payload, 0, value.length + 2);
    for (int i = 0; i < 8; i++) {
      payload[value.length + 2 + i] = (byte) (checksum >>> 8 * i);
    }
    return payload;
  }

  @ParameterizedTest
  @CsvSource({
    "0, GET k, $40 abababababababababababababababababababab",
    "1, SMEMBERS k, *2 $1 7 $1 a",
    "2, SMEMBERS k, *1 $65 LONG",
    "3, HGETALL k, *2 $1 f $65 LONG",
    "4, ZRANGE k 0 -1 WITHSCORES, *2 $65 LONG $4 0.25",
    "5, SMEMBERS k, *2 $2 -3 $1 5",
    "6, ZRANGE k 0 -1 WITHSCORES, *6 $1 7 $4 -inf $1 a $3 1.5 $1 c $6 100000",
    "7, HGETALL k, *4 $1 f $1 1 $1 g $6 -70000",
    "8, LRANGE k 0 2, *3 $1 a $2 -5 $3 300",
    "9, HGETALL k, *4 $1 f $1 1 $1 g $6 -70000",
    "10, ZRANGE k 0 -1 WITHSCORES, *6 $1 7 $4 -inf $1 a $3 1.5 $1 c $6 100000",
    "11, LRANGE k 0 2, *3 $1 a $2 -5 $3 300",
    "12, SMEMBERS k, *2 $1 a $1 7",
    "13, XLEN k, :4",
    "14, XPENDING k g0, *4 :4 $3 1-2 $3 2-2 *2 *2 $5 alice $1 2 *2 $3 bob $1 2",
    "15, XPENDING k g0, *4 :4 $3 1-2 $3 2-2 *2 *2 $5 alice $1 2 *2 $3 bob $1 2",
  })
  void eachFormIsRead(int form, String question, String answer) {
    assertEquals(OK, restore(HexFormat.of().parseHex(DUMPED.get(form))));
    assertEquals(answer.replace("LONG", LONG), store.run(question.split(" ")));
  }

  @Test
  void whatIsDumpedIsRestoredAlsoFromPages() {
    for (int i = 0; i < 2_000; i++) {
      store.run("HSET", "h", "field" + i, "" + i * i);
      store.run("ZADD", "z", "" + i / 8.0, "member" + i);
      store.run("RPUSH", "l", "" + i, "element");
      store.run("SADD", "s", "member" + i);
      store.run("XADD", "x", "5-" + (i + 1), "field", "" + i);
    }
    store.run("SET", "t", "y".repeat(100_000));
    for (String key : List.of("h", "z", "l", "s", "t", "x")) {
      byte[] reply = store.runRaw(bytes("DUMP"), bytes(key));
      int head = text(reply).indexOf(' ') + 2;
      byte[] payload = Arrays.copyOfRange(reply, head, reply.length - 2);
      assertEquals(OK, restore(payload, "REPLACE"));
      for (String question : List.of("HLEN %s", "HGET %s field7", "ZRANGE %s 900 1000", "GET %s")) {
        assertEquals(
            store.run(question.formatted(key).split(" ")),
            store.run(question.formatted("k").split(" ")));
      }
      assertEquals(store.run("LRANGE", key, "0", "-1"), store.run("LRANGE", "k", "0", "-1"));
      assertEquals(store.run("SCARD", key), store.run("SCARD", "k"));
      assertEquals(store.run("XRANGE", key, "-", "+"), store.run("XRANGE", "k", "-", "+"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 2_000})
  void fieldsThatExpireKeepTheirTimes(int fields) {
    for (int i = 0; i < fields; i++) {
      store.run("HSET", "h", "f" + i, "" + i);
    }
    store.run("HPEXPIRE", "h", "100", "FIELDS", "1", "f1");
    store.run("HPEXPIRE", "h", "9000", "FIELDS", "1", "f2");
    byte[] reply = store.runRaw(bytes("DUMP"), bytes("h"));
    byte[] payload = Arrays.copyOfRange(reply, text(reply).indexOf(' ') + 2, reply.length - 2);
    assertEquals(OK, restore(payload));
    assertEquals("*3 :-1 :100 :9000", store.run("HPTTL", "k", "FIELDS", "3", "f0", "f1", "f2"));
    store.now += 200;
    assertEquals(":" + (fields - 1), store.run("HLEN", "k"));
    assertEquals(OK, restore(payload, "REPLACE"));
    assertEquals("*3 :-1 :-2 :8800", store.run("HPTTL", "k", "FIELDS", "3", "f0", "f1", "f2"));
  }

  /** As Redis dumps them since 7.4: b and c expire in 2096, 123 ms apart, and a never. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1800409452a303000004000161c001000164c001010162c002407c0163c003",
        "1900409452a30300002c2c00000009008162020201f400409452a3030000"
            + "098163020301f47b409452a30300000981610201010001ff",
      })
  void fieldsThatExpireAreReadAsRedisDumpsThem(String value) {
    assertEquals(OK, restore(sealed(HexFormat.of().parseHex(value), 12)));
    assertEquals(
        "*3 :-1 :4000000000000 :4000000000123",
        store.run("HPEXPIRETIME", "k", "FIELDS", "3", "a", "b", "c"));
  }

  /** Old log entries must replay as they did, so cluster version 5 still rejects these. */
  @ParameterizedTest
  @CsvSource({
    "14, 000176, GET k, $1 v",
    "80, 16010161016200d8c32cbb030000, HPEXPIRETIME k FIELDS 1 a, *1 :4102444800000",
    "12, 160181000003bb2cc3d80001610162, HPEXPIRETIME k FIELDS 1 a, *1 :4102444800000",
    "6, 0907010161010062ff, HGET k a, $1 b",
    "9, 0f0003050000, XLEN k, :0",
    "14, 1b0000010100000000010101670101010100000000000000010000000000000001"
        + "0000000000000000010001000000000000000100000000000000014064406400"
        + "0000, XACK k g 1-1, :1",
  })
  void newerAndRarePayloadsNeedClusterVersion6(
      int version, String value, String question, String answer) {
    byte[] payload = sealed(HexFormat.of().parseHex(value), version);

    assertEquals(OK, restore(payload));
    assertEquals(answer, store.run(question.split(" ")));

    store.atClusterVersion5();
    assertEquals(
        version > 12 ? "-ERR DUMP payload version or checksum are wrong" : BAD,
        restore(payload, "REPLACE"));
  }

  @Test
  void anArrayIsRestoredFromClusterVersion9On() {
    assertEquals(OK, restore(sealed(HexFormat.of().parseHex("1c01010000030178"), 14)));
    assertEquals("+array", store.run("TYPE", "k"));
    assertEquals(":1", store.run("ARCOUNT", "k"));
    store.run("DEL", "k");
    store.atClusterVersion(8);
    assertEquals(
        BAD + ": the payload holds an array, which Pontoon cannot store",
        restore(sealed(HexFormat.of().parseHex("1c01010000030178"), 14)));
  }

  @Test
  void aHashWhoseFieldsHaveAllExpiredIsNotThere() {
    assertEquals(
        OK, restore(sealed(HexFormat.of().parseHex("18010000000000000001050161c001"), 12)));
    assertEquals(":0", store.run("EXISTS", "k"));
  }

  @Test
  void theFirstFieldIsTheSameAsRedisDumpsIt() {
    store.run("SET", "k", "123");
    assertArrayEquals(
        HexFormat.of().parseHex("00c07b0a0048e253e1007a67b9"),
        Arrays.copyOfRange(store.runRaw(bytes("DUMP"), bytes("k")), 5, 18));
  }

  /** Redis 7.0 takes some of them, unless told to look closer (sanitize-dump-payload). */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "", // nothing
        "0200", // an empty set
        "020201610161", // a member twice
        "04020161016201610163", // a field twice
        "05010161000000000000f87f", // a score that is not a number
        "0b0c0200000002000000fdfffdff", // an intset out of order
        "0281ffffffffffffff7f0161", // more members than there are bytes
        "00c3030bffffffff0f6162", // a string that cannot be so long
        "0701", // of a module
        "63", // of no type
      })
  void whatNoRedisWouldHaveDumpedIsRefused(String value) {
    store.run("SET", "k", "before");
    assertEquals(BAD, restore(sealed(HexFormat.of().parseHex(value), 10), "REPLACE"));
    assertEquals("$6 before", store.run("GET", "k"));
  }

  @Test
  void aValueThatIsTooLongIsRefused() {
    byte[] packed = new byte[4 + 3 * 10_000];
    packed[0] = 0;
    packed[1] = 'x';
    for (int i = 2; i + 3 <= packed.length; i += 3) {
      packed[i] = (byte) 0xe0;
      packed[i + 1] = (byte) 0xff;
    }
    int length = 1 + 264 * 10_000;
    byte[] value = new byte[12 + packed.length - 2];
    int[] head = {0, 0xc3, 0x80, 0, 0, 0x75, 0x32, 0x80, 0, length >>> 16, length >>> 8, length};
    for (int i = 0; i < head.length; i++) {
      value[i] = (byte) head[i];
    }
    System.arraycopy(packed, 0, value, head.length, packed.length - 2);
    assertEquals(
        "-ERR value exceeds maximum allowed size (1048576 bytes)", restore(sealed(value, 10)));
  }

  @Test
  void damagedPayloadsChangeNothing() {
    Random random = new Random(11);
    store.run("SET", "other", "x");
    Digest before = store.keyspace.digest();
    int restored = 0;
    for (int i = 0; i < DAMAGED; i++) {
      byte[] dumped = HexFormat.of().parseHex(DUMPED.get(random.nextInt(DUMPED.size())));
      byte[] value = Arrays.copyOf(dumped, dumped.length - 10 - random.nextInt(2));
      for (int damages = random.nextInt(4); damages >= 0; damages--) {
        value[random.nextInt(value.length)] = (byte) random.nextInt();
      }
      String reply = restore(sealed(value, 11));
      if (reply.equals(OK)) {
        restored++;
        // Types 22 to 25 are hashes with expiring fields: if all have expired, no key is created.
        boolean mayBeEmpty = value[0] >= 22 && value[0] <= 25;
        assertTrue(
            store.run("DEL", "k").equals(":1") || mayBeEmpty, HexFormat.of().formatHex(value));
        store.keyspace.memory().freePages(1_000, slot -> true);
      }
      assertTrue(reply.equals(OK) || reply.startsWith("-ERR "), reply);
      if (i < 5_000 || (DAMAGED - i) % 1_000 == 1) { // it walks all slots, and a change would stay
        assertEquals(before, store.keyspace.digest());
      }
    }
    assertTrue(restored > 100, "some damage only changes what a value holds");
  }
}
