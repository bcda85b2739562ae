package io.pontoon.common.search.row;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The encoding of values in partial results and cursors. */
@NullMarked
public final class ValueCodec {
  private static final int ABSENT = 0;
  private static final int NULL = 1;
  private static final int NUMERIC = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MATCHES = 5;

  private ValueCodec() {}

  public static void write(@Nullable Value value, ByteWriter out) {
    switch (value) {
      case null -> out.putByte(ABSENT);
      case Value.Null _ -> out.putByte(NULL);
      case Value.Numeric(double number) -> {
        out.putByte(NUMERIC);
        out.putLong(Double.doubleToLongBits(number));
      }
      case Value.Text(String text) -> {
        out.putByte(TEXT);
        out.putText(text);
      }
      case Value.Array(List<Value> items) -> {
        out.putByte(ARRAY);
        out.putVarint(items.size());
        items.forEach(item -> write(item, out));
      }
      case Value.Matches(Value first, String json) -> {
        out.putByte(MATCHES);
        write(first, out);
        out.putText(json);
      }
    }
  }

  public static @Nullable Value read(ByteReader in) {
    int kind = in.nextByte();
    return switch (kind) {
      case ABSENT -> null;
      case NULL -> Values.NULL;
      case NUMERIC -> Value.of(Double.longBitsToDouble(in.nextLong()));
      case TEXT -> Value.of(in.nextText());
      case ARRAY -> {
        List<Value> items = new ArrayList<>();
        for (int left = in.nextLength(); left > 0; left--) {
          items.add(readPresent(in));
        }
        yield new Value.Array(items);
      }
      case MATCHES -> new Value.Matches(readPresent(in), in.nextText());
      default -> throw new IllegalArgumentException("unknown kind of value: " + kind);
    };
  }

  /** Reads a value that is known to be present. */
  public static Value readPresent(ByteReader in) {
    return Objects.requireNonNull(read(in));
  }
}
