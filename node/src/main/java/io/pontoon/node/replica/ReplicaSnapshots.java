package io.pontoon.node.replica;

import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.ReplayCost;
import io.pontoon.node.replica.machine.SnapshotFromLog;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayDeque;
import java.util.BitSet;

/**
 * When a replica takes snapshots. They bound what a restart replays, and let {@link LogRetention}
 * truncate the log on disk.
 *
 * <p>A snapshot that has arrived from the leader is also kept here, until the core accepts or drops
 * it. Owned by the replica's lane.
 */
public final class ReplicaSnapshots {
  private static final long COVERED = Long.MIN_VALUE;

  /** A smaller state is mostly its index, so its size says little about its snapshot's. */
  private static final long SMALL_BYTES = 4 << 20;

  /** Most long scripts end within this time, and a plain snapshot is quicker to load. */
  private static final long FROM_LOG_AFTER_NANOS = 250_000_000;

  /** The pause before a snapshot is made again from files that could not be read. */
  private static final long UNREADABLE_NANOS = 10_000_000_000L;

  private final Replica replica;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final LogRetention retention;
  private final ReplayCost cost;
  private final ArrayDeque<Ready.Transfer> waiting = new ArrayDeque<>();
  private SnapshotId newest;
  private StateMachine.SnapshotSource underWay;

  /** Of which state the last snapshot was begun. */
  private SnapshotId begun;

  private boolean wanted;
  private boolean worthwhile;

  /** Whether the state allowed no snapshot at the last tick. */
  private boolean postponed;

  /** When a postponed snapshot that is required is made from the log instead. */
  private long fromLogAt;

  /**
   * The newest snapshot cannot be read any more: it is not sent to followers, and a new one must
   * replace it.
   */
  private boolean rotten;

  /** The {@link ReplayCost#relative} of the log that the snapshot under way covers. */
  private double coveredCost;

  /** When an entry that no snapshot covers was first noticed, if snapshots are taken by age. */
  private long uncoveredSince = COVERED;

  /**
   * The state of a snapshot that has arrived from the leader, until the core accepts or drops it.
   */
  private StateMachine arrived;

  private long arrivedIndex;

  ReplicaSnapshots(
      Replica replica,
      ReplicaConfig config,
      ReplicaHost host,
      RaftCore raft,
      ReplicaRecovery restored) {
    this.replica = replica;
    this.config = config;
    this.host = host;
    this.newest = restored.snapshot();
    this.retention = new LogRetention(replica, host, raft, newest);
    this.cost = new ReplayCost(config.snapshotAfterBytes(), restored.loggedBytes());
  }

  /** The truncation of this replica's log on disk. */
  public LogRetention retention() {
    return retention;
  }

  /** Position of the newest snapshot on this node's disk. */
  public SnapshotId newest() {
    return newest;
  }

  /** The disk space for a snapshot of the present state, which has more than its data. Cheap. */
  public long expectedBytes() {
    long bytes = replica.machine().storedBytes();
    return replica.machine() instanceof KeyspaceStateMachine machine
        ? bytes + machine.slots().table().writtenBytes() + machine.slots().mailboxes().noticeBytes()
        : bytes;
  }

  public boolean isUnderWay() {
    return underWay != null;
  }

  /** Reads the clock by which the next entry is timed. */
  long applyClock() {
    return cost.needsThreadTime() ? host.threadNanos() : host.monotonicNanos();
  }

  /**
   * An entry of so many bytes was applied since {@link #applyClock} showed {@code began}.
   *
   * @param skippedSteps the steps of scripts that this replica has not run, but a restart would
   */
  void logged(int bytes, long began, long skippedSteps) {
    cost.applied(bytes, applyClock() - began, skippedSteps);
    retention.logged(bytes);
    if (postponed && replica.machine().maySnapshot()) {
      tick(); // by the next tick it may be too late again
    }
  }

  /** Bytes of entries that a restart would apply again, since the newest snapshot was begun. */
  public long loggedBytes() {
    return cost.bytes();
  }

  /**
   * Takes a snapshot as soon as none is under way, because a follower needs one or this group keeps
   * the WAL from being truncated.
   */
  public void want() {
    wanted = true;
  }

  /**
   * Takes a snapshot that covers this index, unless one is under way. One that is not {@code
   * required} waits for its turn.
   */
  void wantCovering(long index, boolean required) {
    if ((underWay == null ? newest : begun).index() < index) {
      wanted |= required;
      worthwhile = true;
    }
  }

  /**
   * A follower needs entries that are no longer on disk. It gets the newest snapshot, or a new one
   * if that is too old.
   */
  void transfer(Ready.Transfer transfer) {
    if (newest.index() >= transfer.index() && newest.index() > 0 && !rotten) {
      host.transfer(replica, transfer);
    } else {
      waiting.add(transfer);
      wanted = true;
    }
  }

  /** Called at every tick. */
  void tick() {
    if (!postponed) {
      fromLogAt = replica.now() + FROM_LOG_AFTER_NANOS;
    }
    postponed = !replica.machine().maySnapshot();
    if (underWay == null && postponed && isDueFromLog()) {
      beginFromLog();
    } else if (underWay == null
        && !postponed
        && areDue()
        && host.mayWriteSnapshot(expectedBytes())
        && (replica.appliedIndex() > newest.index() || rotten)
        && hasTurn()) {
      begin();
    } else if (wanted && !rotten && replica.appliedIndex() == newest.index()) {
      wanted = false;
      startWaiting();
    }
  }

  /** Whether a snapshot should be taken as soon as possible. */
  boolean areDue() {
    return wanted || worthwhile || cost.isLong(state()) || isDueByTime();
  }

