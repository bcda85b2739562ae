package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Writes maps, lists, numbers and byte strings as a reply. */
@NullMarked
public final class NestedReply {
  private NestedReply() {}

  /** Writes the names and values of a map, without its header. */
  public static void entries(Map<?, ?> values, RespWriter out) {
    values.forEach((name, value) -> {
      write(name, out);
      write(value, out);
    });
  }

  public static void write(Object value, RespWriter out) {
    switch (value) {
      case Double number -> out.number(DoubleText.of(number));
      case Number number -> out.integer(number.longValue());
      case List<?> list -> {
        out.array(list.size());
        list.forEach(element -> write(element, out));
      }
      case Map<?, ?> map -> {
        out.map(map.size());
        entries(map, out);
      }
      default -> {
        String text = value.toString();
        if (text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
          out.simple(text);
        } else {
          out.bulk(text);
        }
      }
    }
  }
}
