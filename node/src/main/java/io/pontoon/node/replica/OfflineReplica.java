package io.pontoon.node.replica;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.node.command.CallRecorder;
import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyExport;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.node.wal.WalEntry;
import io.pontoon.node.wal.WalGroup;
import io.pontoon.node.wal.WalReplay;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A data group's state, built from an archive or from the files of one stopped replica. Every entry
 * of that replica's log is applied, as if it had been elected: one that is not known to be
 * committed may have been acknowledged all the same (Raft thesis 3.6.2). Owned by one thread.
 */
public final class OfflineReplica implements AutoCloseable {
  /** A compaction pass must promise at least so many bytes, and an eighth of the used ones. */
  private static final long COMPACTED_MIN = 1 << 20;

  private static final long BUFFER_BYTES_MAX = 256 << 10;

  /** The last piece of a slot has arrived from another group. */
  public record Arrival(int slot, int from, long move) {}

  private final KeyspaceStateMachine machine;
  private final List<GroupConfig> configs = new ArrayList<>();
  private final LogPayload.Reader reader = new LogPayload.Reader();
  private long index;
  private long unixAhead;

  /** The reclaimable bytes that the last compaction has failed to free. */
  private long stuckBytes;

  /** {@code machine} is closed with this. */
  public OfflineReplica(KeyspaceStateMachine machine) {
    this.machine = machine;
  }

  /**
   * Reads the newest snapshot and the log behind it into the empty state.
   *
   * @throws IOException when a file is damaged or missing; the message names it
   */
  public void load(GroupInfo info, WalGroup log, WalReplay replay, SnapshotStore snapshots)
      throws IOException {
    ReplicaRecovery recovery =
        new ReplicaRecovery(
            info,
            ReplicaFactory.founders(info, 1),
            machine,
            log,
            snapshots,
            snapshots.list(info.id()),
            0);
    recovery.loadSnapshot();
    replay.run(group -> group == info.id(), (group, entry) -> apply(entry, recovery));
    configs.add(recovery.entriesAfter().config());
    if (recovery.logFollows()) {
      for (WalEntry entry : log.entries()) {
        apply(entry, recovery);
        if (entry.kind() == Entry.Kind.CONFIG.ordinal()) {
          configs.add(GroupConfig.decode(entry.payload()));
        }
      }
    }
    index = recovery.appliedIndex();
  }

  /** Reads a snapshot into the empty state; Unix time was so many ms ahead of its time. */
  public void load(SnapshotReader snapshot, long ahead) throws IOException {
    machine.reset();
    for (byte[] block = snapshot.nextBlock(); block != null; block = snapshot.nextBlock()) {
      machine.load(block);
    }
    machine.loaded();
    index = snapshot.id().index();
    unixAhead = ahead;
  }

  /** Applies the next entry; the payload of one of Raft's own is empty. */
  public void apply(byte[] payload) {
    index++;
    if (payload.length > 0) {
      machine.apply(index, payload, null);
      reader.reset(payload);
      unixAhead = reader.unixAhead();
    }
  }

  /** The keys, for readers. Only entries may change them, except under an undo journal. */
  public Keyspace keyspace() {
    return machine.keyspace();
  }

  /** Reports the calls, changes and arriving slots of all later entries. */
  public void observe(CallRecorder recorder, Consumer<Arrival> arrivals) {
    machine.recordWith(recorder);
    machine.onSlotChange(change -> {
      if (change instanceof SlotChange.Piece piece && piece.last()) {
        arrivals.accept(new Arrival(piece.slot(), piece.from(), piece.move()));
      }
    });
  }

  /** Executes a prepared part under the caller's undo journal, until {@link #endRehearsal}. */
  public void rehearse(Transactions.Part part) {
    machine.rehearse(part);
  }

  /** Restores the keyspace's clock, and undoes all changes under an open journal. */
  public void endRehearsal() {
    keyspace().clock(machine.stamp());
    if (keyspace().journals().isUndoable()) {
      keyspace().journals().undo();
    }
  }

  /** Whether the group waits for the switch to these prefix rules. */
  public boolean isFrozenFor(ClusterRules rules) {
    return machine.slots().rules().isFrozenFor(rules.revision());
  }

  /** The memory that the state takes outside the heap, including unused parts. */
  public long residentBytes() {
    return machine.usedBytes() - machine.savedBytes() + machine.slackBytes();
  }

  /** The memory that the keys would take without tiering. */
  public long dataBytes() {
    return keyspace().memory().usedBytes();
  }

  /** Does one short step of moving idle values to files, and of collecting the files' garbage. */
  public void sweep() {
    if (machine.tiering() != null) {
      machine.tiering().sweep(machine.stamp());
    }
  }

