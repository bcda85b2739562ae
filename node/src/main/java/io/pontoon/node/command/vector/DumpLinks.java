package io.pontoon.node.command.vector;

import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.memory.NativeMemory;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Computes the graph links for a dump. Redis uses them to search a loaded set, and never rebuilds
 * them. A dump must be quick and the same on all replicas, so it cannot use the replica's HNSW
 * graph.
 *
 * <p>This is a navigable small world (Malkov et al., 2014) over {@link Signatures}: each element is
 * linked with the nearest ones before it, so the early links are long. Redis begins its searches at
 * element 0, as the insertions do. The graph is connected and symmetric, as Redis requires.
 */
@NullMarked
final class DumpLinks implements AutoCloseable {
  /** The most graph links that inserting one element adds. */
  private static final int NEW_LINKS = 14;

  /**
   * The most elements that DUMP inserts into the graph, which limits how long it blocks its lane.
   * Further elements are only linked in a chain.
   */
  private static final int INSERTED_MAX = 100_000;

  /**
   * The most elements that a backup inserts into the graph. A backup is written outside the nodes
   * and blocks no lane, so this limit only bounds its memory use.
   */
  private static final int BACKUP_INSERTED_MAX = 4_000_000;

  private static final int LINKS_MAX = 48;

  // The beam is the number of nearest nodes whose links an insertion follows. DUMP narrows it for a
  // large set.
  private static final int BEAM_MIN = 12;
  private static final int BEAM_MAX = 40;
  private static final int EXPANSIONS_PER_BEAM = 2;

  private static final int STEPS_OF_LINK = 4;
  private static final int ELEMENTS_OF_EXPANSION = 4;
  private static final double GOLDEN_SECTION = 0.6180339887;

  // Offsets in a graph node, which fills one cache line: its signature, the last insertion that
  // visited it, and the number of its links.
  private static final int VISITOR = Signatures.BYTES;
  private static final int COUNT = VISITOR + Integer.BYTES;
  private static final int NODE_BYTES = COUNT + Integer.BYTES;
  private static final int LIST_BYTES = LINKS_MAX * Integer.BYTES;

  /**
   * Marks a search candidate whose links have been followed. A candidate is a long that packs its
   * distance, its element number and this flag, and sorts in that order.
   */
  private static final long EXPANDED = 1;

  private static final long NO_CANDIDATE = Long.MAX_VALUE;

  private final Effort effort;
  private final int size;
  private final int inserted;
  private final long nodes;
  private final long[] beam;
  private final long[] nearestWithRoom = new long[NEW_LINKS];
  private final int[] visitors = new int[LINKS_MAX];

  DumpLinks(ElementPages elements, Effort effort, boolean isBackup) {
    this.effort = effort;
    size = elements.size();
    inserted = Math.min(size, isBackup ? BACKUP_INSERTED_MAX : INSERTED_MAX);
    beam = new long[isBackup ? BEAM_MAX : beamOf(inserted)];
    long bytes = (long) inserted * (NODE_BYTES + LIST_BYTES);
    nodes = NativeMemory.allocateAligned(NODE_BYTES, bytes);
    NativeMemory.zero(nodes, (long) inserted * NODE_BYTES);
    insertAll(new Signatures(elements));
  }

  private static int beamOf(int inserted) {
    return Math.min(BEAM_MAX, BEAM_MIN * INSERTED_MAX / inserted);
  }

  /**
   * The work that DUMP is charged for a set of this size, in elements. It never exceeds the limit
   * of one command.
   */
  static long elementsOfWork(int size) {
    int inserted = Math.min(size, INSERTED_MAX);
    return (long) inserted * beamOf(inserted) * ELEMENTS_OF_EXPANSION;
  }

  /**
   * Inserts the elements in a scattered order, because similar elements are often added together.
   */
  private void insertAll(Signatures hash) {
    int stride = (int) (inserted * GOLDEN_SECTION);
    while (BigInteger.valueOf(stride).gcd(BigInteger.valueOf(inserted)).intValue() > 1) {
      stride++;
    }
    hash.write(0, node(0));
    for (int previous = 0, next = stride;
        next != 0;
        previous = next, next = (next + stride) % inserted) {
      effort.report(Signatures.BITS);
      hash.write(next, node(next));
      insert(next, previous);
    }
  }

  /**
   * Inserts an element into the graph. The search for its neighbors starts at element 0 and at the
   * previously inserted element. That previous element always has room for another link. So the new
   * element gets at least one link, and the graph stays connected.
   */
  private void insert(int number, int previous) {
    Arrays.fill(beam, NO_CANDIDATE);
    Arrays.fill(nearestWithRoom, NO_CANDIDATE);
    visit(number, 0);
    if (previous != 0) {
      visit(number, previous);
    }
    for (int i = 0, left = EXPANSIONS_PER_BEAM * beam.length; i < beam.length && left > 0; ) {
      if ((beam[i] & EXPANDED) != 0) {
        i++;
      } else {
        beam[i] |= EXPANDED;
        expand(number, numberOf(beam[i]));
        left--;
        i = 0;
      }
    }
    for (long candidate : nearestWithRoom) {
      if (candidate != NO_CANDIDATE) {
        addLink(number, numberOf(candidate));
        addLink(numberOf(candidate), number);
      }
    }
  }

  private void expand(int number, int other) {
    int count = count(other);
    effort.report((long) count * STEPS_OF_LINK);
    // This loop has no branches, so its cache misses overlap.
    for (int i = 0; i < count; i++) {
      visitors[i] = NativeMemory.getInt(node(link(other, i)) + VISITOR);
    }
    for (int i = 0; i < count; i++) {
      if (visitors[i] != number) {
        visit(number, link(other, i));
      }
    }
  }

  private void visit(int number, int other) {
    NativeMemory.putInt(node(other) + VISITOR, number);
    long distance = Signatures.distance(node(number), node(other));
    long candidate = (distance << Integer.SIZE) | ((long) other << 1);
    offer(beam, candidate);
    if (count(other) < LINKS_MAX) {
      offer(nearestWithRoom, candidate);
    }
  }

  private static void offer(long[] sorted, long candidate) {
    for (int i = sorted.length - 1; i >= 0 && sorted[i] > candidate; i--) {
      sorted[i] = i > 0 ? Math.max(candidate, sorted[i - 1]) : candidate;
    }
  }

  private static int numberOf(long candidate) {
    return (int) candidate >>> 1;
  }

  private long node(int number) {
    return nodes + (long) number * NODE_BYTES;
  }

  private int count(int number) {
    return NativeMemory.getInt(node(number) + COUNT);
  }

  /** The address of an element's list of links. These lists are stored after all nodes. */
  private long list(int number) {
    return node(inserted) + (long) number * LIST_BYTES;
  }

  private int link(int number, int index) {
    return NativeMemory.getInt(list(number) + (long) index * Integer.BYTES);
  }

  private void addLink(int from, int to) {
    NativeMemory.putInt(list(from) + (long) count(from) * Integer.BYTES, to);
    NativeMemory.putInt(node(from) + COUNT, count(from) + 1);
  }

  /** The numbers of the elements that this element is linked with. */
  int[] of(int number) {
    IntStream.Builder links = IntStream.builder();
    if (number < inserted) {
      for (int i = 0; i < count(number); i++) {
        links.add(link(number, i));
      }
    } else {
      links.add(number - 1);
    }
    if (number + 1 >= inserted && number + 1 < size) {
      links.add(number + 1);
    }
    return links.build().toArray();
  }

  @Override
  public void close() {
    NativeMemory.free(nodes);
  }
}
