package io.pontoon.node.search.index;

import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.TableMemory;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Adds a {@link CompositeIndex} for a tag field and a numeric field once queries have spent about
 * as much on intersecting them as building it costs. A schema cannot declare one, and indexing all
 * pairs would be too expensive.
 */
@NullMarked
public final class Composites {
  private static final int INDEXES_MAX = 4;
  private static final int OBSERVED_MAX = 64;

  /**
   * Queries that test fewer documents than this are not counted, because they would gain too
   * little.
   */
  private static final int TESTED_MIN = 512;

  /** An index is built once queries have tested this multiple of its number of entries. */
  private static final int BUILD_COST = 4;

  private record Pair(Terms tags, NumberIndex numbers) {}

  private final TableMemory memory;
  private final Map<Pair, CompositeIndex> indexes = new LinkedHashMap<>();
  private final Map<Pair, Long> tested = new LinkedHashMap<>();
  private @Nullable CompositeIndex building;

  Composites(TableMemory memory) {
    this.memory = memory;
  }

  /**
   * Returns the composite index of two fields. If there is none, it returns null and records that
   * the query tests about {@code documents} instead.
   */
  public @Nullable CompositeIndex find(Terms tags, NumberIndex numbers, long documents) {
    Pair pair = new Pair(tags, numbers);
    CompositeIndex index = indexes.get(pair);
    if (index != null) {
      return index.isComplete() && tags.end() <= CompositeIndex.TAGS_MAX ? index : null;
    }
    if (tested.size() > OBSERVED_MAX) {
      tested.clear();
    }
    if (documents >= TESTED_MIN
        && building == null
        && indexes.size() < INDEXES_MAX
        && tested.merge(pair, documents, Long::sum) > BUILD_COST * tags.records()) {
      building = new CompositeIndex(memory, tags, numbers);
      indexes.put(pair, building);
    }
    return null;
  }

  public boolean isBuilding() {
    return building != null;
  }

  /**
   * Continues building. Queries may be open, but no update may be in progress. All document IDs are
   * below {@code end}.
   */
  public void build(int end, Budget budget) {
    if (building != null) {
      building.build(end, budget);
      building = building.isComplete() ? null : building;
    }
  }

  /**
   * Queues the updates of a document in all composite indexes. Call it before the document's fields
   * add their own work to the front of {@code todo}.
   */
  void update(int document, Deque<Work> todo) {
    indexes.values().forEach(index -> todo.add(index.update(document, todo)));
  }
}
