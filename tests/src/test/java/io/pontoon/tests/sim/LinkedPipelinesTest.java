package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the cost and order of pipelines whose commands may also write keys that they do not name,
 * such as the destination of a compaction rule.
 */
@Tag("integration")
final class LinkedPipelinesTest extends Scenario {
  private static final int SERIES = 100;

  /** What a pipeline has cost in log entries and in simulated time, and its last reply. */
  private record Cost(long entries, long nanos, String last) {}

  private long entries() {
    return StreamSupport.stream(world.watch().groups().spliterator(), false)
        .mapToLong(GroupTruth::lastCommitted)
        .sum();
  }

  /** Sends the commands for all series as one pipeline; # is replaced by the series' number. */
  private Cost pipeline(String commands) {
    IntFunction<String> ofSeries = i -> commands.replace("#", Integer.toString(i));
    String line = IntStream.range(0, SERIES).mapToObj(ofSeries).collect(Collectors.joining("; "));
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    long before = entries();
    List<Supplier<String>> replies = send(client, router(2), line);
    long nanos = 0;
    for (; replies.getLast().get() == null; nanos += MILLI / 10) {
      pass(MILLI / 10);
    }
    replies.forEach(reply -> assertFalse(reply.get().startsWith("-"), reply.get()));
    pass(50 * MILLI); // commits arrive after the client's reply
    return new Cost(entries() - before, nanos, replies.getLast().get());
  }

  /**
   * Asserts that the pipeline on series with compaction rules needs far fewer round trips than it
   * has series.
   */
  private static void assertFewRounds(Cost plain, Cost linked, String last) {
    assertTrue(linked.last().contains(last), linked.last());
    assertTrue(linked.entries() <= 6 * plain.entries(), linked + " against " + plain);
    assertTrue(linked.nanos() <= 12 * plain.nanos(), linked + " against " + plain);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void pipelinesOnSeriesWithRulesTakeFewRounds(int groups) {
    start(1, groups, config -> config);
    pipeline("TS.CREATE plain#");
    Cost plain = pipeline("TS.ADD plain# 1 1; EXPIRE plain# 3600");
    assertFewRounds(
        plain,
        pipeline(
            "TS.CREATE raw#; TS.CREATE hour#; TS.CREATE day#;"
                + " TS.CREATERULE raw# hour# AGGREGATION sum 10;"
                + " TS.CREATERULE raw# day# AGGREGATION sum 100"),
        "OK");
    assertFewRounds(plain, pipeline("TS.ADD raw# 1 1; EXPIRE raw# 3600"), ":1");
    for (String inOpenBuckets :
        List.of(
            "TS.ADD raw# 2 1; EXPIRE raw# 3600",
            "EXPIRE raw# 3600; TS.INCRBY raw# 1 TIMESTAMP 3",
            "MULTI; TS.ADD raw# 4 1; EXPIRE raw# 3600; EXEC")) {
      Cost open = pipeline(inOpenBuckets);
      assertTrue(open.entries() <= 2 * plain.entries(), open + " against " + plain);
    }
    assertFewRounds(plain, pipeline("EXPIRE raw# 3600; TS.ADD raw# 11 7"), ":11");
    assertFewRounds(plain, pipeline("TS.MADD raw# 21 2 plain# 21 1"), ":21");
    Map.of(
            "TS.GET hour# LATEST; TS.GET day# LATEST", "+14",
            "TS.RANGE hour# - + LATEST", "[:10, +7], [:20, +2]",
            "TS.INFO raw#", "day99",
            "TS.INFO plain#", "totalSamples")
        .forEach((reads, last) -> {
          Cost cost = pipeline(reads);
          assertFewRounds(plain, cost, last);
          assertTrue(cost.entries() <= groups, reads + " needs no locks: " + cost);
        });
    assertFewRounds(
        plain, pipeline("TS.GET day# LATEST; TS.ADD raw# 22 0 ON_DUPLICATE LAST"), ":22");
    pipeline("DEL hour#");
    assertFewRounds(plain, pipeline("TS.ADD raw# 31 1"), ":31");
    assertFewRounds(plain, pipeline("TS.DELETERULE raw# day#"), "OK");
  }

  /**
   * A compaction rule's three-second buckets close while the pipelines are sent. The samples get
   * their timestamps from the group's log, so the router cannot predict which sample closes a
   * bucket.
   */
  @Test
  void noLaterWriteOvertakesASampleThatEndsABucket() {
    start(Long.getLong("test.seed", 1));
    String raw = key(1);
    String sums = key(2);
    String sent = key(2);
    check("TS.CREATE " + raw + " DUPLICATE_POLICY SUM; TS.CREATE " + sums, "+OK");
    check("TS.CREATERULE " + raw + " " + sums + " AGGREGATION sum 3000", "+OK");
    SimClient writer = client();
    writer.depth(Integer.MAX_VALUE);
    String read = "MULTI; GET " + sent + "; TS.RANGE " + raw + " - + ALIGN 0 AGGREGATION sum ";
    List<Supplier<String>> reads = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      send(writer, router(1), "TS.ADD " + raw + " * 1; INCR " + sent);
      pass(chance.between(0, 3 * MILLI));
      reads.add(ask(router(2), read + Long.MAX_VALUE / 2 + "; EXEC", null));
      pass(chance.between(50 * MILLI, 150 * MILLI));
    }
    for (Supplier<String> each : reads) {
      await("a read", () -> each.get() != null);
      String[] numbers = each.get().split("\\D+", -1);
      boolean sawCounter = !each.get().startsWith("[$null,");
      assertTrue(
          !sawCounter || Long.parseLong(numbers[1]) <= Long.parseLong(numbers[3]), each.get());
    }
    String total = " - + LATEST ALIGN 0 AGGREGATION sum " + Long.MAX_VALUE / 2;
    assertEquals("[[:0, +100]]", call("TS.RANGE " + sums + total));
  }

