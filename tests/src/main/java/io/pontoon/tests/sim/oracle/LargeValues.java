package io.pontoon.tests.sim.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that grow a value of {@link InitialValues} until it is stored in pages, and that
 * remove its first pages again. A few long elements do that, which keeps the rounds cheap.
 */
@NullMarked
final class LargeValues {
  /**
   * The length of a long text: more than half a page of a list, and more than a page of the other
   * types.
   */
  private static final int TEXT_BYTES = 1_100;

  private static final Pattern TEXT = Pattern.compile("LONG(\\d)");

  /**
   * The commands that grow each type. LONG and a digit are replaced by a long text that no other
   * key has.
   */
  private static final Map<String, String> GROW =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("string", "append KEY LONG1"),
              Map.entry(
                  "hash", "hset KEY c LONG1 d LONG2 e LONG3;hexpire KEY 2177280000 FIELDS 2 b d"),
              Map.entry("list", "rpush KEY LONG1 LONG2 LONG3 LONG4 a TAG"),
              Map.entry("array", "arset KEY 2 LONG1 LONG2 LONG3"),
              Map.entry("set", "sadd KEY LONG1 LONG2 LONG3"),
              Map.entry("vector-set", "vadd KEY VALUES 2 -3 1 c SETATTR {\"s\":\"LONG1\"}"),
              Map.entry("sorted-set", "zadd KEY 0 LONG1 0.5 LONG2 3 LONG3"),
              Map.entry(
                  "timeseries",
                  "ts.alter KEY CHUNK_SIZE 48;ts.madd" + numbered(13, 45, " KEY # #.#1#7#3")),
              Map.entry("geo", "geoadd KEY 13 38 LONG1 14 37 LONG2 15 39 LONG3"),
              Map.entry("cf", "del KEY;cf.insert KEY CAPACITY 3000 ITEMS a b TAG LONG1"),
              Map.entry("cms", "cms.incrby KEY LONG1 3"),
              Map.entry("topk", "del KEY;topk.reserve KEY 2 200 2 1;topk.add KEY a TAG"),
              Map.entry(
                  "tdigest", "del KEY;tdigest.create KEY;tdigest.add KEY" + numbered(0, 150, " #")),
              Map.entry("bf", "del KEY;bf.insert KEY CAPACITY 2000 ITEMS a b TAG LONG1"),
              Map.entry("json", "json.set KEY $.l [\"LONG1\",\"LONG2\",\"LONG3\"]"),
              Map.entry(
                  "suggestion",
                  "ft.sugadd KEY a 1 PAYLOAD LONG1;ft.sugadd KEY b 2 PAYLOAD LONG2;"
                      + "ft.sugadd KEY c 3 PAYLOAD LONG3"),
              Map.entry(
                  "stream",
                  "xadd KEY 2-2 a LONG1;xadd KEY 2-3 a LONG2;xadd KEY 2-4 a LONG3;"
                      + "xadd KEY 3-1 a LONG4")));

  private static final Map<String, String> TRIM =
      Map.of(
          "hash", "hdel KEY c",
          "list", "ltrim KEY 4 -1",
          "array", "ardelrange KEY 0 2",
          "set", "srem KEY LONG1",
          "vector-set", "vrem KEY a",
          "sorted-set", "zremrangebyrank KEY 0 0",
          "timeseries", "ts.del KEY 0 25",
          "json", "json.arrtrim KEY $.l 1 2",
          "suggestion", "ft.sugdel KEY a",
          "stream", "xtrim KEY MINID 2-4");

  /** The groups of the command table that have a large value. */
  static final List<String> TYPES = List.copyOf(GROW.keySet());

  private LargeValues() {}

  private static String numbered(int from, int to, String form) {
    return IntStream.range(from, to)
        .mapToObj(number -> form.replace("#", Integer.toString(number)))
        .collect(Collectors.joining());
  }

  /** A long text that begins with this one. */
  static String text(String start) {
    return start + "x".repeat(TEXT_BYTES - start.length());
  }

  /** The commands that create a large value of one of {@link #TYPES}. */
  static List<Call> of(String type, int database, String key, String tag, boolean isTrimmed) {
    String lines = GROW.get(type);
    if (isTrimmed && TRIM.containsKey(type)) {
      lines += ";" + TRIM.get(type);
    }
    lines = TEXT.matcher(lines).replaceAll(match -> text(match.group(1) + "KEY"));
    List<Call> calls = new ArrayList<>(InitialValues.of(type, database, key, tag));
    calls.addAll(InitialValues.parse(lines, database, key, tag));
    return calls;
  }
}
