package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.common.search.catalog.WordList;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotOwnership;
import io.pontoon.node.store.index.KeyObserver;
import io.pontoon.node.transaction.Transactions;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changes of one replica's keys to its lane's indexes, and counts its share of their
 * memory. Without an index it does not observe the keyspace.
 */
@NullMarked
public final class GroupIndexes implements KeyObserver {
  /**
   * When the heap limit for search is reached, a feed whose queue of changed keys takes more bytes
   * than this drops the queue and is rebuilt.
   */
  private static final long REBUILT_FROM_BYTES = 1 << 20;

  /** A backlog of this size takes seconds to index, as after a log replay. */
  static final long FAR_BEHIND_BYTES = 16 << 20;

  private final int id;
  private final GroupState group;
  private final LaneIndexes lane;
  private final GroupCatalog catalog = new GroupCatalog(this);
  private final Backfill backfill;
  private final SetGraphs vectorSets;

  /** The feeds that may have changed keys. Only these cost time in a cycle. */
  private final LinkedHashSet<Feed> active = new LinkedHashSet<>();

  /**
   * The feeds by key prefix. It is reset to null when the feeds change, and rebuilt at the next
   * change of a key.
   */
  private @Nullable PrefixTable<Feed> byPrefix;

  /** The log time at the first tick. Older entries come from a replay or a catch-up. */
  private long startedAt = Long.MAX_VALUE;

  private boolean hasNewCatalog;
  private boolean appliesPiece;
  private boolean isClosed;
  private long slotChanges;
  private long bytes;
  private long transientBytes;

  /**
   * Whether anything has happened since the last {@link #review}. The next fields hold the group's
   * state at that review.
   */
  private boolean isTouched;

  private int reviewedDatabase;
  private Transactions.@Nullable Id reviewedOpen;

  /** Builds the indexes of the group's current catalog, and follows it until {@link #close}. */
  public GroupIndexes(int id, GroupState group, LaneIndexes lane) {
    this.id = id;
    this.group = group;
    this.lane = lane;
    this.backfill = new Backfill(this);
    vectorSets = new SetGraphs(id, group.keyspace(), lane, this::isCatchingUp);
    reviewedDatabase = group.keyspace().databases().stored(0);
    catalog.follow(false, false);
    group.definitions().onChange(this::onCatalog);
    group.definitions().measureWith(this::usageByKeyspace);
  }

  /**
   * Called when the catalog of index definitions changes. A log replay can contain thousands of
   * such changes, so it decodes only the last catalog.
   */
  private void onCatalog(boolean isFresh) {
    hasNewCatalog = isCatchingUp();
    if (!hasNewCatalog) {
      catalog.follow(true, isFresh);
    }
  }

  private boolean isCatchingUp() {
    return group.stamp().getAsLong() < startedAt;
  }

  int id() {
    return id;
  }

  GroupState state() {
    return group;
  }

  LaneIndexes lane() {
    return lane;
  }

  GroupCatalog catalog() {
    return catalog;
  }

  Backfill backfill() {
    return backfill;
  }

  boolean isClosed() {
    return isClosed;
  }

  void added(Feed feed, boolean scans) {
    if (scans && (group.keyspace().size() > 0 || !group.keyspace().hidden().isEmpty())) {
      backfill.add(feed);
    }
    byPrefix = null;
    activate(feed);
    group.keyspace().observe(this);
  }

  void dropped(Feed feed) {
    active.remove(feed);
    backfill.remove(feed);
    byPrefix = null;
    feed.retire();
    if (catalog.feeds().isEmpty()) {
      group.keyspace().observe(null);
    }
  }

  void activate(Feed feed) {
    isTouched = true;
    if (active.add(feed)) {
      lane.activate(this);
    }
  }

  PrefixTable<Feed> byPrefix() {
    if (byPrefix == null) {
      byPrefix = new PrefixTable<>(catalog.feeds(), feed -> feed.index().prefixes());
    }
    return byPrefix;
  }

  @Override
  public void changed(byte[] name, int offset, int length) {
    int database = Database.of(name, offset, length);
    if (database >= Database.COUNT) {
      // Skip internal keys early, or each write of the catalog would rebuild the prefix table.
      return;
    }
    int prefix = Database.prefixLength(name, offset, length);
    PrefixTable.Row<Feed> row = byPrefix().longest(name, offset + prefix, length - prefix);
    for (; row != null; row = row.shorter()) {
      for (Feed feed : row.owners()) {
        if (feed.follows(database)) {
          String key = feed.index().key(name, offset + prefix, length - prefix);
          // While a migration piece is applied, mark only keys that are already indexed. The
          // backfill finds the keys that the piece adds, but not the keys that it removes.
          if (!appliesPiece || feed.contains(key)) {
            feed.mark(key);
          }
        }
      }
    }
  }

  @Override
  public void cleared() {
    catalog.rebuild(_ -> true);
  }

  /** Runs the action that applies a change of the group's slots. */
  public void applySlotChange(SlotChange change, Runnable action) {
    slotChanges++;
    if (!(change instanceof SlotChange.Piece piece)) {
      action.run();
      return;
    } else if (catalog.feeds().isEmpty()) {
      action.run();
    } else {
      applyPiece(piece, action);
    }
    vectorSets.onPiece(piece);
  }

  private void applyPiece(SlotChange.Piece piece, Runnable action) {
    SlotOwnership.Incoming before = group.slots().incoming().get(piece.slot());
    appliesPiece = true;
    action.run();
    appliesPiece = false;
    backfill.onPiece(piece, before);
    lane.activate(this);
  }

