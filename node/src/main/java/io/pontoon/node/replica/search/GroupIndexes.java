package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.index.KeyObserver;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The search indexes of one replica: those in the group's copy of the catalog, and for a while
 * those that only queries have brought. Without an index it does not observe the keyspace.
 */
@NullMarked
public final class GroupIndexes implements KeyObserver {
  /** An index that the group's catalog lacks is dropped when no query has used it for so long. */
  private static final long UNLISTED_NANOS = 30_000_000_000L;

  /** At the node's bound, an index with more bytes of changed keys is rebuilt instead. */
  private static final long BACKLOG_BYTES_MIN = 1 << 20;

  /** An index that came with a query of this catalog revision, and when it was last used. */
  private record Unlisted(long revision, long usedAt) {}

  private final GroupState group;
  private final @Nullable GraphFiles files;
  private final List<LiveIndex> indexes = new ArrayList<>(0);
  private final Map<Long, Unlisted> unlisted = new TreeMap<>();

  /** Dropped indexes, whose memory is freed in slices. */
  private final ArrayDeque<SearchIndex> closing = new ArrayDeque<>(0);

  /** The indexes that the state had when it was loaded, until they have scanned its keys. */
  private final List<LiveIndex> restored;

  private SearchCatalog catalog = SearchCatalog.EMPTY;
  private SearchUsage.Figures figures = SearchUsage.Figures.NONE;
  private int next;

  /** Whether anything has happened since the last {@link #review}, and what the group was then. */
  private boolean isTouched;

  private int reviewedDatabase;
  private Transactions.@Nullable Id reviewedOpen;

  /** Builds the indexes of the group's present catalog, and follows it until {@link #close}. */
  public GroupIndexes(GroupState group, @Nullable GraphFiles files) {
    this.files = files;
    this.group = group;
    follow(false);
    restored = new ArrayList<>(indexes);
    group.definitions().onChange(this::follow);
  }

  private void follow(boolean isFresh) {
    SearchCatalog before = catalog;
    try {
      catalog = SearchCatalog.decode(group.definitions().write());
    } catch (IllegalArgumentException damaged) {
      catalog = SearchCatalog.EMPTY; // queries bring their definitions
    }
    unlisted.values().removeIf(index -> index.revision <= catalog.revision());
    for (LiveIndex index : List.copyOf(indexes)) {
      long id = index.entry().id();
      if (catalog.byId(id) == null && !unlisted.containsKey(id)) {
        drop(index);
      }
    }
    for (IndexEntry entry : catalog.indexes()) {
      LiveIndex index = find(entry.id());
      if (index != null) {
        index.entry(entry);
      } else {
        // SKIPINITIALSCAN holds only where the index is being created, not where it is rebuilt.
        boolean isCreated =
            isFresh
                && entry.equals(catalog.indexes().getLast())
                && entry.partialUntil() != 0
                && before.named(entry.keyspace(), entry.name()) == null;
        addIfValid(entry, !isCreated);
      }
    }
  }

  private void addIfValid(IndexEntry entry, boolean scans) {
    try {
      add(entry, scans);
    } catch (SearchException refused) {
      // Its queries get this error.
    }
  }

  private LiveIndex add(IndexEntry entry, boolean scans) {
    LiveIndex index = new LiveIndex(group, entry, scans, files);
    indexes.add(index);
    isTouched = true;
    group.keyspace().observe(this);
    return index;
  }

  private void drop(LiveIndex index) {
    indexes.remove(index);
    index.retire();
    isTouched = true;
    closing.add(index.index());
    if (indexes.isEmpty()) {
      group.keyspace().observe(null);
    }
  }

  private LiveIndex rebuild(LiveIndex index) {
    drop(index);
    return add(index.entry(), true);
  }

  private @Nullable LiveIndex find(long id) {
    for (LiveIndex index : indexes) {
      if (index.entry().id() == id) {
        return index;
      }
    }
    return null;
  }

  SearchCatalog catalog() {
    return catalog;
  }

  /** The index for a query, which is begun if this replica lacks it. */
  LiveIndex use(IndexEntry entry, long revision, long now) {
    LiveIndex index = find(entry.id());
    if (catalog.byId(entry.id()) == null) {
      unlisted.put(entry.id(), new Unlisted(revision, now));
    }
    return index == null ? add(entry, true) : refreshed(index);
  }

  private LiveIndex refreshed(LiveIndex index) {
    index.followTransactions();
    return index.isSwapped() ? rebuild(index) : index;
  }

  @Override
  public void changed(byte[] name, int offset, int length) {
    int database = Database.of(name, offset, length);
    int prefix = Database.prefixLength(name, offset, length);
    for (int i = 0; i < indexes.size(); i++) {
      isTouched |= indexes.get(i).changed(database, name, offset + prefix, length - prefix);
    }
  }

  @Override
  public void cleared() {
    List.copyOf(indexes).forEach(this::rebuild);
  }

  /** A slot has become the group's, with keys that were hidden so far. */
  public void arrived(int slot) {
    indexes.forEach(index -> index.arrived(slot));
    isTouched = true;
  }

