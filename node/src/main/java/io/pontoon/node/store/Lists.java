package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;

/**
 * Lists: what can be done with the elements of a key of type {@link ValueType#LIST}. A small list
 * lies in its key's cell, one element after another. A large one lies in {@link Pages}, found by
 * position through a tree that counts: a node names its pages in their order, each with the number
 * of elements in or below it. The root node lies in the key's own value:
 *
 * <pre>
 * IN_CELL  number of elements (4 bytes), elements
 * PAGED    id of the pages (8), number of elements (8), of pages (4), bound of their numbers (4),
 *          number to try next (4), height (1), nodes' entries
 * </pre>
 *
 * <p>An element has its length in front (1 byte, or 255 and 4 more) and at its end (the same, with
 * the 255 last), so that the nearer end of a page leads to it. A node's entry is a page's number
 * (4) and its elements (8).
 *
 * <p>An element that was sought, or is being visited, is read from here until the next change.
 * Owned by one {@link Keyspace}.
 */
public final class Lists {
  /** The counted work of comparing an element in its page with an argument. */
  public static final int STEPS_OF_COMPARISON = 2;

  public static final int IN_CELL = 0;
  private static final int PAGED = Pages.PAGED;

  public static final int ELEMENTS = 1;
  public static final int HEAD = 5;
  private static final byte[] EMPTY = new byte[HEAD];

  private static final int ID = Pages.ID;
  public static final int PAGED_ELEMENTS = 9;
  public static final int PAGES = 17;
  private static final int BOUND = 21;
  private static final int NEXT = 25;
  public static final int HEIGHT = 29;
  public static final int ROOT = 30;

  private static final int ENTRY = 4 + 8;

  /** A node with more entries is split. */
  private static final int FAN_OUT = 64;

  /** Enough for more elements than memory holds. */
  public static final int HEIGHT_MAX = 12;

  /** A list longer than this goes to pages, and comes back when it is half as long. */
  private static final int CELL_BYTES = 1024;

  /** A page that is longer is split, unless it has one element; with its name it fills a cell. */
  private static final int PAGE_BYTES = 2048 - 22;

  private static final int LONG = PackedBuffer.LONG;

  /** Is shown elements one by one, by the methods of {@link Lists}; false ends it. */
  @FunctionalInterface
  public interface ElementVisitor {
    boolean visit(Lists element);
  }

  private final Keyspace keyspace;
  private final PackedBuffer buffer;

  // The element sought or visited last: good until the next change.
  private long elementAt;
  private int elementLength;

  // The way down to an element: of each node the entry and the place gone through, then the page.
  private final long[] nodes = new long[HEIGHT_MAX];
  private final int[] places = new int[HEIGHT_MAX];
  private int height;
  private int slot;
  private long id;
  private long page;
  private int pageNumber;
  private long pageElements;
  private long within;

  Lists(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.buffer = new PackedBuffer(keyspace.buffers);
  }

  /** Makes a key an empty list; it must get an element at once. Returns its handle. */
  public long create(byte[] key, int offset, int length) {
    return keyspace.create(ValueType.LIST, key, offset, length, EMPTY);
  }

  /** Begins a list that no key holds yet, see {@link Keyspace#give}. */
  public long draft(byte[] key, int offset, int length, long chance) {
    return keyspace
        .writer()
        .pages()
        .draft(ValueType.LIST, keyspace.rules().slot(key, offset, length), chance, EMPTY);
  }

  private boolean isPaged(long list) {
    return NativeMemory.getByte(keyspace.valueAddress(list)) == PAGED;
  }

  /** The number of elements. */
  public long size(long list) {
    long value = keyspace.valueAddress(list);
    return NativeMemory.getByte(value) == PAGED
        ? NativeMemory.getLong(value + PAGED_ELEMENTS)
        : NativeMemory.getInt(value + ELEMENTS);
  }

  /** Of a list in pages: all of them have lower numbers. */
  int pageBound(long list) {
    return NativeMemory.getInt(keyspace.valueAddress(list) + BOUND);
  }

  // The element sought or visited last.

  public int length() {
    return elementLength;
  }

  public void read(byte[] to, int at) {
    NativeMemory.copyOut(elementAt, to, at, elementLength);
  }

