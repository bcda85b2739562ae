package io.pontoon.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.raft.config.GroupConfig;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when leader 1 sends entries to each follower. The test acts as the followers. */
final class FollowerBatchingTest {
  private static final long INTERVAL = 5_000_000;
  private static final int ELECTION_TICKS = 10;

  private long now = 1_000 * INTERVAL;
  private RaftCore core;

  private void start(int voters, long interval, long seed) {
    RaftConfig config =
        new RaftConfig(
            1,
            ELECTION_TICKS,
            2,
            1 << 20,
            64,
            8 << 20,
            8 << 20,
            10,
            0,
            0,
            false,
            0,
            interval,
            seed);
    GroupConfig group = GroupConfig.of(IntStream.rangeClosed(1, voters).toArray());
    core = new RaftCore(config, RestoredState.fresh(group));
  }

  private void lead(int voters, long interval) {
    start(voters, interval, 7);
    while (core.status().role() != Ready.Role.PRE_CANDIDATE) {
      step(new Input.Tick());
    }
    IntStream.rangeClosed(2, voters)
        .forEach(id -> receive(new Message.PreVoteReply(id, 1, 1, true)));
    IntStream.rangeClosed(2, voters).forEach(id -> receive(new Message.VoteReply(id, 1, 1, true)));
    IntStream.rangeClosed(2, voters).forEach(this::acknowledge);
    now += INTERVAL;
  }

  /**
   * Returns the followers that are sent entries. The leader's own disk completes writes
   * immediately.
   */
  private List<Integer> step(Input input) {
    core.step(now, input);
    Ready ready = core.takeReady();
    if (ready.persist().number() != 0) {
      core.step(now, new Input.Persisted(ready.persist().number()));
    }
    return ready.send().stream()
        .filter(message -> message instanceof Message.Append sent && !sent.entries().isEmpty())
        .map(Message::to)
        .toList();
  }

  private List<Integer> receive(Message message) {
    return step(new Input.Received(message));
  }

  private void acknowledge(int follower) {
    receive(new Message.AppendReply(follower, 1, 1, true, core.lastIndex(), 0, 0));
  }

  private List<Integer> propose() {
    return step(new Input.Propose(0, new byte[10]));
  }

  private List<Integer> endInterval() {
    now = core.batchDue();
    return step(new Input.BatchDue());
  }

  @Test
  void aBusyLeaderSendsToAMajorityAtOnceAndToTheOthersOncePerInterval() {
    lead(5, INTERVAL);
    assertEquals(List.of(2, 3, 4, 5), propose());
    for (int i = 0; i < 10; i++) {
      assertEquals(List.of(2, 3), propose());
      acknowledge(2);
      acknowledge(3);
      assertEquals(core.lastIndex(), core.status().commit());
    }
    assertTrue(core.hasBatch());
    assertEquals(List.of(4, 5), endInterval());
    assertFalse(core.hasBatch());
  }

  @Test
  void anIdleGroupDelaysNothing() {
    lead(3, INTERVAL);
    for (int i = 0; i < 3; i++, now += INTERVAL) {
      assertEquals(List.of(2, 3), propose());
      assertFalse(core.hasBatch());
    }
  }

  @Test
  void anIntervalOfZeroDelaysNothing() {
    lead(3, 0);
    propose();
    assertEquals(List.of(2, 3), propose());
  }

  @Test
  void aLargeEntryIsNotDelayed() {
    lead(3, INTERVAL);
    propose();
    assertEquals(List.of(2, 3), step(new Input.Propose(0, new byte[300 << 10])));
  }

  @Test
  void aStalledPromptFollowerIsReplacedAfterOneInterval() {
    lead(3, INTERVAL);
    propose();
    acknowledge(3);
    assertEquals(List.of(2), propose());
    assertEquals(List.of(3), endInterval());
    acknowledge(3);
    assertEquals(core.lastIndex(), core.status().commit());
    propose();
    assertEquals(List.of(3), propose());
  }

  @Test
  void onlyAConsistentlyFasterFollowerBecomesPrompt() {
    lead(3, INTERVAL);
    race(FollowerBatching.WINS_TO_SWAP - 1, 3, 2);
    race(1, 2, 3);
    race(FollowerBatching.WINS_TO_SWAP - 1, 3, 2);
    assertTrue(sendsAtOnceOnlyTo(2));
    endInterval();
    acknowledge(2);
    acknowledge(3);
    race(FollowerBatching.WINS_TO_SWAP, 3, 2);
    assertTrue(sendsAtOnceOnlyTo(3));
  }

  private void race(int times, int first, int second) {
    for (int i = 0; i < times; i++) {
      now += INTERVAL;
      assertEquals(List.of(2, 3), propose());
      acknowledge(first);
      acknowledge(second);
    }
  }

  private boolean sendsAtOnceOnlyTo(int follower) {
    now += INTERVAL;
    propose();
    return propose().equals(List.of(follower));
  }

  @Test
  void whoeverWaitsForABatchedFollowerReleasesItsEntries() {
    for (Input waiting :
        List.of(
            new Input.AwaitFollowers(),
            new Input.Read(1, ReadMode.ALL, 0),
            new Input.Read(1, ReadMode.INDEX, 0),
            new Input.Received(new Message.ReadIndex(3, 1, 1, 1, false)),
            new Input.TransferLeadership(3))) {
      lead(3, INTERVAL);
      assertTrue(sendsAtOnceOnlyTo(2));
      assertEquals(List.of(3), step(waiting), waiting.toString());
    }
  }

  @Test
  void batchingResumesASecondAfterTheLastWait() {
    lead(3, INTERVAL);
    step(new Input.AwaitFollowers());
    assertFalse(sendsAtOnceOnlyTo(2));
    now += 1_000_000_000;
    assertTrue(sendsAtOnceOnlyTo(2));
  }

  /**
   * A follower has refused its vote to a candidate with a shorter log. The follower must then
   * campaign itself after the plain election timeout, because any extra delay would lengthen the
   * failover.
   */
  @Test
  void aFollowerThatRejectsAShorterLogCampaignsWithoutFurtherDelay() {
    for (long seed = 1; seed <= 10; seed++) {
      start(3, INTERVAL, seed);
      Entry entry = new Entry(1, 1, Entry.Kind.COMMANDS, new byte[1]);
      receive(new Message.Append(2, 1, 1, 0, 0, List.of(entry), 0, 1));
      receive(new Message.PreVote(3, 1, 2, 0, 0));
      for (int tick = 0; tick < ELECTION_TICKS; tick++) {
        step(new Input.Tick());
      }
      assertEquals(Ready.Role.PRE_CANDIDATE, core.status().role(), "seed " + seed);
    }
  }
}
