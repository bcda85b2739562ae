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
 * Reads the keys that a replica's indexes have not seen being written. One pass circles over the
 * slots for all indexes, and each leaves it after a full round. Arriving slots come first.
 */
@NullMarked
final class Backfill {
  private final GroupState group;
  private final KeyScan pass;
  private final KeyScan arrival;
  private final Set<Feed> scanning = new LinkedHashSet<>();
  private final BitSet arrivals = new BitSet(0);

  /** By arriving slot: the state of its transfer at which its copy was first complete. */
  private final Map<Integer, SlotOwnership.Incoming> complete = new TreeMap<>();

  /** The number of slots that the pass has finished, in all rounds. */
  private long position;

  /** No feed is finished before this position. */
  private long nextEnd = Long.MAX_VALUE;

  private long sumOfEnds;
  private boolean isUrgent;
  private @Nullable Feed forced;

  Backfill(GroupIndexes owner) {
    this.group = owner.state();
    this.pass = new KeyScan(owner, feed -> feed.isScanning() && takesKey(feed));
    this.arrival = new KeyScan(owner, this::takesKey);
  }

  void add(Feed feed) {
    scanning.add(feed);
    feed.index().addScanningFeeds(1);
    endAt(feed, position + Slots.COUNT + (pass.slot() < 0 ? 0 : 1));
    nextEnd = Math.min(nextEnd, feed.scanEnd);
  }

  void remove(Feed feed) {
    if (scanning.remove(feed)) {
      endAt(feed, 0);
      feed.index().addScanningFeeds(-1);
    }
    if (scanning.isEmpty()) {
      pass.cancel();
    }
  }

  private void endAt(Feed feed, long end) {
    sumOfEnds += end - feed.scanEnd;
    feed.scanEnd = end;
  }

  /** A paused feed that misses a key needs a full round from here. */
  private boolean takesKey(Feed feed) {
    boolean isPaused = feed.isPaused() && !feed.equals(forced);
    if (isPaused) {
      endAt(feed, position + Slots.COUNT + 1);
    }
    return !isPaused;
  }

  int unscannedSlots(Feed feed) {
    return Math.clamp(feed.scanEnd - position, 0, Slots.COUNT);
  }

  /** The sum over all feeds. */
  long unscannedSlots() {
    return sumOfEnds - scanning.size() * position + arrivals.cardinality();
  }

  /** A hidden slot may lack pages of its values, except right after a complete piece. */
  boolean isReadable(int slot) {
    if (!group.keyspace().hidden().contains(slot)) {
      return true;
    }
    SlotOwnership.Incoming then = complete.get(slot);
    return then != null && then.equals(group.slots().incoming().get(slot));
  }

  /**
   * A piece was applied. A slot is indexed when its copy is first complete, and again at its
   * arrival if it has changed since.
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
      if (!Objects.equals(complete.remove(slot), before) || piece.keys().length > 0) {
        rescan(slot);
      }
      return;
    }
    if (piece.number() == 0) {
      complete.remove(slot);
    }
    if (SlotCopy.completes(piece)
        && after.next() != SlotOwnership.Incoming.BROKEN
        && complete.putIfAbsent(slot, after) == null) {
      rescan(slot);
    }
  }

  private void rescan(int slot) {
    if (arrival.slot() == slot) {
      arrival.cancel();
    }
    arrivals.set(slot, group.keyspace().walk().slotSize(slot) > 0);
  }

  boolean isIndexing(int slot) {
    return arrivals.get(slot);
  }

  /** Whether one of these slots has arrived and is not indexed yet; null stands for all. */
  boolean isIndexingAny(@Nullable BitSet slots) {
    return slots == null ? !arrivals.isEmpty() : arrivals.intersects(slots);
  }

  boolean isIdle() {
    return scanning.isEmpty() && arrivals.isEmpty();
  }

  boolean hasWork() {
    return (!arrivals.isEmpty() && arrival.canContinue(isUrgent))
        || (hasUnpaused() && pass.canContinue(isUrgent));
  }

  private boolean hasUnpaused() {
    for (Feed feed : scanning) {
      if (!feed.isPaused()) {
        return true;
      }
    }
    return false;
  }

  /** Works for a query that waits; {@code despiteMemory} gets keys even if it is paused. */
  void hurry(Slice slice, @Nullable Feed despiteMemory) {
    isUrgent = true;
    forced = despiteMemory;
    work(slice);
    forced = null;
  }

  /** Works for a query that waits only for arriving slots, and not for the pass. */
  void hurryArrivals(Slice slice) {
    isUrgent = true;
    readArrivals(slice);
    isUrgent = firstServedArrival() >= 0;
  }

  private void readArrivals(Slice slice) {
    while (!arrivals.isEmpty()) {
      int slot = arrival.slot() < 0 ? nextArrival() : arrival.slot();
      if (!arrival.scan(slot, slice, isUrgent)) {
        break;
      }
      arrivals.clear(slot);
    }
  }

  void work(Slice slice) {
    readArrivals(slice);
    boolean continues = hasUnpaused() || (forced != null && forced.isScanning());
    while (continues && pass.scan((int) (position % Slots.COUNT), slice, isUrgent)) {
      if (++position >= nextEnd) {
        scanning.stream().filter(feed -> feed.scanEnd <= position).toList().forEach(this::remove);
        nextEnd = scanning.stream().mapToLong(feed -> feed.scanEnd).min().orElse(Long.MAX_VALUE);
        continues = hasUnpaused();
      }
    }
    isUrgent = isUrgent && (!scanning.isEmpty() || firstServedArrival() >= 0);
  }

  /** Queries wait only for the slots that the group already serves. */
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
