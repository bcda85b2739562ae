package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * The set of documents of each term. Each term has a handle, in one of three forms. For a single
 * document, the handle is the document itself. For a small set, it refers to a cell with a sorted
 * array of documents. For a large set, it refers to a directory with one {@link WindowSets} handle
 * for each window.
 */
@NullMarked
public final class Postings {
  /** The bytes that each term takes in the columns: its handle and its number of documents. */
  public static final int ROW_BYTES = Long.BYTES + Integer.BYTES;

  private static final long DIRECTORY = Long.MIN_VALUE;
  private static final int ARRAY_MAX = 512;

  private final TableMemory memory;
  private final CellArena cells;
  private final WindowSets windows;
  private final Column handles;
  private final Column sizes;

  public Postings(TableMemory memory) {
    this.memory = memory;
    cells = memory.cells();
    windows = new WindowSets(memory);
    handles = memory.longs();
    sizes = memory.ints();
    memory.holdsCells(handles::capacity, this::relocate);
  }

  private void relocate(int term) {
    long handle = handles.get(term);
    if (handle < 0) {
      long directory = DIRECTORY | cells.relocate(handle & ~DIRECTORY);
      handles.set(term, directory);
      for (int window = 0; window < windowCount(directory); window++) {
        long entry = entry(directory, window);
        NativeMemory.putLong(entry, windows.relocate(NativeMemory.getLong(entry)));
      }
    } else if (size(term) > 1) {
      handles.set(term, cells.relocate(handle));
    }
  }

  /**
   * Resizes the columns to hold the term IDs below {@code end}. All higher terms must have no
   * documents.
   */
  public void fit(int end) {
    handles.fit(end);
    sizes.fit(end);
  }

  public int size(int term) {
    return sizes.getInt(term);
  }

  /** Adds a document to a term's set, which must not contain it yet. */
  public void add(int term, int document) {
    int size = size(term);
    long handle = handles.get(term);
    if (size == ARRAY_MAX && handle >= 0) {
      handle = toDirectory(handle);
    }
    handles.set(
        term, handle < 0 ? addToDirectory(handle, document) : addToArray(handle, size, document));
    sizes.setInt(term, size + 1);
  }

  /** Removes a document from a term's set, which must contain it. */
  public void remove(int term, int document) {
    int size = size(term) - 1;
    long handle = handles.get(term);
    if (handle < 0) {
      long entry = entry(handle, document >>> Window.SHIFT);
      NativeMemory.putLong(entry, windows.remove(NativeMemory.getLong(entry), offset(document)));
      handle = size > ARRAY_MAX / 4 ? handle : toArray(handle);
    } else {
      handle = size == 0 ? 0 : removeFromArray(handle, size, document);
    }
    handles.set(term, handle);
    sizes.setInt(term, size);
  }

  public boolean contains(int term, int document) {
    long handle = handles.get(term);
    if (handle < 0) {
      return windows.contains(windowSet(handle, document >>> Window.SHIFT), offset(document));
    }
    int size = size(term);
    if (size == 1) {
      return handle == document;
    }
    long address = cells.address(handle);
    int at = lowerBound(address, size, document);
    return at < size && NativeMemory.getInt(address + 4L * at) == document;
  }

  /**
   * Sets the bits of a term's documents in the bitmap of one {@link Window}. Returns the number of
   * words or documents that it read.
   */
  public int addTo(int term, int window, long[] bits) {
    long handle = handles.get(term);
    if (handle < 0) {
      return windows.addTo(windowSet(handle, window), bits);
    }
    int size = size(term);
    if (size == 1) {
      if (handle >>> Window.SHIFT == window) {
        Window.set(bits, (int) handle);
      }
      return 1;
    }
    long address = cells.address(handle);
    int first = lowerBound(address, size, window << Window.SHIFT);
    int at = first;
    while (at < size && NativeMemory.getInt(address + 4L * at) >>> Window.SHIFT == window) {
      Window.set(bits, NativeMemory.getInt(address + 4L * at++));
    }
    return 8 + at - first;
  }

