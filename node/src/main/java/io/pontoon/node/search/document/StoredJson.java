package io.pontoon.node.search.document;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.search.vector.VectorType;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A JSON document. Nulls are skipped in indexing, and the elements of arrays count one by one. */
@NullMarked
final class StoredJson implements StoredDocument {
  private static final int UNITS_OF_NUMBER = 10;

  private final DocumentReader reader;
  private final JsonNode root;
  private final long lastsUntil;

  StoredJson(DocumentReader reader, JsonNode root, long lastsUntil) {
    this.reader = reader;
    this.root = root;
    this.lastsUntil = lastsUntil;
  }

  @Override
  public @Nullable List<Object> values(Field field) {
    List<Object> values = new ArrayList<>();
    boolean[] allowsOthers = {true};
    int matches =
        forEach(
            field.identifier(),
            node -> {
              allowsOthers[0] &=
                  node.kind() != JsonKind.BOOLEAN
                      && (node.kind() != JsonKind.ARRAY || field.type() == FieldType.VECTOR);
              if (node.kind() == JsonKind.ARRAY
                  && field.type() != FieldType.VECTOR
                  && field.type() != FieldType.GEOSHAPE) {
                node.forEachChild(element -> add(field, element, true, values));
              } else {
                add(field, node, false, values);
              }
            });
    if (matches > 1 && !allowsOthers[0] && reader.hasStrictArrays()) {
      throw new SearchException(wrongElement(field.type()));
    }
    return matches == 0 ? null : values;
  }

  @Override
  public @Nullable Object first(String path) {
    JsonNode node = firstNode(path);
    if (node == null) {
      return null;
    }
    return switch (node.kind()) {
      case NULL -> null;
      case BOOLEAN -> isTrue(node) ? 1.0 : 0.0;
      case INTEGER, NUMBER -> JsonNumbers.toDouble(node.text());
      case STRING -> string(node);
      case ARRAY, OBJECT -> serialized(node);
    };
  }

  @Override
  public void load(
      String name, String path, boolean allMatches, BiConsumer<String, @Nullable String> to) {
    if (allMatches) {
      StringJoiner array = new StringJoiner(",", "[", "]");
      if (forEach(path, node -> array.add(serialized(node))) > 0) {
        to.accept(name, array.toString());
      }
      return;
    }
    JsonNode node = firstNode(path);
    if (node != null) {
      to.accept(name, plainText(node));
    }
  }

  @Override
  public void loadAll(boolean allMatches, BiConsumer<String, String> to) {
    to.accept("$", allMatches ? "[" + serialized(root) + "]" : serialized(root));
  }

  @Override
  public long lastsUntil() {
    return lastsUntil;
  }

  private boolean add(Field field, JsonNode node, boolean inArray, List<Object> values) {
    JsonKind kind = node.kind();
    FieldType type = field.type();
    if (type == FieldType.VECTOR && kind == JsonKind.ARRAY) {
      values.add(vector(field, node));
    } else if (type == FieldType.NUMERIC && kind.isNumeric()) {
      reader.reserve(0);
      values.add(JsonNumbers.toDouble(node.text()));
    } else if (type == FieldType.TAG
        && kind == JsonKind.BOOLEAN
        && !(inArray && reader.hasStrictArrays())) {
      reader.reserve(0);
      values.add(Boolean.toString(isTrue(node)));
    } else if (type != FieldType.VECTOR && type != FieldType.NUMERIC && kind == JsonKind.STRING) {
      values.add(string(node));
    } else if (kind != JsonKind.NULL && !reader.hasStrictArrays() && type != FieldType.GEOSHAPE) {
      // An index that was created under Redis 7.4 keeps the error text of release 0.5.0.
      throw new SearchException(
          "Invalid JSON type: %s field `%s` cannot index a value of type %s"
              .formatted(type, field.name(), kind.word()));
    } else if (kind != JsonKind.NULL) {
      throw new SearchException(
          inArray ? wrongElement(type) : "Invalid JSON type: " + wrongValue(kind));
    }
    return true;
  }

  private static String wrongElement(FieldType type) {
    return type == FieldType.NUMERIC
        ? "NUMERIC fields can only contain numeric or nulls"
        : "TEXT/TAG fields can only contain strings or nulls";
  }

  private static String wrongValue(JsonKind kind) {
    return switch (kind) {
      case STRING -> "String type can represent only TEXT, TAG, GEO or GEOMETRY field";
      case INTEGER, NUMBER -> "Numeric type can represent only NUMERIC field";
      case BOOLEAN -> "Boolean type can be represent only TAG field";
      case ARRAY -> "Array type cannot represent GEOMETRY field";
      case OBJECT, NULL -> "Object type can represent only GEOMETRY fields";
    };
  }

  private String vector(Field field, JsonNode array) {
    int dimension = field.vector().dimension();
    if (array.size() != dimension) {
      throw new SearchException(
          "Invalid vector length. Expected " + dimension + ", got " + array.size());
    }
    reader.reserve(field.vector().blobBytes());
    reader.countWork((long) UNITS_OF_NUMBER * dimension);
    double[] numbers = new double[dimension];
    int[] count = {0};
    boolean numeric =
        array.forEachChild(element -> {
          boolean isNumber = element.kind().isNumeric();
          numbers[count[0]++] = isNumber ? JsonNumbers.toDouble(element.text()) : 0;
          return isNumber;
        });
    byte[] blob = numeric ? VectorType.valueOf(field.vector().type()).encode(numbers) : null;
    if (blob == null) {
      throw new SearchException(
          "Invalid vector element in field `"
              + field.name()
              + "`: expected "
              + field.vector().type());
    }
    return ByteStrings.of(blob);
  }

  /** A value as dialects 1 and 2 return it: strings without quotes, and booleans as 1 and 0. */
  private @Nullable String plainText(JsonNode node) {
    return switch (node.kind()) {
      case NULL -> null;
      case BOOLEAN -> isTrue(node) ? "1" : "0";
      case STRING -> string(node);
      case NUMBER -> {
        String text = serialized(node);
        yield text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
      }
      case INTEGER, ARRAY, OBJECT -> serialized(node);
    };
  }

  private String string(JsonNode node) {
    reader.reserve(node.size());
    Slice content = node.string();
    return new String(
        content.bytes(), content.from(), content.length(), StandardCharsets.ISO_8859_1);
  }

  private String serialized(JsonNode node) {
    long length = node.textLength();
    reader.reserve(length);
    ByteWriter out = new ByteWriter((int) length);
    node.write((bytes, from, to) -> Slice.append(bytes, from, to, out));
    return new String(out.array(), 0, out.length(), StandardCharsets.ISO_8859_1);
  }

  private @Nullable JsonNode firstNode(String path) {
    try {
      return reader.path(path).first(root);
    } catch (JsonException e) {
      throw new SearchException(e.reply());
    }
  }

  private int forEach(String path, Consumer<JsonNode> visitor) {
    try {
      return reader.path(path).forEach(root, visitor);
    } catch (JsonException e) {
      throw new SearchException(e.reply());
    }
  }

  private static boolean isTrue(JsonNode node) {
    return node.text().first() == 't';
  }
}
