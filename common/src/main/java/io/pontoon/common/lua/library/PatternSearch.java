package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Builtin;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.Meter;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;
import java.util.function.Supplier;

/** One search of {@code string.find}, {@code match} or {@code gmatch}. */
final class PatternSearch extends Task {
  private static final String SPECIAL = "^$*+?.([%-";

  private final PatternMatcher matcher;
  private final Supplier<Object> ifFound;
  private final Object ifNotFound;

  private PatternSearch(
      Machine machine, PatternMatcher matcher, Supplier<Object> ifFound, Object ifNotFound) {
    super(machine);
    this.matcher = matcher;
    this.ifFound = ifFound;
    this.ifNotFound = ifNotFound;
  }

  static Task find(Arguments args) {
    Meter meter = args.meter();
    String subject = args.string(1);
    boolean literal = Values.isTrue(args.get(4)) || !hasSpecial(args.cString(2));
    PatternMatcher matcher =
        matcher(
            args, subject, literal ? PatternMatcher.Syntax.LITERAL : PatternMatcher.Syntax.PATTERN);
    return new PatternSearch(
        args.machine(), matcher, () -> boundsAndCaptures(meter, matcher), null);
  }

  private static boolean hasSpecial(String pattern) {
    for (int i = 0; i < SPECIAL.length(); i++) {
      if (pattern.indexOf(SPECIAL.charAt(i)) >= 0) {
        return true;
      }
    }
    return false;
  }

  private static Object boundsAndCaptures(Meter meter, PatternMatcher matcher) {
    Object[] captures = matcher.hasCaptures() ? matcher.captures() : Values.NONE;
    return Values.prepend(
        meter, matcher.start() + 1.0, Values.prepend(meter, (double) matcher.end(), captures));
  }

  static Task match(Arguments args) {
    PatternMatcher matcher = matcher(args, args.string(1), PatternMatcher.Syntax.PATTERN);
    return new PatternSearch(args.machine(), matcher, matcher::captures, null);
  }

  private static PatternMatcher matcher(
      Arguments args, String subject, PatternMatcher.Syntax syntax) {
    PatternMatcher matcher = new PatternMatcher(args.meter(), subject, args.string(2), syntax);
    matcher.reset(
        Math.clamp(StringLibrary.absolute(args.whole(3, 1), subject) - 1, 0, subject.length()));
    return matcher;
  }

  static Builtin iterator(Arguments args) {
    Matches matches = new Matches(args.string(1), args.string(2));
    return new Builtin(args.meter(), Values.of(matches.subject, matches.pattern), matches);
  }

  @Override
  protected Object resume() {
    return switch (matcher.advance()) {
      case SEARCHING -> PENDING;
      case FOUND -> ifFound.get();
      case NOT_FOUND -> ifNotFound;
    };
  }

  @Override
  protected void traceState(Census census) {
    census.add(matcher);
  }

  /** The iterator of {@code gmatch}. */
  private static final class Matches implements Builtin.Body {
    private final String subject;
    private final String pattern;
    private int from;

    Matches(String subject, String pattern) {
      this.subject = subject;
      this.pattern = pattern;
    }

    @Override
    public Object call(Arguments args) {
      PatternMatcher matcher =
          new PatternMatcher(args.meter(), subject, pattern, PatternMatcher.Syntax.UNANCHORED);
      matcher.reset(from);
      return new PatternSearch(args.machine(), matcher, () -> found(matcher), Values.NONE);
    }

    private Object found(PatternMatcher matcher) {
      from = matcher.nextStart();
      return matcher.captures();
    }
  }
}
