package io.pontoon.node.search.vector;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The adjacency lists of a graph, outside the heap. Each node has a row with its list of level 0;
 * the few nodes of upper levels have those lists in a pool. A list is its length and its links.
 *
 * <p>The rows are stored without gaps, so that they shrink with the graph. Row 0 has only zeros,
 * and is shared by all nodes that have no row.
 */
@NullMarked
final class Links {
  static final int MAX_LEVEL = 15;

  private static final int HASH = 0;
  private static final int INCOMING = 2;
  private static final int UPPER = 3;

  /**
   * The row offset of a node's level. It is stored plus one, so that zero means that the node is
   * not in the graph.
   */
  private static final int LEVEL = 4;

  private static final int LIST = 5;

  private final int m;
  private final long row;
  private final NativeInts rows = new NativeInts();
  private final NativeInts rowOfNode = new NativeInts();
  private final NativeInts nodeOfRow = new NativeInts();
  private final NativeInts pool = new NativeInts();

  /** For each level, the head of the pool's free list, plus one. */
  private final int[] firstFree = new int[MAX_LEVEL + 1];

  private int poolLists;
  private int lastRow;

  /** Written only so that the compiler keeps the reads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private int prefetched;

  Links(int m) {
    this.m = m;
    row = LIST + 1 + 2L * m;
  }

  int capacity(int level) {
    return level == 0 ? 2 * m : m;
  }

  private long rowAt(int node) {
    return rowOfNode.get(node) * row;
  }

  private void place(int node, int number) {
    rowOfNode.set(node, number);
    nodeOfRow.set(number, node);
  }

  /** Frees the row of a node that is not in the graph; the last row takes its place. */
  void free(int node) {
    int number = rowOfNode.get(node);
    if (number != 0) {
      rows.move(lastRow * row, number * row, row);
      place(nodeOfRow.get(lastRow--), number);
      rowOfNode.set(node, 0);
      rows.shrink((lastRow + 1) * row);
      nodeOfRow.shrink(lastRow + 1L);
    }
  }

  /** The hash of a node's vector. */
  long hash(int node) {
    return rows.getLong(rowAt(node) + HASH);
  }

  void setHash(int node, long hash) {
    if (rowOfNode.get(node) == 0) {
      rows.reserve((++lastRow + 1) * row);
      place(node, lastRow);
    }
    rows.setLong(rowAt(node) + HASH, hash);
  }

  /** A node's highest level, or -1 if it is not in the graph. */
  int level(int node) {
    return rows.get(rowAt(node) + LEVEL) - 1;
  }

  /** How many nodes link to this one on level 0. */
  int incoming(int node) {
    return rows.get(rowAt(node) + INCOMING);
  }

  /** Gives a node empty lists on all levels up to this one. */
  void open(int node, int level) {
    rows.set(rowAt(node) + LEVEL, level + 1);
    rows.set(rowAt(node) + INCOMING, 0);
    if (level > 0) {
      int place = firstFree[level] - 1;
      if (place < 0) {
        place = poolLists;
        poolLists += level;
      } else {
        firstFree[level] = pool.get(place * (m + 1L));
      }
      rows.set(rowAt(node) + UPPER, place);
    }
    for (int each = 0; each <= level; each++) {
      table(each).set(list(node, each), 0);
    }
  }

  /** Takes a node out of the graph. */
  void close(int node) {
    write(node, 0, new int[0], 0);
    int level = level(node);
    if (level > 0) {
      pool.set(list(node, 1), firstFree[level]);
      firstFree[level] = rows.get(rowAt(node) + UPPER) + 1;
    }
    rows.set(rowAt(node) + LEVEL, 0);
  }

  int count(int node, int level) {
    return table(level).get(list(node, level));
  }

  /** Copies a node's links into an array, and returns their number. */
  int read(int node, int level, int[] into) {
    NativeInts table = table(level);
    long list = list(node, level);
    int count = table.get(list);
    for (int i = 0; i < count; i++) {
      into[i] = table.get(list + 1 + i);
    }
    return count;
  }

  /** Brings a node's list of level 0 into the cache, as {@link Space#prefetch} does for vectors. */
  void prefetch(int node) {
    long first = rowAt(node) + LEVEL;
    prefetched = rows.get(first) + rows.get(first + m) + rows.get(first + 2L * m + 1);
  }

  void write(int node, int level, int[] targets, int count) {
    NativeInts table = table(level);
    long list = list(node, level);
    for (int i = table.get(list); i > 0; i--) {
      countIncoming(table.get(list + i), level, -1);
    }
    table.set(list, 0);
    for (int i = 0; i < count; i++) {
      append(node, level, targets[i]);
    }
  }

  void append(int node, int level, int target) {
    NativeInts table = table(level);
    long list = list(node, level);
    int count = table.get(list) + 1;
    assert count <= capacity(level) && level(target) >= level && target != node;
    table.set(list + count, target);
    table.set(list, count);
    countIncoming(target, level, 1);
  }

  void replace(int node, int level, int index, int target) {
    long at = list(node, level) + 1 + index;
    countIncoming(table(level).get(at), level, -1);
    table(level).set(at, target);
    countIncoming(target, level, 1);
  }

  private void countIncoming(int target, int level, int change) {
    if (level == 0) {
      rows.set(rowAt(target) + INCOMING, incoming(target) + change);
    }
  }

  private NativeInts table(int level) {
    return level == 0 ? rows : pool;
  }

  private long list(int node, int level) {
    return level == 0 ? rowAt(node) + LIST : (rows.get(rowAt(node) + UPPER) + level - 1) * (m + 1L);
  }

  /** The bytes of the rows in use. */
  long rowBytes() {
    return lastRow * (row + 1) * Integer.BYTES;
  }

  /** The bytes of the tables that do not shrink when nodes are freed. */
  long tableBytes() {
    return rowOfNode.bytes() + pool.bytes();
  }

  void clear() {
    rows.clear();
    rowOfNode.clear();
    nodeOfRow.clear();
    lastRow = 0;
    pool.clear();
    Arrays.fill(firstFree, 0);
    poolLists = 0;
  }
}
