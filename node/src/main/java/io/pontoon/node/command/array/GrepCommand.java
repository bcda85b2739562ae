package io.pontoon.node.command.array;

import io.pontoon.common.command.Glob;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import io.pontoon.node.store.json.path.Automaton;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** ARGREP, which finds the elements of a range that match texts, globs or regular expressions. */
@NullMarked
final class GrepCommand {
  private static final int PREDICATES_MAX = 250;
  private static final int REGEX_BYTES_MAX = 2048;
  private static final List<String> KINDS = List.of("EXACT", "MATCH", "GLOB", "RE");

  private interface ValueTest {
    boolean matches(byte[] value, int length);
  }

  private final Execution x;
  private final StepBudget budget;

  /**
   * For each predicate, the index of the argument that names its kind of match. The predicate's
   * pattern is in the following argument.
   */
  private final List<Integer> predicates = new ArrayList<>();

  private long limit = Long.MAX_VALUE;
  private boolean needsAll;
  private boolean withValues;
  private boolean ignoresCase;

  GrepCommand(Execution x) {
    this.x = x;
    budget = new StepBudget(x);
  }

  void run() {
    long from = bound(1);
    long to = bound(2);
    readOptions();
    ByteRegexes regexes = new ByteRegexes(predicates.size(), budget);
    List<ValueTest> tests = predicates.stream().map(kind -> compile(kind, regexes)).toList();
    SparseArray array = SparseArray.open(x);
    long last = array.length() - 1;
    ArrayReads.replyMatches(
        x,
        array,
        from == SparseArray.END ? last : from,
        to == SparseArray.END ? last : to,
        limit,
        withValues,
        () -> matches(tests, array.value(x), array.valueLength()));
  }

  private long bound(int i) {
    if (x.args.length(i) == 1 && "-+".contains(x.args.text(i))) {
      return x.args.text(i).equals("-") ? 0 : SparseArray.END;
    }
    return Indexes.parse(x.args, i);
  }

  private void readOptions() {
    Args args = x.args;
    for (int i = 3; i < args.count(); i++) {
      boolean hasValue = i + 1 < args.count();
      if (hasValue && isKind(i)) {
        Rejection.unless(
            predicates.size() < PREDICATES_MAX,
            "ERR too many predicates, maximum is " + PREDICATES_MAX);
        Rejection.unless(
            !args.is(i, "RE") || args.length(i + 1) <= REGEX_BYTES_MAX,
            "ERR regular expression is too long, maximum is " + REGEX_BYTES_MAX + " bytes");
        predicates.add(i++);
      } else if (hasValue && args.is(i, "LIMIT")) {
        limit = ArrayReads.limit(x, ++i);
      } else if (args.is(i, "WITHVALUES")) {
        withValues = true;
      } else if (args.is(i, "NOCASE")) {
        ignoresCase = true;
      } else {
        needsAll = args.is(i, "AND");
        Rejection.unless(needsAll || args.is(i, "OR"), Errors.SYNTAX);
      }
    }
    Rejection.unless(!predicates.isEmpty(), Errors.SYNTAX);
  }

  private boolean isKind(int i) {
    return KINDS.stream().anyMatch(kind -> x.args.is(i, kind));
  }

  private ValueTest compile(int kind, ByteRegexes regexes) {
    if (x.args.is(kind, "RE")) {
      Automaton regex = regexes.compile(x.args.text(kind + 1), ignoresCase);
      return (value, length) -> regexes.finds(regex, value, length);
    }
    byte[] pattern = x.args.bytes(kind + 1);
    if (x.args.is(kind, "EXACT")) {
      return (value, length) -> length == pattern.length && contains(value, length, pattern);
    } else if (x.args.is(kind, "MATCH")) {
      return (value, length) -> contains(value, length, pattern);
    }
    return (value, length) ->
        Glob.matches(pattern, 0, pattern.length, value, 0, length, ignoresCase, budget);
  }

  private boolean matches(List<ValueTest> tests, byte[] value, int length) {
    for (ValueTest test : tests) {
      budget.accept(Work.STEPS_OF_VISIT + length / 4L);
      if (test.matches(value, length) != needsAll) {
        return !needsAll;
      }
    }
    return needsAll;
  }

  private boolean contains(byte[] value, int length, byte[] part) {
    for (int at = 0; at <= length - part.length; at++) {
      int same = 0;
      while (same < part.length && fold(value[at + same]) == fold(part[same])) {
        same++;
      }
      if (same == part.length) {
        return true;
      } else if (same > 1) {
        budget.accept(same / 2);
      }
    }
    return false;
  }

  private int fold(byte letter) {
    return ignoresCase && letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
