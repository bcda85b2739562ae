package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.EncodingLimits;
import io.pontoon.node.store.encoding.OrderedBytes;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.encoding.StreamNodes;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;

/**
 * Streams: what can be done with a key of type {@link ValueType#STREAM}. All of it concerns the
 * stream that was opened last, whose handle is kept up here as it changes; other changes of the
 * keyspace in between need another {@link #open}.
 *
 * <p>A small stream lies in its key's cell: its entries ({@link StreamEntries}), then all else
 * ({@link StreamRecords}). A large one lies in {@link Pages}: entries in pages with even numbers,
 * which are filled one after the other, since ids only grow; the tree of records, which names those
 * pages, in the others.
 *
 * <pre>
 * IN_CELL  head, entries, records
 * PAGED    head, number of pages of entries (4), bound of their numbers (4), number to try next (4),
 *          the tree's root
 *
 * head     form (1), id of the pages (8), number of entries (8), last id (16), greatest id deleted
 *          (16), entries ever added (8), number of the next group (4), bytes of the entries or number
 *          of their last page (4)
 * </pre>
 *
 * <p>Owned by one {@link Keyspace}.
 */
public final class Streams {
  /** The counted work of decoding an entry in its page. */
  private static final int STEPS_OF_ENTRY = 10;

  /** From this length on, the few entries that a later trim leaves are below 2 % of a stream. */
  private static final int LONG_STREAM = 1_000;

  private static final int EXAMINED_EVERY = 16;

  public static final int IN_CELL = 0;
  private static final int PAGED = Pages.PAGED;

  private static final int ID = Pages.ID;
  public static final int LENGTH = 9;
  public static final int LAST_ID = 17;
  private static final int DELETED_ID = 33;
  private static final int ADDED = 49;
  public static final int NEXT_GROUP = 57;
  public static final int ENTRY_BYTES = 61;
  public static final int LAST_PAGE = ENTRY_BYTES;
  public static final int HEAD = 65;

  public static final int PAGES = HEAD;
  private static final int BOUND = 69;
  private static final int NEXT = 73;
  public static final int PAGED_HEAD = 77;

  /** A stream longer than this goes to pages, and comes back when it is half as long. */
  private static final int CELL_BYTES = 1024;

  /** No page is longer, unless it has one entry; with its name it fills a cell. */
  private static final int PAGE_BYTES = 1024 - 22;

  /** Is shown entries one by one; false ends it. It must not change the keyspace. */
  @FunctionalInterface
  public interface EntryVisitor {
    boolean visit(StreamEntries entry);
  }

  private final Keyspace keyspace;
  private final StreamEntries entries;
  private final StreamRecords records;
  private final StreamGroups groups;
  private final StreamProducers producers;
  private final PackedBuffer buffer;
  private final OrderedBytes key;
  private long stream;

  Streams(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.records = new StreamRecords(keyspace);
    this.groups = new StreamGroups(this, records);
    this.producers = new StreamProducers(this, records);
    this.entries = new StreamEntries(keyspace.buffers);
    this.buffer = new PackedBuffer(keyspace.buffers);
    this.key = new OrderedBytes(keyspace.buffers);
  }

  /** Opens the stream that a key holds. */
  public Streams open(long entry) {
    stream = entry;
    return this;
  }

  /** Makes a key an empty stream and opens that. */
  public Streams create(byte[] name, int offset, int length) {
    stream = keyspace.create(ValueType.STREAM, name, offset, length, new byte[HEAD]);
    return this;
  }

  /** Begins a stream that no key holds yet, see {@link Keyspace#give}, and opens that. */
  public Streams draft(byte[] name, int offset, int length, long chance) {
    int slot = keyspace.rules().slot(name, offset, length);
    stream = keyspace.writer().pages().draft(ValueType.STREAM, slot, chance, new byte[HEAD]);
    return this;
  }

  /** The groups of the stream that is open. */
  public StreamGroups groups() {
    return groups;
  }

  /** The idempotent producers of the stream that is open. */
  public StreamProducers producers() {
    return producers;
  }

  /** The handle of the stream that is open. */
  public long handle() {
    return stream;
  }

