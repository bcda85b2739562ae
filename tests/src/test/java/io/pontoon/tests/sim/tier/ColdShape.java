package io.pontoon.tests.sim.tier;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The sizes of the many equal values on which {@link ColdWriteRowsTest} runs a command. */
@NullMarked
enum ColdShape {
  /** Each value fits its key's cell. */
  SMALL(1_000, 4, 220),

  /** Without one of its elements, a value is shorter than 256 bytes. */
  SHRINKING(1_800, 2, 230),

  /** A few more bytes make the value, or its only page, longer than 1 MiB. */
  GROWING(5, 1, (1 << 20) - 64),

  /** Each value has many pages. */
  PAGED(24, 60, 800);

  /** Stands for the key in the commands of {@link #fill}. */
  static final String KEY = "K";

  final int values;
  final int elements;
  final int elementBytes;

  ColdShape(int values, int elements, int elementBytes) {
    this.values = values;
    this.elements = elements;
    this.elementBytes = elementBytes;
  }

  int valueBytes() {
    return elements * elementBytes;
  }

  String element(int number) {
    return number + "x".repeat(elementBytes - 3);
  }

  /** The commands that create a value for one group of the command table. */
  List<List<String>> fill(String group) {
    int bytes = valueBytes();
    String lines =
        switch (group) {
          case "string", "bitmap", "server" -> "set K " + "x".repeat(bytes);
          case "hyperloglog" -> "pfadd K " + each(Math.min(bytes / 2, 5_000), i -> "e" + i);
          case "hash", "search" -> "hset K a 1 " + each(elements, i -> "f" + i + " " + element(i));
          case "list", "generic" -> "rpush K a " + each(elements, this::element);
          case "set" -> "sadd K a " + each(elements, this::element);
          case "sorted-set" -> "zadd K 0 a " + each(elements, i -> i + " " + element(i));
          case "geo" -> "geoadd K 13.5 38 a " + each(elements, i -> "13.5 38 " + element(i));
          case "array" -> "arset K 0 " + each(elements, this::element);
          case "stream" ->
              each(elements, i -> "xadd K " + (i + 1) + "-1 f " + element(i) + ";")
                  + "xgroup create K g 0; xreadgroup GROUP g a COUNT 1 STREAMS K >";
          case "json" ->
              "json.set K $ {\"a\":[1,2,3],\"n\":2,\"b\":true,\"o\":{\"n\":2},\"s\":\"x\",\"p\":[%s]}"
                  .formatted(each(elements, i -> '"' + element(i) + '"').replace(' ', ','));
          case "timeseries" ->
              "ts.create K ENCODING UNCOMPRESSED CHUNK_SIZE 256 DUPLICATE_POLICY LAST; ts.madd "
                  + each(Math.min(bytes / 16, 5_000), i -> "K " + i + " " + i / 7.0);
          case "vector-set" ->
              each(
                  Math.min(elements, 20),
                  i ->
                      "vadd K VALUES 2 1 %d e%d SETATTR {\"p\":\"%s\"};"
                          .formatted(i, i, "x".repeat(bytes / Math.min(elements, 20) - 16)));
          case "suggestion" ->
              each(elements, i -> "ft.sugadd K e" + i + " 1 PAYLOAD " + element(i) + ";");
          default -> sketch(group, bytes);
        };
    List<List<String>> commands = new ArrayList<>();
    for (String line : lines.split(";", -1)) {
      if (!line.isBlank()) {
        commands.add(List.of(line.strip().split(" ", -1)));
      }
    }
    return commands;
  }

  /** Sketches take memory only for the pages that items have touched. */
  private static String sketch(String group, int bytes) {
    String items = "a " + each(Math.max(2, bytes / 400), i -> "e" + i);
    return switch (group) {
      case "bf" -> "bf.reserve K 0.01 %d; bf.madd K %s".formatted(bytes * 3 / 4, items);
      case "cf" -> "cf.reserve K %d; cf.insert K ITEMS %s".formatted(bytes / 2, items);
      case "cms" ->
          "cms.initbydim K %d 2; cms.incrby K %s 1".formatted(bytes / 8, items.replace(" ", " 1 "));
      case "topk" -> "topk.reserve K 3 %d 2 0.9; topk.add K %s".formatted(bytes / 16, items);
      case "tdigest" ->
          "tdigest.create K COMPRESSION %d; tdigest.add K %s"
              .formatted(Math.max(10, bytes / 80), each(Math.min(bytes / 16, 20_000), i -> "" + i));
      default -> throw new IllegalArgumentException("add a value for the group " + group);
    };
  }

  private static String each(int count, IntFunction<String> words) {
    return IntStream.range(0, count).mapToObj(words).collect(Collectors.joining(" "));
  }
}
