package io.pontoon.tests.sim.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Searches depth-first for a serial order of a round's operations in which the reference store
 * gives the cluster's replies. It is Wing and Gong's linearizability check with Lowe's cache of
 * visited states. The store has no undo, so a step back replays the order from its start.
 */
@NullMarked
final class SerialSearch {
  static final int STEPS_MAX = Long.SIZE;
  private static final int STATES_MAX = 3_000;

  enum Result {
    FOUND,
    NONE,
    /** The search has reached its bound. */
    UNDECIDED
  }

  /** How an operation takes part in the order. */
  enum Role {
    /** It must be in the order, with its reply. */
    REQUIRED,
    /** It may be in the order, with any reply. */
    OPTIONAL,
    /** It may be in the order any number of times, if it finds nothing and goes on waiting. */
    ATTEMPT
  }

  record Step(Operation operation, Role role) {}

  private record Visit(long taken, long state) {}

  private final Replay replay;
  private final List<Step> steps;

  /** For each step, the bits of the required steps that come before it. */
  private final long[] before;

  private final Set<Visit> visited = new HashSet<>();
  private final List<Runnable> path = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private long required;

  /** The required steps that change nothing. */
  private long reads;

  /** Whether the store holds something else than the result of {@link #path}. */
  private boolean isStale = true;

  private int longest = -1;
  private String furthest = "";

  /** {@code precedes} says whether an executed operation must take effect before another. */
  SerialSearch(Replay replay, List<Step> unordered, BiPredicate<Operation, Operation> precedes) {
    this.replay = replay;
    this.steps =
        unordered.stream()
            .sorted(Comparator.comparing(Step::role).thenComparingLong(SerialSearch::likelyTime))
            .toList();
    this.before = new long[steps.size()];
    for (int i = 0; i < steps.size() && steps.get(i).role == Role.REQUIRED; i++) {
      Operation operation = steps.get(i).operation;
      required |= 1L << i;
      reads |= isRead(operation) ? 1L << i : 0;
      for (int later = 0; later < steps.size(); later++) {
        before[later] |= precedes.test(operation, steps.get(later).operation) ? 1L << i : 0;
      }
    }
  }

  private static long likelyTime(Step step) {
    return step.role == Role.REQUIRED ? step.operation.endedAt : step.operation.sentAt;
  }

  private static boolean isRead(Operation operation) {
    return !operation.writes() && !operation.is("watch") && operation.watch == null;
  }

  Result run() {
    if (steps.size() > STEPS_MAX) {
      return Result.UNDECIDED;
    }
    boolean isFound = extend(0);
    replay.reset();
    if (isFound) {
      return Result.FOUND;
    }
    return visited.size() > STATES_MAX ? Result.UNDECIDED : Result.NONE;
  }

  /** Describes the longest order that was found, and why no operation can follow it. */
  String furthest() {
    return furthest;
  }

  private boolean extend(long earlier) {
    restore();
    List<String> reasons = new ArrayList<>();
    int depth = names.size();
    long taken = takeReads(earlier, reasons);
    boolean isFound = (taken & required) == required || branch(taken, reasons);
    names.subList(depth, names.size()).clear();
    return isFound;
  }

  /** A read that matches now can be taken at once, because no other step depends on its place. */
  private long takeReads(long earlier, List<String> reasons) {
    long taken = earlier;
    long tried = 0;
    for (int i = 0; i < steps.size(); i++) {
      if (((reads & ~tried) >>> i & 1) != 0 && isEnabled(i, taken)) {
        tried |= 1L << i;
        if (matches(i, reasons)) {
          taken |= 1L << i;
          names.add(name(i));
          i = -1;
        }
      }
    }
    return taken;
  }

  private boolean branch(long taken, List<String> reasons) {
    Replay.State state = replay.state();
    if (visited.size() > STATES_MAX || !visited.add(new Visit(taken, state.hash()))) {
      return false;
    }
    for (int i = 0; i < steps.size(); i++) {
      if ((reads >>> i & 1) == 0 && isEnabled(i, taken) && tryStep(i, taken, state, reasons)) {
        return true;
      }
    }
    for (Call removal : state.removals()) {
      restore();
      replay.remove(removal);
      if (descend(taken, "(" + removal + ")", () -> replay.remove(removal))) {
        return true;
      }
    }
    if (Long.bitCount(taken & required) > longest) {
      longest = Long.bitCount(taken & required);
      furthest =
          "the longest order is " + String.join(" ", names) + "\n" + String.join("\n", reasons);
    }
    return false;
  }

  private boolean tryStep(int i, long taken, Replay.State state, List<String> reasons) {
    Operation operation = steps.get(i).operation;
    restore();
    if (steps.get(i).role == Role.OPTIONAL) {
      replay.execute(operation);
      return replay.state().hash() != state.hash()
          && descend(taken | 1L << i, name(i) + "?", () -> replay.execute(operation));
    } else if (steps.get(i).role == Role.ATTEMPT) {
      if (replay.findsNothing(operation)) {
        return replay.state().hash() != state.hash()
            && descend(taken, name(i) + "(waits)", () -> replay.execute(operation));
      }
    } else if (matches(i, reasons)) {
      return descend(taken | 1L << i, name(i), () -> replay.matches(operation));
    }
    isStale = true;
    return false;
  }

  /** The store has executed the step already; {@code again} repeats it after a step back. */
  private boolean descend(long taken, String name, Runnable again) {
    path.add(again);
    names.add(name);
    boolean isFound = extend(taken);
    path.removeLast();
    names.removeLast();
    isStale = true;
    return isFound;
  }

  private boolean matches(int i, List<String> reasons) {
    boolean matches = replay.matches(steps.get(i).operation);
    if (!matches) {
      reasons.add("  " + name(i) + " cannot follow: " + replay.mismatch());
    }
    return matches;
  }

  private boolean isEnabled(int i, long taken) {
    return (taken >>> i & 1) == 0 && (before[i] & ~taken) == 0;
  }

  private String name(int i) {
    return "#" + steps.get(i).operation.number;
  }

  private void restore() {
    if (isStale) {
      replay.reset();
      path.forEach(Runnable::run);
      isStale = false;
    }
  }
}
