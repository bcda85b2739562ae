package io.pontoon.node.command.json;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** JSON as plain maps and lists. It shares no code with the store: Jackson parses its text. */
@SuppressWarnings("unchecked")
final class Model {
  /** JSON's null. */
  static final Object NULL = Void.class;

  private static final JsonFactory JACKSON = new JsonFactory();
  private static final List<String> PIECES =
      List.of("a", "b", "é", "😀", "\"", "\\", "\n", "\1", ",", "]", "}", ":");

  private Model() {}

  /** A value and its place; the root's parent is null. */
  record Place(Place parent, Object key, Object value) {
    List<Place> children() {
      List<Place> children = new ArrayList<>();
      if (value instanceof Map<?, ?> object) {
        object.forEach((name, member) -> children.add(new Place(this, name, member)));
      } else if (value instanceof List<?> array) {
        array.forEach(element -> children.add(new Place(this, children.size(), element)));
      }
      return children;
    }

    void set(Object replacement) {
      if (key instanceof Integer index) {
        list(parent.value).set(index, replacement);
      } else {
        map(parent.value).put((String) key, replacement);
      }
    }
  }

  static List<Object> list(Object array) {
    return (List<Object>) array;
  }

  static Map<String, Object> map(Object object) {
    return (Map<String, Object>) object;
  }

  static Object parse(String text) {
    try (JsonParser in = JACKSON.createParser(ObjectReadContext.empty(), text)) {
      in.nextToken();
      Object value = read(in);
      if (in.nextToken() != null) {
        throw new IllegalArgumentException("several values");
      }
      return value;
    }
  }

  private static Object read(JsonParser in) {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        Map<String, Object> object = new LinkedHashMap<>();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
          in.nextToken();
          object.put(name, read(in));
        }
        yield object;
      }
      case START_ARRAY -> {
        List<Object> array = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(in));
        }
        yield array;
      }
      case VALUE_STRING -> in.getString();
      case VALUE_NUMBER_INT -> integer(in.getString());
      case VALUE_NUMBER_FLOAT -> Double.parseDouble(in.getString());
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      case VALUE_NULL -> NULL;
      case null, default -> throw new IllegalArgumentException("no value");
    };
  }

  private static Object integer(String digits) {
    BigInteger integer = new BigInteger(digits);
    if (digits.equals("-0") || integer.bitLength() > (integer.signum() < 0 ? 63 : 64)) {
      return Double.parseDouble(digits);
    }
    return integer.bitLength() < 64 ? (Object) integer.longValue() : integer;
  }

  /**
   * Formats a value as valid but non-canonical JSON. Equal texts mean equal values with members in
   * the same order.
   */
  static String text(Object value) {
    return switch (value) {
      case Map<?, ?> object ->
          object.entrySet().stream()
              .map(member -> text(member.getKey()) + ": " + text(member.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
      case List<?> array ->
          array.stream().map(Model::text).collect(Collectors.joining(", ", "[", "]"));
      case String string -> {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < string.length(); i++) {
          char c = string.charAt(i);
          if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) {
            text.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
          } else {
            text.append(c);
          }
        }
        yield text.append('"').toString();
      }
      default -> value.equals(NULL) ? "null" : value.toString();
    };
  }

  static String name(RandomGenerator random) {
    return random.nextInt(3) == 0 ? "n" + random.nextInt(1000) : PIECES.get(random.nextInt(5));
  }

  static String string(RandomGenerator random, int pieces) {
    StringBuilder string = new StringBuilder();
    for (int i = 0; i < pieces; i++) {
      string.append(PIECES.get(random.nextInt(PIECES.size())));
    }
    return string.toString();
  }

  /** Generates a random value with about {@code parts} nodes. */
  static Object random(RandomGenerator random, int parts) {
    if (parts <= 1) {
      return switch (random.nextInt(8)) {
        case 0 -> NULL;
        case 1 -> random.nextBoolean();
        case 2 -> random.nextInt(-40, 40) / 4.0;
        case 3, 4 -> string(random, random.nextInt(3));
        case 5 -> random.nextBoolean() ? new ArrayList<>() : new LinkedHashMap<>();
        default -> random.nextLong(-5, 6);
      };
    }
    if (random.nextInt(8) == 0) {
      return string(random, 2 * parts);
    }
    int count = 1 + random.nextInt(random.nextBoolean() ? parts : Math.min(parts, 4));
    List<Object> array = new ArrayList<>();
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      array.add(random(random, (parts - 1) / count));
      object.put(name(random), array.getLast());
    }
    return random.nextBoolean() ? array : object;
  }

  /** Applies a merge patch as in RFC 7396. The target is null if it is missing. */
  static Object merge(Object target, Object patch) {
    if (!(patch instanceof Map)) {
      return patch;
    }
    Map<String, Object> merged = target instanceof Map ? map(target) : new LinkedHashMap<>();
    map(patch)
        .forEach((name, change) ->
            merged.compute(name, (same, old) -> change.equals(NULL) ? null : merge(old, change)));
    return merged;
  }
}
