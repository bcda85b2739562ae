package io.pontoon.node.store.check;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.BookkeepingCheck;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives a type's structural check access to one value. The check gets little-endian copies, so it
 * cannot read outside a cell, and it gets each page only once, so it cannot loop. Reading counts as
 * no work and no access.
 */
@NullMarked
public final class StoredValue {
  private final Keyspace keyspace;
  private final long entry;
  private final int slot;
  private final long id;
  private final BitSet claimed = new BitSet(0);

  /** The expiry times of a large hash's fields, which have a page ID of their own. */
  private @Nullable StoredValue times;

  /** {@code entry} must be the entry of a key, not of a page. */
  public StoredValue(Keyspace keyspace, long entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    byte[] name = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, name, 0);
    slot = keyspace.rules().slot(name);
    id = isPaged() ? NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID) : 0;
  }

  private StoredValue(StoredValue hash, long timesId) {
    keyspace = hash.keyspace;
    entry = hash.entry;
    slot = hash.slot;
    id = timesId;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  public long entry() {
    return entry;
  }

  public boolean isPaged() {
    return keyspace.valueLength(entry) >= Pages.HEAD && Pages.isPaged(keyspace, entry);
  }

  /** The value in the key's own entry. */
  public ByteBuffer cell() {
    return copy(entry);
  }

  /** Returns a page, which must exist, and marks it as owned by this value. */
  public ByteBuffer page(int number) {
    require(number >= 0 && isPaged(), "it refers to an impossible page");
    long page = keyspace.writer().pages().peek(slot, id, number);
    if (page == Keyspace.ABSENT) {
      throw DamagedValueException.missingPage(number);
    }
    require(!claimed.get(number), "it refers to a page twice");
    claimed.set(number);
    return copy(page);
  }

  public boolean hasPage(int number) {
    return keyspace.writer().pages().peek(slot, id, number) != Keyspace.ABSENT;
  }

  public int claimedPages() {
    return claimed.cardinality();
  }

  /** Verifies the invariants that all types share. Called after the type's own check. */
  public void finish() {
    if (keyspace.type(entry) != ValueType.STRING) {
      require(isPaged() == Pages.isPaged(keyspace, entry), "its head is cut off");
    }
    requireBelow(isPaged() ? Pages.bound(keyspace, entry) : 0);
    require(BookkeepingCheck.isIndexed(keyspace, entry), "the index of its type disagrees with it");
  }

  /**
   * Requires all of the value's page numbers to be below {@code bound}, because higher pages would
   * be neither copied nor freed with it.
   */
  void requireBelow(int bound) {
    require(claimed.length() <= bound, "a page lies beyond the bound in its head");
  }

  long id() {
    return id;
  }

  long dueAt() {
    return keyspace.expiry().dueAt(entry);
  }

  /**
   * Marks the pages with ID {@code timesId}, which hold a hash's field expiry times, as part of
   * this value. Returns the access to those pages.
   */
  StoredValue claimTimes(long timesId) {
    times = new StoredValue(this, timesId);
    return times;
  }

  @Nullable StoredValue times() {
    return times;
  }

  private ByteBuffer copy(long of) {
    byte[] bytes = new byte[keyspace.valueLength(of)];
    NativeMemory.copyOut(keyspace.valueAddress(of), bytes, 0, bytes.length);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * The array that backs a buffer from {@link #cell} or {@link #page}. Its indexes equal the
   * buffer's positions.
   */
  @SuppressWarnings("ByteBufferBackingArray")
  public static byte[] bytes(ByteBuffer copy) {
    return copy.array();
  }
}
