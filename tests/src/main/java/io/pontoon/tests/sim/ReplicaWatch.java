package io.pontoon.tests.sim;

import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Tiering;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.Arrays;

/** One replica as it was last seen, from the start of its node on. */
final class ReplicaWatch {
  /** States are compared where this divides the index: replicas stop at the same places then. */
  private static final int STATE_EVERY = 8;

  /** Where this divides the index, a walk over all keys confirms the digest of their changes. */
  private static final int WALK_EVERY = 64 * STATE_EVERY;

  private final SimWorld world;
  private final SimNode node;
  private final Replica replica;
  private final GroupTruth truth;
  private final ReservationWatch reservations;
  private final Coverage.OfReplica coverage;

  /** Entries seen, the first of them at {@code first}, and the history up to each. */
  private Entry[] entries = new Entry[256];

  private long[] histories = new long[256];
  private long first = 1;
  private int count;

  /** History and index before the first entry seen. */
  private long floorHistory;

  private long applied;
  private boolean isCheckDue;
  private Ready.SoftState standing;

  ReplicaWatch(SimWorld world, SimNode node, Replica replica, GroupTruth truth) {
    this.world = world;
    this.node = node;
    this.replica = replica;
    this.truth = truth;
    this.reservations = new ReservationWatch(world, replica);
    this.coverage = world.coverage().new OfReplica(node, replica);
    if (replica.appliedIndex() > 0 && !world.promises().areBroken()) {
      startAt(replica.appliedIndex(), replica.appliedTerm());
    }
  }

  Replica shard() {
    return replica;
  }

  private void startAt(long index, long term) {
    floorHistory = truth.snapshotAt(node, index, term);
    first = index + 1;
    count = 0;
    applied = index;
  }

  /** What has changed since the last time. */
  void look() {
    long last = replica.lastIndex();
    if (replica.appliedIndex() > applied && installed()) {
      startAt(replica.appliedIndex(), replica.appliedTerm());
      coverage.installedSnapshot();
      isCheckDue = true;
    }
    lookAtLog(last);
    lookAtApplied();
    lookAtStanding();
    if (isCheckDue) {
      checkStructure();
    }
    lookAtConfig();
    coverage.look();
  }

  private void lookAtConfig() {
    if (replica.leads()) {
      truth.config(replica.softState().term(), replica.config());
    } else if (truth.hasRemoved(replica.replica()) && replica.config().votes(replica.replica())) {
      world.watch().removedWorked();
    }
  }

  private long seenLast() {
    return first + count - 1;
  }

  /**
   * Whether the log begins behind what has been applied, and not with what stood there before: only
   * a snapshot makes it so.
   */
  private boolean installed() {
    long index = replica.appliedIndex();
    return replica.entry(index) == null
        && (index > seenLast() || entries[(int) (index - first)].term() != replica.appliedTerm());
  }

  private void lookAtLog(long last) {
    long same = Math.min(last, seenLast());
    while (same >= first) {
      Entry now = replica.entry(same);
      if (now == null || now == entries[(int) (same - first)]) {
        break; // the same, or no longer in memory
      }
      same--;
    }
    if (same < applied && same < seenLast() && same < last) {
      throw new SimFailure(
          "log matching",
          "group "
              + replica.group()
              + ": "
              + node
              + " replaces what it has applied, behind "
              + same);
    }
    count = (int) (same - first + 1);
    long history = count == 0 ? floorHistory : histories[count - 1];
    for (long index = same + 1; index <= last; index++) {
      Entry entry = replica.entry(index);
      history = GroupTruth.extend(history, entry);
      truth.stands(node, entry, history);
      world.watch().appended(replica, entry);
      reservations.appended(entry);
      add(entry, history);
    }
  }

  private void add(Entry entry, long history) {
    if (count == entries.length) {
      forget();
    }
    entries[count] = entry;
    histories[count++] = history;
  }

  /** What has long been applied is no longer needed; else there is more room. */
  private void forget() {
    int old = (int) Math.max(0, Math.min(applied - first - 64, count));
    if (old > count / 2) {
      floorHistory = histories[old - 1];
      System.arraycopy(entries, old, entries, 0, count - old);
      System.arraycopy(histories, old, histories, 0, count - old);
      Arrays.fill(entries, count - old, count, null);
      first += old;
      count -= old;
    } else {
      entries = Arrays.copyOf(entries, 2 * count);
      histories = Arrays.copyOf(histories, 2 * count);
    }
  }

  private void lookAtApplied() {
    long now = replica.appliedIndex();
    if (now == applied) {
      return;
    }
    if (now < applied) {
      throw new SimFailure(
          "state-machine safety",
          "group " + replica.group() + ": " + node + " goes back from " + applied + " to " + now);
    }
    long term = replica.raftStatus().term();
    for (long index = applied + 1; index <= now; index++) {
      int at = (int) (index - first);
      truth.applied(node, index, entries[at].term(), histories[at], term);
    }
    applied = now;
    isCheckDue |= world.watch().checksEveryEntry() && replica.leads();
    if (now % STATE_EVERY == 0 || world.watch().comparesEveryEntry()) {
      checkState(now % WALK_EVERY == 0);
    }
  }

  void checkState(boolean walksAllKeys) {
    if (node.hasFailed()) {
      return;
    }
    StateDigest digest = StateDigest.of(replica);
    truth.state(node, applied, digest);
    if (walksAllKeys && !digest.isConfirmedBy(replica)) {
      throw new SimFailure(
          "states differ",
          "group "
              + replica.group()
              + ": a key at "
              + node
              + " has changed unnoticed, up to "
              + applied);
    }
    if (walksAllKeys) {
      checkStructure();
    }
  }

  /**
   * The check waits for the end of the lane's next piece of work, since the lane may be stalled.
   */
  void checkStructureSoon() {
    isCheckDue = true;
  }

  private void checkStructure() {
    isCheckDue = false;
    if (!node.hasFailed() && replica.machine() instanceof KeyspaceStateMachine machine) {
      node.tiering().inspect(() -> checkStructure(machine.keyspace()));
    }
  }

  private void checkStructure(Keyspace keyspace) {
    Structure.check(keyspace, () -> "group " + replica.group() + " at " + node + ", " + applied);
    Tiering tiering = keyspace.tiering();
    if (tiering != null) {
      tiering.values().nextCycle(); // The node must not count on this check's verifications.
      world.coverage().count(RareEvent.STRUCTURE_CHECKED_WITH_STUBS, tiering.values().stubs() > 0);
    }
  }

  private void lookAtStanding() {
    Ready.SoftState now = replica.softState();
    if (now == standing || now == null) {
      return;
    }
    Ready.SoftState before = standing;
    standing = now;
    if (before != null
        && before.role() == now.role()
        && before.term() == now.term()
        && before.leader() == now.leader()) {
      return;
    }
    world.trace().mix(now.term() * 31 + now.role().ordinal());
    world.say(() ->
        node
            + " group "
            + replica.group()
            + ": "
            + now.role()
            + " in term "
            + now.term()
            + ", leader "
            + now.leader()
            + ", "
            + replica.raftStatus());
    if (now.role() == Ready.Role.LEADER) {
      truth.leads(node, now.term(), this);
    }
  }

  /** Whether this log is known not to hold that history at an index. */
  boolean lacks(long index, long history) {
    if (index > seenLast()) {
      return true;
    }
    int at = (int) (index - first);
    return at >= 0 && at < count && histories[at] != history;
  }
}