  /** Whether indexes are still being rebuilt after a start, or after a leader's snapshot. */
  public boolean isRestoring(boolean overMemory) {
    restored.removeIf(index -> !index.isScanning(overMemory));
    return !restored.isEmpty();
  }

  /** Whether there is neither an index nor anything left of one. */
  public boolean isEmpty() {
    return indexes.isEmpty() && closing.isEmpty() && figures.indexBytes() == 0;
  }

  /** Makes the next {@link #needsReview} true: a query, work or time may have changed something. */
  public void touch() {
    isTouched = true;
  }

  /** Cheap, so that commands on other keys do not pay for the number of indexes. */
  public boolean needsReview() {
    return isTouched
        || reviewedDatabase != group.keyspace().databases().stored(0)
        || !Objects.equals(reviewedOpen, group.open());
  }

  /** After entries were applied; returns whether {@link #work} has anything to do. */
  public boolean review(SearchUsage usage, boolean overMemory) {
    boolean hasWork = false;
    for (int i = indexes.size() - 1; i >= 0; i--) {
      LiveIndex index = refreshed(indexes.get(i));
      if (isOverBound(index, usage)) {
        index = rebuild(index);
      }
      hasWork |= index.hasWork(overMemory);
    }
    isTouched = false;
    reviewedDatabase = group.keyspace().databases().stored(0);
    reviewedOpen = group.open();
    return hasWork || !closing.isEmpty();
  }

  /** A rebuild is costly, so a backlog that is not the main cause may exceed the bound a little. */
  private static boolean isOverBound(LiveIndex index, SearchUsage usage) {
    long bytes = index.heapBytes();
    long slack = bytes > usage.heapMax() / 4 ? 0 : usage.heapMax() / 2;
    return bytes > BACKLOG_BYTES_MIN && usage.heapLeft() + slack < 0;
  }

  /** How many changed keys wait in the indexes that could read them now. */
  public int backlog() {
    int keys = 0;
    for (LiveIndex index : indexes) {
      keys += index.isInUse() ? 0 : index.excess();
    }
    return keys;
  }

  /** Updates the indexes for one slice; they take turns to be first. */
  public void work(Slice slice, boolean overMemory) {
    while (!closing.isEmpty() && slice.take(Slice.STEP)) {
      if (closing.element().closeStep()) {
        closing.remove();
      }
    }
    List<LiveIndex> order = new ArrayList<>(indexes);
    next = next + 1 < order.size() ? next + 1 : 0;
    Collections.rotate(order, -next);
    order.replaceAll(this::refreshed);
    order.forEach(index -> index.catchUp(slice, overMemory, false));
    order.forEach(index -> index.maintain(slice));
  }

  /** Drops the indexes that neither the catalog nor a query wants. */
  public void expire(long now) {
    for (Map.Entry<Long, Unlisted> each : List.copyOf(unlisted.entrySet())) {
      long id = each.getKey();
      if (now - each.getValue().usedAt > UNLISTED_NANOS) {
        LiveIndex index = find(id);
        if (index != null && catalog.byId(id) == null) {
          drop(index);
        }
      }
    }
    unlisted.values().removeIf(index -> now - index.usedAt > UNLISTED_NANOS);
  }

  /** Begins to save the graphs that are due. */
  public void saveGraphs(long now) {
    indexes.forEach(index -> index.graphs().tick(now));
  }

  /** The keys of the saved graphs that are still of use. */
  public List<Long> graphKeys() {
    return indexes.stream().flatMap(index -> index.graphs().keys().stream()).toList();
  }

  /** Counts the pending vectors that waiting would reduce: not those of a backfill or a load. */
  public void measure(WriterDelay delay) {
    long pending = 0;
    int dimension = Integer.MAX_VALUE;
    for (LiveIndex index : indexes) {
      for (VectorIndex field : index.index().vectors().values()) {
        if (field.hasWork() && index.unscannedSlots() == 0) {
          pending += field.pending();
          dimension = Math.min(dimension, field.options().dimension());
        }
      }
    }
    delay.measured(pending, pending == 0 ? 0 : dimension);
  }

  /** The memory of the indexes, as of the last {@link #measure}. */
  public long bytes() {
    return figures.indexBytes();
  }

  /** Tells the node what the indexes take, and {@code queryBytes} for their queries. */
  public void measure(SearchUsage usage, long queryBytes) {
    long bytes = 0;
    long heap = queryBytes;
    long slots = 0;
    long vectors = 0;
    for (LiveIndex index : indexes) {
      bytes += index.index().bytes();
      heap += index.heapBytes();
      slots += index.unscannedSlots();
      vectors += index.index().pendingVectors();
    }
    SearchUsage.Figures measured = new SearchUsage.Figures(bytes, heap, slots, vectors);
    usage.replace(figures, measured);
    figures = measured;
  }

  /** Frees all indexes at once, and leaves the group's state alone from now on. */
  public void close(SearchUsage usage) {
    group.definitions().onChange(isFresh -> {});
    List.copyOf(indexes).forEach(this::drop);
    closing.forEach(SearchIndex::close);
    closing.clear();
    measure(usage, 0);
  }
}
