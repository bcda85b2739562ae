package io.pontoon.node.command.sketch;

import static io.pontoon.node.command.sketch.SketchKind.TOP_K;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.encoding.Numbers;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The TOPK commands. */
@NullMarked
final class TopKCommands {
  private static final String BAD_DECAY = "TopK: invalid decay value. must be '<= 1' & '> 0'";
  private static final int INCREMENT_MAX = 100_000;

  private TopKCommands() {}

  static void bind(Binder binder) {
    Checks.bind(binder, "topk.reserve", TopKCommands::reserve);
    Checks.bind(binder, "topk.add", x -> add(x, 1));
    Checks.bind(binder, "topk.incrby", x -> add(x, 2));
    Checks.bind(binder, "topk.query", x -> query(x, false));
    Checks.bind(binder, "topk.count", x -> query(x, true));
    Checks.bind(binder, "topk.list", TopKCommands::list);
    Checks.bind(binder, "topk.info", TopKCommands::info);
  }

  private static void reserve(Execution x) {
    boolean hasShape = x.args.count() == 5;
    Rejection.unlessArity(x, hasShape || x.args.count() == 2);
    Rejection.unless(x.find(0) == Keyspace.ABSENT, "TopK: key already exists");
    long k = dimension(x, 1, "k");
    long width = hasShape ? dimension(x, 2, "width") : 8;
    long depth = hasShape ? dimension(x, 3, "depth") : 7;
    double decay = hasShape ? Checks.decimal(x, 4, BAD_DECAY) : 0.9;
    Rejection.unless(decay > 0 && decay <= 1, BAD_DECAY);
    TopK.checkSize(x, k, width, depth, 0);
    TopK.create(x, k, width, depth, decay);
    SketchReplies.changed(x);
  }

  private static long dimension(Execution x, int i, String name) {
    return Checks.integer(x, i, 1, 0xffff_ffffL, "TopK: invalid " + name);
  }

  /**
   * With a stride of 2, each item is followed by its increment. As in Redis, an invalid increment
   * ends the array with an error, and earlier items stay added.
   */
  private static void add(Execution x, int stride) {
    Args args = x.args;
    Rejection.unlessArity(x, (args.count() - 1) % stride == 0);
    TopK sketch = new TopK(TOP_K.open(x, 0));
    double decrements = 0;
    long bytes = sketch.heap.itemBytes();
    long longest = sketch.heap.lengthMax();
    int end = 1;
    for (; end < args.count() && increment(args, end, stride) >= 0; end += stride) {
      decrements += sketch.decrementsMax(increment(args, end, stride));
      bytes += args.length(end);
      longest = Math.max(longest, args.length(end));
    }
    Checks.size(
        TopK.bytes(sketch.k, sketch.width, sketch.depth, Math.min(bytes, sketch.k * longest)),
        x.limits.unpackedMax(),
        "TopK: the items are too long for this sketch");
    prepare(x, sketch, stride, decrements, Math.min(bytes, (args.count() - 1) / stride * longest));
    x.reply.array((end - 1) / stride + (end < args.count() ? 1 : 0));
    SplittableRandom random = new SplittableRandom(x.seed);
    for (int i = 1; i < end; i += stride) {
      byte[] expelled = sketch.add(args, i, increment(args, i, stride), random);
      if (expelled == null) {
        x.reply.nil();
      } else {
        x.reply.bulk(expelled);
      }
    }
    if (end < args.count()) {
      x.reply.error(
          "TopK: increment must be an integer greater or equal to 0 and smaller or equal to"
              + " 100,000");
    }
    if (end > 1) {
      sketch.value.save();
      x.changes.changed(0);
    }
  }

  /** Returns -1 for an invalid increment. */
  private static long increment(Args args, int item, int stride) {
    long number =
        stride == 1 ? 1 : Numbers.parse(args.array(), args.offset(item + 1), args.length(item + 1));
    return number >= 0 && number <= INCREMENT_MAX ? number : -1;
  }

  /**
   * Rejects the command if its worst case exceeds the limit on work or on reply size. In the worst
   * case, each item visits every row and scans the entire heap. If the command passes, prepares the
   * sketch for those accesses.
   */
  private static void prepare(
      Execution x, TopK sketch, int stride, double decrements, long expelledBytes) {
    int items = (x.args.count() - 1) / stride;
    double ofRow = Checks.stepsOfProbes(x.args, stride) + decrements * Work.STEPS_OF_VISIT;
    Checks.affordable(
        x,
        sketch.depth * ofRow + (double) items * sketch.k,
        expelledBytes + (long) items * Checks.NUMBER_BYTES);
    sketch.value.expect((long) items * sketch.depth);
  }

  private static void query(Execution x, boolean counts) {
    TopK sketch = new TopK(TOP_K.open(x, 0));
    prepare(x, sketch, 1, 0, 0);
    x.reply.array(x.args.count() - 1);
    for (int i = 1; i < x.args.count(); i++) {
      if (counts) {
        x.reply.integer(sketch.estimate(x.args, i));
      } else {
        x.reply.bool(sketch.heap.indexOf(x.args, i) >= 0);
      }
    }
  }

  private static void list(Execution x) {
    Rejection.unlessArity(x, x.args.count() <= 2);
    boolean withCounts = x.args.count() == 2;
    Rejection.unless(!withCounts || x.args.is(1, "WITHCOUNT"), "WITHCOUNT keyword expected");
    TopK sketch = new TopK(TOP_K.open(x, 0));
    Checks.affordable(x, (double) Work.of(0, sketch.k), 0);
    sketch.value.expect(sketch.k);
    int[] ranking = sketch.heap.ranking();
    Checks.affordable(x, 0, sketch.heap.itemBytes() + (long) ranking.length * Checks.NUMBER_BYTES);
    x.reply.array(ranking.length * (withCounts ? 2 : 1));
    for (int index : ranking) {
      x.reply.bulk(sketch.heap.item(index));
      if (withCounts) {
        x.reply.integer(sketch.heap.count(index));
      }
    }
  }

  private static void info(Execution x) {
    TopK sketch = new TopK(TOP_K.open(x, 0));
    x.reply.map(4);
    SketchReplies.field(x, "k", sketch.k);
    SketchReplies.field(x, "width", sketch.width);
    SketchReplies.field(x, "depth", sketch.depth);
    x.reply.simple("decay");
    x.result.number(sketch.decay);
  }
}
