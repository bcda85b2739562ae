package io.pontoon.common.lua.library;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.LuaError;
import io.pontoon.common.lua.vm.LuaFunction;
import io.pontoon.common.lua.vm.LuaTable;
import io.pontoon.common.lua.vm.Metamethods;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;

/** {@code string.gsub}. */
final class Substitution extends Task {
  private static final int SEARCHING = -1;

  private final TextBuffer out = new TextBuffer(meter);
  private final PatternMatcher matcher;

  /** A template, a table or a function. */
  private final Object replacement;

  private final int limit;
  private int count;

  /** How much of the subject was copied or replaced. */
  private int done;

  /** How far the template has been written for the current match. */
  private int inTemplate = SEARCHING;

  Substitution(Arguments args) {
    super(args.machine());
    matcher =
        new PatternMatcher(meter, args.string(1), args.string(2), PatternMatcher.Syntax.PATTERN);
    matcher.reset(0);
    int asked = args.integer(4, Integer.MAX_VALUE);
    limit = matcher.isAnchored() ? Math.min(asked, 1) : asked;
    replacement = Values.isText(args.get(3)) ? args.string(3) : args.get(3);
    args.check(
        replacement instanceof String
            || replacement instanceof LuaTable
            || replacement instanceof LuaFunction,
        3,
        "string/function/table expected");
  }

  @Override
  protected Object resume() {
    if (inTemplate != SEARCHING) {
      return expand((String) replacement);
    }
    return switch (count < limit ? matcher.advance() : PatternMatcher.Progress.NOT_FOUND) {
      case SEARCHING -> PENDING;
      case FOUND -> replace();
      case NOT_FOUND ->
          Values.of(
              out.add(matcher.subject, done, matcher.subject.length()).toString(), (double) count);
    };
  }

  private Object replace() {
    out.add(matcher.subject, done, matcher.start());
    if (replacement instanceof LuaFunction) {
      return call(replacement, matcher.captures());
    }
    if (replacement instanceof LuaTable) {
      Metamethods.index(machine, replacement, matcher.capture(0), null);
    } else {
      inTemplate = 0;
    }
    return PENDING;
  }

  /** Writes the template up to and with its next escape. */
  private Object expand(String template) {
    int percent = template.indexOf('%', inTemplate);
    out.add(template, inTemplate, percent < 0 ? template.length() : percent);
    if (percent < 0) {
      return searchOn();
    }
    char escaped = Ascii.at(template, percent + 1);
    if (escaped == '0') {
      keepMatch();
    } else if (Ascii.isDigit(escaped)) {
      out.add(Values.toText(meter, matcher.capture(escaped - '1')));
    } else {
      out.add(escaped);
    }
    inTemplate = Math.min(percent + 2, template.length());
    return PENDING;
  }

  @Override
  protected Object returned(Object results) {
    Object value = Values.first(results);
    if (Values.isText(value)) {
      out.add(Values.toText(meter, value));
    } else if (Values.isTrue(value)) {
      throw LuaError.ofLibrary("invalid replacement value (a " + Values.type(value) + ")");
    } else {
      keepMatch();
    }
    return searchOn();
  }

  private void keepMatch() {
    out.add(matcher.subject, matcher.start(), matcher.end());
  }

  private Object searchOn() {
    count++;
    done = matcher.end();
    inTemplate = SEARCHING;
    matcher.reset(matcher.nextStart());
    return PENDING;
  }

  @Override
  protected void traceState(Census census) {
    census.add(Values.of(out, matcher, replacement));
  }
}
