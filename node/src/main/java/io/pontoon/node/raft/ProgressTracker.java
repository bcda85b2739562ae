package io.pontoon.node.raft;

import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.raft.quorum.Quorum;
import io.pontoon.node.raft.timing.PeerReachability;
import java.util.ArrayList;
import java.util.List;

/**
 * The followers that a leader replicates to, and what majorities have reached. While the
 * configuration is joint, a majority of the outgoing voters is needed as well (thesis 4.3);
 * learners get the log and never count.
 *
 * <p>A replica that the newest configuration removes still gets the log until that is committed: it
 * may still be needed, and should learn that it was removed.
 */
final class ProgressTracker {
  private final RaftConfig settings;
  private final PeerReachability peerReachability;
  private GroupConfig config = GroupConfig.NONE;
  private Progress[] all = {};
  private long[] reached = {};
  private boolean selfVotes;
  private boolean selfOutgoing;
  private boolean anyRemoved;
  private long now;

  ProgressTracker(RaftConfig settings, PeerReachability peerReachability) {
    this.settings = settings;
    this.peerReachability = peerReachability;
  }

  /**
   * Another configuration is in force; for new replicas, probing begins at the end of the leader's
   * log.
   */
  void adopt(GroupConfig next, long lastIndex) {
    List<Progress> kept = new ArrayList<>(next.size());
    for (Progress follower : all) {
      if (!next.isMember(follower.replica)) {
        kept.add(follower);
      }
    }
    anyRemoved = !kept.isEmpty();
    for (int i = 0; i < next.size(); i++) {
      int replica = next.member(i);
      if (replica != settings.self()) {
        Progress follower = find(replica);
        if (follower == null) {
          follower = new Progress(replica, settings);
          follower.reset(lastIndex);
        }
        kept.add(follower);
      }
    }
    for (Progress follower : kept) {
      follower.voter = next.isVoter(follower.replica);
      follower.outgoing = next.isOutgoing(follower.replica);
    }
    all = kept.toArray(Progress[]::new);
    reached = new long[Math.max(next.voterCount(), next.outgoingCount())];
    selfVotes = next.isVoter(settings.self());
    selfOutgoing = next.isOutgoing(settings.self());
    config = next;
  }

  /**
   * A term as leader begins: nothing is known of any follower, and only members are replicated to.
   */
  void begin(GroupConfig inForce, long lastIndex) {
    adopt(inForce, lastIndex);
    forgetRemoved();
    for (Progress follower : all) {
      follower.reset(lastIndex);
    }
  }

  boolean anyRemoved() {
    return anyRemoved;
  }

  void forgetRemoved() {
    if (anyRemoved) {
      List<Progress> members = new ArrayList<>(all.length);
      for (Progress follower : all) {
        if (config.isMember(follower.replica)) {
          members.add(follower);
        }
      }
      all = members.toArray(Progress[]::new);
      anyRemoved = false;
    }
  }

  GroupConfig config() {
    return config;
  }

  /** Callers must not change the array, nor keep it across {@link #adopt}. */
  Progress[] all() {
    return all;
  }

  Progress find(int replica) {
    for (Progress follower : all) {
      if (follower.replica == replica) {
        return follower;
      }
    }
    return null;
  }

  private enum What {
    MATCH,
    ROUND,
    ROUND_BY_TRUSTED_CLOCK,
    SUPPORT
  }

  /**
   * The highest index that is durable on a majority; {@code own} is the durable index of the leader
   * itself.
   */
  long matched(long own) {
    return agreed(What.MATCH, own);
  }

  /** The latest round that a majority has acknowledged; {@code own} is the newest round. */
  long roundAnswered(long own) {
    return agreed(What.ROUND, own);
  }

  /**
   * As {@link #roundAnswered}, as if replicas with untrusted clocks had never replied: any later
   * leader then needs the vote of a replica with a trusted clock, which keeps its promise as long
   * as the lease lasts.
   */
  long roundAnsweredByTrustedClocks(long own) {
    return agreed(What.ROUND_BY_TRUSTED_CLOCK, own);
  }

  /** For how much longer the nodes of a majority with trusted clocks support this leader. */
  long supportedNanos(long at) {
    now = at;
    return agreed(What.SUPPORT, Long.MAX_VALUE);
  }

  /**
   * Whether a majority needs no heartbeat and has the log up to {@code index}, and the nodes of all
   * other followers are unreachable. The former then count as having replied.
   */
  boolean mayOmitHeartbeat(long at, long index) {
    int voters = selfVotes ? 1 : 0;
    for (Progress follower : all) {
      if (follower.needsNoHeartbeat(at) && follower.match >= index) {
        follower.active = true;
        voters += follower.voter ? 1 : 0;
      } else if (follower.active || peerReachability.isHeard(follower.replica)) {
        return false;
      }
    }
    return voters >= Quorum.majority(config.voterCount());
  }

  boolean allClocksTrusted() {
    return peerReachability.allClocksTrusted();
  }

  /** Whether this leader and one other voter are a majority by themselves. */
  boolean decidesWith(int replica) {
    Progress follower = find(replica);
    return follower != null
        && follower.voter
        && selfVotes
        && !config.isJoint()
        && Quorum.majority(config.voterCount()) <= 2;
  }

