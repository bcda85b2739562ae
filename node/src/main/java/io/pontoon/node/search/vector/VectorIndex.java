package io.pontoon.node.search.vector;

import io.pontoon.node.store.memory.KeyHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field, by document number, for one thread. Tables are indexed by that number,
 * so the caller should reuse the numbers of deleted documents.
 *
 * <p>A change is visible to the next search. Linking it into the graph is background work, for
 * which the caller gives budgets to {@link #work}.
 */
@NullMarked
public final class VectorIndex implements AutoCloseable {
  /** The units of work that take about a millisecond. */
  public static final long SLICE = 1_000_000;

  private final VectorOptions options;
  private final Space space;
  private final Nodes nodes;
  private final @Nullable Graph graph;

  public VectorIndex(VectorOptions options) {
    this.options = options;
    space = new Space(options);
    nodes = new Nodes(space.storedBytes());
    graph = options.hnsw() ? new Graph(options, space, nodes) : null;
  }

  public VectorOptions options() {
    return options;
  }

  /**
   * Replaces a document's vectors. A vector that is unchanged and at the same position keeps its
   * links.
   *
   * @param blobs little-endian, each of {@link VectorOptions#blobBytes}
   */
  public void put(int document, List<byte[]> blobs) {
    List<byte[]> vectors = new ArrayList<>(blobs.size());
    for (byte[] blob : blobs) {
      vectors.add(space.prepare(blob));
    }
    List<Integer> old = new ArrayList<>();
    while (contains(document)) {
      old.add(nodes.detachFirst(document));
    }
    Deque<Integer> replaced = new ArrayDeque<>(0);
    // The last vector is attached first, so that the nodes are in the order of the vectors.
    for (int i = Math.max(vectors.size(), old.size()) - 1; i >= 0; i--) {
      byte[] vector = i < vectors.size() ? vectors.get(i) : null;
      int node = i < old.size() ? old.get(i) : Nodes.NONE;
      if (vector != null && node != Nodes.NONE && holds(node, vector)) {
        nodes.attach(node, document);
        continue;
      }
      if (node != Nodes.NONE && graph != null && graph.copies().isCopy(node)) {
        // Delete a vector's duplicates before its original. Deleting the original first would make
        // it take over a duplicate's document, but this duplicate no longer has one.
        replaced.addFirst(node);
      } else if (node != Nodes.NONE) {
        replaced.addLast(node);
      }
      if (vector != null) {
        add(document, vector);
      }
    }
    replaced.forEach(this::delete);
    if (nodes.size() == 0 && !old.isEmpty()) {
      close();
    }
  }

  public void remove(int document) {
    put(document, List.of());
  }

  /** Gives a document's vectors, with their links, to a number that has none. */
  public void renumber(int document, int to) {
    Deque<Integer> moved = new ArrayDeque<>(1);
    while (contains(document)) {
      moved.push(nodes.detachFirst(document));
    }
    moved.forEach(node -> nodes.attach(node, to));
  }

  private boolean holds(int node, byte[] vector) {
    return KeyHash.same(vector, 0, vector.length, nodes.vector(node));
  }

  private void add(int document, byte[] vector) {
    int node = nodes.add(vector);
    nodes.attach(node, document);
    if (graph != null) {
      graph.add(node, vector);
    }
  }

  private void delete(int node) {
    if (graph == null) {
      nodes.free(node);
    } else {
      graph.delete(node);
    }
  }

  public boolean contains(int document) {
    return nodes.first(document) != Nodes.NONE;
  }

  /**
   * Begins a search for the k nearest documents.
   *
   * @param efRuntime 0 for the field's default
   * @param tieOrder compares two documents at the same distance
   */
  public NearestSearch nearest(
      byte[] blob, int k, int efRuntime, Candidates candidates, IntBinaryOperator tieOrder) {
    // If only a share of the documents is visible, other lanes search the rest, so this walk keeps
    // proportionally fewer candidates.
    double kept = candidates.share() * (efRuntime > 0 ? efRuntime : options.efRuntime());
    int ef = Math.max(Math.max(1, k), (int) Math.ceil(kept));
    return new NearestSearch(this, blob, k, ef, candidates, tieOrder);
  }

  /**
   * Begins a search for all documents within a radius.
   *
   * @param epsilon 0 for the field's default
   */
  public RangeSearch within(byte[] blob, double radius, double epsilon, Candidates candidates) {
    // Distances have the precision of a float, so a radius of 0.1 must include 0.1f.
    double bound = options.type() == VectorType.FLOAT64 ? radius : (float) radius;
    return new RangeSearch(
        this, blob, bound, epsilon > 0 ? epsilon : options.epsilon(), candidates);
  }

  public boolean hasWork() {
    return graph != null && graph.hasWork();
  }

  /**
   * Links pending vectors and repairs deletions within about this budget. Returns the units spent.
   */
  public long work(long budget) {
    long before = space.work();
    if (graph != null) {
      graph.work(space.limit(budget));
    }
    return space.work() - before;
  }

  /** Begins to save the graph; null if there is none, or another transfer is open. */
  public @Nullable GraphSaver save() {
    if (graph == null || graph.transfer() != null || graph.linkedCount() == 0) {
      return null;
    }
    GraphSaver saver = new GraphSaver(graph);
    graph.setTransfer(saver);
    return saver;
  }

  /** Begins to load a saved graph; null unless there are vectors and none of them is linked. */
  public @Nullable GraphLoader load() {
    if (graph == null || graph.transfer() != null || !graph.isEmpty() || pending() == 0) {
      return null;
    }
    GraphLoader loader = new GraphLoader(graph);
    graph.setTransfer(loader);
    return loader;
  }

  /** The number of vectors. */
  public int size() {
    return nodes.size();
  }

  /** The number of vectors that wait to be linked into the graph. */
  public int pending() {
    return graph == null ? 0 : graph.pendingCount();
  }

  /** The number of deleted vectors that the graph still holds. */
  public int deleted() {
    return graph == null ? 0 : graph.deletedCount();
  }

  /** The memory of those vectors, which background work will free. */
  public long deletedBytes() {
    return deleted() == 0 ? 0 : bytes() / (size() + deleted()) * deleted();
  }

  /** How many vectors background work has linked so far, which tells how old a saved graph is. */
  public long insertions() {
    return graph == null ? 0 : graph.insertions();
  }

  /** The memory in use outside the heap. */
  public long bytes() {
    return nodes.bytes()
        + (graph == null
            ? 0
            : graph.links().rowBytes()
                + nodes.usedPart(graph.links().tableBytes() + graph.copies().bytes()));
  }

  /** Removes all vectors and frees the memory. */
  @Override
  public void close() {
    if (graph != null) {
      graph.clear();
    }
    nodes.clear();
    space.clear();
  }

  /**
   * Frees a part of the memory; returns whether all is freed. No other method may be called between
   * the steps.
   */
  public boolean closeStep() {
    if (graph != null) {
      graph.clear();
    }
    if (nodes.releaseLastChunk()) {
      return false;
    }
    close();
    return true;
  }

  Space space() {
    return space;
  }

  Nodes nodes() {
    return nodes;
  }

  @Nullable Graph graph() {
    return graph;
  }
}
