package io.pontoon.node.command;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys that clients watch until their next transaction (WATCH). Part of a group's replicated
 * state: it changes only when entries of the log are applied, so that every replica decides alike
 * whether a transaction may run, a new leader too.
 *
 * <p>Bounded: above {@link #KEYS_MAX} keys or {@link #BYTES_MAX} bytes the oldest watch is
 * forgotten. A transaction whose watch is not known is not carried out, as if a key had changed:
 * the client tries again.
 *
 * <p>Not thread-safe: owned by the lane of its group.
 */
public final class Watches {
  private static final int KEYS_MAX = 100_000;
  private static final int BYTES_MAX = 16 << 20;

  /** What a key takes beside its bytes. */
  private static final int KEY_OVERHEAD = 100;

  /** By id, in the order in which they began. */
  private final LinkedHashMap<Long, Watch> watches = new LinkedHashMap<>();

  private final LinkedHashMap<ByteBuffer, List<Watch>> byKey = new LinkedHashMap<>();
  private int keys;
  private int bytes;
  private boolean stable;

  /** See {@link #deferTo}; null between commands. */
  private @Nullable Set<ByteBuffer> deferred;

  /** The keys that one client watches. */
  private static final class Watch {
    private final long id;
    private final List<ByteBuffer> keys = new ArrayList<>();

    Watch(long id) {
      this.id = id;
    }
  }

  public boolean isEmpty() {
    return watches.isEmpty();
  }

  /** Bytes on the heap, about. */
  public int bytes() {
    return bytes;
  }

  /** Selects the rules for the next entry; see {@code ClusterVersion.STABLE_WAITS}. */
  public void stable(boolean ofEntry) {
    stable = ofEntry;
  }

  /**
   * Begins a watch without keys. It may exist already, when a slot move has sent a second part of
   * it here. Before cluster version 8 that replaced it, and left keys behind that no snapshot held.
   */
  public void begin(long id) {
    if (!stable || !watches.containsKey(id)) {
      watches.put(id, new Watch(id));
    }
  }

  /** Adds a key to a watch, unless that is not known any more. */
  public void add(long id, byte[] key, int offset, int length) {
    Watch watch = watches.get(id);
    if (watch == null) {
      return;
    }
    byte[] own = new byte[length];
    System.arraycopy(key, offset, own, 0, length);
    ByteBuffer name = ByteBuffer.wrap(own);
    List<Watch> of = byKey.computeIfAbsent(name, none -> new ArrayList<>(1));
    if (of.contains(watch)) {
      return;
    }
    of.add(watch);
    watch.keys.add(name);
    keys++;
    bytes += length + KEY_OVERHEAD;
    trimTo(BYTES_MAX);
  }

  /** Forgets the oldest watches until the others take no more than this. */
  public void trimTo(long bytesMax) {
    while (keys > KEYS_MAX || bytes > bytesMax) {
      forget(watches.values().iterator().next());
    }
  }

  /** Whether a key is watched by a watch of which no key has changed since it began. */
  public boolean isWatched(long id, byte[] key) {
    Watch watch = watches.get(id);
    return watch != null && byKey.getOrDefault(ByteBuffer.wrap(key), List.of()).contains(watch);
  }

  /** The keys of a watch; none when it is not known. */
  public List<ByteBuffer> keys(long id) {
    Watch watch = watches.get(id);
    return watch == null ? List.of() : List.copyOf(watch.keys);
  }

  /** Ends a watch. Returns whether none of its keys has changed since it began. */
  public boolean end(long id) {
    Watch watch = watches.get(id);
    if (watch == null) {
      return false;
    }
    forget(watch);
    return true;
  }

  /** A key has changed: whoever watches it must not run the transaction. */
  public void changed(byte[] key, int offset, int length) {
    List<Watch> of = byKey.get(ByteBuffer.wrap(key, offset, length));
    if (of != null && deferred != null) {
      deferred.add(ByteBuffer.wrap(Arrays.copyOfRange(key, offset, offset + length)));
      return;
    }
    while (of != null && !of.isEmpty()) {
      forget(of.getLast());
    }
  }

  /**
   * Collects the watched keys that change in {@code changed} and keeps their watches, because the
   * changes may still be undone. Null ends that.
   */
  public void deferTo(@Nullable Set<ByteBuffer> changed) {
    deferred = changed;
  }

  /** Fails the watches of the keys that {@link #deferTo} has collected. */
  public void committed(Set<ByteBuffer> changed) {
    changed.forEach(key -> changed(key.array(), 0, key.limit()));
  }

  /** All keys that are watched. */
  List<ByteBuffer> all() {
    return List.copyOf(byKey.keySet());
  }

  /** These keys leave the group, and may change elsewhere. */
  public void keysLeft(Predicate<byte[]> leaving) {
    for (ByteBuffer key : all()) {
      if (leaving.test(key.array())) {
        changed(key.array(), 0, key.limit());
      }
    }
  }

  /** Takes keys out of their watches, which keep their other keys, and reports each pair. */
  public void remove(Predicate<byte[]> which, BiConsumer<Long, byte[]> removed) {
    Set<ByteBuffer> names = new LinkedHashSet<>();
    Set<Watch> affected = new LinkedHashSet<>();
    for (ByteBuffer key : all()) {
      if (which.test(key.array())) {
        names.add(key);
        for (Watch watch : byKey.remove(key)) {
          affected.add(watch);
          keys--;
          bytes -= key.limit() + KEY_OVERHEAD;
          removed.accept(watch.id, key.array());
        }
      }
    }
    for (Watch watch : affected) {
      watch.keys.removeIf(names::contains);
      if (watch.keys.isEmpty()) {
        watches.remove(watch.id);
      }
    }
  }

  private void forget(Watch watch) {
    watches.remove(watch.id);
    for (ByteBuffer key : watch.keys) {
      List<Watch> of = byKey.get(key);
      of.remove(watch);
      if (of.isEmpty()) {
        byKey.remove(key);
      }
      keys--;
      bytes -= key.limit() + KEY_OVERHEAD;
    }
  }

  /** Encodes all watches for snapshots and digests. */
  public byte[] write() {
    ByteWriter to = new ByteWriter(64);
    to.putVarint(watches.size());
    for (Map.Entry<Long, Watch> each : watches.entrySet()) {
      to.putVarint(each.getKey());
      to.putVarint(each.getValue().keys.size());
      for (ByteBuffer key : each.getValue().keys) {
        to.putSized(key.array(), 0, key.limit());
      }
    }
    return to.toBytes();
  }

  /** Replaces all watches by those that {@link #write} encoded. */
  public void read(byte[] encoded) {
    ByteReader from = new ByteReader(encoded, 0, encoded.length);
    watches.clear();
    byKey.clear();
    keys = 0;
    bytes = 0;
    int count = from.nextLength();
    for (int i = 0; i < count; i++) {
      long id = from.nextVarint();
      begin(id);
      int names = from.nextLength();
      for (int j = 0; j < names; j++) {
        int length = from.nextLength();
        add(id, encoded, from.skip(length), length);
      }
    }
  }
}
