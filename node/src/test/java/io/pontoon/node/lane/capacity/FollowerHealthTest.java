package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.common.protocol.ReplicaStatus.Follower;
import io.pontoon.common.protocol.ReplicaStatus.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerHealthTest {
  private static final long LAST = 100;

  private static Follower voter(int node) {
    return new Follower(node, node, true, true, "REPLICATE", LAST);
  }

  private static Follower silent(int node) {
    return new Follower(node, node, true, false, "PROBE", LAST);
  }

  private static Follower behind(int node, boolean votes, boolean answering, long match) {
    return new Follower(node, node, votes, answering, "REPLICATE", match);
  }

  private static ReplicaStatus replica(Role role, Follower... followers) {
    return new ReplicaStatus(
        1,
        1,
        role,
        1,
        1,
        "",
        1,
        LAST,
        LAST,
        LAST,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(followers),
        List.of());
  }

  /** Degraded and critical groups among one replica's. */
  private static String judge(PeerHealth peers, ReplicaStatus replica) {
    FollowerHealth health = new FollowerHealth(peers);
    health.add(replica, index -> 0);
    return health.degraded() + " " + health.critical();
  }

  private static String judge(Follower... followers) {
    return judge(PeerHealth.ALL_WELL, replica(Role.LEADER, followers));
  }

  @Test
  void aGroupIsCriticalWhenOneMoreVoterWouldStopIt() {
    assertEquals("0 0", judge(voter(2), voter(3)));
    assertEquals("1 1", judge(voter(2), silent(3)));
    assertEquals("1 0", judge(voter(2), voter(3), voter(4), silent(5)));
    assertEquals("1 1", judge(voter(2), voter(3), silent(4), silent(5)));
  }

  /** Nobody took a second replica away from it: that is how it was set up. */
  @Test
  void aGroupOfOneReplicaLacksNothing() {
    assertEquals("0 0", judge());
  }

  @Test
  void aLearnerAwayEndangersNothing() {
    assertEquals("0 0", judge(voter(2), voter(3), behind(4, false, false, 0)));
  }

  /** Its leader hears nothing of followers then, and asks for nothing. */
  @Test
  void whileAGroupHibernatesTheNodesHeartbeatTells() {
    PeerHealth peers = PeerHealth.ALL_WELL.heard(3, false);
    assertEquals("1 1", judge(peers, replica(Role.LEADER, voter(2), voter(3))));
  }

  @Test
  void onlyTheLeaderCounts() {
    assertEquals("0 0", judge(PeerHealth.ALL_WELL, replica(Role.FOLLOWER)));
  }

  @Test
  void theLagIsTheAgeOfTheFirstEntryThatIsLacking() {
    FollowerHealth health = new FollowerHealth(PeerHealth.ALL_WELL);
    Follower learner = behind(4, false, true, 1);
    Follower dead = behind(5, true, false, 2);
    health.add(
        replica(
            Role.LEADER,
            voter(2),
            behind(3, true, true, 90),
            learner,
            dead,
            behind(6, true, true, 95)),
        index -> 10 * (LAST - index));
    assertEquals(100, health.lagMillis());
  }
}
