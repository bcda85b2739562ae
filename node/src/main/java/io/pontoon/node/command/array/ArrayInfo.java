package io.pontoon.node.command.array;

import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import org.jspecify.annotations.NullMarked;

/**
 * ARINFO. Redis stores an array in slices of 4,096 indexes. Pontoon does not, so the fields about
 * slices are computed from how the elements are distributed over such ranges.
 */
@NullMarked
final class ArrayInfo {
  private static final int SLICE = 4096;
  private static final long BLOCK = 2048L * SLICE;
  private static final int SPARSE_MAX = 10;
  private static final int CAPACITY_MIN = 4;

  private long blocks;
  private long dense;
  private long denseElements;
  private long denseCapacity;
  private long sparse;
  private long sparseCapacity;

  private ArrayInfo(Execution x, SparseArray array) {
    long block = -1;
    for (long rank = 0; rank < array.count(); ) {
      Rejection.unless(x.mayLookAt(4));
      long first = array.indexAt(rank);
      long nextSlice = (first | (SLICE - 1)) + 1;
      long count = (nextSlice == 0 ? array.count() : array.rank(nextSlice)) - rank;
      rank += count;
      blocks += (first & -BLOCK) == block ? 0 : 1;
      block = first & -BLOCK;
      if (count > SPARSE_MAX) {
        dense++;
        denseElements += count;
        denseCapacity += powerOfTwo(array.indexAt(rank - 1) - first + 1);
      } else {
        sparse++;
        sparseCapacity += Math.clamp(powerOfTwo(count), CAPACITY_MIN, SPARSE_MAX);
      }
    }
  }

  static void run(Execution x) {
    boolean isFull = x.args.count() == 2 && x.args.is(1, "FULL");
    Rejection.unless(isFull || x.args.count() == 1, Errors.SYNTAX);
    SparseArray array = SparseArray.open(x);
    Rejection.unless(array.count() > 0, "ERR no such key");
    new ArrayInfo(x, array).reply(x, array, isFull);
  }

  private void reply(Execution x, SparseArray array, boolean isFull) {
    long length = array.length();
    boolean hasBlocks = Indexes.isBelow(BLOCK, length);
    x.reply.map(isFull ? 12 : 7);
    field(x, "count", array.count());
    field(x, "len", length);
    field(x, "next-insert-index", array.cursor() == SparseArray.END ? 0 : array.cursor());
    field(x, "slices", dense + sparse);
    field(
        x,
        "directory-size",
        powerOfTwo(hasBlocks ? Math.max(CAPACITY_MIN, blocks) : Math.ceilDiv(length, SLICE)));
    field(x, "super-dir-entries", hasBlocks ? blocks : 0);
    field(x, "slice-size", SLICE);
    if (isFull) {
      field(x, "dense-slices", dense);
      field(x, "sparse-slices", sparse);
      ratio(x, "avg-dense-size", denseCapacity, dense);
      ratio(x, "avg-dense-fill", denseElements, denseCapacity);
      ratio(x, "avg-sparse-size", sparseCapacity, sparse);
    }
  }

  private static long powerOfTwo(long least) {
    return Long.highestOneBit(2 * least - 1);
  }

  private static void field(Execution x, String name, long value) {
    x.reply.bulk(name);
    x.reply.unsigned(value);
  }

  private static void ratio(Execution x, String name, long total, long count) {
    x.reply.bulk(name);
    x.result.number(count == 0 ? 0 : (double) total / count);
  }
}
