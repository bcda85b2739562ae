package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/** Owns and counts the memory of one index's tables. Not thread-safe. */
@NullMarked
public final class TableMemory {
  /** A table that refers to cells; see {@link #holdsCells}. */
  private record Holder(IntSupplier end, IntConsumer relocation) {}

  private static final int IDS_OF_STEP = 16;

  private final CellArena cells = new CellArena();
  private final Compactor compactor = new Compactor(cells, this::relocate, this::idleBytes);
  private final List<Holder> holders = new ArrayList<>();
  private final List<Column> columns = new ArrayList<>();
  private long otherBytes;
  private long idleBytes;
  private long seed;
  private boolean cleared;

  public CellArena cells() {
    return cells;
  }

  public Compactor compactor() {
    return compactor;
  }

  /**
   * Registers a table that refers to cells; every such table must be registered. For each ID below
   * {@code end}, {@code relocation} replaces its references with those of {@link
   * CellArena#relocate}.
   */
  public void holdsCells(IntSupplier end, IntConsumer relocation) {
    holders.add(new Holder(end, relocation));
  }

  /** A new, empty column in which every positive element refers to a cell. */
  public Column cellColumn() {
    Column column = longs();
    holdsCells(
        column::capacity,
        id -> {
          if (column.get(id) > 0) {
            column.set(id, cells.relocate(column.get(id)));
          }
        });
    return column;
  }

  /**
   * Relocates the cells of a few IDs from {@code position} on, and returns the next position. A
   * position has the index of a {@link Holder} in its upper half, and an ID in its lower half.
   */
  private long relocate(long position) {
    int index = (int) (position >>> Integer.SIZE);
    if (index == holders.size()) {
      return Compactor.Walk.END;
    }
    Holder holder = holders.get(index);
    int first = (int) position;
    int end = Math.min(holder.end.getAsInt(), first + IDS_OF_STEP);
    for (int id = first; id < end; id++) {
      holder.relocation.accept(id);
    }
    return end == first + IDS_OF_STEP ? position + IDS_OF_STEP : (index + 1L) << Integer.SIZE;
  }

  /** A new, empty column of longs. */
  public Column longs() {
    return register(new Column(this, Long.BYTES));
  }

  /** A new, empty column of ints. */
  public Column ints() {
    return register(new Column(this, Integer.BYTES));
  }

  /** Sets the secret that makes hash collisions hard to provoke. All dictionaries must be empty. */
  public void seed(long secret) {
    seed = secret;
  }

  /** Stores a byte string in a new cell. */
  public long store(byte[] bytes) {
    long cell = cells.allocate((long) Integer.BYTES + bytes.length);
    long address = cells.address(cell);
    NativeMemory.putInt(address, bytes.length);
    NativeMemory.copyIn(bytes, 0, address + Integer.BYTES, bytes.length);
    return cell;
  }

  /** The byte string in a cell that {@link #store} has returned. */
  public byte[] load(long cell) {
    long address = cells.address(cell);
    byte[] bytes = new byte[NativeMemory.getInt(address)];
    NativeMemory.copyOut(address + Integer.BYTES, bytes, 0, bytes.length);
    return bytes;
  }

  public long bytes() {
    return cells.usedBytes() + otherBytes - idleBytes;
  }

  private long idleBytes() {
    return idleBytes;
  }

  /**
   * Frees a part of the memory; returns true when all is free. The tables are unusable after the
   * first step.
   */
  public boolean closeStep() {
    if (!cleared) {
      cleared = true;
      cells.clear();
    }
    long before = otherBytes;
    while (!columns.isEmpty() && before - otherBytes < 4 << 20) {
      columns.removeLast().fit(0);
    }
    if (!columns.isEmpty() || cells.tidy()) {
      return false;
    }
    cells.close();
    otherBytes = 0;
    idleBytes = 0;
    return true;
  }

  public long seed() {
    return seed;
  }

  /** Counts memory outside the cells; negative bytes are released. */
  void count(long bytes) {
    otherBytes += bytes;
  }

  /**
   * Counts the bytes of column rows that no ID uses. These bytes are reported as unused memory, not
   * as data. Evicting keys would not free them; only renumbering the IDs does.
   */
  void countIdle(long bytes) {
    idleBytes += bytes;
  }

  /** Moves the first {@code used} bytes of a cell to a new one of {@code bytes}. */
  long resize(long cell, long used, long bytes) {
    long moved = cells.allocate(bytes);
    NativeMemory.copy(cells.address(cell), cells.address(moved), used);
    cells.free(cell);
    return moved;
  }

  private Column register(Column column) {
    columns.add(column);
    return column;
  }
}
