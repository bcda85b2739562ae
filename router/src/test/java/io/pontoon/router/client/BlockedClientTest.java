package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How waits end, at three groups whose keys stay empty. */
class BlockedClientTest {
  private static final byte[] NIL = bytes("*-1\r\n");
  private static final long HOUR = 3_600;

  private final RouterWorld world = new RouterWorld(RouterConfig.defaults(), 3);
  private final FrontClient client = world.client();

  /** Commands that wait at the groups. */
  private int waiting;

  BlockedClientTest() {
    world.internal(this::answer);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private byte[] answer(int group, String name, Args args) {
    return switch (name) {
      case "block" -> {
        waiting++;
        yield new Signal.Blocked(HOUR * 1_000, null, NIL).reply();
      }
      case "unblock" -> {
        waiting -= args.count();
        yield new Signal.Cancelled().reply();
      }
      case "await" -> NIL;
      case "late" -> bytes("*0\r\n");
      default -> bytes("*1\r\n+OK\r\n");
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k v\r\nBLPOP a 3600",
        "SET k v\r\nBLPOP a b c d e f 3600",
        "MSET a 1 b 2 c 3 d 4 e 5 f 6\r\nBLPOP k 3600"
      })
  void whoHasLeftBeforeItsWaitBeganIsGivenNothing(String pipeline) {
    world.answering(false);
    client.send(pipeline + "\r\nPING\r\n").endInput();
    world.answering(true);
    assertEquals("+OK|", client.replies());
    assertFalse(client.isOpen());
    assertEquals(0, waiting);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a b c d e f"})
  void aLongWaitEndsOnTime(String keys) {
    client.send("BLPOP " + keys + " 3600\r\n");
    world.pass(HOUR - 1);
    assertEquals("", client.replies());
    world.pass(1);
    assertEquals("*-1|", client.replies());
  }

  @Test
  void whatStandsBehindATransactionIsCarriedOutThoughItsClientHasGone() {
    world.answering(false);
    client
        .send("MSET a 1 b 2 c 3 d 4 e 5 f 6\r\nINCR n\r\n".repeat(3) + "BLPOP k 0\r\nINCR n\r\n")
        .close();
    world.answering(true);
    world.pass(1);
    assertEquals(0, world.clients());
    assertEquals(0, waiting);
    assertEquals("$1|3|", world.client().send("GET n\r\n").replies());
  }

  @Test
  void littleIsReadForAClientThatHasGone() {
    client.send("SET k " + "x".repeat(60_000) + "\r\n");
    world.answering(false);
    client
        .send("MSET a 1 b 2 c 3 d 4 e 5 f 6\r\n" + "GET k\r\n".repeat(5_000) + "INCR n\r\n")
        .close();
    world.answering(true);
    world.pass(1);
    assertEquals(0, world.clients());
    assertEquals("$-1|", world.client().send("GET n\r\n").replies());
  }

  @Test
  void waitsThatAreOverLeaveNoTimersBehind() {
    for (int i = 0; i < 100; i++) {
      world.client().send("BLPOP a 3600\r\n").close();
    }
    world.pass(10);
    assertTrue(world.timers() < 10, () -> world.timers() + " timers");
  }

  @Test
  void whoIsUnblockedBeforeItsGroupHasAnsweredGetsTheError() {
    String id = client.send("CLIENT ID\r\n").replies().replaceAll("\\D", "");
    world.answering(false);
    client.send("BLPOP a 3600\r\n");
    assertEquals(":1|", world.client().send("CLIENT UNBLOCK " + id + " ERROR\r\n").replies());
    world.answering(true);
    assertEquals("-UNBLOCKED client unblocked via CLIENT UNBLOCK|", client.replies());
  }

  /** From now on every pop finds an element; returns the commands that put elements back. */
  private List<String> fillLists() {
    List<String> putBack = new ArrayList<>();
    CompoundCommand compound = new CompoundCommand(CommandTable.standard());
    world.internal((group, name, args) -> {
      if (name.equals("block")) {
        return bytes("*2\r\n$1\r\na\r\n$3\r\njob\r\n");
      }
      int first = compound.firstCommand(args);
      Args push = CompoundCommand.held(args, first);
      putBack.add(compound.command(args, first).name() + " " + push.text(0) + " " + push.text(1));
      return bytes("*1\r\n:1\r\n");
    });
    return putBack;
  }

  @Test
  void aClientThatIsKilledInTheTickOfItsReplyGetsTheElement() {
    List<String> putBack = fillLists();
    String id = client.send("CLIENT ID\r\n").replies().replaceAll("\\D", "");
    FrontClient admin = world.client();
    FrontClient other = world.client();
    world.answering(false);
    client.send("BRPOP a 0\r\nRPUSH a later\r\n");

    // The loop runs the tick of the PING, the group's reply, the kill, and then the next tick.
    world.execute(() -> admin.write("CLIENT KILL ID " + id + "\r\n"));
    other.write("PING\r\n");
    world.execute(() -> world.answering(true));

    assertEquals(":1|", admin.replies());
    assertEquals("*2|$1|a|$3|job|", client.replies());
    assertFalse(client.isOpen());
    assertEquals(List.of(), putBack);
  }

  @Test
  void anElementThatArrivesBetweenADisconnectAndItsFlushIsOnlyPutBack() {
    List<String> putBack = fillLists();
    String id = client.send("CLIENT ID\r\n").replies().replaceAll("\\D", "");
    FrontClient admin = world.client();
    FrontClient other = world.client();
    world.answering(false);
    client.send("BRPOP a 0\r\n");

    // The loop runs the tick of the PING, flushSoon, the kill, the group's reply and the next tick.
    world.execute(() -> {
      world.execute(client.connection()::flushSoon);
      admin.write("CLIENT KILL ID " + id + "\r\n");
      world.execute(() -> world.answering(true));
    });
    other.write("PING\r\n");

    assertEquals(":1|", admin.replies());
    assertEquals("", client.replies());
    assertFalse(client.isOpen());
    assertEquals(List.of("rpush a job"), putBack);
  }

  @Test
  void anElementCountsAsHeapUntilItIsPutBack() {
    int length = 100_000;
    List<Long> counted = new ArrayList<>();
    world.internal((_, name, _) -> {
      if (name.equals("block")) {
        return bytes("*2\r\n$1\r\na\r\n$" + length + "\r\n" + "v".repeat(length) + "\r\n");
      }
      counted.add(world.loop().clusterClient().large().countedBytes());
      return bytes("*1\r\n:1\r\n");
    });
    String id = client.send("CLIENT ID\r\n").replies().replaceAll("\\D", "");
    FrontClient admin = world.client();
    world.answering(false);
    client.send("BRPOP a 0\r\n");
    assertEquals(":1|", admin.send("CLIENT KILL ID " + id + "\r\n").replies());
    world.answering(true);
    world.pass(2);

    assertTrue(counted.stream().anyMatch(bytes -> bytes >= length), counted::toString);
    assertEquals(0, world.loop().clusterClient().large().countedBytes());
  }

  @Test
  void aClientThatHalfClosesRightBehindItsPopGetsWhatIsThere() {
    List<String> putBack = fillLists();
    world.answering(false);
    client.send("BRPOP a 0\r\n").endInput();
    world.passMillis(200);
    world.answering(true);
    assertEquals("*2|$1|a|$3|job|", client.replies());
    assertEquals(List.of(), putBack);
  }

  @ParameterizedTest
  @CsvSource({"0, 1200", "200, 0"})
  void aClientThatHasProbablyGivenUpGetsNothing(int millisToClose, int millisToReply) {
    List<String> putBack = fillLists();
    world.answering(false);
    client.send("BRPOP a 0\r\n");
    world.passMillis(millisToClose);
    client.endInput();
    world.passMillis(millisToReply);
    world.answering(true);
    assertEquals("", client.replies());
    assertFalse(client.isOpen());
    assertEquals(List.of("rpush a job"), putBack);
  }

  @ParameterizedTest
  @CsvSource({
    "BLPOP a 0, 200, 0",
    "BLPOP a 0, 0, 1200",
    "BLPOP a b c d e f 0, 200, 0",
    "BRPOPLPUSH {a}s {a}d 0, 200, 0"
  })
  void aCommandWhoseClientGaveUpBeforeItStartedIsNotSent(
      String command, int millisToClose, int millisToReply) {
    List<String> sent = new ArrayList<>();
    world.internal((group, name, args) -> {
      sent.add(name);
      return answer(group, name, args);
    });
    world.answering(false);
    client.send("MSET a 1 b 2 c 3 d 4 e 5 f 6\r\n" + command + "\r\n");
    world.passMillis(millisToClose);
    client.endInput();
    world.passMillis(millisToReply);
    world.answering(true);
    assertEquals("+OK|", client.replies());
    assertFalse(client.isOpen());
    assertFalse(sent.contains("block") || sent.contains("await"), sent::toString);
  }

  @Test
  void aKeptReplyWhoseIdWasLostWithItsSessionIsReleased() {
    client.send("BLPOP a 3600\r\n");
    List<Long> released = new ArrayList<>();
    byte[] marker = new Signal.Blocked(0, null, NIL).reply();
    world.internal((group, name, args) -> {
      if (name.equals("unblock")) {
        released.add(ByteBuffer.wrap(args.bytes(0)).getLong());
        return new Signal.Cancelled().reply();
      }
      RespWriter late = new RespWriter(64);
      late.array(1);
      late.bulk(ByteBuffer.allocate(8 + marker.length).putLong(-5).put(marker).array());
      return late.toBytes();
    });
    world.pass(1);
    assertEquals(List.of(-5L), released);
  }

  private List<FrontClient> burst(int clients) {
    world.answering(false);
    return Stream.generate(() -> world.client().send("BLPOP a b c d e f 3600\r\n"))
        .limit(clients)
        .toList();
  }

  @Test
  void aBurstOfWorkersIsPacedAndAllOfThemBlock() {
    List<FrontClient> workers = burst(1_100);
    world.answering(true);
    assertEquals(3 * 512, waiting);
    world.pass(1);
    assertEquals(3 * 1_100, waiting);
    workers.forEach(worker -> assertEquals("", worker.replies()));
  }

  @Test
  void aBurstOfWorkersOutlastsOneDeadline() {
    List<FrontClient> workers = burst(600);
    world.pass(8);
    world.answering(true);
    world.pass(1);
    assertEquals(3 * 600, waiting);
    workers.forEach(worker -> assertEquals("", worker.replies()));
  }

  @Test
  void aBurstAtSilentGroupsEndsWithErrors() {
    List<FrontClient> workers = burst(600);
    world.pass(26);
    workers.forEach(worker -> assertTrue(worker.replies().startsWith("-CLUSTERDOWN")));
  }

  @Test
  void aMoveWaitsOnWhenAGroupOfClusterVersionFiveAnswersNil() {
    client.send("BRPOPLPUSH {a}s {a}d 3600\r\n");
    world.internal((group, name, args) -> {
      if (!name.equals("late") || waiting > 1) {
        return name.equals("unblock") ? new Signal.Cancelled().reply() : answer(group, name, args);
      }
      RespWriter late = new RespWriter(64);
      late.array(1);
      late.bulk(ByteBuffer.allocate(13).put(args.bytes(1)).put(bytes("$-1\r\n")).array());
      return late.toBytes();
    });
    world.pass(1);
    assertEquals("", client.replies());
    assertEquals(2, waiting, "it was sent again");
  }

  @Test
  void aLostReplyIsFetchedAfterTheLeaderWasSilentPastTheDeadline() {
    client.send("BRPOPLPUSH {a}s {a}d 3600\r\n");
    world.internal((_, _, _) -> null);
    world.pass(10);

    world.internal((group, name, args) -> {
      if (!name.equals("late")) {
        return answer(group, name, args);
      }
      RespWriter late = new RespWriter(64);
      late.array(1);
      late.bulk(ByteBuffer.allocate(15).put(args.bytes(1)).put(bytes("$1\r\nx\r\n")).array());
      return late.toBytes();
    });
    world.pass(10);

    assertEquals("$1|x|", client.replies());
  }

  @Test
  void aReplyAfterTheDeadlineShowsThatItsNodeStillLeads() {
    int group = world.loop().clusterClient().table().groupOf(bytes("a"));
    world.answering(false);
    client.send("CONSISTENCY STRONG GET a\r\n");
    world.pass(10);
    assertEquals(0, world.loop().clusterClient().leader(group));

    world.answering(true);

    assertEquals(1, world.loop().clusterClient().leader(group));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTimeoutGivesNoNilBeforeEveryGroupHasFoundItsKeysEmpty(boolean recovers) {
    int[] silent = {world.loop().clusterClient().table().groupOf(bytes("a"))};
    world.internal((group, name, args) -> {
      if (!name.equals("block")) {
        return answer(group, name, args);
      }
      return group == silent[0] ? null : new Signal.Blocked(200, null, NIL).reply();
    });
    client.send("BLPOP a b c d e f 0.2\r\n");
    world.passMillis(500);
    assertEquals("", client.replies());

    silent[0] = recovers ? 0 : silent[0];
    world.pass(6);

    String reply = client.replies();
    assertTrue(reply.startsWith(recovers ? "*-1|" : "-INDETERMINATE"), reply);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTimeoutDuringAnAttemptToPopAlsoWaitsForEveryGroup(boolean attemptEnds) {
    int first = world.loop().clusterClient().table().groupOf(bytes("a"));
    byte[][] turn = {bytes("$1\r\na\r\n")};
    world.internal((group, name, args) -> {
      if (!name.equals("block")) {
        return answer(group, name, args);
      }
      return group == first ? turn[0] : new Signal.Blocked(200, null, NIL).reply();
    });
    world.answering(false);
    client.send("BLPOP a b c d e f 0.2\r\n");
    world.answerOnce();
    world.answerOnce();
    turn[0] = null;
    world.passMillis(500);

    world.answering(attemptEnds);
    assertEquals("", client.replies());

    world.pass(6);
    String reply = client.replies();
    assertTrue(reply.startsWith("-INDETERMINATE"), reply);
  }

  @Test
  void whoCannotBeginToWaitIsToldSoAtTheDeadline() {
    world.answering(false);
    client.send("BLPOP a b c d e f 3600\r\n");
    world.pass(6);
    String reply = client.replies();
    assertTrue(reply.startsWith("-CLUSTERDOWN"), reply);
  }

  @Test
  void noCommandJoinsATransactionWhoseExecWaitsForEarlierReplies() {
    long id = Long.parseLong(client.send("CLIENT ID\r\n").replies().replaceAll("\\D", ""));
    world.answering(false);
    client.send("SET a 1\r\nSET b 2\r\nMULTI\r\nSET a 3\r\nPING\r\nEXEC\r\nECHO after\r\n");

    releaseAnotherHoldThenAnswer(id);

    assertEquals("+OK|+OK|+OK|+QUEUED|+QUEUED|*2|+OK|+PONG|$5|after|", client.replies());
  }

  @Test
  void noCommandOvertakesTheRouterCommandsOfATransaction() {
    long id = Long.parseLong(client.send("CLIENT ID\r\n").replies().replaceAll("\\D", ""));
    world.answering(false);
    client.send("MULTI\r\nSET a 3\r\nCLIENT SETNAME first\r\nEXEC\r\nCLIENT GETNAME\r\n");

    releaseAnotherHoldThenAnswer(id);

    assertEquals("+OK|+QUEUED|+QUEUED|*2|+OK|+OK|$5|first|", client.replies());
  }

  /** An earlier command releases its hold, for example after it has waited for its slot. */
  private void releaseAnotherHoldThenAnswer(long id) {
    world.loop().clients().find(world.loop(), id, found -> found.blocked().hold().releaseSoon());
    world.run();
    world.answering(true);
    world.pass(1);
  }
}
