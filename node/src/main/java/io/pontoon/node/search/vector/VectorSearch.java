package io.pontoon.node.search.vector;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * A resumable search of a vector index. It holds no native memory, so it may be abandoned, and the
 * index may change between its steps.
 *
 * <p>Few candidates are compared one by one, which is exact. Otherwise the search compares with the
 * pending vectors and walks the graph. If the walk becomes as costly as a scan, the search switches
 * to scanning.
 */
@NullMarked
public abstract sealed class VectorSearch permits NearestSearch, RangeSearch {
  /**
   * Up to this many candidates are always scanned, which makes the results of small indexes exact.
   */
  private static final int ALWAYS_SCANNED = 1024;

  /** About how many nodes a walk visits for each candidate that it keeps. */
  private static final int VISITS_PER_EF = 10;

  /** The most nodes that a walk visits, which bounds its heap. */
  private static final int MAX_VISITS = 1 << 17;

  private static final int BYTES_OF_VISIT = 32;
  private static final int DOCUMENT_WORK = 20;

  private enum Phase {
    SCAN,
    PENDING,
    WALK,
    COLLECT,
    FINISH,
    DONE
  }

  final Candidates candidates;
  final Nodes nodes;
  final Space space;
  private final @Nullable Graph graph;
  private final byte[] query;

  /** For each offered node whose vector has duplicates, the next duplicate to offer. */
  private final Deque<Integer> copies = new ArrayDeque<>(0);

  private @Nullable Walk walk;
  private Phase phase = Phase.SCAN;
  private long[] found = new long[0];
  private int next;
  private int maxVisits;
  private boolean endsAtMaxVisits;

  /**
   * @param ef how many nodes the walk keeps
   */
  VectorSearch(VectorIndex index, byte[] blob, Candidates candidates, int ef) {
    this.candidates = candidates;
    space = index.space();
    nodes = index.nodes();
    graph = index.graph();
    query = space.prepare(blob);
    RoaringBitmap filter = candidates.filter();
    int count =
        Math.min(
            nodes.size(),
            filter == null ? (int) (nodes.size() * candidates.share()) : filter.getCardinality());
    maxVisits = Math.min(count, MAX_VISITS);
    if (graph != null && graph.isSearchable() && !candidates.exact() && count > ALWAYS_SCANNED) {
      double visits = (double) ef * VISITS_PER_EF * (nodes.size() + graph.deletedCount()) / count;
      if (visits < maxVisits && graph.linkedCount() > ALWAYS_SCANNED / 2) {
        phase = Phase.PENDING;
      }
    }
  }

  /** Takes a candidate, possibly for the second time. */
  abstract void offer(int document, double distance);

  /** Moves the walk from level 1 to level 0. */
  abstract void enterLowestLevel(Walk walk);

  /** Whether a document at this distance could still be a result. */
  abstract boolean wants(float distance);

  /** Whether the results of the walk are enough; if not, it is repeated or a scan follows. */
  abstract boolean isSatisfied(Walk walk);

  /** Prepares a wider walk, if that can help. */
  abstract boolean widen();

  /** Completes the results until the work reaches the limit. Returns whether they are complete. */
  abstract boolean finish(long limit);

  /**
   * Lowers the number of nodes after which a walk switches to the scan.
   *
   * @param ends whether the search ends there instead, with the results of the walk so far
   */
  public final void limitWalk(long visits, boolean ends) {
    if (visits < maxVisits) {
      maxVisits = (int) visits;
      endsAtMaxVisits = ends;
    }
  }

  /** An estimate of the heap that the search holds between steps. */
  public long heapBytes() {
    return query.length
        + (long) found.length * Long.BYTES
        + (walk == null ? 0 : (long) walk.visited() * BYTES_OF_VISIT);
  }

  public final boolean done() {
    return phase == Phase.DONE;
  }

