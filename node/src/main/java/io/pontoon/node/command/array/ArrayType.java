package io.pontoon.node.command.array;

import io.pontoon.common.rdb.ArrayDump;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for arrays. */
@NullMarked
public final class ArrayType implements DataType {
  public static void bind(Binder binder) {
    binder.bind("arset", Rejection.catching(ArrayWrites::set));
    binder.bind("armset", Rejection.catching(ArrayWrites::setPairs));
    binder.bind("arinsert", Rejection.catching(ArrayWrites::insert));
    binder.bind("arseek", Rejection.catching(ArrayWrites::seek));
    binder.bind("ardel", Rejection.catching(x -> ArrayWrites.delete(x, 1)));
    binder.bind("ardelrange", Rejection.catching(x -> ArrayWrites.delete(x, 2)));
    binder.bind("arring", Rejection.catching(RingCommand::run));
    binder.bind("arget", Rejection.catching(x -> ArrayReads.get(x, false)));
    binder.bind("armget", Rejection.catching(x -> ArrayReads.get(x, true)));
    binder.bind("argetrange", Rejection.catching(ArrayReads::range));
    binder.bind("arlastitems", Rejection.catching(ArrayReads::lastItems));
    binder.bind("arscan", Rejection.catching(ArrayReads::scan));
    binder.bind("arnext", Rejection.catching(ArrayReads::next));
    binder.bind("arlen", Rejection.catching(x -> x.reply.unsigned(SparseArray.open(x).length())));
    binder.bind("arcount", Rejection.catching(x -> x.reply.integer(SparseArray.open(x).count())));
    binder.bind("argrep", Rejection.catching(x -> new GrepCommand(x).run()));
    binder.bind("arop", Rejection.catching(x -> new ReduceCommand(x).run()));
    binder.bind("arinfo", Rejection.catching(ArrayInfo::run));
  }

  @Override
  public String name() {
    return "array";
  }

  @Override
  public String encoding(Execution x, long entry) {
    return "sliced-array";
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    SparseArray array = new SparseArray(to.keyspace(), entry);
    ArrayDump.begin(to.writer(), array.count(), array.cursor());
    boolean[] fits = {true};
    array.visit(
        0,
        SparseArray.END - 1,
        () -> {
          fits[0] = to.fits(array.valueLength() + ArrayDump.ELEMENT_OVERHEAD);
          if (fits[0]) {
            int at = ArrayDump.element(to.writer(), array.index(), array.valueLength());
            array.readValue(to.writer().array(), at);
          }
          return fits[0];
        });
    return fits[0];
  }

  /** Creates a draft, an array that is not stored under a key yet, and returns its handle. */
  public static long draft(Execution x, long cursor) {
    SparseArray array = SparseArray.draft(x);
    array.setCursor(cursor);
    return array.entry();
  }

  /** Sets an element of an array from {@link #draft}, and returns the array's new handle. */
  public static long set(Execution x, long draft, long index, byte[] value) {
    SparseArray array = new SparseArray(x.keyspace, draft);
    array.set(x, index, value, 0, value.length);
    return array.entry();
  }

  @Override
  public void check(StoredValue value) {
    SparseArray.check(value);
  }
}