  /** Of a stream in pages: all of them have lower numbers. */
  int pageBound(long entry) {
    int entryPages = NativeMemory.getInt(keyspace.valueAddress(entry) + BOUND);
    return Math.max(2 * entryPages, records.pageBound(entry));
  }

  /** Where the records of a stream in a cell begin. */
  static long records(long value) {
    return value + HEAD + NativeMemory.getInt(value + ENTRY_BYTES);
  }

  // Its head.

  private long at(int field) {
    return keyspace.valueAddress(stream) + field;
  }

  private boolean isPaged() {
    return NativeMemory.getByte(at(0)) == PAGED;
  }

  private StreamId idAt(int field) {
    return new StreamId(NativeMemory.getLong(at(field)), NativeMemory.getLong(at(field) + 8));
  }

  private void putId(int field, StreamId id) {
    stream = keyspace.writer().writable(stream);
    NativeMemory.putLong(at(field), id.millis());
    NativeMemory.putLong(at(field) + 8, id.sequence());
  }

  private void putLong(int field, long value) {
    stream = keyspace.writer().writable(stream);
    NativeMemory.putLong(at(field), value);
  }

  private void putInt(int field, int value) {
    stream = keyspace.writer().writable(stream);
    NativeMemory.putInt(at(field), value);
  }

  /** The number of entries. */
  public long length() {
    return NativeMemory.getLong(at(LENGTH));
  }

  /** The id given last, or set since. */
  public StreamId lastId() {
    return idAt(LAST_ID);
  }

  public void lastId(StreamId id) {
    putId(LAST_ID, id);
  }

  /** The greatest id of an entry that was deleted by its id. */
  public StreamId deletedId() {
    return idAt(DELETED_ID);
  }

  public void deletedId(StreamId id) {
    putId(DELETED_ID, id);
  }

  /** How many entries were ever added. */
  public long added() {
    return NativeMemory.getLong(at(ADDED));
  }

  public void added(long count) {
    putLong(ADDED, count);
  }

  /** The id of the first entry; {@link StreamId#MIN} when there is none. */
  public StreamId firstId() {
    StreamId[] first = {StreamId.MIN};
    visit(
        StreamId.MIN,
        StreamId.MAX,
        entry -> {
          first[0] = entry.id();
          return false;
        });
    return first[0];
  }

  /** The id of the last entry that is there; {@link StreamId#MIN} when there is none. */
  public StreamId lastEntryId() {
    StreamId[] last = {StreamId.MIN};
    visitBack(
        StreamId.MAX,
        StreamId.MIN,
        entry -> {
          last[0] = entry.id();
          return false;
        });
    return last[0];
  }

  int takeGroupNumber() {
    int number = NativeMemory.getInt(at(NEXT_GROUP));
    putInt(NEXT_GROUP, number + 1);
    return number;
  }

  // Records.

  /** As {@link StreamRecords#put}; {@code chance} as for {@link #append}. */
  void put(int kind, OrderedBytes record, int keyLength, boolean there, long chance) {
    stream = records.put(stream, kind, record, keyLength, there);
    toPagesIfLong(chance);
  }

  /** As {@link StreamRecords#putFound}. */
  void putFound(int kind, OrderedBytes record, int keyLength, boolean there, long chance) {
    stream = records.putFound(stream, kind, record, keyLength, there);
    toPagesIfLong(chance);
  }

  private void toPagesIfLong(long chance) {
    if (!isPaged() && keyspace.valueLength(stream) > CELL_BYTES) {
      toPages(chance);
    }
  }

  void remove(int kind, OrderedBytes record) {
    stream = records.remove(stream, kind, record);
  }

  void remove(long rank, long count) {
    stream = records.remove(stream, rank, count);
  }

  // Parts: what lies in the cell, or in one page of entries.

  /** In how many parts the entries lie. */
  public int parts() {
    return isPaged() ? NativeMemory.getInt(at(PAGES)) : 1;
  }

  private long page(int number) {
    long id = NativeMemory.getLong(at(ID));
    return keyspace.writer().pages().existing(keyspace.writer().slotOf(stream), id, 2 * number);
  }

  /** The number of the page that is part {@code i}. */
  private int pageNumber(int i) {
    records.seek(stream, i);
    return foundPageNumber();
  }