  /** Works within about this budget, and returns the units spent. */
  public final long step(long budget) {
    long before = space.work();
    long limit = space.limit(budget);
    space.setOrigin(query);
    while (phase != Phase.DONE && space.work() < limit) {
      if (!copies.isEmpty()) {
        space.charge(DOCUMENT_WORK);
        offerNode(copies.pop());
        continue;
      }
      switch (phase) {
        case SCAN -> scan(limit);
        case FINISH -> phase = finish(limit) ? Phase.DONE : Phase.FINISH;
        default -> searchGraph(limit);
      }
    }
    return space.work() - before;
  }

  /** Computes any document's distance immediately; NaN if it has no vector. */
  public final double distanceOf(int document) {
    space.setOrigin(query);
    return nodes.distance(space, document);
  }

  private void scan(long limit) {
    RoaringBitmap filter = candidates.filter();
    PeekableIntIterator matches = filter == null ? null : filter.getIntIterator();
    if (matches != null) {
      matches.advanceIfNeeded(next);
    }
    while (space.work() < limit) {
      int document =
          matches == null ? next : matches.hasNext() ? matches.next() : Integer.MAX_VALUE;
      if (document >= nodes.documentLimit()) {
        phase = Phase.FINISH;
        return;
      }
      next = document + 1;
      space.charge(DOCUMENT_WORK);
      if (nodes.first(document) != Nodes.NONE && candidates.visible().test(document)) {
        offer(document, nodes.distance(space, document));
      }
    }
  }

  private void searchGraph(long limit) {
    if (graph == null || !graph.isSearchable()) {
      beginScan();
    } else if (phase == Phase.PENDING) {
      scanPending(graph, limit);
    } else if (walk == null) {
      walk = new Walk(graph);
      descend(walk);
    } else if (phase == Phase.WALK) {
      advance(walk, limit);
    } else {
      collect(walk);
    }
  }

  /**
   * Compares the query with the vectors that are not yet linked into the graph. This precedes the
   * graph walk, so that the walk finds any vector that is linked in between.
   */
  private void scanPending(Graph graph, long limit) {
    PeekableIntIterator pending = graph.pending().getIntIterator();
    pending.advanceIfNeeded(next);
    while (pending.hasNext() && space.work() < limit) {
      int node = pending.next();
      next = node + 1;
      space.charge(DOCUMENT_WORK);
      offerNode(node);
    }
    if (!pending.hasNext()) {
      phase = Phase.WALK;
    }
  }

  /** Offers a node's document with the smallest distance of all its vectors. */
  final void offerNode(int node) {
    int document = nodes.document(node);
    if (candidates.contains(document)) {
      offer(document, nodes.distance(space, document));
    }
    if (nextCopy(node) != Nodes.NONE) {
      copies.push(nextCopy(node));
    }
  }

  final int nextCopy(int node) {
    return graph == null ? Nodes.NONE : graph.copies().next(node);
  }

  private void descend(Walk walk) {
    if (walk.level() > 1) {
      walk.descend();
    } else {
      enterLowestLevel(walk);
    }
  }

  private void advance(Walk walk, long limit) {
    boolean complete = walk.advance(Math.min(limit, space.limit(VectorIndex.SLICE / 8)));
    if (complete && walk.level() > 0) {
      descend(walk);
    } else if (complete || (isCutOff(walk) && walk.level() == 0)) {
      phase = Phase.COLLECT;
      found = walk.best().sorted();
      next = 0;
    } else if (walk.visited() > maxVisits && !endsAtMaxVisits) {
      beginScan();
    }
  }

  private boolean isCutOff(Walk current) {
    return endsAtMaxVisits && current.visited() > maxVisits;
  }

  private void collect(Walk finished) {
    if (next < found.length && wants(NodeHeap.distance(found[next]))) {
      space.charge(DOCUMENT_WORK);
      offerNode(NodeHeap.node(found[next++]));
    } else if (isCutOff(finished) || isSatisfied(finished)) {
      phase = Phase.FINISH;
    } else if (widen() && (long) found.length * 4 * VISITS_PER_EF < maxVisits) {
      walk = null;
      phase = Phase.WALK;
    } else {
      beginScan();
    }
  }

  private void beginScan() {
    walk = null;
    next = 0;
    phase = Phase.SCAN;
  }
}
