package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.series.Aggregation;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.SeriesArguments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * TS.MADD on a series with compaction rules has the same results as adding the samples one by one,
 * and its cost is linear in their number.
 */
@Tag("integration")
class LateSamplesTest {
  private final Random random = new Random(Long.getLong("test.seed", 1));

  /**
   * The series {@code k}, with one compaction rule for each bucket duration. Applies the changes to
   * the rules' destinations as a router would.
   */
  private static final class Source implements AutoCloseable {
    final Store store = new Store(Limits.STANDARD);
    final List<String> keys = new ArrayList<>(List.of("k"));

    Source(int version, String options, String aggregator, int... durations) {
      store.atClusterVersion(version);
      run("TS.CREATE k " + options);
      Links own = new Links();
      Links theirs = new Links();
      theirs.source = "k";
      for (int duration : durations) {
        keys.add("k" + duration);
        run("TS.CREATE " + keys.getLast());
        internal("series_relink", bytes(keys.getLast()), theirs.encode(), bytes(""));
        Args rule =
            Args.of(
                Stream.of("k", "", "AGGREGATION", aggregator, "" + duration)
                    .map(LateSamplesTest::bytes)
                    .toList());
        own.rules.add(
            Rule.parse(
                new SeriesArguments(Store.TABLE.find("ts.createrule"), rule, 2), keys.getLast()));
      }
      internal("series_relink", bytes("k"), own.encode(), bytes(""));
    }

    String run(String line) {
      return store.run(line.split(" "));
    }

    String internal(String name, byte[]... args) {
      return new String(store.runUnchecked(Store.TABLE.internal(name), args), ISO_8859_1);
    }

    /** Adds the samples, each given as a time and a value, and returns the reply for each. */
    List<String> add(List<String> samples) {
      byte[] reply = store.runPlanned(("TS.MADD k " + String.join(" k ", samples)).split(" "));
      List<String> replies = new ArrayList<>();
      int at = ReplyScan.afterLine(reply, 0);
      while (at < reply.length) {
        long pairs = 0;
        if (reply[at] == '*') {
          pairs = ReplyScan.number(reply, at) / 2;
          at = ReplyScan.afterLine(reply, at);
        }
        replies.add(new String(reply, at, ReplyScan.after(reply, at) - at, ISO_8859_1));
        for (at = ReplyScan.after(reply, at); pairs > 0; pairs--) {
          int changes = ReplyScan.after(reply, at);
          byte[] destination = ReplyScan.content(reply, at);
          assertEquals(
              "+OK\r\n",
              internal(
                  "series_compact", destination, bytes("k"), ReplyScan.content(reply, changes)));
          at = ReplyScan.after(reply, changes);
        }
      }
      return replies;
    }

    /** The samples of all series, and the state of the open buckets. */
    List<String> content() {
      return Stream.concat(
              keys.stream().map(key -> run("TS.RANGE " + key + " - +")),
              Stream.of(internal("series_links", bytes("k"))))
          .toList();
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @ParameterizedTest
  @EnumSource(Aggregation.class)
  void aBatchHasTheBitsOfSamplesAddedOneByOne(Aggregation type) {
    for (String policy : List.of("BLOCK", "SUM", "LAST IGNORE 2 30", "MIN RETENTION 150")) {
      String options = "CHUNK_SIZE 48 DUPLICATE_POLICY " + policy;
      try (Source single = new Source(9, options, type.word(), 20, 170);
          Source batched = new Source(10, options, type.word(), 20, 170)) {
        int newest = 200;
        for (int batch = 0; batch < 12; batch++) {
          List<String> samples = new ArrayList<>();
          for (int i = 1 + random.nextInt(120); i > 0; i--) {
            newest += random.nextInt(3);
            int time = newest - random.nextInt(List.of(1, 10, 200).get(random.nextInt(3)));
            samples.add(
                time + " " + (random.nextInt(12) == 0 ? "nan" : random.nextInt(9_999) / 100.0));
          }
          assertEquals(single.add(samples), batched.add(samples), policy);
          assertEquals(single.content(), batched.content(), policy);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ascending", "descending", "random"})
  void aDayOfLateSamplesTakesLinearWork(String order) {
    long tenth = work(order, 8_640);
    long day = work(order, 86_400);
    // A day has ten times the samples of a tenth, so quadratic work would give a ratio of 100. The
    // bound is 25 and not 10, because the longer series also has a larger index of blocks.
    assertTrue(day < 25 * tenth, day + " steps for a day, and " + tenth + " for a tenth");
  }

  private long work(String order, int count) {
    List<String> samples =
        new ArrayList<>(IntStream.range(0, count).mapToObj(i -> 1_000 * i + " 20.5").toList());
    if (order.equals("random")) {
      Collections.shuffle(samples, random);
    }
    try (Source source = new Source(10, "RETENTION 172800000", "twa", 3_600_000, 86_400_000)) {
      source.add(List.of("90000000 20.5"));
      long before = source.store.keyspace.effort().spent();
      List<String> replies = source.add(order.equals("descending") ? samples.reversed() : samples);
      assertFalse(replies.stream().anyMatch(reply -> reply.startsWith("-")));
      long spent = source.store.keyspace.effort().spent() - before;
      assertEquals("*2 :0 +20.5", source.run("TS.GET k86400000"));
      // Duplicates are refused one by one, and do not use up the command's limit.
      samples.add("1 20.5");
      assertEquals(":1\r\n", source.add(samples).getLast());
      return spent;
    }
  }

  @Test
  void anOldLogEntryIsRefusedAsItWas() {
    try (Source source = new Source(9, "", "avg", 86_400_000)) {
      source.add(IntStream.range(0, 80_000).mapToObj(i -> 1_000 * i + " 1").toList());
      // Each refused duplicate counts towards the work limit as if its bucket were recomputed. It
      // takes little real time, so the test reaches the limit quickly.
      List<String> replies = source.add(Collections.nCopies(2_700, "0 1"));
      assertTrue(replies.getLast().contains("too many samples"), replies.getLast());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 10})
  void aDestinationIgnoresCloseBucketsFromVersion10On(int version) {
    try (Source source = new Source(version, "", "sum", 10)) {
      source.run("TS.ALTER k10 DUPLICATE_POLICY LAST IGNORE 10 5");
      source.add(List.of("1 1", "11 1", "21 1"));
      assertEquals(version == 9 ? "*2 :10 +1" : "*2 :0 +1", source.run("TS.GET k10"));
    }
  }
}
