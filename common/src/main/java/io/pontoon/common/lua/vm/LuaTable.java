package io.pontoon.common.lua.vm;

import java.util.Arrays;
import java.util.SequencedMap;

/**
 * A table, without metamethods. It is traversed through its array part, then through the other keys
 * in the order of insertion.
 *
 * <p>The two parts are sized by Lua's rule (Ierusalimschy et al., "The Implementation of Lua 5.0",
 * section 4), because the length of a list with holes depends on it and scripts rely on that
 * unawares.
 */
public final class LuaTable extends LuaObject {
  /** The position before the first entry, and after the last. */
  public static final int NO_ENTRY = -1;

  /** Null when the table is read-only. */
  private final Meter meter;

  private Object[] array = Values.NONE;
  private KeyIndex index = KeyIndex.EMPTY;

  /** By the numbers of {@link #index}; nil where a key was removed. */
  private Object[] values = Values.NONE;

  private LuaTable metatable;

  public LuaTable(Meter meter) {
    this(meter, 0, 0);
  }

  /** A table with room for the keys 1 to {@code items}, and for so many others. */
  public LuaTable(Meter meter, int items, int others) {
    super(meter);
    this.meter = meter;
    meter.allocate(Meter.OBJECT);
    allocateArray(items);
    allocateHash(others);
  }

  private LuaTable(String name, LuaTable original) {
    super(name);
    meter = null;
    index = original.index;
    values = original.values.clone();
    metatable = original.metatable;
  }

  /**
   * A shared, read-only table.
   *
   * @param name unique among the shared objects that a run can see
   * @param fields constants and shared objects
   * @param metatable shared, or null
   */
  public static LuaTable shared(
      String name, SequencedMap<String, Object> fields, LuaTable metatable) {
    LuaTable table = new LuaTable(new Meter(Long.MAX_VALUE), 0, 4 * fields.size());
    fields.forEach(table::set);
    table.values = Arrays.copyOf(table.values, fields.size());
    table.metatable = metatable;
    return new LuaTable(name, table);
  }

  /** An empty table of the size that appending so many items would give it. */
  public static LuaTable forList(Meter meter, int items) {
    return new LuaTable(meter, items == 0 ? 0 : 1 << log2(items), 0);
  }

  /** A read-only copy of a shared table for one run, which may {@link #bind} its fields anew. */
  public LuaTable copyAs(String name) {
    return new LuaTable(name, this);
  }

  /** Replaces the value of an existing field of a read-only table that no script has seen yet. */
  public void bind(String field, Object value) {
    values[index.find(field)] = value;
  }

  @Override
  public String type() {
    return "table";
  }

  /** Null when it has none. */
  public LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(LuaTable newMetatable) {
    checkWritable();
    metatable = newMetatable;
  }

  void checkWritable() {
    if (meter == null) {
      throw LuaError.ofOperation("Attempt to modify a readonly table");
    }
  }

  public Object get(int key) {
    if (isInArray(key)) {
      return array[key - 1];
    }
    return index.size() == 0 ? null : getHashed((double) key);
  }

  public Object get(Object key) {
    int item = asInt(key);
    if (isInArray(item)) {
      return array[item - 1];
    }
    return key == null ? null : getHashed(key);
  }

  private Object getHashed(Object key) {
    int entry = find(key);
    return entry == KeyIndex.ABSENT ? null : values[entry];
  }

  private int find(Object key) {
    if (meter != null) {
      index.charge(meter, key);
    }
    return index.find(key);
  }

  private void chargeScan(int slots) {
    if (meter != null) {
      meter.chargeScan(slots);
    }
  }

  private boolean isInArray(int key) {
    return key > 0 && key <= array.length;
  }

  /** 0 for a key that is no int. */
  private static int asInt(Object key) {
    return key instanceof Double number && number.intValue() == number ? number.intValue() : 0;
  }

  public void set(int key, Object value) {
    if (isInArray(key)) {
      array[key - 1] = value;
    } else {
      set(Double.valueOf(key), value);
    }
  }

  /**
   * Sets a key, or removes it when the value is nil.
   *
   * @throws LuaError when the table is read-only, or the key is nil or NaN
   */
  public void set(Object key, Object value) {
    int item = asInt(key);
    if (isInArray(item)) {
      array[item - 1] = value;
      return;
    }
    checkWritable();
    checkKey(key);
    int entry = find(key);
    if (entry != KeyIndex.ABSENT) {
      values[entry] = value;
    } else if (value != null || key instanceof Double) { // A nil item takes room, as in Lua.
      if (index.isFull()) {
        rehash(item);
      }
      insert(key, value);
    }
  }

  static void checkKey(Object key) {
    if (key == null || key instanceof Double number && number.isNaN()) {
      throw LuaError.ofOperation("table index is " + (key == null ? "nil" : "NaN"));
    }
  }

  private void insert(Object key, Object value) {
    int item = asInt(key);
    if (isInArray(item)) {
      array[item - 1] = value;
    } else {
      index.charge(meter, key);
      values[index.add(key)] = value;
    }
  }

