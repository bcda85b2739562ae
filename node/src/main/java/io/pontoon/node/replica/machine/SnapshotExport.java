package io.pontoon.node.replica.machine;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.command.GroupSettings;
import io.pontoon.node.migration.GroupRules;
import io.pontoon.node.snapshot.SnapshotReader;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.SnapshotLoader;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.index.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Writes the keys of a group's snapshot into a dump that Redis reads. Small values are written one
 * by one as they come. The pages of large ones come apart from their keys, so those of some slots
 * at a time are gathered. A tier takes what a single slot has too much.
 */
public final class SnapshotExport {
  /** Bytes of large values that are gathered at a time; more only for one slot. */
  private static final long GATHERED = 64 << 20;

  /** In which slots the entries of large values are that a block of the snapshot holds. */
  private static final class Span {
    private int first = Slots.COUNT;
    private int last = -1;

    private void add(int slot) {
      first = Math.min(first, slot);
      last = Math.max(last, slot);
    }
  }

  private final SnapshotReader snapshot;
  private final BackupPart part;
  private final KeyExport keys;
  private final BitSet slots;
  private final ColdTier tier;
  private final long[] pagedBytes = new long[Slots.COUNT];
  private final List<Span> blocks = new ArrayList<>();
  private PrefixRules rules = PrefixRules.NONE;
  private byte[] databases = {};

  private SnapshotExport(SnapshotReader snapshot, BackupPart part, RdbWriter to, ColdTier tier) {
    this.tier = tier;
    this.snapshot = snapshot;
    this.part = part;
    this.keys = new KeyExport(to, part.stamp(), part.unixAhead());
    this.slots = BitSet.valueOf(part.held());
  }

  /**
   * Writes those keys whose slots the part names and whose time was not up; returns how many.
   *
   * @param tier null if all gathered values stay in memory
   * @throws IllegalArgumentException when the snapshot is not one of a group's keys
   */
  public static long write(SnapshotReader snapshot, BackupPart part, RdbWriter to, ColdTier tier)
      throws IOException {
    return write(snapshot, part, to, tier, GATHERED);
  }

  static long write(
      SnapshotReader snapshot, BackupPart part, RdbWriter to, ColdTier tier, long gathered)
      throws IOException {
    SnapshotExport export = new SnapshotExport(snapshot, part, to, tier);
    export.writeSmall();
    int from = 0;
    while (from < Slots.COUNT) {
      long bytes = export.pagedBytes[from];
      int end = from + 1;
      while (end < Slots.COUNT && bytes + export.pagedBytes[end] <= gathered) {
        bytes += export.pagedBytes[end++];
      }
      if (bytes > 0) {
        export.writeLarge(from, end);
      }
      from = end;
    }
    return export.keys.count();
  }

  /** The groups' part of the cluster's settings in a snapshot; it reads only the header. */
  public static ClusterSettings settings(SnapshotReader snapshot) throws IOException {
    try (Keyspace unused = new Keyspace()) {
      KeyspaceSnapshot.Loader head = new KeyspaceSnapshot.Loader();
      for (byte[] block = snapshot.nextBlock(); block != null; block = snapshot.nextBlock()) {
        if (head.block(block, unused)) {
          return GroupSettings.newestOf(head.part(KeyspaceSnapshot.SETTINGS_PART));
        }
      }
    }
    return ClusterSettings.DEFAULTS;
  }

  private Keyspace scratch() {
    Keyspace keyspace = new Keyspace();
    keyspace.useTier(tier);
    keyspace.rules(rules);
    keyspace.databases().read(databases);
    keyspace.clock(part.stamp());
    return keyspace;
  }

  private void writeSmall() throws IOException {
    try (Keyspace keyspace = scratch()) {
      Small small = new Small(keyspace);
      KeyspaceSnapshot.Loader head = new KeyspaceSnapshot.Loader();
      for (byte[] block = snapshot.nextBlock(); block != null; block = snapshot.nextBlock()) {
        small.begin();
        if (block[0] == KeyspaceSnapshot.KEYS) {
          keyspace.loader().load(block, 1, block.length - 1, small);
        } else if (head.block(block, keyspace)) {
          rules = GroupRules.rulesOf(head.part(KeyspaceSnapshot.RULES_PART));
          keyspace.rules(rules);
          databases = head.part(KeyspaceSnapshot.DATABASES_PART);
          keyspace.databases().read(databases);
        }
      }
      keyspace.loader().loadEnded();
    }
  }

  /** Writes and drops each small value, and notes where the others are. */
  private final class Small implements SnapshotLoader.Selection {
    private final Keyspace keyspace;
    private Span span;

    /** The slot of the last entry if it belongs to a large value; else -1. */
    private int open = -1;

    private Small(Keyspace keyspace) {
      this.keyspace = keyspace;
    }

    /** A block begins, into which the last entry may go on. */
    private void begin() {
      span = new Span();
      blocks.add(span);
      if (open >= 0) {
        span.add(open);
      }
    }

    @Override
    public boolean takes(ValueType type, int slot, boolean paged, int length) {
      boolean large = paged || !type.isKey();
      open = large && slots.get(slot) ? slot : -1;
      if (open >= 0) {
        span.add(slot);
        pagedBytes[slot] += length + 1;
      }
      return !large && slots.get(slot);
    }

    @Override
    public void loaded(ValueType type, byte[] of, int offset, int length) {
      long entry = keyspace.findEntry(type, of, offset, length);
      keys.writeKey(keyspace, entry);
      keyspace.removeEntry(entry);
    }
  }

  /** Writes all large values of the slots from {@code from} to {@code end}, exclusive. */
  private void writeLarge(int from, int end) throws IOException {
    try (Keyspace keyspace = scratch()) {
      SnapshotLoader.Selection selection =
          new SnapshotLoader.Selection() {
            @Override
            public boolean takes(ValueType type, int slot, boolean paged, int length) {
              return (paged || !type.isKey()) && slot >= from && slot < end && slots.get(slot);
            }

            @Override
            public void loaded(ValueType type, byte[] of, int offset, int length) {
              // its pages may still come
            }
          };
      snapshot.again();
      for (Span span : blocks) {
        if (span.last < from || span.first >= end) {
          snapshot.skipBlock();
        } else {
          byte[] block = snapshot.nextBlock();
          keyspace.loader().load(block, 1, block.length - 1, selection);
        }
      }
      keyspace.loader().loadEnded();
      for (int slot = from; slot < end; slot++) {
        keys.writeSlot(keyspace, slot);
      }
    }
  }
}
