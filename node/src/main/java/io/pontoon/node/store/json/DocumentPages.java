package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonText;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pages of one document during one command. Written pages stay on the heap until {@link
 * #flush}, so that a command that fails has changed nothing.
 *
 * <p>Page 0 lists free page numbers for reuse, so that page numbers stay small in a document that
 * is used as a queue. When that list is full it moves to another page, and page 0 begins with that
 * page's number.
 */
@NullMarked
final class DocumentPages {
  /** Means that there is no page. */
  static final int NONE = 0;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int FREE_LIST = 0;
  private static final int FREE_LIST_BYTES = 512;
  private static final int PAGE_HEAP_BYTES = 64;
  private static final int READ_BYTES_OF_STEP = 256;
  private static final byte[] FREED = {};

  final JsonBudget budget;

  /** The log entry's seed, used for the name hashes of new objects. */
  final long seed;

  private final @Nullable Keyspace keyspace;
  private final int slot;
  private final long id;
  private final TreeMap<Integer, byte[]> written = new TreeMap<>();
  private int bound;
  private long leafBytes;
  private int references;

  /** Creates the pages of a document that is not stored in a keyspace yet. */
  DocumentPages(JsonBudget budget, long seed) {
    this(budget, seed, null, 0, 0, 0, 0);
  }

  DocumentPages(
      JsonBudget budget,
      long seed,
      @Nullable Keyspace keyspace,
      int slot,
      long id,
      int bound,
      long leafBytes) {
    this.budget = budget;
    this.seed = seed;
    this.keyspace = keyspace;
    this.slot = slot;
    this.id = id;
    this.bound = bound;
    this.leafBytes = leafBytes;
  }

  static int getInt(byte[] page, int at) {
    return (int) INTS.get(page, at);
  }

  static void putInt(byte[] page, int at, int value) {
    INTS.set(page, at, value);
  }

  boolean isStored() {
    return keyspace != null;
  }

  long id() {
    return id;
  }

  int bound() {
    return bound;
  }

  /** The bytes of all pages that hold text; 0 when the document needs no pages. */
  long leafBytes() {
    return leafBytes;
  }

  void addLeafBytes(int bytes) {
    leafBytes += bytes;
  }

  /** Reads a page. The caller must not change the array unless it writes the page afterwards. */
  byte[] read(int page) {
    byte[] bytes = written.get(page);
    if (bytes == null) {
      Keyspace from = Objects.requireNonNull(keyspace);
      long entry = from.writer().pages().existing(slot, id, page);
      bytes = new byte[from.valueLength(entry)];
      from.readValue(entry, 0, bytes, 0, bytes.length);
    }
    budget.step(1 + bytes.length / READ_BYTES_OF_STEP);
    return bytes;
  }

  void write(int page, byte[] bytes) {
    byte[] before = written.put(page, bytes);
    budget.hold(bytes.length + (before == null ? PAGE_HEAP_BYTES : -before.length));
  }

  /** Writes a new page and returns its number. */
  int add(byte[] bytes) {
    int page = allocate();
    write(page, bytes);
    return page;
  }

  /** Returns an unused page number. The caller must then write that page. */
  int allocate() {
    if (bound == 0) {
      write(bound++, new byte[Integer.BYTES]);
    }
    byte[] free = read(FREE_LIST);
    int last = free.length - Integer.BYTES;
    int page = getInt(free, last);
    if (page == NONE) {
      return bound++;
    }
    require(page > 0 && page < bound, "its list of free pages is wrong");
    write(FREE_LIST, last > 0 ? Arrays.copyOf(free, last) : read(page));
    return page;
  }

  void free(int page) {
    byte[] free = read(FREE_LIST);
    boolean isFull = free.length == FREE_LIST_BYTES;
    byte[] longer = Arrays.copyOf(free, (isFull ? 0 : free.length) + Integer.BYTES);
    putInt(longer, longer.length - Integer.BYTES, page);
    write(page, isFull ? free : FREED);
    write(FREE_LIST, longer);
  }

  /**
   * Called before a reference to a page is followed. Limits the recursion depth, because references
   * can form a cycle in a damaged document.
   */
  void enterReference() {
    require(++references <= JsonText.DEPTH_MAX + 1, "it is nested too deeply");
  }

  void leaveReference() {
    references--;
  }

  /** Stores the written pages. */
  void flush(Keyspace to, int toSlot, long toId) {
    Pages pages = to.writer().pages();
    for (Map.Entry<Integer, byte[]> each : written.entrySet()) {
      byte[] bytes = each.getValue();
      if (bytes.length > 0) {
        pages.put(toSlot, toId, each.getKey(), bytes, bytes.length);
      } else {
        long entry = pages.find(toSlot, toId, each.getKey());
        if (entry != Keyspace.ABSENT) {
          to.removeEntry(entry);
        }
      }
    }
  }
}
