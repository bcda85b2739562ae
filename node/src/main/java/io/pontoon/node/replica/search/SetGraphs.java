package io.pontoon.node.replica.search;

import io.pontoon.node.command.vector.AttributeColumns;
import io.pontoon.node.command.vector.ElementPages;
import io.pontoon.node.command.vector.SetKeeper;
import io.pontoon.node.command.vector.SuspendedSearches;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotCopy;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.VectorGraphs;
import io.pontoon.node.store.memory.KeyHash;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The graphs of one replica's large vector sets. They are built, saved and freed in the lane's
 * turns for search, and their memory counts as that of search indexes.
 */
@NullMarked
final class SetGraphs implements SetKeeper {
  /**
   * The most bytes of changed vectors that a search copies first, which takes about a millisecond.
   */
  private static final int BYTES_BEFORE_SEARCH = 256 << 10;

  private static final int BYTES_OF_STEP = 16 << 10;
  private static final long WORK_OF_STEP = VectorIndex.SLICE / 16;
  private static final int CHECKS_OF_TICK = 64;

  private record Name(int slot, long id) {
    Name(ElementPages elements) {
      this(elements.slot(), elements.id());
    }

    long fileKey() {
      return KeyHash.mix(KeyHash.mix(id) + slot) >>> 1;
    }
  }

  private static final class Tracked {
    final SetGraph graph;
    SearchUsage.Figures counted = SearchUsage.Figures.NONE;

    /** The graph's file; null until the graph has all vectors, and on a lane without a disk. */
    @Nullable SavedGraph file;

    /**
     * The set's size when the replica first got it. The graph counts as built after this many
     * insertions, even if more elements were added meanwhile.
     */
    int firstSize;

    Tracked(SetGraph graph) {
      this.graph = graph;
    }

    boolean isBuilt() {
      return (file == null || !file.isTransferring())
          && (graph.index.pending() < ElementPages.GRAPH_FROM
              || graph.index.insertions() >= firstSize);
    }
  }

  private final int group;
  private final Keyspace keyspace;
  private final LaneIndexes lane;
  private final BooleanSupplier isCatchingUp;
  private final SuspendedSearches suspended;
  private final LinkedHashMap<Name, Tracked> graphs = new LinkedHashMap<>();

  /**
   * The sets whose graphs may need work. Graphs are not built while an entry is applied, because
   * their reads would count as the entry's work.
   */
  private final LinkedHashSet<Name> active = new LinkedHashSet<>();

  /** The sets from a snapshot or from old log entries whose graphs are not built yet. */
  private final Set<Name> restoring = new LinkedHashSet<>();

  /**
   * The vector sets that still need a graph, in migrating slots that are completely copied here but
   * still served by their old group.
   */
  private final Set<Name> arriving = new LinkedHashSet<>();

  /** The sets that have been searched with a filter, and so may have cached attribute columns. */
  private final Set<Name> filtered = new LinkedHashSet<>();

  private final ArrayDeque<VectorIndex> closing = new ArrayDeque<>(0);

  /** One file is read or written at a time, since a replica may have thousands of sets. */
  private @Nullable SavedGraph lastTransfer;

  private boolean hasReplayed;
  private boolean hasUndoableChanges;
  private long bytes;
  private long bytesAtTick;

  /**
   * {@code isCatchingUp} tells whether the last applied entry is older than the replica's start.
   */
  SetGraphs(int group, Keyspace keyspace, LaneIndexes lane, BooleanSupplier isCatchingUp) {
    this.group = group;
    this.keyspace = keyspace;
    this.lane = lane;
    this.isCatchingUp = isCatchingUp;
    suspended = new SuspendedSearches(lane.usage()::heapLeft, lane::addQueryBytes);
  }

  @Override
  public void changed(int slot, long id, int number) {
    Name name = new Name(slot, id);
    Tracked tracked = graphs.get(name);
    if (tracked != null) {
      tracked.graph.changed(number);
    }
    suspended.changed(id, number);
    hasUndoableChanges |= keyspace.journals().isUndoable();
    discovered(name);
  }

  /**
   * Drops a replaced set's cached attribute columns and suspended searches. Nothing is dropped
   * while a transaction is being undone. An undo reverts only changes that were reported, and no
   * column holds those changes.
   */
  @Override
  public void replaced(long id) {
    if (!keyspace.journals().isUndoing()) {
      hasUndoableChanges |= keyspace.journals().isUndoable();
      suspended.drop(id);
      dropColumns(name -> name.id == id);
    }
  }

  private void dropColumns(Predicate<Name> isOutdated) {
    for (Iterator<Name> each = filtered.iterator(); each.hasNext(); ) {
      Name name = each.next();
      if (isOutdated.test(name)) {
        Objects.requireNonNull(graphs.get(name)).graph.columns.clear();
        each.remove();
      }
    }
  }

