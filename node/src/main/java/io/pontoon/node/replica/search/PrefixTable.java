package io.pontoon.node.replica.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the owners of a key's prefixes with one binary search. Immutable. */
@NullMarked
final class PrefixTable<T> {
  /** A prefix, its owners, and the longest other prefix with which it begins. */
  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  record Row<T>(byte[] prefix, List<T> owners, @Nullable Row<T> shorter) {}

  private final List<Row<T>> rows = new ArrayList<>();

  PrefixTable(Collection<T> owners, Function<T, List<byte[]>> prefixes) {
    TreeMap<byte[], List<T>> sorted = new TreeMap<>(Arrays::compareUnsigned);
    for (T owner : owners) {
      byte[] last = null;
      for (byte[] prefix :
          prefixes.apply(owner).stream().sorted(Arrays::compareUnsigned).toList()) {
        // A key must find each owner once, even if one of its prefixes extends another.
        if (last == null || !begins(prefix, 0, prefix.length, last)) {
          sorted.computeIfAbsent(prefix, _ -> new ArrayList<>(1)).add(owner);
          last = prefix;
        }
      }
    }
    sorted.forEach(
        (prefix, its) -> rows.add(new Row<>(prefix, its, longest(prefix, 0, prefix.length))));
  }

  /** The row of the key's longest prefix, which leads to its other prefixes; null for none. */
  @Nullable Row<T> longest(byte[] key, int offset, int length) {
    int low = 0;
    int high = rows.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] prefix = rows.get(middle).prefix;
      if (Arrays.compareUnsigned(prefix, 0, prefix.length, key, offset, offset + length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    // Each prefix of the key is also a prefix of the last row that does not sort after the key.
    Row<T> row = low == 0 ? null : rows.get(low - 1);
    while (row != null && !begins(key, offset, length, row.prefix)) {
      row = row.shorter;
    }
    return row;
  }

  static boolean begins(byte[] key, int offset, int length, byte[] prefix) {
    return length >= prefix.length
        && Arrays.equals(key, offset, offset + prefix.length, prefix, 0, prefix.length);
  }
}