  private int foundPageNumber() {
    OrderedBytes record = records.found();
    record.nextId();
    return (int) record.nextNumber();
  }

  /** Copies a part for {@link #entries}. */
  private void take(int i) {
    if (isPaged()) {
      long page = page(pageNumber(i));
      entries.take(keyspace.valueAddress(page), keyspace.valueLength(page));
    } else {
      entries.take(at(HEAD), NativeMemory.getInt(at(ENTRY_BYTES)));
    }
  }

  /** Takes the only part in which an entry with this id may be; returns which that is. */
  private int takePartOf(StreamId id) {
    if (!isPaged() || id.equals(StreamId.MIN) || id.equals(StreamId.MAX)) {
      int part = id.equals(StreamId.MAX) ? parts() - 1 : 0;
      take(part);
      return part;
    }
    int part = (int) records.seekBefore(stream, StreamRecords.PAGES, key.clear().id(id.next()));
    long page = page(foundPageNumber());
    entries.take(keyspace.valueAddress(page), keyspace.valueLength(page));
    // A trim keeps one empty page, which new entries pass if XSETID has lowered the last ID.
    // Entries
    // before cluster version 10 did not find them.
    while (part > 0 && entries.isEmpty() && keyspace.writer().pages().hasUniqueIds()) {
      take(--part);
    }
    return part;
  }

  /** Shows entries from one id to another, both included. */
  public void visit(StreamId from, StreamId to, EntryVisitor visitor) {
    boolean more = !from.isAfter(to);
    int parts = parts();
    int first = more ? takePartOf(from) : parts;
    for (int i = first; i < parts && more; i++) {
      if (i > first) {
        take(i);
      }

      while (more && entries.next()) {
        more = entries.isBefore(from) || !entries.isAfter(to) && visitor.visit(entries);
      }
    }
  }

  /** Shows entries from one id back to another, both included. */
  public void visitBack(StreamId from, StreamId to, EntryVisitor visitor) {
    boolean more = !to.isAfter(from);
    int[] starts = new int[64];
    int last = more ? takePartOf(from) : -1;
    for (int i = last; i >= 0 && more; i--) {
      if (i < last) {
        take(i);
      }
      int count = 0;
      while (entries.next() && !entries.isAfter(from)) {
        starts = count == starts.length ? Arrays.copyOf(starts, 2 * count) : starts;
        starts[count++] = entries.start();
      }
      while (more && --count >= 0) {
        entries.seek(starts[count]);
        entries.next();
        more = !entries.isBefore(to) && visitor.visit(entries);
      }
    }
  }

  /** Whether there is an entry with this id. */
  public boolean has(StreamId id) {
    boolean[] found = {false};
    visit(id, id, entry -> found[0] = true);
    return found[0];
  }

  // How entries are added.

  /** Begins an entry; {@link #give} adds its fields, and {@link #append} adds it. */
  public void begin(int fields) {
    entries.begin(fields);
  }

  /** Adds the next string of the entry begun: names and values take turns. */
  public void give(byte[] from, int offset, int length) {
    entries.give(from, offset, length);
  }

  /**
   * Adds the entry begun.
   *
   * @param id after {@link #lastId}
   * @param chance from the log's entry, alike on all replicas: for the name of pages
   */
  public void append(StreamId id, long chance) {
    if (!isPaged() && !appendToCell(id)) {
      toPages(chance);
    }
    if (isPaged()) {
      appendToPage(id);
    }
    buffer.clear();
    entries.added();
    stream = keyspace.writer().writable(stream);
    NativeMemory.putLong(at(LENGTH), length() + 1);
    NativeMemory.putLong(at(ADDED), added() + 1);
    putId(LAST_ID, id);
  }

  private boolean appendToCell(StreamId id) {
    int bytes = NativeMemory.getInt(at(ENTRY_BYTES));
    entries.take(at(HEAD), bytes);
    if (!entries.write(id, buffer) || keyspace.valueLength(stream) + buffer.length() > CELL_BYTES) {
      return false;
    }
    stream = keyspace.writer().splice(stream, HEAD + bytes, 0, buffer.array(), 0, buffer.length());
    NativeMemory.putInt(at(ENTRY_BYTES), bytes + buffer.length());
    return true;
  }

