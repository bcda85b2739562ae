package io.pontoon.node.search.vector;

import io.pontoon.node.store.memory.KeyHash;
import org.jspecify.annotations.NullMarked;

/**
 * Chains nodes that have equal vectors to one original, and only the original is in the graph.
 * Otherwise the copies would displace each other from the link lists, and a search would miss most
 * of them. A document that moves between two groups of a lane is briefly a copy, and so inherits
 * the links.
 */
@NullMarked
final class Copies {
  /** The longest hash chain that is searched, which bounds the cost of deliberate collisions. */
  private static final int CHAIN_MAX = 32;

  private final Nodes nodes;
  private final Links links;

  /** A linear hash table of the originals. All three arrays store node numbers plus one. */
  private final NativeInts buckets = new NativeInts();

  /**
   * For an original, the next original in its hash bucket. For a copy, the negated previous node
   * with the same vector.
   */
  private final NativeInts chain = new NativeInts();

  private final NativeInts nextCopy = new NativeInts();
  private int bucketCount = 1;
  private int originals;

  Copies(Nodes nodes, Links links) {
    this.nodes = nodes;
    this.links = links;
  }

  /** The next node with the same vector, or {@link Nodes#NONE}. */
  int next(int node) {
    return nextCopy.get(node) - 1;
  }

  boolean isCopy(int node) {
    return chain.get(node) < 0;
  }

  /** Adds a node whose hash is set, and returns whether it is a copy. */
  boolean add(int node, byte[] vector) {
    int length = 0;
    for (int other = buckets.get(bucket(node)) - 1; other >= 0; other = chain.get(other) - 1) {
      if (links.hash(other) == links.hash(node)
          && KeyHash.same(vector, 0, vector.length, nodes.vector(other))) {
        connect(node, next(other));
        connect(other, node);
        return true;
      }
      length++;
    }
    if (length < CHAIN_MAX) {
      insert(node);
      if (++originals > bucketCount) {
        split();
      }
    }
    return false;
  }

  /** Removes a copy, or an original without copies. */
  void remove(int node) {
    if (isCopy(node)) {
      connect(-chain.get(node) - 1, next(node));
      nextCopy.set(node, 0);
    } else {
      NativeInts table = buckets;
      int at = bucket(node);
      while (table.get(at) != node + 1) {
        if (table.get(at) == 0) {
          return;
        }
        at = table.get(at) - 1;
        table = chain;
      }
      table.set(at, chain.get(node));
      originals--;
    }
    chain.set(node, 0);
  }

  long bytes() {
    return buckets.bytes() + chain.bytes() + nextCopy.bytes();
  }

  void clear() {
    buckets.clear();
    chain.clear();
    nextCopy.clear();
    bucketCount = 1;
    originals = 0;
  }

  private void connect(int node, int successor) {
    nextCopy.set(node, successor + 1);
    if (successor != Nodes.NONE) {
      chain.set(successor, -node - 1);
    }
  }

  private int bucket(int node) {
    int low = Integer.highestOneBit(bucketCount);
    int bucket = (int) links.hash(node) & (2 * low - 1);
    return bucket < bucketCount ? bucket : bucket - low;
  }

  private void insert(int node) {
    chain.set(node, buckets.get(bucket(node)));
    buckets.set(bucket(node), node + 1);
  }

  private void split() {
    int bucket = bucketCount - Integer.highestOneBit(bucketCount);
    int node = buckets.get(bucket) - 1;
    buckets.set(bucket, 0);
    bucketCount++;
    while (node >= 0) {
      int following = chain.get(node) - 1;
      insert(node);
      node = following;
    }
  }
}