  private void discovered(Name name) {
    if (!hasReplayed || isCatchingUp.getAsBoolean()) {
      restoring.add(name);
    }
    activate(name);
  }

  private void activate(Name name) {
    if (active.add(name)) {
      lane.activate(this);
    }
  }

  @Override
  public @Nullable GraphSearch nearest(ElementPages elements, byte[] stored, GraphQuery query) {
    Name name = new Name(elements);
    Tracked tracked = graphs.get(name);
    if (tracked == null
        || find(name) == null
        || !catchUp(tracked.graph, elements, BYTES_BEFORE_SEARCH)) {
      activate(name);
      return null;
    }
    return tracked.graph.nearest(stored, query);
  }

  @Override
  public @Nullable AttributeColumns columns(ElementPages elements) {
    Name name = new Name(elements);
    Tracked tracked = graphs.get(name);
    if (tracked == null) {
      return null;
    }
    filtered.add(name);
    return tracked.graph.columns;
  }

  @Override
  public boolean mayFillColumns() {
    return !lane.isFull() && !(hasUndoableChanges && keyspace.journals().isUndoable());
  }

  @Override
  public SuspendedSearches suspended() {
    return suspended;
  }

  /**
   * Copies a set's changed vectors into its graph, and returns whether the graph is current. Far
   * above the memory limit the graph does not grow, and searches read the stored vectors instead.
   */
  private boolean catchUp(SetGraph graph, ElementPages elements, int most) {
    boolean mayCopy = !lane.isFarOver() || elements.size() <= graph.index.size();
    return graph.catchUp(elements, mayCopy ? most : 0);
  }

  /** Returns null unless the set exists and should keep its graph. */
  private @Nullable ElementPages find(Name name) {
    ElementPages elements = ElementPages.find(keyspace, name.slot, name.id);
    Tracked tracked = graphs.get(name);
    boolean isKept =
        elements != null
            && elements.size() >= ElementPages.GRAPH_FROM / 2
            && !keyspace.writer().pages().isDetached(name.slot, name.id)
            && (tracked == null
                || (tracked.graph.format.equals(elements.format()) && !tracked.graph.isLost()));
    return isKept ? elements : null;
  }

  /**
   * Whether searches on this replica would have to scan because graphs are not built yet, as after
   * a restart or after installing a leader's snapshot.
   */
  boolean isRestoring() {
    VectorGraphs sets = hasReplayed ? null : VectorGraphs.of(keyspace);
    return !restoring.isEmpty() || (sets != null && sets.hasArrived());
  }

  /** Whether a set of this arriving slot waits for its graph. */
  boolean isBuilding(int slot) {
    return !arriving.isEmpty() && arriving.stream().anyMatch(name -> name.slot == slot);
  }

  /**
   * Called after a piece of a migrating slot was applied. If the piece completes the copy, the
   * graphs of the slot's vector sets are started. A piece with pub/sub subscriptions starts no
   * graphs: the slot is already frozen by then, and must not wait for them.
   */
  void onPiece(SlotChange.Piece piece) {
    arriving.removeIf(name -> name.slot == piece.slot());
    VectorGraphs sets = VectorGraphs.of(keyspace);
    if (sets == null
        || piece.last()
        || !SlotCopy.completes(piece)
        || piece.mailboxes().length > 0) {
      return;
    }
    sets.visitArriving(
        keyspace,
        piece.slot(),
        entry -> {
          Name name = nameOf(entry);
          if (!graphs.containsKey(name)) {
            arriving.add(name);
            activate(name);
          }
        });
  }

  private Name nameOf(long entry) {
    return new Name(keyspace.writer().slotOf(entry), ElementPages.idOf(keyspace, entry));
  }

  /**
   * Looks for vector sets that were added, removed or changed without notice. Returns whether the
   * memory use has changed.
   *
   * @param isReplayed whether all log entries from before the replica's start are applied. No graph
   *     is begun until then, because a saved graph would not match an earlier state of its set.
   */
  boolean tick(boolean isReplayed) {
    VectorGraphs sets = VectorGraphs.of(keyspace);
    if (sets != null) {
      if (sets.keeper() == null) { // The keyspace was cleared, and has reported no changes since.
        dropColumns(_ -> true);
        suspended.clear();
        sets.keeper(this);
        lane.opened(this);
      }
      sets.takeArrived(keyspace, entry -> discovered(nameOf(entry)));
    }
    if (isReplayed && !hasReplayed) {
      hasReplayed = true;
      restoring.forEach(this::activate);
      arriving.forEach(this::activate);
    }
    hasUndoableChanges &= keyspace.journals().suspendedBytes() > 0;
    for (int left = Math.min(CHECKS_OF_TICK, graphs.size()); left > 0; left--) {
      Map.Entry<Name, Tracked> next = graphs.firstEntry();
      graphs.putLast(next.getKey(), next.getValue());
      ElementPages elements = find(next.getKey());
      SetGraph graph = next.getValue().graph;
      if (elements == null) {
        drop(next.getKey());
        continue;
      }
      count(next.getValue(), graph.figures()); // filters may have added columns
      if (!graph.catchUp(elements, 0) || graph.index.hasWork()) {
        activate(next.getKey());
      }
    }
    boolean hasChanged = bytes != bytesAtTick;
    bytesAtTick = bytes;
    return hasChanged;
  }