  private void appendToPage(StreamId id) {
    long page = page(NativeMemory.getInt(at(LAST_PAGE)));
    int bytes = keyspace.valueLength(page);
    if (bytes < PAGE_BYTES) {
      entries.take(keyspace.valueAddress(page), bytes);
      if (entries.write(id, buffer) && (bytes == 0 || bytes + buffer.length() <= PAGE_BYTES)) {
        keyspace.writer().splice(page, bytes, 0, buffer.array(), 0, buffer.length());
        return;
      }
    }
    entries.take(0, 0);
    entries.write(id, buffer);
    int number = newPage();
    key.clear().id(id);
    int length = key.length();
    stream = records.put(stream, StreamRecords.PAGES, key.number(number), length, false);
    putInt(LAST_PAGE, number);
  }

  /** Makes a page of what is in the buffer and finds a number for it. */
  private int newPage() {
    stream = keyspace.writer().writable(stream);
    int slot = keyspace.writer().slotOf(stream);
    long id = NativeMemory.getLong(at(ID));
    int pages = NativeMemory.getInt(at(PAGES)) + 1;
    int number = NativeMemory.getInt(at(NEXT));
    // Few more numbers than pages, so that all can be found by number when the stream is gone.
    do {
      number = number + 1 < 2 * pages ? number + 1 : 0;
    } while (keyspace.writer().pages().find(slot, id, 2 * number) != Keyspace.ABSENT);
    NativeMemory.putInt(at(PAGES), pages);
    NativeMemory.putInt(at(NEXT), number);
    NativeMemory.putInt(at(BOUND), Math.max(NativeMemory.getInt(at(BOUND)), number + 1));
    keyspace.writer().pages().put(slot, id, 2 * number, buffer.array(), buffer.length());
    return number;
  }

  // How entries are removed.

  /** Removes an entry; returns whether it was there. */
  public boolean remove(StreamId id) {
    int part = takePartOf(id);
    boolean found = false;
    int left = 0;
    int from = 0;
    int to = 0;
    while (entries.next()) {
      if (!entries.isBefore(id) && !entries.isAfter(id)) {
        found = true;
        from = entries.start();
        to = entries.end();
      } else {
        left++;
      }
    }
    if (found) {
      cut(part, from, to, left == 0);
      putLong(LENGTH, length() - 1);
      toCell();
    }
    return found;
  }

  /** Removes bytes of a part, or all of it when nothing is left and there are others. */
  private void cut(int part, int from, int to, boolean all) {
    if (!isPaged()) {
      stream = keyspace.writer().splice(stream, HEAD + from, to - from, buffer.array(), 0, 0);
      putInt(ENTRY_BYTES, NativeMemory.getInt(at(ENTRY_BYTES)) - to + from);
      return;
    }
    long page = page(pageNumber(part));
    if (!all || parts() == 1) {
      keyspace.writer().splice(page, from, to - from, buffer.array(), 0, 0);
      return;
    }
    keyspace.removeEntry(page);
    stream = records.remove(stream, part, 1);
    putInt(PAGES, parts() - 1);
    putInt(LAST_PAGE, pageNumber(parts() - 1));
  }

  /** Removes so many entries from the first on. */
  public void removeFirst(long count) {
    for (long left = count; left > 0; ) {
      take(0);
      int from = -1;
      int to = 0;
      long removed = 0;
      while (removed < left && entries.next()) {
        from = from < 0 ? entries.start() : from;
        to = entries.end();
        removed++;
      }
      require(removed > 0 || parts() > 1, "its count of entries is wrong");
      cut(0, Math.max(0, from), to, !entries.next());
      keyspace.effort().spend(removed * STEPS_OF_ENTRY);
      left -= removed;
    }
    if (count > 0) {
      putLong(LENGTH, length() - count);
      toCell();
    }
  }

  /** How many entries have lower ids. */
  public long countBefore(StreamId id) {
    long[] count = {0};
    visit(
        StreamId.MIN,
        StreamId.MAX,
        entry -> {
          boolean before = entry.isBefore(id);
          count[0] += before ? 1 : 0;
          return before;
        });
    keyspace.effort().spend(count[0] * STEPS_OF_ENTRY);
    return count[0];
  }