  /** Frees unused memory, as a node's lane does. If {@code isUrgent}, it frees all that it can. */
  public void tidy(boolean isUrgent) {
    machine.tidy();
    if (machine.bufferBytes() > BUFFER_BYTES_MAX) {
      machine.shrinkBuffers();
    }
    stuckBytes = Math.min(stuckBytes, machine.reclaimableBytes());
    long gain = machine.reclaimableBytes() - stuckBytes;
    if (gain > (isUrgent ? 0 : Math.max(COMPACTED_MIN, machine.usedBytes() / 8))) {
      machine.compactors().forEach(Compactor::run);
      stuckBytes = machine.reclaimableBytes();
    }
  }

  /** The index of the last applied entry. */
  public long index() {
    return index;
  }

  /** The result of the structural check. */
  public List<Finding> check() {
    return KeyspaceCheck.run(machine.keyspace());
  }

  public long keys() {
    return machine.keys();
  }

  /** The digest that replicas compare. */
  public Digest digest() {
    StateMachine.DigestSource source = machine.digest();
    while (!source.complete()) {
      source.go(Integer.MAX_VALUE);
    }
    return source.digest();
  }

  private void apply(WalEntry entry, ReplicaRecovery recovery) throws IOException {
    recovery.take(entry);
    if (entry.kind() == Entry.Kind.COMMANDS.ordinal()) {
      reader.reset(entry.payload());
      unixAhead = reader.unixAhead();
    }
  }

  /** The last configuration that is known to be committed, and those behind it in the log. */
  public List<GroupConfig> configs() {
    return configs;
  }

  /** Of the last entry, ms since 1970; 0 when nothing was ever written. */
  public long time() {
    return machine.stamp() + unixAhead;
  }

  /** Stays readable after {@link #close}. */
  public SlotOwnership ownership() {
    return machine.slots().table();
  }

  /** Stays readable after {@link #close}. */
  public Transactions transactions() {
    return machine.transactions();
  }

  /**
   * The slots of which this group has all keys, frozen ones too. A founding group takes every slot
   * that never moved for its own; only keys tell that it is.
   */
  public BitSet slots() {
    BitSet slots = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slots.set(slot, hasKeysOf(slot));
    }
    return slots;
  }

  /** Whether a slot is one of {@link #slots}. */
  public boolean hasKeysOf(int slot) {
    SlotOwnership ownership = ownership();
    boolean used = ownership.since(slot) > 0 || machine.keyspace().walk().slotEntries(slot) > 0;
    return ownership.holds(slot) ? used : ownership.outgoing().containsKey(slot);
  }

  /** How far Unix time was ahead of the log's time at the last entry, in ms. */
  public long unixAhead() {
    return unixAhead;
  }

  /**
   * Commits those of its granted parts that are named; the others leave no change. Commands that
   * wait for them are not executed, because the cluster may have refused those later.
   */
  public void commit(Predicate<Transactions.Id> committed) {
    machine.dropWaitingCommands();
    LogPayload.Builder entry = new LogPayload.Builder();
    for (Transactions.Part part : transactions().parts()) {
      if (part.isGranted() && committed.test(part.id())) {
        entry.addTransaction(TransactionEnd.encode(part.id(), TransactionEnd.COMMIT));
      } else if (transactions().isOpen(part.id())) {
        entry.addTransaction(TransactionEnd.encode(part.id(), TransactionEnd.ABORT));
      }
    }
    if (!entry.isEmpty()) {
      machine.apply(++index, entry.take(false, machine.stamp(), 0), null);
    }
  }

  /** The groups' part of the cluster's settings, as of the last applied entry. */
  public ClusterSettings settings() {
    return machine.settings().newest();
  }

  /** The prefix rules that it has switched to. */
  public ClusterRules rules() {
    return new ClusterRules(
        machine.slots().rules().revision(), machine.keyspace().rules(), RuleChange.NONE);
  }

  /**
   * Switches to these rules if it is frozen for their change, which is known to be committed: other
   * groups may have removed the keys that wait here.
   */
  public void commit(ClusterRules rules) {
    if (isFrozenFor(rules)) {
      BitSet all = new BitSet();
      all.set(0, Slots.COUNT);
      LogPayload.Builder entry = new LogPayload.Builder();
      entry.addRules(
          new RuleStep.Settle(
              rules.revision(), rules.current(), rules.revision(), 0, all.toByteArray()));
      machine.apply(++index, entry.take(false, machine.stamp(), 0), null);
    }
  }

  /** Writes the keys of these slots; returns how many. */
  public long export(BitSet slots, RdbWriter to) {
    return export(slots, to, 0);
  }

  /** The same, with all their times later by so many ms. */
  public long export(BitSet slots, RdbWriter to, long shiftMillis) {
    KeyExport keys = new KeyExport(to, machine.stamp(), unixAhead + shiftMillis);
    slots.stream().forEach(slot -> keys.writeSlot(machine.keyspace(), slot));
    return keys.count();
  }

  @Override
  public void close() {
    machine.close();
  }
}
