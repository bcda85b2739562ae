package io.pontoon.router.http;

import static io.pontoon.router.http.ApiException.quoted;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.pontoon.common.http.AcceptHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The input of one request. Its methods throw {@link ApiException} for invalid input. */
@NullMarked
final class ApiRequest {
  static final String JSON = "application/json";
  static final String BINARY = "application/octet-stream";
  static final String FORM = "application/x-www-form-urlencoded";

  private final FullHttpRequest http;
  private final Route route;
  private final String path;
  private final boolean isSeedCompatible;
  private final Map<String, byte[]> parameters = new HashMap<>();

  /** {@code path} and {@code query} are still percent-encoded. */
  ApiRequest(
      FullHttpRequest http, Route route, String path, String query, boolean isSeedCompatible) {
    this.isSeedCompatible = isSeedCompatible;
    this.http = http;
    this.route = route;
    this.path = path;
    addParameters(query);
  }

  private void addParameters(String query) {
    for (String pair : query.split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      String[] parts = pair.split("=", 2);
      if (!route.parameters().contains(parts[0])) {
        throw new ApiException(
            400, "unknown parameter " + quoted(parts[0]) + "; valid: " + route.parameters());
      }
      byte[] value = decode(parts.length == 1 ? "" : parts[1].replace('+', ' '));
      if (parameters.put(parts[0], value) != null) {
        throw new ApiException(400, "the parameter " + quoted(parts[0]) + " is given twice");
      }
    }
  }

  /** Percent-decodes to bytes, so that a key need not be text. */
  private static byte[] decode(String text) {
    if (text.indexOf('%') < 0) {
      return text.getBytes(ISO_8859_1);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    int at = 0;
    while (at < text.length()) {
      if (text.charAt(at) != '%') {
        bytes.write(text.charAt(at++));
      } else if (at + 2 < text.length()
          && HexFormat.isHexDigit(text.charAt(at + 1))
          && HexFormat.isHexDigit(text.charAt(at + 2))) {
        bytes.write(HexFormat.fromHexDigits(text, at + 1, at + 3));
        at += 3;
      } else {
        throw new ApiException(400, "invalid percent-encoding; write a percent sign as %25");
      }
    }
    return bytes.toByteArray();
  }

  /** The key at the end of the path, where it may contain slashes, or in {@code name}. */
  byte[] key() {
    return requireKey(
        route.hasKeyInPath() ? decode(path.substring(route.prefix().length())) : bytes("name"));
  }

  /** The error as the client sees it: {@code seed-compat} has no field for the detail. */
  ApiException shown(ApiException error) {
    return isSeedCompatible ? new ApiException(error.status().code(), error.error()) : error;
  }

  Precondition precondition() {
    return Precondition.of(http.headers());
  }

  static byte[] requireKey(byte[] key) {
    if (key.length == 0) {
      throw new ApiException(400, "Key is required");
    }
    return key;
  }

  /** A query parameter; empty when it is not given. */
  byte[] bytes(String name) {
    return parameters.getOrDefault(name, new byte[0]);
  }

  /** A query parameter; empty when it is not given. */
  String text(String name) {
    byte[] value = parameters.get(name);
    return value == null ? "" : new String(value, UTF_8);
  }

  long number(String name, long min, long max, long otherwise) {
    String text = text(name);
    if (text.isEmpty()) {
      return otherwise;
    }
    long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    if (number < min || number > max) {
      throw new ApiException(
          400, name + " must be an integer from " + min + " to " + max + ", not " + quoted(text));
    }
    return number;
  }

  /** One of {@code choices}, in lower case; empty when it is not given. */
  String choice(String name, String... choices) {
    String text = text(name).toLowerCase(Locale.ROOT);
    if (!text.isEmpty() && !List.of(choices).contains(text)) {
      throw new ApiException(
          400, name + " must be one of " + List.of(choices) + ", not " + quoted(text(name)));
    }
    return text;
  }

  /** Whether the client prefers this type to JSON. */
  boolean prefers(String type) {
    return AcceptHeader.prefers(http.headers(), type, JSON);
  }

  boolean hasType(String type) {
    String header = http.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
    return header.split(";", 2)[0].strip().equalsIgnoreCase(type);
  }

  byte[] body() {
    return ByteBufUtil.getBytes(http.content());
  }

  /** Adds the fields of an optional body, a form or a JSON object, to the query parameters. */
  void readFields() {
    if (hasType(FORM)) {
      addParameters(new String(body(), ISO_8859_1).strip());
    } else if (http.content().isReadable()) {
      JsonObject fields = json(route.parameters().toArray(String[]::new));
      fields.keySet().forEach(name -> parameters.put(name, scalar(fields, name).getBytes(UTF_8)));
    }
  }

  /** The body as an object with no other fields than these. */
  JsonObject json(String... fields) {
    // Requiring the JSON content type stops pages of other origins: a browser sends that type only
    // after a CORS preflight, which fails. With seed-compat, only the Origin check stops such
    // pages.
    if (!hasType(JSON) && !isSeedCompatible) {
      throw new ApiException(415, "the body must be JSON; send Content-Type: " + JSON);
    }
    String text = Encoding.utf8(body());
    if (text == null) {
      throw invalidBody("it is not UTF-8");
    }
    try (JsonReader reader = new JsonReader(new StringReader(text))) {
      reader.setStrictness(Strictness.STRICT);
      JsonElement parsed = JsonParser.parseReader(reader);
      if (reader.peek() != JsonToken.END_DOCUMENT) {
        throw invalidBody("it has more than one JSON value");
      }
      return object(parsed, fields);
    } catch (IOException | JsonParseException malformed) {
      // Gson has no type of its own for this error, whose remedy is a different one.
      if (String.valueOf(malformed.getMessage()).contains("Unpaired surrogate")) {
        throw invalidBody(Encoding.UNPAIRED_SURROGATE);
      }
      throw invalidBody("it is not valid JSON; send an object with the fields " + List.of(fields));
    }
  }

  static JsonObject object(JsonElement element, String... fields) {
    if (!(element instanceof JsonObject object)) {
      throw invalidBody("expected an object with the fields " + List.of(fields));
    }
    for (String name : object.keySet()) {
      if (!List.of(fields).contains(name)) {
        throw invalidBody("unknown field " + quoted(name) + "; valid: " + List.of(fields));
      }
    }
    return object;
  }

  static String string(@Nullable JsonElement element, String what) {
    if (element == null || !element.isJsonPrimitive() || !element.getAsJsonPrimitive().isString()) {
      throw invalidBody(what + " must be a string");
    }
    return element.getAsString();
  }

  /** A string or a number as text; empty when the field is missing. */
  static String scalar(JsonObject object, String name) {
    JsonElement field = object.get(name);
    return field == null ? "" : field.isJsonPrimitive() ? field.getAsString() : string(field, name);
  }

  static ApiException invalidBody(String why) {
    return new ApiException(400, "Invalid request body", why);
  }
}
