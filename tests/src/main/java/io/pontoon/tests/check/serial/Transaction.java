package io.pontoon.tests.check.serial;

import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Some commands on lists that are carried out as one, as their client saw them. Positions are those
 * of an {@link Operation}.
 *
 * @param client who asked
 * @param steps in their order, at least one
 * @param invoked position at which it was sent
 * @param returned position at which its answer was read; {@link Operation#NEVER} when its fate is
 *     unknown
 * @param fate what the client knows of it
 * @param description its connection, times and commands, for reports; may be empty
 */
public record Transaction(
    int client, List<Step> steps, long invoked, long returned, Fate fate, String description) {
  /** Without a description. */
  public Transaction(int client, List<Step> steps, long invoked, long returned, Fate fate) {
    this(client, steps, invoked, returned, fate, "");
  }

  public Transaction {
    steps = List.copyOf(steps);
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("a transaction has a step");
    }
  }

  /** One command. */
  public sealed interface Step {
    String key();
  }

  /**
   * {@code RPUSH} of one element, which nobody appends anywhere else.
   *
   * @param place the answer: how many elements the list has with it; 0 when there was none, or if
   *     the reply does not tell, as that of {@code LMOVE}
   */
  public record Append(String key, String element, int place) implements Step {
    @Override
    public String toString() {
      return "append " + element + " to " + key + (place == 0 ? "" : " as number " + place);
    }
  }

  /**
   * {@code LRANGE 0 -1}.
   *
   * @param seen the answer; null when there was none
   */
  public record Read(String key, List<String> seen) implements Step {
    private static final int TOLD = 6;

    @Override
    public String toString() {
      if (seen == null) {
        return "read " + key;
      }
      int from = Math.max(0, seen.size() - TOLD);
      String last = String.join(" ", seen.subList(from, seen.size()));
      return "read " + key + ", " + seen.size() + " elements: " + (from > 0 ? "… " : "") + last;
    }
  }

  public boolean answered() {
    return fate == Fate.ANSWERED;
  }

  public boolean refused() {
    return fate == Fate.REFUSED;
  }

  @Override
  public String toString() {
    String all = steps.stream().map(Step::toString).collect(Collectors.joining("; "));
    if (!description.isEmpty()) {
      return description + "\n        " + all;
    }
    return "client "
        + client
        + ", "
        + invoked
        + " to "
        + (returned == Operation.NEVER ? "?" : returned)
        + (refused() ? ", refused: " : ": ")
        + all;
  }
}
