package io.pontoon.node.command.json;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.json.JsonDocument;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.path.PathRules;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.JsonText;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.json.text.TextSink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One JSON command: its arguments, its budget and its reply. Any failure is a {@link
 * JsonException}, which replaces the reply. Nothing has changed by then, because a command stores
 * its document last.
 */
@NullMarked
final class JsonCall {
  /**
   * The heap that a JSON argument needs, as a multiple of its length. This covers its canonical
   * copy, its pages and their indexes.
   */
  private static final int ARGUMENT_COPIES = 6;

  private static final int ANNOUNCED_STEPS = 1 << 18;

  /**
   * The error for a key of another type. Redis sends the text without the WRONGTYPE code; this has
   * both, because applications look for either one.
   */
  private static final String WRONG_TYPE = "WRONGTYPE Existing key has wrong Redis type";

  final Execution x;
  final RespWriter reply;
  final JsonBudget budget;

  /**
   * Whether replies match those of Redis 8. If false, they match those of Pontoon 0.5.0. It is
   * false at cluster version 8, and if the cluster reports its version as Redis 7.4.
   */
  final boolean repliesAsRedis8;

  /** Whether FORMAT and FPHA are accepted, which cluster version 8 refuses. */
  final boolean hasFormats;

  private long steps;
  private long announced;

  private JsonCall(Execution x) {
    this.x = x;
    this.reply = x.reply;
    this.repliesAsRedis8 = x.settings().repliesAsRedis8();
    this.hasFormats = x.settings().followsRedis8();
    long bytes = argumentBytes(x);
    x.announce(bytes);
    long heapMax = Math.min(heapLeft(x), x.limits.transientMax() + ARGUMENT_COPIES * bytes);
    this.budget = new JsonBudget(this::charge, heapMax);
  }

  private static long argumentBytes(Execution x) {
    long bytes = 0;
    for (int i = 0; i < x.args.count(); i++) {
      bytes += x.args.length(i);
    }
    return bytes;
  }

  /**
   * The bytes of heap that a command may use in addition to its arguments. With its arguments, a
   * command may use 1.5 times the replicated heap limit for one uploaded command. That comes to
   * three fifths of a node's heap.
   */
  static long heapLeft(Execution x) {
    long uploadMax = x.limits.elementMax();
    return uploadMax == 0 ? Long.MAX_VALUE : Math.max(0, uploadMax * 3 / 2 - argumentBytes(x));
  }

  static void bind(Binder binder, String name, Consumer<JsonCall> command) {
    binder.bind(
        name,
        x -> {
          try {
            JsonCall call = new JsonCall(x);
            command.accept(call);
            call.budget.settle();
          } catch (JsonException failure) {
            if (!failure.reply().isEmpty()) {
              x.result.fail(failure.reply());
            }
          }
        });
  }

  /** Ends a command whose error reply has been written already. */
  private static JsonException replied() {
    return new JsonException("");
  }

  private void charge(long more) {
    if (more > 0 && !x.mayLookAt(more)) {
      throw replied();
    }
    steps += more;
    if (steps >= announced + ANNOUNCED_STEPS) {
      announced = 2 * steps;
      x.announceElements(announced);
    }
  }

  static Slice argument(Execution x, int i) {
    return new Slice(x.args.array(), x.args.offset(i), x.args.offset(i) + x.args.length(i));
  }

  Slice argument(int i) {
    return argument(x, i);
  }

  /** Rejects a command that has more than this number of arguments. */
  void atMost(int arguments) {
    if (x.args.count() > arguments) {
      throw wrongArity();
    }
  }

  /**
   * Handles a command that has more than {@code arguments} arguments: Redis ignores the extra ones,
   * but release 0.5.0 rejects them.
   */
  void usesAtMost(int arguments) {
    if (!repliesAsRedis8) {
      atMost(arguments);
    }
  }

  /** Returns the argument that holds an option's value. */
  Slice optionValue(int i) {
    if (i == x.args.count()) {
      throw wrongArity();
    }
    return argument(i);
  }

  JsonException wrongArity() {
    return new JsonException(CommandErrors.wrongArity(x.spec()));
  }

  /** The path in an argument, or the default if the command has no such argument. */
  JsonPath path(int i) {
    return path(i < x.args.count() ? argument(i) : JsonPath.DEFAULT);
  }

  JsonPath path(Slice text) {
    return repliesAsRedis8
        ? JsonPath.parseLeniently(text, budget)
        : JsonPath.parse(
            text, budget, x.settings().followsRedis8() ? PathRules.REDIS_7 : PathRules.VERSION_8);
  }

  /**
   * Parses an operand lazily, because Redis reads some only when a match needs them. Release 0.5.0
   * reads them immediately.
   */
  <T> Supplier<T> onFirstUse(Supplier<T> operand) {
    List<T> read = new ArrayList<>(1);
    if (!repliesAsRedis8) {
      read.add(operand.get());
    }
    return () -> {
      if (read.isEmpty()) {
        read.add(operand.get());
      }
      return read.getFirst();
    };
  }

