package io.pontoon.router.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.router.cluster.GroupWorld;
import io.pontoon.router.cluster.reply.GroupReply;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class GroupLinkTest {
  private static final ClientSettings SETTINGS = ClientSettings.withDeadline(1000);

  private final GroupWorld world = new GroupWorld(1, SETTINGS);

  private void start() {
    world.link.onLeaderInfo(1, 1, world.now);
  }

  @Test
  void sendsReadsAndWritesOfOneTickAsTwoBatchesReadsFirst() {
    start();
    world.add("r1", false, false);
    world.add("w1", true, true);
    world.add("r2", false, false);
    world.add("w2", true, true);
    world.flush();
    assertEquals(List.of(0L, 1L), world.requests.stream().map(GroupWorld.Request::seq).toList());
    world.run();
    assertEquals("+r2", world.answer("r2"));
    assertEquals("+w2", world.answer("w2"));
    assertEquals(2, world.sent);
    assertTrue(world.link.idle());
  }

  @Test
  void findsTheLeaderByAskingAround() {
    world.moveLeader(3, 0, false);
    world.add("w", true, true);
    world.flush();
    for (int i = 0; i < 20 && world.answers.get("w").isEmpty(); i++) {
      world.run();
      world.pass(10);
    }
    assertEquals("+w", world.answer("w"));
    assertEquals(3, world.link.leader());
  }

  /** Nobody of the group has said anything yet, and the first transmission was lost on the way. */
  @Test
  void aLeaderThatNeverAnsweredIsGivenUpToo() {
    start();
    world.add("r", false, false);
    world.flush();
    world.requests.clear();
    for (int i = 0; i < 90 && world.answers.get("r").isEmpty(); i++) {
      world.run();
      world.pass(10);
    }
    assertEquals("+r", world.answer("r"));
  }

  @Test
  void aLostWriteIsResentWhileTheLeaderAnswersOtherCommands() {
    start();
    world.add("lost", true, true);
    world.flush();
    world.requests.clear();
    for (int i = 0; i < 50; i++) {
      world.add("read" + i, false, false);
      world.run();
      world.pass(10);
      assertEquals("+read" + i, world.answer("read" + i));
    }
    assertEquals("+lost", world.answer("lost"));
    assertEquals(1, world.applied.get("lost"));
  }

  @Test
  void aWriteThatHasTimedOutDoesNotHoldBackAMovedSlot() {
    start();
    world.add("w", true, true);
    world.flush();
    SlotBarrier barrier = new SlotBarrier();
    barrier.begin(7, world.link);
    world.pass(999);
    barrier.release();
    assertTrue(barrier.isHeld(7));
    world.pass(2);
    assertTrue(world.answer("w").startsWith("-INDETERMINATE "), world.answer("w"));
    barrier.release();
    assertFalse(barrier.isHeld(7));
  }

  /** Perhaps it is the read that keeps these nodes busy. */
  @Test
  void aReadThatTwoLeadersLeaveWithoutAReplyIsSentToNoOther() {
    start();
    world.add("r", false, false);
    world.flush();
    List<Integer> asked = new ArrayList<>();
    for (int i = 0; i < 110; i++) {
      while (!world.requests.isEmpty()) {
        int node = world.requests.peek().node();
        if (node == world.leader || asked.contains(node)) {
          asked.add(world.requests.poll().node());
          world.moveLeader(world.leader == node ? node % 3 + 1 : world.leader, 0, false);
        } else {
          world.deliverRequest();
          world.deliverAnswer();
        }
      }
      world.pass(10);
    }
    assertTrue(world.answer("r").startsWith("-CLUSTERDOWN "), world.answer("r"));
    assertTrue(world.link.idle());
    assertEquals(List.of(1, 2), asked);
  }

  @Test
  void resendsWithTheSameNumberWhenTheLeaderIsLostAndEachCountsOnce() {
    start();
    world.add("a", true, true);
    world.flush();
    world.add("b", true, true);
    world.flush();
    world.deliverRequest();
    world.deliverRequest();
    world.moveLeader(2, 1, true); // a lives on in the log, b is lost
    world.run();
    assertEquals("+a", world.answer("a"));
    assertEquals("+b", world.answer("b"));
    assertEquals(1, world.applied.get("a"));
    assertEquals(1, world.applied.get("b"));
  }

  /** The first transmission may have been executed, however often the second is refused. */
  @Test
  void aRefusalThatComesTwiceCountsOnce() {
    start();
    world.add("w", true, true);
    world.flush();
    world.requests.clear(); // on its way to the leader for long
    while (world.requests.isEmpty()) {
      world.pass(10);
    }
    world.refuseAll = Status.BUSY;
    world.deliverRequest();
    world.repeatAnswer();
    world.deliverAnswer();
    world.deliverAnswer();
    int last = world.link.leader();
    for (int node = 1; node <= 3; node++) {
      if (node != last) {
        world.cut(node);
      }
    }
    world.cut(last); // so that it goes to nobody else
    world.pass(1000);
    assertTrue(world.answer("w").startsWith("-INDETERMINATE "), world.answer("w"));
  }

  @Test
  void whatWasNeverSentIsNotExecuted() {
    for (int node = 1; node <= 3; node++) {
      world.cut(node);
    }
    world.add("w", true, true);
    world.add("r", false, false);
    world.flush();
    world.pass(999);
    assertTrue(world.answers.get("w").isEmpty());
    world.pass(2);
    assertEquals(
        "-CLUSTERDOWN The cluster is down: no leader for group 3 within the deadline; not executed",
        world.answer("w"));
    assertTrue(world.answer("r").startsWith("-CLUSTERDOWN"));
    world.settle();
    assertTrue(world.link.idle());
    assertTrue(world.applied.isEmpty());
  }

  @Test
  void whatWasRefusedEachTimeIsNotExecutedAndLeavesNoHole() {
    start();
    world.add("before", true, true);
    world.run();
    world.refuseAll = Status.NOT_LEADER;
    world.add("w", true, true);
    for (int i = 0; i < 120; i++) {
      world.run();
      world.pass(10);
    }
    assertTrue(world.answer("w").startsWith("-CLUSTERDOWN"), world.answer("w"));
    world.add("after", true, true);
    world.settle();
    assertEquals("+after", world.answer("after"));
    assertFalse(world.applied.containsKey("w"));
  }

  @Test
  void aWriteWithoutAnAnswerIsIndeterminateAndTheSessionGoesOn() {
    start();
    world.add("w", true, true);
    world.add("r", false, true);
    world.flush();
    world.deliverRequest();
    world.pass(1001);
    assertTrue(world.answer("w").startsWith("-INDETERMINATE "), world.answer("w"));
    assertTrue(world.answer("r").startsWith("-CLUSTERDOWN "), world.answer("r"));
    world.add("next", true, true);
    world.settle();
    assertEquals("+next", world.answer("next"));
    assertEquals(1, world.applied.get("w"));
    assertEquals(1, world.applied.get("next"));
  }

  @Test
  void whatWasProposedUnderALostLeaderStaysUnknownEvenWhenAllOthersRefuse() {
    start();
    world.add("w", true, true);
    world.flush();
    world.deliverRequest();
    world.moveLeader(2, 1, false);
    world.refuseAll = Status.NOT_LEADER;
    for (int i = 0; i < 120; i++) {
      world.run();
      world.pass(10);
    }
    assertTrue(world.answer("w").startsWith("-INDETERMINATE "), world.answer("w"));
    assertEquals(1, world.applied.get("w"));
  }

  @Test
  void busyIsTriedAgainAndSaidAtTheDeadline() {
    start();
    world.refuseAll = Status.BUSY;
    world.add("w", true, true);
    world.add("r", false, false);
    for (int i = 0; i < 120; i++) {
      world.run();
      world.pass(10);
    }
    assertTrue(world.answer("w").startsWith("-BUSY "), world.answer("w"));
    assertTrue(world.answer("r").startsWith("-BUSY "), world.answer("r"));
    world.settle();
    assertTrue(world.applied.isEmpty());
  }

  @Test
  void aForgottenSessionIsRenewedForWhatWasSurelyNotDone() {
    start();
    world.add("old", true, true);
    world.run();
    world.forgetSessions();
    world.add("a", true, true);
    world.flush();
    world.add("b", true, true);
    world.flush();
    world.run();
    assertEquals("+a", world.answer("a"));
    assertEquals("+b", world.answer("b"));
  }

  /** What opened the session may have been carried out before the group forgot it. */
  @Test
  void theFirstOfASessionIsNotCarriedOutAgainWhenTheSessionIsForgotten() {
    start();
    world.add("w", true, true);
    world.flush();
    world.deliverRequest();
    world.commit(1);
    world.forgetSessions();
    world.cut(1); // the answer is lost
    world.moveLeader(2, 0, true);
    world.settle();
    assertTrue(world.answer("w").startsWith("-INDETERMINATE "), world.answer("w"));
    assertEquals(1, world.applied.get("w"));
  }

  /** Nothing but this batch knows of the session; the group has not forgotten any since. */
  @Test
  void theFirstOfASessionIsCarriedOutWhenItWasLostWithItsLeader() {
    start();
    world.add("w", true, true);
    world.add("r", false, true);
    world.flush();
    world.deliverRequest();
    world.moveLeader(2, 0, true);
    world.run();
    assertEquals("+w", world.answer("w"));
    assertEquals("+r", world.answer("r"));
    assertEquals(1, world.applied.get("w"));
  }

  /** The group answers NO_SESSION, although it has forgotten nothing. */
  @Test
  void aSessionWhoseFirstBatchIsLostOnTheWayIsOpenedByItsRetry() {
    start();
    world.add("w", true, true);
    world.flush();
    world.requests.clear();
    world.add("x", true, true);
    world.flush();
    world.settle();
    assertEquals("+w", world.answer("w"));
    assertEquals("+x", world.answer("x"));
    assertEquals(1, world.applied.get("w"));
    assertEquals(1, world.applied.get("x"));
  }

  @Test
  void aGroupThatHasForgottenSessionsOpensOneForWhoKnowsHowFarItIs() {
    start();
    world.forgotten = 7;
    world.index = 9;
    world.add("w", true, true);
    world.flush();
    world.add("x", true, true);
    world.flush();
    world.run();
    assertEquals("+w", world.answer("w"));
    assertEquals("+x", world.answer("x"));
    assertEquals(1, world.applied.get("w"));
  }

  @Test
  void tooBigIsRefusedAndWhatFollowsGoesOn() {
    start();
    world.refuseAll = Status.TOO_BIG;
    world.add("w", true, true);
    world.flush();
    world.deliverRequest();
    world.refuseAll = null;
    world.deliverAnswer();
    world.add("next", true, true);
    world.run();
    assertTrue(world.answer("w").startsWith("-ERR "), world.answer("w"));
    assertEquals("+next", world.answer("next"));
    assertFalse(world.applied.containsKey("w"));
  }

  /** It has a place of its own in the order of its client, among whose commands it stays. */
  @Test
  void aReadThatAFullDiskSentBackDoesNotGoWithAnotherClientsWrite() {
    start();
    world.addOf(1, 1, true);
    world.flush();
    world.deliverRequest();
    world.addOf(1, 2, false);
    world.flush();
    world.commit(1);
    world.deliverAnswer();
    world.addOf(1, 3, true);
    world.addOf(2, 4, false);
    world.refuseAll = Status.DISK_FULL;
    world.deliverRequest();
    world.refuseAll = null;
    world.deliverAnswer();
    world.addOf(2, 5, true);
    world.run();
    assertEquals("+c1.2 1", world.answer("c1.2"));
    judge(world);
  }

  /** CLIENT OUTCOME reports a write as executed once the group has applied its sequence number. */
  @Test
  void anExpiredWriteThatAFullDiskRefusesNeitherUsesItsNumberNorBlocksLaterOnes() {
    start();
    world.add("w", true, true);
    world.flush();
    long session = world.requests.peek().session();
    world.refuseAll = Status.DISK_FULL;
    world.pass(1_001);
    assertTrue(world.answer("w").startsWith("-INDETERMINATE"), world.answer("w"));
    for (int i = 0; i < 5; i++) {
      world.run();
      world.pass(10);
    }

    world.refuseAll = null;
    assertTrue(world.link.idle());
    world.add("next", true, true);
    world.flush();
    assertNotEquals(session, world.requests.peek().session());
    world.settle();

    assertEquals("+next", world.answer("next"));
    assertEquals(0, world.applied.getOrDefault("w", 0));
  }

  @Test
  void aFullDiskRefusesWritesAndNotTheReadsBehindThem() {
    start();
    world.refuseAll = Status.DISK_FULL;
    world.add("w", true, true);
    world.add("r", false, true);
    world.flush();
    world.deliverRequest();
    world.refuseAll = null;
    world.run();
    assertEquals(
        "-MISCONF Errors writing to the log of group 3: No space left on device; not executed",
        world.answer("w"));
    assertEquals("+r", world.answer("r"));
    world.add("next", true, true);
    world.run();
    assertEquals("+next", world.answer("next"));
    assertFalse(world.applied.containsKey("w"));
  }

  @Test
  void readsThatAreAnsweredInPartAreAskedForAgainFromThere() {
    start();
    world.inPart = true;
    for (int i = 0; i < 100; i++) {
      world.add("r" + i, false, false);
    }
    world.flush();
    world.run();
    for (int i = 0; i < 100; i++) {
      assertEquals("+r" + i, world.answer("r" + i));
    }
    assertTrue(world.link.idle());
    assertEquals(0, world.link.waitingBytes());
  }

  @Test
  void gathersLargerBatchesWhileMuchIsUnderWay() {
    start();
    for (int i = 0; i < 200; i++) {
      world.add("w" + i, true, true);
      world.flush();
    }
    assertEquals(SETTINGS.inFlight(), world.sent);
    world.run();
    assertTrue(world.sent <= SETTINGS.inFlight() + 3, "batches: " + world.sent);
    assertEquals("+w199", world.answer("w199"));
  }

  @Test
  void takesNoMoreThanItsBound() {
    GroupWorld small =
        new GroupWorld(
            1,
            new ClientSettings(
                1_000_000_000L,
                100_000_000L,
                10_000_000L,
                100_000_000L,
                1,
                1 << 20,
                4,
                1000,
                SETTINGS.large()));
    int taken = 0;
    while (taken < 1000 && small.add("command" + taken, true, true)) {
      taken++;
    }
    assertTrue(taken > 10 && taken < 200, "taken " + taken);
    assertTrue(small.link.waitingBytes() <= 1000);
  }

  @Test
  void readsThatAreNotSentYetGoInTheBatchOfTheWriteBehindThem() {
    start();
    world.addOf(1, 1, false);
    world.addOf(2, 1, false);
    world.addOf(2, 2, false);
    world.addOf(2, 3, true);
    world.flush();
    assertEquals(List.of(1, 3), world.requests.stream().map(GroupWorld.Request::count).toList());
    world.deliverRequest();
    world.deliverRequest();
    world.moveLeader(2, 1, true); // the write lives on, the replies are lost
    world.run();
    assertEquals("+c2.1 -1", world.answer("c2.1"));
    assertEquals("+c2.2 -1", world.answer("c2.2"));
    assertEquals("+c2.3 3", world.answer("c2.3"));
  }

  @Test
  void aWriteWaitsForTheReadsOfItsClientThatAreUnderWay() {
    start();
    world.addOf(1, 1, false);
    world.flush();
    world.addOf(1, 2, true);
    world.flush();
    assertEquals(1, world.sent);
    world.deliverRequest();
    world.cut(1); // the reply is lost
    world.moveLeader(2, 0, true);
    world.run();
    assertEquals("+c1.1 -1", world.answer("c1.1"));
    assertEquals("+c1.2 2", world.answer("c1.2"));
  }

  @Test
  void whatOtherClientsReadDoesNotDelayAWrite() {
    start();
    world.addOf(1, 1, false);
    world.flush();
    world.addOf(2, 1, true);
    world.flush();
    assertEquals(2, world.sent);
  }

  /**
   * Whatever is lost, moved or repeated: one answer each; OK means done once, not executed means
   * never, INDETERMINATE at most once. And no read shows what its client wrote behind it.
   */
  @Property(tries = 1500)
  void answersEachCommandOnceAndTruly(@ForAll long seed) {
    GroupWorld chaos =
        new GroupWorld(
            seed,
            new ClientSettings(
                100_000_000L,
                30_000_000L,
                1_000_000L,
                8_000_000L,
                500_000_000L,
                200,
                4,
                1 << 20,
                SETTINGS.large()));
    chaos.inPart = seed % 2 == 0;
    int number = 0;
    for (int step = 0; step < 250; step++) {
      switch (chaos.random.nextInt(21)) {
        case 0, 1, 2, 3 -> {
          chaos.shortReplies = chaos.random.nextInt(4) > 0;
          chaos.addOf(chaos.random.nextInt(3), ++number, chaos.random.nextBoolean());
          if (chaos.random.nextBoolean()) {
            chaos.flush();
          }
        }
        case 4, 5, 6, 7 -> chaos.deliverRequest();
        case 8, 9, 10 -> chaos.deliverAnswer();
        case 11, 12 -> chaos.commit(1 + chaos.random.nextInt(3));
        case 13 ->
            chaos.moveLeader(
                1 + chaos.random.nextInt(3), chaos.random.nextInt(4), chaos.random.nextBoolean());
        case 14 -> chaos.cut(1 + chaos.random.nextInt(3));
        case 15 -> chaos.mend(1 + chaos.random.nextInt(3));
        case 16 -> chaos.repeatAnswer();
        case 17 ->
            chaos.refuseAll =
                List.of(Status.BUSY, Status.NOT_LEADER, Status.STALE_MAP, Status.DISK_FULL)
                    .get(chaos.random.nextInt(4));
        case 18 -> chaos.refuseAll = null;
        case 19 -> {
          if (seed % 3 == 0) {
            chaos.forgetSessions();
          }
        }
        default -> chaos.pass(1 + chaos.random.nextInt(12));
      }
    }
    chaos.settle();
    assertTrue(chaos.link.idle(), "something waits for ever");
    judge(chaos);
    assertEquals(0, chaos.link.waitingBytes());
  }

  private static void judge(GroupWorld chaos) {
    chaos.answers.forEach((name, got) -> {
      assertEquals(1, got.size(), name + " was answered " + got);
      int times = chaos.applied.getOrDefault(name, 0);
      String answer = got.getFirst();
      assertTrue(times <= 1, name + " was done " + times + " times");
      if (answer.startsWith("-CLUSTERDOWN")
          || answer.startsWith("-BUSY")
          || answer.startsWith("-MISCONF")) {
        assertEquals(0, times, name + " was done although it was answered " + answer);
      } else if (!answer.startsWith("-INDETERMINATE")) {
        assertTrue(answer.startsWith("+" + name + " "), answer);
        int own = Integer.parseInt(name.substring(3));
        int seen = Integer.parseInt(answer.substring(name.length() + 2));
        assertTrue(times == 1 ? seen == own : seen < own, answer);
      }
    });
  }

  @Test
  void aReadThatMetALockIsSentAgainUnderTheEpochByWhichItWasRouted() {
    world.link.onLeaderInfo(1, 1, world.now);
    world.link.mapChanged(new int[] {1, 2, 3}, 1);
    world.add("r", false, false);
    world.flush();
    world.link.mapChanged(new int[] {1, 2, 3}, 2);
    byte[] reply = {1, new Signal.NeedsOrder().reply()[0]};
    long request = world.requests.poll().requestId();
    world.link.onReply(
        1, new GroupReply(request, Status.OK, 1, 1, 0, 1, reply, 0, 2, 0), world.now);
    world.flush();
    assertEquals(1, world.requests.poll().seq());
    assertEquals(1, world.sentEpoch);
  }
}
