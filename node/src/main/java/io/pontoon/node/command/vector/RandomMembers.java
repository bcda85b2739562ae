package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.RandomElements;
import io.pontoon.node.command.collection.Rejection;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** VRANDMEMBER. */
@NullMarked
final class RandomMembers implements RandomElements.Collection {
  private final ElementPages elements;
  private int number;

  private RandomMembers(ElementPages elements) {
    this.elements = elements;
  }

  static void run(Execution x) {
    Rejection.unlessArity(x, x.args.count() <= 2);
    boolean hasCount = x.args.count() == 2;
    Rejection.unless(
        !hasCount || x.parser.isInteger(1, -Long.MAX_VALUE, "ERR COUNT value is not an integer"));
    long wanted = hasCount ? x.parser.number : -1;
    VectorSet set = wanted == 0 ? null : VectorSet.open(x);
    long count = set == null ? 0 : Math.abs(Math.min(wanted, set.elements.size()));
    Rejection.unless(x.result.fitsElements(count) && x.mayLookAt(count));
    if (hasCount) {
      x.reply.array((int) count);
    } else if (set == null) {
      x.reply.nil();
    }
    if (set != null) {
      new RandomMembers(set.elements).reply(x, count, wanted < 0);
    }
  }

  private void reply(Execution x, long count, boolean mayRepeat) {
    if (mayRepeat) {
      SplittableRandom random = new SplittableRandom(x.seed);
      for (long i = 0; i < count; i++) {
        pick(random.nextLong());
        VectorCommands.replyBytes(x, name());
      }
    } else {
      RandomElements.choose(
          this,
          elements.size(),
          count,
          x.seed,
          () -> {
            VectorCommands.replyBytes(x, name());
            return true;
          });
    }
  }

  @Override
  public void pick(long random) {
    number = Math.floorMod(random, elements.size());
  }

  @Override
  public byte[] name() {
    return elements.name(number);
  }

  @Override
  public void visit(BooleanSupplier visitor) {
    number = 0;
    while (number < elements.size() && visitor.getAsBoolean()) {
      number++;
    }
  }
}