  /** Stores {@code count} values under the keys from {@code firstKey} on, in the array part. */
  void setItems(int firstKey, Object[] from, int offset, int count) {
    if (firstKey - 1 + count > array.length) {
      resize(firstKey - 1 + count, values.length);
    }
    System.arraycopy(from, offset, array, firstKey - 1, count);
  }

  /**
   * Copies {@code count} items to other keys at once if all lie in the array part; returns whether
   * it did.
   */
  public boolean tryCopyItems(int fromKey, int toKey, int count) {
    if (Math.min(fromKey, toKey) < 1 || Math.max(fromKey, toKey) - 1L + count > array.length) {
      return false;
    }
    meter.chargeCopy((long) count * Long.BYTES);
    System.arraycopy(array, fromKey - 1, array, toKey - 1, count);
    return true;
  }

  /** Lua's {@code #}: a key with a value whose successor has none, or 0. */
  public int length() {
    int present = 0;
    int absent = array.length;
    if (absent == 0 || array[absent - 1] != null) {
      present = absent++;
      while (get(absent) != null) {
        if (absent > Integer.MAX_VALUE / 2) {
          return firstBorder();
        }
        present = absent;
        absent *= 2;
      }
    }
    while (absent - present > 1) {
      int middle = (present + absent) >>> 1;
      if (get(middle) == null) {
        absent = middle;
      } else {
        present = middle;
      }
    }
    return present;
  }

  /** The number of items before the first nil. */
  public int firstBorder() {
    int length = 0;
    while (get(length + 1) != null) {
      length++;
    }
    chargeScan(length);
    return length;
  }

  /** The position of the entry after the one at {@code position}; see {@link #NO_ENTRY}. */
  public int next(int position) {
    int end = array.length + index.size();
    int next = position + 1;
    while (next < end && valueAt(next) == null) {
      next++;
    }
    chargeScan(next - position + 1);
    return next < end ? next : NO_ENTRY;
  }

  /**
   * The position of a key, also of one removed during this traversal; {@link #NO_ENTRY} for nil.
   *
   * @throws LuaError when the table has no such key
   */
  public int positionOf(Object key) {
    if (key == null) {
      return NO_ENTRY;
    }
    int item = asInt(key);
    if (isInArray(item)) {
      return item - 1;
    }
    int entry = find(key);
    if (entry == KeyIndex.ABSENT) {
      throw LuaError.ofOperation("invalid key to 'next'");
    }
    return array.length + entry;
  }

  public Object keyAt(int position) {
    return position < array.length
        ? Double.valueOf(position + 1)
        : index.keys[position - array.length];
  }

  public Object valueAt(int position) {
    return position < array.length ? array[position] : values[position - array.length];
  }

  /**
   * Makes room for one more key. The array part becomes the largest power of two that is more than
   * half used.
   */
  private void rehash(int newItem) {
    int entries = 1;
    int[] itemsByLog = new int[log2(array.length + values.length + 1) + 1];
    tally(itemsByLog, newItem);
    for (int i = 0; i < array.length; i++) {
      if (array[i] != null) {
        entries++;
        tally(itemsByLog, i + 1);
      }
    }
    boolean removals = false;
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        removals = true;
      } else {
        entries++;
        tally(itemsByLog, asInt(index.keys[i]));
      }
    }
    meter.chargeScan(array.length + values.length);
    int arraySize = 0;
    int others = entries;
    for (int log = 0, items = 0; log < itemsByLog.length; log++) {
      items += itemsByLog[log];
      if (items > (1 << log) / 2) {
        arraySize = 1 << log;
        others = entries - items;
      }
    }
    // Without spare room, keys that come and go would cause a rehash each.
    resize(arraySize, removals ? others + entries / 16 : others);
  }

  private static void tally(int[] itemsByLog, int item) {
    if (item > 0 && log2(item) < itemsByLog.length) {
      itemsByLog[log2(item)]++;
    }
  }

  /** Rounded up. */
  private static int log2(int positive) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(positive - 1);
  }

  private void resize(int items, int others) {
    Object[] oldArray = array;
    Object[] oldKeys = index.keys;
    Object[] oldValues = values;
    allocateArray(items);
    allocateHash(others);
    for (int i = items; i < oldArray.length; i++) {
      if (oldArray[i] != null) {
        insert(i + 1.0, oldArray[i]);
      }
    }
    for (int i = 0; i < oldValues.length; i++) {
      if (oldValues[i] != null) {
        insert(oldKeys[i], oldValues[i]);
      }
    }
  }

  private void allocateArray(int items) {
    if (items != array.length) {
      meter.allocate((long) items * Meter.SLOT);
      array = Arrays.copyOf(array, items);
    }
  }

  private void allocateHash(int others) {
    if (others == 0) {
      index = KeyIndex.EMPTY;
      values = Values.NONE;
      return;
    }
    int capacity = 1 << log2(others);
    meter.allocateSlots(2L * capacity);
    index = new KeyIndex(capacity);
    values = new Object[capacity];
  }

  @Override
  protected void trace(Census census) {
    census.addBytes(values.length == 0 ? 0 : Meter.OBJECT);
    census.add(array);
    census.add(index.keys);
    census.add(values);
    census.add(metatable);
  }
}
