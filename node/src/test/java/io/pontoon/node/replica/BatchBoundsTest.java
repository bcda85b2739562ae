package io.pontoon.node.replica;

import static java.util.Collections.frequency;
import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.SizeLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When a batch is slow or has large replies, the group postpones its commands or holds back its
 * replies, but no command fails.
 */
@Tag("integration")
final class BatchBoundsTest {
  private static final long MILLI = 1_000_000;

  private final TwoReplicas group = new TwoReplicas();

  @Test
  void aReplyThatCanNeverFitIsNotRefusedAsBusy() {
    group.clusterVersion(9);
    group.write("sadd s a");
    String reply = group.read("srandmember s -1000000000000");
    assertTrue(reply.startsWith("-ERR reply exceeds"), reply);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private static byte[] flagged(String line, int flags) {
    byte[] plain = CommandLine.encode(line);
    Args args = new Args();
    CommandCodec.readArgs(plain, 0, plain.length, args);
    byte[] flagged = new byte[plain.length];
    CommandCodec.write(flagged, 0, CommandCodec.id(plain, 0), flags, args);
    return flagged;
  }

  @Test
  void slowWritesBeyondAnEntrysBudgetAreDeferredAndQuickOnesPass() {
    group.write("SETRANGE big 8000000 x");
    List<byte[]> batch =
        new ArrayList<>(nCopies(20, flagged("COPY big copy REPLACE", CommandCodec.DEFERRABLE)));
    batch.add(flagged("INCR follower", CommandCodec.NO_WAIT | CommandCodec.FOLLOWS));
    batch.add(flagged("INCR other", 0));
    batch.add(flagged("COPY other undeferrable", 0));

    List<String> expected = new ArrayList<>(nCopies(3, ":1"));
    expected.addAll(nCopies(18, TwoReplicas.NOT_TRIED));
    expected.addAll(nCopies(2, ":1"));
    assertEquals(expected, group.writeAll(batch));
    assertEquals(":1", group.writeAll(batch).getFirst(), "the next entry has its own budget");
  }

  @Test
  void slowReadsAreBoundedByTheClockAndPeersHearOfTheSilence() {
    AtomicLong clock = new AtomicLong();
    List<Long> announced = new ArrayList<>();
    group.machine.beforeLongWork(announced::add, () -> clock.addAndGet(200 * MILLI));
    byte[] slow = flagged("LRANGE list 0 -1", CommandCodec.DEFERRABLE);
    byte[] pipelined = flagged("LRANGE list 0 -1", 0);
    byte[] quick = flagged("GET key", 0);

    assertEquals(
        List.of("*0", TwoReplicas.NOT_TRIED, "$-1"),
        group.readAll(List.of(slow, slow, quick, pipelined, quick)));
    assertTrue(announced.getFirst() > 0);
    assertEquals(0, announced.getLast());
  }

  /**
   * Runs the command {@code line} under a very fast clock. Returns how often the command announces
   * that its long work will block the lane.
   */
  private long announcementsDuring(String setup, String line) {
    group.clusterVersion(ClusterVersion.COUNTED_WORK);
    group.write(setup);
    group.machine.begin(0);
    AtomicLong clock = new AtomicLong();
    List<Long> announced = new ArrayList<>();
    group.machine.beforeLongWork(announced::add, () -> clock.addAndGet(200 * MILLI));
    assertFalse(group.write(line).startsWith("-"), line);
    return announced.stream().filter(bytes -> bytes > 0).count();
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).collect(joining(" "));
  }

  @Test
  void peersHearOfALongCommandAgainAndAgainWhileItRuns() {
    String text = "a".repeat(3_000);
    String pattern = "*" + "a".repeat(1_000) + "b";
    assertTrue(announcementsDuring("SET " + text + " 1", "KEYS " + pattern) > 5);
    assertTrue(announcementsDuring("SADD s " + text, "SSCAN s 0 MATCH " + pattern) > 5);
    assertTrue(
        announcementsDuring("BF.RESERVE f 0.001 9000000", "BF.MADD f " + numbers(9_000)) > 5);
  }

  @Test
  void aSlowWriteThatRedisCallsFastDefersWhatFollowsFromClusterVersion9() {
    byte[] follower = flagged("INCR n", CommandCodec.NO_WAIT | CommandCodec.FOLLOWS);
    List<byte[]> batch = List.of(flagged("RPUSH list " + numbers(50_000), 0), follower);
    group.clusterVersion(ClusterVersion.COUNTED_WORK - 1);
    assertEquals(":1", group.writeAll(batch).getLast());
    group.clusterVersion(ClusterVersion.COUNTED_WORK);
    assertEquals(TwoReplicas.NOT_TRIED, group.writeAll(batch).getLast());
  }

