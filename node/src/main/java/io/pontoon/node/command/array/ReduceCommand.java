package io.pontoon.node.command.array;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * AROP, which reduces a range to one number. Arithmetic skips the elements that are not numbers.
 */
@NullMarked
final class ReduceCommand {
  private enum Operation {
    SUM,
    MIN,
    MAX,
    AND,
    OR,
    XOR,
    MATCH,
    USED
  }

  private final Execution x;
  private final StepBudget budget;
  private final long from;
  private final long to;
  private final Operation operation;
  private @Nullable ElementNumber result;

  ReduceCommand(Execution x) {
    this.x = x;
    budget = new StepBudget(x);
    from = Indexes.parse(x.args, 1);
    to = Indexes.parse(x.args, 2);
    operation =
        Arrays.stream(Operation.values())
            .filter(each -> x.args.is(3, each.name()))
            .findFirst()
            .orElseThrow(() -> new Rejection("ERR unknown operation"));
    if (operation == Operation.MATCH) {
      Rejection.unless(x.args.count() == 5, "ERR MATCH requires a value argument");
    } else {
      Rejection.unlessArity(x, x.args.count() == 4);
    }
  }

  void run() {
    SparseArray array = SparseArray.open(x);
    switch (operation) {
      case USED ->
          x.reply.integer(
              array.rank(Indexes.max(from, to) + 1) - array.rank(Indexes.min(from, to)));
      case MATCH -> countMatches(array, x.args.bytes(4));
      case SUM, MIN, MAX -> reduce(array, false);
      case AND, OR, XOR -> reduce(array, true);
    }
  }

  private void countMatches(SparseArray array, byte[] wanted) {
    long[] count = {0};
    array.visit(
        from,
        to,
        () -> {
          int length = array.valueLength();
          budget.accept(Work.STEPS_OF_VISIT + Work.of(length, 0));
          if (length == wanted.length
              && Arrays.equals(array.value(x), 0, length, wanted, 0, length)) {
            count[0]++;
          }
          return true;
        });
    x.reply.integer(count[0]);
  }

  private void reduce(SparseArray array, boolean isBitwise) {
    array.visit(
        from,
        to,
        () -> {
          budget.accept(Work.STEPS_OF_VISIT + Work.of(array.valueLength(), 0));
          ElementNumber number = ElementNumber.parse(array.value(x), array.valueLength(), budget);
          if (number != null) {
            budget.accept(number.steps() + (result == null ? 0 : result.steps()));
            add(isBitwise ? number.truncated() : number);
          }
          return true;
        });
    if (result == null) {
      x.reply.nil();
    } else if (isBitwise) {
      x.reply.integer(result.whole());
    } else {
      x.reply.bulk(result.text());
    }
  }

  private void add(@Nullable ElementNumber next) {
    if (result == null) {
      result = next;
    } else if (next != null) {
      result =
          switch (operation) {
            case MIN -> next.isBelow(result) ? next : result;
            case MAX -> result.isBelow(next) ? next : result;
            case AND -> ElementNumber.of(result.whole() & next.whole());
            case OR -> ElementNumber.of(result.whole() | next.whole());
            case XOR -> ElementNumber.of(result.whole() ^ next.whole());
            default -> result.plus(next);
          };
    }
  }
}
