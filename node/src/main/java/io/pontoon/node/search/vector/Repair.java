package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;
import org.roaringbitmap.RoaringBitmap;

/**
 * Removes a batch of deleted nodes from a graph, resumably. Links are one-way, so it reads the
 * lists of all nodes, and replaces each link to a deleted node with a link to one of that node's
 * neighbors. Then the batch is freed.
 */
@NullMarked
final class Repair {
  private static final int LINK_WORK = 6;

  /**
   * How many further deleted nodes are searched for a replacement, if the first ones link only to
   * deleted nodes.
   */
  private static final int MAX_DETOURS = 64;

  private final Graph graph;
  private final Space space;
  private final Nodes nodes;
  private final Links links;
  private final RoaringBitmap batch;
  private final RoaringBitmap emptied = new RoaringBitmap();
  private final NodeSet seen = new NodeSet(256);
  private final NodeHeap candidates = NodeHeap.nearestFirst();
  private final int[] kept;
  private final int[] behind;
  private final int[] lost;
  private final int[] spare;
  private int next;
  private boolean swept;

  Repair(Graph graph, RoaringBitmap batch) {
    this.graph = graph;
    this.batch = batch;
    space = graph.space();
    nodes = graph.nodes();
    links = graph.links();
    kept = new int[links.capacity(0)];
    behind = new int[kept.length];
    spare = new int[kept.length];
    lost = new int[kept.length + MAX_DETOURS];
  }

  /** Works until the limit. Returns whether the batch is freed. */
  boolean advance(long limit) {
    for (; !swept && space.work() < limit; next++) {
      space.charge(LINK_WORK);
      for (int level = isInBatch(next) ? -1 : links.level(next); level >= 0; level--) {
        repair(next, level);
      }
      swept = next >= nodes.nodeLimit();
    }
    // A deleted node is freed, and its number reused, only after the sweep has removed all links to
    // it.
    while (swept && !batch.isEmpty() && space.work() < limit) {
      int node = batch.first();
      int count = links.read(node, 0, behind);
      links.write(node, 0, behind, 0);
      for (int i = 0; i < count; i++) {
        graph.relinkIfUnreachable(behind[i]);
      }
      space.charge(200L + (long) count * 4 * LINK_WORK);
      batch.remove(node);
      emptied.add(node);
    }
    while (batch.isEmpty() && !emptied.isEmpty() && space.work() < limit) {
      int node = emptied.last();
      emptied.remove(node);
      graph.free(node);
    }
    return batch.isEmpty() && emptied.isEmpty();
  }

  private boolean isInBatch(int node) {
    return !nodes.isLive(node) && batch.contains(node);
  }

  private void repair(int node, int level) {
    int count = links.read(node, level, kept);
    space.charge((long) count * LINK_WORK);
    int keptCount = 0;
    int lostCount = 0;
    for (int i = 0; i < count; i++) {
      if (isInBatch(kept[i])) {
        lost[lostCount++] = kept[i];
      } else {
        kept[keptCount++] = kept[i];
      }
    }
    if (lostCount == 0) {
      return;
    }
    links.write(node, level, kept, keptCount);
    if (nodes.isLive(node)) {
      findCandidates(node, level, keptCount, lostCount);
      replace(node, level, keptCount, lostCount);
      if (level == 0 && links.count(node, 0) == 0) {
        graph.relink(node);
      }
    }
  }

  private void findCandidates(int node, int level, int keptCount, int lostCount) {
    seen.clear();
    candidates.clear();
    seen.add(node);
    for (int i = 0; i < keptCount; i++) {
      seen.add(kept[i]);
    }
    space.setOrigin(nodes.vector(node));
    int queued = lostCount;
    for (int i = 0; i < queued && candidates.size() < (i < lostCount ? 8 : 1) * kept.length; i++) {
      int count = links.read(lost[i], level, behind);
      space.charge((long) count * LINK_WORK);
      for (int j = 0; j < count; j++) {
        int other = behind[j];
        if (!seen.add(other)) {
          continue;
        }
        if (nodes.isLive(other)) {
          candidates.push(NodeHeap.entry(space.graphDistanceTo(nodes.vector(other)), other));
        } else if (queued < lost.length) {
          lost[queued++] = other;
        }
      }
    }
  }

  /**
   * Gives a node as many new links as it has lost: first those that satisfy the diversity rule,
   * then the nearest of the redundant ones. Without the redundant ones, every repair would shorten
   * the lists and lower the recall.
   */
  private void replace(int node, int level, int keptCount, int lostCount) {
    int count = keptCount;
    int redundant = 0;
    int tries = 4 + 4 * lostCount;
    while (candidates.size() > 0 && count < keptCount + lostCount && tries-- > 0) {
      long candidate = candidates.pop();
      int other = NodeHeap.node(candidate);
      if (!graph.linker().isRedundant(other, NodeHeap.distance(candidate), kept, count)) {
        links.append(node, level, other);
        graph.linker().linkIfRoom(other, level, node);
        kept[count++] = other;
      } else if (redundant < spare.length) {
        spare[redundant++] = other;
      }
    }
    for (int i = 0; i < redundant && count < keptCount + lostCount; i++) {
      if (!isCopyOfKept(spare[i], count)) {
        links.append(node, level, spare[i]);
        kept[count++] = spare[i];
      }
    }
  }

  /** Copies of one vector must not fill a list, as in {@link Linker#isRedundant}. */
  private boolean isCopyOfKept(int candidate, int count) {
    for (int i = 0; i < count; i++) {
      if (links.hash(kept[i]) == links.hash(candidate)) {
        return true;
      }
    }
    return false;
  }
}
