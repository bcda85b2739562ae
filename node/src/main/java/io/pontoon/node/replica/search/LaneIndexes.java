package io.pontoon.node.replica.search;

import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.memory.Compactor;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The search indexes of one lane, which its replicas share, and their background work. An index
 * exists while a replica feeds it.
 */
@NullMarked
public final class LaneIndexes {
  /**
   * The fraction by which the memory limit may be exceeded during the backfill of certain indexes:
   * those that may have been complete before a restart.
   */
  private static final double EXCESS_MAX = 0.2;

  private static final int KINDS_OF_WORK = 3;

  /** The work on a large document between two checks of the machine's memory. */
  private static final long FINISHED_UNITS = 20L * Budget.SLICE;

  private final SearchUsage usage;
  private final Suspensions suspensions;
  private final @Nullable GraphFiles files;
  private final Map<Long, LiveIndex> indexes = new LinkedHashMap<>();
  private final Set<LiveIndex> withGraphs = new LinkedHashSet<>();

  /** The indexes and replicas that may have work. All others cost no time. */
  private final LinkedHashSet<LiveIndex> active = new LinkedHashSet<>();

  private final LinkedHashSet<GroupIndexes> busy = new LinkedHashSet<>();
  private final LinkedHashSet<SetGraphs> busySets = new LinkedHashSet<>();

  /**
   * The replicas that have had a vector set. The lane ticks their graphs even while their groups
   * hibernate.
   */
  private final Set<SetGraphs> withSets = new LinkedHashSet<>();

  /** Dropped indexes, whose memory is freed in slices. */
  private final ArrayDeque<SearchIndex> closing = new ArrayDeque<>(0);

  private SearchUsage.Figures ofIndexes = SearchUsage.Figures.NONE;
  private SearchUsage.Figures reported = SearchUsage.Figures.NONE;
  private long queryBytes;
  private long backlogBytes;
  private long pendingBytes;
  private long backfilledBytes;
  private boolean isTouched;
  private boolean hasWork;
  private boolean isFull;
  private boolean isFarOver;
  private int firstKind;
  private long reviews;
  private long queryNanos;

  /** {@code files} is null for a lane without a disk. */
  public LaneIndexes(SearchUsage usage, @Nullable GraphFiles files) {
    this.usage = usage;
    this.suspensions = new Suspensions(usage);
    this.files = files;
  }

  SearchUsage usage() {
    return usage;
  }

  /** Sets whether the node refuses writes, and which share of its data is above the limit. */
  public void memory(boolean refusesWrites, double excess) {
    isFull = refusesWrites;
    isFarOver = excess > EXCESS_MAX;
  }

  boolean isFull() {
    return isFull;
  }

  boolean isFarOver() {
    return isFarOver;
  }

  LiveIndex open(IndexEntry entry) {
    LiveIndex index = indexes.computeIfAbsent(entry.id(), _ -> new LiveIndex(this, entry, files));
    if (suspensions.has(index)) {
      index.suspend();
    } else if (!index.graphs().keys().isEmpty()) {
      withGraphs.add(index);
    }
    return index;
  }

  void closeIfUnused(LiveIndex index) {
    if (index.feeds().isEmpty()) {
      indexes.remove(index.id(), index);
      active.remove(index);
      withGraphs.remove(index);
      ofIndexes = ofIndexes.replacing(index.figures(), SearchUsage.Figures.NONE);
      closing.add(index.index());
      touch();
    }
  }

  /** Replaces an index by an empty one, which reads all keys again unless it is suspended. */
  private void replace(LiveIndex index) {
    indexes.remove(index.id());
    for (Feed feed : List.copyOf(index.feeds())) {
      feed.owner().catalog().rebuild(each -> each.index().equals(index));
    }
  }

  /**
   * Frees the largest indexes while the machine is short of memory. No admission can foresee how
   * large a document's index is, and every replica would be killed by the same one.
   */
  private void makeRoom() {
    long bytes = ofIndexes.indexBytes();
    while (suspensions.isNeeded(bytes, isFarOver)) {
      if (closing.isEmpty()) {
        LiveIndex largest =
            Collections.max(
                indexes.values(), Comparator.comparingLong(each -> each.figures().indexBytes()));
        suspensions.add(largest);
        replace(largest);
      }
      closing.forEach(SearchIndex::close);
      closing.clear();
      bytes = ofIndexes.indexBytes();
    }
  }

  /** Finishes the half-indexed documents now instead of in slices, which frees their heap. */
  private void finishUpdates() {
    for (LiveIndex index : List.copyOf(active)) {
      while (index.isUpdating() && !index.feeds().isEmpty() && usage.heapLeft() < 0) {
        index.continueUpdate(new Budget(FINISHED_UNITS));
        ofIndexes = ofIndexes.replacing(index.figures(), index.measure());
        makeRoom();
      }
    }
  }

  /**
   * Called when a replica has stopped. There may be no further turn, so dropped indexes are freed
   * immediately.
   */
  void closed(GroupIndexes group) {
    busy.remove(group);
    closing.forEach(SearchIndex::close);
    closing.clear();
    report();
    reviews++;
  }

  void activate(LiveIndex index) {
    if (!index.feeds().isEmpty()) {
      active.add(index);
      touch();
    }
  }

