package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Load.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Values of every type in changing sizes, for the workload {@code fragmentation}. */
@NullMarked
final class ValueShapes {
  /**
   * @param keys how many keys one request writes
   * @param writer adds the commands that create a key
   */
  record Shape(String name, int keys, BiConsumer<Request, String> writer) {}

  /** The command that creates the search index for the shape {@code documents}. */
  static final String[] INDEX =
      words(
          "FT.CREATE documents PREFIX 1 documents: SCHEMA text TEXT tags TAG number NUMERIC"
              + " vector VECTOR HNSW 8 TYPE FLOAT32 DIM 64 DISTANCE_METRIC L2 EF_CONSTRUCTION 16");

  private ValueShapes() {}

  static List<Shape> all() {
    List<Shape> all = new ArrayList<>();
    for (int bytes : new int[] {100, 3_000, 20_000, 700, 13_000, 100_000, 5_500, 300_000}) {
      String value = "x".repeat(bytes);
      all.add(
          new Shape(
              "strings-" + bytes,
              Math.clamp(200_000 / bytes, 1, 500),
              (request, key) -> request.add("SET", key, value)));
    }
    all.add(single("hashes", 100, "HSET", items(10, i -> "field" + i + " " + pad(i, 30))));
    all.add(single("lists", 20, "RPUSH", items(40, i -> pad(i, 200))));
    all.add(single("sets", 20, "SADD", items(100, i -> pad(i, 60))));
    all.add(single("sorted-sets", 20, "ZADD", items(150, i -> i + " " + pad(i, 40))));
    all.add(repeated("streams", 10, 10, "XADD", i -> "* field " + pad(i, 900)));
    all.add(
        single(
            "json",
            50,
            "JSON.SET",
            "$ [" + items(30, i -> '"' + pad(i, 40) + '"').replace(' ', ',') + "]"));
    all.add(single("arrays", 20, "ARSET", "0 " + items(60, i -> pad(i, 100))));
    all.add(single("series", 200, "TS.ADD", "1 1 LABELS kind " + pad(0, 300)));
    all.add(single("filters", 20, "BF.INSERT", "CAPACITY 1500 ITEMS " + items(20, i -> "i" + i)));
    all.add(single("sketches", 20, "TOPK.RESERVE", "10 40 5 0.9"));
    all.add(
        repeated("suggestions", 20, 5, "FT.SUGADD", i -> pad(i, 20) + " 1 PAYLOAD " + pad(i, 400)));
    all.add(
        repeated(
            "vector-sets",
            10,
            8,
            "VADD",
            i -> "VALUES 2 1 " + i + " e" + i + " SETATTR {\"a\":\"" + pad(i, 600) + "\"}"));
    all.add(new Shape("documents", 50, ValueShapes::document));
    return all;
  }

  private static void document(Request request, String key) {
    String text = items(60, _ -> "w" + request.random.nextInt(50_000));
    String tags = "t" + request.random.nextInt(100) + ",u" + request.random.nextInt(10_000);
    StringBuilder vector = new StringBuilder();
    for (int i = 0; i < 64; i++) {
      request.random.ints(3, 'a', 'z').forEach(vector::appendCodePoint);
      vector.append('?'); // the high byte of a float between 0.5 and 1
    }
    String number = Integer.toString(request.random.nextInt());
    request.add("HSET", key, "text", text, "tags", tags, "number", number, "vector", "" + vector);
  }

  private static Shape single(String name, int keys, String command, String arguments) {
    return repeated(name, keys, 1, command, _ -> arguments);
  }

  private static Shape repeated(
      String name, int keys, int times, String command, IntFunction<String> arguments) {
    List<String[]> lines =
        IntStream.range(0, times)
            .mapToObj(i -> words(command + " key " + arguments.apply(i)))
            .toList();
    return new Shape(
        name,
        keys,
        (request, key) -> {
          for (String[] line : lines) {
            String[] own = line.clone();
            own[1] = key;
            request.add(own);
          }
        });
  }

  private static String items(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(" "));
  }

  private static String pad(int number, int length) {
    return ("v%0" + (length - 1) + "d").formatted(number);
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }
}
