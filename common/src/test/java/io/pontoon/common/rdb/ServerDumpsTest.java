package io.pontoon.common.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads dumps that real servers saved after the same commands, and writes dumps for them. */
class ServerDumpsTest {
  private static final String BOUNDARY = "x".repeat(16_378);

  /** For each key, the visitor calls that the reader made. */
  private static Map<String, String> read(byte[] dump) {
    Map<String, String> keys = new TreeMap<>();
    String[] key = {""};
    Object recorder =
        Proxy.newProxyInstance(
            RdbReader.class.getClassLoader(),
            new Class<?>[] {RdbReader.Content.class, ValueVisitor.class, StreamVisitor.class},
            (self, method, args) -> {
              if (method.getName().equals("keyBegins")) {
                key[0] = text(args[1]);
                keys.put(key[0], args[2].equals(-1L) ? "" : "expires " + args[2] + ";");
              } else if (args != null && !method.getName().equals("about")) {
                String call = method.getName() + " " + text(Arrays.asList(args)) + ";";
                keys.merge(key[0], call, String::concat);
              }
              return method.getReturnType() == void.class ? null : self;
            });
    RdbReader.read(new RdbInput(dump, 0, dump.length, 1 << 20), (RdbReader.Content) recorder);
    return keys;
  }

  private static String text(Object value) {
    return switch (value) {
      case byte[] bytes -> new String(bytes, ISO_8859_1);
      case List<?> list ->
          list.stream().map(ServerDumpsTest::text).collect(Collectors.joining(" "));
      default -> value.toString();
    };
  }

  private static Map<String, String> savedBy(String server) throws IOException {
    try (InputStream in = ServerDumpsTest.class.getResourceAsStream("/dumps/" + server + ".rdb")) {
      return read(in.readAllBytes());
    }
  }