  /**
   * Fills {@code into} with a term's documents whose IDs are at least {@code from}, and returns how
   * many it has stored.
   */
  public int read(int term, int from, int[] into) {
    long handle = handles.get(term);
    int size = size(term);
    int count = 0;
    if (handle < 0) {
      int end = windowCount(handle);
      for (int window = from >>> Window.SHIFT; window < end && count < into.length; window++) {
        int first = Window.first(window, 0);
        count =
            windows.read(windowSet(handle, window), first, Math.max(0, from - first), into, count);
      }
    } else if (size == 1) {
      into[0] = (int) handle;
      count = handle >= from ? 1 : 0;
    } else {
      long address = cells.address(handle);
      for (int at = lowerBound(address, size, from); at < size && count < into.length; at++) {
        into[count++] = NativeMemory.getInt(address + 4L * at);
      }
    }
    return count;
  }

  private long addToArray(long handle, int size, int document) {
    if (size == 0) {
      return document;
    }
    long cell = handle;
    if (size == 1) {
      cell = cells.allocate(Long.BYTES);
      NativeMemory.putInt(cells.address(cell), (int) handle);
    } else if (cells.capacity(cell) == 4L * size) {
      cell = memory.resize(cell, 4L * size, 6L * size);
    }
    long address = cells.address(cell);
    int at = lowerBound(address, size, document);
    NativeMemory.copy(address + 4L * at, address + 4L * at + 4, 4L * (size - at));
    NativeMemory.putInt(address + 4L * at, document);
    return cell;
  }

  private long removeFromArray(long cell, int remaining, int document) {
    long address = cells.address(cell);
    int at = lowerBound(address, remaining + 1, document);
    NativeMemory.copy(address + 4L * at + 4, address + 4L * at, 4L * (remaining - at));
    if (remaining == 1) {
      int only = NativeMemory.getInt(address);
      cells.free(cell);
      return only;
    }
    boolean wasteful = cells.capacity(cell) > 16L * remaining;
    return wasteful ? memory.resize(cell, 4L * remaining, 6L * remaining) : cell;
  }

  private long addToDirectory(long handle, int document) {
    int window = document >>> Window.SHIFT;
    long directory = handle;
    if (window >= windowCount(handle)) {
      long used = (long) windowCount(handle) * Long.BYTES;
      long cell = memory.resize(handle & ~DIRECTORY, used, (window + 1L) * Long.BYTES);
      NativeMemory.zero(cells.address(cell) + used, cells.capacity(cell) - used);
      directory = DIRECTORY | cell;
    }
    long entry = entry(directory, window);
    NativeMemory.putLong(entry, windows.add(NativeMemory.getLong(entry), offset(document)));
    return directory;
  }

  private long toDirectory(long array) {
    long directory = DIRECTORY | cells.allocate(Long.BYTES);
    NativeMemory.putLong(entry(directory, 0), 0);
    for (int i = 0; i < ARRAY_MAX; i++) {
      directory = addToDirectory(directory, NativeMemory.getInt(cells.address(array) + 4L * i));
    }
    cells.free(array);
    return directory;
  }

  private long toArray(long directory) {
    long array = 0;
    int size = 0;
    long[] bits = new long[Window.WORDS];
    for (int window = 0; window < windowCount(directory); window++) {
      long set = windowSet(directory, window);
      windows.addTo(set, bits);
      windows.free(set);
      for (int at = set == 0 ? -1 : Window.next(bits, 0); at >= 0; at = Window.next(bits, at)) {
        Window.clear(bits, at);
        array = addToArray(array, size++, (window << Window.SHIFT) + at);
      }
    }
    cells.free(directory & ~DIRECTORY);
    return array;
  }

  private int windowCount(long directory) {
    return (int) (cells.capacity(directory & ~DIRECTORY) / Long.BYTES);
  }

  private long entry(long directory, int window) {
    return cells.address(directory & ~DIRECTORY) + (long) window * Long.BYTES;
  }

  private long windowSet(long directory, int window) {
    return window < windowCount(directory) ? NativeMemory.getLong(entry(directory, window)) : 0;
  }

  private static int offset(int document) {
    return document & (Window.SIZE - 1);
  }

  private static int lowerBound(long address, int size, int document) {
    // New documents mostly have the highest ID.
    int low = NativeMemory.getInt(address + 4L * (size - 1)) < document ? size : 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (NativeMemory.getInt(address + 4L * middle) < document) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
