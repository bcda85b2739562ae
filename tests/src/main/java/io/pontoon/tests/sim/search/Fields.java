package io.pontoon.tests.sim.search;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The fields of a document, which all follow from its version's number, and their schema. */
@NullMarked
final class Fields {
  static final List<String> COLORS = List.of("red", "green", "blue");
  static final List<String> WORDS = List.of("raft", "bridge", "river", "plank", "rope");
  static final int POSITIONS = 1_000;

  /** Padding that is long enough to make a document paged. */
  private static final String PADDING = "+".repeat(1_500);

  private Fields() {}

  static String color(int number) {
    return COLORS.get(number * 7 / 3 % COLORS.size());
  }

  static String word(int number) {
    return WORDS.get(number * 11 / 4 % WORDS.size());
  }

  /** The first coordinate of the vector; small enough for exact distances. */
  static int position(int number) {
    return number * 389 % POSITIONS;
  }

  static String vector(int position) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return new String(bytes.putFloat(position).putFloat(1).array(), StandardCharsets.ISO_8859_1);
  }

  private static String padding(int number) {
    return number % 8 == 0 ? PADDING : "+";
  }

  static String[] hash(String key, int number) {
    return new String[] {
      "HSET",
      key,
      "n",
      Integer.toString(number),
      "color",
      color(number),
      "body",
      "floating " + word(number),
      "v",
      vector(position(number)),
      "rest",
      padding(number)
    };
  }

  static String[] json(String key, int number) {
    String text =
        "{\"n\":%d,\"color\":\"%s\",\"body\":\"floating %s\",\"v\":[%d,1],\"rest\":\"%s\"}"
            .formatted(number, color(number), word(number), position(number), padding(number));
    return new String[] {"JSON.SET", key, "$", text};
  }

  /** The words of {@code FT.CREATE} after the index's name. */
  static String schema(String prefix, boolean isJson, boolean hasGraph) {
    String fields =
        "@n NUMERIC SORTABLE @color TAG @body TEXT @v VECTOR %s 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"
            .formatted(hasGraph ? "HNSW" : "FLAT");
    return "ON %s PREFIX 1 %s SCHEMA %s"
        .formatted(
            isJson ? "JSON" : "HASH",
            prefix,
            fields.replaceAll("@(\\w+)", isJson ? "\\$.$1 AS $1" : "$1"));
  }
}
