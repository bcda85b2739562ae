package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotCopy;
import io.pontoon.node.migration.SlotOwnership;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a replica's existing keys, which its indexes did not see being written. All indexes share
 * one cyclic scan over the slots, and each is done after one full cycle. Slots that arrive by
 * migration are scanned first.
 */
@NullMarked
final class Backfill {
  private final GroupState group;
  private final KeyScan cyclicScan;
  private final KeyScan arrivalScan;
  private final Set<Feed> scanning = new LinkedHashSet<>();
  private final BitSet arrivals = new BitSet(0);

  /** For each arriving slot, the state of its transfer when its copy first became complete. */
  private final Map<Integer, SlotOwnership.Incoming> completedAt = new TreeMap<>();

  /** The total number of slots that the scan has finished, over all cycles. */
  private long position;

  /** A lower bound on the {@link #position} at which the next feed will have scanned all slots. */
  private long nextEnd = Long.MAX_VALUE;

  private long sumOfEnds;
  private boolean isUrgent;
  private @Nullable Feed forcedFeed;

  Backfill(GroupIndexes owner) {
    this.group = owner.state();
    this.cyclicScan = new KeyScan(owner, feed -> feed.isScanning() && acceptsKey(feed));
    this.arrivalScan = new KeyScan(owner, this::acceptsKey);
  }

  void add(Feed feed) {
    scanning.add(feed);
    feed.index().addScanningFeeds(1);
    setScanEnd(feed, position + Slots.COUNT + (cyclicScan.slot() < 0 ? 0 : 1));
    nextEnd = Math.min(nextEnd, feed.scanEnd);
  }

  void remove(Feed feed) {
    if (scanning.remove(feed)) {
      setScanEnd(feed, 0);
      feed.index().addScanningFeeds(-1);
    }
    if (scanning.isEmpty()) {
      cyclicScan.cancel();
    }
  }

  private void setScanEnd(Feed feed, long end) {
    sumOfEnds += end - feed.scanEnd;
    feed.scanEnd = end;
  }

  /**
   * Whether a feed accepts the next scanned key. A feed that is paused for lack of memory misses
   * the key, and so must scan all slots again from here.
   */
  private boolean acceptsKey(Feed feed) {
    boolean isPaused = feed.isPaused() && !feed.equals(forcedFeed);
    if (isPaused) {
      setScanEnd(feed, position + Slots.COUNT + 1);
    }
    return !isPaused;
  }

  int unscannedSlots(Feed feed) {
    return Math.clamp(feed.scanEnd - position, 0, Slots.COUNT);
  }

  /** The number of unscanned slots, summed over all feeds. */
  long unscannedSlots() {
    return sumOfEnds - scanning.size() * position + arrivals.cardinality();
  }

  /**
   * Whether a slot's values can be read. A slot that is still migrating here may lack pages of its
   * large values. Such a slot is readable only from the piece that completes its copy until the
   * next piece.
   */
  boolean isReadable(int slot) {
    if (!group.keyspace().hidden().contains(slot)) {
      return true;
    }
    SlotOwnership.Incoming completed = completedAt.get(slot);
    return completed != null && completed.equals(group.slots().incoming().get(slot));
  }

  /**
   * Called after a piece of a migrating slot was applied. The slot is indexed when its copy first
   * becomes complete. If the slot changes after that, it is indexed again when the migration ends.
   *
   * @param before the state of the transfer before the piece
   */
  void onPiece(SlotChange.Piece piece, SlotOwnership.@Nullable Incoming before) {
    int slot = piece.slot();
    SlotOwnership.Incoming after = group.slots().incoming().get(slot);
    if (Objects.equals(before, after)) {
      return;
    }
    if (after == null) {
      if (!Objects.equals(completedAt.remove(slot), before) || piece.keys().length > 0) {
        rescan(slot);
      }
      return;
    }
    if (piece.number() == 0) {
      completedAt.remove(slot);
    }
    if (SlotCopy.completes(piece)
        && after.next() != SlotOwnership.Incoming.BROKEN
        && completedAt.putIfAbsent(slot, after) == null) {
      rescan(slot);
    }
  }

  private void rescan(int slot) {
    if (arrivalScan.slot() == slot) {
      arrivalScan.cancel();
    }
    arrivals.set(slot, group.keyspace().walk().slotSize(slot) > 0);
  }

  boolean isIndexing(int slot) {
    return arrivals.get(slot);
  }

  /**
   * Whether one of these slots has migrated here and is not indexed yet. A null argument means all
   * slots.
   */
  boolean isIndexingAny(@Nullable BitSet slots) {
    return slots == null ? !arrivals.isEmpty() : arrivals.intersects(slots);
  }

  boolean isIdle() {
    return scanning.isEmpty() && arrivals.isEmpty();
  }

  boolean hasWork() {
    return (!arrivals.isEmpty() && arrivalScan.canContinue(isUrgent))
        || (hasUnpaused() && cyclicScan.canContinue(isUrgent));
  }

  private boolean hasUnpaused() {
    for (Feed feed : scanning) {
      if (!feed.isPaused()) {
        return true;
      }
    }
    return false;
  }

  /** Scans for a waiting query. The feed {@code forced} gets keys even if it is paused. */
  void hurry(Slice slice, @Nullable Feed forced) {
    isUrgent = true;
    forcedFeed = forced;
    work(slice);
    forcedFeed = null;
  }

  /** Scans only the arriving slots, for a query that waits for nothing else. */
  void hurryArrivals(Slice slice) {
    isUrgent = true;
    readArrivals(slice);
    isUrgent = firstServedArrival() >= 0;
  }

  private void readArrivals(Slice slice) {
    while (!arrivals.isEmpty()) {
      int slot = arrivalScan.slot() < 0 ? nextArrival() : arrivalScan.slot();
      if (!arrivalScan.scan(slot, slice, isUrgent)) {
        break;
      }
      arrivals.clear(slot);
    }
  }

  void work(Slice slice) {
    readArrivals(slice);
    boolean continues = hasUnpaused() || (forcedFeed != null && forcedFeed.isScanning());
    while (continues && cyclicScan.scan((int) (position % Slots.COUNT), slice, isUrgent)) {
      if (++position >= nextEnd) {
        scanning.stream().filter(feed -> feed.scanEnd <= position).toList().forEach(this::remove);
        nextEnd = scanning.stream().mapToLong(feed -> feed.scanEnd).min().orElse(Long.MAX_VALUE);
        continues = hasUnpaused();
      }
    }
    isUrgent = isUrgent && (!scanning.isEmpty() || firstServedArrival() >= 0);
  }

  /**
   * Chooses the next arriving slot. Slots that the group already serves come first, because queries
   * wait for them.
   */
  private int nextArrival() {
    return Math.max(firstServedArrival(), arrivals.nextSetBit(0));
  }

  private int firstServedArrival() {
    int slot = arrivals.nextSetBit(0);
    while (slot >= 0 && group.keyspace().hidden().contains(slot)) {
      slot = arrivals.nextSetBit(slot + 1);
    }
    return slot;
  }
}