  @Test
  void repliesBeyondWhatABatchCarriesAreHeldForTheRouter() {
    group.limit(SizeLimits.of(1L << 30, 0));
    group.write("SETRANGE big 11999999 x");
    for (String line : List.of("GET big", "GETEX big")) {
      List<String> replies = group.writeAll(nCopies(5, flagged(line, CommandCodec.ORDERED_READ)));
      long carried = replies.stream().filter(reply -> reply.startsWith("$12000000")).count();
      assertTrue(carried < 5);
      assertEquals(5 - carried, frequency(replies, TwoReplicas.LONG), line);
    }
  }

  @Test
  void aShortStringIsHeldTooWhenItsBatchIsFull() {
    group.limit(SizeLimits.of(1L << 30, 0));
    group.write("SETRANGE short 15999 x");
    List<String> replies =
        group.writeAll(nCopies(2_200, flagged("GET short", CommandCodec.ORDERED_READ)));
    assertTrue(replies.getFirst().startsWith("$16000"));
    assertEquals(TwoReplicas.LONG, replies.getLast());
    assertEquals(":1", group.write("DEL short"));
  }

  @Test
  void aBatchCarriesFewLargeReadReplies() {
    group.limit(SizeLimits.of(1L << 30, 0));
    group.write("SETRANGE big 999999 x");
    List<String> replies =
        group.writeAll(nCopies(30, flagged("GET big", CommandCodec.ORDERED_READ)));
    assertEquals(25, frequency(replies, TwoReplicas.LONG));
  }

  @Test
  void aRunStopsOnceItsKeptRepliesAreLarge() {
    group.write("SETRANGE big 2999999 x");
    List<byte[]> run = new ArrayList<>(List.of(flagged("GETEX big", 0)));
    run.addAll(nCopies(20, flagged("GETEX big", CommandCodec.NO_WAIT | CommandCodec.FOLLOWS)));
    assertEquals(19, frequency(group.writeAll(run), TwoReplicas.NOT_TRIED));
  }

  private static List<byte[]> reservedRun(String line, int count) {
    List<byte[]> run = new ArrayList<>(List.of(flagged(line, CommandCodec.NO_WAIT)));
    run.addAll(nCopies(count - 1, flagged(line, CommandCodec.NO_WAIT | CommandCodec.FOLLOWS)));
    return run;
  }

  @Test
  void aReservedRunExceedsTheBudgetAndTheRunBehindItDoesNot() {
    group.atVersion8(true);
    group.write("SETRANGE big 8000000 x");
    List<byte[]> batch = reservedRun("COPY big copy REPLACE", 10);
    batch.add(flagged("INCR other", 0));
    batch.add(flagged("COPY big copy REPLACE", CommandCodec.NO_WAIT | CommandCodec.FOLLOWS));

    List<String> expected = new ArrayList<>(nCopies(11, ":1"));
    expected.add(TwoReplicas.NOT_TRIED);
    assertEquals(expected, group.writeAll(batch));
  }

  @Test
  void aReservedRunStopsWhenItHasStalledTheLane() {
    group.atVersion8(true);
    group.write("SETRANGE big 8000000 x");
    List<String> replies = group.writeAll(reservedRun("COPY big copy REPLACE", 80));
    assertEquals(":1", replies.get(60));
    assertEquals(TwoReplicas.NOT_TRIED, replies.getLast());
  }

  @Test
  void theLargeRepliesOfAReservedRunAreHeldForTheRouter() {
    group.atVersion8(true);
    group.limit(SizeLimits.of(1L << 30, 0));
    group.write("SETRANGE big 2999999 x");
    List<String> replies = group.writeAll(reservedRun("GETEX big", 20));
    long carried = replies.stream().filter(reply -> reply.startsWith("$3000000")).count();
    assertEquals(20 - carried, frequency(replies, TwoReplicas.LONG));
  }

  @Test
  void anEntryBeforeClusterVersion8DefersAReservedRun() {
    group.atVersion8(false);
    group.write("SETRANGE big 8000000 x");
    List<String> replies = group.writeAll(reservedRun("COPY big copy REPLACE", 10));
    assertEquals(7, frequency(replies, TwoReplicas.NOT_TRIED));
  }
}
