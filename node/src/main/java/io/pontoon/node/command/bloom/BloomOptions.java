package io.pontoon.node.command.bloom;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a new filter, whose defaults are the {@code bf-} options of CONFIG. A method
 * that returns false or null has written the error reply, with the text that Redis uses for that
 * command.
 */
@NullMarked
final class BloomOptions {
  private static final long CAPACITY_MAX = 1 << 30;
  private static final int EXPANSION_MAX = 32_768;
  private static final int NOT_GIVEN = -1;

  /**
   * The highest error rate of a new filter. A command may ask for a higher rate, but gets this one.
   */
  private static final double ERROR_RATE_CAP = 0.25;

  private static final String EXPANSION_RANGE =
      "ERR expansion must be in the range [0, " + EXPANSION_MAX + "]";

  private final Execution x;
  private final Args args;
  private long capacity = NOT_GIVEN;
  private double errorRate = NOT_GIVEN;
  private long expansion = NOT_GIVEN;
  private boolean isNonScaling;
  private boolean mayCreate = true;
  private int firstItem = 1;

  BloomOptions(Execution x) {
    this.x = x;
    this.args = x.args;
  }

  /** Reads {@code error_rate capacity [EXPANSION expansion] [NONSCALING]}. */
  boolean readReserve() {
    errorRate = Doubles.parse(args.array(), args.offset(1), args.length(1));
    if (!require(!Double.isNaN(errorRate), "ERR bad error rate")
        || !require(isRate(), "ERR error rate must be in the range (0.000000, 1.000000)")
        || !x.parser.isInteger(2, Long.MIN_VALUE, "ERR bad capacity")
        || !takeCapacity("ERR capacity must be in the range [1, " + CAPACITY_MAX + "]")) {
      return false;
    }
    boolean expands = false;
    for (int i = 3; i < args.count(); ) {
      if (args.is(i, "NONSCALING")) {
        isNonScaling = true;
        i++;
      } else if (require(args.is(i, "EXPANSION"), Errors.SYNTAX)
          && require(i + 1 < args.count(), "ERR no expansion")
          && x.parser.isInteger(i + 1, Long.MIN_VALUE, "ERR bad expansion")
          && takeExpansion(EXPANSION_RANGE)) {
        expands = expansion > 0;
        i += 2;
      } else {
        return false;
      }
    }
    return require(!expands || !isNonScaling, "Nonscaling filters cannot expand");
  }

  /** Reads the options of BF.INSERT, up to ITEMS. */
  boolean readInsert() {
    int i = 1;
    while (i + 1 < args.count() && !args.is(i, "ITEMS")) {
      if (args.is(i, "NOCREATE")) {
        mayCreate = false;
        i++;
      } else if (args.is(i, "NONSCALING")) {
        isNonScaling = true;
        i++;
      } else if (readInsertOption(i)) {
        i += 2;
      } else {
        return false;
      }
    }
    firstItem = i + 1;
    return require(firstItem < args.count(), arityError(x));
  }

  private boolean readInsertOption(int i) {
    if (args.is(i, "CAPACITY")) {
      return x.parser.isInteger(i + 1, 1, "Bad capacity") && takeCapacity("Bad capacity");
    } else if (args.is(i, "EXPANSION")) {
      return x.parser.isInteger(i + 1, 0, "Bad expansion") && takeExpansion("Bad expansion");
    } else if (args.is(i, "ERROR")) {
      errorRate = Doubles.parse(args.array(), args.offset(i + 1), args.length(i + 1));
      return require(isRate(), "Bad error rate");
    }
    return require(false, "Unknown argument received");
  }

  static String arityError(Execution x) {
    return "ERR wrong number of arguments for " + x.spec().quoted() + " command";
  }

  private boolean isRate() {
    return errorRate > 0 && errorRate < 1;
  }

  private boolean takeCapacity(String error) {
    capacity = x.parser.number;
    return require(capacity >= 1 && capacity <= CAPACITY_MAX, error);
  }

  private boolean takeExpansion(String error) {
    expansion = x.parser.number;
    return require(expansion >= 0 && expansion <= EXPANSION_MAX, error);
  }

  private boolean require(boolean condition, String error) {
    if (!condition) {
      x.reply.error(error);
    }
    return condition;
  }

  /** The index of the first argument that is an item. */
  int firstItem() {
    return firstItem;
  }

  /** The layout of the filter to create. */
  @Nullable BloomLayout layout() {
    ClusterSettings defaults = x.settings().current();
    capacity = capacity < 0 ? defaults.number("bf-initial-size") : capacity;
    errorRate = errorRate < 0 ? Double.parseDouble(defaults.text("bf-error-rate")) : errorRate;
    expansion = expansion < 0 ? defaults.number("bf-expansion-factor") : expansion;
    BloomLayout layout =
        BloomLayout.of(
            capacity,
            Math.min(errorRate, ERROR_RATE_CAP),
            (int) expansion,
            !isNonScaling && expansion > 0);
    boolean isPossible =
        require(mayCreate, BloomCommands.NOT_FOUND)
            && require(layout.hashes(0) <= BloomLayout.HASHES_MAX, "ERR could not create filter")
            && fits(x, layout);
    return isPossible ? layout : null;
  }

  /** Whether a filter fits the size limit, which is the same as for strings. */
  static boolean fits(Execution x, BloomLayout layout) {
    if (layout.bytes() > x.limits.stringMax()) {
      x.reply.error(
          "ERR Insufficient memory to create filter: it needs "
              + layout.bytes()
              + " bytes, and the limit is "
              + x.limits.stringMax()
              + "; lower the capacity, raise the error rate, or use several keys");
    }
    return layout.bytes() <= x.limits.stringMax();
  }
}
