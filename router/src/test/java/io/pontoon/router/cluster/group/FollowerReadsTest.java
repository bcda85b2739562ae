package io.pontoon.router.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReadTerms.Mode;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.router.cluster.ReadWorld;
import io.pontoon.router.cluster.ReadWorld.Request;
import io.pontoon.router.cluster.reply.MovedCommand;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FollowerReadsTest {
  private final ReadWorld world = new ReadWorld(ReadSettings.STANDARD);

  @Test
  void readsOnLikeTermsTravelTogether() {
    world.add(Mode.INDEX, "a");
    world.add(Mode.INDEX, "b");
    world.add(Mode.LOCAL, "c");
    List<Request> sent = world.flush();
    assertEquals(2, sent.size());
    assertEquals(List.of(2, 1), sent.stream().map(Request::count).toList());
  }

  /** Each confirmation costs messages between the replicas. */
  @Test
  void whileOneBatchIsConfirmedTheNextGathers() {
    world.add(Mode.INDEX, "a");
    Request first = world.only();
    world.add(Mode.INDEX, "b");
    assertEquals(List.of(), world.flush());
    world.add(Mode.INDEX, "c");
    world.answer(first, "+a");
    assertEquals(2, world.only().count());
    world.add(Mode.INDEX, "d");
    assertEquals(List.of(), world.flush());
    assertEquals(1, world.pass(1).size(), "but not for long");
  }

  @Test
  void aNewReadDoesNotInheritTheDeadlineOfOneThatIsSentAgain() {
    world.add(Mode.INDEX, "old");
    world.answer(world.only(), new String[] {null});
    world.pass(990);
    world.resend(world.sentOn.getFirst());
    world.add(Mode.INDEX, "new");
    Request last = world.pass(2).getLast();
    world.pass(20);
    assertEquals(1, world.heard.size(), world.heard::toString);
    world.answer(last, "+new");
    assertEquals("+new", world.heard.getLast());
  }

  @Test
  void aLockedReadAtAllGetsTheReplyOfTheLogOnlyAfterAllVotersHaveConfirmed() {
    world.add(Mode.ALL, "key");
    Request first = world.only();
    world.now += 60_000_000;
    world.answer(first, Status.OK, 0, 100, 0, new Signal.NeedsOrder().reply());
    world.throughLog.getFirst().sink().onReply(new byte[] {':', '1', '\r', '\n'}, 0, 4);
    world.pass(10);
    assertEquals(List.of(), world.heard);

    MovedCommand again = world.sentOn.getFirst();
    assertEquals(Mode.ALL, again.mode());
    world.resend(again);
    world.answer(world.only(), Status.OK, 0, 101, 0, new Signal.NeedsOrder().reply());
    assertEquals(List.of(":1"), world.heard);
  }

  @Test
  void whoeverIsNearestIsAsked() {
    for (int i = 0; i < 10; i++) {
      ReadWorld near = new ReadWorld(new ReadSettings(0, "b", 5));
      near.add(Mode.LOCAL, "a");
      assertEquals(2, near.only().node());
      ReadWorld door = new ReadWorld(new ReadSettings(3, "b", 5));
      door.add(Mode.LOCAL, "a");
      assertEquals(3, door.only().node());
    }
  }

  @Test
  void ofThoseAsNearTheOneWithTheLeastToDo() {
    for (int node = 1; node <= 3; node++) {
      for (int i = 0; i < 3; i++) {
        world.add(Mode.LOCAL, "x");
        Request request = world.only();
        int load = request.node() == 2 ? 3 : 70;
        world.answer(request, Status.OK, 0, 100, load, "+x\r\n".getBytes());
      }
    }
    for (int i = 0; i < 5; i++) {
      world.add(Mode.LOCAL, "x");
      Request request = world.only();
      assertEquals(2, request.node());
      world.answer(request, Status.OK, 0, 100, 3, "+x\r\n".getBytes());
    }
  }

  /** A follower's question is a majority with its leader's answer; a leader's round asks two. */
  @Test
  void ofThreeAFollowerIsAskedToConfirmUnlessItHasMoreToDo() {
    world.leader = 2;
    Set<Integer> asked = new HashSet<>();
    for (int i = 0; i < 4; i++) {
      world.add(Mode.INDEX, "x");
      Request request = world.only();
      asked.add(request.node());
      world.answer(request, Status.OK, 0, 100, i < 2 ? 0 : 9, "+x\r\n".getBytes());
    }
    assertEquals(Set.of(1, 3), asked);
    world.add(Mode.INDEX, "x");
    assertEquals(2, world.only().node());
  }

  @Test
  void whoSaysThatItIsBehindIsPassedOver() {
    world.add(Mode.LOCAL, 50, ReadTerms.NO_BOUND, "a");
    Request first = world.only();
    assertEquals(50, first.terms().atLeast());
    world.refuse(first, Status.BEHIND, 0);
    Request second = world.only();
    assertNotEquals(first.node(), second.node());
    world.answer(second, "+new");
    assertEquals(List.of("+new"), world.heard);
    world.add(Mode.LOCAL, "b");
    assertNotEquals(first.node(), world.only().node(), "it is left alone for a while");
  }

  @Test
  void whenAllAreBehindTheyAreAskedAgainUntilTheDeadline() {
    world.add(Mode.LOCAL, 50, ReadTerms.NO_BOUND, "a");
    Set<Integer> asked = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      Request request = world.only();
      asked.add(request.node());
      world.refuse(request, Status.BEHIND, 0);
    }
    assertEquals(Set.of(1, 2, 3), asked);
    List<Request> again = world.pass(12);
    assertEquals(1, again.size());
    world.refuse(again.getFirst(), Status.BEHIND, 0);
    world.pass(2_000);
    assertEquals(1, world.heard.size());
    assertTrue(
        world.heard.getFirst().startsWith("-CLUSTERDOWN ")
            && world
                .heard
                .getFirst()
                .endsWith("is recent enough within the deadline; not executed"),
        world.heard.getFirst());
  }

  @Test
  void aLateAnswerIsAskedForElsewhereAndTheFirstCounts() {
    world.add(Mode.INDEX, "a");
    Request first = world.only();
    List<Request> hedge = world.pass(20);
    assertEquals(1, hedge.size());
    assertNotEquals(first.node(), hedge.getFirst().node());
    assertEquals(first.terms(), hedge.getFirst().terms());
    world.answer(hedge.getFirst(), "+b");
    world.answer(first, "+a");
    assertEquals(List.of("+b"), world.heard);
    assertEquals(1, world.hedges());
    assertEquals(1, world.hedgesWon());
  }

  /** When all are late, asking more would only make it worse. */
  @Test
  void noMoreAreHedgedThanTheirShare() {
    for (int i = 0; i < 200; i++) {
      world.add(Mode.INDEX, "a" + i);
      Request request = world.only();
      List<Request> hedges = world.pass(30);
      hedges.forEach(hedge -> world.refuse(hedge, Status.BEHIND, 0));
      world.answer(request, "+a");
    }
    assertTrue(world.hedges() <= 12, "hedges: " + world.hedges());
    assertTrue(world.hedges() >= 5, "hedges: " + world.hedges());
  }

  @Test
  void aLateReplicaIsLeftAloneWhileOthersAnswer() {
    world.add(Mode.LOCAL, "slow");
    Request slow = world.only();
    world.pass(20);
    for (int i = 0; i < 6; i++) {
      world.add(Mode.LOCAL, "x" + i);
      Request request = world.only();
      assertNotEquals(slow.node(), request.node());
      world.answer(request, "+x");
    }
  }

  @Test
  void whoGoesDownOrSilentIsReplaced() {
    world.add(Mode.INDEX, "a");
    Request first = world.only();
    world.up[first.node()] = false;
    world.reads.onNodeDown(first.node(), world.now);
    Request second = world.only();
    assertNotEquals(first.node(), second.node());
    List<Request> later = world.pass(600);
    assertTrue(later.stream().anyMatch(request -> request.node() != second.node()), "" + later);
  }

  @Test
  void aLargeReadIsNotSentAgainWhileItsReplicaMayStillBeExecutingIt() {
    ReadWorld unhedged = new ReadWorld(new ReadSettings(0, "", 0));
    String large = "x".repeat(3 << 20);
    unhedged.add(Mode.LOCAL, large);
    Request first = unhedged.only();
    assertEquals(List.of(), unhedged.pass(600));
    unhedged.answer(first, "+a");
    assertEquals(List.of("+a"), unhedged.heard);
  }

  @Test
  void aSilentReplicaIsAvoidedForOneDeadline() {
    ReadWorld near = new ReadWorld(new ReadSettings(0, "b", 0));
    near.add(Mode.LOCAL, "a");
    assertEquals(2, near.only().node());
    near.answer(near.pass(600).getLast(), "+a");

    near.add(Mode.LOCAL, "b");
    Request next = near.only();
    assertNotEquals(2, next.node());
    near.answer(next, "+b");

    near.pass(1_000);
    near.add(Mode.LOCAL, "c");
    assertEquals(2, near.only().node());
  }

  @Test
  void theOnlyReachableReplicaIsAskedAlthoughTheOthersKeepTheirConnections() {
    for (int survivor = 1; survivor <= 3; survivor++) {
      ReadWorld cut = new ReadWorld(new ReadSettings(0, "", 0));
      Arrays.fill(cut.suspected, true);
      cut.suspected[survivor] = false;
      cut.add(Mode.LOCAL, "a");
      Request asked = cut.only();
      if (asked.node() != survivor) {
        asked = cut.pass(300).getFirst();
      }
      assertEquals(survivor, asked.node());
    }
  }

  @Test
  void aLateRefusalEndsTheAvoidanceOfASilentReplica() {
    ReadWorld near = new ReadWorld(new ReadSettings(0, "b", 0));
    near.add(Mode.INDEX, "a");
    Request withoutQuorum = near.only();
    assertEquals(2, withoutQuorum.node());
    near.answer(near.pass(600).getLast(), "+a");
    near.refuse(withoutQuorum, Status.NOT_LEADER, 0);

    near.add(Mode.LOCAL, "b");
    assertEquals(2, near.only().node());
  }

  /** What it says of its age is counted from its own question, not from the one that followed. */
  @Test
  void whoWasGivenUpAndAnswersAfterAllIsAsOldAsItsQuestion() {
    long asked = world.now;
    world.add(Mode.INDEX, "a");
    Request first = world.only();
    assertFalse(world.pass(600).isEmpty());
    world.answer(first, "+a");
    assertEquals(List.of("+a"), world.heard);
    assertTrue(world.replySource.currentAsOf() - asked <= 0);
  }

  @Test
  void aMissingVoterIsNamedAtOnce() {
    world.add(Mode.ALL, "a");
    world.refuse(world.only(), Status.VOTER_MISSING, 3);
    assertEquals(
        List.of(
            "-CLUSTERDOWN ALL cannot be met: node 3 (127.0.0.1:7003) holds a voter of group 1 and"
                + " does not answer; ask for QUORUM, or wait until it is back; not executed"),
        world.heard);
  }

  @Test
  void withoutAMajorityTheDeadlineSaysSo() {
    world.add(Mode.INDEX, "a");
    world.refuse(world.only(), Status.NO_QUORUM, 0);
    world.pass(1_100);
    assertEquals(1, world.heard.size());
    assertTrue(world.heard.getFirst().contains("no majority of group 1"), "" + world.heard);
  }

  @Test
  void whatIsAnsweredInPartIsAskedForAgainFromThere() {
    world.add(Mode.LOCAL, "a");
    world.add(Mode.LOCAL, "b");
    world.add(Mode.LOCAL, "c");
    Request all = world.only();
    world.answer(all, "+a");
    Request rest = world.only();
    assertEquals(2, rest.count());
    world.answer(all, "+a", "+b", "+c"); // said twice, and outdated
    world.answer(rest, "+b", "+c");
    assertEquals(List.of("+a", "+b", "+c"), world.heard);
  }

  @Test
  void whatAReplicaDoesNotHoldGoesOnWhenTheMapTellsWhere() {
    world.add(Mode.LOCAL, "a");
    world.answer(world.only(), (String) null);
    assertTrue(world.sentOn.isEmpty());
    world.epoch = 2;
    world.reads.sendOn(world.now);
    assertEquals(1, world.sentOn.size());
    assertEquals(Mode.INDEX, world.sentOn.getFirst().mode(), "it is proved where it goes");
  }

  @Test
  void howManyHaveAWriteIsTheLeadersToSay() {
    world.leader = 2;
    world.add(Mode.DURABLE, 12, ReadTerms.NO_BOUND, "");
    world.add(Mode.DURABLE, 15, ReadTerms.NO_BOUND, "");
    List<Request> sent = world.flush();
    assertEquals(List.of(2, 2), sent.stream().map(Request::node).toList());
    assertEquals(List.of(12L, 15L), sent.stream().map(each -> each.terms().atLeast()).toList());
  }

  @Test
  void theTightestBoundOfABatchHolds() {
    world.add(Mode.LOCAL, 0, 500, "a");
    world.add(Mode.LOCAL, 0, 20, "b");
    assertEquals(20, world.only().terms().maxLagMillis());
  }
}