  /** Reads a dump that consists of this header and these hex bytes, without a checksum. */
  private static Map<String, String> made(String header, String hex) {
    String all = HexFormat.of().formatHex(header.getBytes(ISO_8859_1)) + hex.replace(" ", "");
    return read(HexFormat.of().parseHex(all + "ff" + "00".repeat(8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis-6.2",
        "redis-7.2",
        "redis-7.4",
        "redis-8.6",
        "redis-8.8",
        "valkey-9.0",
        "valkey-9.1"
      })
  void everyTypeIsRead(String server) throws IOException {
    Map<String, String> keys = savedBy(server);

    assertEquals("expires 4102444800000;string value;", keys.get("string"));
    assertEquals("element a;element 2;element c;", keys.get("list"));
    assertEquals("member 1;member 2;", keys.get("numbers"));
    assertEquals("member a;", keys.get("set"));
    assertEquals("scored b -Infinity;scored a 1.5;", keys.get("zset"));
    assertEquals("field a 1;", keys.get("hash"));
    assertTrue(keys.get("stream").startsWith("entry 1 1 a b;entry 1 2 a c;head 1 2 0 0 2;group g"));
    assertTrue(keys.get("boundary").startsWith("entry 1 1 f " + BOUNDARY + ";head"));
    assertTrue(keys.get("expiring").contains("field b 2;"));
    String expiry =
        RdbTarget.parse(server.replace("6.2", "7.0")).hasFieldExpiry() ? " 4102444800123" : "";
    assertTrue(keys.get("expiring").contains("field a 1" + expiry + ";"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-8.6", "redis-8.8"})
  void idempotentProducersAreRead(String server) throws IOException {
    String calls = savedBy(server).get("producers");

    assertTrue(
        calls.matches(".*;idempotence 86400 7;idempotentId p i \\d+ 0;idempotenceCounts 1 0;"),
        calls);
  }

  @Test
  void releasedEntriesAreReadWithArraysAndVectorSets() throws IOException {
    Map<String, String> keys = savedBy("redis-8.8");

    assertTrue(keys.get("stream").contains(";owned 1 2;released 1 1;"));
    assertEquals(
        "array 1;indexed 0 -5;indexed 1 1;indexed 2 3.5;indexed 3 a-string-that-is-not-small;",
        keys.get("array"));
    assertTrue(keys.get("vectors").startsWith("module VECTOR_SET"), keys.get("vectors"));
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS0002, 09 016b 0e 02 0161 0102 62 0000 0163 0100 64 ff, field a b;field c d;",
    "REDIS0012, 16 016b 02 05 0161 0162 00 0163 0164, field a b 5;field c d;",
    "REDIS0012, 17 016b 0f 0f000000 0300 816102 816202 0501 ff, field a b 5;",
    "VALKEY080, 16 016b 01 0161 0162 0500000000000000, field a b 5;",
    "REDIS0013, f3 01 01020304 05 0161 02 07 00 00 016b 0176, string v;",
    "REDIS0009, 0f 016b 00 03 05 00 00, head 5 0 0 0 0;",
  })
  void rareEncodingsAreRead(String header, String hex, String calls) {
    assertEquals(calls, made(header, hex).get("k"));
  }

  @Test
  void valkeysSlotImportIsReported() {
    assertEquals("importingSlots 5 9;", made("VALKEY080", "f3 016a 01 05 09").get(""));
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS0018, 25 016b 00, format version 18 is newer",
    "REDIS0014, 1d 016b 00, type 29 is not known",
    "REDIS0015, 21 016b 00, a rate limiter",
    "REDIS0017, 21 016b 00, a Roaring bitmap",
    "REDIS0017, 22 016b 00, a set with expiring members",
    "REDIS0017, 23 016b 00, a set with expiring members",
    "REDIS0017, 24 016b 00, a rate limiter",
    "VALKEY081, 17 016b 00, a path hash",
    "VALKEY082, 18 016b 00, a set with expiring members",
    "VALKEY081, f2 00, inline updates",
    "VCS, 01010000 04224d18, rdbcompression",
    "REDIS0015, 20 016b 05 0161, hash template 5 is not defined",
    "REDIS0015, f2 00 01 0161 f2 00 01 0162, defined twice",
    "REDIS0015, f2 00 00, a hash template is damaged",
    "REDIS0015, f2 00 01 0161 1e 016b 0d 0d000000 0300 0001 0101 0201 ff, template is damaged",
    "VALKEY081, 17 016b 00, format version 81 is newer",
    "VALKEY080, 18 016b 00, type 24 is not known",
    "REDIS0002, 09 016b 04 01 0561 ff, a zipmap is damaged",
  })
  void whatCannotBeReadIsExplained(String header, String hex, String message) {
    String thrown = assertThrows(RdbException.class, () -> made(header, hex)).getMessage();

    assertTrue(thrown.contains(message), thrown);
  }

  @Test
  void templateHashesBecomePlainOnes() {
    String template = "f2 07 02 0161 026262";
    String values = "0e 0e000000 0300 0701 817802 0501 ff";
    String names = "0e 0e000000 0200 816102 82626203 ff";
    String hashes =
        String.join(
            " ",
            "1e 0131 " + values,
            "20 0132 07 0178 c005",
            "1d 0133 00 " + names + values,
            "f1 1f 0134 01 02 0161 026262 0178 0135");
    String fields = "field a x;field bb 5;";

    assertEquals(
        Map.of("1", fields, "2", fields, "3", fields, "4", fields),
        made("REDIS0017", template + hashes));
  }

  @Test
  void theTemplateTableIsBounded() {
    byte[] start = HexFormat.of().parseHex("524544495330303135" + "f200" + "817fffffffffffffff");
    int[] served = {0};
    RdbInput endlessNames =
        new RdbInput(
            (to, at, most) -> {
              Arrays.fill(to, at, at + most, (byte) 63); // names of 63 bytes
              System.arraycopy(start, 0, to, at, served[0]++ == 0 ? start.length : 0);
              return most;
            },
            1 << 20);

    String thrown =
        assertThrows(RdbException.class, () -> RdbReader.read(endlessNames, null)).getMessage();
    assertTrue(thrown.contains("--scan"), thrown);
  }

  @ParameterizedTest
  @CsvSource({
    "redis-7.2, REDIS0010, 00ffff, false",
    "redis-8.6.2, REDIS0010, 00ffff, true",
    "redis-8.8, REDIS0010, 7fff, true",
    "valkey-8.1, REDIS0010, 00ffff, false",
    "valkey-9.0, VALKEY080, 00ffff, true",
    "valkey-9.1, VALKEY080, 7fff, true",
  })
  void dumpsAreWrittenForTheirTarget(
      String server, String header, String backLength, boolean keepsExpiry) {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.parse(server));

    writeTargetSpecificKeys(to);

    assertTrue(dump.toString(ISO_8859_1).startsWith(header));
    assertTrue(HexFormat.of().formatHex(dump.toByteArray()).contains("7878" + backLength));
    Map<String, String> keys = read(dump.toByteArray());
    assertEquals(keepsExpiry ? "field f f 5;" : "field f f;", keys.get("h"));
    assertTrue(keys.get("s").startsWith("entry 1 1 f " + BOUNDARY + ";"));
    assertEquals(keepsExpiry, to.warnings().isEmpty());
  }

  @Test
  void aDumpForNoTargetSaysWhoCannotLoadIt() {
    RdbWriter to = new RdbWriter((_, _, _) -> {}, RdbTarget.DEFAULT);
    assertFalse(to.warnings().iterator().hasNext());

    writeTargetSpecificKeys(to);

    assertEquals(2, to.warnings().stream().filter(text -> text.contains("--for")).count());
  }

  private static void writeTargetSpecificKeys(RdbWriter to) {
    byte[] field = {'f'};
    ValueWriter value = to.valueWriter(64);
    value.beginExpiringHash();
    value.count(1);
    value.expireAt(5);
    value.string(field, 0, 1);
    value.string(field, 0, 1);
    value.endField(5);
    writeKey(to, 'h', value);

    StreamWriter stream = new StreamWriter(value, false);
    stream.entry(1, 1, 2);
    stream.add(field, 0, 1);
    stream.add(BOUNDARY.getBytes(ISO_8859_1), 0, BOUNDARY.length());
    stream.endEntry();
    stream.endEntries(1);
    stream.id(1, 1);
    stream.id(1, 1);
    stream.id(0, 0);
    stream.number(1);
    stream.number(0);
    writeKey(to, 's', value);
    to.end();
  }

  private static void writeKey(RdbWriter to, char name, ValueWriter value) {
    to.key(value.array()[0], new byte[] {(byte) name}, 0, 1);
    to.write(value.array(), 1, value.length() - 1);
  }
}
