package io.pontoon.common.command.sample;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Draws the value of an argument by its name, or else by its type. */
@NullMarked
final class SampleValues {
  private static final int KEYS_OF_TYPE = 3;

  /** The data types whose keys are used by commands that accept any type, such as DEL. */
  private static final List<String> TYPES =
      List.of(
          "string",
          "hash",
          "list",
          "array",
          "vector-set",
          "set",
          "sorted-set",
          "stream",
          "json",
          "timeseries",
          "bf",
          "cf",
          "cms",
          "topk",
          "tdigest",
          "suggestion");

  /**
   * The sample values for each argument name. An entry "GROUP.NAME" takes precedence over "NAME".
   */
  private static final Map<String, List<String>> WORDS =
      table(
          "seconds ttl: 1 2 30 1000",
          "milliseconds: 1 50 2000 100000",
          "timeout: 0.01 0.05",
          "cursor: 0",
          "array.index array.start array.end: 0 0 1 2 3 5 9 40 18446744073709551614",
          "db destination-db index1 index2: 0 1 2 15",
          "pattern: * *1* ?*0 nosort #",
          "type: string hash list",
          "lowerbound upperbound: -5 0 100",
          "ifdeq-digest ifdne-digest: 0123456789abcdef",
          "sorted-set.min sorted-set.max: -inf +inf 0 2 (1 - + [a (c",
          "sorted-set.start sorted-set.stop: 0 1 -1 2 - + [a",
          "longitude: 13.36 15.08 13.5",
          "latitude: 38.11 37.5 38",
          "vector-set.blob: aaa?bbb@ zzz@aaa> 000A999A",
          "vector-set.dim: 1 2",
          "vector-set.links: 16 16 4",
          "vector-set.ef vector-set.effort: 1 50",
          "vector-set.attributes: {\"n\":1} {\"n\":2,\"s\":\"x\"} broken",
          "vector-set.expression: .n>1 .n==1||.s=='x' 1",
          "vector-set.start: - [a (a",
          "vector-set.end: + [b (c",
          "radius width height: 1 200 1000",
          "stream.id stream.stream-id last-id: 0 1-1 2-1 3-1 >",
          "stream.start: - 0 2-1",
          "stream.end: + 3-1",
          "threshold: 0 3 50",
          "max_deleted_entry_id: 0-0 1-1",
          "group groupname: g g h",
          "min-idle-time: 0 0 100",
          "stream.milliseconds: 10 50",
          "timeseries.timestamp: 1 5 9 12 15 20 27 33 41 48 60 75 *",
          "timeseries.from: - - 5 20",
          "timeseries.to: + 12 30",
          "timeseries.time timeseries.duration timeseries.alignment timeseries.align: 5 10 12",
          "timeseries.retention: 0 30 1000",
          "timeseries.size: 48 4096",
          "timeseries.policy timeseries.override: BLOCK FIRST LAST MIN MAX SUM",
          "timeseries.aggregator timeseries.aggregators: avg sum max last count std.s twa",
          "timeseries.bucket-timestamp: - + ~",
          "bit bitmap.value: 0 1",
          "operation: AND OR XOR NOT DIFF ONE",
          "encoding: u8 i5 i64",
          "error_rate error: 0.01 0.3",
          "capacity: 2 50",
          "cf.capacity: 4 8 3000",
          "bucketsize maxiterations depth topk cms.weight: 1 2 3",
          "cms.width topk.width: 2 300",
          "cms.increment topk.increment: 0 1 2 50",
          "probability quantile low_cut_quantile: 0.1 0.5",
          "high_cut_quantile decay: 0.9 1",
          "tdigest.compression: 1 100",
          "iterator: 0 1 1",
          "path: $ . $.a $.n $.s $.b .a .n .s .b $..n $.a[*] $.a[?(@>1)] $.o $.x.y $[?(@.*!=2)]",
          "json.value: 1 2.5 \"x\" true null [1,2] [0.1234567,1e5] {\"n\":1} "
              + "{\"a\":[1,2,3],\"n\":1,\"s\":\"x\",\"b\":true,\"o\":{\"n\":2}}");

  private static final List<String> INTEGERS = List.of("0", "1", "1", "2", "3", "10", "-1", "-2");
  private static final List<String> DOUBLES = List.of("0", "1", "2", "1.5", "-2.25");
  private static final List<String> TEXTS = List.of("a", "b", "c", "1", "7", "-3", "");

  private final RandomGenerator random;
  private final String keyPrefix;
  private final LongSupplier unixMillis;
  private final Map<String, String> offered = new TreeMap<>();

  SampleValues(RandomGenerator random, String keyPrefix, LongSupplier unixMillis) {
    this.random = random;
    this.keyPrefix = keyPrefix;
    this.unixMillis = unixMillis;
  }

  private static Map<String, List<String>> table(String... lines) {
    Map<String, List<String>> table = new TreeMap<>();
    for (String line : lines) {
      String[] sides = line.split(": ", 2);
      for (String name : sides[0].split(" ", -1)) {
        table.put(name, List.of(sides[1].split(" ", -1)));
      }
    }
    return table;
  }

  void offer(String argument, String value) {
    offered.put(argument, value);
  }

  String key(String group) {
    return keyPrefix + group + random.nextInt(KEYS_OF_TYPE);
  }

  String of(CommandSpec row, Argument argument) {
    String name = argument.name();
    List<String> words = WORDS.getOrDefault(row.group() + "." + name, WORDS.get(name));
    if (argument.type().equals("key")) {
      boolean isOfAnyType = row.group().equals("generic") || row.group().equals("server");
      return key(isOfAnyType || random.nextInt(20) == 0 ? pick(TYPES) : row.group());
    } else if (offered.containsKey(name)) {
      return offered.get(name);
    } else if (words != null) {
      return pick(words);
    }
    return switch (argument.type()) {
      case "integer" -> pick(INTEGERS);
      case "double" -> pick(DOUBLES);
      case "unix-time" -> unixTime(name.endsWith("milliseconds") ? 1 : 1_000);
      default -> text();
    };
  }

  private String unixTime(int millisOfUnit) {
    return Long.toString((unixMillis.getAsLong() + random.nextInt(-1_000, 30_000)) / millisOfUnit);
  }

  /**
   * A random text. It is occasionally long or unique, so that collections outgrow their compact
   * encodings.
   */
  private String text() {
    return switch (random.nextInt(10)) {
      case 0 -> "x".repeat(random.nextInt(60, 700));
      case 1, 2 -> "e" + random.nextInt(1_000);
      default -> pick(TEXTS);
    };
  }

  private String pick(List<String> words) {
    return words.get(random.nextInt(words.size()));
  }
}
