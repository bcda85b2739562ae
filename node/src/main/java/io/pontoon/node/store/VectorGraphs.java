package io.pontoon.node.store;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connects the vector sets of a keyspace with their graphs, which each replica derives by itself. A
 * set is named by the slot and the id of its pages. Its {@link OrderedRecords#tag} is an estimate
 * of its graph's bytes, or 0 if it is too small to have a graph.
 */
@NullMarked
public final class VectorGraphs {
  /** Bounds the names of arrived sets. A set that is left out gets its graph at its next use. */
  private static final int ARRIVED_BYTES_MAX = 1 << 20;

  private static final int NAME_OVERHEAD = 128;

  /** Keeps the graphs. Nothing that it does may affect replicated state. */
  public interface Keeper {
    /** The vector with this number was added, replaced or removed. */
    void changed(int slot, long id, int number);

    /**
     * The numbers of about the nearest elements that pass a filter; null while the graph lacks
     * some. The search passes its work to {@code steps}, which may end it with an exception.
     */
    int @Nullable [] nearest(
        int slot,
        long id,
        byte[] query,
        int count,
        int ef,
        IntPredicate filter,
        LongConsumer steps);
  }

  private final Keyspace keyspace;
  private final Set<String> arrived = new LinkedHashSet<>();
  private long arrivedBytes;
  private @Nullable Keeper keeper;

  VectorGraphs(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Null unless a replica serves the keyspace. */
  public @Nullable Keeper keeper() {
    return keeper;
  }

  public void keeper(@Nullable Keeper next) {
    keeper = next;
  }

  /** The estimated bytes of a value's graph, which are the same on all replicas. */
  long estimatedBytes(long entry) {
    return keyspace.type(entry) == ValueType.VECTOR_SET ? keyspace.records().tag(entry) : 0;
  }

  /** A key has got a whole vector set, as from a snapshot, a slot move or COPY. */
  void arrived(long entry) {
    int length = Cell.keyLength(keyspace.cell(entry));
    if (estimatedBytes(entry) > 0 && arrivedBytes + length < ARRIVED_BYTES_MAX) {
      byte[] name = new byte[length];
      NativeMemory.copyOut(Cell.keyAt(keyspace.cell(entry)), name, 0, length);
      arrivedBytes += arrived.add(new String(name, ISO_8859_1)) ? NAME_OVERHEAD + length : 0;
    }
  }

  /** Visits each large set that has arrived once, as soon as its slot is complete. */
  public void takeArrived(LongConsumer entries) {
    if (!arrived.isEmpty()) {
      arrived.removeIf(name -> take(name.getBytes(ISO_8859_1), entries));
    }
  }

  private boolean take(byte[] name, LongConsumer entries) {
    long entry = keyspace.findStored(ValueType.VECTOR_SET, name, 0, name.length);
    if (entry != ABSENT && estimatedBytes(entry) > 0) {
      if (keyspace.hidden().contains(keyspace.writer().slotOf(entry))) {
        return false;
      }
      entries.accept(entry);
    }
    arrivedBytes -= NAME_OVERHEAD + name.length;
    return true;
  }
}
