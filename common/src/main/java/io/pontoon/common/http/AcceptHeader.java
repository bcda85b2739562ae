package io.pontoon.common.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Content negotiation by the {@code Accept} header. */
@NullMarked
public final class AcceptHeader {
  private static final double NOT_NAMED = -1;

  private AcceptHeader() {}

  /**
   * Whether to send {@code type} instead of the resource's {@code usual} type. The type that the
   * client's {@code Accept} header ranks higher wins. In a tie, {@code type} wins only if the
   * header names it explicitly, and not through a wildcard.
   */
  public static boolean prefers(HttpHeaders headers, String type, String usual) {
    if (!headers.contains(HttpHeaderNames.ACCEPT)) {
      return false;
    }
    List<String> lines = headers.getAll(HttpHeaderNames.ACCEPT);
    String[] ranges = String.join(",", lines).toLowerCase(Locale.ROOT).split(",", -1);
    double wanted = quality(ranges, type);
    double other = quality(ranges, usual);
    return wanted > 0 && (wanted > other || (wanted == other && weight(ranges, type) > 0));
  }

  /** The weight of the most specific range that covers the type. */
  private static double quality(String[] ranges, String type) {
    for (String range : List.of(type, type.substring(0, type.indexOf('/')) + "/*", "*/*")) {
      double weight = weight(ranges, range);
      if (weight >= 0) {
        return weight;
      }
    }
    return 0;
  }

  private static double weight(String[] ranges, String name) {
    for (String range : ranges) {
      String[] parts = range.split(";", -1);
      if (parts[0].strip().equals(name)) {
        for (String part : parts) {
          String parameter = part.strip();
          if (parameter.matches("q=([01](\\.[0-9]*)?|\\.[0-9]+)")) {
            return Double.parseDouble(parameter.substring(2));
          }
        }
        return 1;
      }
    }
    return NOT_NAMED;
  }
}
