package io.pontoon.node.search.vector;

import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The stored vectors. Each is a node with a stable number, which belongs to a document; a deleted
 * node that the graph still needs belongs to none. The vectors are stored without gaps in chunks:
 * the last one moves into the place of a freed one, so memory shrinks with the data.
 */
@NullMarked
final class Nodes {
  static final int NONE = -1;

  private static final int CHUNK_BYTES = 2 << 20;

  /**
   * Huge pages are used from this chunk on. They are fully resident, which only a large index can
   * afford.
   */
  private static final int HUGE_PAGES_FROM_CHUNK = 4;

  // Offsets in a node's row. Document and node numbers are stored plus one, so that zero means
  // none.
  private static final int ADDRESS = 0;
  private static final int DOCUMENT = 2;
  private static final int NEXT = 3;
  private static final int ROW = 4;

  private final int vectorBytes;
  private final int perChunk;
  private final NativeInts rows = new NativeInts();
  private final NativeInts firstOfDocument = new NativeInts();
  private final NativeInts nodeAtPlace = new NativeInts();
  private final NativeInts placeOfNode = new NativeInts();
  private long[] chunks = new long[1];
  private int firstChunkPlaces;
  private int places;
  private int firstFree = NONE;
  private int nodeLimit;
  private int documentLimit;
  private int owned;

  Nodes(int vectorBytes) {
    this.vectorBytes = vectorBytes;
    perChunk = CHUNK_BYTES / vectorBytes;
  }

  /** The address of a node's vector, or 0 without one. Adding or freeing any node can change it. */
  long vector(int node) {
    return rows.getLong((long) node * ROW + ADDRESS);
  }

  int document(int node) {
    return rows.get((long) node * ROW + DOCUMENT) - 1;
  }

  boolean isLive(int node) {
    return document(node) != NONE;
  }

  int first(int document) {
    return firstOfDocument.get(document) - 1;
  }

  /** The next node of the same document. */
  int next(int node) {
    return rows.get((long) node * ROW + NEXT) - 1;
  }

  /** The smallest distance from the origin to a document's vectors; NaN if it has none. */
  double distance(Space space, int document) {
    double least = Double.NaN;
    for (int node = first(document); node != NONE; node = next(node)) {
      double distance = space.distanceTo(vector(node));
      least = Double.compare(distance, least) < 0 ? distance : least;
    }
    return least;
  }

  /** An exclusive upper bound on the node numbers. */
  int nodeLimit() {
    return nodeLimit;
  }

  int documentLimit() {
    return documentLimit;
  }

  /** The number of nodes that belong to a document. */
  int size() {
    return owned;
  }

  /** Adds a node without a vector or a document. */
  int addEmpty() {
    if (firstFree == NONE) {
      return nodeLimit++;
    }
    int node = firstFree;
    firstFree = next(node);
    return node;
  }

  /** Adds a node that has no document yet. */
  int add(byte[] vector) {
    int node = addEmpty();
    makeRoom();
    NativeMemory.copyIn(vector, 0, address(places), vectorBytes);
    place(node, places++);
    return node;
  }

  /** Makes a node the first of a document. */
  void attach(int node, int document) {
    rows.set((long) node * ROW + DOCUMENT, document + 1);
    rows.set((long) node * ROW + NEXT, first(document) + 1);
    firstOfDocument.set(document, node + 1);
    documentLimit = Math.max(documentLimit, document + 1);
    owned++;
  }

  /** Takes the first node from a document, and returns it. */
  int detachFirst(int document) {
    int node = first(document);
    firstOfDocument.set(document, next(node) + 1);
    rows.set((long) node * ROW + DOCUMENT, 0);
    owned--;
    return node;
  }