  void activate(GroupIndexes group) {
    busy.add(group);
    touch();
  }

  void activate(SetGraphs sets) {
    busySets.add(sets);
    touch();
  }

  void opened(SetGraphs sets) {
    withSets.add(sets);
  }

  void closed(SetGraphs sets) {
    withSets.remove(sets);
  }

  /** The lane's graph files; null for a lane without a disk. */
  @Nullable GraphFiles files() {
    return files;
  }

  void touch() {
    isTouched = true;
  }

  void addQueryBytes(long more) {
    queryBytes += more;
    touch();
  }

  void backfilled(long bytes) {
    backfilledBytes += bytes;
  }

  /** The work of all backfills so far. */
  long backfilledBytes() {
    return backfilledBytes;
  }

  /** The work that the changed keys of all replicas will cause, as of the last review. */
  public long backlogBytes() {
    return backlogBytes;
  }

  /** The size of the vectors that wait to be linked, as of the last review. */
  public long pendingBytes() {
    return pendingBytes;
  }

  /**
   * Whether {@link #review} is needed. The check is cheap, so that commands on other keys do not
   * slow down with the number of indexes.
   */
  public boolean needsReview() {
    return isTouched;
  }

  /** Measures what has changed, and returns whether {@link #work} has anything to do. */
  public boolean review() {
    if (!isTouched) {
      return hasWork;
    }
    if (usage.heapLeft() < 0) {
      finishUpdates();
    }
    makeRoom();
    hasWork = !closing.isEmpty() || !busySets.isEmpty();
    backlogBytes = 0;
    for (GroupIndexes group : busy) {
      hasWork |= group.hasWork();
      backlogBytes += group.backlogBytes();
    }
    busy.removeIf(GroupIndexes::isSettled);
    pendingBytes = 0;
    for (LiveIndex index : active) {
      ofIndexes = ofIndexes.replacing(index.figures(), index.measure());
      pendingBytes += index.pendingBytes();
      hasWork |= index.hasWork();
    }
    active.removeIf(index -> index.isSettled() && index.pendingBytes() == 0);
    report();
    isTouched = false;
    reviews++;
    return hasWork;
  }

  private void report() {
    long unscanned = 0;
    for (GroupIndexes group : busy) {
      unscanned += group.backfill().unscannedSlots();
    }
    SearchUsage.Figures all =
        ofIndexes.replacing(
            SearchUsage.Figures.NONE, new SearchUsage.Figures(0, queryBytes, unscanned, 0));
    usage.replace(reported, all);
    reported = all;
  }

  /**
   * Does background work for one time slice. The kinds of work, the replicas and the indexes each
   * take turns going first.
   */
  public void work(Slice slice) {
    while (!closing.isEmpty() && slice.take(Slice.STEP)) {
      if (closing.element().closeStep()) {
        closing.remove();
      }
    }
    firstKind = (firstKind + 1) % KINDS_OF_WORK;
    if (firstKind == 0) {
      rotate(busy);
      rotate(active);
      rotate(busySets);
    }
    List<GroupIndexes> groups = List.copyOf(busy);
    groups.forEach(GroupIndexes::review);
    for (int i = 0; i < KINDS_OF_WORK && !slice.isOver(); i++) {
      switch ((firstKind + i) % KINDS_OF_WORK) {
        case 0 -> groups.forEach(group -> group.readChanges(slice));
        case 1 -> {
          groups.forEach(group -> group.backfill().work(slice));
          busySets.removeIf(sets -> sets.work(slice));
        }
        default -> List.copyOf(active).forEach(index -> index.maintain(slice));
      }
    }
    touch();
  }

  static <T> void rotate(SequencedSet<T> all) {
    if (!all.isEmpty()) {
      all.addLast(all.getFirst());
    }
  }

  /** Starts saving the graphs that are due. Called at each tick. */
  public void tick(long now) {
    suspensions.resumable(indexes, now).forEach(this::replace);
    active.forEach(LiveIndex::stopYielding);
    isTouched |= !active.isEmpty() || !busy.isEmpty();
    withSets.forEach(sets -> sets.onLaneTick(now));
    for (LiveIndex index : withGraphs) {
      // An index and its version from before FT.ALTER share their graph files, so only the one in
      // the catalog saves them.
      if (index.feeds().getFirst().isListed) {
        index.graphs().tick(now, index.groups().getFirst());
      }
    }
  }

  /** A number that changes after the memory of an index may have changed. */
  public long reviews() {
    return reviews;
  }

  /** One compactor for each index that is in use. */
  public List<Compactor> compactors() {
    return indexes.isEmpty()
        ? List.of()
        : indexes.values().stream()
            .filter(index -> !index.hasFailed())
            .map(index -> index.index().compactor())
            .toList();
  }

  /** The keys of the saved graphs that a group should keep. */
  public List<Long> graphKeys(int group) {
    return withGraphs.stream().flatMap(index -> index.graphs().keysOf(group).stream()).toList();
  }

  /** The time that the steps of queries have taken so far. */
  public long queryNanos() {
    return queryNanos;
  }

  public void addQueryNanos(long nanos) {
    queryNanos += nanos;
  }
}
