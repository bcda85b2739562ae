package io.pontoon.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.raft.timing.Leases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests leases with three Raft cores, of which replica 1 leads. A tick is 10 ms, and a follower's
 * promise not to vote lasts ten ticks.
 */
final class PledgeTest {
  private static final long TICK = 10_000_000;
  private final List<RaftCore> cores = new ArrayList<>();
  private final List<Message> sent = new ArrayList<>();
  private long now = 100 * TICK;
  private long since;

  @BeforeEach
  void elect() {
    for (int id = 1; id <= 3; id++) {
      RaftConfig config =
          new RaftConfig(
              id, 10, 2, 400, 4, 4_000, 8_000, 100, 9 * TICK, 10 * TICK, id == 1, 1_000, 0, id);
      cores.add(new RaftCore(config, RestoredState.fresh(GroupConfig.of(1, 2, 3))));
      core(id).useNodeLeases();
    }
    step(1, new Input.Tick());
    assertTrue(core(1).leads());
    step(2, new Input.Vouched(true));
    step(3, new Input.Vouched(true));
    runSupported(4);
    sent.clear();
  }

  private RaftCore core(int id) {
    return cores.get(id - 1);
  }

  /** Steps a core, then delivers all messages and completes all writes. */
  private void step(int id, Input input) {
    core(id).step(now, input);
    ArrayDeque<Integer> due = new ArrayDeque<>(List.of(id));
    while (!due.isEmpty()) {
      RaftCore core = core(due.remove());
      while (core.hasReady()) {
        Ready ready = core.takeReady();
        List<Message> messages = new ArrayList<>(ready.send());
        if (ready.persist().number() != 0) {
          messages.addAll(ready.persist().thenSend());
          core.step(now, new Input.Persisted(ready.persist().number()));
        }
        for (Message message : messages) {
          sent.add(message);
          core(message.to()).step(now, new Input.Received(message));
          due.add(message.to());
        }
      }
    }
  }

  private void support() {
    for (int id = 2; id <= 3; id++) {
      step(1, new Input.Supported(id, since, now + 9 * TICK, true, false));
    }
  }

  private void runSupported(int ticks) {
    for (int i = 0; i < ticks; i++) {
      now += TICK;
      support();
      for (int id = 1; id <= 3; id++) {
        step(id, new Input.Tick());
      }
    }
  }

  /** Whether replica 2 would vote for replica 3. */
  private boolean grantsPreVote() {
    core(2).step(now, new Input.Received(new Message.PreVote(3, 2, 9, 99, 8)));
    return core(2).takeReady().send().stream()
        .anyMatch(each -> each instanceof Message.PreVoteReply reply && reply.granted());
  }

  @Test
  void supportReplacesHeartbeatsAndAWriteCostsNoReplyForItsCommit() {
    runSupported(50);
    assertEquals(List.of(), sent);
    assertTrue(core(1).isLeased(now));
    step(1, new Input.Propose(1, new byte[1]));
    runSupported(50);
    assertEquals(4, sent.stream().filter(each -> !(each instanceof Message.Commit)).count());
    assertEquals(6, sent.size());
    assertEquals(core(1).lastIndex(), core(3).status().commit());
  }

  @Test
  void aFollowerVotesOnlyAPromiseAfterItsNodesLastSupport() {
    runSupported(50);
    assertEquals(0, core(2).doubtedLeader());
    assertFalse(grantsPreVote());
    step(2, new Input.Vouched(false));
    assertEquals(1, core(2).doubtedLeader());
    assertFalse(grantsPreVote(), "the support has not been withdrawn");
    step(2, new Input.Withdrawn(now));
    now += 9 * TICK;
    assertFalse(grantsPreVote(), "the last support still holds");
    assertFalse(core(1).isLeased(now));
    now += TICK;
    assertTrue(grantsPreVote());
  }

  @Test
  void aLostLeaderIsWaitedForOnlyAsLongAsItsLeasesLast() {
    runSupported(50);
    step(1, new Input.Propose(1, new byte[1]));
    step(2, new Input.LeaderLost(now - 6 * TICK));
    now += Leases.ofRound(10 * TICK) - 1;
    assertFalse(grantsPreVote(), "the lease of the last round still holds");
    now += 1;
    assertTrue(grantsPreVote());

    step(1, new Input.Propose(2, new byte[1]));
    step(2, new Input.LeaderLost(now));
    now += Leases.ofSupport(10 * TICK) - 1;
    assertFalse(grantsPreVote(), "the lease of the last support still holds");
    now += 1;
    assertTrue(grantsPreVote());
  }

  @Test
  void supportThatBeganAfterTheLastRoundGivesNoLeaseUntilTheNextOne() {
    runSupported(50);
    since = now;
    support();
    assertFalse(core(1).isLeased(now));
    runSupported(30);
    assertEquals(4, sent.size(), sent::toString);
    assertTrue(core(1).isLeased(now));
  }

  @Test
  void anUntrustedClockGivesNoLease() {
    runSupported(50);
    step(1, new Input.ClockTrusted(2, false));
    support();
    assertTrue(core(1).isLeased(now));
    step(1, new Input.ClockTrusted(3, false));
    support();
    assertFalse(core(1).isLeased(now));
  }

  @Test
  void aFollowerDoubtsALeaderThatStaysSilentOnALiveNode() {
    runSupported(300);
    assertEquals(0, core(2).doubtedLeader());
    for (int i = 0; i < 121; i++) {
      now += TICK;
      step(2, new Input.Tick());
    }
    assertEquals(1, core(2).doubtedLeader());
  }

  @Test
  void aLeadershipTransferNeedsNoWithdrawal() {
    runSupported(50);
    step(1, new Input.TransferLeadership(3));
    assertTrue(core(3).leads());
    assertEquals(3, core(2).pledgedLeader());
  }
}
