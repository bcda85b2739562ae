package io.pontoon.node.command.sketch;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The checks that sketch commands make before their first change. A check that fails throws, and
 * its error becomes the reply.
 */
@NullMarked
final class Checks {
  /** The maximum reply size of one number, in bytes. */
  static final int NUMBER_BYTES = 32;

  private Checks() {}

  static void bind(Binder binder, String name, CommandFunction command) {
    binder.bind(name, Rejection.catching(command));
  }

  static SketchValue present(@Nullable SketchValue value, String error) {
    if (value == null) {
      throw new Rejection(error);
    }
    return value;
  }

  static long integer(Execution x, int i, String error) {
    return integer(x, i, Long.MIN_VALUE, Long.MAX_VALUE, error);
  }

  static long integer(Execution x, int i, long least, long most, String error) {
    Rejection.unless(x.parser.isInteger(i, least, error) && x.parser.number <= most, error);
    return x.parser.number;
  }

  static double decimal(Execution x, int i, String error) {
    double number = Doubles.parse(x.args.array(), x.args.offset(i), x.args.length(i));
    Rejection.unless(!Double.isNaN(number), error);
    return number;
  }

  /**
   * Rejects the command if its worst-case work, in the steps of {@link Work}, or its worst-case
   * reply size exceeds the limit.
   */
  static void affordable(Execution x, double steps, long replyBytes) {
    Rejection.unless(
        x.mayLookAt((int) (steps / Work.STEPS_OF_ELEMENT)) && x.result.fits(replyBytes));
  }

  /**
   * The cost in steps of hashing every {@code stride}th argument after the key, and of one access
   * to the sketch for each of them.
   */
  static double stepsOfProbes(Args args, int stride) {
    double steps = 0;
    for (int i = 1; i < args.count(); i += stride) {
      steps += SketchValue.STEPS_OF_PROBE + args.length(i) / 4.0;
    }
    return steps;
  }

  static void size(double bytes, int most, String error) {
    if (bytes > most) {
      throw new Rejection(
          error + ": the limit is " + most + " bytes; use smaller dimensions, or several keys");
    }
  }

  static void intact(boolean condition) {
    if (!condition) {
      throw new RdbException("a sketch is damaged");
    }
  }
}
