package io.pontoon.node.transaction;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The keys that a command or a part of a transaction needs, each to read or to change. A key is
 * locked in all numbered databases at once, since MOVE and COPY reach others than they name.
 *
 * <p>Not thread-safe: owned by the lane of its group.
 */
public final class LockRequest {
  /** Stands for the group's one undo journal that stays open between log entries. */
  private static final byte[] JOURNAL = "open journal \u00ff".getBytes(StandardCharsets.ISO_8859_1);

  /** Whether the key is to be changed, by its name without a database. */
  private final Map<LockName, Boolean> keys = LinkedHashMap.newLinkedHashMap(2);

  private boolean everything;

  /** Not part of the replicated state, so one that was read from a snapshot may have any. */
  private boolean mayHaveOtherDatabases;

  private int bytes = 64;

  /** Needs all keys of the group, to change them. */
  public static LockRequest ofEverything() {
    LockRequest request = new LockRequest();
    request.everything = true;
    return request;
  }

  /** Adds a key; one that is named again is changed if it is so in one place. */
  public void add(byte[] key, int offset, int length, boolean changes) {
    LockName name = LockName.ofKey(key, offset, length);
    mayHaveOtherDatabases |= name.length < length;
    Boolean before = keys.get(name);
    if (before == null) {
      put(name.copy(), changes);
    } else if (changes && !before) {
      keys.replace(name, true);
    }
  }

  private void put(LockName name, boolean changes) {
    keys.put(name, changes);
    bytes += name.length + 150;
  }

  public void addJournal() {
    add(JOURNAL, 0, JOURNAL.length, true);
  }

  public boolean hasJournal() {
    return covers(JOURNAL, 0, JOURNAL.length);
  }

  void addEverything() {
    everything = true;
  }

  /** Whether the key is among them. */
  public boolean covers(byte[] key, int offset, int length) {
    return everything || keys.containsKey(LockName.ofKey(key, offset, length));
  }

  /** Adds the keys of another that are not here yet, and returns just these. */
  LockRequest addAll(LockRequest other) {
    LockRequest added = new LockRequest();
    added.mayHaveOtherDatabases = other.mayHaveOtherDatabases;
    other.keys.forEach((name, changes) -> {
      if (!keys.containsKey(name)) {
        put(name, changes);
        added.put(name, changes);
      }
    });
    return added;
  }

  Map<LockName, Boolean> keys() {
    return keys;
  }

  /** False if all its keys were named in database 0. */
  boolean mayHaveOtherDatabases() {
    return mayHaveOtherDatabases;
  }

  /** The names of the keys, without a database. The arrays must not be changed. */
  public List<byte[]> names() {
    return keys.keySet().stream().map(name -> name.array).toList();
  }

  /** Whether it may change a key that {@code wanted} accepts by its name without a database. */
  public boolean changesAny(Predicate<byte[]> wanted) {
    return everything
        || hasJournal()
        || keys.entrySet().stream()
            .anyMatch(key -> key.getValue() && wanted.test(key.getKey().array));
  }

  /** Whether it is {@link #ofEverything}. */
  public boolean isEverything() {
    return everything;
  }

  /** Bytes on the heap, about. */
  int bytes() {
    return bytes;
  }

  void write(ByteWriter to) {
    to.putByte(everything ? 1 : 0);
    to.putVarint(keys.size());
    for (Map.Entry<LockName, Boolean> key : keys.entrySet()) {
      to.putByte(key.getValue() ? 1 : 0);
      to.putSized(key.getKey().array, 0, key.getKey().length);
    }
  }

  static LockRequest read(byte[] encoded, ByteReader from) {
    LockRequest request = new LockRequest();
    request.everything = from.nextByte() != 0;
    request.mayHaveOtherDatabases = true;
    for (int left = from.nextLength(); left > 0; left--) {
      boolean changes = from.nextByte() != 0;
      int length = from.nextLength();
      request.put(LockName.of(encoded, from.skip(length), length).copy(), changes);
    }
    return request;
  }
}
