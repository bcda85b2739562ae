package io.pontoon.node.command.array;

import com.google.re2j.Pattern;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.collection.StepBudget;
import io.pontoon.node.store.json.path.Automaton;
import io.pontoon.node.store.json.text.Slice;
import org.jspecify.annotations.NullMarked;

/**
 * Compiles and runs the regular expressions of one command. All expressions share the command's
 * limits on heap and time.
 */
@NullMarked
final class ByteRegexes {
  private static final int STEPS_OF_INSTRUCTION = 400;
  private static final int STEPS_OF_BYTE = 3;

  private final int most;
  private final StepBudget budget;
  private long sizeLeft = PosixRegex.SIZE_MAX;

  /** {@code most} is the maximum number of expressions. */
  ByteRegexes(int most, StepBudget budget) {
    this.most = most;
    this.budget = budget;
  }

  Automaton compile(String pattern, boolean ignoresCase) {
    Rejection.unless(!pattern.isEmpty(), "ERR regular expression is empty");
    PosixRegex.Translation regex = new PosixRegex(pattern, ignoresCase).translate();
    sizeLeft -= regex.size();
    Rejection.unless(sizeLeft >= 0, PosixRegex.TOO_LARGE);
    budget.accept(STEPS_OF_INSTRUCTION * (regex.size() + pattern.length()));
    try {
      return Automaton.ofBytes(Pattern.compile(regex.text()), most, budget);
    } catch (RuntimeException unexpected) { // an escaping exception would stop every replica
      throw new Rejection(PosixRegex.INVALID + "Invalid regexp");
    }
  }

  boolean finds(Automaton regex, byte[] value, int length) {
    budget.accept((long) STEPS_OF_BYTE * length);
    return regex.finds(new Slice(value, 0, length));
  }
}
