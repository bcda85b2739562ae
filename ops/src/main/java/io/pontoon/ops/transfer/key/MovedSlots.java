package io.pontoon.ops.transfer.key;

import io.pontoon.common.ring.Slots;
import io.pontoon.ops.source.ClusterNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Orders the streams of a Redis Cluster's shards. Each stream is ordered, but there is no order
 * between streams, and a key that migrates appears in two. So a slot's writes are replayed only
 * while all of them come from its first owner. Once another shard writes to it, the slot counts as
 * <em>moved</em>: a write to it only marks its keys as stale, and the {@link KeyRefresher} reads
 * them from whichever node holds them.
 *
 * <p>A replayed write that is answered after its slot has moved may have overwritten a refreshed
 * value, so its keys are marked too. Thread-safe.
 */
@NullMarked
public final class MovedSlots {
  private static final int MOVED = -1;
  private static final int STALE_MAX = 200_000;

  /** For each slot, the number of the shard whose writes to it are replayed, or {@link #MOVED}. */
  private final AtomicIntegerArray owners = new AtomicIntegerArray(Slots.COUNT);

  /** A placeholder in the queue for all keys that Pontoon has in moved slots. */
  public static final Key SWEEP = new Key(-1, new byte[0]);

  /** Stale keys, oldest first; the map keeps each from being queued twice. */
  private final Queue<Key> queue = new ConcurrentLinkedQueue<>();

  private final Map<Key, Boolean> stale = new ConcurrentHashMap<>();
  private final boolean isCluster;

  /** How many keys have been queued, and how many of them refreshed. */
  private final AtomicLong queued = new AtomicLong();

  private final AtomicLong refreshed = new AtomicLong();

  /** Each master's position in {@code masters} is its shard number. */
  public MovedSlots(boolean isCluster, List<ClusterNodes.Node> masters) {
    this.isCluster = isCluster;
    IntStream.range(0, Slots.COUNT).forEach(slot -> owners.set(slot, MOVED));
    for (int i = 0; i < masters.size(); i++) {
      int shard = i;
      masters.get(i).slots().stream().forEach(slot -> owners.set(slot, shard));
    }
  }

  public boolean hasMoved(Key key) {
    return isCluster && owners.get(Slots.plain(key.name())) == MOVED;
  }

  public boolean isReplayedFrom(int shard, Key key) {
    return !isCluster || owners.get(Slots.plain(key.name())) == shard;
  }

  /**
   * Called when a shard writes these keys. Returns whether to replay the write; if not, the keys
   * are marked as stale.
   */
  public boolean replays(int shard, List<Key> keys) {
    if (keys.stream().allMatch(key -> isReplayedFrom(shard, key))) {
      return true;
    }
    keys.forEach(key -> owners.set(Slots.plain(key.name()), MOVED));
    mark(keys);
    return false;
  }

  /**
   * Called when a replayed write is answered. If its slot has moved, marks its keys as stale and
   * returns true.
   */
  public boolean handOver(List<Key> keys) {
    boolean hasMoved = isCluster && keys.stream().anyMatch(this::hasMoved);
    if (hasMoved) {
      mark(keys);
    }
    return hasMoved;
  }

  private void mark(List<Key> keys) {
    for (Key key : keys) {
      stale.computeIfAbsent(
          key,
          _ -> {
            queued.incrementAndGet();
            return queue.add(key);
          });
    }
  }

  /**
   * Whether so many stale keys are queued that the shards' threads should wait for the {@link
   * KeyRefresher}.
   */
  public boolean isFull() {
    return stale.size() >= STALE_MAX;
  }

  /** Stops replaying these slots. Any of their keys in Pontoon may be stale. */
  public void move(IntPredicate slots) {
    IntStream.range(0, Slots.COUNT).filter(slots).forEach(slot -> owners.set(slot, MOVED));
    requestSweep();
  }

  /** Stops replaying all slots of a shard. */
  public void moveAllOf(int shard) {
    move(slot -> owners.get(slot) == shard);
  }

  /** Marks all keys that Pontoon has in moved slots as stale, because writes were missed. */
  public void requestSweep() {
    mark(List.of(SWEEP));
  }

  /**
   * Removes and returns the oldest stale keys. The caller reads them from the source, and then
   * calls {@link #done}.
   */
  public List<Key> take(int most) {
    List<Key> keys = new ArrayList<>();
    while (keys.size() < most && !queue.isEmpty()) {
      keys.add(queue.remove());
      stale.remove(keys.getLast());
    }
    return keys;
  }

  public void done(List<Key> taken) {
    refreshed.addAndGet(taken.size());
  }

  /**
   * The number of stale keys queued so far, with which a caller can later check that all of them
   * have been refreshed.
   */
  public long ticket() {
    return queued.get();
  }

  public boolean isDone(long ticket) {
    return refreshed.get() >= ticket;
  }
}