  /** Whether it is these bytes. */
  public boolean is(byte[] bytes, int offset, int count) {
    return elementLength == count && KeyHash.same(bytes, offset, count, elementAt);
  }

  /** Seeks the element at an index, from 0 to the list's size less 1. */
  public void seek(long list, long index) {
    if (isPaged(list)) {
      descend(list, index);
      read(find(page, 0, within, pageElements), endOf(page));
    } else {
      read(find(list, HEAD, index, size(list)), endOf(list));
    }
  }

  private long endOf(long entry) {
    return keyspace.valueAddress(entry) + keyspace.valueLength(entry);
  }

  /**
   * Where an element begins that {@code index} others are in front of, of {@code count} in a cell
   * from byte {@code head} on; {@code count} leads to the end.
   */
  private long find(long entry, int head, long index, long count) {
    long begin = keyspace.valueAddress(entry) + head;
    long end = endOf(entry);
    if (index > count / 2) {
      long at = end;
      for (long i = count; i > index; i--) {
        at = readBack(at, begin);
      }
      return at;
    }
    long at = begin;
    for (long i = 0; i < index; i++) {
      at = read(at, end);
    }
    return at;
  }

  /** Reads the element at an address; returns where the next one begins. */
  private long read(long at, long end) {
    // Not an assertion: a slip here would read foreign memory.
    elementLength = at < end ? NativeMemory.getByte(at) : -1;
    elementAt = at + 1;
    if (elementLength == LONG) {
      elementLength = at + 5 < end ? NativeMemory.getInt(at + 1) : -1;
      elementAt = at + 5;
    }
    long next = elementAt + elementLength + PackedBuffer.prefix(elementLength);
    if (elementLength < 0 || next > end) {
      throw new DamagedValueException("an element is malformed");
    }
    return next;
  }

  /** Reads the element that ends in front of an address; returns where it begins. */
  private long readBack(long at, long begin) {
    elementLength = at > begin ? NativeMemory.getByte(at - 1) : -1;
    if (elementLength == LONG) {
      elementLength = at - 5 > begin ? NativeMemory.getInt(at - 5) : -1;
    }
    int prefix = PackedBuffer.prefix(elementLength);
    elementAt = at - prefix - elementLength;
    if (elementLength < 0 || elementAt - prefix < begin) {
      throw new DamagedValueException("an element is malformed");
    }
    return elementAt - prefix;
  }

  /** Goes down to the page of an element; the list's size leads to the end of the last one. */
  private void descend(long list, long index) {
    long value = keyspace.valueAddress(list);
    slot = keyspace.writer().slotOf(list);
    id = NativeMemory.getLong(value + ID);
    height = NativeMemory.getByte(value + HEIGHT);
    within = index;
    long size = NativeMemory.getLong(value + PAGED_ELEMENTS);
    long below = size;
    long node = list;
    for (int level = 0; level < height; level++) {
      nodes[level] = node;
      long first = keyspace.valueAddress(node) + entries(level);
      long last = endOf(node) - ENTRY;
      require(last >= first && (int) (last - first) % ENTRY == 0, "a node is malformed");
      long at = within > below / 2 ? fromEnd(first, last, below) : fromBegin(first, last);
      long elements = NativeMemory.getLong(at + 4);
      int place = (int) (at - first) / ENTRY;
      places[level] = place;
      pageNumber = NativeMemory.getInt(at);
      below = elements;
      node = page(pageNumber);
      Pages.requireOffPath(node, nodes, level + 1);
    }
    require(within >= 0 && (within < below || index == size), "a count in its tree is wrong");
    pageElements = below;
    page = node;
  }

  /** The entry of a node that leads to the element {@link #within}; makes that a place below it. */
  private long fromBegin(long first, long last) {
    long at = first;
    for (long elements; at < last && within >= (elements = elementsAt(at)); at += ENTRY) {
      within -= elements;
    }
    return at;
  }

  /** The same from the end, which is nearer. */
  private long fromEnd(long first, long last, long below) {
    long behind = below - within;
    long at = last;
    for (long elements; at > first && behind > (elements = elementsAt(at)); at -= ENTRY) {
      behind -= elements;
    }
    within = elementsAt(at) - behind;
    return at;
  }

