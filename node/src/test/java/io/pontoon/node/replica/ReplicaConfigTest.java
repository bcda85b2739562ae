package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.raft.config.ConfigChange;
import io.pontoon.node.raft.config.ConfigChange.Change;
import io.pontoon.node.raft.config.ConfigChange.Kind;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of who belongs to a group, as whoever drives it sees it. */
class ReplicaConfigTest {
  private final Host host = new Host();
  private Replica replica;
  private long nanos;

  private static final class Host extends QuietHost {
    final List<Entry> written = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();

    @Override
    public void persist(Replica replica, Ready.Persist persist) {
      super.persist(replica, persist);
      written.addAll(persist.entries());
    }

    @Override
    public void send(Replica replica, Message message) {
      sent.add(message);
    }
  }

  @BeforeEach
  void elect() throws IOException {
    GroupInfo info = new GroupInfo(GroupInfo.META, List.of(new GroupInfo.ReplicaInfo(1, 1)), 1);
    ReplicaConfig config =
        new ReplicaConfig(
            1 << 20, 1 << 20, 2, 1 << 20, 1 << 20, 1 << 20, 0, new SessionLimits(10, 1_000), 0);
    RaftConfig raft =
        new RaftConfig(1, 10, 2, 1 << 20, 8, 8 << 20, 8 << 20, 100, 1_000, 2_000, false, 0, 0, 1);
    replica =
        new ReplicaFactory(SnapshotStore.open(new SimDisk(), 7), config)
            .begin(info, host, raft, new MetaStateMachine(null, map -> {}), () -> 1);
    assertEquals(
        Optional.of(Ready.Reason.NOT_LEADER), replica.proposeConfig(change(Kind.ADD_LEARNER, 2)));
    while (!replica.leads()) {
      replica.time(++nanos, 1_000);
      replica.onTick();
      work();
    }
    work();
  }

  private static ConfigChange.Enter change(Kind kind, int replica) {
    return ConfigChange.enter(new Change(kind, replica));
  }

  private void work() {
    replica.time(++nanos, 1_000);
    replica.doWork();
    replica.onPersisted(host.persisted);
    replica.doWork();
  }

  @Test
  void theFirstEntryTellsWhoFoundedTheGroup() {
    assertEquals(Entry.Kind.CONFIG, host.written.getFirst().kind());
    assertEquals(GroupConfig.of(1), GroupConfig.decode(host.written.getFirst().payload()));
  }

  @Test
  void aChangeIsThroughAfterTwoSteps() {
    assertTrue(replica.raftStatus().settled());
    assertEquals(Optional.empty(), replica.proposeConfig(change(Kind.ADD_LEARNER, 2)));
    assertFalse(replica.raftStatus().settled());
    assertTrue(replica.config().isJoint() && replica.config().isLearner(2), "in force at once");
    assertEquals(
        Optional.of(Ready.Reason.CONFIG_PENDING),
        replica.proposeConfig(change(Kind.ADD_LEARNER, 3)));
    work();
    work();
    assertTrue(replica.raftStatus().settled());
    assertEquals("1 learning 2", replica.config().toString());
    assertEquals(replica.config(), replica.configAt(replica.appliedIndex()));
    assertTrue(host.sent.stream().anyMatch(message -> message.to() == 2), "the learner is served");
  }

  @Test
  void whatCannotFollowIsRefusedAtOnce() {
    assertEquals(
        Optional.of(Ready.Reason.CONFIG_INVALID), replica.proposeConfig(change(Kind.REMOVE, 1)));
    assertEquals(
        Optional.of(Ready.Reason.CONFIG_INVALID), replica.proposeConfig(change(Kind.REMOVE, 5)));
    assertEquals("1", replica.config().toString());
  }

  @Test
  void aLearnerIsNearOnceItHasAnswered() {
    replica.proposeConfig(change(Kind.ADD_LEARNER, 2));
    work();
    work();
    assertFalse(replica.isCaughtUp(2, 100), "nothing has been heard of it");
    long last = replica.raftStatus().last();
    long term = replica.softState().term();
    replica.onMessage(new Message.AppendReply(2, 1, term, true, last - 1, 0, 0));
    assertTrue(replica.isCaughtUp(2, 1) && !replica.isCaughtUp(2, 0));
    assertFalse(replica.isCaughtUp(9, 100));
  }
}
