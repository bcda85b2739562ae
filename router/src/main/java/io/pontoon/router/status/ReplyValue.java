package io.pontoon.router.status;

import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Replies made of plain values: a string is a bulk string, a number an integer, a map a map, and
 * null is nil. Not for the data path.
 */
public final class ReplyValue {
  private ReplyValue() {}

  /** A map that keeps the order of its fields. */
  public static Map<String, Object> map() {
    return new LinkedHashMap<>();
  }

  public static void write(RespWriter to, Object value) {
    switch (value) {
      case null -> to.nil();
      case byte[] bytes -> to.bulk(bytes);
      case Boolean truth -> to.bool(truth);
      case Number number -> to.integer(number.longValue());
      case Map<?, ?> map -> {
        to.map(map.size());
        map.forEach((name, each) -> {
          write(to, name);
          write(to, each);
        });
      }
      case Collection<?> list -> {
        to.array(list.size());
        list.forEach(each -> write(to, each));
      }
      default -> to.bulk(value.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * Lines of text as simple strings, which redis-cli shows one below the other; it would show one
   * long string with escaped line ends.
   */
  public static void lines(RespWriter to, List<String> lines) {
    to.array(lines.size());
    lines.forEach(line -> to.simple(line.stripTrailing()));
  }

  /** A table shows an unknown value as a dash. */
  public static Object cell(Object value) {
    return value == null ? "-" : value;
  }

  /** Aligned rows. A column has its width in {@code least}, or more if a cell needs it. */
  public static List<String> table(int[] least, List<List<?>> rows) {
    int[] widths = least.clone();
    for (List<?> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], String.valueOf(row.get(i)).length() + 1);
      }
    }
    return rows.stream().map(row -> row(widths, row.toArray())).toList();
  }

  /** One row of a table, each cell padded to its width; longer cells are not cut. */
  public static String row(int[] widths, Object... cells) {
    StringBuilder row = new StringBuilder();
    for (int i = 0; i < cells.length; i++) {
      String cell = String.valueOf(cells[i]);
      row.append(cell).append(" ".repeat(Math.max(1, widths[i] - cell.length())));
    }
    return row.toString();
  }
}
