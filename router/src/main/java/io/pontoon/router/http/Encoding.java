package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How keys or values appear in JSON strings. Bytes are never replaced silently.
 *
 * @param parameter the query parameter that selects base64
 */
@NullMarked
record Encoding(String parameter, boolean isBase64) {
  static final String UNPAIRED_SURROGATE =
      "a string has an unpaired surrogate; use base64 for bytes";

  static Encoding ofKeys(ApiRequest request) {
    return of(request, "key_encoding");
  }

  static Encoding ofValues(ApiRequest request) {
    return of(request, "encoding");
  }

  private static Encoding of(ApiRequest request, String parameter) {
    return new Encoding(parameter, request.choice(parameter, "utf-8", "base64").equals("base64"));
  }

  /** Null when the bytes are not UTF-8. */
  static @Nullable String utf8(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return text.indexOf(0xFFFD) < 0 || Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
  }

  String encode(byte[] bytes) {
    String text = isBase64 ? Base64.getEncoder().encodeToString(bytes) : utf8(bytes);
    if (text == null) {
      throw new ApiException(406, "the data is not UTF-8 text; add ?" + parameter + "=base64");
    }
    return text;
  }

  byte[] decode(String text) {
    if (!isBase64) {
      if (!UTF_8.newEncoder().canEncode(text)) {
        throw ApiRequest.invalidBody(UNPAIRED_SURROGATE);
      }
      return text.getBytes(UTF_8);
    }
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException malformed) {
      throw ApiRequest.invalidBody(ApiException.quoted(text) + " is not base64");
    }
  }
}
