package io.pontoon.router.transaction.plan;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The short strings and hash fields that one loop's plans have last read or written. A value that
 * nobody else has changed lately gives a guess for a call's reply, which the prepare validates as
 * it does the reply of a trial. A wrong guess therefore only costs time.
 */
@NullMarked
final class RecentValues {
  private static final int VALUES_MAX = 1024;

  /** The longest key, field and value that is remembered. */
  static final int BYTES_MAX = 256;

  /** A value is trusted once so many plans in a row have found it unchanged. */
  private static final int TRUSTED = 2;

  /** A wrong guess costs four times what a right one saves, so trust then takes longer. */
  private static final int AFTER_WRONG_GUESS = -16;

  private enum Effect {
    READ,
    ASSIGN,
    ADD,
    SUBTRACT
  }

  /** A command on one value, with so many arguments. An increment without an operand is 1. */
  private record Form(Effect effect, boolean hasField, int arguments) {}

  /** A string's key as it is stored, or a hash's key and field. */
  private record Name(String key, @Nullable String field) {}

  private record Known(String value, int confirmations) {}

  private final Map<Integer, Form> forms;
  private final LinkedHashMap<Name, Known> values = new LinkedHashMap<>(16, 0.75f, true);

  RecentValues(CommandTable table) {
    forms =
        Map.of(
            table.find("get").id(), new Form(Effect.READ, false, 1),
            table.find("set").id(), new Form(Effect.ASSIGN, false, 2),
            table.find("incr").id(), new Form(Effect.ADD, false, 1),
            table.find("incrby").id(), new Form(Effect.ADD, false, 2),
            table.find("decr").id(), new Form(Effect.SUBTRACT, false, 1),
            table.find("decrby").id(), new Form(Effect.SUBTRACT, false, 2),
            table.find("hget").id(), new Form(Effect.READ, true, 2),
            table.find("hset").id(), new Form(Effect.ASSIGN, true, 3),
            table.find("hincrby").id(), new Form(Effect.ADD, true, 3));
  }

  /** Whether the call's effect is known here. No such call depends on the time. */
  boolean knows(Call call) {
    return formOf(call) != null;
  }

  /** Whether the call replaces its key, whatever that holds. */
  boolean replacesKey(Call call) {
    Form form = formOf(call);
    return form != null && form.effect == Effect.ASSIGN && !form.hasField;
  }

  private @Nullable Form formOf(Call call) {
    Form form = forms.get(call.spec.id());
    boolean fits = form != null && call.args.count() == form.arguments;
    for (int i = 0; fits && i < call.args.count(); i++) {
      fits = call.args.length(i) <= BYTES_MAX;
    }
    return fits ? form : null;
  }

  /** Takes the calls of a committed plan, those of each key in their order. */
  void learn(List<Call> calls) {
    Replay replay = new Replay();
    calls.forEach(replay::observe);
    replay.changed.forEach((name, known) -> {
      if (known == null) {
        values.remove(name);
      } else {
        values.put(name, known);
      }
    });
    while (values.size() > VALUES_MAX) {
      values.pollFirstEntry();
    }
  }

  /** The values as the calls of one plan leave them, one call after the other. */
  final class Replay {
    /** Null stands for a value that is missing or unknown. */
    private final Map<Name, @Nullable Known> changed = new HashMap<>();

    private boolean isTrusted = true;

    /** Applies the call, and returns its probable reply; null if there is no guess. */
    byte @Nullable [] apply(Call call) {
      Form form = formOf(call);
      if (form == null) {
        return null;
      }
      Name name = nameOf(call, form);
      Known before = current(name);
      int confirmations = before == null ? 0 : before.confirmations;
      String value = valueAfter(call, form, before);
      changed.put(name, value == null ? null : new Known(value, confirmations));
      if (value == null || form.effect == Effect.ASSIGN) {
        return null;
      }
      // An increment of 0 replies as that of a missing key does, so it does not prove the value.
      isTrusted &=
          before != null
              && confirmations >= TRUSTED
              && (form.effect == Effect.READ || !before.value.equals("0"));
      String head = form.effect == Effect.READ ? "$" + value.length() + "\r\n" : ":";
      return (head + value + "\r\n").getBytes(ISO_8859_1);
    }

    /** Whether all guesses so far come from values that nobody else has changed lately. */
    boolean isTrusted() {
      return isTrusted;
    }

    /** The plan that has relied on these guesses has met a conflict. */
    void distrust() {
      for (Name name : changed.keySet()) {
        values.computeIfPresent(name, (_, known) -> new Known(known.value, AFTER_WRONG_GUESS));
      }
    }

    /** Applies a call, and corrects the value by the call's real reply if that is known. */
    private void observe(Call call) {
      Form form = formOf(call);
      byte[] reply = call.reply;
      if (form == null || form.effect == Effect.ASSIGN || reply == null) {
        byte[] _ = apply(call);
        return;
      }
      Name name = nameOf(call, form);
      Known before = current(name);
      String value = valueIn(reply);
      int confirmations = before == null ? 0 : before.confirmations;
      if (value == null || !value.equals(valueAfter(call, form, before))) {
        confirmations = Math.min(confirmations, 0);
      } else if (!changed.containsKey(name)) {
        confirmations = Math.min(confirmations + 1, TRUSTED);
      }
      changed.put(name, value == null ? null : new Known(value, confirmations));
    }

    private @Nullable Known current(Name name) {
      return changed.containsKey(name) ? changed.get(name) : values.get(name);
    }
  }

  private static Name nameOf(Call call, Form form) {
    return new Name(word(call, 0), form.hasField ? word(call, 1) : null);
  }

  private static String word(Call call, int index) {
    return new String(call.args.bytes(index), ISO_8859_1);
  }

  private static @Nullable String valueIn(byte[] reply) {
    if (reply[0] == ':') {
      return Long.toString(ReplyScan.number(reply, 0));
    }
    return reply[0] == '$' && !ReplyScan.isNil(reply, 0)
        ? new String(ReplyScan.content(reply, 0), ISO_8859_1)
        : null;
  }

  private static @Nullable String valueAfter(Call call, Form form, @Nullable Known before) {
    if (form.effect == Effect.ASSIGN) {
      return word(call, form.arguments - 1);
    } else if (before == null) {
      return null;
    } else if (form.effect == Effect.READ) {
      return before.value;
    }
    try {
      long operand = form.arguments == 1 ? 1 : Long.parseLong(word(call, form.arguments - 1));
      long old = Long.parseLong(before.value);
      return Long.toString(
          form.effect == Effect.ADD
              ? Math.addExact(old, operand)
              : Math.subtractExact(old, operand));
    } catch (NumberFormatException | ArithmeticException noInteger) {
      return null;
    }
  }
}
