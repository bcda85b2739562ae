package io.pontoon.node.command.json;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.json.SetOptions.Condition;
import io.pontoon.node.store.json.JsonDocument;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.Slice;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands that create, replace and remove values of any kind. */
@NullMarked
final class JsonWrites {
  private static final Parsed ZERO = new Parsed(Slice.of("0"), 0);
  private static final Parsed EMPTY_ARRAY = new Parsed(Slice.of("[]"), 1);
  private static final Parsed EMPTY_OBJECT = new Parsed(Slice.of("{}"), 1);

  /**
   * The heap overhead of JSON.MSET for each key in bytes, excluding the text of the document's
   * root.
   */
  private static final int DOCUMENT_HEAP_BYTES = 384;

  /** A document of JSON.MSET, and the argument that names its key. */
  private record Pending(int key, JsonDocument document) {}

  private JsonWrites() {}

  static void bind(Binder binder) {
    JsonCall.bind(binder, "json.set", JsonWrites::set);
    JsonCall.bind(binder, "json.mset", JsonWrites::multiSet);
    JsonCall.bind(binder, "json.merge", JsonWrites::merge);
    JsonCall.bind(binder, "json.del", JsonWrites::delete);
    JsonCall.bind(binder, "json.forget", JsonWrites::delete);
    JsonCall.bind(binder, "json.clear", JsonWrites::clear);
  }

  private static void set(JsonCall call) {
    SetOptions options = SetOptions.ofSet(call);
    Condition condition = options.condition();
    JsonPath path = call.path(1);
    Parsed value = options.value();
    long entry = call.entry(0);
    boolean isRefused =
        entry == ABSENT
            ? condition == Condition.IF_PRESENT
            : condition == Condition.IF_ABSENT && path.isRoot();
    if (isRefused) {
      call.reply.nil();
    } else if (entry == ABSENT || path.isRoot()) {
      call.commit(0, entry, create(call, path, value));
      call.reply.ok();
    } else {
      JsonDocument document = call.open(entry);
      assign(call, path, document.root(), value, condition);
      commitOrNil(call, entry, document);
    }
  }

  private static JsonDocument create(JsonCall call, JsonPath path, Parsed value) {
    if (!path.isRoot()) {
      throw new JsonException("ERR new objects must be created at the root");
    }
    return JsonDocument.create(value.text(), call.budget, call.x.seed);
  }

  private static void commitOrNil(JsonCall call, long entry, JsonDocument document) {
    if (document.applyEdits(call.sizeMax())) {
      call.commit(0, entry, document);
      call.reply.ok();
    } else {
      call.reply.nil();
    }
  }

  private static void assign(
      JsonCall call, JsonPath path, JsonNode root, Parsed value, Condition condition) {
    boolean exists =
        condition == Condition.IF_ABSENT
            ? path.first(root) != null
            : replace(call, path, root, value);
    if (!exists && condition != Condition.IF_PRESENT) {
      JsonNode parent = objectFor(path, root);
      if (parent != null && call.mayNest(parent.depth() + 1, value)) {
        addMember(parent, path, value);
      }
    }
  }

  /** Replaces each match of the path with the value, and returns whether there was a match. */
  private static boolean replace(JsonCall call, JsonPath path, JsonNode root, Parsed value) {
    Consumer<JsonNode> replace =
        match -> {
          if (call.mayNest(match.depth(), value)) {
            match.edit().replace(value);
          }
        };
    return path.forEach(root, replace) > 0;
  }

  private static void addMember(JsonNode object, JsonPath path, Parsed value) {
    object.edit().addMember(Objects.requireNonNull(path.lastName()), value);
  }

  /**
   * The object to which a path without a match would add a member; null if there is no such object.
   */
  private static @Nullable JsonNode objectFor(JsonPath path, JsonNode root) {
    if (!path.isSingular()) {
      throw new JsonException(
          "ERR wrong static path: only a path of names and indexes can add a value");
    }
    if (path.lastName() == null) {
      throw new JsonException("ERR array index out of range");
    }
    JsonNode parent = path.parent().first(root);
    return parent != null && parent.kind() == JsonKind.OBJECT ? parent : null;
  }

