package io.pontoon.node.search.index;

import io.pontoon.node.store.table.Window;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that share an index, by their small numbers. Each has its own documents, because two
 * replicas can hold the same key while its slot moves.
 */
@NullMarked
public final class Sources {
  /**
   * The number of source sets whose bitmaps are cached. Queries mostly ask for the groups that the
   * lane leads, so few are needed.
   */
  private static final int SETS_MAX = 8;

  /** The sums over the documents of one source. */
  private static final class Totals {
    int size;
    long length;
    long failures;
  }

  private final List<Totals> totals = new ArrayList<>(1);

  /** Caches the document bitmaps, by window, of the most recently queried sets of sources. */
  private final LinkedHashMap<BitSet, List<long @Nullable []>> bitmaps =
      new LinkedHashMap<>(2, 1, true);

  /** The number of a source's documents. */
  public int size(int source) {
    return of(source).size;
  }

  /** The sum of the text lengths of a source's documents. */
  public long length(int source) {
    return of(source).length;
  }

  /** How often a document of this source could not be indexed. */
  public long failures(int source) {
    return of(source).failures;
  }

  /** Returns a number that is not in use and has no documents left. */
  public int open(BitSet inUse) {
    int source = inUse.nextClearBit(0);
    while (size(source) > 0) {
      source = inUse.nextClearBit(source + 1);
    }
    totals.set(source, new Totals());
    return source;
  }

  void added(int source, int document) {
    of(source).size++;
    mark(source, document, Window::set);
  }

  void removed(int source, int document) {
    of(source).size--;
    mark(source, document, Window::clear);
  }

  void addLength(int source, int change) {
    of(source).length += change;
  }

  void failed(int source) {
    of(source).failures++;
  }

  /** The cached bitmap of these sources in a window; {@code compute} runs if there is none. */
  long[] bitmap(BitSet wanted, int window, Supplier<long[]> compute) {
    List<long @Nullable []> windows = bitmaps.computeIfAbsent(wanted, _ -> new ArrayList<>());
    if (bitmaps.size() > SETS_MAX) {
      bitmaps.pollFirstEntry();
    }
    while (windows.size() <= window) {
      windows.add(null);
    }
    long[] bits = windows.get(window);
    if (bits == null) {
      bits = compute.get();
      windows.set(window, bits);
    }
    return bits;
  }

  private void mark(int source, int document, ObjIntConsumer<long[]> change) {
    int window = document >>> Window.SHIFT;
    bitmaps.forEach((sources, windows) -> {
      long[] bits = window < windows.size() ? windows.get(window) : null;
      if (bits != null && sources.get(source)) {
        change.accept(bits, document);
      }
    });
  }

  private Totals of(int source) {
    while (totals.size() <= source) {
      totals.add(new Totals());
    }
    return totals.get(source);
  }
}
