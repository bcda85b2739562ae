package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.rdb.Crc64;
import io.pontoon.node.store.index.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BloomCommandsTest {
  // What Redis's manual shows for BF.SCANDUMP after BF.RESERVE bf 0.1 10 and BF.ADD bf item1.
  private static final String HEADER =
      binary(
          "0100000000000000 01000000 05000000 02000000 0800000000000000 4000000000000000"
              + " 0100000000000000 9a9999999999a93f 4af7d49edef01840 05000000 0a00000000000000 00");
  private static final String BITS = binary("0108008000042000");

  private final Store store = new Store(Limits.STANDARD);

  @AfterEach
  void close() {
    store.close();
  }

  static String binary(String hex) {
    return new String(HexFormat.of().parseHex(hex.replace(" ", "")), ISO_8859_1);
  }

  static String withFooter(String value) {
    byte[] bytes = (value + binary("0c00")).getBytes(ISO_8859_1);
    long checksum = Long.reverseBytes(Crc64.update(0, bytes, 0, bytes.length));
    return value + binary("0c00" + HexFormat.of().toHexDigits(checksum));
  }

  private String run(String line) {
    return store.run(line.split(" ", -1));
  }

  static String raw(Store at, String... words) {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(ISO_8859_1);
    }
    return new String(at.runRaw(bytes), ISO_8859_1);
  }

  @ParameterizedTest
  @CsvSource({
    "0.5,0.125",
    "0.0002,0.0001",
    "0.00003,1.5e-05",
    "0.123456789,0.0617284",
    "2e-30,1e-30"
  })
  void debugPrintsErrorRatesAsCDoes(String rate, String printed) {
    assertEquals("-ERR not found", run("BF.DEBUG k"));
    run("BF.RESERVE k " + rate + " 1");
    String reply = run("BF.DEBUG k");
    assertTrue(reply.endsWith(" capacity:1 size:0 ratio:" + printed), reply);
  }

  @Test
  void theDefaultErrorRateIsCheckedAndCapped() {
    ConfigOption option = ConfigOption.find("bf-error-rate");
    assertEquals("1e-3", option.normalize("1e-3", ""));
    assertEquals("0.25", option.normalize(".9", ""));
    for (String invalid : List.of("0", "1", "-0.1", "nan", "0.1f", "")) {
      assertThrows(IllegalArgumentException.class, () -> option.normalize(invalid, ""), invalid);
    }
  }

  private String dump(String key) {
    String reply = raw(store, "DUMP", key);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  /** Returns the iterator and the data of a BF.SCANDUMP reply. */
  private String[] scanDump(String key, String iterator) {
    String[] lines = raw(store, "BF.SCANDUMP", key, iterator).split("\r\n", 4);
    return new String[] {lines[1].substring(1), lines[3].substring(0, lines[3].length() - 2)};
  }

  private static String items(Store at, String command, String prefix, int count) {
    List<String> words = new ArrayList<>(List.of(command, "k"));
    IntStream.range(0, count).forEach(i -> words.add(prefix + i));
    return at.run(words.toArray(String[]::new));
  }

  private static long ones(String reply) {
    return List.of(reply.split(" ", -1)).stream().filter(":1"::equals).count();
  }

  @Test
  void headerAndBitsAreThoseOfRedis() {
    run("BF.RESERVE bf 0.1 10");
    run("BF.ADD bf item1");
    assertEquals(List.of("1", HEADER), List.of(scanDump("bf", "0")));
    assertEquals(List.of("9", BITS), List.of(scanDump("bf", "1")));
    assertEquals(List.of("0", ""), List.of(scanDump("bf", "9")));
  }

  @Test
  void aDumpOfRedisKeepsItsAnswers() {
    String value =
        binary("07 81 3016e5a289bef804")
            + binary("0201 0201 0205 0202 020a 04 9a9999999999a93f 0205 04 4af7d49edef01840")
            + binary("024040 0200 0508")
            + BITS
            + binary("0201 00");
    assertEquals("+OK\r\n", raw(store, "RESTORE", "bf", "0", withFooter(value)));
    assertEquals("*2 :1 :0", run("BF.MEXISTS bf item1 item2"));
    assertEquals(HEADER, scanDump("bf", "0")[1]);
  }

  @Test
  void repliesFollowTheProtocol() {
    assertEquals(":0", run("BF.EXISTS k a"));
    assertEquals("*2 :0 :0", run("BF.MEXISTS k a b"));
    assertEquals(":0", run("BF.CARD k"));
    assertEquals(":1", run("BF.ADD k a"));
    assertEquals(
        "*10 +Capacity :100 +Size :240 +Number of filters :1 +Number of items inserted :1"
            + " +Expansion rate :2",
        run("BF.INFO k"));
    assertEquals("*1 :100", run("BF.INFO k capacity"));
    assertEquals("*3 :0 :1 :0", run("BF.MADD k a b b"));
    assertEquals("*2 :1 :1", run("BF.INSERT k NOCREATE CAPACITY 5 ITEMS ITEMS NOCREATE"));
    assertEquals(":4", run("BF.CARD k"));
    store.resp3 = true;
    assertEquals("#f", run("BF.ADD k a"));
    assertEquals("#t", run("BF.EXISTS k a"));
    assertEquals("*2 #f #t", run("BF.MADD k a c"));
    assertEquals("*2 #t #f", run("BF.MEXISTS k a d"));
    assertEquals("%1 +Number of items inserted :5", run("BF.INFO k ITEMS"));
    assertTrue(run("BF.INFO k").startsWith("%5 +Capacity :100"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          BF.RESERVE k 0.1 5 | ERR item exists
          BF.RESERVE n nan 5 | ERR bad error rate
          BF.RESERVE n 1 5 | ERR error rate must be in the range
          BF.RESERVE n 0 5 | ERR error rate must be in the range
          BF.RESERVE n 5e-324 5 | ERR could not create filter
          BF.RESERVE n 0.1 1.5 | ERR bad capacity
          BF.RESERVE n 0.1 0 | ERR capacity must be in the range [1, 1073741824]
          BF.RESERVE n 0.1 9223372036854775807 | ERR capacity must be in the range
          BF.RESERVE n 1e-9 1073741824 | ERR Insufficient memory to create filter
          BF.RESERVE n 0.1 5 EXPANSION | ERR no expansion
          BF.RESERVE n 0.1 5 EXPANSION x | ERR bad expansion
          BF.RESERVE n 0.1 5 EXPANSION 32769 | ERR expansion must be in the range [0, 32768]
          BF.RESERVE n 0.1 5 NONSCALING EXPANSION 2 | Nonscaling filters cannot expand
          BF.RESERVE n 0.1 5 NOSCALING | ERR syntax error
          BF.INSERT n NOCREATE ITEMS a | ERR not found
          BF.INSERT n CAPACITY 0 ITEMS a | Bad capacity
          BF.INSERT n ERROR 1 ITEMS a | Bad error rate
          BF.INSERT n EXPANSION -1 ITEMS a | Bad expansion
          BF.INSERT n ERROR 1e-300 CAPACITY 1000000000 ITEMS a | ERR Insufficient memory
          BF.INSERT n SIZE 5 ITEMS a | Unknown argument received
          BF.INSERT n NOCREATE ITEMS | ERR wrong number of arguments for 'bf.insert' command
          BF.INSERT n CAPACITY 5 | ERR wrong number of arguments
          BF.INFO n | ERR not found
          BF.INFO k COLOUR | Invalid information value
          BF.INFO k SIZE ITEMS | ERR wrong number of arguments
          BF.SCANDUMP n 0 | ERR not found
          BF.SCANDUMP k x | Second argument must be numeric
          BF.LOADCHUNK n 1 junk | ERR received bad data
          BF.LOADCHUNK n 5 junk | ERR not found
          BF.LOADCHUNK k x junk | ERR Second argument must be numeric
          BF.LOADCHUNK k -9223372036854775807 junk | ERR received bad data
          BF.LOADCHUNK k 999 junk | ERR invalid offset
          BF.LOADCHUNK k 146 junk | ERR invalid chunk
          BF.RESERVE s 0.1 5 | WRONGTYPE
          BF.ADD s a | WRONGTYPE
          BF.CARD s | WRONGTYPE
          BF.INFO s | WRONGTYPE
          BF.LOADCHUNK s 1 junk | WRONGTYPE
          """)
  void badInputChangesNothing(String command, String error) {
    run("BF.ADD k a");
    run("SET s v");
    Digest before = store.keyspace.digest();
    String reply = run(command);
    assertTrue(reply.startsWith("-" + error), reply);
    assertEquals(before, store.keyspace.digest());
  }

  @Test
  void aKeyOfAnotherTypeHasNoItems() {
    run("SET s v");
    assertEquals(":0", run("BF.EXISTS s v"));
    assertEquals("*2 :0 :0", run("BF.MEXISTS s v w"));
  }

  @Test
  void aFilterThatDoesNotScaleFills() {
    run("BF.RESERVE k 0.001 2 NONSCALING");
    assertEquals("*4 :1 :0 :1 -ERR non scaling filter is full", run("BF.MADD k a a b c d"));
    assertEquals(":0", run("BF.ADD k a"));
    assertEquals("-ERR non scaling filter is full", run("BF.ADD k c"));
    assertEquals("*1 $-1", run("BF.INFO k EXPANSION"));
    run("BF.RESERVE zero 0.001 2 EXPANSION 0");
    assertEquals("*1 $-1", run("BF.INFO zero EXPANSION"));
  }

  @ParameterizedTest
  @CsvSource({"0.01 20000, 1, 0.01", "0.001 20000, 1, 0.001", "0.01 1000 EXPANSION 4, 3, 0.01"})
  void noItemIsLostAndFalsePositivesStayBelowTheRate(String shape, int layers, double rate) {
    run("BF.RESERVE k " + shape);
    items(store, "BF.MADD", "in", 20_000);
    assertEquals("*1 :" + layers, run("BF.INFO k FILTERS"));
    assertEquals(20_000, ones(items(store, "BF.MEXISTS", "in", 20_000)));
    long wrong = ones(items(store, "BF.MEXISTS", "out", 100_000));
    assertTrue(wrong > 0 && wrong <= rate * 100_000, wrong + " false positives");
  }

  @Test
  void chunksCopyAFilterOfSeveralLayers() {
    run("BF.RESERVE k 1e-9 30 EXPANSION 30");
    items(store, "BF.MADD", "in", 28_000);
    int chunks = 0;
    for (String[] at = scanDump("k", "0"); !at[0].equals("0"); at = scanDump("k", at[0])) {
      assertEquals("+OK\r\n", raw(store, "BF.LOADCHUNK", "copy", at[0], at[1]));
      chunks++;
    }
    assertEquals(1 + 3 + 2, chunks, "the header, three small layers, and a large one in two");
    assertEquals(dump("k"), dump("copy"));
  }

  @Test
  void aHugeFilterTakesMemoryOnlyWhereBitsAreSet() {
    assertEquals("+OK", run("BF.RESERVE k 0.01 300000000"));
    assertEquals("*2 :1 :1", run("BF.MADD k a b"));
    assertEquals("*3 :1 :1 :0", run("BF.MEXISTS k a b c"));
    assertTrue(Long.parseLong(run("MEMORY USAGE k SAMPLES 0").substring(1)) < 30_000);
  }

  @Test
  void growthEndsAtTheLimits() {
    try (Store small = new Store(new Limits(2000, 1 << 20, 1 << 20))) {
      assertTrue(items(small, "BF.MADD", "in", 2000).endsWith("2000 bytes; use another key"));
      assertEquals("*1 :3", small.run("BF.INFO", "k", "FILTERS"));
    }
    run("BF.RESERVE k 1e-100 1 EXPANSION 1");
    assertTrue(items(store, "BF.MADD", "in", 400).contains("too many sub-filters"));
    assertEquals("+OK\r\n", raw(store, "RESTORE", "copy", "0", dump("k")));
  }

  @Test
  void aCommandWithTooManyProbesIsRefusedBeforeItBegins() {
    run("BF.RESERVE k 1e-300 10");
    assertTrue(items(store, "BF.MADD", "in", 10_000).endsWith("not executed"));
    assertTrue(items(store, "BF.MEXISTS", "in", 50_000).endsWith("not executed"));
    assertEquals(":0", run("BF.CARD k"));
  }

  /**
   * The loaded Bloom filter layer uses five hash functions, but the error rate in its header makes
   * the next layer use a thousand.
   */
  @Test
  void theProbesOfNewLayersFollowFromTheErrorRate() {
    byte[] header = HEADER.getBytes(ISO_8859_1);
    ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).putInt(16, 6000).putDouble(44, 1e-300);
    assertEquals("+OK\r\n", raw(store, "BF.LOADCHUNK", "k", "1", new String(header, ISO_8859_1)));
    assertTrue(items(store, "BF.MADD", "in", 50_000).endsWith("not executed"));
  }

  @Test
  void aHeaderCannotAskForUnboundedWork() {
    for (int hashes : new int[] {0, -1, BloomLayout.HASHES_MAX + 1}) {
      byte[] header = HEADER.getBytes(ISO_8859_1);
      ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).putInt(60, hashes);
      assertFalse(new BloomLayout(header).isValid());
    }
  }

  /**
   * The Maven profile -Plong raises the number of inputs, which is the property {@code
   * hostile.inputs}.
   */
  @Test
  void damagedHeadersAndPayloadsAreRefusedOrWork() {
    SplittableRandom random = new SplittableRandom(Long.getLong("test.seed", 1));
    run("BF.RESERVE k 0.01 2");
    items(store, "BF.MADD", "in", 10);
    String header = scanDump("k", "0")[1];
    String value = dump("k").substring(0, dump("k").length() - 10);
    int accepted = 0;
    try (Store small = new Store(new Limits(1 << 20, 1 << 20, 4 << 20))) {
      for (int i = Integer.getInteger("hostile.inputs", 2000); i > 0; i--) {
        String reply =
            random.nextBoolean()
                ? raw(small, "BF.LOADCHUNK", "k", "1", damaged(header, random))
                : raw(small, "RESTORE", "k", "0", withFooter(damaged(value, random)));
        if (reply.startsWith("+") && small.run("TYPE", "k").equals("+MBbloom--")) {
          accepted++;
          boolean isAdded = !items(small, "BF.MADD", "new", 20).contains("-");
          assertTrue(!isAdded || ones(items(small, "BF.MEXISTS", "new", 20)) == 20);
          assertTrue(raw(small, "DUMP", "k").startsWith("$"));
        }
        small.run("DEL", "k");
        small.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
      }
      assertEquals(Digest.EMPTY, small.keyspace.digest());
    }
    assertTrue(accepted > 0);
  }

  static String damaged(String bytes, SplittableRandom random) {
    char[] changed = bytes.toCharArray();
    int[] values = {0, 1, 0x3f, 0x7f, 0x80, 0x81, 0xff, random.nextInt(256)};
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      changed[random.nextInt(changed.length)] = (char) values[random.nextInt(values.length)];
    }
    return new String(changed, 0, changed.length - (random.nextInt(9) == 0 ? 7 : 0));
  }
}
