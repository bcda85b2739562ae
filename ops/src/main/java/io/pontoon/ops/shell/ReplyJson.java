package io.pontoon.ops.shell;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.pontoon.ops.client.Reply;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Replies as JSON. A string that is not UTF-8 becomes {@code {"base64": …}}. */
@NullMarked
final class ReplyJson {
  private static final Gson GSON =
      new GsonBuilder().serializeNulls().disableHtmlEscaping().setPrettyPrinting().create();

  /** The control characters that JSON permits in a string and that a terminal would execute. */
  private static final Pattern CONTROL = Pattern.compile("[\\x7f-\\x9f]");

  private ReplyJson() {}

  static String print(JsonElement json) {
    return CONTROL
        .matcher(GSON.toJson(json))
        .replaceAll(found -> "\\\\u00" + Integer.toHexString(found.group().charAt(0)));
  }

  static JsonElement of(Reply reply) {
    if (reply.isNil()) {
      return JsonNull.INSTANCE;
    }
    if (reply.parts() != null) {
      return reply.type() == '%' ? map(reply.parts()) : array(reply.parts());
    }
    return switch (reply.type()) {
      case '-', '!' -> object("error", new JsonPrimitive(reply.utf8()));
      case '#' -> new JsonPrimitive(reply.text().equals("t"));
      case ':', '(', ',' ->
          reply.text().contains("n") // inf and nan
              ? new JsonPrimitive(reply.text())
              : new JsonPrimitive(new BigDecimal(reply.text()));
      default ->
          ReplyText.utf8(reply).<JsonElement>map(JsonPrimitive::new).orElseGet(() -> base64(reply));
    };
  }

  static JsonObject object(String name, JsonElement value) {
    JsonObject object = new JsonObject();
    object.add(name, value);
    return object;
  }

  private static JsonElement base64(Reply reply) {
    return object("base64", new JsonPrimitive(Base64.getEncoder().encodeToString(reply.bytes())));
  }

  private static JsonElement array(List<Reply> parts) {
    JsonArray array = new JsonArray();
    parts.forEach(part -> array.add(of(part)));
    return array;
  }

  private static JsonElement map(List<Reply> parts) {
    JsonObject map = new JsonObject();
    for (int i = 0; i < parts.size(); i += 2) {
      JsonElement name = of(parts.get(i));
      map.add(
          name.isJsonPrimitive() ? name.getAsString() : ReplyText.label(parts.get(i)),
          of(parts.get(i + 1)));
    }
    return map;
  }
}
