package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdBatch;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.cold.PageWalk;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * One command's search for an element in one list. In the list's order, each cold page costs a
 * random disk read. So once a search has proved long, it screens the cold pages in the order of
 * their files, and then skips those without the element. That changes neither results nor counted
 * work, so hot and cold replicas agree.
 */
@NullMarked
public final class ListSearch {
  /** A search that has loaded this fraction of the pages will probably need many more. */
  private static final int SCREENED_AFTER_PART = 64;

  private static final int SCREENED_AFTER_MIN = 16;

  /** Pages are screened in ranges of so many numbers, which bounds the heap that it takes. */
  private static final int RANGE = ColdBatch.VALUES_MAX;

  /** The result for a page that is hot or malformed, or has the element. */
  private static final int MUST_READ = 0;

  private static final int[] NOT_SCREENED = {};

  private final Keyspace keyspace;
  private final byte[] bytes;
  private final int offset;
  private final int length;

  /** The cold pages that were not skipped since the last screening. */
  private int loads;

  private int firstScreened;

  /** For each screened page without the element, its number of elements. */
  private int[] screened = NOT_SCREENED;

  public ListSearch(Keyspace keyspace, byte[] bytes, int offset, int length) {
    this.keyspace = keyspace;
    this.bytes = bytes;
    this.offset = offset;
    this.length = length;
  }

  /** Whether the element at this address is the wanted one. */
  boolean matches(long address, int elementLength) {
    return elementLength == length && KeyHash.same(bytes, offset, length, address);
  }

  /**
   * Whether a page is cold, and known to have exactly so many elements, none of which match. A page
   * that this command has changed is no longer cold.
   */
  boolean skips(long list, long page, long elements) {
    long stub = keyspace.cell(page);
    if (!Cell.isStub(stub)) {
      return false;
    }
    int number = ColdPrefetch.pageNumber(stub);
    if (!isScreened(number)) {
      int bound = keyspace.lists().pageBound(list);
      int first = number / RANGE * RANGE;
      int count = Math.clamp((long) bound - first, 0, RANGE);
      if (++loads < Math.max(SCREENED_AFTER_MIN, count / SCREENED_AFTER_PART)) {
        return false;
      }
      screen(list, first, count);
    }
    return isScreened(number)
        && elements != MUST_READ
        && screened[number - firstScreened] == elements;
  }

  private boolean isScreened(int number) {
    return number >= firstScreened && number - firstScreened < screened.length;
  }

  private void screen(long list, int first, int count) {
    Tiering tiering = keyspace.tiering();
    ColdValues values = tiering.values();
    int slot = keyspace.writer().slotOf(list);
    long id = NativeMemory.getLong(keyspace.valueAddress(list) + Pages.ID);
    ColdBatch all = new ColdBatch(values);
    for (int number = first; number - first < count; number++) {
      tiering.prefetch().addIfCold(all, slot, id, number);
    }
    loads = 0;
    firstScreened = first;
    screened = new int[count];
    ColdBatch needed = new ColdBatch(values);
    all.visit((stub, begin) -> {
      int elements = countIfAbsent(begin, begin + Cell.valueLength(stub));
      screened[ColdPrefetch.pageNumber(stub) - first] = elements;
      if (elements == MUST_READ && needed.bytes() < PageWalk.WINDOW_BYTES_MAX) {
        needed.add(stub);
      }
    });
    // The cache may have dropped the pages that the walk still needs, such as the tree's nodes.
    needed.prefetch();
  }

  /** The number of elements between two addresses, or {@link #MUST_READ}. */
  private int countIfAbsent(long begin, long end) {
    int elements = 0;
    for (long at = begin; at < end; elements++) {
      int size = NativeMemory.getByte(at);
      boolean isLong = size == PackedBuffer.LONG;
      size = !isLong ? size : end - at > Integer.BYTES ? NativeMemory.getInt(at + 1) : -1;
      int prefix = PackedBuffer.prefix(size);
      long next = at + 2L * prefix + size;
      if (size < 0 || next > end || isLong != (prefix > 1) || matches(at + prefix, size)) {
        return MUST_READ;
      }
      // A walk towards the head goes by the lengths behind the elements, which must agree.
      if (NativeMemory.getByte(next - 1) != NativeMemory.getByte(at)
          || (isLong && NativeMemory.getInt(next - prefix) != size)) {
        return MUST_READ;
      }
      at = next;
    }
    return elements;
  }
}