  private ReplayCost.State state() {
    StateMachine machine = replica.machine();
    return new ReplayCost.State(machine.storedBytes(), machine.keys(), machine.savedBytes());
  }

  private boolean isDueByTime() {
    return cost.isSlow(state(), host.replicasOfLane())
        || config.snapshotAfterMillis() > 0 && isLogOld();
  }

  /** Snapshots that are due by size take turns on the node, which bounds what they write. */
  private boolean hasTurn() {
    long bytes = replica.machine().storedBytes();
    boolean isFree = isDueByTime() || (bytes < SMALL_BYTES && cost.isLong(state()));
    return (isFree && !wanted) || host.takeSnapshotTurn(state().logBytes(), wanted);
  }

  private boolean isLogOld() {
    if (replica.appliedIndex() <= (underWay == null ? newest : begun).index()) {
      uncoveredSince = COVERED;
      return false;
    }
    if (uncoveredSince == COVERED) {
      uncoveredSince = replica.now();
    }
    return replica.now() - uncoveredSince >= config.snapshotAfterMillis() * 1_000_000;
  }

  private void begin() {
    wanted = false;
    worthwhile = false;
    coveredCost = cost.relative(state());
    cost.reset();
    uncoveredSince = COVERED;
    underWay = replica.machine().snapshot();
    begun = present();
    host.writeSnapshot(replica, begun, underWay);
  }

  /** A script may run for hours, or never end while its group has no majority. */
  private boolean isDueFromLog() {
    long bytes = expectedBytes() + cost.bytes();
    return wanted
        && !rotten
        && replica.now() - fromLogAt >= 0
        && replica.appliedIndex() > newest.index()
        && replica.clusterVersion() >= ClusterVersion.SNAPSHOTS_FROM_LOG
        && host.mayWriteSnapshot(bytes)
        && host.takeSnapshotTurn(bytes, true);
  }

  /** A restart still replays the same entries, so a plain snapshot follows when the script ends. */
  private void beginFromLog() {
    wanted = false;
    worthwhile = true;
    coveredCost = cost.relative(state());
    underWay = new SnapshotFromLog(newest);
    begun = present();
    host.writeSnapshot(replica, begun, underWay);
  }

  /** A snapshot was given up because the earlier one or the log could not be read. */
  public void onUnreadable() {
    fromLogAt = replica.now() + UNREADABLE_NANOS;
    wanted = true;
  }

  private SnapshotId present() {
    return new SnapshotId(replica.group(), replica.appliedIndex(), replica.appliedTerm());
  }

  /**
   * Takes a snapshot for a backup at once, in place of one that is under way. Returns null when the
   * transaction does not hold all keys here, as far as this replica knows: nothing is taken then.
   *
   * @param node this one
   */
  public BackupPart takeForBackup(Transactions.Id backup, int node) {
    replica.catchUp();
    if (!(replica.machine() instanceof KeyspaceStateMachine machine)
        || machine.transactions().part(backup) == null) {
      return null;
    }
    SnapshotId wantedNow = present();
    if (underWay != null && !begun.equals(wantedNow)) {
      cancel();
      host.cancelSnapshot(replica);
    }
    if (underWay == null && !newest.equals(wantedNow)) {
      begin();
    }
    SlotOwnership slots = machine.slots().table();
    BitSet held = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      held.set(slot, slots.holds(slot));
    }
    BitSet frozen = new BitSet();
    slots.outgoing().keySet().forEach(frozen::set);
    return new BackupPart(
        replica.group(),
        node,
        wantedNow.index(),
        wantedNow.term(),
        machine.keys(),
        machine.stamp(),
        replica.unixAhead(),
        held.toByteArray(),
        frozen.toByteArray());
  }

  /**
   * A snapshot begun by {@link ReplicaHost#writeSnapshot} is durable, or, with {@code written}
   * false, was given up.
   */
  public void onWritten(SnapshotId id, boolean written) {
    underWay = null;
    if (written && id.index() >= newest.index()) {
      newest = id;
      rotten = false;
      retention.add(id, coveredCost);
    }
    startWaiting();
  }

  private void startWaiting() {
    for (Ready.Transfer transfer = waiting.poll(); transfer != null; transfer = waiting.poll()) {
      if (newest.index() >= transfer.index()) {
        host.transfer(replica, transfer);
      } else {
        replica.onTransferEnded(transfer.to(), false, 0);
      }
    }
  }

  /** A snapshot of this replica cannot be read any more: takes a new one. */
  public void onDamaged(SnapshotId id) {
    if (id.equals(newest)) {
      rotten = true;
      wanted = true;
    }
  }

  /** A leader's snapshot has arrived, loaded into a state machine of its own. */
  void arrived(long index, StateMachine state) {
    disposeArrived();
    arrived = state;
    arrivedIndex = index;
  }

  void disposeArrived() {
    if (arrived != null) {
      host.dispose(arrived);
      arrived = null;
    }
  }

  /**
   * Returns the state that has arrived, which replaces the current one. A snapshot of the old state
   * that is being written is given up.
   */
  StateMachine install(SnapshotId id) {
    assert arrived != null && arrivedIndex == id.index() : "what has not arrived is installed";
    if (underWay != null) {
      cancel();
      host.cancelSnapshot(replica);
    }
    newest = id;
    rotten = false;
    worthwhile = false;
    cost.reset();
    retention.restart(id);
    StateMachine installed = arrived;
    arrived = null;
    return installed;
  }

  /** The replica stops. */
  void close() {
    cancel();
    if (arrived != null) {
      arrived.close();
    }
  }

  private void cancel() {
    if (underWay != null) {
      underWay.cancel();
      underWay = null;
    }
  }
}
