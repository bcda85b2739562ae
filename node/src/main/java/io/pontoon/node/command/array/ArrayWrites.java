package io.pontoon.node.command.array;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import org.jspecify.annotations.NullMarked;

/** The commands that set, append and delete elements. */
@NullMarked
final class ArrayWrites {
  private ArrayWrites() {}

  static void set(Execution x) {
    long first = Indexes.parse(x.args, 1);
    Rejection.unless(hasRoom(first, x.args.count() - 2), "ERR array index overflow");
    SparseArray array = SparseArray.open(x);
    long before = array.count();
    for (int i = 2; i < x.args.count(); i++) {
      array.set(x, first + i - 2, i);
    }
    x.changes.changed(0);
    x.reply.integer(array.count() - before);
  }

  static void setPairs(Execution x) {
    Rejection.unlessArity(x, x.args.count() % 2 == 1);
    Indexes.checkAll(x.args, 2);
    SparseArray array = SparseArray.open(x);
    long before = array.count();
    for (int i = 1; i < x.args.count(); i += 2) {
      array.set(x, Indexes.parse(x.args, i), i + 1);
    }
    x.changes.changed(0);
    x.reply.integer(array.count() - before);
  }

  static void insert(Execution x) {
    SparseArray array = SparseArray.open(x);
    long next = array.cursor();
    Rejection.unless(hasRoom(next, x.args.count() - 1), "ERR insert index overflow");
    for (int i = 1; i < x.args.count(); i++) {
      array.set(x, next++, i);
    }
    array.setCursor(next);
    x.changes.changed(0);
    x.reply.unsigned(next - 1);
  }

  private static boolean hasRoom(long first, int count) {
    return Indexes.isBelow(first, first + count);
  }

  static void seek(Execution x) {
    long next = Indexes.parseCursor(x.args, 1);
    SparseArray array = SparseArray.open(x);
    if (array.count() > 0) {
      array.setCursor(next);
      x.changes.changed(0);
    }
    x.reply.integer(array.count() > 0 ? 1 : 0);
  }

  /** {@code width} is 1 if the arguments are single indexes, and 2 if they are ranges. */
  static void delete(Execution x, int width) {
    Rejection.unlessArity(x, (x.args.count() - 1) % width == 0);
    Indexes.checkAll(x.args, 1);
    SparseArray array = SparseArray.open(x);
    long before = array.count();
    for (int i = 1; i < x.args.count(); i += width) {
      long from = Indexes.parse(x.args, i);
      long to = Indexes.parse(x.args, i + width - 1);
      array.remove(x, Indexes.min(from, to), Indexes.max(from, to));
    }
    if (array.count() < before) {
      x.changes.changed(0);
    }
    x.reply.integer(before - array.count());
  }
}