  /** Whether the leader is a voter, and the configuration is not joint. */
  boolean votesInSimpleMajority() {
    return selfVotes && !config.isJoint();
  }

  private long of(Progress follower, What what) {
    return switch (what) {
      case MATCH -> follower.match;
      case ROUND -> follower.roundAnswered;
      case ROUND_BY_TRUSTED_CLOCK ->
          peerReachability.isClockTrusted(follower.replica) ? follower.roundAnswered : 0;
      case SUPPORT ->
          follower.supports && peerReachability.isClockTrusted(follower.replica)
              ? Math.max(0, follower.supportsUntil - now)
              : 0;
    };
  }

  private long agreed(What what, long own) {
    int voters = 0;
    for (Progress follower : all) {
      if (follower.voter) {
        reached[voters++] = of(follower, what);
      }
    }
    if (selfVotes) {
      reached[voters++] = own;
    }
    long agreed = Quorum.reachedByMajority(reached, voters);
    if (!config.isJoint()) {
      return agreed;
    }
    voters = 0;
    for (Progress follower : all) {
      if (follower.outgoing) {
        reached[voters++] = of(follower, what);
      }
    }
    if (selfOutgoing) {
      reached[voters++] = own;
    }
    return Math.min(agreed, Quorum.reachedByMajority(reached, voters));
  }

  /** Whether a majority has replied since the last call (thesis 6.2). */
  boolean heardMajority() {
    int voters = selfVotes ? 1 : 0;
    int outgoing = selfOutgoing ? 1 : 0;
    for (Progress follower : all) {
      boolean heard = follower.endTimeout();
      voters += follower.voter && heard ? 1 : 0;
      outgoing += follower.outgoing && heard ? 1 : 0;
    }
    return voters >= Quorum.majority(config.voterCount())
        && (!config.isJoint() || outgoing >= Quorum.majority(config.outgoingCount()));
  }

  /**
   * Whether every follower that replies or whose node is reachable hibernates, by its reply to this
   * round or a later one, with the whole log; and whether those are a majority. The leader wakes
   * when a missing follower is back.
   */
  boolean rest(long round, long last) {
    int voters = selfVotes ? 1 : 0;
    for (Progress follower : all) {
      if (follower.rests && follower.roundAnswered >= round && follower.match == last) {
        voters += follower.voter ? 1 : 0;
      } else if (follower.roundAnswered >= round || peerReachability.isHeard(follower.replica)) {
        return false;
      }
    }
    return voters >= Quorum.majority(config.voterCount());
  }

  /** Whether the nodes of a majority, including this one, are reachable. */
  boolean majorityHeard() {
    int voters = selfVotes ? 1 : 0;
    for (Progress follower : all) {
      voters += follower.voter && peerReachability.isHeard(follower.replica) ? 1 : 0;
    }
    return voters >= Quorum.majority(config.voterCount());
  }

  /**
   * A voter, or outgoing voter, that does not know all entries up to {@code index} as committed;
   * nobody when all do.
   */
  int lacking(long index) {
    for (Progress follower : all) {
      if ((follower.voter || follower.outgoing) && follower.commitKnown < index) {
        return follower.replica;
      }
    }
    return HardState.NOBODY;
  }

  /** The commit index that every voter knows; {@code own} is the leader's. */
  long knownToAll(long own) {
    long known = own;
    for (Progress follower : all) {
      if (follower.voter || follower.outgoing) {
        known = Math.min(known, follower.commitKnown);
      }
    }
    return known;
  }

  /** A voter whose node is not reachable; nobody when all are. */
  int silentVoter() {
    for (Progress follower : all) {
      if ((follower.voter || follower.outgoing) && !peerReachability.isHeard(follower.replica)) {
        return follower.replica;
      }
    }
    return HardState.NOBODY;
  }

  /**
   * How many voters have the log durably up to {@code index}; {@code own}: the leader's durable
   * index.
   */
  int durable(long index, long own) {
    int voters = selfVotes && own >= index ? 1 : 0;
    for (Progress follower : all) {
      voters += follower.voter && follower.match >= index ? 1 : 0;
    }
    return voters;
  }

  /**
   * The lowest index that a follower has acknowledged, among those that reply; {@link
   * Long#MAX_VALUE} when none does.
   */
  long matchedByAllAnswering() {
    long matched = Long.MAX_VALUE;
    for (Progress follower : all) {
      if (follower.active || follower.wasActive) {
        matched = Math.min(matched, follower.match);
      }
    }
    return matched;
  }

  /** A voter that has the log up to {@code last}; nobody when there is none. */
  int voterAt(long last) {
    for (Progress follower : all) {
      if (follower.voter && follower.match == last) {
        return follower.replica;
      }
    }
    return HardState.NOBODY;
  }

  List<Status.Follower> status() {
    List<Status.Follower> status = new ArrayList<>(all.length);
    for (Progress f : all) {
      status.add(
          new Status.Follower(
              f.replica,
              f.voter || f.outgoing,
              f.active || f.wasActive,
              f.state.name(),
              f.match,
              f.next,
              f.inflight.count()));
    }
    return List.copyOf(status);
  }
}
