package io.pontoon.node.search.vector;

import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The HNSW graph of an index, and its background work. A new node is pending until an {@link
 * Insertion} has linked it; searches compare with all pending nodes. A deleted node still guides
 * searches until a {@link Repair} has freed it.
 */
@NullMarked
final class Graph {
  private static final long HASH_SEED = 0x484e5357;

  /** A repair reads all links, so it waits until 1/n of the nodes are deleted. */
  private static final int REPAIR_AT_ONE_IN = 128;

  private final VectorOptions options;
  private final Space space;
  private final Nodes nodes;
  private final Links links;
  private final Linker linker;
  private final Copies copies;
  private final RoaringBitmap pending = new RoaringBitmap();

  /** For each level, the live nodes that are linked and have it as their highest. */
  private final RoaringBitmap[] byLevel = new RoaringBitmap[Links.MAX_LEVEL + 1];

  /** The deleted nodes that are not yet part of any {@link Repair}. */
  private RoaringBitmap unrepaired = new RoaringBitmap();

  private int unrepairedCount;
  private int deletedCount;
  private int pendingCount;
  private int linkedCount;
  private long insertions;
  private int entry = Nodes.NONE;
  private @Nullable Insertion insertion;
  private @Nullable Repair repair;
  private @Nullable GraphTransfer transfer;

  Graph(VectorOptions options, Space space, Nodes nodes) {
    this.options = options;
    this.space = space;
    this.nodes = nodes;
    links = new Links(options.m());
    linker = new Linker(space, nodes, links);
    copies = new Copies(nodes, links);
    Arrays.setAll(byLevel, level -> new RoaringBitmap());
  }

  Space space() {
    return space;
  }

  Nodes nodes() {
    return nodes;
  }

  Links links() {
    return links;
  }

  Linker linker() {
    return linker;
  }

  Copies copies() {
    return copies;
  }

  RoaringBitmap pending() {
    return pending;
  }

  int pendingCount() {
    return pendingCount;
  }

  int linkedCount() {
    return linkedCount;
  }

  long insertions() {
    return insertions;
  }

  int deletedCount() {
    return deletedCount;
  }

  /** A live node of the highest level. */
  int entry() {
    return entry;
  }

  boolean isSearchable() {
    return entry != Nodes.NONE && !(transfer instanceof GraphLoader);
  }

  /** Adds a node. A vector without finite distances is not linked, so only a scan can return it. */
  void add(int node, byte[] stored) {
    long vector = nodes.vector(node);
    space.setOrigin(vector);
    if (Float.isFinite(space.graphDistanceTo(vector))) {
      links.setHash(node, KeyHash.of(vector, space.storedBytes(), HASH_SEED));
      setPending(node, !copies.add(node, stored));
      if (IntStream.range(0, stored.length).allMatch(i -> stored[i] == 0)) {
        linker.setZeroHash(links.hash(node));
      }
    }
  }

  /** Deletes a node that no longer belongs to a document. */
  void delete(int node) {
    int copy = copies.isCopy(node) ? Nodes.NONE : copies.next(node);
    if (copy != Nodes.NONE) {
      // Another node has an equal vector, but only this node has graph links. So keep this node,
      // give it the other node's document, and delete the other node.
      nodes.substitute(copy, node);
      delete(copy);
      return;
    }
    copies.remove(node);
    setPending(node, false);
    int level = links.level(node);
    if (level < 0) {
      release(node);
      return;
    }
    unrepaired.add(node);
    unrepairedCount++;
    deletedCount++;
    if (byLevel[level].checkedRemove(node)) {
      linkedCount--;
    }
    if (node == entry) {
      entry = Nodes.NONE;
      for (RoaringBitmap each : byLevel) {
        entry = each.isEmpty() ? entry : each.first();
      }
    }
  }

  /** Frees a deleted node to which nothing links. */
  void free(int node) {
    links.close(node);
    release(node);
    deletedCount--;
    space.charge(200L + space.storedBytes() / 4);
  }

  private void release(int node) {
    links.free(node);
    nodes.free(node);
  }

  void relinkIfUnreachable(int node) {
    if (nodes.isLive(node) && links.incoming(node) == 0) {
      relink(node);
    }
  }

  void relink(int node) {
    setPending(node, true);
  }

