package io.pontoon.node.command.bloom;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The addresses of one filter's pages, for the duration of a command. It remembers the last page,
 * since all probes of a small layer hit the same one. For a command with many probes it remembers
 * all pages, so that a probe costs a memory access and no look-up in the index.
 */
@NullMarked
final class BloomPages {
  static final int PAGE_BYTES = 1024;

  /** The address of a page that does not exist, because none of its bits is set. */
  static final long NONE = 0;

  static final byte[] ZEROS = new byte[PAGE_BYTES];

  // The lowest bits of a state; the address is above them.
  private static final int KNOWN = 1;
  private static final int WRITABLE = 2;
  private static final int FLAG_BITS = 2;

  private final Keyspace keyspace;
  private final Pages pages;
  private final int slot;
  private final long id;

  /** By page if all are remembered; otherwise they have one element. */
  private long[] states = new long[1];

  private long[] entries = new long[1];
  private boolean remembersAll;
  private boolean countsEveryVisit;
  private int lastPage = -1;

  /** Keeps the compiler from removing the loads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private int prefetched;

  BloomPages(Keyspace keyspace, int slot, long id) {
    this.keyspace = keyspace;
    this.pages = keyspace.writer().pages();
    this.slot = slot;
    this.id = id;
  }

  /**
   * Remembers all pages from now on.
   *
   * @param countsEveryVisit whether a remembered page counts as touched again, as entries before
   *     cluster version 9 require
   */
  void rememberAll(int count, boolean countsEveryVisit) {
    states = new long[count];
    entries = new long[count];
    remembersAll = true;
    lastPage = -1;
    this.countsEveryVisit = countsEveryVisit;
  }

  boolean remembersAll() {
    return remembersAll;
  }

  /**
   * Loads a byte into the processor's cache if its page is remembered. A run of such loads
   * overlaps, whereas each probe waits for the one before.
   */
  void prefetch(int page, int at) {
    long address = page < states.length ? states[page] >>> FLAG_BITS : NONE;
    if (address != NONE) {
      prefetched += NativeMemory.getByte(address + at);
    }
  }

  /** Where a page's bytes are, or {@link #NONE}. */
  long address(int page) {
    int place = place(page);
    return states[place] >>> FLAG_BITS;
  }

  /** As {@link #address}, for changing the page; a missing one gets so many zero bytes. */
  long writableAddress(int page, int length) {
    int place = place(page);
    if ((states[place] & WRITABLE) == 0) {
      if (entries[place] == ABSENT) {
        pages.put(slot, id, page, ZEROS, length);
        entries[place] = pages.find(slot, id, page);
      }
      remember(place, pages.writable(entries[place]), KNOWN | WRITABLE);
    }
    return states[place] >>> FLAG_BITS;
  }

  private int place(int page) {
    int place = remembersAll ? page : 0;
    if (page == lastPage) {
      return place;
    }
    lastPage = page;
    if (place >= states.length) { // The filter has grown.
      states = Arrays.copyOf(states, 2 * place);
      entries = Arrays.copyOf(entries, 2 * place);
    }
    if (!remembersAll || states[place] == 0) {
      remember(place, pages.find(slot, id, page), KNOWN);
    } else if (countsEveryVisit && entries[place] != ABSENT) {
      keyspace.traffic().touch(keyspace.valueLength(entries[place]));
    }
    return place;
  }

  private void remember(int place, long entry, int flags) {
    entries[place] = entry;
    states[place] = ((entry == ABSENT ? NONE : keyspace.valueAddress(entry)) << FLAG_BITS) | flags;
  }

  /** Copies bytes of one page. */
  void read(int page, int at, byte[] to, int offset, int count) {
    long address = address(page);
    if (address == NONE) {
      System.arraycopy(ZEROS, 0, to, offset, count);
    } else {
      keyspace.readValue(entries[place(page)], at, to, offset, count);
    }
  }

  /** Overwrites bytes of a page of this length. Zeros create no page. */
  void write(int page, int length, int at, byte[] from, int offset, int count) {
    Objects.checkFromIndexSize(at, count, length);
    if (address(page) != NONE || !Arrays.equals(from, offset, offset + count, ZEROS, 0, count)) {
      NativeMemory.copyIn(from, offset, writableAddress(page, length) + at, count);
    }
  }
}
