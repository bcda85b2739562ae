package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.catalog.WordList;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.index.KeyObserver;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
  private final Map<Long, LiveIndex> indexes = new LinkedHashMap<>();

  /** The indexes that may not be settled. Only these cost time in a cycle, a step or a tick. */
  private final LinkedHashSet<LiveIndex> active = new LinkedHashSet<>();

  private final Map<Long, Unlisted> unlisted = new TreeMap<>();

  /** Dropped indexes, whose memory is freed in slices. */
  private final ArrayDeque<SearchIndex> closing = new ArrayDeque<>(0);

  /** The indexes that the state had when it was loaded, until they have scanned its keys. */
  private final List<LiveIndex> restored;

  private SearchCatalog catalog = SearchCatalog.EMPTY;
  private SearchUsage.Figures figures = SearchUsage.Figures.NONE;

  /** The sum of the indexes' own figures. */
  private SearchUsage.Figures sum = SearchUsage.Figures.NONE;

  private long deletedBytes;

  /** Null after the set of indexes has changed, until a key does. */
  private @Nullable PrefixTable<LiveIndex> byPrefix;

  /** Whether anything has happened since the last {@link #review}, and what the group was then. */
  private boolean isTouched;

  private int reviewedDatabase;
  private Transactions.@Nullable Id reviewedOpen;

  /** Builds the indexes of the group's present catalog, and follows it until {@link #close}. */
  public GroupIndexes(GroupState group, @Nullable GraphFiles files) {
    this.files = files;
    this.group = group;
    follow(false);
    restored = new ArrayList<>(indexes.values());
    group.definitions().onChange(this::follow);
    group.definitions().measureWith(this::usageByKeyspace);
  }

  private void follow(boolean isFresh) {
    SearchCatalog before = catalog;
    try {
      catalog = SearchCatalog.decode(group.definitions().write());
    } catch (IllegalArgumentException damaged) {
      catalog = SearchCatalog.EMPTY; // queries bring their definitions
    }
    unlisted.values().removeIf(index -> index.revision <= catalog.revision());
    Set<Long> listed = catalog.indexes().stream().map(IndexEntry::id).collect(Collectors.toSet());
    for (LiveIndex index : List.copyOf(indexes.values())) {
      long id = index.entry().id();
      if (!listed.contains(id) && !unlisted.containsKey(id)) {
        drop(index);
      }
    }
    for (IndexEntry entry : catalog.indexes()) {
      LiveIndex index = indexes.get(entry.id());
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
    LiveIndex index = new LiveIndex(group, entry, scans, files, this::activate);
    indexes.put(entry.id(), index);
    byPrefix = null;
    activate(index);
    group.keyspace().observe(this);
    return index;
  }

  private void activate(LiveIndex index) {
    if (!index.isRetired()) {
      active.add(index);
      isTouched = true;
    }
  }

  private void drop(LiveIndex index) {
    indexes.remove(index.entry().id());
    active.remove(index);
    byPrefix = null;
    sum = sum.replacing(index.figures(), SearchUsage.Figures.NONE);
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

  SearchCatalog catalog() {
    return catalog;
  }

  /** The index for a query, which is begun if this replica lacks it. */
  LiveIndex use(IndexEntry entry, long revision, long now) {
    LiveIndex index = indexes.get(entry.id());
    if (catalog.byId(entry.id()) == null) {
      unlisted.put(entry.id(), new Unlisted(revision, now));
    }
    LiveIndex used = index == null ? add(entry, true) : refreshed(index);
    activate(used);
    return used;
  }

  private LiveIndex refreshed(LiveIndex index) {
    index.followTransactions();
    return index.isSwapped() ? rebuild(index) : index;
  }

  @Override
  public void changed(byte[] name, int offset, int length) {
    int database = Database.of(name, offset, length);
    int prefix = Database.prefixLength(name, offset, length);
    if (byPrefix == null) {
      byPrefix = new PrefixTable<>(indexes.values(), LiveIndex::prefixes);
    }
    PrefixTable.Row<LiveIndex> row = byPrefix.longest(name, offset + prefix, length - prefix);
    for (; row != null; row = row.shorter()) {
      for (LiveIndex index : row.owners()) {
        if (index.changed(database, name, offset + prefix, length - prefix)) {
          activate(index);
        }
      }
    }
  }

  @Override
  public void cleared() {
    List.copyOf(indexes.values()).forEach(this::rebuild);
  }

  /** A slot has become the group's, with keys that were hidden so far. */
  public void arrived(int slot) {
    indexes.values().forEach(index -> index.arrived(slot));
    active.addAll(indexes.values());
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
    if (reviewedDatabase != group.keyspace().databases().stored(0)) {
      active.addAll(indexes.values());
    }
    for (LiveIndex each : List.copyOf(active)) {
      LiveIndex index = refreshed(each);
      if (isOverBound(index, usage)) {
        index = rebuild(index);
      }
      if (usage.heapLeft() < 0) {
        // Half-indexed large documents must not pile up on the heap, so this one is not sliced.
        index.continueUpdate(new Budget(Long.MAX_VALUE));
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
    for (LiveIndex index : active) {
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
    if (!active.isEmpty()) {
      active.addLast(active.getFirst());
    }
    List<LiveIndex> order = new ArrayList<>(active);
    order.replaceAll(this::refreshed);
    order.forEach(index -> index.catchUp(slice, overMemory, false));
    order.forEach(index -> index.maintain(slice));
  }

  /** At each tick. Drops the indexes that neither the catalog nor a query wants. */
  public void expire(long now) {
    active.forEach(LiveIndex::stopYielding);
    for (Map.Entry<Long, Unlisted> each : List.copyOf(unlisted.entrySet())) {
      long id = each.getKey();
      if (now - each.getValue().usedAt > UNLISTED_NANOS) {
        LiveIndex index = indexes.get(id);
        if (index != null && catalog.byId(id) == null) {
          drop(index);
        }
      }
    }
    unlisted.values().removeIf(index -> now - index.usedAt > UNLISTED_NANOS);
  }

  /** Begins to save the graphs that are due. */
  public void saveGraphs(long now) {
    indexes.values().forEach(index -> index.graphs().tick(now));
  }

  /** The keys of the saved graphs that are still of use. */
  public List<Long> graphKeys() {
    return indexes.values().stream().flatMap(index -> index.graphs().keys().stream()).toList();
  }

  /** Counts the pending vectors that waiting would reduce: not those of a backfill or a load. */
  public void measure(WriterDelay delay) {
    long pending = 0;
    int dimension = Integer.MAX_VALUE;
    for (LiveIndex index : active) {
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

  /** The part of {@link #bytes} that repairs in progress will free, without any eviction. */
  public long deletedBytes() {
    return deletedBytes;
  }

  private Map<String, IndexDefinitions.Usage> usageByKeyspace() {
    Map<String, IndexDefinitions.Usage> usage = new TreeMap<>();
    for (LiveIndex index : indexes.values()) {
      if (!index.entry().keyspace().isEmpty()) {
        usage.merge(index.entry().keyspace(), index.usage(), IndexDefinitions.Usage::plus);
      }
    }
    for (WordList list : catalog.lists()) { // held encoded and decoded
      usage.merge(
          list.keyspace(),
          new IndexDefinitions.Usage(0, 2 * list.bytes(), 0),
          IndexDefinitions.Usage::plus);
    }
    return usage;
  }

  /** How many indexes the next cycle looks at. */
  int activeCount() {
    return active.size();
  }

  /** Tells the node what the indexes take, and {@code queryBytes} for their queries. */
  public void measure(SearchUsage usage, long queryBytes) {
    deletedBytes = 0;
    for (LiveIndex index : active) {
      sum = sum.replacing(index.figures(), index.measure());
      for (VectorIndex field : index.index().vectors().values()) {
        deletedBytes += field.hasWork() ? field.deletedBytes() : 0;
      }
    }
    active.removeIf(LiveIndex::isSettled);
    SearchUsage.Figures measured =
        sum.replacing(SearchUsage.Figures.NONE, new SearchUsage.Figures(0, queryBytes, 0, 0));
    usage.replace(figures, measured);
    figures = measured;
  }

  /** Frees all indexes at once, and leaves the group's state alone from now on. */
  public void close(SearchUsage usage) {
    group.definitions().onChange(isFresh -> {});
    group.definitions().measureWith(Map::of);
    List.copyOf(indexes.values()).forEach(this::drop);
    closing.forEach(SearchIndex::close);
    closing.clear();
    measure(usage, 0);
  }
}
