package io.pontoon.node.command.json;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.node.command.Binder;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonStrings;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that describe values. Redis treats missing keys and values differently in each of
 * them, and clients rely on that.
 */
@NullMarked
final class JsonReads {
  private JsonReads() {}

  static void bind(Binder binder) {
    JsonCall.bind(binder, "json.get", JsonGet::get);
    JsonCall.bind(binder, "json.mget", JsonGet::multiGet);
    JsonCall.bind(binder, "json.type", JsonReads::type);
    JsonCall.bind(binder, "json.strlen", call -> length(call, JsonKind.STRING));
    JsonCall.bind(binder, "json.arrlen", call -> length(call, JsonKind.ARRAY));
    JsonCall.bind(binder, "json.objlen", call -> length(call, JsonKind.OBJECT));
    JsonCall.bind(binder, "json.objkeys", JsonReads::keys);
    JsonCall.bind(binder, "json.resp", JsonReads::resp);
    JsonCall.bind(binder, "json.debug|memory", JsonReads::memory);
  }

  private static void type(JsonCall call) {
    call.usesAtMost(2);
    JsonPath path = call.path(1);
    JsonNode root = call.root(0);
    if (call.reply.resp3()) {
      call.reply.array(1);
    }
    if (root != null && !path.isLegacy()) {
      call.replyForEach(path, root, match -> true, match -> call.reply.bulk(match.kind().word()));
      return;
    }
    JsonNode match = root == null || !path.isValid() ? null : path.first(root);
    if (match != null) {
      call.reply.bulk(match.kind().word());
    } else {
      call.reply.nil();
    }
  }

  private static void length(JsonCall call, JsonKind kind) {
    describe(call, kind, false, match -> call.reply.integer(match.size()));
  }

  private static void keys(JsonCall call) {
    describe(
        call,
        JsonKind.OBJECT,
        true,
        object -> {
          int size = object.size();
          call.reply.array(size);
          object.forEachChild(size, member -> call.bulk(JsonStrings.unquote(member.name())));
        });
  }

  private static void describe(
      JsonCall call, JsonKind kind, boolean listsKeys, Consumer<JsonNode> each) {
    call.usesAtMost(2);
    JsonPath path = call.path(1);
    JsonNode root = call.root(0);
    if (!path.isLegacy()) {
      if (root == null) {
        boolean isObjLen = kind == JsonKind.OBJECT && !listsKeys;
        throw isObjLen && call.repliesAsRedis8 ? notA(kind, path) : JsonCall.noKey();
      }
      call.replyForEach(path, root, match -> match.kind() == kind, each);
      return;
    }
    boolean ignoresPath = kind == JsonKind.OBJECT && !path.isValid();
    JsonNode match = root == null || ignoresPath ? null : path.first(root);
    if (root == null || (match == null && kind == JsonKind.OBJECT)) {
      call.reply.nil();
    } else if (match == null) {
      throw JsonCall.noPath(path, "");
    } else if (match.kind() != kind) {
      boolean blamesPath = call.repliesAsRedis8 && (listsKeys || kind == JsonKind.ARRAY);
      throw blamesPath ? notA(kind, path) : JsonCall.wrongKind(kind.word(), match);
    } else {
      each.accept(match);
    }
  }

  private static JsonException notA(JsonKind container, JsonPath path) {
    return JsonCall.noPath(path, " or not an " + container.word());
  }

  /**
   * Calls {@code each} to write a reply for all matches of a JSONPath, or for the first match of a
   * legacy path.
   */
  static void replyFor(JsonCall call, JsonPath path, JsonNode root, Consumer<JsonNode> each) {
    if (!path.isLegacy()) {
      call.replyForEach(path, root, match -> true, each);
    } else {
      each.accept(JsonCall.first(path, root));
    }
  }

  private static void resp(JsonCall call) {
    call.usesAtMost(2);
    JsonPath path = call.path(1);
    JsonNode root = call.root(0);
    if (root != null) {
      replyFor(call, path, root, match -> writeResp(call, match));
    } else {
      call.reply.nil();
    }
  }

  private static void writeResp(JsonCall call, JsonNode value) {
    call.requireRoom(0);
    switch (value.kind()) {
      case NULL -> call.reply.nil();
      case BOOLEAN -> call.reply.simple(value.text().toString());
      case INTEGER, NUMBER -> ScalarCommands.writeNumber(call, value.text());
      case STRING -> call.bulk(value.string());
      case ARRAY, OBJECT -> {
        boolean isObject = value.kind() == JsonKind.OBJECT;
        int size = value.size();
        call.reply.array(1 + (isObject ? 2 : 1) * size);
        call.reply.simple(isObject ? "{" : "[");
        value.forEachChild(
            size,
            child -> {
              if (isObject) {
                call.bulk(JsonStrings.unquote(child.name()));
              }
              writeResp(call, child);
            });
      }
    }
  }

  /**
   * Reports memory use. An entire document is measured as by MEMORY USAGE, and a part by the length
   * of its text.
   */
  private static void memory(JsonCall call) {
    call.usesAtMost(3);
    JsonPath path = call.path(2);
    long entry = call.entry(1);
    if (entry != ABSENT) {
      replyFor(
          call,
          path,
          call.open(entry).root(),
          match ->
              call.reply.integer(
                  match.depth() == 0
                      ? call.x.keyspace.memory().usedBytes(entry, 0)
                      : match.textLength()));
    } else if (path.isLegacy()) {
      call.reply.integer(0);
    } else {
      call.reply.array(0);
    }
  }
}