  /**
   * The writer adds a sample of 1 and then increments a counter. A reader sums the compacted
   * series, including its open bucket, between two reads of that counter.
   */
  @Test
  void aLinkedReadShowsOneMomentAndKeepsItsOrder() {
    start(Long.getLong("test.seed", 1));
    String raw = key(1);
    String sums = key(2);
    String sent = key(2);
    check("TS.CREATE " + raw + "; TS.CREATE " + sums + "; SET " + sent + " 0", "+OK");
    check("TS.CREATERULE " + raw + " " + sums + " AGGREGATION sum 2; TS.ADD " + raw + " 0 0", ":0");
    SimClient writer = client();
    writer.depth(Integer.MAX_VALUE);
    String sum = "TS.RANGE " + sums + " - + LATEST ALIGN 0 AGGREGATION sum 1000";
    List<List<Supplier<String>>> reads = new ArrayList<>();
    for (int i = 1; i <= 60; i++) {
      send(writer, router(1), "TS.ADD " + raw + " " + i + " 1; INCR " + sent);
      for (int j = 0; j < 3; j++) {
        pass(chance.between(0, 10 * MILLI));
        SimClient reader = client();
        reader.depth(Integer.MAX_VALUE);
        reads.add(send(reader, router(2), "GET " + sent + "; " + sum + "; GET " + sent));
      }
    }
    for (List<Supplier<String>> each : reads) {
      await("a read", () -> each.getLast().get() != null);
      long[] seen =
          each.stream()
              .mapToLong(reply -> Long.parseLong(reply.get().replaceAll(".*[+$]|]", "")))
              .toArray();
      assertTrue(seen[0] <= seen[1] && seen[1] <= seen[2] + 1, Arrays.toString(seen));
    }
  }

  /**
   * The connection first gets slow replies. The router reacts by allowing that connection only a
   * few commands in flight.
   */
  @Test
  void lateSamplesShareFewTransactionsAfterSlowCommands() {
    start(1);
    check("TS.CREATE raw; TS.CREATE sums; TS.CREATERULE raw sums AGGREGATION sum 5000", "+OK");
    check("TS.ADD raw 5000 1", ":5000");
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    lag(router(1), leader(groupOf("k")), 100 * MILLI);
    for (int i = 0; i < 8; i++) {
      Supplier<String> slow = send(client, router(1), "SET k v").getFirst();
      await("a slow reply", () -> slow.get() != null);
    }
    long before = entries();
    String line =
        IntStream.range(0, 2_000)
            .mapToObj(i -> "TS.ADD raw " + i + " 1")
            .collect(Collectors.joining("; "));
    Supplier<String> last = send(client, router(1), line).getLast();
    await("the last sample", () -> last.get() != null);
    assertTrue(entries() - before < 100, entries() - before + " log entries");
    check("TS.GET sums", "[:0, +2000]");
  }

