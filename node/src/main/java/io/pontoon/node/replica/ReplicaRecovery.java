package io.pontoon.node.replica;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Recovers the state of one group from its node's disk: the newest snapshot, then the log's settled
 * entries, applied one by one, so that a long log need not fit in memory. Runs before the replica
 * exists, on any one thread; {@link ReplicaFactory} then creates the replica.
 */
public final class ReplicaRecovery {
  private static final long COMPACTED_BYTES_MIN = 4 << 20;

  private static final Entry.Kind[] KINDS = Entry.Kind.values();

  private final GroupInfo info;
  private final GroupConfig founding;
  private final StateMachine machine;
  private final WalGroup log;
  private final SnapshotStore store;
  private final List<SnapshotId> snapshots;

  /** The last applied entries, which a follower that is slightly behind may still need. */
  private final ArrayDeque<Entry> tail = new ArrayDeque<>();

  private final long tailBytesMax;
  private long tailBytes;
  private Ready.Snapshot beforeTail;
  private long appliedIndex;
  private long appliedTerm;
  private SnapshotId snapshot;
  private long loggedBytes;

  /**
   * @param founding the configuration when neither snapshot nor log contain one
   * @param snapshots the group's, newest first
   * @param tailBytesMax of applied entries that are kept
   */
  ReplicaRecovery(
      GroupInfo info,
      GroupConfig founding,
      StateMachine machine,
      WalGroup log,
      SnapshotStore store,
      List<SnapshotId> snapshots,
      long tailBytesMax) {
    this.info = info;
    this.founding = founding;
    this.beforeTail = Ready.Snapshot.none(founding);
    this.machine = machine;
    this.log = log;
    this.store = store;
    this.snapshots = snapshots;
    this.tailBytesMax = tailBytesMax;
    this.snapshot = new SnapshotId(info.id(), 0, 0);
  }

  public GroupInfo info() {
    return info;
  }

  public StateMachine machine() {
    return machine;
  }

  /** The group's founding configuration; see {@link ReplicaFactory}. */
  GroupConfig founding() {
    return founding;
  }

  /**
   * Whether the WAL holds anything of this replica. Data of a former replica of the same group,
   * which was removed, must not be recovered into this one's state.
   */
  public boolean hasLog() {
    return log.settledIndex() > 0;
  }

  /** About how many bytes there are to read, so that the work can be divided among threads. */
  public long bytes() throws IOException {
    return log.settledBytes() + (snapshots.isEmpty() ? 0 : store.bytes(snapshots.getFirst()));
  }

  /**
   * Loads the newest intact snapshot: the first step.
   *
   * @throws IOException when the snapshot that the log was truncated behind is missing or damaged;
   *     the message names it
   */
  public void loadSnapshot() throws IOException {
    loadSnapshot(_ -> {});
  }

  /** As {@link #loadSnapshot()}; {@code loaded} is told the size of each block. */
  public void loadSnapshot(LongConsumer loaded) throws IOException {
    try {
      store
          .readNewest(
              snapshots,
              log.markIndex(),
              new SnapshotStore.Receiver() {
                @Override
                public void begin(SnapshotId id, byte[] metadata) {
                  machine.reset();
                  GroupConfig config =
                      metadata.length == 0 ? founding : GroupConfig.decode(metadata);
                  beforeTail = new Ready.Snapshot(id.index(), id.term(), config);
                }

                @Override
                public void block(byte[] block) {
                  machine.load(block);
                  loaded.accept(block.length);
                }
              })
          .ifPresent(this::loaded);
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(
          "snapshot of group " + info.id() + ": " + unreadable.getMessage(), unreadable);
    }
    if (snapshot.index() == 0 && log.markIndex() > 0) {
      throw new IOException(
          "the log of group "
              + info.id()
              + " begins after index "
              + log.markIndex()
              + ", but the snapshot of that index is missing");
    }
  }

  private void loaded(SnapshotId id) {
    machine.loaded();
    snapshot = id;
    appliedIndex = id.index();
    appliedTerm = id.term();
  }

  /**
   * Takes the next settled entry of the log; skips those that the snapshot covers.
   *
   * @throws IOException when snapshot and log do not belong to the same history
   */
  public void take(WalEntry settled) throws IOException {
    if (settled.index() <= appliedIndex) {
      if (settled.index() == snapshot.index() && settled.term() != snapshot.term()) {
        throw new IOException(
            "group "
                + info.id()
                + ": snapshot and log disagree on the committed entry at index "
                + settled.index());
      }
      return;
    }
    assert settled.index() == appliedIndex + 1 : settled.index() + " after " + appliedIndex;
    Entry entry = entry(settled);
    if (entry.kind() == Entry.Kind.COMMANDS) {
      machine.apply(entry.index(), entry.payload(), null);
      if (machine.bufferBytes() > tailBytesMax) {
        machine.shrinkBuffers(); // The lanes, which enforce the node's budget, do not run yet.
      }
      // The log has the history that made the memory sparse.
      long reclaimable = machine.reclaimableBytes();
      long hot = machine.usedBytes() - machine.savedBytes();
      if (reclaimable > COMPACTED_BYTES_MIN && reclaimable > hot / 16) {
        machine.compactors().forEach(Compactor::run);
      }
    }
    appliedIndex = entry.index();
    appliedTerm = entry.term();
    loggedBytes += entry.payload().length;
    tail.addLast(entry);
    tailBytes += entry.cost();
    while (tailBytes > tailBytesMax) {
      Entry dropped = tail.removeFirst();
      tailBytes -= dropped.cost();
      GroupConfig config =
          dropped.kind() == Entry.Kind.CONFIG
              ? GroupConfig.decode(dropped.payload())
              : beforeTail.config();
      beforeTail = new Ready.Snapshot(dropped.index(), dropped.term(), config);
    }
  }

  /** The index up to which {@link #machine} holds the group's state. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The latest timestamp in the snapshot and the log, including entries that are not applied. */
  public long lastStamp() {
    long last = machine.stamp();
    for (WalEntry entry : log.entries()) {
      if (KINDS[entry.kind()] == Entry.Kind.COMMANDS) {
        last = Math.max(last, LogPayload.stamp(entry.payload()));
      }
    }
    return last;
  }

  long appliedTerm() {
    return appliedTerm;
  }

  /** The newest snapshot on disk; of index 0 when there is none. */
  SnapshotId snapshot() {
    return snapshot;
  }

  /** Bytes of log that had to be read after the snapshot. */
  long loggedBytes() {
    return loggedBytes;
  }

  WalGroup log() {
    return log;
  }

  /** The position before the first of {@link #entries}, with the configuration there. */
  Ready.Snapshot entriesAfter() {
    return beforeTail;
  }

  /** The entries that Raft keeps in memory: the last applied ones, and all after them. */
  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>(tail);
    for (WalEntry unsettled : log.entries()) {
      entries.add(entry(unsettled));
    }
    return entries;
  }

  /**
   * Whether the log contains the very entry that the snapshot ends with. It may end before, since a
   * snapshot is taken of what a majority has, or contain another history there (thesis 5.1).
   */
  boolean logFollows() {
    if (snapshot.index() <= log.settledIndex()) {
      return true;
    }
    for (WalEntry entry : log.entries()) {
      if (entry.index() == snapshot.index()) {
        return entry.term() == snapshot.term();
      }
    }
    return false;
  }

  private static Entry entry(WalEntry entry) {
    return new Entry(entry.term(), entry.index(), KINDS[entry.kind()], entry.payload());
  }
}
