package io.pontoon.node.search.vector;

import java.util.Arrays;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.roaringbitmap.RoaringBitmap;

/** The search for the k documents nearest to a vector. */
@NullMarked
public final class NearestSearch extends VectorSearch {
  private static final int HEAP_WORK = 200;
  private static final int MAX_WIDENINGS = 3;

  /**
   * If more nodes than this share one vector, one of them is assumed to pass the search's filter,
   * without testing the rest.
   */
  private static final int COPIES_TESTED = 16;

  private final int k;
  private final IntBinaryOperator tieOrder;
  private final RoaringBitmap held = new RoaringBitmap();

  // A binary heap with the worst result on top; finish sorts it in place.
  private int[] documents = new int[16];
  private double[] distances = new double[16];
  private int heapSize;
  private int size;
  private int ef;
  private int widenings;

  NearestSearch(
      VectorIndex index,
      byte[] blob,
      int k,
      int ef,
      Candidates candidates,
      IntBinaryOperator tieOrder) {
    super(index, blob, candidates, ef);
    this.k = k;
    this.ef = ef;
    this.tieOrder = tieOrder;
  }

  /** The number of results, once the search is done. */
  public int size() {
    return size;
  }

  /** The document of a result; the nearest has index 0. */
  public int document(int index) {
    return documents[index];
  }

  public double distance(int index) {
    return distances[index];
  }

  @Override
  public long heapBytes() {
    return super.heapBytes() + (long) documents.length * (2 * Integer.BYTES + Double.BYTES);
  }

  @Override
  void offer(int document, double distance) {
    if (size == k && (k == 0 || compare(document, distance, 0) >= 0)) {
      return;
    }
    if (!held.checkedAdd(document)) {
      return;
    }
    space.charge(HEAP_WORK);
    if (size == k) {
      held.remove(documents[0]);
      siftDown(document, distance);
      return;
    }
    if (size == documents.length) {
      documents = Arrays.copyOf(documents, Math.min(k, 2 * size));
      distances = Arrays.copyOf(distances, documents.length);
    }
    int at = size++;
    heapSize = size;
    for (; at > 0 && compare(document, distance, (at - 1) / 2) > 0; at = (at - 1) / 2) {
      set(at, documents[(at - 1) / 2], distances[(at - 1) / 2]);
    }
    set(at, document, distance);
  }

  /** Replaces the top of the heap. */
  private void siftDown(int document, double distance) {
    int at = 0;
    for (int child = 1; child < heapSize; child = 2 * at + 1) {
      if (child + 1 < heapSize && compare(documents[child], distances[child], child + 1) < 0) {
        child++;
      }
      if (compare(document, distance, child) >= 0) {
        break;
      }
      set(at, documents[child], distances[child]);
      at = child;
    }
    set(at, document, distance);
  }

  private int compare(int document, double distance, int at) {
    int order = Double.compare(distance, distances[at]);
    if (order != 0) {
      return order;
    }
    space.charge(HEAP_WORK / 4);
    return tieOrder.applyAsInt(document, documents[at]);
  }

  private void set(int at, int document, double distance) {
    documents[at] = document;
    distances[at] = distance;
  }

  @Override
  void enterLowestLevel(Walk walk) {
    walk.descend(ef, this::hasCandidate);
  }

  private boolean hasCandidate(int original) {
    int tested = 0;
    for (int node = original; node != Nodes.NONE; node = nextCopy(node)) {
      if (candidates.contains(nodes.document(node)) || ++tested > COPIES_TESTED) {
        return true;
      }
    }
    return false;
  }

  @Override
  boolean wants(float distance) {
    return size < k
        || Float.compare(distance - space.graphError(distance), (float) distances[0]) <= 0;
  }

  @Override
  boolean isSatisfied(Walk walk) {
    // Count only the documents that the graph walk has found. The result heap may also be full of
    // unlinked vectors, which says nothing about the walk.
    NodeSet found = new NodeSet(k);
    for (int i = 0; i < walk.best().size() && found.size() < k; i++) {
      int node = NodeHeap.node(walk.best().get(i));
      for (int left = k + COPIES_TESTED; left > 0 && node != Nodes.NONE; left--) {
        if (candidates.contains(nodes.document(node))) {
          found.add(nodes.document(node));
        }
        node = nextCopy(node);
      }
    }
    return found.size() >= k && size == k && (k == 0 || Double.isFinite(distances[0]));
  }

  /**
   * Prepares a graph walk that keeps more nodes. The last walk may have found fewer than k
   * documents, because several of its nodes can belong to one document.
   */
  @Override
  boolean widen() {
    ef *= 4;
    return ++widenings <= MAX_WIDENINGS;
  }

  @Override
  boolean finish(long limit) {
    while (heapSize > 1 && space.work() < limit) {
      space.charge(HEAP_WORK);
      int last = --heapSize;
      int document = documents[last];
      double distance = distances[last];
      set(last, documents[0], distances[0]);
      siftDown(document, distance);
    }
    return heapSize <= 1;
  }
}
