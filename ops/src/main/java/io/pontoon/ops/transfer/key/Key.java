package io.pontoon.ops.transfer.key;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A key of a numbered database. */
@NullMarked
public record Key(int database, ByteBuffer bytes) {
  public Key(long database, byte[] name) {
    this((int) Math.min(database, Integer.MAX_VALUE), ByteBuffer.wrap(name));
  }

  @SuppressWarnings("ByteBufferBackingArray") // it wraps a whole array
  public byte[] name() {
    return bytes.array();
  }

  /** Groups the keys' names by database. */
  public static Map<Integer, List<byte[]>> byDatabase(Collection<Key> keys) {
    Map<Integer, List<byte[]>> names = new TreeMap<>();
    keys.forEach(
        key -> names.computeIfAbsent(key.database, _ -> new ArrayList<>()).add(key.name()));
    return names;
  }

  @Override
  public String toString() {
    return Words.shown(name()) + (database == 0 ? "" : " in database " + database);
  }
}
