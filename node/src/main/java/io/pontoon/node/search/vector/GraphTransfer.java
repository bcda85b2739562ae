package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;

/**
 * The saving or loading of a graph, as a sequence of pieces. A piece is a kind and whole records,
 * in big-endian order:
 *
 * <ol>
 *   <li>{@link #HEADER}, once: M and the limit of the node numbers, as ints.
 *   <li>{@link #NODES}: for each node its number (int), level (byte) and vector's hash (long).
 *   <li>{@link #LINKS}: for each node its number, and for each level a count (short) and numbers.
 *   <li>{@link #END}, once.
 * </ol>
 *
 * <p>A node is recognized by its hash alone: links depend only on vectors, not on their keys.
 */
@NullMarked
public abstract sealed class GraphTransfer implements AutoCloseable
    permits GraphSaver, GraphLoader {
  static final byte HEADER = 1;
  static final byte NODES = 2;
  static final byte LINKS = 3;
  static final byte END = 4;

  final Graph graph;

  GraphTransfer(Graph graph) {
    this.graph = graph;
  }

  /**
   * Whether the transfer is still in progress. It ends early if its index loses all vectors or is
   * closed.
   */
  public final boolean isOpen() {
    return equals(graph.transfer());
  }

  /** Frees the transfer's own memory. */
  void release() {}

  /** Ends the transfer, and lets the graph's background work continue. */
  @Override
  public void close() {
    if (isOpen()) {
      release();
      graph.setTransfer(null);
    }
  }
}
