package io.pontoon.node.command.sketch;

import static io.pontoon.node.command.sketch.SketchKind.COUNT_MIN;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The CMS commands. */
@NullMarked
final class CountMinCommands {
  static final String UNEQUAL = "CMS: width/depth is not equal";
  static final String OVERFLOW = "CMS: MERGE overflow";
  static final String BAD_WEIGHT = "CMS: invalid weight value";
  private static final String EXISTS = "CMS: key already exists";
  private static final String BAD_NUMBER = "CMS: Cannot parse number";

  /**
   * The cost in steps of opening one source sketch of a merge. Because a command's steps are
   * limited, this cost also bounds the number of sources and their heap use.
   */
  private static final int STEPS_OF_SOURCE = 2_500;

  private CountMinCommands() {}

  static void bind(Binder binder) {
    Checks.bind(binder, "cms.initbydim", CountMinCommands::initByDimensions);
    Checks.bind(binder, "cms.initbyprob", CountMinCommands::initByProbability);
    Checks.bind(binder, "cms.incrby", CountMinCommands::increment);
    Checks.bind(binder, "cms.query", CountMinCommands::query);
    Checks.bind(binder, "cms.merge", CountMinCommands::merge);
    Checks.bind(binder, "cms.info", CountMinCommands::info);
  }

  private static void initByDimensions(Execution x) {
    Rejection.unless(x.find(0) == Keyspace.ABSENT, EXISTS);
    create(
        x,
        Checks.integer(x, 1, 1, Long.MAX_VALUE, "CMS: invalid width"),
        Checks.integer(x, 2, 1, Long.MAX_VALUE, "CMS: invalid depth"));
  }

  private static void initByProbability(Execution x) {
    Rejection.unless(x.find(0) == Keyspace.ABSENT, EXISTS);
    double error = fraction(x, 1, "CMS: invalid overestimation value");
    // Redis computes the depth in single precision, which matters near powers of two.
    float probability = (float) fraction(x, 2, "CMS: invalid prob value");
    float depth = (float) StrictMath.log10(probability) / (float) StrictMath.log10(0.5);
    create(x, (long) Math.ceil(2 / error), (long) Math.ceil(depth));
  }

  private static double fraction(Execution x, int i, String error) {
    double number = Checks.decimal(x, i, error);
    Rejection.unless(number > 0 && number < 1, error);
    return number;
  }

  private static void create(Execution x, long width, long depth) {
    Rejection.unless(depth > 0 && width < Long.MAX_VALUE / depth, "CMS: invalid init arguments");
    CountMin.create(x, width, depth, 0);
    SketchReplies.changed(x);
  }

  /**
   * Checks the limits and begins the array reply of a command in which every {@code stride}th
   * argument is an item.
   */
  private static void beginItems(Execution x, CountMin sketch, int stride) {
    int items = (x.args.count() - 1) / stride;
    Checks.affordable(
        x, sketch.depth * Checks.stepsOfProbes(x.args, stride), (long) items * Checks.NUMBER_BYTES);
    sketch.value.expect((items - 1L) * sketch.depth);
    x.reply.array(items);
  }

  private static void increment(Execution x) {
    Rejection.unlessArity(x, x.args.count() % 2 == 1);
    CountMin sketch = new CountMin(COUNT_MIN.open(x, 0));
    for (int i = 2; i < x.args.count(); i += 2) {
      Rejection.unless(Checks.integer(x, i, BAD_NUMBER) >= 0, "CMS: Number cannot be negative");
    }
    beginItems(x, sketch, 2);
    for (int i = 1; i < x.args.count(); i += 2) {
      long estimate = sketch.add(x.args, i, Checks.integer(x, i + 1, BAD_NUMBER));
      if (estimate == CountMin.COUNTER_MAX) {
        x.reply.error("CMS: INCRBY overflow");
      } else {
        x.reply.integer(estimate);
      }
    }
    sketch.value.save();
    x.changes.changed(0);
  }

  private static void query(Execution x) {
    CountMin sketch = new CountMin(COUNT_MIN.open(x, 0));
    beginItems(x, sketch, 1);
    for (int i = 1; i < x.args.count(); i++) {
      x.reply.integer(sketch.add(x.args, i, 0));
    }
  }

  private static void merge(Execution x) {
    CountMin target = new CountMin(COUNT_MIN.open(x, 0));
    long keys = Checks.integer(x, 1, "CMS: invalid numkeys");
    Rejection.unless(keys > 0, "CMS: Number of keys must be positive");
    int rest = x.args.count() - 2;
    boolean hasWeights =
        keys < rest && rest == 2 * keys + 1 && x.args.is(2 + (int) keys, "WEIGHTS");
    if (rest != keys && !hasWeights) {
      boolean namesWeights =
          IntStream.range(2, x.args.count()).anyMatch(i -> x.args.is(i, "WEIGHTS"));
      throw new Rejection("CMS: wrong number of keys" + (namesWeights ? "/weights" : ""));
    }
    Checks.affordable(x, (double) (keys + 1) * (STEPS_OF_SOURCE + target.width * target.depth), 0);
    long[] weights = new long[(int) keys];
    List<CountMin> sources = new ArrayList<>();
    for (int i = 0; i < weights.length; i++) {
      weights[i] = hasWeights ? Checks.integer(x, 3 + weights.length + i, BAD_WEIGHT) : 1;
      CountMin source = new CountMin(COUNT_MIN.open(x, 2 + i));
      Rejection.unless(source.width == target.width && source.depth == target.depth, UNEQUAL);
      sources.add(source);
    }
    try {
      target.merge(sources, weights);
    } catch (ArithmeticException overflow) {
      x.reply.error(OVERFLOW);
      return;
    }
    target.value.save();
    SketchReplies.changed(x);
  }

  private static void info(Execution x) {
    CountMin sketch = new CountMin(COUNT_MIN.open(x, 0));
    x.reply.map(3);
    SketchReplies.field(x, "width", sketch.width);
    SketchReplies.field(x, "depth", sketch.depth);
    SketchReplies.field(x, "count", sketch.total());
  }
}