  /** Sends commands as one pipeline, and returns all their replies. */
  private List<String> replies(String line) {
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    List<Supplier<String>> replies = send(client, router(2), line);
    await("the last reply", () -> replies.getLast().get() != null);
    return replies.stream().map(Supplier::get).toList();
  }

  @Test
  void theOpenBucketIsReadInTwoRoundTrips() {
    start(1, 1, config -> config);
    pipeline("TS.CREATE raw#; TS.CREATE sums#; TS.CREATERULE raw# sums# AGGREGATION sum 10");
    check("TS.ADD sums0 1 5; TS.GET sums0 LATEST", "[:1, +5]"); // no bucket is open yet
    pipeline("TS.ADD raw# 11 7");
    pipeline("TS.GET sums# LATEST"); // the router learns the group's log index
    lag(router(2), leader(1), 20 * MILLI);
    Cost plain = pipeline("TS.GET raw# LATEST");
    Cost linked = pipeline("TS.GET sums# LATEST");
    assertEquals("[:10, +7]", linked.last());
    assertTrue(linked.nanos() < 2.5 * plain.nanos(), linked + " against " + plain);
    check("DEL raw0; TS.GET sums0 LATEST", "[:1, +5]");
  }

  /** A trial omits a sample only if no later command of the transaction could notice. */
  @Test
  void samplesOfATransactionSeeEachOther() {
    start(1);
    String a = key(1);
    String b = key(2);
    check("TS.CREATE " + a + "; TS.CREATE " + b + " DUPLICATE_POLICY LAST IGNORE 5 5", "+OK");
    String both = "TS.MADD " + a + " # 1 " + b + " # 1";
    List<String> replies =
        replies(
            String.join(
                "; ", both.replace("#", "1"), both.replace("#", "1"), both.replace("#", "3")));
    assertEquals("[:1, :1]", replies.get(0));
    assertTrue(replies.get(1).matches("\\[-ERR .*, :1]"), replies.get(1));
    assertEquals("[:3, :1]", replies.get(2));
    check(
        "MULTI; TS.ADD " + a + " 9 2; TS.GET " + a + "; TS.ADD " + b + " 9 2; EXEC",
        "[:9, [:9, +2], :9]");
    check("TS.RANGE " + a + " - +", "[[:1, +1], [:3, +1], [:9, +2]]");
    check("TS.RANGE " + b + " - +", "[[:1, +1], [:9, +2]]");
  }

  @ParameterizedTest
  @CsvSource({"EXPIRE raw 3600, :1, :1", "INCR n, :1, :20", "TS.GET sums, '[:0, +1]', '[:0, +20]'"})
  void commandsBetweenLateSamplesKeepTheirReplies(String other, String first, String last) {
    start(1);
    check("TS.CREATE raw; TS.CREATE sums; TS.CREATERULE raw sums AGGREGATION sum 100", "+OK");
    check("TS.ADD raw 100 1", ":100");
    List<String> replies =
        replies(
            IntStream.range(0, 20)
                .mapToObj(i -> "TS.ADD raw " + i + " 1; " + other)
                .collect(Collectors.joining("; ")));
    assertEquals(List.of(":0", first, ":1"), replies.subList(0, 3));
    assertEquals(List.of(":19", last), replies.subList(38, 40));
    check("TS.GET sums", "[:0, +20]");
  }

  @Test
  void eachCommandOfAPlannedRunHasItsOwnError() {
    start(1);
    check("TS.CREATE raw; TS.CREATE sums; TS.CREATERULE raw sums AGGREGATION sum 10", "+OK");
    List<String> replies =
        replies("TS.ADD raw 1 1; INCR raw; TS.ADD raw 1 1; TS.ADD raw 11 1; INCR n");
    assertEquals(
        List.of(":1", "-W", "-E", ":1", ":1"),
        replies.stream().map(reply -> reply.substring(0, 2)).toList());
    assertEquals("[:0, +1]", call("TS.GET sums"));
  }
}