  /**
   * Executes JSON.MSET. Each triple of key, path and value sees the changes of the earlier triples,
   * and is skipped if JSON.SET would return nil for it.
   */
  private static void multiSet(JsonCall call) {
    if (call.x.args.count() % 3 != 0) {
      throw call.wrongArity();
    }
    Map<ByteBuffer, Pending> documents = new LinkedHashMap<>();
    for (int key = 0; key < call.x.args.count(); key += 3) {
      Pending earlier = documents.get(call.argument(key).asKey());
      JsonDocument document = setOne(call, key, earlier == null ? null : earlier.document);
      if (document != null) {
        call.budget.hold(
            earlier == null ? DOCUMENT_HEAP_BYTES + document.root().text().length() : 0);
        documents.put(call.argument(key).asKey(), new Pending(key, document));
      }
    }
    documents.values().forEach(each -> call.commit(each.key, call.x.find(each.key), each.document));
    call.reply.ok();
  }

  /**
   * Applies one triple of key, path and value of JSON.MSET, and returns the changed document; null
   * if the triple is skipped.
   */
  private static @Nullable JsonDocument setOne(
      JsonCall call, int key, @Nullable JsonDocument earlier) {
    JsonPath path = call.path(key + 1);
    Parsed value = call.value(key + 2);
    long entry = call.entry(key);
    if (path.isRoot() || (earlier == null && entry == ABSENT)) {
      return create(call, path, value);
    }
    JsonDocument document = earlier == null ? call.open(entry) : earlier;
    // An earlier triple may have removed what this path matches. Redis validates each path against
    // the stored document, so that case is not an error.
    boolean onlyReplaces =
        call.repliesAsRedis8
            && earlier != null
            && entry != ABSENT
            && path.isValid()
            && (!path.isSingular() || path.lastName() == null)
            && path.first(call.open(entry).root()) != null;
    assign(
        call, path, document.root(), value, onlyReplaces ? Condition.IF_PRESENT : Condition.NONE);
    if (document.applyEdits(call.sizeMax())) {
      return document;
    } else if (call.repliesAsRedis8) {
      return null;
    }
    throw JsonCall.noPath(path, "");
  }

  /**
   * Executes JSON.MERGE. As in Redis, a value for a new key or a new member is stored as it is,
   * with its nulls.
   */
  private static void merge(JsonCall call) {
    SetOptions options = SetOptions.ofMerge(call);
    JsonPath path = call.path(1);
    Parsed value = options.value();
    long entry = call.entry(0);
    if (entry == ABSENT) {
      call.commit(0, entry, create(call, path, value));
      call.reply.ok();
      return;
    }
    JsonDocument document = call.open(entry);
    MergePatch patch = new MergePatch(value, call.budget);
    Consumer<JsonNode> merge =
        match -> {
          if (call.mayNest(match.depth(), value)) {
            patch.applyTo(match);
          }
        };
    if (path.forEach(document.root(), merge) == 0) {
      JsonNode parent = objectFor(path, document.root());
      if (parent != null) {
        addMember(parent, path, value);
      }
    }
    commitOrNil(call, entry, document);
  }

  private static void delete(JsonCall call) {
    call.usesAtMost(2);
    JsonPath path = call.path(1);
    long entry = call.entry(0);
    if (entry == ABSENT) {
      call.reply.integer(0);
    } else if (path.isRoot()) {
      call.remove(entry);
      call.reply.integer(1);
    } else {
      call.reply.integer(deleteMatches(call, path, entry));
    }
  }

  /**
   * Deletes the matches of a path, and returns their number. As in Redis 8, deleting the root's
   * last member or element removes the key.
   */
  private static int deleteMatches(JsonCall call, JsonPath path, long entry) {
    JsonDocument document = call.open(entry);
    path.forEach(document.root(), match -> match.edit().remove());
    int deleted = document.root().countOverwritten();
    if (!document.applyEdits(call.sizeMax())) {
      return 0;
    }
    if (document.root().size() == 0) {
      call.remove(entry);
    } else {
      call.commit(0, entry, document);
    }
    return deleted;
  }

  /** Executes JSON.CLEAR. As in Redis, a value that is empty or zero already is not counted. */
  private static void clear(JsonCall call) {
    call.atMost(2);
    JsonPath path = call.path(1);
    call.edit(root -> {
      path.forEach(root, JsonWrites::clear);
      call.reply.integer(root.countOverwritten());
    });
  }

  private static void clear(JsonNode value) {
    JsonKind kind = value.kind();
    if (kind.isContainer() && value.size() > 0) {
      value.edit().replace(kind == JsonKind.ARRAY ? EMPTY_ARRAY : EMPTY_OBJECT);
    } else if (kind.isNumeric() && JsonNumbers.toDouble(value.text()) != 0) {
      value.edit().replace(ZERO);
    }
  }
}
