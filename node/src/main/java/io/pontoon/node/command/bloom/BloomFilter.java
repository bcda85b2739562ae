package io.pontoon.node.command.bloom;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.string.MurmurHash;
import io.pontoon.node.command.type.SparsePages;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * One stored filter, for the duration of a command. Its cell holds the {@link BloomLayout}, and its
 * pages hold the bits, with each layer starting on a new page. A page is created when its first bit
 * is set, so reserving or growing a filter takes the same time at any size.
 */
@NullMarked
final class BloomFilter {
  static final int PAGE_BYTES = SparsePages.PAGE_BYTES;

  private static final long HASH_SEED = 0xc6a4a7935bd1e995L;

  /**
   * Decides when a command caches the addresses of all pages of the filter. It caches them if its
   * number of probes times this constant reaches the number of pages. With fewer probes, separate
   * lookups are cheaper than building the cache.
   */
  private static final int PAGES_OF_PROBE = 8;

  /**
   * The size of the largest layer that is assumed to fit the CPU cache. The bits of larger layers
   * are prefetched.
   */
  private static final int CACHED_BYTES = 1 << 20;

  /** The outcome of {@link #add}. */
  enum Added {
    NEW,
    PRESENT,
    /** The filter is full and does not scale. */
    FULL,
    /** The filter is full, and another layer would exceed the size limit. */
    TOO_LARGE,
    /** The filter is full, and another layer would exceed {@link BloomLayout#HASHES_MAX}. */
    TOO_DEEP
  }

  private final Keyspace keyspace;
  private final SparsePages pages;
  private final long id;
  private final long entry;
  private BloomLayout layout;

  // The two hashes of the current item. Probe i is bit (first + i * step) mod bits, unsigned.
  private long first;
  private long step;

