package io.pontoon.node.replica.search;

import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.search.vector.VectorIndex;
import io.pontoon.node.search.vector.VectorOptions;
import io.pontoon.node.store.memory.KeyHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The saved graphs of one index: one for each of its HNSW fields. */
@NullMarked
final class IndexGraphs {
  private final List<SavedGraph> graphs = new ArrayList<>(0);
  private final List<Long> keys = new ArrayList<>(0);
  private boolean hasLoaded;

  /** {@code files}: null for a replica without a disk. */
  IndexGraphs(
      @Nullable GraphFiles files,
      IndexEntry entry,
      Map<String, VectorIndex> fields,
      Runnable resumeWork) {
    fields.forEach(
        (field, index) -> {
          if (files != null && index.options().hnsw()) {
            keys.add(key(entry, field, index.options()));
            graphs.add(new SavedGraph(files, keys.getLast(), index, resumeWork));
          }
        });
  }

  /** It leaves out the index's ID, so that a graph outlives {@code FT.ALTER}. */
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

  /** Call this before each work on the graphs. The first call begins to load them. */
  void loadOnce() {
    if (!hasLoaded) {
      hasLoaded = true;
      graphs.forEach(SavedGraph::load);
    }
  }

  void tick(long now) {
    graphs.forEach(graph -> graph.tick(now));
  }
}
