package io.pontoon.common.lua.vm;

import java.util.Map;
import java.util.TreeMap;

/**
 * The keys of a table's hash part, numbered in the order of insertion. It has a fixed capacity and
 * forgets nothing; the table makes a new one when it is full.
 *
 * <p>Hashes cannot be secret where replicas must agree. So when keys collide more than chance
 * explains, a search tree takes the place of the chains.
 */
final class KeyIndex {
  static final KeyIndex EMPTY = new KeyIndex(0);
  static final int ABSENT = -1;
  private static final int CHAIN_MAX = 12;

  final Object[] keys;

  /** For each bucket its first entry, then for each entry the next one; as number + 1. */
  private final int[] links;

  private Map<Object, Integer> tree;
  private int size;

  /** {@code capacity} is 0 or a power of two. */
  KeyIndex(int capacity) {
    keys = new Object[capacity];
    links = new int[2 * capacity];
  }

  int size() {
    return size;
  }

  boolean isFull() {
    return size == keys.length;
  }

  /** The number of a key that is not nil, or {@link #ABSENT}. */
  int find(Object key) {
    if (size == 0) {
      return ABSENT;
    }
    if (tree != null) {
      return tree.getOrDefault(key, ABSENT);
    }
    int entry = links[bucket(key)] - 1;
    while (entry != ABSENT && !Values.same(key, keys[entry])) {
      entry = following(entry);
    }
    return entry;
  }

  /** Adds a key that is absent, and returns its number. */
  int add(Object key) {
    int entry = size++;
    keys[entry] = key;
    if (tree != null) {
      tree.put(key, entry);
      return entry;
    }
    int bucket = bucket(key);
    links[keys.length + entry] = links[bucket];
    links[bucket] = entry + 1;
    if (size > CHAIN_MAX && chainLength(entry) > CHAIN_MAX) {
      tree = new TreeMap<>(KeyIndex::compare);
      for (int i = 0; i < size; i++) {
        tree.put(keys[i], i);
      }
    }
    return entry;
  }

  private int following(int entry) {
    return links[keys.length + entry] - 1;
  }

  private int chainLength(int first) {
    int length = 0;
    for (int entry = first; entry != ABSENT; entry = following(entry)) {
      length++;
    }
    return length;
  }

  /** Fibonacci hashing. */
  private int bucket(Object key) {
    int hash = key instanceof String text ? text.hashCode() : Long.hashCode(bits(key));
    return (int) (Integer.toUnsignedLong(hash * 0x9e3779b9) * keys.length >>> 32);
  }

  /** Tells apart the keys of one type other than string. Adding zero makes -0 and 0 one key. */
  private static long bits(Object key) {
    if (key instanceof Double number) {
      return Long.reverseBytes(Double.doubleToLongBits(number + 0.0));
    }
    return key instanceof LuaObject object ? object.address() : key.hashCode();
  }

  private static int compare(Object left, Object right) {
    if (left instanceof String a && right instanceof String b) {
      return a.compareTo(b);
    }
    int byType = Values.type(left).compareTo(Values.type(right));
    return byType != 0 ? byType : Long.compare(bits(left), bits(right));
  }

  /** The price of finding or adding a key, beyond the step of the instruction. */
  void charge(Meter meter, Object key) {
    int comparisons = tree == null ? 1 : Integer.numberOfTrailingZeros(keys.length);
    meter.charge(comparisons);
    if (key instanceof String text) {
      meter.chargeCopy((long) comparisons * text.length());
    }
  }
}