  private static long elementsAt(long entry) {
    return NativeMemory.getLong(entry + 4);
  }

  private long page(int number) {
    return keyspace.writer().pages().existing(slot, id, number);
  }

  /** Where a node's entries begin in its value. */
  private static int entries(int level) {
    return level == 0 ? ROOT : 0;
  }

  /** On the way down each node learns that there are so many elements more. */
  private void count(long more) {
    for (int level = 0; level < height; level++) {
      nodes[level] = keyspace.writer().writable(nodes[level]);
      long value = keyspace.valueAddress(nodes[level]);
      add(value + entries(level) + (long) places[level] * ENTRY + 4, more);
    }
    add(keyspace.valueAddress(nodes[0]) + PAGED_ELEMENTS, more);
  }

  private static void add(long at, long more) {
    NativeMemory.putLong(at, NativeMemory.getLong(at) + more);
  }

  /**
   * Puts an element in front of the one at {@code index}, or behind the last; returns the list's
   * handle, which may be a new one.
   *
   * @param chance from the log's entry, alike on all replicas: for the name of pages
   */
  public long insert(long list, long index, byte[] bytes, int offset, int count, long chance) {
    buffer.clear();
    buffer.add(bytes, offset, count);
    buffer.addLengthBehind(count);
    long changed = isPaged(list) ? insertInPage(list, index) : insertInCell(list, index, chance);
    buffer.clear();
    return changed;
  }

  private long insertInCell(long list, long index, long chance) {
    long value = keyspace.valueAddress(list);
    long at = find(list, HEAD, index, NativeMemory.getInt(value + ELEMENTS));
    long changed =
        keyspace.writer().splice(list, (int) (at - value), 0, buffer.array(), 0, buffer.length());
    long counted = keyspace.valueAddress(changed) + ELEMENTS;
    NativeMemory.putInt(counted, NativeMemory.getInt(counted) + 1);
    return keyspace.valueLength(changed) > CELL_BYTES ? toPages(changed, chance) : changed;
  }

  private long insertInPage(long list, long index) {
    long size = size(list);
    descend(list, index);
    int bytes = keyspace.valueLength(page);
    if ((index == 0 || index == size) && bytes + buffer.length() > PAGE_BYTES) {
      // At the ends the full page is left as it is: else all would be half full.
      int number = newPage(buffer.array(), buffer.length());
      int place = places[height - 1] + (index == 0 ? 0 : 1);
      count(1);
      add(entryAt(height - 1, places[height - 1]) + 4, -1);
      addEntry(height - 1, place, number, 1);
      return nodes[0];
    }
    long value = keyspace.valueAddress(page);
    long at = find(page, 0, within, pageElements);
    page =
        keyspace.writer().splice(page, (int) (at - value), 0, buffer.array(), 0, buffer.length());
    count(1);
    pageElements++;
    splitLongPage();
    return nodes[0];
  }

  private long entryAt(int level, int place) {
    return keyspace.valueAddress(nodes[level]) + entries(level) + (long) place * ENTRY;
  }

  private void splitLongPage() {
    int bytes = keyspace.valueLength(page);
    if (bytes <= PAGE_BYTES || pageElements < 2) {
      return;
    }
    count(0); // all nodes above are written to
    long value = keyspace.valueAddress(page);
    long end = endOf(page);
    long at = read(value, end);
    long left = 1;
    while (at - value < bytes / 2 && left < pageElements - 1) {
      at = read(at, end);
      left++;
    }
    int cut = (int) (at - value);
    byte[] right = new byte[bytes - cut];
    keyspace.readValue(page, cut, right, 0, right.length);
    keyspace.writer().splice(page, cut, right.length, right, 0, 0);
    int number = newPage(right, right.length);
    add(entryAt(height - 1, places[height - 1]) + 4, left - pageElements);
    addEntry(height - 1, places[height - 1] + 1, number, pageElements - left);
  }

