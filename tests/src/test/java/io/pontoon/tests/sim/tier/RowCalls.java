package io.pontoon.tests.sim.tier;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.sample.CommandSampler;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Draws calls of a row that suit a {@link ColdShape}. Keys are drawn as prefixes, to which {@link
 * #of} appends the number of a value.
 */
@NullMarked
final class RowCalls {
  static final String TAG = "{v}";

  /** The prefix of the keys that hold the values. */
  static final String VALUE = TAG + "k";

  /** The prefix of keys that do not exist. */
  static final String ABSENT = TAG + "to";

  /** Keys must not expire, because the test compares them after a restart. */
  private static final long TTL_SECONDS = 100_000;

  /** A row that has failed so often on existing keys probably creates its key. */
  private static final int ATTEMPTS_ON_VALUES = 150;

  private static final String LONGER = "y".repeat(200);

  /**
   * Calls that the sampler makes rarely or never. {@code K} has a value, and {@code T} has none.
   */
  private static final List<String> CALLS =
      """
      json.toggle K $.b
      json.strappend K $.p[*] "%s"
      json.del K $.p[0]
      sort K ALPHA STORE T
      xsetid K 999999-0
      ts.createrule K T AGGREGATION avg 10
      ts.deleterule K T
      cf.loadchunk K 9 aaaaaaaa
      """
          .formatted(LONGER)
          .lines()
          .toList();

  /** The calls that must be made for each value before a row can succeed. */
  private static final Map<String, List<String>> PREPARATIONS =
      Map.of(
          "ts.createrule", List.of("ts.create T"),
          "ts.deleterule", List.of("ts.create T", "ts.createrule K T AGGREGATION avg 10"));

  private final SplittableRandom random;
  private final ColdShape shape;
  private final LongSupplier unixMillis;
  private final CommandSampler sampler;
  private boolean mayBeAbsent;

  RowCalls(long seed, ColdShape shape, LongSupplier unixMillis) {
    this.random = new SplittableRandom(seed);
    this.shape = shape;
    this.unixMillis = unixMillis;
    this.sampler = new CommandSampler(random, "", unixMillis);
    sampler.prefer(this::prefer);
  }

  /** Supplies the dump of a value, for {@code RESTORE}. */
  void offerDump(String dump) {
    sampler.offer("serialized-value", dump);
  }

  /** The first attempt takes a listed call, if the row has one. */
  List<String> draw(CommandSpec row, int attempt) {
    mayBeAbsent = attempt >= ATTEMPTS_ON_VALUES;
    String name = row.name().replace('|', ' ');
    return CALLS.stream()
        .filter(line -> attempt == 0 && line.startsWith(name + " "))
        .map(RowCalls::parse)
        .findFirst()
        .orElseGet(() -> sampler.next(row));
  }

  static List<List<String>> preparations(CommandSpec row) {
    return PREPARATIONS.getOrDefault(row.name(), List.of()).stream().map(RowCalls::parse).toList();
  }

  private static List<String> parse(String line) {
    return List.of(line.replace(" K", " " + VALUE).replace(" T", " " + ABSENT).split(" ", -1));
  }

  /** A drawn call with the keys of one value. */
  static List<String> of(List<String> call, int value) {
    return call.stream().map(word -> word.startsWith(TAG) ? word + value : word).toList();
  }

  private @Nullable String prefer(CommandSpec row, Argument argument) {
    String name = argument.name();
    if (argument.type().equals("key")) {
      boolean isTarget = name.matches("dest.*|newkey|store.*");
      return (isTarget || mayBeAbsent) && random.nextInt(4) > 0 ? ABSENT : VALUE;
    } else if (argument.type().equals("unix-time")) {
      long seconds = unixMillis.getAsLong() / 1_000 + TTL_SECONDS;
      return Long.toString(name.endsWith("milliseconds") ? 1_000 * seconds : seconds);
    }
    return switch (name) {
      case "seconds" -> Long.toString(TTL_SECONDS);
      case "milliseconds", "ttl" -> row.group().equals("stream") ? null : TTL_SECONDS + "000";
      case "offset" -> offset(row);
      case "field" -> row.name().contains("incr") ? "a" : "f0";
      case "value", "element", "member", "pivot" -> text(row, argument);
      default -> null;
    };
  }

  /** An offset beyond the end of a string, in bits or bytes. */
  private @Nullable String offset(CommandSpec row) {
    long beyond = (long) shape.valueBytes() + LONGER.length();
    return switch (row.group()) {
      case "bitmap" -> Long.toString(Byte.SIZE * beyond);
      case "string" -> Long.toString(beyond);
      default -> null;
    };
  }

  private @Nullable String text(CommandSpec row, Argument argument) {
    boolean isText =
        argument.type().equals("string") && !row.group().matches("json|timeseries|bitmap");
    if (!isText || random.nextInt(4) == 0) {
      return null;
    }
    boolean grows =
        row.denyOom() && shape != ColdShape.SHRINKING && !argument.name().equals("pivot");
    return grows ? LONGER : row.group().equals("vector-set") ? "e0" : shape.element(0);
  }
}
