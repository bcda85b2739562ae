package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Estimates the memory that a write adds from its arguments alone, for memory quotas. */
@NullMarked
public final class WriteSize {
  /**
   * The number of extra copies of an element's name. Sorted sets and streams store a name up to
   * three times, to find it in different orders.
   */
  private static final int MORE_COPIES = 2;

  /** The overhead in bytes of a key or an element: its header and its hash table entry. */
  private static final int ELEMENT_BYTES = 64;

  /**
   * The bytes that one added item may allocate in a filter or sketch, whose pages are created on
   * demand. The keys are the {@code group} names of the command table.
   */
  private static final Map<String, Integer> SPARSE_BYTES =
      Map.of("bf", 8 << 10, "cf", 1 << 10, "cms", 8 << 10, "topk", 8 << 10);

  /** The size of an empty sketch: its fields and one page. */
  private static final int SKETCH_BYTES = 1_280;

  /**
   * The assumed factor by which a RESTORE payload grows when it is decompressed. Some grow more.
   */
  private static final int COMPRESSION = 16;

  private static final double DEFAULT_ERROR_RATE = 0.01;

  /**
   * The cap in bytes on the result of {@link #extent}. No value can be larger, and the command
   * itself rejects a size beyond its limit.
   */
  private static final double EXTENT_MAX = 1L << 40;

  private WriteSize() {}

  public static long ofArguments(Args args) {
    long bytes = 0;
    for (int i = 0; i < args.count(); i++) {
      bytes += args.length(i);
    }
    return bytes;
  }

  /**
   * The size in bytes to which the command grows its first key's value. Some commands give this
   * size as an offset or a capacity, such as SETRANGE and BF.RESERVE. The value may be that large
   * already. Returns 0 for other commands.
   */
  public static long extent(CommandSpec spec, Args args) {
    double bytes =
        switch (spec.name()) {
          case "setrange" -> args.length(2) == 0 ? 0 : number(args.text(1));
          case "setbit" -> number(args.text(1)) / Byte.SIZE;
          case "bitfield" -> lastBit(args) / Byte.SIZE;
          case "bf.reserve" -> filterBytes(number(args.text(1)), number(args.text(2)));
          case "tdigest.create" -> SKETCH_BYTES;
          case "cf.reserve" -> number(args.text(1));
          case "cf.insert", "cf.insertnx" -> option(args, "CAPACITY", 0);
          case "cms.initbydim" -> Integer.BYTES * number(args.text(1)) * number(args.text(2));
          case "cms.initbyprob" ->
              Integer.BYTES
                  * 2
                  / number(args.text(1))
                  * Math.ceil(Math.log(number(args.text(2))) / Math.log(0.5));
          case "topk.reserve" ->
              args.count() < 4 ? 0 : Long.BYTES * number(args.text(2)) * number(args.text(3));
          case "bf.insert" ->
              filterBytes(option(args, "ERROR", DEFAULT_ERROR_RATE), option(args, "CAPACITY", 0));
          default -> 0;
        };
    return bytes > 0 && bytes < EXTENT_MAX ? (long) bytes : 0;
  }

  /**
   * The bytes that the write may add beyond its arguments and its {@link #extent}, unless it copies
   * values.
   *
   * @param indexes the number of search indexes that may cover its keys
   */
  public static long expansion(CommandSpec spec, Args args, long indexes) {
    List<String> categories = spec.aclCategories();
    boolean isRestore = spec.name().equals("restore");
    boolean isDocument =
        indexes > 0 && (isRestore || categories.contains("hash") || categories.contains("json"));
    long copies = (isRestore ? COMPRESSION : MORE_COPIES) + (isDocument ? indexes : 0);
    long perArgument = SPARSE_BYTES.getOrDefault(spec.group(), ELEMENT_BYTES);
    return copies * ofArguments(args) + perArgument * args.count();
  }

  /** The largest number of attributes that an index's schema declares for one field. */
  public static int attributesOfOneField(Args schema) {
    Map<String, Integer> uses = new HashMap<>();
    int most = 1;
    for (int i = 1; i < schema.count(); i++) {
      if (schema.is(i, "AS")) {
        most = Math.max(most, uses.merge(schema.text(i - 1), 1, Integer::sum));
      }
    }
    return most;
  }

  private static double lastBit(Args args) {
    double last = 0;
    for (int i = 1; i + 2 < args.count(); i++) {
      if ((args.is(i, "SET") || args.is(i, "INCRBY")) && args.length(i + 1) > 0) {
        String offset = args.text(i + 2);
        double width = number(args.text(i + 1).substring(1));
        last =
            Math.max(
                last,
                offset.startsWith("#") ? width * number(offset.substring(1)) : number(offset));
      }
    }
    return last;
  }

  private static double filterBytes(double errorRate, double capacity) {
    return capacity * -Math.log(errorRate) / (Math.log(2) * Math.log(2)) / Byte.SIZE;
  }

  private static double option(Args args, String name, double absent) {
    double value = absent;
    for (int i = 1; i + 1 < args.count() && !args.is(i, "ITEMS"); i++) {
      value = args.is(i, name) ? number(args.text(i + 1)) : value;
    }
    return value;
  }

  /** Parses a number. Returns 0 for anything else, which the command itself rejects. */
  private static double number(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException notANumber) {
      return 0;
    }
  }
}