  /** Makes a page and finds a number for it; the root must be writable, or become so. */
  private int newPage(byte[] bytes, int count) {
    nodes[0] = keyspace.writer().writable(nodes[0]);
    long root = keyspace.valueAddress(nodes[0]);
    int pages = NativeMemory.getInt(root + PAGES) + 1;
    int number = NativeMemory.getInt(root + NEXT);
    // Few more numbers than pages, so that all can be found by number when the list is gone.
    do {
      number = number + 1 < 2 * pages ? number + 1 : 0;
    } while (keyspace.writer().pages().find(slot, id, number) != Keyspace.ABSENT);
    NativeMemory.putInt(root + PAGES, pages);
    NativeMemory.putInt(root + NEXT, number);
    NativeMemory.putInt(root + BOUND, Math.max(NativeMemory.getInt(root + BOUND), number + 1));
    keyspace.writer().pages().put(slot, id, number, bytes, count);
    return number;
  }

  private void dropPage(long entry) {
    keyspace.removeEntry(entry);
    nodes[0] = keyspace.writer().writable(nodes[0]);
    long at = keyspace.valueAddress(nodes[0]) + PAGES;
    NativeMemory.putInt(at, NativeMemory.getInt(at) - 1);
  }

  /** A node names one page more; the elements are counted above it already. */
  private void addEntry(int level, int place, int number, long elements) {
    byte[] entry = new byte[ENTRY];
    for (int i = 0; i < 4; i++) {
      entry[i] = (byte) (number >>> 8 * i);
    }
    for (int i = 0; i < 8; i++) {
      entry[4 + i] = (byte) (elements >>> 8 * i);
    }
    int at = entries(level) + place * ENTRY;
    nodes[level] = keyspace.writer().splice(nodes[level], at, 0, entry, 0, ENTRY);
    if (keyspace.valueLength(nodes[level]) - entries(level) > FAN_OUT * ENTRY) {
      if (level == 0) {
        deepen();
      } else {
        splitNode(level);
      }
    }
  }

  private void splitNode(int level) {
    int cut = FAN_OUT / 2 * ENTRY;
    byte[] right = new byte[keyspace.valueLength(nodes[level]) - cut];
    keyspace.readValue(nodes[level], cut, right, 0, right.length);
    long moved = elements(keyspace.valueAddress(nodes[level]) + cut, endOf(nodes[level]));
    nodes[level] = keyspace.writer().splice(nodes[level], cut, right.length, right, 0, 0);
    int number = newPage(right, right.length);
    add(entryAt(level - 1, places[level - 1]) + 4, -moved);
    addEntry(level - 1, places[level - 1] + 1, number, moved);
  }

  private static long elements(long from, long end) {
    long elements = 0;
    for (long at = from; at < end; at += ENTRY) {
      elements += NativeMemory.getLong(at + 4);
    }
    return elements;
  }

  /** The root's entries go to a page of their own, which is split then. */
  private void deepen() {
    byte[] all = new byte[keyspace.valueLength(nodes[0]) - ROOT];
    keyspace.readValue(nodes[0], ROOT, all, 0, all.length);
    int number = newPage(all, all.length);
    long root = keyspace.valueAddress(nodes[0]);
    NativeMemory.putInt(root + ROOT, number);
    NativeMemory.putLong(root + ROOT + 4, NativeMemory.getLong(root + PAGED_ELEMENTS));
    NativeMemory.putByte(root + HEIGHT, NativeMemory.getByte(root + HEIGHT) + 1);
    int kept = ROOT + ENTRY;
    nodes[0] = keyspace.writer().splice(nodes[0], kept, all.length - ENTRY, all, 0, 0);
    nodes[1] = page(number);
    places[0] = 0;
    splitNode(1);
  }

  private long toPages(long list, long chance) {
    slot = keyspace.writer().slotOf(list);
    id = keyspace.writer().pages().freeId(slot, chance);
    long size = size(list);
    byte[] value = new byte[keyspace.valueLength(list)];
    keyspace.readValue(list, 0, value, 0, value.length);
    byte[] root = new byte[ROOT + ENTRY];
    nodes[0] = keyspace.writer().splice(list, 0, value.length, root, 0, root.length);
    long at = keyspace.valueAddress(nodes[0]);
    NativeMemory.putByte(at, PAGED);
    NativeMemory.putLong(at + ID, id);
    NativeMemory.putLong(at + PAGED_ELEMENTS, size);
    NativeMemory.putByte(at + HEIGHT, 1);
    byte[] elements = Arrays.copyOfRange(value, HEAD, value.length);
    int number = newPage(elements, elements.length);
    at = keyspace.valueAddress(nodes[0]);
    NativeMemory.putInt(at + ROOT, number);
    NativeMemory.putLong(at + ROOT + 4, size);
    descend(nodes[0], 0);
    splitLongPage();
    return nodes[0];
  }

