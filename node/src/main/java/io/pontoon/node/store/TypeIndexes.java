package io.pontoon.node.store;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.TypeIndex;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.Compactor;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link TypeIndex} of each type that has one. An index is created with the keyspace's
 * first value of its type.
 */
@NullMarked
public final class TypeIndexes {
  private interface Factory {
    TypeIndex create(long seed, Effort effort);
  }

  private static final Map<ValueType, Factory> FACTORIES =
      Map.of(
          ValueType.TIME_SERIES,
          SeriesIndex::new,
          ValueType.VECTOR_SET,
          (_, _) -> new VectorGraphs());

  /**
   * A bit mask of the codes of the indexed types, so that a write of another type costs only one
   * test.
   */
  static final int CODES = FACTORIES.keySet().stream().mapToInt(type -> 1 << type.code).sum();

  private final Map<ValueType, TypeIndex> byType = new EnumMap<>(ValueType.class);
  private final List<TypeIndex> all = new ArrayList<>(0);
  private final List<Compactor> compactors = new ArrayList<>(0);
  private final Effort effort;

  TypeIndexes(Effort effort) {
    this.effort = effort;
  }

  /** The index of a type; null if the type has no index, or has had no value yet. */
  public @Nullable TypeIndex of(ValueType type) {
    return byType.get(type);
  }

  private @Nullable TypeIndex ofCell(long cell) {
    return all.isEmpty() || !isIndexed(Cell.type(cell)) ? null : of(ValueType.of(Cell.type(cell)));
  }

  private static boolean isIndexed(int code) {
    return (CODES & (1 << code)) != 0;
  }

  /**
   * Called after a complete value was stored in a cell. {@code seed} is for the hash tables of a
   * new index.
   */
  void stored(ValueType type, long cell, long seed) {
    if (!isIndexed(type.code)) {
      return;
    }
    if (of(type) == null) {
      all.add(Objects.requireNonNull(FACTORIES.get(type)).create(seed, effort));
      byType.put(type, all.getLast());
      Optional.ofNullable(all.getLast().compactor()).ifPresent(compactors::add);
    }
    written(cell, 0, Cell.valueLength(cell));
  }

  void written(long cell, int from, int count) {
    TypeIndex index = ofCell(cell);
    if (index != null) {
      index.written(cell, from, count);
    }
  }

  /** Called before a cell's value is replaced with one of this type. */
  void replacing(long cell, ValueType type) {
    if (Cell.type(cell) != type.code) {
      remove(cell);
    }
  }

  void remove(long cell) {
    TypeIndex index = ofCell(cell);
    if (index != null) {
      index.remove(cell);
    }
  }

  public boolean hasLinks() {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).hasLinks()) {
        return true;
      }
    }
    return false;
  }

  /** See {@link TypeIndex#linkedKeys}. */
  public int linkedKeys(int access) {
    int keys = 0;
    for (int i = 0; i < all.size(); i++) {
      keys += all.get(i).linkedKeys(access);
    }
    return keys;
  }

  boolean describes(long cell) {
    TypeIndex index = ofCell(cell);
    return index == null ? !isIndexed(Cell.type(cell)) : index.describes(cell);
  }

  long estimatedBytes(long cell) {
    TypeIndex index = ofCell(cell);
    return index == null ? 0 : index.estimatedBytes(cell);
  }

  long bytes() {
    long bytes = 0;
    for (int i = 0; i < all.size(); i++) {
      bytes += all.get(i).bytes();
    }
    return bytes;
  }

  List<Compactor> compactors() {
    return compactors;
  }

  long sum(ToLongFunction<Compactor> figure) {
    long sum = 0;
    for (int i = 0; i < compactors.size(); i++) {
      sum += figure.applyAsLong(compactors.get(i));
    }
    return sum;
  }

  void close() {
    compactors.clear();
    all.forEach(TypeIndex::close);
    all.clear();
    byType.clear();
  }
}