  /** Counts a live node as part of the graph. */
  void markLinked(int node) {
    setPending(node, false);
    if (byLevel[links.level(node)].checkedAdd(node)) {
      linkedCount++;
    }
    if (entry == Nodes.NONE || links.level(node) > links.level(entry)) {
      entry = node;
    }
  }

  private void setPending(int node, boolean is) {
    if (is ? pending.checkedAdd(node) : pending.checkedRemove(node)) {
      pendingCount += is ? 1 : -1;
    }
  }

  boolean hasWork() {
    return transfer == null
        && (pendingCount > 0 || insertion != null || repair != null || isRepairDue());
  }

  private boolean isRepairDue() {
    return unrepairedCount > 0 && (long) unrepairedCount * REPAIR_AT_ONE_IN >= linkedCount;
  }

  /** Repairs and insertions share the work equally, so that neither starves the other. */
  void work(long limit) {
    while (hasWork() && space.work() < limit) {
      if (repair == null && insertion == null && isRepairDue()) {
        beginRepair();
      }
      // Insertions would have to cross a graph that is mostly deleted, so they wait for its repair.
      boolean inserts = insertion != null || (pendingCount > 0 && deletedCount <= linkedCount);
      if (repair != null) {
        advanceRepair(inserts ? limit - (limit - space.work()) / 2 : limit);
      }
      while (inserts && space.work() < limit) {
        advanceInsertion(limit);
        inserts = insertion != null || (pendingCount > 0 && (repair != null || !isRepairDue()));
      }
    }
  }

  void beginRepair() {
    repair = new Repair(this, unrepaired);
    unrepaired = new RoaringBitmap();
    unrepairedCount = 0;
  }

  /** Returns whether no repair is left. */
  boolean advanceRepair(long limit) {
    if (repair != null && repair.advance(limit)) {
      repair = null;
    }
    return repair == null;
  }

  private void advanceInsertion(long limit) {
    if (insertion == null) {
      int node = pending.first();
      if (links.level(node) < 0) {
        links.open(node, levelOf(node));
      }
      if (entry == Nodes.NONE) {
        markLinked(node);
        return;
      }
      insertion = new Insertion(this, node, options.efConstruction());
    }
    if (insertion.advance(limit)) {
      if (nodes.isLive(insertion.node())) {
        markLinked(insertion.node());
      }
      insertion = null;
      insertions++;
    }
  }

  /**
   * Chooses a node's level by a hash instead of a random number. Each level holds 1/M of the nodes
   * of the level below.
   */
  private int levelOf(int node) {
    long draw = KeyHash.mix(links.hash(node) + node) >>> 1;
    int level = 0;
    for (long bound = Long.MAX_VALUE / options.m();
        draw < bound && level < Links.MAX_LEVEL;
        bound /= options.m()) {
      level++;
    }
    return level;
  }

  /** Whether no node was ever linked, or all were deleted and freed. */
  boolean isEmpty() {
    return linkedCount == 0 && deletedCount == 0 && insertion == null;
  }

  /** The node whose insertion has begun and not ended. */
  int inserting() {
    return insertion == null ? Nodes.NONE : insertion.node();
  }

  @Nullable GraphTransfer transfer() {
    return transfer;
  }

  /** Sets the running save or load, during which the graph's background work pauses. */
  void setTransfer(@Nullable GraphTransfer transfer) {
    this.transfer = transfer;
  }

  /** Drops all links: the live nodes are pending again, and the deleted ones are freed. */
  void unlinkAll() {
    for (int node = 0; node < nodes.nodeLimit(); node++) {
      if (links.level(node) >= 0) {
        links.close(node);
        if (nodes.isLive(node)) {
          setPending(node, true);
        } else {
          release(node);
        }
      }
    }
    forgetLinks();
  }

  private void forgetLinks() {
    for (RoaringBitmap each : byLevel) {
      each.clear();
    }
    unrepaired.clear();
    unrepairedCount = 0;
    deletedCount = 0;
    linkedCount = 0;
    entry = Nodes.NONE;
    insertion = null;
    repair = null;
  }

  /** Frees all memory, and ends a transfer. */
  void clear() {
    if (transfer != null) {
      transfer.release();
      transfer = null;
    }
    forgetLinks();
    pending.clear();
    pendingCount = 0;
    links.clear();
    copies.clear();
  }
}