  /** Puts other bytes in an element's place; returns the list's handle, which may be a new one. */
  public long set(long list, long index, byte[] bytes, int offset, int count) {
    seek(list, index);
    boolean paged = isPaged(list);
    long holder = paged ? page : list;
    int from =
        (int) (elementAt - keyspace.valueAddress(holder)) - PackedBuffer.prefix(elementLength);
    int replaced = 2 * PackedBuffer.prefix(elementLength) + elementLength;
    buffer.clear();
    buffer.add(bytes, offset, count);
    buffer.addLengthBehind(count);
    long changed =
        keyspace.writer().splice(holder, from, replaced, buffer.array(), 0, buffer.length());
    buffer.clear();
    if (!paged) {
      return changed;
    }
    page = changed;
    splitLongPage();
    return nodes[0];
  }

  /**
   * Removes elements in a row; returns the list's handle, which may be a new one, or {@link
   * Keyspace#ABSENT} when none is left: then the key is gone.
   */
  public long remove(long list, long index, long count) {
    if (count == size(list)) {
      keyspace.remove(list);
      return Keyspace.ABSENT;
    }
    if (!isPaged(list)) {
      long elements = size(list);
      long from = find(list, HEAD, index, elements);
      return removeInCell(list, from, find(list, HEAD, index + count, elements), count);
    }
    long rest = list;
    for (long left = count; left > 0; left -= removeInPage(rest, index, left), rest = nodes[0]) {}
    return shrink(rest);
  }

  /** As {@link #remove}, of the element that was sought last: nothing may have changed since. */
  public long removeSought(long list) {
    if (size(list) == 1) {
      keyspace.remove(list);
      return Keyspace.ABSENT;
    }
    int prefix = PackedBuffer.prefix(elementLength);
    long from = elementAt - prefix;
    long to = elementAt + elementLength + prefix;
    if (!isPaged(list)) {
      return removeInCell(list, from, to, 1);
    }
    cutFromPage(from, to, 1);
    return shrink(nodes[0]);
  }

  private long removeInCell(long list, long from, long to, long count) {
    int at = (int) (from - keyspace.valueAddress(list));
    long rest = keyspace.writer().splice(list, at, (int) (to - from), buffer.array(), 0, 0);
    addToCell(rest, -count);
    return rest;
  }

  private void addToCell(long list, long more) {
    long counted = keyspace.valueAddress(list) + ELEMENTS;
    NativeMemory.putInt(counted, (int) (NativeMemory.getInt(counted) + more));
  }

  /** Removes as many as lie in one page; returns how many those were. */
  private long removeInPage(long list, long index, long most) {
    descend(list, index);
    long removed = Math.min(most, pageElements - within);
    if (removed == pageElements && within == 0) {
      replaceInPage(0, 0, buffer.array(), 0, removed); // A cold page is dropped without a read.
      return removed;
    }
    long from = find(page, 0, within, pageElements);
    cutFromPage(from, find(page, 0, within + removed, pageElements), removed);
    return removed;
  }

  /** Removes elements from one address to another in the page that was gone down to. */
  private void cutFromPage(long from, long to, long removed) {
    int at = (int) (from - keyspace.valueAddress(page));
    replaceInPage(at, (int) (to - from), buffer.array(), 0, removed);
  }

  /** Puts {@code count} bytes in the place of others, which are {@code removed} elements less. */
  private void replaceInPage(int at, int length, byte[] bytes, int count, long removed) {
    count(-removed);
    if (removed == pageElements) {
      dropPage(page);
      removeEntry(height - 1);
      return;
    }
    page = keyspace.writer().splice(page, at, length, bytes, 0, count);
    joinNext();
  }

