package io.pontoon.common.search;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import org.jspecify.annotations.NullMarked;

/** Writes JSON text as the maps, arrays and numbers of RESP3, for FORMAT EXPAND. */
@NullMarked
public final class ExpandedJson {
  private ExpandedJson() {}

  public static void write(String json, RespWriter out) {
    int start = out.length();
    try {
      value(new JsonReader(new StringReader(ByteStrings.decode(json))), out);
    } catch (IOException malformed) {
      // SUMMARIZE has truncated the text, so it is a string now.
      out.truncate(start);
      out.bulk(json);
    }
  }

  public static void number(double number, RespWriter out) {
    if (number == Math.rint(number) && Math.abs(number) < 0x1p63) {
      out.integer((long) number);
    } else {
      out.number(Double.isNaN(number) ? "nan" : DoubleText.of(number));
    }
  }

  private static void value(JsonReader in, RespWriter out) throws IOException {
    switch (in.peek()) {
      case BEGIN_ARRAY, BEGIN_OBJECT -> container(in, out);
      case BOOLEAN -> out.integer(in.nextBoolean() ? 1 : 0);
      case NULL -> {
        in.nextNull();
        out.nil();
      }
      case NUMBER -> {
        String text = in.nextString();
        if (text.chars().allMatch(c -> c == '-' || Character.isDigit(c))
            && new BigInteger(text).bitLength() < Long.SIZE) {
          out.integer(Long.parseLong(text));
        } else {
          number(ByteStrings.number(text), out);
        }
      }
      default -> out.bulk(ByteStrings.encode(in.nextString()));
    }
  }

  /**
   * Writes an array or object. Its RESP header needs the number of items, so the header is written
   * last and then moved before the items.
   */
  private static void container(JsonReader in, RespWriter out) throws IOException {
    boolean isObject = in.peek() == JsonToken.BEGIN_OBJECT;
    if (isObject) {
      in.beginObject();
    } else {
      in.beginArray();
    }
    int start = out.length();
    int count = 0;
    for (; in.hasNext(); count++) {
      if (isObject) {
        out.bulk(ByteStrings.encode(in.nextName()));
      }
      value(in, out);
    }
    int end = out.length();
    if (isObject) {
      in.endObject();
      out.map(count);
    } else {
      in.endArray();
      out.array(count);
    }
    out.bringForward(end, start);
  }
}
