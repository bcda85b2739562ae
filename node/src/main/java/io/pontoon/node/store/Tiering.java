package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.MappedCells;
import io.pontoon.node.store.memory.OverflowCells;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one keyspace within its node's memory budget: reports its usage to the {@link ColdTier},
 * and sweeps when that asks for it. A flush replaces it together with the keyspace's content.
 */
@NullMarked
public final class Tiering {
  /** Indexes read the heads of their types' values in the middle of a change. */
  private static final int MOVABLE_TYPES = ~(TypeIndexes.CODES | (1 << ValueType.LAZY_FREE.code));

  /**
   * A sweep visits at most one entry for so many bytes that it owes. If movable values are rarer
   * than that, finding them costs too much, and they count as fixed.
   */
  private static final int BYTES_OF_VISIT = 2;

  /** The garbage for each entry at which collecting it is worth a walk over all entries. */
  private static final int GARBAGE_OF_VISIT = 16;

  /** The entries that one background step visits at most, in about 0.2 ms. */
  private static final int ENTRIES_OF_STEP = 4096;

  private final Keyspace keyspace;
  private final ColdTier tier;
  private final CellArena arena;
  private final ColdValues values;
  private final OverflowCells overflow;
  private final MappedCells mapped;
  private final ColdSweep sweep;
  private final ColdPrefetch prefetch;
  private final long step;
  private TierUsage reported = TierUsage.NONE;
  private long reportedCellBytes;
  private long reportedMappedBytes;
  private long otherBytes;

  /** Null until a lane runs this keyspace, which it does not while a snapshot is loaded into it. */
  private ColdTier.@Nullable Waiter waiter;

  Tiering(Keyspace keyspace, ColdTier tier) {
    this.keyspace = keyspace;
    this.tier = tier;
    this.arena = keyspace.arena();
    this.values = new ColdValues(tier, keyspace.effort(), MOVABLE_TYPES, this::awaitRoomForCell);
    this.overflow = new OverflowCells(this::createOverflow, tier.fileBytesMin());
    this.sweep = new ColdSweep(keyspace, tier, values);
    this.prefetch = new ColdPrefetch(keyspace, values);
    this.step = tier.reportedStep();
    this.mapped = values.mapped();
    arena.overflowInto(overflow, tier.valueBytesMin(), mapped, tier.longValueBytes());
    arena.overflowAbove(tier.allowance());
  }

  public ColdValues values() {
    return values;
  }

  public ColdPrefetch prefetch() {
    return prefetch;
  }

  /** Lets a lane wait for disk space in the middle of a write. */
  public void runOn(ColdTier.Waiter lane) {
    waiter = lane;
  }

  /** What this keyspace has last reported. */
  public TierUsage usage() {
    return reported;
  }

  /** How much more memory the keyspace would take without files. */
  long savedBytes() {
    return values.savedBytes() + mapped.bytes();
  }

  /** See {@link JournalLog.Overflow}. A journal may take as much memory as one command. */
  ColdFiles.@Nullable File journalFile(long bytes, long residentBytes) {
    if (residentBytes + bytes <= tier.allowance()) {
      return null;
    }
    tier.awaitRoom(arena.usedBytes() - reportedCellBytes + residentBytes + bytes, bytes, waiter);
    return values.createOverflow(bytes);
  }

  private void awaitRoomForCell(long bytes) {
    tier.awaitRoom(arena.usedBytes() - reportedCellBytes + bytes, bytes, waiter);
  }

  private ColdFiles.@Nullable File createOverflow(long bytes) {
    tier.awaitRoom(arena.usedBytes() - reportedCellBytes, bytes, waiter);
    return values.createOverflow(bytes);
  }

  /** See {@link Keyspace#relieve}. */
  void relieve() {
    long added = arena.usedBytes() - reportedCellBytes;
    if (Math.abs(added) < step && overflow.isEmpty() && mapped.bytes() == reportedMappedBytes) {
      return;
    }
    report();
    if (added > 0) {
      tier.awaitRoom(0, 0, waiter);
    }
    long owed = tier.owedBytes(Math.max(0, added));
    if (owed > 0 && values.movableBytes() > 0) {
      sweep.run(owed, owed / BYTES_OF_VISIT, tier.cutoff());
      report();
    }
  }

  /**
   * Does one short step of the background sweep. Like a write, it invalidates handles.
   *
   * @param now the time in ms since 1970, by which values are idle
   */
  public void sweep(long now) {
    keyspace.use().clock(now);
    values.nextCycle();
    int cutoff = tier.isShort() ? tier.cutoff() : ColdSweep.NO_CUTOFF;
    sweep.run(ColdSweep.BATCH_BYTES, ENTRIES_OF_STEP, cutoff);
    report();
  }

  /**
   * Whether {@link #loaded} wants to know of an entry of a snapshot with a value of this length.
   */
  boolean wantsLoaded(int length) {
    return length >= tier.valueBytesMin() && tier.loadsCold();
  }

  /** Makes the given entries of a snapshot cold, which saves a walk to find them. */
  void loaded(Set<Long> entries) {
    for (long entry : entries) {
      if (!CellArena.isOverflow(entry) && values.isMovable(arena.address(entry))) {
        sweep.add(entry);
      }
    }
    sweep.flush();
  }

  /**
   * Called at each tick, which is a safe point.
   *
   * @param other the memory of the keyspace's replica outside the keyspace, such as search indexes
   */
  public void tick(long other) {
    otherBytes = other;
    values.nextCycle();
    mapped.tick();
    report();
  }

  /** Frees what is no longer needed, and then updates the node's sums. Needs a safe point. */
  private void report() {
    if (!overflow.isEmpty()) {
      sweep.adopt(overflow);
    }
    mapped.due().forEach(sweep::adopt);
    values.deleteUnusedFiles();
    long hot = keyspace.memory().usedBytes() - savedBytes() + otherBytes;
    long movable = Math.max(0, values.movableBytes() - BYTES_OF_VISIT * values.entries());
    values.chooseSparseFiles();
    long garbage = values.collectableBytes();
    boolean isWorthwhile =
        garbage >= Math.max(tier.fileBytesMin() / 2, GARBAGE_OF_VISIT * values.entries())
            || (garbage > 0 && tier.isDiskShort());
    replace(
        new TierUsage(
            hot,
            hot - movable - (keyspace.views().heldBytes() - mapped.heldBytes()),
            movable,
            savedBytes(),
            values.stubs(),
            values.coldBytes(),
            isWorthwhile ? garbage : 0));
    reportedCellBytes = arena.usedBytes();
    reportedMappedBytes = mapped.bytes();
    arena.overflowAbove(reportedCellBytes + tier.allowance());
  }

  private void replace(TierUsage usage) {
    if (!usage.equals(reported)) {
      tier.report(reported, usage);
      reported = usage;
    }
  }

  /**
   * Withdraws the keyspace's content from the node's sums.
   *
   * @param deletesFiles false if a snapshot has taken over the arena, and so deletes them
   */
  void close(boolean deletesFiles) {
    replace(TierUsage.NONE);
    if (deletesFiles) {
      values.close();
    }
  }
}
