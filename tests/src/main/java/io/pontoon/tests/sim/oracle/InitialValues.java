package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The values with which a round begins, so that its few commands find data. Keys of a type that is
 * not listed here begin empty. This class also supplies the arguments that only a server can
 * produce, such as dumps.
 */
@NullMarked
final class InitialValues {
  /**
   * The commands that create each type. KEY is replaced by the key, and TAG by a value that leads
   * {@code SORT} to another key.
   */
  private static final Map<String, String> COMMANDS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("string", "set KEY 7"),
              Map.entry("bitmap", "set KEY abc"),
              Map.entry("hyperloglog", "pfadd KEY a TAG"),
              Map.entry("hash", "hset KEY a 1 b TAG"),
              Map.entry("list", "rpush KEY a TAG"),
              Map.entry("array", "arinsert KEY a 7 TAG;arset KEY 9 1.5"),
              Map.entry("set", "sadd KEY a 1 TAG"),
              Map.entry(
                  "vector-set",
                  "vadd KEY VALUES 2 1 2 a SETATTR {\"n\":2};vadd KEY VALUES 2 2 -1 TAG"),
              Map.entry("sorted-set", "zadd KEY 1 a 2 b 2 TAG"),
              Map.entry(
                  "timeseries",
                  "ts.add KEY 5 1.5 DUPLICATE_POLICY SUM LABELS a TAG;ts.add KEY 12 2"),
              Map.entry("geo", "geoadd KEY 13.36 38.11 a 15.08 37.5 b 13.5 38 c"),
              Map.entry("cf", "cf.insert KEY CAPACITY 4 ITEMS a a b TAG"),
              Map.entry("cms", "cms.initbydim KEY 300 2;cms.incrby KEY a 1 TAG 2"),
              Map.entry("topk", "topk.reserve KEY 2 2 2 1;topk.add KEY a TAG"),
              Map.entry(
                  "tdigest",
                  "tdigest.create KEY COMPRESSION 1;tdigest.add KEY 1 2 3 4 5 6 7 8 9 10 11 12"),
              Map.entry("bf", "bf.insert KEY CAPACITY 2 ITEMS a TAG"),
              Map.entry(
                  "json",
                  "json.set KEY $ {\"a\":[1,2,3],\"n\":1,\"s\":\"x\",\"b\":true,\"o\":{\"n\":2}}"),
              Map.entry(
                  "stream",
                  "xadd KEY 1-1 a 1;xadd KEY 2-1 b TAG;xgroup create KEY g 0;"
                      + "xreadgroup GROUP g a COUNT 1 STREAMS KEY >")));

  private final List<String> dumps = new ArrayList<>();
  private final List<String> largeDumps = new ArrayList<>();
  private final Map<String, String> filterChunks = new TreeMap<>();

  InitialValues() {
    try (ReferenceStore store = new ReferenceStore()) {
      for (String type : COMMANDS.keySet()) {
        of(type, 0, type, "c").forEach(store::run);
        dumps.add(store.execute(0, "dump", type).text());
      }
      for (String type : List.of("bf", "cf")) {
        filterChunks.put(
            type, store.execute(0, type + ".scandump", type, "0").elements().getLast().text());
      }
      for (String type : LargeValues.TYPES) {
        LargeValues.of(type, 1, type, "c", false).forEach(store::run);
        largeDumps.add(store.execute(1, "dump", type).text());
      }
    }
  }

  static List<Call> of(String type, int database, String key, String tag) {
    return parse(COMMANDS.getOrDefault(type, "exists KEY"), database, key, tag);
  }

  /** Parses commands with semicolons between them. */
  static List<Call> parse(String lines, int database, String key, String tag) {
    List<Call> calls = new ArrayList<>();
    for (String line : lines.split(";", -1)) {
      calls.add(Call.of(database, line.replace("KEY", key).replace("TAG", tag).split(" ", -1)));
    }
    return calls;
  }

  /** A payload for {@code RESTORE}. */
  String dump(SimRandom random, boolean isLarge) {
    return random.pick(isLarge ? largeDumps : dumps);
  }

  /** The first chunk of a filter of this type, for {@code LOADCHUNK}. */
  @Nullable String filterChunk(String type) {
    return filterChunks.get(type);
  }
}
