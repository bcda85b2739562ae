package io.pontoon.common.http;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rules of RFC 9110 and 9112 for a request's line and headers that hold for every path. */
@NullMarked
final class RequestHeads {
  private static final Pattern ABSOLUTE_FORM =
      Pattern.compile("(?is)https?://(?:[^/?@]*@)?([^/?]*)(.*)");

  private RequestHeads() {}

  /** The response to a request that the decoder could not read. */
  static FullHttpResponse malformed(Throwable cause, HttpEndpoint.Handler handler) {
    return switch (cause) {
      case TooLongHttpLineException _ ->
          handler.rejection(
              HttpResponseStatus.REQUEST_URI_TOO_LONG,
              "the URL is longer than "
                  + HttpEndpoint.LINE_BYTES_MAX
                  + " bytes; send long keys in the body");
      case TooLongHttpHeaderException _ ->
          handler.rejection(
              HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
              "the headers are larger than " + HttpEndpoint.HEADER_BYTES_MAX + " bytes");
      default ->
          handler.rejection(HttpResponseStatus.BAD_REQUEST, "the request is not valid HTTP/1.1");
    };
  }

  /** The response to a request whose body is partial or encoded; null for any other. */
  static @Nullable FullHttpResponse unsupported(HttpRequest head, HttpEndpoint.Handler handler) {
    if (!hasKnownLength(head)) {
      return handler.rejection(
          HttpResponseStatus.BAD_REQUEST, "the last Transfer-Encoding must be chunked");
    }
    if (codings(head, HttpHeaderNames.TRANSFER_ENCODING).size() > 1) {
      return handler.rejection(
          HttpResponseStatus.NOT_IMPLEMENTED,
          "chunked is the only supported Transfer-Encoding; send the body uncompressed");
    }
    if (!codings(head, HttpHeaderNames.CONTENT_ENCODING).isEmpty()) {
      FullHttpResponse response =
          handler.rejection(
              HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
              "Content-Encoding is not supported; send the body uncompressed");
      response.headers().set(HttpHeaderNames.ACCEPT_ENCODING, "identity");
      return response;
    }
    if (head.headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
      return handler.rejection(
          HttpResponseStatus.BAD_REQUEST, "Content-Range is not supported; send the whole value");
    }
    return null;
  }

  /** Whether the headers show where the body ends, and thus where the next request begins. */
  static boolean hasKnownLength(HttpRequest head) {
    List<String> codings = codings(head, HttpHeaderNames.TRANSFER_ENCODING);
    return codings.isEmpty() || codings.getLast().equals("chunked");
  }

  private static List<String> codings(HttpRequest head, CharSequence header) {
    if (!head.headers().contains(header)) {
      return List.of();
    }
    return head.headers().getAll(header).stream()
        .flatMap(line -> Arrays.stream(line.split(",")))
        .map(coding -> coding.strip().toLowerCase(Locale.ROOT))
        .filter(coding -> !coding.isEmpty() && !coding.equals("identity"))
        .toList();
  }

  /** Returns the path and query. The host of a target in absolute form replaces {@code Host}. */
  static String toOriginForm(HttpRequest head) {
    if (head.uri().startsWith("/")) {
      return head.uri();
    }
    Matcher absolute = ABSOLUTE_FORM.matcher(head.uri());
    if (!absolute.matches()) {
      return head.uri();
    }
    head.headers().set(HttpHeaderNames.HOST, absolute.group(1));
    return absolute.group(2).startsWith("/") ? absolute.group(2) : "/" + absolute.group(2);
  }
}
