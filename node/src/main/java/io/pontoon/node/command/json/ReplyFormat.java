package io.pontoon.node.command.json;

import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.TextSink;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** The option FORMAT of JSON.GET and JSON.ARRPOP, with which RESP3 clients get typed values. */
@NullMarked
enum ReplyFormat {
  /** One JSON text that holds all values; only for JSON.GET. */
  STRING,
  /** A separate JSON text for each value; only for JSON.ARRPOP. */
  STRINGS,
  /** Numbers, booleans and null as RESP3 values, and JSON text for all other values. */
  EXPAND1,
  /** Like {@link #EXPAND1}, but arrays, maps and strings are RESP3 values too. */
  EXPAND;

  /** Parses the format name in argument {@code i}, which is case-sensitive as in Redis. */
  static ReplyFormat read(JsonCall call, int i, ReplyFormat textFormat) {
    String word = call.optionValue(i).toString();
    for (ReplyFormat format : values()) {
      if (format.name().equals(word) && (format.expands() || format == textFormat)) {
        return format;
      }
    }
    throw new JsonException("ERR wrong reply format");
  }

  static void requireResp3(JsonCall call) {
    if (!call.reply.resp3()) {
      throw new JsonException("ERR FORMAT argument is not supported on RESP2");
    }
  }

  boolean expands() {
    return this == EXPAND1 || this == EXPAND;
  }

  /** Replies with one value. {@code layout} adds white space to text. */
  void write(JsonCall call, JsonNode value, UnaryOperator<TextSink> layout) {
    JsonKind kind = value.kind();
    if (!expands() || (this == EXPAND1 && (kind == JsonKind.STRING || kind.isContainer()))) {
      call.bulk(out -> value.write(layout.apply(out)));
    } else {
      expand(call, value);
    }
  }

  private static void expand(JsonCall call, JsonNode value) {
    call.requireRoom(0);
    int size = value.kind().isContainer() ? value.size() : 0;
    switch (value.kind()) {
      case NULL -> call.reply.nil();
      case BOOLEAN -> call.reply.bool(value.text().first() == 't');
      case INTEGER, NUMBER -> ScalarCommands.writeNumber(call, value.text());
      case STRING -> call.bulk(value.string());
      case ARRAY -> call.reply.array(size);
      case OBJECT -> call.reply.map(size);
    }
    value.forEachChild(
        size,
        child -> {
          if (!child.isElement()) {
            call.bulk(JsonStrings.unquote(child.name()));
          }
          expand(call, child);
        });
  }
}
