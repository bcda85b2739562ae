package io.pontoon.node.replica.search;

import io.pontoon.node.command.vector.ElementPages;
import io.pontoon.node.search.vector.Candidates;
import io.pontoon.node.search.vector.NearestSearch;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.VectorGraphs;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The graphs of one replica's large vector sets. They are built and freed in the lane's turns for
 * search, and their memory counts as that of search indexes.
 */
@NullMarked
final class SetGraphs implements VectorGraphs.Keeper {
  /** A search first copies up to so many bytes of changed vectors, in about a millisecond. */
  private static final int BYTES_BEFORE_SEARCH = 256 << 10;

  private static final int BYTES_OF_STEP = 16 << 10;
  private static final long WORK_OF_STEP = VectorIndex.SLICE / 16;
  private static final int WORK_OF_EFFORT = 5;
  private static final int CHECKS_OF_TICK = 64;

  private record Name(int slot, long id) {}

  private static final class Tracked {
    final SetGraph graph;
    SearchUsage.Figures counted = SearchUsage.Figures.NONE;

    Tracked(SetGraph graph) {
      this.graph = graph;
    }
  }

  private final Keyspace keyspace;
  private final LaneIndexes lane;
  private final LinkedHashMap<Name, Tracked> graphs = new LinkedHashMap<>();

  /** The sets that may need work. They get their graphs outside apply, which counts all reads. */
  private final LinkedHashSet<Name> active = new LinkedHashSet<>();

  private final ArrayDeque<VectorIndex> closing = new ArrayDeque<>(0);
  private long bytes;
  private long bytesAtTick;

  SetGraphs(Keyspace keyspace, LaneIndexes lane) {
    this.keyspace = keyspace;
    this.lane = lane;
  }

  @Override
  public void changed(int slot, long id, int number) {
    Name name = new Name(slot, id);
    Tracked tracked = graphs.get(name);
    if (tracked != null) {
      tracked.graph.changed(number);
    }
    activate(name);
  }

  private void activate(Name name) {
    if (active.add(name)) {
      lane.activate(this);
    }
  }

  @Override
  public int @Nullable [] nearest(
      int slot, long id, byte[] query, int count, int ef, IntPredicate filter, LongConsumer steps) {
    Name name = new Name(slot, id);
    Tracked tracked = graphs.get(name);
    ElementPages elements = find(name);
    if (tracked == null
        || elements == null
        || !catchUp(tracked.graph, elements, BYTES_BEFORE_SEARCH)) {
      activate(name);
      return null;
    }
    NearestSearch search =
        tracked.graph.index.nearest(
            tracked.graph.padded(query),
            count,
            ef,
            new Candidates(null, filter, false),
            Integer::compare);
    while (!search.done()) {
      steps.accept(search.step(VectorIndex.SLICE) / WORK_OF_EFFORT);
    }
    int[] numbers = new int[search.size()];
    Arrays.setAll(numbers, search::document);
    return numbers;
  }

  /** Far above the memory limit a graph does not grow, and searches read the stored vectors. */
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
   * Looks for sets that have come, gone or changed unnoticed. Returns whether the memory has
   * changed.
   */
  boolean tick() {
    VectorGraphs sets = VectorGraphs.of(keyspace);
    if (sets != null) {
      sets.keeper(this);
      sets.takeArrived(
          keyspace,
          entry ->
              activate(
                  new Name(keyspace.writer().slotOf(entry), ElementPages.idOf(keyspace, entry))));
    }
    for (int left = Math.min(CHECKS_OF_TICK, graphs.size()); left > 0; left--) {
      Map.Entry<Name, Tracked> next = graphs.firstEntry();
      graphs.putLast(next.getKey(), next.getValue());
      ElementPages elements = find(next.getKey());
      SetGraph graph = next.getValue().graph;
      if (elements == null) {
        drop(next.getKey());
      } else if (!graph.catchUp(elements, 0) || graph.index.hasWork()) {
        activate(next.getKey());
      }
    }
    boolean hasChanged = bytes != bytesAtTick;
    bytesAtTick = bytes;
    return hasChanged;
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
    Tracked tracked = graphs.computeIfAbsent(name, _ -> new Tracked(new SetGraph(elements)));
    boolean copies = !catchUp(tracked.graph, elements, BYTES_OF_STEP) && !lane.isFarOver();
    if (!copies) {
      tracked.graph.index.work(WORK_OF_STEP);
    }
    count(tracked, tracked.graph.figures());
    return copies || tracked.graph.index.hasWork();
  }

  private void drop(Name name) {
    Tracked tracked = graphs.remove(name);
    if (tracked != null) {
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
  }
}
