package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.CellArena;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The digest of a keyspace's entries, updated from those that change. The simulator compares
 * replicas after every few log entries, and a walk over all keys would dominate its time.
 */
@NullMarked
public final class RunningDigest {
  private final CellArena arena;
  private final LongUnaryOperator hash;

  /**
   * The changed entries that are not included in the digest yet. They are hashed later, because
   * callers fill an entry in place after reporting it.
   */
  private Set<Long> changed = new LinkedHashSet<>();

  private Digest sum = Digest.EMPTY;

  public RunningDigest(CellArena arena, KeyIndex index, LongUnaryOperator hash) {
    this.arena = arena;
    this.hash = hash;
    index.walk().scan(0, Integer.MAX_VALUE, this::add);
  }

  private void add(long entry) {
    sum = sum.plusHash(hash.applyAsLong(arena.address(entry)));
  }

  /** Called before an entry is changed or removed. */
  public void leaving(long entry) {
    if (!changed.remove(entry)) {
      sum = sum.minusHash(hash.applyAsLong(arena.address(entry)));
    }
  }

  /** Called after an entry was created or changed. */
  public void made(long entry) {
    changed.add(entry);
  }

  public void relocated(long entry, long moved) {
    if (changed.remove(entry)) {
      changed.add(moved);
    }
  }

  public Digest get() {
    if (!changed.isEmpty()) {
      changed.forEach(this::add);
      changed = new LinkedHashSet<>();
    }
    return sum;
  }
}
