package io.pontoon.node.search.vector;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses links by HNSW's diversity rule: a link is redundant if its target is nearer to another
 * target of the same node than to the node itself.
 */
@NullMarked
final class Linker {
  /** The most comparisons for one full list. Without a limit they would be quadratic in M. */
  private static final int MAX_COMPARISONS = 1024;

  private final Space space;
  private final Nodes nodes;
  private final Links links;
  private final int[] targets;
  private final int[] ordered;
  private final long[] byDistance;
  private long zeroHash;

  Linker(Space space, Nodes nodes, Links links) {
    this.space = space;
    this.nodes = nodes;
    this.links = links;
    targets = new int[links.capacity(0) + 1];
    ordered = new int[targets.length];
    byDistance = new long[targets.length];
  }

  /**
   * Sets the hash of the zero vector, which the diversity rule ignores. Under L2, the zero vector
   * is nearer to most vectors than they are to each other. A link to it would therefore make all
   * long links of a node look redundant.
   */
  void setZeroHash(long hash) {
    zeroHash = hash;
  }

  /**
   * Whether a link to a candidate at this distance is redundant, because the candidate equals or is
   * nearer to one of the first {@code count} targets in {@code chosen}.
   */
  boolean isRedundant(int candidate, float distance, int[] chosen, int count) {
    space.setOrigin(nodes.vector(candidate));
    long hash = links.hash(candidate);
    for (int i = 0; i < count; i++) {
      long other = nodes.vector(chosen[i]);
      // Copies of one vector would otherwise fill each other's lists, and trap every search.
      if (links.hash(chosen[i]) == hash
          || (other != 0
              && links.hash(chosen[i]) != zeroHash
              && space.graphDistanceTo(other) < distance)) {
        return true;
      }
    }
    return false;
  }

  /** Adds a link if the list has room and lacks it. Returns whether the link exists now. */
  boolean linkIfRoom(int node, int level, int target) {
    int count = links.read(node, level, targets);
    for (int i = 0; i < count; i++) {
      if (targets[i] == target) {
        return true;
      }
    }
    if (count == links.capacity(level)) {
      return false;
    }
    links.append(node, level, target);
    return true;
  }

  /** Adds a link. A full list drops its least useful link, which can be the new link. */
  void link(int node, int level, int target) {
    if (linkIfRoom(node, level, target)) {
      return;
    }
    int count = links.capacity(level);
    targets[count] = target;
    space.setOrigin(nodes.vector(node));
    for (int i = 0; i <= count; i++) {
      byDistance[i] = NodeHeap.entry(space.graphDistanceTo(nodes.vector(targets[i])), i);
    }
    Arrays.sort(byDistance, 0, count + 1);
    int dropped = leastUseful(level, count);
    if (dropped < count) {
      links.replace(node, level, dropped, target);
    }
  }

  /**
   * The position of the farthest redundant link, or else of the farthest link. It never picks a
   * node's last incoming link.
   */
  private int leastUseful(int level, int count) {
    for (int i = 0; i <= count; i++) {
      ordered[i] = targets[NodeHeap.node(byDistance[i])];
    }
    int farthest = -1;
    int comparisons = 0;
    for (int i = count; i > 0 && comparisons < MAX_COMPARISONS; i--) {
      int position = NodeHeap.node(byDistance[i]);
      if (level > 0 || position == count || links.incoming(ordered[i]) > 1) {
        if (isRedundant(ordered[i], NodeHeap.distance(byDistance[i]), ordered, i)) {
          return position;
        }
        farthest = farthest < 0 ? position : farthest;
        comparisons += i;
      }
    }
    return farthest < 0 ? count : farthest;
  }
}
