package io.pontoon.node.command.json;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonFormatter;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.json.text.TextSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** JSON.GET and JSON.MGET, which return values as text. */
@NullMarked
final class JsonGet {
  private static final int PATH_HEAP_BYTES = 128;

  private final JsonCall call;
  private final List<Slice> paths = new ArrayList<>(1);
  private Slice indent = Slice.EMPTY;
  private Slice newline = Slice.EMPTY;
  private Slice space = Slice.EMPTY;
  private ReplyFormat format = ReplyFormat.STRING;

  /** Whether all paths are legacy paths, each of which selects one value. */
  private boolean isLegacy = true;

  private JsonGet(JsonCall call) {
    this.call = call;
  }

  static void get(JsonCall call) {
    JsonGet get = new JsonGet(call);
    get.readArguments();
    get.reply();
  }

  private void readArguments() {
    Args args = call.x.args;
    for (int i = 1; i < args.count(); i++) {
      if (args.is(i, "INDENT")) {
        indent = call.optionValue(++i);
      } else if (args.is(i, "NEWLINE")) {
        newline = call.optionValue(++i);
      } else if (args.is(i, "SPACE")) {
        space = call.optionValue(++i);
      } else if (args.is(i, "FORMAT") && i + 1 < args.count()) {
        readFormat(++i);
      } else if (!args.is(i, "NOESCAPE")) { // old clients send NOESCAPE, which Redis ignores
        call.budget.hold(PATH_HEAP_BYTES);
        paths.add(call.argument(i));
        isLegacy &= JsonPath.isLegacy(paths.getLast());
      }
    }
    if (paths.isEmpty()) {
      paths.add(JsonPath.DEFAULT);
    }
  }

  /**
   * Parses FORMAT. In RESP2, Redis rejects the option before the first path, and ignores it after
   * that.
   */
  private void readFormat(int i) {
    if (!call.hasFormats) {
      throw new JsonException("ERR FORMAT is not supported; values are returned as JSON text");
    } else if (paths.isEmpty()) {
      ReplyFormat.requireResp3(call);
    }
    format = ReplyFormat.read(call, i, ReplyFormat.STRING);
  }

  private boolean isCompact() {
    return indent.length() == 0 && newline.length() == 0 && space.length() == 0;
  }

  private TextSink layOut(TextSink out) {
    return isCompact() ? out : new JsonFormatter(out, indent, newline, space);
  }

  private void reply() {
    long entry = call.entry(0);
    if (entry == ABSENT) {
      call.reply.nil();
    } else if (format.expands() && call.reply.resp3()) {
      replyExpanded(call.open(entry).root());
    } else if (isCompact() && paths.size() == 1 && isWholeCell(entry, paths.getFirst())) {
      replyWithCell(entry);
    } else {
      JsonNode root = call.open(entry).root();
      call.bulk(out -> write(root, layOut(out)));
    }
  }

  /**
   * Writes the reply for FORMAT EXPAND or EXPAND1. The reply has one array of matches for each
   * path, including legacy paths. The array of an invalid path is empty.
   */
  private void replyExpanded(JsonNode root) {
    call.reply.array(paths.size());
    for (Slice text : paths) {
      JsonPath path = call.path(text);
      if (path.isValid()) {
        call.replyForEach(path, root, _ -> true, match -> format.write(call, match, this::layOut));
      } else {
        call.reply.array(0);
      }
    }
  }

  private boolean isWholeCell(long entry, Slice path) {
    return JsonPath.isRoot(path) && !Pages.isPaged(call.x.keyspace, entry);
  }

  /**
   * Replies with a small document. It is stored as its text, so this takes one copy, as for a
   * string.
   */
  private void replyWithCell(long entry) {
    int length = call.x.keyspace.valueLength(entry);
    int bracket = isLegacy ? 0 : 1;
    call.requireRoom(length);
    int at = call.reply.bulkSpace(length + 2 * bracket);
    byte[] out = call.reply.array();
    call.x.keyspace.readValue(entry, 0, out, at + bracket, length);
    if (!isLegacy) {
      out[at] = '[';
      out[at + length + 1] = ']';
    }
  }

  private void write(JsonNode root, TextSink out) {
    if (paths.size() == 1) {
      write(call.path(paths.getFirst()), root, out);
      return;
    }
    Set<ByteBuffer> seen = new TreeSet<>();
    int written = 0;
    for (Slice path : paths) {
      JsonPath parsed = seen.add(path.asKey()) ? call.path(path) : null;
      if (parsed != null && parsed.isValid()) { // Redis leaves out an invalid path.
        out.write(written++ == 0 ? '{' : ',');
        out.write(JsonStrings.quote(path));
        out.write(':');
        write(parsed, root, out);
      }
    }
    if (written == 0) {
      out.write('{');
    }
    out.write('}');
  }

  private void write(JsonPath path, JsonNode root, TextSink out) {
    if (!isLegacy) {
      writeAll(path, root, out);
    } else {
      JsonCall.first(path, root).write(out);
    }
  }

  private static void writeAll(JsonPath path, JsonNode root, TextSink out) {
    writeArray(path, root, out, match -> match.write(out));
  }

  /** Writes a JSON array with an item for each match. */
  static void writeArray(JsonPath path, JsonNode root, TextSink out, Consumer<JsonNode> item) {
    boolean[] isFirst = {true};
    out.write('[');
    path.forEach(
        root,
        match -> {
          if (!isFirst[0]) {
            out.write(',');
          }
          isFirst[0] = false;
          item.accept(match);
        });
    out.write(']');
  }

  /**
   * Executes JSON.MGET. A key of another type counts as missing, and so does every key if the path
   * is invalid.
   */
  static void multiGet(JsonCall call) {
    Execution x = call.x;
    int keys = x.args.count() - 1;
    JsonPath path = call.path(keys);
    call.reply.array(keys);
    for (int key = 0; key < keys; key++) {
      long entry = x.use(key);
      if (entry == ABSENT || x.keyspace.type(entry) != ValueType.JSON || !path.isValid()) {
        call.reply.nil();
        continue;
      }
      JsonNode root = call.open(entry).root();
      JsonNode match = path.isLegacy() ? path.first(root) : null;
      if (!path.isLegacy()) {
        call.bulk(out -> writeAll(path, root, out));
      } else if (match != null) {
        call.bulk(match::write);
      } else {
        call.reply.nil();
      }
    }
  }
}
