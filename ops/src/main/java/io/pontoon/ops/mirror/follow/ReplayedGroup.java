package io.pontoon.ops.mirror.follow;

import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.recover.SlotHolder;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The replica of one group, which can show its keys as a restore of the current cut has them. */
@NullMarked
final class ReplayedGroup implements SlotHolder, AutoCloseable {

  private final OfflineReplica replica;
  private final GroupRecorder recorder;

  /** Whether the keyspace holds changes of an open transaction that do not belong to the cut. */
  private boolean showsUncommitted;

  ReplayedGroup(OfflineReplica replica, GroupRecorder recorder) {
    this.replica = replica;
    this.recorder = recorder;
  }

  /** An entry's key, with its database's prefix. */
  static byte[] nameOf(Keyspace keyspace, long entry) {
    byte[] name = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, name, 0);
    return name;
  }

  OfflineReplica replica() {
    return replica;
  }

  Keyspace keyspace() {
    return replica.keyspace();
  }

  @Override
  public SlotOwnership ownership() {
    return replica.ownership();
  }

  @Override
  public boolean hasKeysOf(int slot) {
    return replica.hasKeysOf(slot);
  }

  /** Whether the replayed log has reached the end of the writes to a slot before this move. */
  boolean hasFrozen(int slot, long move) {
    SlotOwnership.Outgoing leaving = ownership().outgoing().get(slot);
    return ownership().since(slot) >= move || (leaving != null && leaving.move() >= move);
  }

  /**
   * Executes the prepared parts of committed transactions, until {@link
   * OfflineReplica#endRehearsal}.
   */
  void enterCut(Set<Transactions.Id> committed) {
    Transactions transactions = replica.transactions();
    recorder.checkSent(committed);
    if (!transactions.parts().isEmpty()) {
      keyspace().journals().begin();
    }
    showsUncommitted = transactions.open() != null;
    for (Transactions.Part part : transactions.parts()) {
      if (part.isGranted() && committed.contains(part.id())) {
        boolean isOpen = transactions.isOpen(part.id());
        showsUncommitted &= !isOpen;
        replica.rehearse(part);
        recorder.rehearsed(part.id(), isOpen);
      }
    }
    keyspace().clock(0); // Followers keep expired fields until the log removes them.
  }

  /** Reverts the changes of an uncommitted long script, which invalidates all entry handles. */
  void hideUncommitted() {
    if (showsUncommitted) {
      showsUncommitted = false;
      keyspace().journals().hideSuspended();
    }
  }

  /** A key's entry at the cut, even if it has expired. It may call {@link #hideUncommitted}. */
  long find(byte[] name) {
    if (showsUncommitted && replica.transactions().locks().isHeld(name, 0, name.length)) {
      hideUncommitted();
    }
    return keyspace().find(name, 0, name.length, Long.MIN_VALUE);
  }

  /** The value of a string key at the cut; empty if there is none. */
  byte[] string(byte[] name) {
    long entry = find(name);
    if (entry == Keyspace.ABSENT) {
      return new byte[0];
    }
    byte[] value = new byte[keyspace().valueLength(entry)];
    keyspace().readValue(entry, 0, value, 0, value.length);
    return value;
  }

  @Override
  public void close() {
    recorder.close();
    replica.close();
  }
}
