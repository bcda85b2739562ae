package io.pontoon.node.command.json;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.text.BsonDecoder;
import io.pontoon.node.store.json.text.FloatType;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.Slice;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses the options of JSON.SET and JSON.MERGE, and the value in the format that they select. */
@NullMarked
final class SetOptions {
  private static final int VALUE = 2;

  /**
   * The cost of rounding a value's numbers, in steps per byte. Rounding takes several times as long
   * as parsing.
   */
  private static final int ROUNDING_STEPS_OF_BYTE = 4;

  enum Condition {
    NONE,
    IF_ABSENT,
    IF_PRESENT
  }

  private final JsonCall call;
  private final Args args;
  private Condition condition = Condition.NONE;
  private boolean isBson;
  private @Nullable FloatType floatType;

  private SetOptions(JsonCall call) {
    this.call = call;
    this.args = call.x.args;
  }

  static SetOptions ofSet(JsonCall call) {
    SetOptions options = new SetOptions(call);
    if (!call.hasFormats) {
      options.refuseFormats();
    }
    options.read(true);
    return options;
  }

  static SetOptions ofMerge(JsonCall call) {
    SetOptions options = new SetOptions(call);
    options.read(false);
    return options;
  }

  private void refuseFormats() {
    for (int i = VALUE + 1; i < args.count(); i++) {
      if (args.is(i, "FORMAT") || args.is(i, "FPHA")) {
        throw new JsonException(
            "ERR " + args.text(i) + " is not supported; send JSON text without it");
      }
    }
  }

  private void read(boolean isSet) {
    for (int i = VALUE + 1; i < args.count(); i++) {
      if (isSet && condition == Condition.NONE && (args.is(i, "NX") || args.is(i, "XX"))) {
        condition = args.is(i, "NX") ? Condition.IF_ABSENT : Condition.IF_PRESENT;
      } else if (isSet && args.is(i, "FPHA")) {
        floatType = floatType(++i);
      } else if (call.hasFormats && args.is(i, "FORMAT")) {
        isBson =
            switch (call.optionValue(++i).toString()) {
              case "BSON" -> true;
              case "JSON", "STRING" -> false;
              default -> throw new JsonException("ERR wrong format");
            };
      } else {
        throw new JsonException(Errors.SYNTAX);
      }
    }
  }

  private FloatType floatType(int i) {
    if (i == args.count()) {
      throw call.wrongArity();
    }
    for (FloatType type : FloatType.values()) {
      if (args.is(i, type.name())) {
        return type;
      }
    }
    throw new JsonException("ERR invalid FPHA type");
  }

  Condition condition() {
    return condition;
  }

  Parsed value() {
    Parsed value = isBson ? firstOfBson() : call.value(VALUE);
    if (floatType == null) {
      return value;
    }
    call.x.spend((long) ROUNDING_STEPS_OF_BYTE * value.text().length());
    return new Parsed(
        floatType.roundArrays(value.text(), call.sizeMax(), call.budget), value.depth());
  }

  /**
   * Decodes BSON as Redis does: it stores only the document's first member, or null if there is
   * none.
   */
  private Parsed firstOfBson() {
    call.x.spend(args.length(VALUE));
    Parsed document = parse(BsonDecoder.toText(call.argument(VALUE), call.budget));
    Slice[] first = {Slice.of("null")};
    JsonNode.of(document.text(), call.budget)
        .forEachChild(member -> {
          first[0] = member.text();
          return false;
        });
    return parse(first[0]);
  }

  private Parsed parse(Slice text) {
    return JsonParser.parse(text, call.sizeMax(), call.x.seed, call.budget);
  }
}