  /** Starts saving a graph that is due. Called at each tick of the lane. */
  void onLaneTick(long now) {
    suspended.expire(now);
    for (Tracked tracked : graphs.values()) {
      if (tracked.file != null && !isTransferring()) {
        lastTransfer = tracked.file;
        tracked.file.tick(now, group);
      }
    }
  }

  private boolean isTransferring() {
    return lastTransfer != null && lastTransfer.isTransferring();
  }

  /** The keys of the saved graphs that are still of use. */
  Stream<Long> fileKeys() {
    return Stream.concat(graphs.keySet().stream(), restoring.stream()).map(Name::fileKey);
  }

  /** Works for a slice, and returns whether nothing is left to do. */
  boolean work(Slice slice) {
    while (!closing.isEmpty() && slice.take(Slice.STEP)) {
      if (closing.element().closeStep()) {
        closing.remove();
      }
    }
    LaneIndexes.rotate(active);
    while (!active.isEmpty() && slice.take(Slice.STEP)) {
      if (!step(active.getFirst())) {
        active.removeFirst();
      }
    }
    return closing.isEmpty() && active.isEmpty();
  }

  /** Returns whether the set needs another step. */
  private boolean step(Name name) {
    ElementPages elements = find(name);
    if (elements == null) {
      drop(name);
      return false;
    }
    // Build no graph from an incomplete copy of a slot, whose pages may be inconsistent.
    if (keyspace.hidden().contains(name.slot) && !arriving.contains(name)) {
      restoring.remove(name);
      return false;
    } else if (!hasReplayed) {
      return false;
    }
    Tracked tracked = graphs.computeIfAbsent(name, _ -> new Tracked(new SetGraph(elements)));
    if (tracked.firstSize == 0 || isCatchingUp.getAsBoolean()) {
      tracked.firstSize = elements.size();
    }
    boolean isCurrent = catchUp(tracked.graph, elements, BYTES_OF_STEP);
    boolean links = isCurrent ? openFile(name, tracked) : lane.isFarOver();
    if (links) {
      tracked.graph.index.work(WORK_OF_STEP);
      if (!isCurrent || tracked.isBuilt()) {
        endWait(name);
      }
    }
    count(tracked, tracked.graph.figures());
    return !links || tracked.graph.index.hasWork();
  }

  /**
   * Loads the saved graph of a restored set. Returns false if another file's transfer must finish
   * first.
   */
  private boolean openFile(Name name, Tracked tracked) {
    GraphFiles files = lane.files();
    if (tracked.file != null || files == null) {
      return true;
    } else if (restoring.contains(name) && isTransferring()) {
      return false;
    }
    Runnable resume =
        () -> {
          if (graphs.containsKey(name)) {
            activate(name);
          }
        };
    tracked.file = new SavedGraph(files, name.fileKey(), tracked.graph.index, resume);
    if (restoring.contains(name)) {
      lastTransfer = tracked.file;
      tracked.file.load(List.of(group));
    }
    return true;
  }

  private void endWait(Name name) {
    restoring.remove(name);
    arriving.remove(name);
  }

  private void drop(Name name) {
    endWait(name);
    filtered.remove(name);
    Tracked tracked = graphs.remove(name);
    if (tracked != null) {
      suspended.drop(name.id);
      count(tracked, SearchUsage.Figures.NONE);
      closing.add(tracked.graph.retire());
      lane.activate(this);
    }
  }

  private void count(Tracked tracked, SearchUsage.Figures now) {
    lane.usage().replace(tracked.counted, now);
    bytes += now.indexBytes() - tracked.counted.indexBytes();
    tracked.counted = now;
  }

  long bytes() {
    return bytes;
  }

  void close() {
    VectorGraphs sets = VectorGraphs.of(keyspace);
    if (sets != null) {
      sets.keeper(null);
    }
    List.copyOf(graphs.keySet()).forEach(this::drop);
    closing.forEach(VectorIndex::close);
    closing.clear();
    active.clear();
    suspended.clear();
    lane.closed(this);
  }
}