  long slotChanges() {
    return slotChanges;
  }

  /** Whether the keys of an arriving slot are being indexed. */
  boolean isIndexing(int slot) {
    return backfill.isIndexing(slot);
  }

  /**
   * Whether a slot that is migrating here is still being indexed, so that its old group should keep
   * serving it.
   */
  public boolean delaysArrival(int slot) {
    return isIndexing(slot) || vectorSets.isBuilding(slot);
  }

  /**
   * Whether queries on this replica would wait a long time for its indexes, as after a restart or
   * after installing a leader's snapshot.
   */
  public boolean isRestoring() {
    return (!isEmpty() && (catalog.isRebuilding() || backlogBytes() > FAR_BEHIND_BYTES))
        || vectorSets.isRestoring();
  }

  public boolean isEmpty() {
    return !hasNewCatalog && catalog.isEmpty();
  }

  /** Processes the entries that were applied. Cheap if they changed no indexed key. */
  public void review() {
    if (hasNewCatalog) {
      hasNewCatalog = false;
      catalog.follow(false, false);
    }
    int database = group.keyspace().databases().stored(0);
    if (!isTouched && reviewedDatabase == database && Objects.equals(reviewedOpen, group.open())) {
      return;
    }
    Predicate<Feed> isOutdated = feed -> !feed.follows(database) || isOverBound(feed);
    if (reviewedDatabase != database || active.stream().anyMatch(isOutdated)) {
      catalog.rebuild(isOutdated);
    }
    active.forEach(Feed::review);
    isTouched = false;
    reviewedDatabase = database;
    reviewedOpen = group.open();
  }

  /**
   * Whether a feed must be rebuilt to free the heap that its queue of changed keys takes. A rebuild
   * is costly. So a feed with at most a quarter of the search heap is rebuilt only when the heap
   * limit is exceeded by half.
   */
  private boolean isOverBound(Feed feed) {
    SearchUsage usage = lane.usage();
    long heap = feed.dirty().heapBytes();
    long slack = heap > usage.heapMax() / 4 ? 0 : usage.heapMax() / 2;
    return heap > REBUILT_FROM_BYTES && usage.heapLeft() + slack < 0;
  }

  /** The work that the changed keys will cause, in bytes of documents. */
  public long backlogBytes() {
    long sum = 0;
    if (!active.isEmpty()) {
      for (Feed feed : active) {
        sum += feed.dirty().workBytes();
      }
    }
    return sum;
  }

  /**
   * Whether there is background indexing work. Changed keys normally count only while no query uses
   * their index. If the backlog is large enough to delay writers, this also makes new queries wait
   * for that work.
   */
  boolean hasWork() {
    if (!isTouched) {
      active.removeIf(Feed::isSettled);
    }
    boolean isUrgent = lane.backlogBytes() > WriterDelay.BACKLOG_BYTES_MAX;
    boolean any = backfill.hasWork() || isTouched;
    for (Feed feed : active) {
      any |= feed.dirty().size() > 0 && (isUrgent ? feed.index().claim() : feed.index().isFree());
    }
    return any;
  }

  public boolean isSettled() {
    return active.isEmpty() && backfill.isIdle();
  }

  void readChanges(Slice slice) {
    LaneIndexes.rotate(active);
    for (Iterator<Feed> each = active.iterator(); each.hasNext() && !slice.isOver(); ) {
      each.next().work(slice);
    }
  }

  /** Called at each tick. {@code millis} is the current log time. */
  public void tick(long nanos, long millis) {
    startedAt = Math.min(startedAt, millis);
    catalog.tick(nanos);
  }

  /** See {@link SetGraphs#tick}. */
  public boolean tickVectorSets(boolean hasReplayed) {
    return vectorSets.tick(hasReplayed);
  }

  /** The keys of the saved graphs that this replica keeps. */
  public List<Long> graphKeys() {
    return Stream.concat(lane.graphKeys(id).stream(), vectorSets.fileKeys()).toList();
  }

  void count(long more, long moreTransient) {
    bytes += more;
    transientBytes += moreTransient;
  }

  /** The group's share of the indexes' memory, as of the lane's last review. */
  public long bytes() {
    return bytes + vectorSets.bytes();
  }

  /** The part of {@link #bytes} that a repair or the end of {@code FT.ALTER} will free. */
  public long transientBytes() {
    return transientBytes;
  }

  private Map<String, IndexDefinitions.Usage> usageByKeyspace() {
    Map<String, IndexDefinitions.Usage> usage = new TreeMap<>();
    for (Feed feed : catalog.feeds()) {
      if (!feed.entry().keyspace().isEmpty() && !catalog.isPredecessor(feed)) {
        usage.merge(feed.entry().keyspace(), feed.usage(), IndexDefinitions.Usage::plus);
      }
    }
    for (WordList list : catalog.catalog().lists()) { // a list is held both encoded and decoded
      usage.merge(
          list.keyspace(),
          new IndexDefinitions.Usage(0, 2 * list.bytes(), 0),
          IndexDefinitions.Usage::plus);
    }
    return usage;
  }

  /** How many feeds the next cycle looks at. */
  int activeCount() {
    return active.size();
  }

  /** Detaches from the lane's indexes, and stops observing the group's state. */
  public void close() {
    isClosed = true;
    hasNewCatalog = false;
    group.definitions().onChange(isFresh -> {});
    group.definitions().measureWith(Map::of);
    catalog.close();
    vectorSets.close();
    lane.closed(this);
  }
}