  /**
   * Gives a node's document, and its position among that document's nodes, to a node that has no
   * document.
   */
  void substitute(int node, int successor) {
    int document = document(node);
    rows.set((long) successor * ROW + DOCUMENT, document + 1);
    rows.set((long) successor * ROW + NEXT, next(node) + 1);
    rows.set((long) node * ROW + DOCUMENT, 0);
    int before = first(document);
    if (before == node) {
      firstOfDocument.set(document, successor + 1);
      return;
    }
    while (next(before) != node) {
      before = next(before);
    }
    rows.set((long) before * ROW + NEXT, successor + 1);
  }

  /** Frees a node that has no document. */
  void free(int node) {
    long address = vector(node);
    if (address != 0) {
      int last = nodeAtPlace.get(--places);
      if (last != node) {
        NativeMemory.copy(vector(last), address, vectorBytes);
        place(last, placeOfNode.get(node));
      }
      releaseSpareChunk();
    }
    rows.setLong((long) node * ROW + ADDRESS, 0);
    rows.set((long) node * ROW + NEXT, firstFree + 1);
    firstFree = node;
  }

  private void place(int node, int place) {
    nodeAtPlace.set(place, node);
    placeOfNode.set(node, place);
    rows.setLong((long) node * ROW + ADDRESS, address(place));
  }

  private long address(int place) {
    return chunks[place / perChunk] + (long) (place % perChunk) * vectorBytes;
  }

  /** The first chunk starts small and doubles, because most indexes of a group are small. */
  private void makeRoom() {
    int chunk = places / perChunk;
    if (chunk == 0 && places == firstChunkPlaces) {
      firstChunkPlaces = Math.min(perChunk, Math.max(1, 2 * places));
      long before = chunks[0];
      chunks[0] = NativeMemory.reallocate(before, (long) firstChunkPlaces * vectorBytes);
      for (int place = 0; chunks[0] != before && place < places; place++) {
        rows.setLong((long) nodeAtPlace.get(place) * ROW + ADDRESS, address(place));
      }
    }
    if (chunk == chunks.length) {
      chunks = Arrays.copyOf(chunks, 2 * chunk);
    }
    if (chunks[chunk] == 0) {
      chunks[chunk] = NativeMemory.allocateAligned(CHUNK_BYTES, CHUNK_BYTES);
      if (chunk >= HUGE_PAGES_FROM_CHUNK) {
        NativeMemory.preferHugePages(chunks[chunk], CHUNK_BYTES);
      }
    }
  }

  /**
   * Frees an empty chunk only when the previous one is half empty, to avoid freeing and allocating
   * it repeatedly.
   */
  private void releaseSpareChunk() {
    int spare = (places + perChunk / 2) / perChunk + 1;
    if (spare < chunks.length && chunks[spare] != 0) {
      NativeMemory.free(chunks[spare]);
      chunks[spare] = 0;
    }
  }

  long bytes() {
    long tables = rows.bytes() + firstOfDocument.bytes() + nodeAtPlace.bytes();
    return (long) places * vectorBytes + usedPart(tables + placeOfNode.bytes());
  }

  /**
   * The size of a table indexed by node, excluding the rows of freed nodes, which new nodes will
   * reuse.
   */
  long usedPart(long tableBytes) {
    return places == nodeLimit ? tableBytes : (long) ((double) tableBytes * places / nodeLimit);
  }

  /** Frees one chunk with its vectors, as a step towards {@link #clear}; false if there is none. */
  boolean releaseLastChunk() {
    for (int chunk = chunks.length - 1; chunk >= 0; chunk--) {
      if (chunks[chunk] != 0) {
        NativeMemory.free(chunks[chunk]);
        chunks[chunk] = 0;
        return true;
      }
    }
    return false;
  }

  /** Frees all nodes and all memory. */
  void clear() {
    for (long chunk : chunks) {
      NativeMemory.free(chunk);
    }
    chunks = new long[1];
    rows.clear();
    firstOfDocument.clear();
    nodeAtPlace.clear();
    placeOfNode.clear();
    firstChunkPlaces = 0;
    places = 0;
    firstFree = NONE;
    nodeLimit = 0;
    documentLimit = 0;
    owned = 0;
  }
}
