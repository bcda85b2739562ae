package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Cold values that are read together. The pages of a large value lie scattered over the files, so
 * reading them in the order of the files turns many small disk requests into a few large ones. The
 * stubs must not move while they are in a batch.
 */
@NullMarked
public final class ColdBatch {
  private static final int INDEX_BITS = 18;

  /** The most values in one batch. */
  public static final int VALUES_MAX = 1 << INDEX_BITS;

  /** Addresses are sorted in units of 2 KiB, which leaves room for an index in the same word. */
  private static final int UNIT_SHIFT = 11;

  /** Reading a gap of this size takes about as long as starting another request. */
  private static final long GAP_BYTES_MAX = 16 << 10;

  private static final long REQUEST_BYTES_MAX = 512 << 10;

  /** How far the disk may be ahead of a visitor. A small page cache could drop more than that. */
  private static final long AHEAD_BYTES = 4 << 20;

  /** Is shown a stub and the address of its value. */
  public interface Visitor {
    void visit(long stub, long address);
  }

  /** A range of a file, which holds the values before the index {@code end}. */
  private record Request(ColdFile file, long address, int bytes, int end) {}

  private final ColdValues values;
  private long[] stubs = new long[64];
  private int count;
  private long bytes;

  public ColdBatch(ColdValues values) {
    this.values = values;
  }

  /** Adds a stub, of which a batch takes {@link #VALUES_MAX}. */
  public void add(long stub) {
    assert count < VALUES_MAX;
    if (count == stubs.length) {
      stubs = Arrays.copyOf(stubs, 2 * count);
    }
    stubs[count++] = stub;
    bytes += Cell.valueLength(stub);
  }

  /** The total length of the values. */
  public long bytes() {
    return bytes;
  }

  /** Starts reading all values, without waiting for them. */
  public void prefetch() {
    sort();
    for (int next = 0; next < count; ) {
      Request request = request(next);
      request.file.port.prefetch(request.address, request.bytes);
      next = request.end;
    }
  }

  /** Loads and verifies each value for the visitor, while the following ones are being read. */
  public void visit(Visitor visitor) {
    sort();
    ArrayDeque<Request> started = new ArrayDeque<>();
    int requested = 0;
    long ahead = 0;
    for (int next = 0; next < count; ) {
      while (requested < count && ahead < AHEAD_BYTES) {
        Request request = request(requested);
        request.file.port.prefetch(request.address, request.bytes);
        started.add(request);
        ahead += request.bytes + NativeMemory.PAGE;
        requested = request.end;
      }
      Request oldest = started.remove();
      oldest.file.port.load(oldest.address, oldest.bytes);
      for (; next < oldest.end; next++) {
        visitor.visit(stubs[next], values.verifyLoaded(stubs[next]));
      }
      ahead -= oldest.bytes + NativeMemory.PAGE;
    }
  }

  private void sort() {
    long[] order = new long[count];
    Arrays.setAll(order, index -> (address(index) >>> UNIT_SHIFT << INDEX_BITS) | index);
    Arrays.sort(order);
    Arrays.setAll(order, place -> stubs[(int) order[place] & (VALUES_MAX - 1)]);
    System.arraycopy(order, 0, stubs, 0, count);
  }

  /** The request for a value and its close successors. Of a long value it has only the start. */
  private Request request(int first) {
    ColdFile file = values.fileOf(stubs[first]);
    long from = address(first);
    long to = end(first);
    int next = first + 1;
    while (next < count
        && address(next) - to <= GAP_BYTES_MAX
        && end(next) - from <= REQUEST_BYTES_MAX
        && values.fileOf(stubs[next]) == file) {
      from = Math.min(from, address(next));
      to = Math.max(to, end(next++));
    }
    return new Request(file, from, (int) Math.min(to - from, AHEAD_BYTES), next);
  }

  private long address(int index) {
    return values.address(stubs[index]);
  }

  private long end(int index) {
    return address(index) + Cell.valueLength(stubs[index]);
  }
}