  BloomFilter(Keyspace keyspace, long entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    id = NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID);
    pages = new SparsePages(keyspace, keyspace.writer().slotOf(entry), id);
    byte[] header = new byte[keyspace.valueLength(entry) - Pages.HEAD];
    keyspace.readValue(entry, Pages.HEAD, header, 0, header.length);
    layout = new BloomLayout(header);
  }

  /** Stores an empty filter under the key in argument 0, which must be missing or expired. */
  static BloomFilter create(Execution x, BloomLayout layout) {
    long id = SparsePages.reserve(x, (int) Math.min(PAGE_BYTES, layout.bytes(0)));
    putCell(x, id, layout, Keyspace.NO_EXPIRY);
    return new BloomFilter(x.keyspace, x.find(0));
  }

  private static void putCell(Execution x, long id, BloomLayout layout, long dueAt) {
    byte[] value = new byte[Pages.HEAD + layout.header().length];
    Pages.writeHead(value, id, firstPage(layout, layout.layers()));
    System.arraycopy(layout.header(), 0, value, Pages.HEAD, layout.header().length);
    Args args = x.args;
    x.keyspace.putEntry(
        ValueType.BLOOM,
        args.array(),
        args.offset(0),
        args.length(0),
        value,
        0,
        value.length,
        dueAt);
  }

  /**
   * Stores the item counts and layers that {@link #add} has changed. Call it after the command's
   * last change.
   */
  void save(Execution x) {
    byte[] header = layout.header();
    if (keyspace.valueLength(entry) == Pages.HEAD + header.length) {
      keyspace.writeValue(entry, Pages.HEAD, header, 0, header.length);
    } else {
      putCell(x, id, layout, keyspace.expiry().dueAt(entry));
    }
  }

  /**
   * Checks a stored filter. Only page 0 must exist, and any bits may be set, because BF.LOADCHUNK
   * accepts any.
   */
  static void check(StoredValue filter) {
    ByteBuffer cell = filter.cell();
    BloomLayout layout =
        new BloomLayout(Arrays.copyOfRange(StoredValue.bytes(cell), Pages.HEAD, cell.limit()));
    require(
        layout.isValid() && cell.getInt(Pages.BOUND) == firstPage(layout, layout.layers()),
        "its head is malformed");
    for (int layer = 0, page = 0; layer < layout.layers(); layer++) {
      long bytes = layout.bytes(layer);
      for (int at = 0; at < bytes; at += PAGE_BYTES, page++) {
        if (page == 0 || filter.hasPage(page)) {
          int length = filter.page(page).limit();
          require(length == SparsePages.pageLength(bytes, at), "a page has the wrong length");
        }
      }
    }
  }

  BloomLayout layout() {
    return layout;
  }

  /** Prepares for a command that tests or adds this number of items. */
  void expect(Execution x, int items) {
    int count = firstPage(layout, layout.layers());
    if (items > 1 && (long) items * layout.hashes() >= count / PAGES_OF_PROBE) {
      pages.rememberAll(count, !x.settings().countsAllWork());
    }
  }

  private static int firstPage(BloomLayout layout, int layer) {
    int page = 0;
    for (int before = 0; before < layer; before++) {
      page += pagesOf(layout, before);
    }
    return page;
  }

  private static int pagesOf(BloomLayout layout, int layer) {
    return (int) Math.ceilDiv(layout.bytes(layer), PAGE_BYTES);
  }

  /** Whether argument {@code item} may have been added. */
  boolean contains(Args args, int item) {
    hash(args, item);
    return isInFirst(layout.layers());
  }

  /** Adds argument {@code item}, and grows the filter if needed, up to {@code bytesMax}. */
  Added add(Args args, int item, long bytesMax) {
    hash(args, item);
    boolean isFull = layout.room() == 0;
    // Setting an item's bits in the last layer also tests them.
    if (isInFirst(layout.layers() - (isFull ? 0 : 1))) {
      return Added.PRESENT;
    }
    if (isFull) {
      if (!layout.scales()) {
        return Added.FULL;
      }
      BloomLayout grown = layout.grown();
      if (grown.bytes() > bytesMax) {
        return Added.TOO_LARGE;
      } else if (!grown.isValid()) {
        return Added.TOO_DEEP;
      }
      layout = grown;
    }
    if (!setInLastLayer()) {
      return Added.PRESENT;
    }
    layout.countItem();
    return Added.NEW;
  }

  private void hash(Args args, int item) {
    keyspace.effort().report((long) layout.hashes(0) * layout.layers() * Work.STEPS_OF_VISIT);
    first = MurmurHash.of(args.array(), args.offset(item), args.length(item), HASH_SEED);
    step = MurmurHash.of(args.array(), args.offset(item), args.length(item), first);
  }

  /**
   * Whether the item is in one of the first {@code layers} layers. The newest is tested first,
   * because it holds the most items.
   */
  private boolean isInFirst(int layers) {
    int page = firstPage(layout, layers);
    for (int layer = layers - 1; layer >= 0; layer--) {
      page -= pagesOf(layout, layer);
      if (isIn(layer, page)) {
        return true;
      }
    }
    return false;
  }

  private boolean isIn(int layer, int firstPage) {
    long bits = layout.bits(layer);
    long bytes = layout.bytes(layer);
    for (int i = 0, hashes = layout.hashes(layer); i < hashes; i++) {
      long bit = Long.remainderUnsigned(first + i * step, bits);
      if ((readByte(firstPage, bytes, (int) (bit >>> 3)) & mask(bit)) == 0) {
        return false;
      }
    }
    return true;
  }

  /** Sets the current item's bits in the last layer, and returns whether any of them was clear. */
  private boolean setInLastLayer() {
    int layer = layout.layers() - 1;
    int firstPage = firstPage(layout, layer);
    long bits = layout.bits(layer);
    long bytes = layout.bytes(layer);
    if (pages.remembersAll() && bytes > CACHED_BYTES) {
      for (int i = 0, hashes = layout.hashes(layer); i < hashes; i++) {
        int at = (int) (Long.remainderUnsigned(first + i * step, bits) >>> 3);
        pages.prefetch(firstPage + at / PAGE_BYTES, at % PAGE_BYTES);
      }
    }
    boolean isNew = false;
    for (int i = 0, hashes = layout.hashes(layer); i < hashes; i++) {
      long bit = Long.remainderUnsigned(first + i * step, bits);
      int at = (int) (bit >>> 3);
      int old = readByte(firstPage, bytes, at);
      if ((old & mask(bit)) == 0) {
        long page =
            pages.writableAddress(firstPage + at / PAGE_BYTES, SparsePages.pageLength(bytes, at));
        NativeMemory.putByte(page + at % PAGE_BYTES, old | mask(bit));
        isNew = true;
      }
    }
    return isNew;
  }

  private static int mask(long bit) {
    return 1 << (int) (bit & 7);
  }

  private int readByte(int firstPage, long bytes, int at) {
    long page = pages.address(firstPage + at / PAGE_BYTES, SparsePages.pageLength(bytes, at));
    return page == SparsePages.NONE ? 0 : NativeMemory.getByte(page + at % PAGE_BYTES);
  }

  /** Overwrites {@code count} bytes of a layer, from its byte {@code start} on. */
  void write(int layer, int start, byte[] from, int offset, int count) {
    pages.write(firstPage(layout, layer), layout.bytes(layer), start, from, offset, count);
  }

  /** Copies {@code count} bytes of a layer, from its byte {@code start} on. */
  void read(int layer, int start, byte[] to, int offset, int count) {
    pages.read(firstPage(layout, layer), layout.bytes(layer), start, to, offset, count);
  }
}
