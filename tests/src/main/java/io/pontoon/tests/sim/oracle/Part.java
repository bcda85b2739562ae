package io.pontoon.tests.sim.oracle;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A command or a script, which a client sends alone or queues in a transaction.
 *
 * @param calls what it executes
 * @param words what the client sends
 */
@NullMarked
record Part(Kind kind, List<Call> calls, List<String> words) {
  enum Kind {
    COMMAND,
    /** Uses {@code redis.pcall}, and returns the replies of all its calls. */
    SCRIPT,
    /** Uses {@code redis.call}, so it ends at the first error. */
    STOPPING_SCRIPT
  }

  static Part of(Call call) {
    return new Part(Kind.COMMAND, List.of(call), call.words());
  }

  @Override
  public String toString() {
    if (kind == Kind.COMMAND) {
      return calls.getFirst().toString();
    }
    String form = kind == Kind.SCRIPT ? " pcall " : " call ";
    return words.getFirst() + " " + Call.shown(words.get(1)) + " " + words.get(2) + form + calls;
  }
}
