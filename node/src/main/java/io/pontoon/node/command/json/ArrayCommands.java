package io.pontoon.node.command.json;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.store.encoding.Numbers;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;

/** The commands for arrays. A negative index counts from the end. */
@NullMarked
final class ArrayCommands {
  private static final int VALUE_HEAP_BYTES = 64;

  private ArrayCommands() {}

  static void bind(Binder binder) {
    JsonCall.bind(binder, "json.arrappend", call -> insert(call, 2, size -> size));
    JsonCall.bind(binder, "json.arrinsert", ArrayCommands::insert);
    JsonCall.bind(binder, "json.arrpop", ArrayCommands::pop);
    JsonCall.bind(binder, "json.arrtrim", ArrayCommands::trim);
    JsonCall.bind(binder, "json.arrindex", ArrayCommands::index);
  }

  private static void editEach(JsonCall call, Consumer<JsonNode> each) {
    editEach(call, call.path(1), each);
  }

  private static void editEach(JsonCall call, JsonPath path, Consumer<JsonNode> each) {
    call.editEach(path, match -> match.kind() == JsonKind.ARRAY, " or not an array", each);
  }

  private static long fromStart(long index, int size) {
    return index < 0 ? size + index : index;
  }

  private static void insert(JsonCall call) {
    long index = call.integer(2, 0);
    insert(call, 3, size -> fromStart(index, size));
  }

  private static void insert(JsonCall call, int firstValue, IntToLongFunction position) {
    List<Parsed> values = new ArrayList<>();
    for (int i = firstValue; i < call.x.args.count(); i++) {
      call.budget.hold(VALUE_HEAP_BYTES);
      values.add(call.value(i));
    }
    editEach(
        call,
        array -> {
          int size = array.size();
          long index = position.applyAsLong(size);
          if (index < 0 || index > size) {
            throw new JsonException("ERR index out of bounds");
          }
          array.edit().insert((int) index, values);
          call.reply.integer((long) size + values.size());
        });
  }

  /** JSON.ARRPOP key [FORMAT format] [path [index]]. */
  private static void pop(JsonCall call) {
    Args args = call.x.args;
    // In release 0.5.0, "FORMAT" followed by a number is not the option. It is read as a legacy
    // path and an array index.
    boolean namesFormat =
        call.hasFormats
            && args.count() > 2
            && args.is(1, "FORMAT")
            && (call.repliesAsRedis8 || !isNumber(args, 2));
    if (!call.repliesAsRedis8 && !namesFormat) {
      call.atMost(3);
      long index = call.integer(2, -1);
      pop(call, call.path(1), index, ReplyFormat.STRINGS);
      return;
    }
    ReplyFormat format = ReplyFormat.STRINGS;
    int at = 1;
    if (namesFormat) {
      format = ReplyFormat.read(call, 2, ReplyFormat.STRINGS);
      ReplyFormat.requireResp3(call);
      at = 3;
    }
    JsonPath path = call.path(at);
    if (path.isLegacy() && format.expands()) {
      throw new JsonException("ERR Legacy paths are supported only with FORMAT STRINGS");
    }
    // Redis uses the default for an index that is not an integer.
    boolean hasIndex = at + 1 < args.count() && isNumber(args, at + 1);
    pop(call, path, hasIndex ? call.integer(at + 1, -1) : -1, format);
  }

  private static boolean isNumber(Args args, int i) {
    return Numbers.isNumber(args.array(), args.offset(i), args.length(i));
  }

  private static void pop(JsonCall call, JsonPath path, long given, ReplyFormat format) {
    editEach(
        call,
        path,
        array -> {
          int size = array.size();
          if (size == 0) {
            call.reply.nil();
            return;
          }
          int index = Math.clamp(fromStart(given, size), 0, size - 1);
          array.forEachElement(
              index,
              index + 1,
              element -> {
                format.write(call, element, out -> out);
                element.edit().remove();
                return true;
              });
        });
  }

  private static void trim(JsonCall call) {
    long start = call.integer(2, 0);
    long stop = call.integer(3, 0);
    editEach(
        call,
        array -> {
          int size = array.size();
          int first = Math.clamp(fromStart(start, size), 0, size);
          int end = size == 0 ? 0 : 1 + Math.clamp(fromStart(stop, size), 0, size - 1);
          array.edit().trim(first < end ? first : 0, first < end ? end : 0, size);
          call.reply.integer(Math.max(0, end - first));
        });
  }

  /** JSON.ARRINDEX key path value [start [stop]]. The stop is excluded, and 0 means the end. */
  private static void index(JsonCall call) {
    call.atMost(5);
    JsonPath path = call.path(1);
    JsonNode wanted = JsonNode.of(call.value(2).text(), call.budget);
    long start = call.integer(3, 0);
    long stop = call.integer(4, 0);
    JsonNode root = call.root(0);
    if (root == null) {
      throw call.repliesAsRedis8 ? JsonCall.noPath(path, "") : JsonCall.noKey();
    }
    JsonReads.replyFor(
        call,
        path,
        root,
        match -> {
          if (match.kind() == JsonKind.ARRAY) {
            call.reply.integer(indexOf(match, wanted, start, stop));
          } else if (path.isLegacy()) {
            throw JsonCall.wrongKind("array", match);
          } else {
            call.reply.nil();
          }
        });
  }

  private static int indexOf(JsonNode array, JsonNode wanted, long start, long stop) {
    int size = array.size();
    int[] found = {-1};
    array.forEachElement(
        Math.clamp(fromStart(start, size), 0, Math.max(0, size - 1)),
        stop == 0 ? size : Math.clamp(fromStart(stop, size), 0, size),
        element -> {
          found[0] = element.isEqualTo(wanted) ? element.index() : -1;
          return found[0] < 0;
        });
    return found[0];
  }
}
