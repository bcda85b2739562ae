package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/** Translates BSON with the types that JSON has to JSON text, which still has to be parsed. */
@NullMarked
public final class BsonDecoder {
  private static final int END = 0;
  private static final int DOUBLE = 1;
  private static final int STRING = 2;
  private static final int OBJECT = 3;
  private static final int ARRAY = 4;
  private static final int BOOLEAN = 8;
  private static final int NULL = 10;
  private static final int INT32 = 16;
  private static final int INT64 = 18;

  /**
   * The worst-case bytes of heap for each input byte. One input byte can become an escape of six
   * bytes. The output buffer needs three times its content while it doubles.
   */
  private static final int HEAP_OF_BYTE = 18;

  private final byte[] bytes;
  private final ByteBuffer in;
  private final JsonBudget budget;
  private final ByteWriter out = new ByteWriter(64);

  private BsonDecoder(Slice bson, JsonBudget budget) {
    this.bytes = bson.bytes();
    this.in = bson.asKey().order(ByteOrder.LITTLE_ENDIAN);
    this.budget = budget;
  }

  /**
   * Translates a BSON document to the text of a JSON object.
   *
   * @throws JsonException if the document is damaged or holds a type that JSON lacks
   */
  public static Slice toText(Slice bson, JsonBudget budget) {
    budget.hold((long) HEAP_OF_BYTE * bson.length());
    BsonDecoder decoder = new BsonDecoder(bson, budget);
    decoder.container(true, 1);
    return Slice.of(decoder.out);
  }

  private static void check(boolean isValid) {
    if (!isValid) {
      throw new JsonException("ERR invalid BSON");
    }
  }

  private ByteBuffer next(int count) {
    check(count >= 0 && count <= in.remaining());
    return in;
  }

  private void container(boolean isObject, int depth) {
    JsonText.checkDepth(depth);
    long end = (long) in.position() + next(Integer.BYTES).getInt();
    out.putByte(isObject ? '{' : '[');
    int empty = out.length();
    for (int type = next(1).get(); type != END; type = next(1).get()) {
      budget.step(1);
      if (out.length() > empty) {
        out.putByte(',');
      }
      Slice name = name();
      if (isObject) {
        JsonStrings.quote(name).appendTo(out);
        out.putByte(':');
      }
      value(type, depth);
    }
    check(in.position() == end);
    out.putByte(isObject ? '}' : ']');
  }

  private Slice name() {
    int from = in.position();
    int to = from;
    while (next(1).get() != END) {
      to++;
    }
    return new Slice(bytes, from, to);
  }

  private void value(int type, int depth) {
    switch (type) {
      case DOUBLE -> {
        double number = next(Double.BYTES).getDouble();
        check(Double.isFinite(number));
        write(JsonNumbers.text(number));
      }
      case STRING -> string();
      case OBJECT, ARRAY -> container(type == OBJECT, depth + 1);
      case BOOLEAN -> write(Boolean.toString(next(1).get() != 0));
      case NULL -> write("null");
      case INT32 -> write(Integer.toString(next(Integer.BYTES).getInt()));
      case INT64 -> write(Long.toString(next(Long.BYTES).getLong()));
      default ->
          throw new JsonException(
              "ERR BSON type " + (type & 0xff) + " has no JSON form; send it as a string");
    }
  }

  private void string() {
    int length = next(Integer.BYTES).getInt();
    int from = next(length).position();
    check(length > 0 && in.get(from + length - 1) == END);
    in.position(from + length);
    JsonStrings.quote(new Slice(bytes, from, from + length - 1)).appendTo(out);
  }

  private void write(String text) {
    Slice.of(text).appendTo(out);
  }
}
