package io.pontoon.node.search.vector;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Gives pending nodes the links of a saved graph. The data may have changed since: a saved node
 * whose vector is gone becomes a deleted node that a repair removes, and a new vector stays
 * pending.
 *
 * <p>Call {@link #accept} when {@link #needsPiece}, and otherwise {@link #work}, while the loader
 * {@link #isOpen}. Searches scan exactly meanwhile.
 */
@NullMarked
public final class GraphLoader extends GraphTransfer {
  private static final int NODE_WORK = 200;

  // A bucket holds a hash and the first pending node with that hash, stored plus one.
  private static final int FIRST = 2;
  private static final int BUCKET = 3;

  private final Links links;
  private final Nodes nodes;
  private final NativeInts buckets = new NativeInts();
  private final NativeInts nextWithHash = new NativeInts();
  private final NativeInts nodeOfSaved = new NativeInts();
  private final int[] targets;
  private final long bucketCount;
  private final int end;
  private int hashed;
  private byte lastKind;
  private int savedLimit;
  private int saved;
  private int matched;

  GraphLoader(Graph graph) {
    super(graph);
    links = graph.links();
    nodes = graph.nodes();
    targets = new int[links.capacity(0)];
    end = nodes.nodeLimit();
    bucketCount = 2L * end + 1;
    buckets.reserve(bucketCount * BUCKET);
  }

  public boolean needsPiece() {
    return isOpen() && hashed == end && lastKind != END;
  }

  /** Does the work before the first piece and after the last. Returns the units spent. */
  public long work(long budget) {
    Space space = graph.space();
    long before = space.work();
    long limit = space.limit(budget);
    for (; isOpen() && hashed < end && space.work() < limit; hashed++) {
      space.charge(NODE_WORK);
      if (graph.pending().contains(hashed)) {
        long bucket = bucket(links.hash(hashed));
        buckets.setLong(bucket, links.hash(hashed));
        nextWithHash.set(hashed, buckets.get(bucket + FIRST));
        buckets.set(bucket + FIRST, hashed + 1);
      }
    }
    if (isOpen() && lastKind == END && graph.advanceRepair(limit)) {
      super.close();
    }
    return space.work() - before;
  }

  private long bucket(long hash) {
    long at = Math.floorMod(hash, bucketCount);
    while (buckets.getLong(at * BUCKET) != 0 && buckets.getLong(at * BUCKET) != hash) {
      at = (at + 1) % bucketCount;
    }
    return at * BUCKET;
  }

  /** Takes the next piece. An inconsistent piece ends the load, and the graph is rebuilt. */
  public void accept(byte[] bytes) {
    if (!needsPiece()) {
      return;
    }
    try {
      ByteBuffer piece = ByteBuffer.wrap(bytes);
      byte kind = piece.get();
      require(kind == lastKind + 1 || (kind == lastKind && kind > HEADER));
      lastKind = kind;
      switch (kind) {
        case HEADER -> {
          require(piece.getInt() == links.capacity(1));
          savedLimit = piece.getInt();
          // Reject a saved graph with far more nodes than the index has now. Most saved nodes would
          // be deleted, and the table that maps their numbers would waste memory.
          require(savedLimit / 64 <= end);
        }
        case NODES -> readNodes(piece);
        case LINKS -> readLinks(piece);
        default -> graph.beginRepair();
      }
    } catch (BufferUnderflowException | IllegalArgumentException unusable) {
      close();
    }
  }

  private void readNodes(ByteBuffer piece) {
    while (piece.hasRemaining()) {
      int number = piece.getInt();
      int level = piece.get();
      require(number >= 0 && number < savedLimit && nodeOfSaved.get(number) == 0);
      require(level >= 0 && level <= Links.MAX_LEVEL);
      int node = takePending(piece.getLong());
      saved++;
      if (node == Nodes.NONE) {
        node = nodes.addEmpty();
        links.setHash(node, 0);
        links.open(node, level);
        graph.delete(node);
      } else {
        matched++;
        links.open(node, level);
        graph.markLinked(node);
      }
      nodeOfSaved.set(number, node + 1);
    }
  }

  private int takePending(long hash) {
    long first = bucket(hash) + FIRST;
    for (int node = buckets.get(first) - 1; node >= 0; node = buckets.get(first) - 1) {
      buckets.set(first, nextWithHash.get(node));
      if (graph.pending().contains(node) && links.hash(node) == hash) {
        return node;
      }
    }
    return Nodes.NONE;
  }

  private void readLinks(ByteBuffer piece) {
    // Little of the structure is left if more than two thirds of the nodes are gone.
    require(3L * matched >= saved);
    while (piece.hasRemaining()) {
      int node = translate(piece.getInt());
      for (int level = 0; level <= links.level(node); level++) {
        int count = piece.getShort();
        require(count >= 0 && count <= links.capacity(level));
        for (int i = 0; i < count; i++) {
          targets[i] = translate(piece.getInt());
          require(targets[i] != node && links.level(targets[i]) >= level);
        }
        links.write(node, level, targets, count);
      }
    }
  }

  private int translate(int number) {
    require(number >= 0 && nodeOfSaved.get(number) != 0);
    return nodeOfSaved.get(number) - 1;
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("the saved graph does not fit");
    }
  }

  @Override
  void release() {
    buckets.clear();
    nextWithHash.clear();
    nodeOfSaved.clear();
  }

  /** Gives up an unfinished load; all nodes are pending again. */
  @Override
  public void close() {
    if (isOpen() && saved > 0) {
      graph.unlinkAll();
    }
    super.close();
  }
}