  Parsed value(int i) {
    x.spend(x.args.length(i)); // Numbers are the slowest text to parse, at about one step per byte.
    try {
      Parsed value = JsonParser.parse(argument(i), sizeMax(), x.seed, budget);
      x.work().add(x.args.length(i), 0);
      return value;
    } catch (JsonException invalid) {
      if (repliesAsRedis8 && !invalid.reply().isEmpty() && !JsonStrings.isUtf8(argument(i))) {
        throw new JsonException("ERR Couldn't parse as UTF-8 string");
      }
      throw invalid;
    }
  }

  /**
   * Whether a value may be inserted at this nesting depth. Redis skips matches that are too deep.
   */
  boolean mayNest(int depth, Parsed value) {
    return !repliesAsRedis8 || depth + value.depth() <= JsonText.DEPTH_MAX;
  }

  long integer(int i, long otherwise) {
    if (i >= x.args.count()) {
      return otherwise;
    }
    if (!x.parser.integer(i)) {
      throw replied();
    }
    return x.parser.number;
  }

  /**
   * The maximum document size. It is the size that RESTORE accepts, so that every backup can be
   * loaded again.
   */
  int sizeMax() {
    return x.limits.unpackedMax();
  }

  /** The entry of the document that an argument names, or {@code ABSENT}. */
  long entry(int key) {
    long entry = x.use(key);
    if (entry != ABSENT && x.keyspace.type(entry) != ValueType.JSON) {
      throw new JsonException(WRONG_TYPE);
    }
    return entry;
  }

  JsonDocument open(long entry) {
    return JsonDocument.open(x.keyspace, entry, budget, x.seed);
  }

  /** The root of the document that an argument names; null if there is none. */
  @Nullable JsonNode root(int key) {
    long entry = entry(key);
    return entry == ABSENT ? null : open(entry).root();
  }

  static JsonException noKey() {
    return new JsonException("ERR could not perform this operation on a key that doesn't exist");
  }

  /**
   * The error for a missing path. {@code otherwise} is appended to the message, as in " or not an
   * array".
   */
  static JsonException noPath(JsonPath path, String otherwise) {
    return new JsonException("ERR Path '" + path + "' does not exist" + otherwise);
  }

  /** Returns the first match of a legacy path, and fails if there is none. */
  static JsonNode first(JsonPath path, JsonNode root) {
    JsonNode match = path.first(root);
    if (match == null) {
      throw noPath(path, "");
    }
    return match;
  }

  static JsonException wrongKind(String expected, JsonNode found) {
    return new JsonException(
        "WRONGTYPE wrong type of path value - expected "
            + expected
            + " but found "
            + found.kind().word());
  }

  /**
   * Opens the document of the key in argument 0, passes its root to {@code command}, which edits it
   * and writes the reply, and then stores the edits.
   */
  void edit(Consumer<JsonNode> command) {
    long entry = entry(0);
    if (entry == ABSENT) {
      throw noKey();
    }
    JsonDocument document = open(entry);
    command.accept(document.root());
    boolean changed = document.applyEdits(sizeMax());
    if (changed) {
      requireRoom(0);
      commit(0, entry, document);
    }
  }

  /**
   * Edits each match of the path for which {@code suits} holds. For a JSONPath, the reply is an
   * array with one item for each match, and nil for a match that was not edited. For a legacy path,
   * only the last edit's reply is sent. If a legacy path edits nothing, the reply is an error whose
   * text ends with {@code otherwise}.
   */
  void editEach(
      JsonPath path, Predicate<JsonNode> suits, String otherwise, Consumer<JsonNode> each) {
    edit(root -> {
      if (!path.isLegacy()) {
        replyForEach(path, root, suits, each);
        return;
      }
      int start = reply.length();
      path.forEach(
          root,
          match -> {
            if (suits.test(match)) {
              reply.truncate(start);
              each.accept(match);
            }
          });
      if (reply.length() == start) {
        throw noPath(path, otherwise);
      }
    });
  }

  /**
   * Replies with an array that has one item for each match of the path: what {@code each} writes if
   * {@code suits} holds, and otherwise nil.
   */
  void replyForEach(
      JsonPath path, JsonNode root, Predicate<JsonNode> suits, Consumer<JsonNode> each) {
    int start = reply.length();
    int count =
        path.forEach(
            root,
            match -> {
              requireRoom(0);
              if (suits.test(match)) {
                each.accept(match);
              } else {
                reply.nil();
              }
            });
    int header = reply.length();
    reply.array(count);
    reply.bringForward(header, start);
  }

  /** Stores the document. The command must not fail after this call. */
  void commit(int key, long entry, JsonDocument document) {
    budget.settle();
    document.commit(x.keyspace, argument(key), entry);
    x.changes.changed(key);
  }

  /** Removes the key in argument 0. The command must not fail after this call. */
  void remove(long entry) {
    budget.settle();
    x.changes.remove(0, entry);
  }

  void requireRoom(int bytes) {
    if (!x.result.fits(bytes)) {
      throw replied();
    }
  }

  void bulk(Slice content) {
    requireRoom(content.length());
    reply.bulk(content.bytes(), content.from(), content.length());
  }

  /** Writes a string whose length is not known in advance. */
  void bulk(Consumer<TextSink> content) {
    int start = reply.length();
    content.accept((bytes, from, to) -> {
      requireRoom(to - from);
      reply.raw(bytes, from, to - from);
    });
    reply.endBulk(start);
  }
}
