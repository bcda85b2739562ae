package io.pontoon.tests.http;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks responses against the OpenAPI description that the router serves, and tracks which
 * operations have succeeded.
 */
final class OpenApi {
  private final JsonObject root;
  private final Set<String> unseen = new TreeSet<>();

  OpenApi(String description) {
    root = JsonParser.parseString(description).getAsJsonObject();
    root.getAsJsonObject("paths")
        .asMap()
        .forEach((path, methods) ->
            methods.getAsJsonObject().keySet().forEach(each -> unseen.add(each + " " + path)));
  }

  Set<String> operationsWithoutSuccess() {
    return unseen;
  }

  void check(String upperMethod, String target, int status, String type, String body) {
    String method = upperMethod.toLowerCase(Locale.ROOT);
    String path =
        target.split("\\?", 2)[0].replaceFirst("^(/api/v1/(get|delete|keys))/.*", "$1/{key}");
    JsonObject methods = root.getAsJsonObject("paths").getAsJsonObject(path);
    if (methods == null || !methods.has(method)) {
      return;
    }
    JsonObject responses = methods.getAsJsonObject(method).getAsJsonObject("responses");
    JsonElement response = responses.get(status < 400 ? Integer.toString(status) : "default");
    assertNotNull(response, status + " is not described for " + path);
    JsonObject content =
        resolve(response).getAsJsonObject("content").getAsJsonObject(type.split(";", 2)[0]);
    assertNotNull(content, type + " is not described for " + path);
    if (type.equals("application/json")) {
      assertTrue(fits(content.get("schema"), JsonParser.parseString(body)), path + ": " + body);
    }
    if (status < 400) {
      unseen.remove(method + " " + path);
    }
  }

  private JsonObject resolve(JsonElement element) {
    JsonObject object = element.getAsJsonObject();
    if (!object.has("$ref")) {
      return object;
    }
    JsonObject target = root;
    for (String name : object.get("$ref").getAsString().substring(2).split("/", -1)) {
      target = target.getAsJsonObject(name);
    }
    return target;
  }

  private boolean fits(JsonElement reference, JsonElement value) {
    JsonObject schema = resolve(reference);
    if (schema.get("anyOf") instanceof JsonArray choices) {
      return choices.asList().stream().anyMatch(choice -> fits(choice, value));
    }
    return switch (schema.get("type").getAsString()) {
      case "string" -> value instanceof JsonPrimitive each && each.isString();
      case "integer" -> value instanceof JsonPrimitive each && each.isNumber();
      case "boolean" -> value instanceof JsonPrimitive each && each.isBoolean();
      case "array" ->
          value instanceof JsonArray all
              && all.asList().stream().allMatch(each -> fits(schema.get("items"), each));
      default -> value instanceof JsonObject object && fitsObject(schema, object);
    };
  }

  private boolean fitsObject(JsonObject schema, JsonObject object) {
    if (schema.get("properties") instanceof JsonObject fields) {
      return schema.getAsJsonArray("required").asList().stream()
              .allMatch(name -> object.has(name.getAsString()))
          && object.keySet().stream()
              .allMatch(name -> fields.has(name) && fits(fields.get(name), object.get(name)));
    }
    JsonElement any = schema.get("additionalProperties");
    return any == null || object.asMap().values().stream().allMatch(each -> fits(any, each));
  }
}