  /**
   * Removes elements that equal these bytes, {@code most} of them at the most, from the beginning
   * on or from the end; returns how many. The list's handle is not good any more; when none is left
   * the key is gone.
   */
  public long removeEqual(
      long list, byte[] bytes, int offset, int count, long most, boolean fromEnd) {
    long size = size(list);
    long removed = 0;
    long rest = list;
    if (!isPaged(list)) {
      removed = filter(list, HEAD, size, bytes, offset, count, most, fromEnd);
      if (removed > 0 && removed < size) {
        int length = keyspace.valueLength(list) - HEAD;
        rest = keyspace.writer().splice(list, HEAD, length, buffer.array(), 0, buffer.length());
        addToCell(rest, -removed);
      }
    } else {
      ListSearch search = new ListSearch(keyspace, bytes, offset, count);
      for (long at = fromEnd ? size - 1 : 0; removed < most && at >= 0 && at < size - removed; ) {
        descend(rest, at);
        long first = at - within;
        long elements = pageElements;
        long here = 0;
        if (search.skips(rest, page, elements)) {
          keyspace.effort().spend(elements * STEPS_OF_COMPARISON);
        } else {
          here = filter(page, 0, elements, bytes, offset, count, most - removed, fromEnd);
        }
        require(removed + here <= size, "its count of elements is wrong");
        if (here > 0) {
          int length = keyspace.valueLength(page);
          replaceInPage(0, length, buffer.array(), buffer.length(), here);
          rest = nodes[0];
        }
        removed += here;
        at = fromEnd ? first - 1 : first + elements - here;
      }
      if (removed > 0 && removed < size) {
        shrink(rest);
      }
    }
    buffer.clear();
    if (removed == size) {
      keyspace.remove(rest);
    }
    return removed;
  }

  /** Leaves in the buffer what is to stay of a cell's elements; returns how many are not. */
  private long filter(
      long entry,
      int head,
      long elements,
      byte[] bytes,
      int offset,
      int count,
      long most,
      boolean fromEnd) {
    long end = endOf(entry);
    long begin = keyspace.valueAddress(entry) + head;
    long equal = 0;
    keyspace.effort().spend(elements * STEPS_OF_COMPARISON);
    for (long at = begin; at < end; ) {
      at = read(at, end);
      equal += is(bytes, offset, count) ? 1 : 0;
    }
    long spared = fromEnd ? Math.max(0, equal - most) : 0;
    long removed = 0;
    buffer.clear();
    if (equal == 0 || equal - spared == elements && most >= elements) {
      return equal;
    }
    byte[] all = new byte[(int) (end - begin)];
    NativeMemory.copyOut(begin, all, 0, all.length);
    for (long at = begin; at < end; ) {
      int from = (int) (at - begin);
      at = read(at, end);
      if (removed < most && is(bytes, offset, count) && --spared < 0) {
        removed++;
      } else {
        buffer.addRaw(all, from, (int) (at - begin) - from);
      }
    }
    return removed;
  }

  /** Puts a short page and the next one of the same node together. */
  private void joinNext() {
    int place = places[height - 1];
    long next = entryAt(height - 1, place + 1);
    if (keyspace.valueLength(page) > PAGE_BYTES / 4 || next >= endOf(nodes[height - 1])) {
      return;
    }
    long elements = NativeMemory.getLong(next + 4);
    long other = page(NativeMemory.getInt(next));
    require(other != page, "it refers to a page twice");
    Pages.requireOffPath(other, nodes, height);
    int bytes = keyspace.valueLength(other);
    if (bytes > PAGE_BYTES / 2) {
      return;
    }
    byte[] moved = new byte[bytes];
    keyspace.readValue(other, 0, moved, 0, bytes);
    dropPage(other);
    keyspace.writer().splice(page, keyspace.valueLength(page), 0, moved, 0, bytes);
    add(entryAt(height - 1, place) + 4, elements);
    places[height - 1] = place + 1;
    removeEntry(height - 1);
  }

  /** A node names one page fewer, and goes too when that was its last. */
  private void removeEntry(int level) {
    int at = entries(level) + places[level] * ENTRY;
    nodes[level] = keyspace.writer().splice(nodes[level], at, ENTRY, buffer.array(), 0, 0);
    if (level > 0 && keyspace.valueLength(nodes[level]) == 0) {
      dropPage(nodes[level]);
      removeEntry(level - 1);
    }
  }

