package io.pontoon.node.replica.search;

import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorOptions;
import io.pontoon.node.store.memory.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The saved graphs of one index: one for each of its HNSW fields. */
@NullMarked
final class IndexGraphs {
  private final List<SavedGraph> graphs = new ArrayList<>(0);
  private final List<Long> keys = new ArrayList<>(0);
  private boolean hasLoaded;

  /** {@code files} is null for a lane without a disk. */
  IndexGraphs(
      @Nullable GraphFiles files,
      IndexEntry entry,
      Map<String, VectorIndex> fields,
      Runnable resumeWork) {
    fields.forEach((field, index) -> {
      if (files != null && index.options().hnsw()) {
        keys.add(key(entry, field, index.options()));
        graphs.add(new SavedGraph(files, keys.getLast(), index, resumeWork));
      }
    });
  }

  /**
   * The key of a graph's file. It omits the index's ID, so that the graph survives {@code
   * FT.ALTER}.
   */
  private static long key(IndexEntry entry, String field, VectorOptions options) {
    String metric = options.metric().name();
    String quality = options.m() + " " + options.efConstruction();
    byte[] name =
        LiveIndex.bytes(String.join("\n", entry.keyspace(), entry.name(), field, metric, quality));
    return KeyHash.of(name, 0, name.length, 0) >>> 1;
  }

  /** The keys of the graphs' files. */
  List<Long> keys() {
    return keys;
  }

  /**
   * The IDs of the graph files that this group must keep. A group keeps a graph's file unless the
   * graph is known to be saved with another group.
   */
  List<Long> keysOf(int group) {
    return IntStream.range(0, keys.size())
        .filter(i -> graphs.get(i).mayBeSavedWith(group))
        .mapToObj(keys::get)
        .toList();
  }

  /** Starts loading the graphs on the first call. Call it before any work on them. */
  void loadOnce(Supplier<List<Integer>> groups) {
    if (!hasLoaded) {
      hasLoaded = true;
      graphs.forEach(graph -> graph.load(groups.get()));
    }
  }

  boolean hasBegun() {
    return hasLoaded;
  }

  void tick(long now, int group) {
    graphs.forEach(graph -> graph.tick(now, group));
  }
}
