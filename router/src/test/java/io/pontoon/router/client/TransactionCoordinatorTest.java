package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three groups that answer as the test says, and commands with keys in all of them. */
class TransactionCoordinatorTest {
  private static final String GRANTED = "*1\r\n+OK\r\n";
  private static final String SILENT = "";
  private static final String MSET = "MSET a 1 b 2 c 3 d 4 e 5 f 6 g 7 h 8\r\n";

  private final RouterWorld world = new RouterWorld(RouterConfig.defaults(), 3);
  private final FrontClient client = world.client();

  /** What each group has heard, each once, however often it was sent. */
  private final Map<Integer, List<String>> heard = new TreeMap<>();

  /** What groups answer next, by group and what is asked. */
  private final Map<String, ArrayDeque<String>> answers = new TreeMap<>();

  private long settled;

  TransactionCoordinatorTest() {
    world.internal(this::answer);
  }

  private void next(String asked, String... replies) {
    answers.computeIfAbsent(asked, none -> new ArrayDeque<>()).addAll(List.of(replies));
  }

  private static String refusal(Refusal why) {
    return new String(why.reply(), StandardCharsets.ISO_8859_1);
  }

  private byte[] answer(int group, String name, Args args) {
    if (name.equals("keep_replies")) {
      return "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    }
    String number;
    String reply;
    if (name.equals("prepare")) {
      PartHeader header = PartHeader.read(args);
      number = " " + header.number() + (header.has(PartHeader.WAITS) ? " waits" : "");
      reply = GRANTED;
    } else {
      number = " " + ByteBuffer.wrap(args.bytes(0)).getLong(Long.BYTES);
      settled = ByteBuffer.wrap(args.bytes(1)).getLong();
      reply = "+OK\r\n";
    }
    ArrayDeque<String> next = answers.get(name + " " + group);
    if (next != null && !next.isEmpty()) {
      reply = next.poll();
    }
    if (reply.equals(SILENT)) {
      return null;
    }
    heard.computeIfAbsent(group, none -> new ArrayList<>()).add(name + number);
    return reply.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String[] silentFor(int times) {
    String[] replies = new String[times];
    java.util.Arrays.fill(replies, SILENT);
    return replies;
  }

  @Test
  void allAreAskedAtOnceAndOnlyTheLastMayWait() {
    assertEquals("+OK|", client.send(MSET).replies());
    assertEquals(List.of("prepare 1", "commit 1"), heard.get(1));
    assertEquals(List.of("prepare 1", "commit 1"), heard.get(2));
    assertEquals(List.of("prepare 1 waits", "commit 1"), heard.get(3));
  }

  @Test
  void whoIsRefusedForALockAsksOneAfterTheOther() {
    next("prepare 2", refusal(Refusal.LOCKED));
    client.send(MSET);
    world.pass(1);
    assertEquals("+OK|", client.replies());
    assertEquals(List.of("prepare 1", "abort 1", "prepare 2 waits", "commit 2"), heard.get(1));
    assertEquals(List.of("prepare 1", "prepare 2 waits", "commit 2"), heard.get(2));
    assertEquals(
        List.of("prepare 1 waits", "abort 1", "prepare 2 waits", "commit 2"), heard.get(3));
  }

  @Test
  void aTransactionWhoseSlotHasMovedBeginsAgain() {
    next("prepare 1", refusal(Refusal.MOVED));
    client.send(MSET);
    world.pass(1);
    assertEquals("+OK|", client.replies());
    assertEquals(List.of("prepare 1", "prepare 2", "commit 2"), heard.get(1));
  }

  @Test
  void aConditionThatDoesNotHoldIsAnsweredAsRedisDoes() {
    next("prepare 3", refusal(Refusal.CHANGED));
    assertEquals(":0|", client.send(MSET.replace("MSET", "MSETNX")).replies());
    assertEquals(List.of("prepare 1", "abort 1"), heard.get(1));
  }

  @Test
  void anErrorOfOneGroupIsThatOfTheCommand() {
    next("prepare 2", "-OOM too much\r\n");
    assertEquals("-OOM too much|", client.send(MSET).replies());
    assertEquals(List.of("prepare 1", "abort 1"), heard.get(1));
  }

  /** Nobody knows yet whether it was carried out; the next ones are not held up by that. */
  @Test
  void whatIsNotKnownIsSaidAndFoundOutLater() {
    next("prepare 2", silentFor(1_000));
    client.send(MSET);
    world.pass(10);
    String reply = client.replies();
    assertTrue(reply.startsWith("-INDETERMINATE "), reply);
    next("resolve 1", ":0\r\n", ":0\r\n");
    answers.remove("prepare 2");
    world.pass(20);
    assertEquals("resolve 1", heard.get(1).getLast());
    assertEquals("resolve 1", heard.get(2).getLast());
    assertEquals("+OK|", client.send(MSET).replies());
    assertEquals(2, settled, "all know how the first has ended");
  }

  @Test
  void whoeverHasLeftTogetherLearnsItsOwnOutcome() {
    List<FrontClient> others = List.of(world.client(), world.client());
    world.answering(false);
    client.send(MSET);
    others.forEach(each -> each.send("MULTI\r\n" + MSET + "DEL a b c d e f g h\r\nEXEC\r\n"));
    next("prepare 2", GRANTED);
    next("prepare 2", silentFor(1_000));
    world.answering(true);
    world.pass(10);
    assertEquals(List.of("prepare 1", "commit 1", "prepare 2", "resolve 2"), heard.get(1));
    answers.remove("prepare 2");
    world.pass(20);
    for (int i = 0; i < 2; i++) {
      String error = others.get(i).replies();
      String token = error.substring(error.indexOf("INDETERMINATE ")).split(" ")[1];
      for (int group = 1; group <= 3; group++) {
        next("outcome_of_part " + group, "+DONE\r\n*4\r\n+OK\r\n:1\r\n+OK\r\n:10\r\n");
      }
      String outcome = others.get(i).send("CLIENT OUTCOME " + token + "\r\n").replies();
      assertTrue(outcome.endsWith("executed|*2|+OK|:" + (i == 0 ? 3 : 30) + "|"), outcome);
    }
  }

  @Test
  void theEndIsToldUntilAllHaveHeardIt() {
    next("commit 2", silentFor(20));
    assertEquals("+OK|", client.send(MSET).replies());
    assertEquals(List.of("prepare 1"), heard.get(2));
    world.pass(60);
    assertEquals(List.of("prepare 1", "commit 1"), heard.get(2));
    assertEquals("+OK|", client.send(MSET).replies());
    assertEquals(2, settled);
  }

  @Test
  void whatConcernsAllKeysIsAnsweredByAllGroupsWhenItIsCommitted() {
    for (int group = 1; group <= 3; group++) {
      next("prepare " + group, "*0\r\n");
      next("commit " + group, "*3\r\n:" + group + "\r\n+OK\r\n*1\r\n$1\r\n" + group + "\r\n");
    }
    client.send("MULTI\r\nDBSIZE\r\nFLUSHALL\r\nKEYS *\r\nEXEC\r\n");
    String[] replies = client.replies().split("\\|");
    assertEquals(":6", replies[5]);
    assertEquals("+OK", replies[6]);
    assertEquals(List.of("prepare 1", "commit 1"), heard.get(1));
  }

  @Test
  void whoeverKeepsItsRepliesToItselfIsNamed() {
    next("commit 2", "+OK\r\n"); // somebody else has committed it before
    next("commit 1", "*1\r\n+OK\r\n");
    next("commit 3", "*1\r\n+OK\r\n");
    String reply = client.send("FLUSHALL\r\n").replies();
    assertTrue(reply.startsWith("-INDETERMINATE the transaction was executed, but group 2"), reply);
  }

  @Test
  void aPartThatIsSentLateNamesAnIndexFromBeforeItsAttempt() {
    client.send(MSET);
    List<Long> known = new ArrayList<>();
    world.internal((group, name, args) -> {
      if (name.equals("prepare") && group == 3) {
        known.add(PartHeader.read(args).known());
      }
      return answer(group, name, args);
    });
    next("prepare 2", refusal(Refusal.LOCKED));
    next("prepare 2", silentFor(1_000));
    client.send(MSET);
    world.pass(1);
    world.index(50);
    world.client().send("DBSIZE\r\n");
    answers.clear();
    world.pass(3);
    assertEquals("+OK|+OK|", client.replies());
    assertEquals(List.of(1L, 1L), known);
  }
}