  /** Takes away levels that only pass on, and pages that need not be. */
  private long shrink(long list) {
    long root = list;
    slot = keyspace.writer().slotOf(list);
    while (keyspace.valueLength(root) == ROOT + ENTRY) {
      long value = keyspace.valueAddress(root);
      int levels = NativeMemory.getByte(value + HEIGHT);
      id = NativeMemory.getLong(value + ID);
      nodes[0] = root;
      long only = page(NativeMemory.getInt(value + ROOT));
      byte[] bytes = new byte[keyspace.valueLength(only)];
      if (levels == 1 && bytes.length > CELL_BYTES / 2) {
        return root;
      }
      keyspace.readValue(only, 0, bytes, 0, bytes.length);
      long size = size(root);
      dropPage(only);
      if (levels > 1) {
        root = keyspace.writer().splice(nodes[0], ROOT, ENTRY, bytes, 0, bytes.length);
        NativeMemory.putByte(keyspace.valueAddress(root) + HEIGHT, levels - 1);
        continue;
      }
      byte[] cell = new byte[HEAD + bytes.length];
      for (int i = 0; i < 4; i++) {
        cell[ELEMENTS + i] = (byte) (size >>> 8 * i);
      }
      System.arraycopy(bytes, 0, cell, HEAD, bytes.length);
      return keyspace.writer().splice(nodes[0], 0, ROOT + ENTRY, cell, 0, cell.length);
    }
    return root;
  }

  /**
   * Looks for an element from {@code index} on, towards the tail or the head. Returns the number of
   * elements before the first match; without a match, the complement of the number of all passed.
   */
  public long distanceTo(long list, long index, boolean back, ListSearch search) {
    long[] passed = {0};
    ElementVisitor visitor =
        _ -> {
          boolean differs = !search.matches(elementAt, elementLength);
          passed[0] += differs ? 1 : 0;
          return differs;
        };
    long size = size(list);
    boolean more = true;
    if (!isPaged(list)) {
      more =
          back
              ? visitBack(list, HEAD, index, size, visitor)
              : visit(list, HEAD, index, size, visitor);
    }
    for (long at = index; isPaged(list) && more && (back ? at >= 0 : at < size); ) {
      descend(list, at);
      long left = back ? within + 1 : pageElements - within;
      if (search.skips(list, page, pageElements)) {
        passed[0] += left;
      } else {
        more =
            back
                ? visitBack(page, 0, within, pageElements, visitor)
                : visit(page, 0, within, pageElements, visitor);
      }
      at += back ? -left : left;
    }
    return more ? ~passed[0] : passed[0];
  }

  /** Shows elements from {@code index} on, or as many as the visitor wants. */
  public void visit(long list, long index, ElementVisitor visitor) {
    long size = size(list);
    if (!isPaged(list)) {
      visit(list, HEAD, index, size, visitor);
      return;
    }
    boolean more = true;
    for (long at = index; at < size && more; at += pageElements - within) {
      descend(list, at);
      more = visit(page, 0, within, pageElements, visitor);
    }
  }

  private boolean visit(long holder, int head, long index, long count, ElementVisitor visitor) {
    long end = endOf(holder);
    long at = find(holder, head, index, count);
    boolean more = true;
    long left = count - index;
    for (; at < end && more; left--) {
      at = read(at, end);
      more = visitor.visit(this);
    }
    keyspace.verifyCount(more ? left == 0 : left >= 0);
    return more;
  }

  /** Shows elements from {@code index} on towards the first. */
  public void visitBack(long list, long index, ElementVisitor visitor) {
    if (!isPaged(list)) {
      visitBack(list, HEAD, index, size(list), visitor);
      return;
    }
    boolean more = true;
    for (long at = index; at >= 0 && more; at -= within + 1) {
      descend(list, at);
      more = visitBack(page, 0, within, pageElements, visitor);
    }
  }

  private boolean visitBack(long holder, int head, long index, long count, ElementVisitor visitor) {
    long begin = keyspace.valueAddress(holder) + head;
    long at = find(holder, head, index + 1, count);
    boolean more = true;
    long left = index + 1;
    for (; at > begin && more; left--) {
      at = readBack(at, begin);
      more = visitor.visit(this);
    }
    keyspace.verifyCount(more ? left == 0 : left >= 0);
    return more;
  }
}
