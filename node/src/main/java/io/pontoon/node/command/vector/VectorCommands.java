package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that access single elements of a vector set, list its elements' names, or describe
 * the set.
 */
@NullMarked
final class VectorCommands {
  private static final int NUMBER_BYTES = 32;

  private VectorCommands() {}

  /**
   * Runs {@code found} on the element in argument 1, or {@code missing} if the set or the element
   * does not exist.
   */
  static void withElement(Execution x, Runnable missing, ObjIntConsumer<VectorSet> found) {
    VectorSet set = VectorSet.open(x);
    int number = set == null ? VectorSet.NONE : set.find(x.args.bytes(1));
    if (set == null || number == VectorSet.NONE) {
      missing.run();
    } else {
      found.accept(set, number);
    }
  }

  private static void change(Execution x, ObjIntConsumer<VectorSet> action) {
    withElement(
        x,
        () -> x.reply.bool(false),
        (set, number) -> {
          action.accept(set, number);
          x.changes.changed(0);
          x.reply.bool(true);
        });
  }

  static void remove(Execution x) {
    change(x, (set, number) -> set.remove(x, number));
  }

  static void setAttributes(Execution x) {
    Rejection.unless(x.args.length(2) <= VectorElement.TEXT_MAX, VectorElement.TOO_LARGE);
    change(x, (set, number) -> set.setAttributes(number, x.args.bytes(2)));
  }

  static void getAttributes(Execution x) {
    withElement(x, x.reply::nil, (set, number) -> replyAttributes(x, set, number));
  }

  static void isMember(Execution x) {
    withElement(x, () -> x.reply.bool(false), (_, _) -> x.reply.bool(true));
  }

  static void embedding(Execution x) {
    for (int i = 2; i < x.args.count(); i++) {
      Rejection.unless(x.args.is(i, "RAW"), "ERR invalid option");
    }
    withElement(
        x,
        x.reply::nil,
        (set, number) ->
            replyVector(x, set.elements.format(), set.elements.vector(number), x.args.count() > 2));
  }

  private static void replyVector(Execution x, SetFormat format, long vector, boolean isRaw) {
    Quantization quantization = format.quantization();
    if (isRaw) {
      x.reply.array(quantization == Quantization.Q8 ? 4 : 3);
      x.reply.simple(quantization.title);
      Rejection.unless(x.result.bulk(vector, format.vectorBytes()));
      x.result.number(quantization.length(vector, format.dimension()));
      if (quantization == Quantization.Q8) {
        x.result.number(quantization.range(vector, format.dimension()));
      }
    } else {
      Rejection.unless(x.result.fits((long) format.dimension() * NUMBER_BYTES));
      x.reply.array(format.dimension());
      for (float component : quantization.decode(vector, format.dimension())) {
        x.result.number(component);
      }
    }
  }

  static void cardinality(Execution x) {
    VectorSet set = VectorSet.open(x);
    x.reply.integer(set == null ? 0 : set.elements.size());
  }

  static void dimension(Execution x) {
    VectorSet set = VectorSet.open(x);
    if (set == null) {
      throw new Rejection("ERR key does not exist");
    }
    x.reply.integer(set.elements.format().dimension());
  }

  /**
   * Executes VINFO. The maximum level that it reports is the expected height of an HNSW graph of
   * this size. Sets have no ids, so {@code vset-uid} is always 0.
   */
  static void info(Execution x) {
    VectorSet set = VectorSet.open(x);
    if (set == null) {
      x.reply.nilArray();
      return;
    }
    SetFormat format = set.elements.format();
    x.reply.map(9);
    x.reply.simple("quant-type");
    x.reply.simple(format.quantization().title);
    field(x, "hnsw-m", format.m());
    field(x, "vector-dim", format.dimension());
    field(x, "projection-input-dim", format.inputDimension());
    field(x, "size", set.elements.size());
    field(
        x,
        "max-level",
        (long) (StrictMath.log(set.elements.size()) / StrictMath.log(Math.max(2, format.m()))));
    field(x, "attributes-count", set.elements.withAttributes());
    field(x, "vset-uid", 0);
    field(x, "hnsw-max-node-uid", set.elements.additions());
  }

  private static void field(Execution x, String name, long value) {
    x.reply.simple(name);
    x.reply.integer(value);
  }

  static void range(Execution x) {
    Rejection.unlessArity(x, x.args.count() <= 4);
    boolean hasCount = x.args.count() == 4;
    Rejection.unless(!hasCount || x.parser.isInteger(3, Long.MIN_VALUE, "ERR invalid COUNT value"));
    long limit = hasCount && x.parser.number >= 0 ? x.parser.number : Long.MAX_VALUE;
    byte[] start = bound(x.args.bytes(1), "ERR invalid start range format");
    byte[] end = bound(x.args.bytes(2), "ERR invalid end range format");
    Rejection.unless(
        start[0] != '+' && end[0] != '-',
        "ERR '-' can only be used as first argument, '+' only as second");
    VectorSet set = VectorSet.open(x);
    if (set == null) {
      x.reply.array(0);
      return;
    }
    long from = rank(set, start, start[0] == '(');
    long to = end[0] == '+' ? set.elements.size() : rank(set, end, end[0] == '[');
    long count = Math.clamp(to - from, 0, limit);
    x.reply.array((int) count);
    set.visitNames(from, count, name -> replyBytes(x, name));
  }

  private static byte[] bound(byte[] given, String error) {
    Rejection.unless(
        given.length > 0 && (given.length == 1 ? "-+" : "[(").indexOf(given[0]) >= 0, error);
    return given;
  }

  /**
   * The number of element names that sort before a range bound. With {@code isBehind}, a name that
   * equals the bound is counted too. For that, a zero byte is appended to the bound, which gives
   * the next possible name.
   */
  private static long rank(VectorSet set, byte[] bound, boolean isBehind) {
    return set.rank(Arrays.copyOfRange(bound, 1, bound.length + (isBehind ? 1 : 0)));
  }

  static void replyBytes(Execution x, byte[] bytes) {
    Rejection.unless(x.result.fits(bytes.length));
    x.reply.bulk(bytes);
  }

  static void replyAttributes(Execution x, VectorSet set, int number) {
    byte[] attributes = set.elements.attributes(number);
    if (attributes.length == 0) {
      x.reply.nil();
    } else {
      replyBytes(x, attributes);
    }
  }
}
