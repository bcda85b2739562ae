package io.pontoon.node.command;

import static io.pontoon.node.command.BloomCommandsTest.damaged;
import static io.pontoon.node.command.BloomCommandsTest.withFooter;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.DumpedChunk;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesDump;
import io.pontoon.common.series.SeriesOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests commands on single time series. Rules and label queries need a router; see {@code
 * TimeSeriesTest}.
 */
class SeriesCommandsTest {
  private final Store store = new Store(Limits.STANDARD);
  private final SplittableRandom random = new SplittableRandom(Long.getLong("test.seed", 1));

  @AfterEach
  void close() {
    store.close();
  }

  private String run(String line) {
    return store.run(line.split(" "));
  }

  private String dump() {
    String reply =
        new String(store.runRaw("DUMP".getBytes(ISO_8859_1), new byte[] {'k'}), ISO_8859_1);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  private List<Map.Entry<Long, Double>> samples(String line) {
    String[] words = run(line).split(" ", -1);
    assertEquals("*" + words.length / 3, words[0], line);
    List<Map.Entry<Long, Double>> samples = new ArrayList<>();
    for (int i = 1; i < words.length; i += 3) {
      samples.add(
          Map.entry(
              Long.parseLong(words[i + 1].substring(1)),
              Double.parseDouble(words[i + 2].substring(1))));
    }
    return samples;
  }

  private long memory() {
    return Long.parseLong(run("MEMORY USAGE k SAMPLES 0").substring(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CHUNK_SIZE 48", "CHUNK_SIZE 64 UNCOMPRESSED", "CHUNK_SIZE 4096"})
  void randomWritesMatchASortedMap(String options) {
    run("TS.CREATE k DUPLICATE_POLICY LAST " + options);
    NavigableMap<Long, Double> model = new TreeMap<>();
    for (int step = 1; step <= 3_000; step++) {
      long time = random.nextBoolean() ? 5L * step : random.nextLong(5L * step);
      double value =
          switch (random.nextInt(3)) {
            case 0 -> random.nextInt(-999, 999) / 100.0;
            case 1 -> random.nextInt(9);
            default -> Math.scalb(random.nextGaussian(), random.nextInt(-900, 900));
          };
      assertEquals(":" + time, run("TS.ADD k " + time + " " + value));
      model.put(time, value);
      if (step % 50 == 0) {
        NavigableMap<Long, Double> part = model.subMap(time, true, time + 400, true);
        String range = " k " + time + " " + (time + 400);
        assertEquals(List.copyOf(part.reversed().entrySet()), samples("TS.REVRANGE" + range));
        assertEquals(":" + part.size(), run("TS.DEL" + range));
        part.clear();
      }
      if (step % 1_000 == 0) {
        assertEquals("+OK", store.run("RESTORE", "k", "0", dump(), "REPLACE"));
        assertEquals(List.copyOf(model.entrySet()), samples("TS.RANGE k - +"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "avg, 4",
    "sum, 12",
    "min, 2",
    "max, 6",
    "range, 4",
    "count, 3",
    "first, 4",
    "last, 6",
    "var.s, 4",
    "std.s, 2",
    "var.p, 2.666667",
    "std.p, 1.632993",
    "twa, 3.75",
    "countnan, 1",
    "countall, 4"
  })
  void aggregations(String name, double expected) {
    run("TS.CREATE k");
    run("TS.MADD k 10 4 k 12 2 k 13 nan k 18 6");
    // As in Redis, FIRST and LAST follow the direction of the query.
    String mirrored = Map.of("first", "last", "last", "first").getOrDefault(name, name);
    for (String command :
        List.of(
            "TS.RANGE k - + AGGREGATION " + name, "TS.REVRANGE k - + AGGREGATION " + mirrored)) {
      var bucket = samples(command + " 10").getFirst();
      assertEquals(10, bucket.getKey());
      assertEquals(expected, bucket.getValue(), 1e-6, command);
    }
  }

  @Test
  void bucketsAreAlignedFilteredAndFilled() {
    run("TS.CREATE k");
    run("TS.MADD k 3 1 k 12 2 k 14 50 k 25 4");
    assertEquals(
        "[8=3.0, 18=0.0, 28=4.0]",
        samples(
                "TS.RANGE k 3 + FILTER_BY_VALUE 0 9 ALIGN - AGGREGATION sum 10 BUCKETTIMESTAMP ~"
                    + " EMPTY")
            .toString());
    store.resp3 = true;
    assertEquals("*1 *3 :10 ,2 ,50", run("TS.RANGE k 10 + COUNT 1 AGGREGATION min,max 10"));
  }

  @ParameterizedTest
  @CsvSource({"BLOCK, 5", "FIRST, 5", "LAST, 3", "MIN, 3", "MAX, 5", "SUM, 8"})
  void duplicatePolicies(String policy, double expected) {
    run("TS.ADD k 1 5 DUPLICATE_POLICY " + policy);
    assertEquals(policy.equals("BLOCK"), run("TS.MADD k 2 5 k 1 3 k 2 3").contains("-ERR TSDB"));
    assertEquals(
        List.of(Map.entry(1L, expected), Map.entry(2L, expected)), samples("TS.RANGE k - +"));
  }

  @ParameterizedTest
  @CsvSource({
    "10 13 k 11 8, TS.RANGE k - + FILTER_BY_TS 11 AGGREGATION twa 25, +35.5, +8",
    "1 1 k 9 2 k 11 nan, TS.RANGE k - + AGGREGATION twa 10 EMPTY, +NaN, +2",
    "1 1 k 2 2 k 11 nan, TS.RANGE k - + AGGREGATION twa 10 EMPTY, +NaN, +NaN",
    "1 nan k 11 3 k 19 2, TS.REVRANGE k - + AGGREGATION twa 10 EMPTY, +NaN, +3",
    "1 20377935550324988, TS.GET k, +2.0377935550324988E16, +20377935550324988",
    "1 2e16, TS.GET k, +2E16, +2E16"
  })
  void correctedValuesStayAsTheyWereInOldLogEntries(
      String samples, String read, String before, String corrected) {
    run("TS.CREATE k");
    run("TS.MADD k " + samples);
    assertTrue(run(read).endsWith(" " + corrected), run(read));
    store.atClusterVersion(9);
    assertTrue(run(read).endsWith(" " + before), run(read));
  }

  @Test
  void aStarIsTheTimeOfTheLog() {
    assertEquals(":" + store.now, run("TS.ADD k * 1"));
    assertEquals(":" + ++store.now, run("TS.INCRBY k 2"));
  }

  @Test
  void slowChangesTakeUnderThreeBytesAndRetentionFreesThem() {
    int hundredths = 2_000;
    for (int i = 0; i < 21_000; i++) {
      if (i == 20_000) {
        assertTrue(memory() < 3 * 20_000);
        run("TS.ALTER k RETENTION 9000");
      }
      hundredths += random.nextInt(-20, 21);
      run("TS.ADD k " + 1_000 * i + " " + hundredths / 100.0);
    }
    assertEquals(10, samples("TS.RANGE k - +").size());
    assertTrue(memory() < 8_000);
    assertEquals("-ERR TSDB: Timestamp is older than retention", run("TS.ADD k 5 1"));
  }

  @Test
  void theIndexOfLabelsCountsAsMemoryOfItsKeyAndAsWork() {
    run("TS.CREATE other LABELS a b");
    long before = store.keyspace.memory().usedBytes();
    run(
        "TS.CREATE k LABELS"
            + IntStream.range(0, 8_000).mapToObj(i -> " a " + i).collect(Collectors.joining()));
    long added = store.keyspace.memory().usedBytes() - before;
    assertTrue(memory() > 0.8 * added && memory() < 2 * added, memory() + " for " + added);
    long spent = store.keyspace.effort().spent();
    run("DEL k");
    assertTrue(store.keyspace.effort().spent() - spent > Work.of(0, 8_000));
  }

  @Test
  void tinyChunksDoNotMakeAppendsEverSlower() {
    run("TS.CREATE k CHUNK_SIZE 48 UNCOMPRESSED");
    long[] steps = new long[2];
    for (int i = 0; i < 30_000; i++) {
      long before = store.keyspace.effort().spent();
      run("TS.ADD k " + i + " 1");
      steps[i / 15_000] += store.keyspace.effort().spent() - before;
    }
    assertTrue(steps[1] <= steps[0]);
    assertEquals(List.of(Map.entry(0L, 30_000.0)), samples("TS.RANGE k - + AGGREGATION sum 30000"));
  }

  @Test
  void endlessEmptyBucketsAreRefused() {
    try (Store small = new Store()) {
      small.run("TS.ADD", "k", "0", "1");
      small.run("TS.ADD", "k", "" + Long.MAX_VALUE, "1");
      assertTrue(small.run("TS.RANGE k - + AGGREGATION sum 1 EMPTY".split(" ")).startsWith("-"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDamagedDumpIsRefusedOrUsable(boolean isCompressed) {
    String value = valueWithRules(isCompressed);
    int accepted = 0;
    for (int i = Integer.getInteger("hostile.inputs", 2_000) / 2; i > 0; i--) {
      run("DEL k");
      if (store.run("RESTORE", "k", "0", withFooter(damaged(value, random))).equals("+OK")) {
        accepted++;
        for (String use : List.of("TS.ADD k 7 1", "TS.ADD k * 1", "TS.DEL k 3 20")) {
          store.runPlanned(use.split(" "));
        }
        run("TS.REVRANGE k - + AGGREGATION twa 10");
        assertEquals("+OK", store.run("RESTORE", "k", "0", dump(), "REPLACE"));
      } else {
        assertEquals(":0", run("EXISTS k"));
      }
    }
    assertTrue(accepted > 0);
  }

  /** Returns a series with rules in the form that a backup stores. */
  private static String valueWithRules(boolean isCompressed) {
    SeriesDump dump = new SeriesDump();
    dump.options = new SeriesOptions(0, 48, isCompressed, DuplicatePolicy.SUM, 0, 0);
    for (String name : List.of("twa", "avg", "max")) {
      Args args =
          Args.of(
              Stream.of("k", name, "AGGREGATION", name, "10")
                  .map(word -> word.getBytes(ISO_8859_1))
                  .toList());
      dump.links.rules.add(
          Rule.parse(new SeriesArguments(Store.TABLE.find("ts.createrule"), args, 2), name));
    }
    Samples samples = new Samples(12);
    LongStream.range(0, 12).forEach(i -> samples.add(i * i, (double) i / 3));
    dump.samples = samples.size();
    dump.chunks = 1;
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = dump.write(writer);
    DumpedChunk.write(samples, isCompressed, out);
    out.end();
    return new String(writer.array(), 0, writer.length(), ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TS.RANGE", "TS.REVRANGE"})
  void gapsAreInterpolatedWithoutDecodingBlocksAgain(String command) {
    try (Store small = new Store(new Limits(1 << 20, 1 << 20, 1 << 20, 20_000))) {
      for (int time = 0; time <= 32_000; time += 16) {
        small.run("TS.ADD", "k", "" + time, "" + time);
      }
      String reply = small.run(command, "k", "-", "+", "AGGREGATION", "twa", "8", "EMPTY");
      for (int gap = 8; gap < 32_000; gap += 16) {
        assertTrue(reply.contains(":" + gap + " +" + (gap + 4) + " "), "the bucket at " + gap);
      }
    }
  }
}
