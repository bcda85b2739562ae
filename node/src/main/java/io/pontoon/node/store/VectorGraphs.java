package io.pontoon.node.store;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.TypeIndex;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connects the vector sets of a keyspace with their graphs, which each replica derives by itself. A
 * set is identified by its slot and its page ID. A set's {@link OrderedRecords#tag} is an estimate
 * of its graph's bytes, or 0 if the set is too small to have a graph.
 */
@NullMarked
public final class VectorGraphs implements TypeIndex {
  /**
   * The most bytes of queued key names of sets that have arrived and need a graph. A set that does
   * not fit the queue gets its graph at its next use.
   */
  private static final int ARRIVED_BYTES_MAX = 1 << 20;

  private static final int NAME_OVERHEAD = 128;

  /**
   * Builds and updates the graphs of the vector sets. Nothing that it does may affect replicated
   * state.
   */
  public interface Keeper {
    /** Called when the element with this number was added, replaced or removed. */
    void changed(int slot, long id, int number);

    /**
     * Called when the graph of the set with this ID can no longer be trusted. Any element may have
     * changed, or may change later without a call of {@link #changed}.
     */
    void replaced(long id);
  }

  private final Set<String> arrived = new LinkedHashSet<>();
  private long arrivedBytes;
  private @Nullable Keeper keeper;

  VectorGraphs() {}

  /** The keyspace's instance; null until it gets a vector set, and again after it is cleared. */
  public static @Nullable VectorGraphs of(Keyspace keyspace) {
    return (VectorGraphs) keyspace.writer().indexes().of(ValueType.VECTOR_SET);
  }

  /**
   * The keeper of the graphs, or null. The replica that serves the keyspace sets the keeper at its
   * next tick.
   */
  public @Nullable Keeper keeper() {
    return keeper;
  }

  public void keeper(@Nullable Keeper next) {
    keeper = next;
  }

  @Override
  public long estimatedBytes(long cell) {
    return OrderedRecords.tagOfCell(cell);
  }

  /**
   * Called after a command has changed a set. If there is no {@link Keeper} yet, the set is queued
   * for {@link #takeArrived}.
   */
  public static void saved(Keyspace keyspace, long entry) {
    VectorGraphs graphs = of(keyspace);
    if (graphs != null && graphs.keeper == null) {
      graphs.noteArrival(keyspace.cell(entry));
    }
  }

  /** Called when a key has received a vector set from a snapshot, a slot move, an undo or COPY. */
  @Override
  public void written(long cell, int from, int count) {
    noteArrival(cell);
    if (keeper != null && Cell.valueLength(cell) >= Pages.HEAD) {
      keeper.replaced(NativeMemory.getLong(Cell.valueAt(cell) + Pages.ID));
    }
  }

  private void noteArrival(long cell) {
    int length = Cell.keyLength(cell);
    if (estimatedBytes(cell) > 0 && arrivedBytes + length < ARRIVED_BYTES_MAX) {
      byte[] name = new byte[length];
      NativeMemory.copyOut(Cell.keyAt(cell), name, 0, length);
      arrivedBytes += arrived.add(new String(name, ISO_8859_1)) ? NAME_OVERHEAD + length : 0;
    }
  }

  /**
   * Does nothing, because a renamed key keeps its pages and so its graph. The {@link Keeper}
   * notices by itself when a set's pages are gone.
   */
  @Override
  public void remove(long cell) {}

  /**
   * Always true, because a graph may lag behind its set. The {@link Keeper} compares their digests
   * instead.
   */
  @Override
  public boolean describes(long cell) {
    return true;
  }

  /** Always 0, because the {@link Keeper} counts the graphs' memory with the search indexes. */
  @Override
  public long bytes() {
    return 0;
  }

  @Override
  public void close() {
    keeper = null;
  }

  public boolean hasArrived() {
    return !arrived.isEmpty();
  }

  /**
   * Visits the queued vector sets that need a graph, and removes them from the queue. A set whose
   * slot is still moving to this group is skipped, and stays queued.
   */
  public void takeArrived(Keyspace keyspace, LongConsumer entries) {
    if (!arrived.isEmpty()) {
      arrived.removeIf(name -> take(keyspace, name, entries));
    }
  }

  private boolean take(Keyspace keyspace, String name, LongConsumer entries) {
    long entry = findLarge(keyspace, name);
    if (entry != ABSENT) {
      if (keyspace.hidden().contains(keyspace.writer().slotOf(entry))) {
        return false;
      }
      entries.accept(entry);
    }
    arrivedBytes -= NAME_OVERHEAD + name.length();
    return true;
  }

  /** Visits the large sets of a slot that is still arriving. */
  public void visitArriving(Keyspace keyspace, int slot, LongConsumer entries) {
    for (String name : arrived) {
      long entry = findLarge(keyspace, name);
      if (entry != ABSENT && keyspace.writer().slotOf(entry) == slot) {
        entries.accept(entry);
      }
    }
  }

  private static long findLarge(Keyspace keyspace, String name) {
    byte[] bytes = name.getBytes(ISO_8859_1);
    long entry = keyspace.findStored(ValueType.VECTOR_SET, bytes, 0, bytes.length);
    boolean isLarge =
        entry != ABSENT
            && keyspace.type(entry) == ValueType.VECTOR_SET
            && keyspace.records().tag(entry) > 0;
    return isLarge ? entry : ABSENT;
  }
}
