package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.EncodingLimits;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Hashes: what can be done with the fields of a key of type {@link ValueType#HASH}; {@link Sets}
 * and {@link SortedSets} keep their members so, too. A small hash lies in its key's cell, one field
 * after another. A large one lies in {@link Pages}, found by linear hashing (Litwin, 1980): a
 * field's hash tells its page, and with each field that comes or goes at most one page is split in
 * two or joined with another. The key's own value then says how many there are:
 *
 * <pre>
 * LISTPACK, HASHTABLE  number of fields (2 bytes), fields
 * PAGED                id of the pages (8), number of fields (8), of pages (4), load (8),
 *                      seed of the fields' hashes (8): a copy has other pages, and the same seed
 * </pre>
 *
 * <p>A field is its name and its value, each with its length in front (1 byte, or 255 and 4 more).
 * LISTPACK and HASHTABLE differ as in Redis, which keeps the order of fields in the first only. The
 * fields of a set are names alone. Fields may expire ({@link FieldExpiry}): one whose time is up at
 * {@link Keyspace#clock} is not there for anybody, and removed by and by.
 *
 * <p>A field that was found, or is being visited, is read from here until the next change. Owned by
 * one {@link Keyspace}.
 */
public final class Hashes {
  public static final int LISTPACK = 0;
  public static final int HASHTABLE = 1;
  private static final int PAGED = Pages.PAGED;

  public static final int FIELDS = 1;
  public static final int HEAD = 3;

  private static final byte[] EMPTY = new byte[HEAD];

  private static final int ID = Pages.ID;
  public static final int PAGED_FIELDS = 9;
  public static final int PAGES = 17;
  public static final int LOAD = 21;
  public static final int SEED = 29;
  public static final int PAGED_HEAD = 37;

  /** A hashtable longer than this goes to pages, and comes back when it is half as long. */
  private static final int CELL_BYTES = 1024;

  /** The mean length of a page is kept below this. */
  private static final int PAGE_BYTES = 768;

  private static final int LONG = PackedBuffer.LONG;

  /** Pages looked at by chance for a field that has not expired, before one after another is. */
  private static final int PICKS_BY_CHANCE = 1024;

  /** In place of a count of visited fields: the visitor has ended the visit. */
  private static final long STOPPED = -1;

  /** Is shown fields one by one, by the methods of {@link Hashes}; false ends it. */
  @FunctionalInterface
  public interface FieldVisitor {
    boolean visit(Hashes field);
  }

  private final Keyspace keyspace;
  private final ValueType type;
  private final PackedBuffer buffer;

  /** Null for what has no fields that expire. */
  private final FieldExpiry expiry;

  /** Fields that expired before are not there. */
  private long now = Long.MIN_VALUE;

  // The field found or visited last: addresses, good until the next change.
  private boolean found;

  /** As {@link #found}, also for one that has expired and is not removed yet. */
  private boolean held;

  private long holder;
  private long start;
  private long nameAt;
  private int nameLength;
  private long valueStart;
  private long valueAt;
  private int valueLength;

  /** {@code type} tells what the fields belong to. */
  Hashes(Keyspace keyspace, ValueType type) {
    this.keyspace = keyspace;
    this.type = type;
    this.expiry = type == ValueType.HASH ? new FieldExpiry(keyspace, this) : null;
    this.buffer = new PackedBuffer(keyspace.buffers);
  }

  /** See {@link Keyspace#clock}. */
  void clock(long time) {
    now = time;
  }

  public FieldExpiry expiry() {
    return expiry;
  }

  /** Makes a key an empty hash; it must get a field at once. Returns its handle. */
  public long create(byte[] key, int offset, int length) {
    return keyspace.create(type, key, offset, length, EMPTY);
  }

  /** Begins a hash that no key holds yet, see {@link Keyspace#give}. */
  public long draft(byte[] key, int offset, int length, long chance) {
    return keyspace
        .writer()
        .pages()
        .draft(type, keyspace.rules().slot(key, offset, length), chance, EMPTY);
  }

  private int form(long hash) {
    return NativeMemory.getByte(keyspace.valueAddress(hash)) & ~FieldExpiry.FIELDS_EXPIRE;
  }

  /** The length of what stands before the fields of a hash in a cell. */
  private int head(long hash) {
    return FieldExpiry.head(NativeMemory.getByte(keyspace.valueAddress(hash)));
  }

  /** The number of fields. */
  public long size(long hash) {
    return mayHide(hash) ? held(hash) - expiry.over(hash, now) : held(hash);
  }

  private boolean mayHide(long hash) {
    long due = keyspace.expiry().dueAt(hash);
    return expiry != null && due != Keyspace.NO_EXPIRY && due < now && expiry.isKept(hash);
  }

  /** The number of fields, with those that have expired and are not removed yet. */
  long held(long hash) {
    long value = keyspace.valueAddress(hash);
    return NativeMemory.getByte(value) == PAGED
        ? NativeMemory.getLong(value + PAGED_FIELDS)
        : NativeMemory.getShort(value + FIELDS);
  }

  /** Whether Redis would keep it as a listpack, and so in the order in which fields came. */
  public boolean isListpack(long hash) {
    return form(hash) == LISTPACK;
  }

  /** Whether fields of it expire, or did so once. */
  public boolean hasExpiry(long hash) {
    return expiry.isKept(hash);
  }

  /** Whether no field of a hash is there at a time: all have expired. */
  boolean isOver(long hash, long time) {
    return expiry.over(hash, time) == held(hash);
  }

  // The field found or visited last.

  /** Whether the last call that looked for a field found it. */
  public boolean found() {
    return found;
  }

  public int nameLength() {
    return nameLength;
  }

  public void readName(byte[] to, int at) {
    NativeMemory.copyOut(nameAt, to, at, nameLength);
  }

  public int valueLength() {
    return valueLength;
  }

  public void readValue(byte[] to, int at) {
    NativeMemory.copyOut(valueAt, to, at, valueLength);
  }

  /** When the field expires (ms since 1970), or {@link Keyspace#NO_EXPIRY}. */
  public long expireAt() {
    return expires() ? PackedBuffer.time(valueStart) : Keyspace.NO_EXPIRY;
  }

  private boolean expires() {
    return valueAt - valueStart == PackedBuffer.EXPIRING_PREFIX;
  }

  /** Whether its time is up. */
  private boolean isOver() {
    return expires() && PackedBuffer.time(valueStart) < now;
  }

  /** Looks for a field. */
  public boolean find(long hash, byte[] field, int offset, int count) {
    long value = keyspace.valueAddress(hash);
    holder = hash;
    int first = NativeMemory.getByte(value);
    long from = value + HEAD;
    if (first == PAGED) {
      long id = NativeMemory.getLong(value + ID);
      long hashed = KeyHash.of(field, offset, count, NativeMemory.getLong(value + SEED));
      int page = pageOf(hashed, NativeMemory.getInt(value + PAGES));
      holder = page(hash, id, page);
      from = keyspace.valueAddress(holder);
    } else if (first > PAGED) {
      from = value + FieldExpiry.head(first);
    }
    long end = endOf(holder);
    boolean same = false;
    while (from < end && !same) {
      from = read(from, end);
      same = nameLength == count && KeyHash.same(field, offset, count, nameAt);
    }
    held = same;
    found = same && !isOver();
    return found;
  }

  private long page(long hash, long id, int page) {
    int slot = keyspace.writer().slotOf(hash);
    return keyspace.writer().pages().existing(slot, id, number(page));
  }

  /** The number of a page among all of the value: a sorted set has others between these. */
  private int number(int page) {
    return type == ValueType.SORTED_SET ? 2 * page : page;
  }

  private long endOf(long entry) {
    return keyspace.valueAddress(entry) + keyspace.valueLength(entry);
  }

  /** Reads the field at an address; returns where the next one begins. */
  private long read(long at, long end) {
    start = at;
    nameLength = lengthAt(at, end);
    require(nameLength >= 0, "a field is malformed");
    nameAt = at + PackedBuffer.prefix(nameLength);
    valueStart = nameAt + nameLength;
    // Not an assertion: a slip here would read foreign memory.
    valueLength = type == ValueType.SET ? 0 : valueStart < end ? lengthAt(valueStart, end) : -1;
    valueAt = type == ValueType.SET ? valueStart : valueStart + PackedBuffer.prefix(valueLength);
    if (valueLength < 0 || valueAt + valueLength > end) {
      return readExpiring(end);
    }
    return valueAt + valueLength;
  }

  /** What was read is a field that expires; returns where the next one begins. */
  private long readExpiring(long end) {
    valueAt = valueStart + PackedBuffer.EXPIRING_PREFIX;
    boolean sound = type == ValueType.HASH && valueLength < 0 && valueAt <= end;
    valueLength = PackedBuffer.plainLength(valueLength);
    if (!sound || valueAt + valueLength > end) {
      throw new DamagedValueException("a field is malformed");
    }
    return valueAt + valueLength;
  }

  /** Where the name found last lies. */
  long nameAt() {
    return nameAt;
  }

  /** Where the value found last begins, with its length. */
  long valueStart() {
    return valueStart;
  }

  private static int lengthAt(long at, long end) {
    int length = NativeMemory.getByte(at);
    if (length == LONG) {
      length = at + 5 < end ? NativeMemory.getInt(at + 1) : 0;
      require(length < 0 || length >= LONG, "a field is malformed");
    }
    return length;
  }

  /** The page of a field's hash among so many. */
  public static int pageOf(long hash, int pages) {
    int half = Integer.highestOneBit(pages);
    int page = (int) hash & 2 * half - 1;
    return page < pages ? page : page & half - 1;
  }

  /**
   * Sets a field that never expires; {@link #found} tells then whether it was there. Returns the
   * hash's handle, which may be a new one.
   *
   * @param chance from the log's entry, alike on all replicas: for the name of pages
   */
  public long put(
      long hash,
      byte[] name,
      int nameOffset,
      int nameCount,
      byte[] value,
      int valueOffset,
      int valueCount,
      long chance) {
    return put(
        hash,
        name,
        nameOffset,
        nameCount,
        value,
        valueOffset,
        valueCount,
        Keyspace.NO_EXPIRY,
        chance);
  }

  /**
   * As above for a field that expires.
   *
   * @param expireAt below 2<sup>48</sup>, or {@link Keyspace#NO_EXPIRY}
   */
  public long put(
      long hash,
      byte[] name,
      int nameOffset,
      int nameCount,
      byte[] value,
      int valueOffset,
      int valueCount,
      long expireAt,
      long chance) {
    boolean expiring = expireAt != Keyspace.NO_EXPIRY;
    long to = expiring && !expiry.isKept(hash) ? expiry.begin(hash, chance) : hash;
    find(to, name, nameOffset, nameCount);
    long before = held ? expireAt() : Keyspace.NO_EXPIRY;
    buffer.clear();
    if (!held) {
      buffer.add(name, nameOffset, nameCount);
    }
    if (expiring) {
      buffer.addExpiring(value, valueOffset, valueCount, expireAt);
    } else {
      buffer.add(value, valueOffset, valueCount);
    }
    long put = put(to, Math.max(nameCount, valueCount));
    if (before != expireAt) {
      put = expiry.changed(put, name, nameOffset, nameCount, before, expireAt);
    }
    return toPagesIfLong(put, chance);
  }

  /**
   * Changes when a field that was found expires; returns the hash's handle, which may be a new one.
   *
   * @param expireAt as for {@link #put}
   */
  public long expire(long hash, byte[] name, int offset, int count, long expireAt, long chance) {
    byte[] value = new byte[valueLength];
    readValue(value, 0);
    return put(hash, name, offset, count, value, 0, value.length, expireAt, chance);
  }

  /**
   * As {@link #put} for a sorted set in pages, when the last call was {@link #find} for the name.
   */
  long putInPageAfterFind(
      long hash, byte[] name, int offset, int count, byte[] value, int from, int length) {
    countFindAgain();
    buffer.clear();
    if (!held) {
      buffer.add(name, offset, count);
    }
    buffer.add(value, from, length);
    return putInPage(hash);
  }

  /** Adds the last {@link #find} in pages to {@link Traffic} again: old log entries repeated it. */
  void countFindAgain() {
    keyspace.traffic().touch(keyspace.valueLength(holder));
  }

  /** As {@link #put} for a field that is a name alone. */
  long add(long hash, byte[] name, int offset, int count, long chance) {
    if (find(hash, name, offset, count)) {
      return hash;
    }
    buffer.clear();
    buffer.add(name, offset, count);
    return toPagesIfLong(put(hash, count), chance);
  }

  /** Puts what is in the buffer in its place. */
  private long put(long hash, int longest) {
    if (form(hash) == PAGED) {
      return putInPage(hash);
    }
    long put = change();
    buffer.clear();
    long at = keyspace.valueAddress(put);
    int fields = NativeMemory.getShort(at + FIELDS) + (held ? 0 : 1);
    NativeMemory.putShort(at + FIELDS, fields);
    EncodingLimits limits = keyspace.encodings();
    EncodingLimits.Listpack listpack = type == ValueType.HASH ? limits.hash() : limits.set();
    if (!listpack.holds(fields, longest, keyspace.valueLength(put))) {
      NativeMemory.putByte(at, HASHTABLE | NativeMemory.getByte(at) & FieldExpiry.FIELDS_EXPIRE);
    }
    return put;
  }

  private long toPagesIfLong(long hash, long chance) {
    boolean tooLong = keyspace.valueLength(hash) > CELL_BYTES;
    return tooLong && form(hash) == HASHTABLE ? toPages(hash, chance) : hash;
  }

  /** Puts what is in the buffer in the place of the value found, or behind the last field. */
  private long change() {
    long value = keyspace.valueAddress(holder);
    int from = held ? (int) (valueStart - value) : keyspace.valueLength(holder);
    int removed = held ? (int) (valueAt - valueStart) + valueLength : 0;
    return keyspace.writer().splice(holder, from, removed, buffer.array(), 0, buffer.length());
  }

  private long putInPage(long hash) {
    long before = held ? load(valueAt + valueLength - start) : 0;
    long after = load(held ? valueStart - start + buffer.length() : buffer.length());
    change();
    buffer.clear();
    long put = keyspace.writer().writable(hash);
    long value = keyspace.valueAddress(put);
    long load = NativeMemory.getLong(value + LOAD) + after - before;
    NativeMemory.putLong(value + LOAD, load);
    if (!held) {
      NativeMemory.putLong(value + PAGED_FIELDS, NativeMemory.getLong(value + PAGED_FIELDS) + 1);
    }
    if (load > (long) NativeMemory.getInt(value + PAGES) * PAGE_BYTES) {
      split(put);
    }
    return put;
  }

  /** What a field counts for its page: one that is longer than a page would not be split. */
  public static long load(long bytes) {
    return Math.min(bytes, PAGE_BYTES);
  }

  /** One page more: half of the fields of another one go there. */
  private void split(long hash) {
    long value = keyspace.valueAddress(hash);
    long id = NativeMemory.getLong(value + ID);
    int last = NativeMemory.getInt(value + PAGES);
    NativeMemory.putInt(value + PAGES, last + 1);
    int first = last - Integer.highestOneBit(last);
    long page = page(hash, id, first);
    visit(
        keyspace.valueAddress(page), endOf(page), _ -> true); // It fails if the page is malformed.
    byte[] fields = bytes(page);
    divide(hash, id, fields, last + 1, first, last);
  }

  /** Writes the pages named anew, each with its part of the fields. */
  private void divide(long hash, long id, byte[] fields, int pages, int... named) {
    int slot = keyspace.writer().slotOf(hash);
    long seed = NativeMemory.getLong(keyspace.valueAddress(hash) + SEED);
    for (int page : named) {
      buffer.clear();
      for (int at = 0; at < fields.length; ) {
        int nameCount = PackedBuffer.lengthAt(fields, at);
        int nameFrom = at + PackedBuffer.prefix(nameCount);
        int next = nameFrom + nameCount;
        if (type != ValueType.SET) {
          next = PackedBuffer.end(fields, next);
        }
        if (pageOf(KeyHash.of(fields, nameFrom, nameCount, seed), pages) == page) {
          buffer.addRaw(fields, at, next - at);
        }
        at = next;
      }
      keyspace.writer().pages().put(slot, id, number(page), buffer.array(), buffer.length());
    }
    buffer.clear();
  }

  private byte[] bytes(long entry) {
    byte[] bytes = new byte[keyspace.valueLength(entry)];
    keyspace.readValue(entry, 0, bytes, 0, bytes.length);
    return bytes;
  }

  /** Puts the head of a hash in pages without fields in the place of a value. */
  long emptyPages(long entry, long chance) {
    int slot = keyspace.writer().slotOf(entry);
    long id = keyspace.writer().pages().freeId(slot, chance);
    keyspace.writer().pages().put(slot, id, 0, EMPTY, 0);
    int length = keyspace.valueLength(entry);
    long paged = keyspace.writer().splice(entry, 0, length, new byte[PAGED_HEAD], 0, PAGED_HEAD);
    long value = keyspace.valueAddress(paged);
    NativeMemory.putByte(value, PAGED);
    NativeMemory.putLong(value + ID, id);
    NativeMemory.putLong(value + SEED, keyspace.writer().pages().hashSeed(id, chance));
    NativeMemory.putInt(value + PAGES, 1);
    return paged;
  }

  /**
   * Gives {@link #emptyPages} so many distinct fields, none of which expires. Returns the hash's
   * handle, which may be a new one.
   */
  long fill(long empty, PackedBuffer fields, int count) {
    long hash = keyspace.writer().writable(empty);
    long value = keyspace.valueAddress(hash);
    byte[] packed = fields.array();
    int[] starts = new int[count + 1];
    long load = 0;
    for (int i = 0; i < count; i++) {
      starts[i + 1] = PackedBuffer.end(packed, PackedBuffer.end(packed, starts[i]));
      load += load(starts[i + 1] - starts[i]);
    }
    int pages = (int) (load / PAGE_BYTES) + 1;
    NativeMemory.putLong(value + PAGED_FIELDS, count);
    NativeMemory.putInt(value + PAGES, pages);
    NativeMemory.putLong(value + LOAD, load);
    // The fields of each page as a linked list; 0 ends it, so a field is its index plus one.
    int[] first = new int[pages];
    int[] next = new int[count + 1];
    long seed = NativeMemory.getLong(value + SEED);
    for (int i = count - 1; i >= 0; i--) {
      int length = PackedBuffer.lengthAt(packed, starts[i]);
      int name = starts[i] + PackedBuffer.prefix(length);
      int page = pageOf(KeyHash.of(packed, name, length, seed), pages);
      next[i + 1] = first[page];
      first[page] = i + 1;
    }
    int slot = keyspace.writer().slotOf(hash);
    long id = NativeMemory.getLong(value + ID);
    for (int page = 0; page < pages; page++) {
      buffer.clear();
      for (int field = first[page]; field != 0; field = next[field]) {
        buffer.addRaw(packed, starts[field - 1], starts[field] - starts[field - 1]);
      }
      keyspace.writer().pages().put(slot, id, number(page), buffer.array(), buffer.length());
    }
    buffer.clear();
    return hash;
  }

  /** Removes all pages; the value still names them. */
  void dropPages(long hash) {
    long id = NativeMemory.getLong(keyspace.valueAddress(hash) + ID);
    for (int page = pages(hash) - 1; page >= 0; page--) {
      keyspace.removeEntry(page(hash, id, page));
    }
  }

  private long toPages(long hash, long chance) {
    int slot = keyspace.writer().slotOf(hash);
    long id = keyspace.writer().pages().freeId(slot, chance);
    byte[] all = bytes(hash);
    int head = head(hash);
    byte[] fields = Arrays.copyOfRange(all, head, all.length);
    long size = held(hash);
    long expireAt = head == HEAD ? Keyspace.NO_EXPIRY : expiry.expireAt(hash);
    long load = 0;
    for (long at = keyspace.valueAddress(hash) + head, end = endOf(hash); at < end; ) {
      long next = read(at, end);
      load += load(next - at);
      at = next;
    }
    int pages = (int) (load / PAGE_BYTES) + 1;
    long paged = keyspace.writer().splice(hash, 0, all.length, new byte[PAGED_HEAD], 0, PAGED_HEAD);
    long value = keyspace.valueAddress(paged);
    NativeMemory.putByte(value, PAGED);
    NativeMemory.putLong(value + ID, id);
    NativeMemory.putLong(value + SEED, keyspace.writer().pages().hashSeed(id, chance));
    NativeMemory.putLong(value + PAGED_FIELDS, size);
    NativeMemory.putInt(value + PAGES, pages);
    NativeMemory.putLong(value + LOAD, load);
    int[] named = new int[pages];
    Arrays.setAll(named, page -> page);
    divide(paged, id, fields, pages, named);
    return head == HEAD ? paged : expiry.toPages(paged, fields, expireAt, chance);
  }

  /**
   * Removes a field; {@link #found} tells then whether it was there. Returns the hash's handle,
   * which may be a new one, or {@link Keyspace#ABSENT} when that was its last field: then the key
   * is gone.
   */
  public long remove(long hash, byte[] name, int offset, int count) {
    return find(hash, name, offset, count) ? removeHeld(hash, name, offset, count) : hash;
  }

  /** Removes the field that was looked for, also when it has expired. */
  private long removeHeld(long hash, byte[] name, int offset, int count) {
    if (held(hash) == 1) {
      keyspace.remove(hash);
      return Keyspace.ABSENT;
    }
    long expireAt = expireAt();
    int from = (int) (start - keyspace.valueAddress(holder));
    int bytes = (int) (valueAt + valueLength - start);
    boolean paged = form(hash) == PAGED;
    long rest = keyspace.writer().splice(holder, from, bytes, buffer.array(), 0, 0);
    if (!paged) {
      long at = keyspace.valueAddress(rest) + FIELDS;
      NativeMemory.putShort(at, NativeMemory.getShort(at) - 1);
    } else {
      rest = keyspace.writer().writable(hash);
      long value = keyspace.valueAddress(rest);
      NativeMemory.putLong(value + LOAD, NativeMemory.getLong(value + LOAD) - load(bytes));
      NativeMemory.putLong(value + PAGED_FIELDS, NativeMemory.getLong(value + PAGED_FIELDS) - 1);
    }
    if (expireAt != Keyspace.NO_EXPIRY) {
      rest = expiry.changed(rest, name, offset, count, expireAt, Keyspace.NO_EXPIRY);
    }
    return paged ? shrink(rest) : rest;
  }

  /** Fewer pages for fewer fields; returns the hash's handle, which may be a new one. */
  private long shrink(long hash) {
    long value = keyspace.valueAddress(hash);
    long load = NativeMemory.getLong(value + LOAD);
    int pages = NativeMemory.getInt(value + PAGES);
    if (pages > 1 && load < (long) pages * PAGE_BYTES / 3) {
      join(hash);
    } else if (pages == 1 && load < CELL_BYTES / 2 && type != ValueType.SORTED_SET) {
      return toCell(hash);
    }
    return hash;
  }

  /**
   * Removes up to so many fields that have expired at {@code time}; returns how many. The key goes
   * with its last field.
   */
  int removeOver(long hash, long time, int most, Consumer<byte[]> names) {
    if (form(hash) == PAGED) {
      return expiry.removeOver(hash, time, most, names);
    }
    buffer.clear();
    int head = head(hash);
    int removed = 0;
    byte[] all = bytes(hash);
    long value = keyspace.valueAddress(hash);
    for (long at = value + head, end = endOf(hash); at < end; ) {
      long next = read(at, end);
      boolean over = expires() && PackedBuffer.time(valueStart) < time;
      if (!over) {
        buffer.addRaw(all, (int) (at - value), (int) (next - at));
      } else {
        byte[] name = new byte[nameLength()];
        readName(name, 0);
        names.accept(name);
      }
      removed += over ? 1 : 0;
      at = next;
    }
    if (removed == held(hash)) {
      keyspace.remove(hash);
    } else if (removed > 0) {
      int bytes = all.length - head;
      long rest = keyspace.writer().splice(hash, head, bytes, buffer.array(), 0, buffer.length());
      long at = keyspace.valueAddress(rest) + FIELDS;
      NativeMemory.putShort(at, NativeMemory.getShort(at) - removed);
      expiry.settle(rest);
    }
    buffer.clear();
    return removed;
  }

  /** Removes a field that is held, also when it has expired. */
  long removeHeld(long hash, byte[] name) {
    find(hash, name, 0, name.length);
    if (!held) {
      throw new DamagedValueException("the expiry times disagree with its fields");
    }
    return removeHeld(hash, name, 0, name.length);
  }

  /** One page fewer: its fields go back to the one that they came from. */
  private void join(long hash) {
    long value = keyspace.valueAddress(hash);
    long id = NativeMemory.getLong(value + ID);
    int last = NativeMemory.getInt(value + PAGES) - 1;
    NativeMemory.putInt(value + PAGES, last);
    long leaving = page(hash, id, last);
    byte[] fields = bytes(leaving);
    keyspace.removeEntry(leaving);
    long into = page(hash, id, last - Integer.highestOneBit(last));
    keyspace.writer().splice(into, keyspace.valueLength(into), 0, fields, 0, fields.length);
  }

  private long toCell(long hash) {
    long value = keyspace.valueAddress(hash);
    long fields = NativeMemory.getLong(value + PAGED_FIELDS);
    long page = page(hash, NativeMemory.getLong(value + ID), 0);
    if (keyspace.valueLength(page) > CELL_BYTES / 2 || expiry != null && expiry.isKept(hash)) {
      return hash; // one very long field, or fields with times
    }
    buffer.clear();
    buffer.addRaw(new byte[] {HASHTABLE, (byte) fields, (byte) (fields >>> 8)}, 0, HEAD);
    byte[] bytes = bytes(page);
    buffer.addRaw(bytes, 0, bytes.length);
    keyspace.removeEntry(page);
    return keyspace.writer().splice(hash, 0, PAGED_HEAD, buffer.array(), 0, buffer.length());
  }

  /** Of a hash in pages: they are numbered from 0. */
  int pages(long hash) {
    return NativeMemory.getInt(keyspace.valueAddress(hash) + PAGES);
  }

  /** Shows all fields, or as many as the visitor wants. */
  public void visit(long hash, FieldVisitor visitor) {
    long shown = 0;
    if (form(hash) != PAGED) {
      shown = visit(keyspace.valueAddress(hash) + head(hash), endOf(hash), visitor);
    } else {
      long id = NativeMemory.getLong(keyspace.valueAddress(hash) + ID);
      for (int page = 0; page < pages(hash) && shown != STOPPED; page++) {
        long more = visitPage(hash, id, page, visitor);
        shown = more == STOPPED ? STOPPED : shown + more;
      }
    }
    if (shown != STOPPED) {
      long touched = keyspace.traffic().touched();
      keyspace.verifyCount(shown == size(hash));
      keyspace.traffic().forgetSince(touched);
    }
  }

  private long visitPage(long hash, long id, int page, FieldVisitor visitor) {
    long entry = page(hash, id, page);
    return visit(keyspace.valueAddress(entry), endOf(entry), visitor);
  }

  /** Returns how many fields the visitor got, or {@link #STOPPED}. */
  private long visit(long from, long end, FieldVisitor visitor) {
    long shown = 0;
    for (long at = from; at < end; ) {
      at = read(at, end);
      if (!isOver()) {
        if (!visitor.visit(this)) {
          return STOPPED;
        }
        shown++;
      }
    }
    return shown;
  }

  /** Tells when those fields of a hash in a cell expire that do so. */
  void visitTimes(long hash, LongConsumer visitor) {
    for (long at = keyspace.valueAddress(hash) + head(hash), end = endOf(hash); at < end; ) {
      at = read(at, end);
      if (expires()) {
        visitor.accept(PackedBuffer.time(valueStart));
      }
    }
  }

  /**
   * Shows about {@code count} fields from a cursor on, 0 to begin; returns the cursor to go on
   * from, 0 at the end. A field that is there during the whole scan is shown at least once: pages
   * are taken in the order of their reversed numbers, as Redis does with its buckets, so that one
   * that was split or joined meanwhile is not missed.
   */
  public long scan(long hash, long cursor, int count, FieldVisitor visitor) {
    if (form(hash) != PAGED) {
      visit(hash, visitor);
      return 0;
    }
    long id = NativeMemory.getLong(keyspace.valueAddress(hash) + ID);
    int pages = pages(hash);
    int half = Integer.highestOneBit(pages);
    int[] left = {count};
    FieldVisitor counting =
        field -> {
          left[0]--;
          return visitor.visit(field);
        };
    long next = cursor;
    do {
      int page = (int) next & half - 1;
      visitPage(hash, id, page, counting);
      if (page + half < pages) {
        visitPage(hash, id, page + half, counting);
      }
      next = Long.reverse(Long.reverse(next | -half) + 1);
    } while (next != 0 && left[0] > 0);
    return next;
  }

  /** Finds a field by chance, each as likely. */
  public void pick(long hash, long random) {
    long size = size(hash);
    if (form(hash) != PAGED) {
      boolean isFound = skip(hash, head(hash), (int) Math.unsignedMultiplyHigh(random, size));
      require(isFound, "its count of fields is wrong");
      return;
    }
    long id = NativeMemory.getLong(keyspace.valueAddress(hash) + ID);
    int pages = pages(hash);
    // A page with more than so many would be chosen too seldom; hardly any has.
    long most = 4 * (size / pages + 4);
    long chance = random;
    for (int i = 0; i < PICKS_BY_CHANCE; i++) {
      chance = KeyHash.mix(chance + 1);
      int page = (int) Math.unsignedMultiplyHigh(chance, pages);
      int wanted = (int) Math.unsignedMultiplyHigh(KeyHash.mix(chance), most);
      if (skip(page(hash, id, page), 0, wanted)) {
        return;
      }
    }
    // Nearly all have expired and are not removed yet.
    int page = (int) Math.unsignedMultiplyHigh(chance, pages);
    for (int tried = 1; !skip(page(hash, id, page), 0, 0); tried++) {
      require(tried < pages, "its count of fields is wrong");
      page = page + 1 == pages ? 0 : page + 1;
    }
  }

  /** Reads the field behind so many others that are there; false when there are not so many. */
  private boolean skip(long entry, int head, int fields) {
    long at = keyspace.valueAddress(entry) + head;
    long end = endOf(entry);
    for (int i = 0; at < end; ) {
      at = read(at, end);
      if (!isOver() && i++ == fields) {
        return true;
      }
    }
    return false;
  }
}
