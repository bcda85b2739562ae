package io.pontoon.node.command.json;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.store.json.JsonKind;
import io.pontoon.node.store.json.JsonNode;
import io.pontoon.node.store.json.path.JsonPath;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.JsonParser.Parsed;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.json.text.TextSink;
import java.math.BigInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The commands that change numbers, booleans and strings. */
@NullMarked
final class ScalarCommands {
  private static final Parsed TRUE = new Parsed(Slice.of("true"), 0);
  private static final Parsed FALSE = new Parsed(Slice.of("false"), 0);
  private static final Slice NULL = Slice.of("null");
  private static final String NO_NUMBER =
      " or does not contains a number"; // Redis's text, including its typo

  private ScalarCommands() {}

  static void bind(Binder binder) {
    JsonCall.bind(binder, "json.numincrby", call -> calculate(call, Arithmetic.ADD));
    JsonCall.bind(binder, "json.nummultby", call -> calculate(call, Arithmetic.MULTIPLY));
    JsonCall.bind(binder, "json.numpowby", call -> calculate(call, Arithmetic.POWER));
    JsonCall.bind(binder, "json.toggle", ScalarCommands::toggle);
    JsonCall.bind(binder, "json.strappend", ScalarCommands::append);
  }

  /**
   * Applies an arithmetic operation. RESP3 gets an array of numbers for either kind of path, and
   * RESP2 gets JSON text.
   */
  private static void calculate(JsonCall call, Arithmetic operation) {
    JsonPath path = call.path(1);
    Supplier<Slice> operand = call.onFirstUse(() -> operand(call));
    Function<JsonNode, Slice> calculation =
        number -> operation.apply(number.text(), operand.get(), range(call, number));
    if (call.reply.resp3()) {
      call.edit(root -> {
        call.replyForEach(
            path,
            root,
            ScalarCommands::isNumeric,
            match -> writeNumber(call, update(match, calculation)));
        if (!call.repliesAsRedis8 && path.isLegacy() && root.countOverwritten() == 0) {
          throw JsonCall.noPath(path, NO_NUMBER);
        }
      });
    } else if (path.isLegacy()) {
      call.editEach(
          path,
          ScalarCommands::isNumeric,
          NO_NUMBER,
          match -> call.bulk(update(match, calculation)));
    } else {
      call.edit(root -> call.bulk(out -> writeResults(path, root, calculation, out)));
    }
  }

  private static Slice operand(JsonCall call) {
    Slice operand = call.value(2).text();
    if (!JsonNode.of(operand, call.budget).kind().isNumeric()) {
      throw new JsonException("ERR bad input number");
    }
    return operand;
  }

  private static Arithmetic.Range range(JsonCall call, JsonNode number) {
    if (!call.repliesAsRedis8) {
      return Arithmetic.Range.AS_OPERANDS;
    }
    return number.isElement() ? Arithmetic.Range.UNSIGNED : Arithmetic.Range.SIGNED;
  }

  private static void writeResults(
      JsonPath path, JsonNode root, Function<JsonNode, Slice> calculation, TextSink out) {
    JsonGet.writeArray(
        path, root, out, match -> out.write(isNumeric(match) ? update(match, calculation) : NULL));
  }

  private static boolean isNumeric(JsonNode value) {
    return value.kind().isNumeric();
  }

  private static Slice update(JsonNode number, Function<JsonNode, Slice> calculation) {
    Slice result = calculation.apply(number);
    number.edit().replace(new Parsed(result, 0));
    return result;
  }

  /**
   * Writes a number. RESP integers are signed 64-bit values, so a larger integer is sent as a
   * double.
   */
  static void writeNumber(JsonCall call, Slice number) {
    String text = number.toString();
    if (JsonNumbers.isInteger(number) && new BigInteger(text).bitLength() < Long.SIZE) {
      call.reply.integer(Long.parseLong(text));
    } else if (call.repliesAsRedis8) {
      call.reply.number(Doubles.text(JsonNumbers.toDouble(number)));
    } else {
      call.reply.number(text.endsWith(".0") ? text.substring(0, text.length() - 2) : text);
    }
  }

  private static void toggle(JsonCall call) {
    call.atMost(2);
    JsonPath path = call.path(1);
    call.editEach(
        path,
        match -> match.kind() == JsonKind.BOOLEAN,
        " or not a bool",
        match -> {
          boolean wasTrue = match.text().isSameAs(TRUE.text());
          Parsed toggled = wasTrue ? FALSE : TRUE;
          match.edit().replace(toggled);
          if (path.isLegacy()) {
            call.bulk(toggled.text());
          } else {
            call.reply.integer(wasTrue ? 0 : 1);
          }
        });
  }

  /** JSON.STRAPPEND key [path] value. */
  private static void append(JsonCall call) {
    call.usesAtMost(3);
    int last = Math.min(2, call.x.args.count() - 1);
    JsonPath path = last == 2 ? call.path(1) : call.path(JsonPath.DEFAULT);
    Supplier<Suffix> suffix = call.onFirstUse(() -> suffix(call, last));
    call.editEach(
        path,
        match -> match.kind() == JsonKind.STRING,
        " or not a string",
        match -> {
          match.edit().append(suffix.get().text());
          call.reply.integer((long) match.size() + suffix.get().size());
        });
  }

  private record Suffix(Slice text, int size) {}

  private static Suffix suffix(JsonCall call, int i) {
    JsonNode suffix = JsonNode.of(call.value(i).text(), call.budget);
    if (suffix.kind() != JsonKind.STRING) {
      throw JsonCall.wrongKind("string", suffix);
    }
    return new Suffix(suffix.text(), suffix.size());
  }
}
