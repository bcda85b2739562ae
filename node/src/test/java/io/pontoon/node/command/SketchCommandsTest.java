package io.pontoon.node.command;

import static io.pontoon.node.command.BloomCommandsTest.binary;
import static io.pontoon.node.command.BloomCommandsTest.damaged;
import static io.pontoon.node.command.BloomCommandsTest.raw;
import static io.pontoon.node.command.BloomCommandsTest.withFooter;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.node.store.index.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SketchCommandsTest {
  private static final String TOO_MUCH = "-ERR the command has to look at more";

  private final Store store = new Store(new Limits(1 << 20, 1 << 20, 4 << 20, 100_000));

  @AfterEach
  void leavesNoPage() {
    store.run("DEL", "k", "copy");
    store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertTrue(store.keyspace.size() > 0 || store.keyspace.digest().equals(Digest.EMPTY));
    store.close();
  }

  private String run(String line) {
    store.seed++;
    return store.run(
        Stream.of(line.split(" ", -1)).flatMap(SketchCommandsTest::expand).toArray(String[]::new));
  }

  private static Stream<String> expand(String word) {
    return word.startsWith("#")
        ? LongStream.range(0, Long.parseLong(word.substring(1))).mapToObj(i -> "" + i * i % 211)
        : Stream.of(word.startsWith("0x") ? binary(word.substring(2)) : word);
  }

  private static String words(int count, IntFunction<Object> word) {
    return IntStream.range(0, count)
        .mapToObj(i -> " " + word.apply(i))
        .collect(Collectors.joining());
  }

  private String dump(String key) {
    String reply = raw(store, "DUMP", key);
    assertTrue(reply.startsWith("$"), reply);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  private long lastNumber(String line) {
    String reply = run(line);
    return Long.parseLong(reply.substring(reply.lastIndexOf(':') + 1));
  }

  private void assertRefused(String error, String line) {
    Digest before = store.keyspace.digest();
    String reply = run(line);
    assertTrue(reply.startsWith(error), reply);
    assertEquals(before, store.keyspace.digest());
  }

  @Test
  void repliesAndDumpsAreThoseOfRedis() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/sketch-replies.txt")) {
      for (String line : new String(in.readAllBytes(), ISO_8859_1).lines().toList()) {
        String[] sides = line.split(" => ", -1);
        store.resp3 |= line.equals("HELLO 3");
        if (sides.length == 2) {
          assertEquals(sides[1], run(sides[0]), sides[0]);
        }
        if (line.startsWith("RESTORE")) {
          assertEquals(dump(line.substring(8, 9)), dump(line.substring(8, 10)), line);
        }
      }
    }
  }

  @Test
  void declaredSizesAreBoundedAndTakeNoMemoryUntilUsed() {
    assertRefused("-ERR Insufficient memory", "CF.RESERVE k 1073741824");
    assertRefused("-ERR Insufficient memory", "CF.INSERT k CAPACITY 1073741824 ITEMS a");
    assertRefused("-CMS: Insufficient memory", "CMS.INITBYDIM k 2147483648 2147483648");
    assertRefused("-ERR Insufficient memory", "TOPK.RESERVE k 1 4294967295 4294967295 1");
    assertRefused("-ERR Insufficient memory", "TOPK.RESERVE k 4294967295");
    assertRefused("-ERR T-Digest: allocation failed", "TDIGEST.CREATE k COMPRESSION 4294967297");
    for (String line :
        List.of(
            "CF.RESERVE k 1000000",
            "CMS.INITBYDIM k 50000 5",
            "TOPK.RESERVE k 30000",
            "TDIGEST.CREATE k COMPRESSION 100000")) {
      assertEquals("+OK", run(line));
      assertTrue(lastNumber("MEMORY USAGE k") < 2_000, line);
      run("DEL k");
    }
  }

  @Test
  void tooMuchWorkIsRefusedBeforeAnyChange() {
    run("CMS.INITBYDIM c 1 100000");
    assertRefused(TOO_MUCH, "CMS.INCRBY c #8");
    assertRefused(TOO_MUCH, "CMS.MERGE c 60" + " c".repeat(60));
    run("TOPK.RESERVE t 2 1 10 0.999999");
    assertRefused(TOO_MUCH, "TOPK.INCRBY t a 100000");
    assertRefused("*1 -TopK: increment must", "TOPK.INCRBY t b 100001 a 1");
    assertTrue(run("TOPK.INCRBY t a 3 b x").startsWith("*2 $-1 -TopK: increment must"));
    assertEquals("*2 :3 :0", run("TOPK.COUNT t a b"));
    assertRefused("-TopK: the items are too long", "TOPK.ADD t " + "x".repeat(1 << 20));
    run("TDIGEST.CREATE d");
    run("TDIGEST.ADD d 1 2");
    assertRefused(TOO_MUCH, "TDIGEST.ADD d #60000");
    IntStream.range(0, 52).forEach(_ -> assertEquals("+OK", run("TDIGEST.MERGE d 1 d")));
    assertRefused("-ERR T-Digest: overflow", "TDIGEST.ADD d 3");
  }

  @Test
  void aFilterThatGrowsWithoutEndStopsAtTheBudget() {
    String reply = run("CF.INSERT k CAPACITY 4 ITEMS #5000");
    assertTrue(reply.startsWith("*5000 :1 ") && reply.endsWith(" :-1"));
    assertTrue(run("CF.DEBUG k").contains(" items:" + (reply.split(":1", -1).length - 1) + " "));
    assertRefused("-Maximum expansions reached", "CF.ADD k a");
  }

  @Test
  void aFilterIsCopiedInChunksAndShrinksWithoutLosingItems() {
    run("CF.RESERVE k 700 BUCKETSIZE 3");
    run("CF.INSERT k ITEMS" + words(5_000, i -> i));
    for (String[] part = chunk("0"); !part[1].equals(":0"); part = chunk(part[1].substring(1))) {
      assertEquals(
          "+OK",
          store.run(
              "CF.LOADCHUNK",
              "copy",
              part[1].substring(1),
              part[3].substring(0, part[3].length() - 2)));
    }
    assertEquals(dump("k"), dump("copy"));
    IntStream.range(100, 5_000).forEach(i -> assertEquals(":1", run("CF.DEL k " + i)));
    assertEquals("*100" + " :1".repeat(100), run("CF.MEXISTS k" + words(100, i -> i)));
    assertTrue(lastNumber("MEMORY USAGE k") < lastNumber("MEMORY USAGE copy") / 3);
  }

  private String[] chunk(String iterator) {
    return raw(store, "CF.SCANDUMP", "k", iterator).split("\r\n", 4);
  }

  @Test
  void oneIncrementDecaysABucketAsManyAdditionsDo() {
    // Decay takes 72.25 tries on average to reduce a count of 20 to zero: the sum of 0.9^-c for c
    // from 1 to 20.
    for (String line : List.of("TOPK.INCRBY k b 200", "TOPK.ADD k" + " b".repeat(200))) {
      double sum = 0;
      for (int i = 0; i < 400; i++) {
        List.of("DEL k", "TOPK.RESERVE k 1 1 1 0.9", "TOPK.INCRBY k a 20", line).forEach(this::run);
        sum += (double) lastNumber("TOPK.COUNT k b");
      }
      assertEquals(201 - 72.25, sum / 400, 3);
    }
  }

  @Test
  void expelledItemsLeaveNoMemoryAndBinaryOnesStayWhole() {
    run("TOPK.RESERVE k 3 1 1 1");
    IntFunction<String> item = i -> "\0" + i + "x".repeat(i * 37 % 900);
    for (int i = 1; i <= 200; i++) {
      run("TOPK.INCRBY k " + item.apply(i) + " " + 10 * (2 * i + 1));
    }
    assertEquals("+OK", store.run("RESTORE", "copy", "0", dump("k")));
    assertEquals("*1 :1", run("TOPK.QUERY copy " + item.apply(200)));
    assertEquals(run("TOPK.LIST k WITHCOUNT"), run("TOPK.LIST copy WITHCOUNT"));
    assertTrue(lastNumber("MEMORY USAGE k SAMPLES 0") < 8_000);
  }

  @Test
  void aDigestCopesWithOneObservationExtremesAndTheWorstOrder() {
    run("TDIGEST.CREATE k COMPRESSION 10000");
    run("TDIGEST.ADD k 0");
    assertEquals("*1 $1 0", run("TDIGEST.QUANTILE k 0.5"));
    run("TDIGEST.ADD k" + words(20_000, i -> Math.min(i, 20_000 - i)));
    Digest before = store.keyspace.digest();
    assertEquals(5_000, (double) lastNumber("TDIGEST.RANK k 2500"), 5);
    assertEquals(before, store.keyspace.digest());
    run("TDIGEST.CREATE copy COMPRESSION 1");
    run("TDIGEST.ADD copy" + " 1.7e308 -1.7e308".repeat(100));
    assertEquals("+OK", store.run("RESTORE", "k", "0", dump("copy"), "REPLACE"));
  }

  @Test
  void ranksStayInRangeNearTheLargestDoubles() {
    for (int highs : new int[] {3, 30, 57}) {
      run("DEL k");
      run("TDIGEST.CREATE k COMPRESSION 1");
      run("TDIGEST.ADD k" + words(60, i -> i * 7 % 60 < highs ? "1.7e308" : "-1.7e308"));
      for (String value : List.of("-1e308", "0", "1e308")) {
        long rank = lastNumber("TDIGEST.RANK k " + value);
        assertTrue(rank > 0 && rank < 60, value + " has rank " + rank);
      }
    }
  }

  @Test
  void estimatesScaleUpToTheLargestDoubles() {
    for (int compression : new int[] {1, 10, 20, 100}) {
      for (int highs : new int[] {1, 30, 59}) {
        run("DEL k copy");
        run("TDIGEST.CREATE k COMPRESSION " + compression);
        run("TDIGEST.CREATE copy COMPRESSION " + compression);
        for (int i = 0; i < 60; i++) {
          String value = (i < highs ? "1." : "-1.") + (700 + i);
          run("TDIGEST.ADD k " + value + "e308");
          run("TDIGEST.ADD copy " + value);
        }
        for (int percent = 1; percent < 100; percent += 7) {
          for (String read : List.of("TDIGEST.QUANTILE k ", "TDIGEST.TRIMMED_MEAN k 0 ")) {
            String line = read + percent / 100.0;
            assertEquals(
                lastDecimal(line.replace(" k ", " copy ")), lastDecimal(line) / 1e308, 1e-9, line);
          }
        }
      }
    }
  }

  private double lastDecimal(String line) {
    String reply = run(line);
    return Double.parseDouble(reply.substring(reply.lastIndexOf(' ') + 1));
  }

  /** Redis divides by zero here, because the first centroid has two observations. */
  @Test
  void theLowestQuantileIsTheMinimum() {
    List.of("TDIGEST.CREATE k COMPRESSION 20", "TDIGEST.ADD k #100 #900").forEach(this::run);
    assertEquals("*1 $1 0", run("TDIGEST.QUANTILE k 0"));
  }

  @Test
  void olderLogEntriesRestoreNoSketch() {
    run("CF.ADD k a");
    String payload = dump("k");
    store.atClusterVersion(8);
    assertEquals(
        "-ERR Bad data format: the payload holds a value of module MBbloomCF, which Pontoon cannot"
            + " store",
        store.run("RESTORE", "copy", "0", payload));
  }

  @Test
  void damagedPayloadsAreRefusedOrWork() {
    SplittableRandom random = new SplittableRandom(Long.getLong("test.seed", 1));
    for (String lines :
        List.of(
            "CF.RESERVE k 4 EXPANSION 2;CF.INSERT k ITEMS #9;CF.DEL k 1;CF.COMPACT k;CF.SCANDUMP k"
                + " 2",
            "CMS.INITBYDIM k 3 2;CMS.INCRBY k #6;CMS.MERGE k 2 k k",
            "TOPK.RESERVE k 3 2 2 0.9;TOPK.INCRBY k #8;TOPK.COUNT k #4;TOPK.LIST k",
            "TDIGEST.CREATE k COMPRESSION 2;TDIGEST.RANK k #9;TDIGEST.BYRANK k"
                + " #9;TDIGEST.TRIMMED_MEAN k 0.1 0.8;TDIGEST.ADD k #30;TDIGEST.MERGE k 1 k")) {
      List<String> uses = List.of(lines.split(";", -1));
      run("DEL k");
      uses.forEach(this::run);
      String value = dump("k").substring(0, dump("k").length() - 10);
      String header =
          lines.startsWith("CF") ? chunk("0")[3].substring(0, CuckooHeader.CHUNK_BYTES) : "";
      int accepted = 0;
      for (int i = Integer.getInteger("hostile.inputs", 2_000) / 4; i > 0; i--) {
        run("DEL k");
        store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
        String reply =
            header.isEmpty() || random.nextBoolean()
                ? store.run("RESTORE", "k", "0", withFooter(damaged(value, random)))
                : store.run("CF.LOADCHUNK", "k", "1", damaged(header, random));
        if (reply.equals("+OK")) {
          accepted++;
          uses.forEach(this::run);
          assertEquals("+OK", store.run("RESTORE", "k", "0", dump("k"), "REPLACE"));
        } else {
          assertEquals(":0", run("EXISTS k"));
        }
      }
      assertTrue(accepted > 0, lines);
    }
  }
}