  /**
   * How many of the first {@code count} entries can be removed in whole steps, as Redis removes
   * whole nodes: for commands that need not be exact.
   *
   * @param most no more than so many
   */
  public long wholeSteps(long count, long most) {
    long length = length();
    long removable = 0;
    int node = keyspace.encodings().streamNodeEntries();
    long step = node - Long.remainderUnsigned(added() - length, node);
    while (removable < length) {
      long next = Math.min(length, removable + step);
      if (next > count || next > most) {
        break;
      }
      removable = next;
      step = node;
    }
    return removable;
  }

  /**
   * Like {@link #wholeSteps}, for nodes that are also limited by their bytes. Finding a node's end
   * reads its entries, so a long stream of short ones is examined only at some lengths.
   */
  public long wholeNodes(long count, long most) {
    long allowed = Math.min(count, most);
    if (allowed == 0 || allowed >= length()) {
      return Math.min(allowed, length());
    }
    StreamNodes nodes = nodes(added() - length());
    boolean mayWait =
        length() >= LONG_STREAM
            && allowed < keyspace.encodings().streamNodeEntries()
            && allowed % EXAMINED_EVERY != 0;
    long[] seen = {0};
    long[] removable = {0};
    visit(
        StreamId.MIN,
        StreamId.MAX,
        entry -> {
          removable[0] = nodes.add(entry) ? seen[0] : removable[0];
          boolean waits = mayWait && seen[0] == 0 && nodes.isShort();
          return seen[0]++ < allowed && !waits;
        });
    keyspace.effort().spend(seen[0] * STEPS_OF_ENTRY);
    return removable[0];
  }

  /** Begins to divide entries into Redis's nodes, after so many entries that are gone. */
  public StreamNodes nodes(long removed) {
    EncodingLimits limits = keyspace.encodings();
    return new StreamNodes(limits.streamNodeEntries(), limits.streamNodeBytes(), removed);
  }

  // Between cell and pages.

  private void toPages(long chance) {
    int slot = keyspace.writer().slotOf(stream);
    long id = keyspace.writer().pages().freeId(slot, chance);
    byte[] all = new byte[keyspace.valueLength(stream)];
    keyspace.readValue(stream, 0, all, 0, all.length);
    int behind = HEAD + NativeMemory.getInt(at(ENTRY_BYTES));
    byte[] part = Arrays.copyOfRange(all, HEAD, behind);
    keyspace.writer().pages().put(slot, id, 0, part, part.length);
    stream =
        keyspace
            .writer()
            .splice(stream, HEAD, all.length - HEAD, new byte[PAGED_HEAD - HEAD], 0, 12);
    NativeMemory.putByte(at(0), PAGED);
    NativeMemory.putLong(at(ID), id);
    NativeMemory.putInt(at(LAST_PAGE), 0);
    NativeMemory.putInt(at(PAGES), 1);
    NativeMemory.putInt(at(BOUND), 1);
    stream = records.toTree(stream, Arrays.copyOfRange(all, behind, all.length));
  }

  /** Only a stream that has become short. */
  private void toCell() {
    if (!isPaged() || parts() > 1) {
      return;
    }
    long page = page(NativeMemory.getInt(at(LAST_PAGE)));
    long tree = records.onlyPage(stream);
    if (tree == Keyspace.ABSENT
        || keyspace.valueLength(page) + keyspace.valueLength(tree) > CELL_BYTES / 2) {
      return;
    }
    byte[] all = new byte[keyspace.valueLength(page) + keyspace.valueLength(tree)];
    int part = keyspace.valueLength(page);
    keyspace.readValue(page, 0, all, 0, part);
    int first = records.firstLength(tree);
    int rest = keyspace.valueLength(tree) - first;
    keyspace.readValue(tree, first, all, part, rest);
    keyspace.removeEntry(page);
    keyspace.removeEntry(records.onlyPage(stream));
    int replaced = keyspace.valueLength(stream) - HEAD;
    stream = keyspace.writer().splice(stream, HEAD, replaced, all, 0, part + rest);
    NativeMemory.putByte(at(0), IN_CELL);
    NativeMemory.putInt(at(ENTRY_BYTES), part);
  }
}
