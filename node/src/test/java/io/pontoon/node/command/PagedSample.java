package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A value under the key {@code k} that is large enough to be stored in pages. {@link
 * DataTypeContractTest} supplies one sample for each type, and types with several page structures
 * have more samples.
 */
record PagedSample(String name, ValueType type, Consumer<Store> fill) {
  private static final int ELEMENTS = 1100;

  static List<PagedSample> all() {
    List<PagedSample> all = new ArrayList<>();
    Arrays.stream(ValueType.values())
        .filter(type -> type.isKey() && type != ValueType.STRING)
        .forEach(type ->
            DataTypeContractTest.samples(type).forEach(sample -> all.add(of(type, sample))));
    String text = "x".repeat(300);
    all.add(of("deep list", ValueType.LIST, "500 RPUSH k v#" + text, "1 LTRIM k 20 -1"));
    all.add(of("deep zset", ValueType.SORTED_SET, "400 ZADD k # v#" + text));
    all.add(
        of("expiring fields", ValueType.HASH, "600 HSET k f# v#", "400 HPEXPIRE k 1# FIELDS 1 f#"));
    all.add(
        of(
            "stream with groups",
            ValueType.STREAM,
            "300 XADD k 1-# f v#",
            "40 XADD k IDMP p v# * f v",
            "1 XGROUP CREATE k g 0",
            "1 XGROUP CREATE k h 0",
            "30 XREADGROUP GROUP g v# COUNT 10 STREAMS k >",
            "20 XNACK k g FAIL IDS 1 1-1#"));
    all.add(
        of(
            "nested JSON",
            ValueType.JSON,
            "1 JSON.SET k $ {\"n\":1,\"s\":\"%s\",\"a\":[%s],\"o\":{%s},\"b\":[%s]}"
                .formatted(text.repeat(9), join("#.5"), join("\"v#\":#"), join("[#]")),
            "1 JSON.ARRTRIM k $.b 500 900"));
    all.add(
        of(
            "trimmed series",
            ValueType.TIME_SERIES,
            "1 TS.CREATE k CHUNK_SIZE 48 ENCODING UNCOMPRESSED",
            "500 TS.ADD k # #",
            "1 TS.DEL k 100 130"));
    return all;
  }

  private static String join(String item) {
    return IntStream.range(0, ELEMENTS)
        .mapToObj(n -> item.replace("#", "" + n))
        .collect(Collectors.joining(","));
  }

  private static PagedSample of(ValueType type, DataTypeContractTest.Sample sample) {
    return new PagedSample(
        sample.name(),
        type,
        store -> IntStream.range(0, ELEMENTS).forEach(n -> sample.add().accept(store, n)));
  }

  /**
   * Each line is a count and a command, in which {@code #} is replaced by the repetition number.
   */
  private static PagedSample of(String name, ValueType type, String... lines) {
    return new PagedSample(
        name,
        type,
        store -> {
          for (String line : lines) {
            String[] parts = line.split(" ", 2);
            for (int n = 0; n < Integer.parseInt(parts[0]); n++) {
              String reply = store.run(parts[1].replace("#", "" + n).split(" ", -1));
              assertFalse(reply.startsWith("-"), reply);
            }
          }
        });
  }

  /** The command table's group for the commands of this type. */
  String group() {
    return switch (type) {
      case SORTED_SET -> "sorted-set";
      case VECTOR_SET -> "vector-set";
      case TIME_SERIES -> "timeseries";
      case BLOOM -> "bf";
      case SUGGESTIONS -> "suggestion";
      case SKETCH ->
          Map.of("MBbloomCF", "cf", "CMSk-TYPE", "cms", "TopK-TYPE", "topk", "TDIS-TYPE", "tdigest")
              .get(name);
      default -> type.name().toLowerCase(Locale.ROOT);
    };
  }

  @Override
  public String toString() {
    return name;
  }
}
