package io.pontoon.tests.bench.everyday;

import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * One benchmark: a use case, and the plain commands that it is compared with.
 *
 * @param ratioMax the maximum cost of {@code use}, in multiples of the cost of {@code plain}
 * @param byProcessor whether the cost is the servers' processor time instead of the elapsed time
 */
@NullMarked
record Row(
    String name, String description, Side use, Side plain, double ratioMax, boolean byProcessor) {
  private static final double RATIO_MAX = 5;
  private static final double LINEAR_RATIO_MAX = 1.5;
  private static final int QUARTERS = 4;

  /**
   * Work that can be repeated.
   *
   * @param reset precedes each repetition, and is not timed
   * @param weight multiplies the measured times
   */
  record Side(Consumer<Client> reset, Consumer<Client> work, int weight) {
    Side(Consumer<Client> reset, Consumer<Client> work) {
      this(reset, work, 1);
    }
  }

  static Row of(String name, String description, Side use, Side plain) {
    return new Row(name, description, use, plain, RATIO_MAX, false);
  }

  static Row of(String name, String description, Consumer<Client> use, Consumer<Client> plain) {
    return of(name, description, new Side(_ -> {}, use), new Side(_ -> {}, plain));
  }

  /**
   * A benchmark that checks for linear time. It divides the cost at {@code size} by four times the
   * cost at a quarter of {@code size}. Linear time gives a ratio of 1, and quadratic time gives 4.
   */
  static Row linear(String name, String description, int size, IntFunction<Side> ofSize) {
    int part = Math.ceilDiv(size, QUARTERS);
    Side quarter = ofSize.apply(part);
    return of(
            name,
            description.formatted(part * QUARTERS) + "; four times a quarter",
            ofSize.apply(part * QUARTERS),
            new Side(quarter.reset, quarter.work, QUARTERS))
        .atMost(LINEAR_RATIO_MAX);
  }

  Row atMost(double ratio) {
    return new Row(name, description, use, plain, ratio, byProcessor);
  }

  Row inProcessorTime() {
    return new Row(name, description, use, plain, ratioMax, true);
  }

  @Override
  public String toString() {
    return name;
  }
}
