package io.pontoon.node.command.type;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The addresses of the pages of one filter or sketch, for the duration of a command. It remembers
 * the last page, since all probes of a small layer hit the same one. For a command with many probes
 * it remembers all pages, so that a probe costs a memory access and no look-up in the index.
 */
@NullMarked
public final class SparsePages {
  public static final int PAGE_BYTES = 1024;

  /** The address of a page that does not exist, because none of its bits is set. */
  public static final long NONE = 0;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  // Flags in the lowest bits of each element of states. The remaining bits hold the page's address.
  private static final int KNOWN = 1;
  private static final int WRITABLE = 2;
  private static final int FLAG_BITS = 2;

  private final Keyspace keyspace;
  private final Pages pages;
  private final int slot;
  private final long id;

  /** Indexed by page if all pages are cached; otherwise these arrays have one element. */
  private long[] states = new long[1];

  private long[] entries = new long[1];
  private boolean remembersAll;
  private boolean countsEveryVisit;
  private int lastPage = -1;

  /** Keeps the compiler from removing the loads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private int prefetched;

  public SparsePages(Keyspace keyspace, int slot, long id) {
    this.keyspace = keyspace;
    this.pages = keyspace.writer().pages();
    this.slot = slot;
    this.id = id;
  }

  /**
   * Removes the key in argument 0, creates page 0 of the value that will replace it, and returns
   * the new value's page ID.
   */
  public static long reserve(Execution x, int firstPageBytes) {
    Args args = x.args;
    x.keyspace.remove(args.array(), args.offset(0), args.length(0));
    int slot = x.keyspace.rules().slot(args.array(), args.offset(0), args.length(0));
    Pages pages = x.keyspace.writer().pages();
    long id = pages.freeId(slot, x.seed);
    pages.put(slot, id, 0, ZEROS, firstPageBytes);
    return id;
  }

  /**
   * Caches the addresses of all pages from now on.
   *
   * @param countsEveryVisit whether a visit to a page counts as work even if the page is cached.
   *     Log entries before cluster version 9 require this.
   */
  public void rememberAll(int count, boolean countsEveryVisit) {
    states = new long[count];
    entries = new long[count];
    remembersAll = true;
    lastPage = -1;
    this.countsEveryVisit = countsEveryVisit;
  }

  public boolean remembersAll() {
    return remembersAll;
  }

  /**
   * Loads one byte of a page into the CPU cache, if the page's address is known. Prefetching
   * several bytes in a row lets their cache misses overlap. The probes themselves cannot overlap,
   * because each probe waits for the previous result.
   */
  public void prefetch(int page, int at) {
    long address = page < states.length ? states[page] >>> FLAG_BITS : NONE;
    if (address != NONE) {
      prefetched += NativeMemory.getByte(address + at);
    }
  }

  /**
   * Returns the address of a page, which must be {@code length} bytes long; {@link #NONE} if the
   * page does not exist.
   */
  public long address(int page, int length) {
    int place = place(page, length);
    return states[place] >>> FLAG_BITS;
  }

  /**
   * Like {@link #address}, for writing. A missing page is created with {@code length} zero bytes.
   */
  public long writableAddress(int page, int length) {
    int place = place(page, length);
    if ((states[place] & WRITABLE) == 0) {
      if (entries[place] == ABSENT) {
        pages.put(slot, id, page, ZEROS, length);
        entries[place] = pages.find(slot, id, page);
      }
      remember(place, pages.writable(entries[place]), KNOWN | WRITABLE);
    }
    return states[place] >>> FLAG_BITS;
  }

  private int place(int page, int length) {
    int place = remembersAll ? page : 0;
    if (page == lastPage) {
      return place;
    }
    lastPage = page;
    if (place >= states.length) { // the value has grown beyond the cached pages
      states = Arrays.copyOf(states, 2 * place);
      entries = Arrays.copyOf(entries, 2 * place);
    }
    if (!remembersAll || states[place] == 0) {
      long entry = pages.find(slot, id, page);
      require(entry == ABSENT || keyspace.valueLength(entry) >= length, "a page is too short");
      remember(place, entry, KNOWN);
    } else if (countsEveryVisit && entries[place] != ABSENT) {
      keyspace.traffic().touch(keyspace.valueLength(entries[place]));
    }
    return place;
  }

  private void remember(int place, long entry, int flags) {
    entries[place] = entry;
    states[place] = ((entry == ABSENT ? NONE : keyspace.valueAddress(entry)) << FLAG_BITS) | flags;
  }

  /** Frees a page, which then reads as zeros. */
  public void remove(int page) {
    int place = place(page, 0);
    if (entries[place] != ABSENT) {
      keyspace.removeEntry(entries[place]);
      remember(place, ABSENT, KNOWN);
    }
  }

  /** The length of the page that holds byte {@code at} of a region of size {@code bytes}. */
  public static int pageLength(long bytes, int at) {
    return (int) Math.min(PAGE_BYTES, bytes - (at - at % PAGE_BYTES));
  }

  /**
   * Reads from offset {@code start} of the region that begins at {@code firstPage} and has size
   * {@code bytes}.
   */
  public void read(int firstPage, long bytes, int start, byte[] to, int offset, int count) {
    for (int done = 0; done < count; ) {
      int at = start + done;
      int part = Math.min(count - done, PAGE_BYTES - at % PAGE_BYTES);
      readPage(
          firstPage + at / PAGE_BYTES,
          pageLength(bytes, at),
          at % PAGE_BYTES,
          to,
          offset + done,
          part);
      done += part;
    }
  }

  /**
   * Writes at offset {@code start} of the region that begins at {@code firstPage} and has size
   * {@code bytes}.
   */
  public void write(int firstPage, long bytes, int start, byte[] from, int offset, int count) {
    for (int done = 0; done < count; ) {
      int at = start + done;
      int part = Math.min(count - done, PAGE_BYTES - at % PAGE_BYTES);
      writePage(
          firstPage + at / PAGE_BYTES,
          pageLength(bytes, at),
          at % PAGE_BYTES,
          from,
          offset + done,
          part);
      done += part;
    }
  }

  private void readPage(int page, int length, int at, byte[] to, int offset, int count) {
    long address = address(page, length);
    if (address == NONE) {
      System.arraycopy(ZEROS, 0, to, offset, count);
    } else {
      keyspace.readValue(entries[place(page, length)], at, to, offset, count);
    }
  }

  /**
   * Overwrites {@code count} bytes of a page that is {@code length} bytes long. Writing only zeros
   * does not create a missing page.
   */
  private void writePage(int page, int length, int at, byte[] from, int offset, int count) {
    Objects.checkFromIndexSize(at, count, length);
    if (address(page, length) != NONE
        || !Arrays.equals(from, offset, offset + count, ZEROS, 0, count)) {
      NativeMemory.copyIn(from, offset, writableAddress(page, length) + at, count);
    }
  }
}
