package io.pontoon.tests.sim.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Searches depth-first for a serial order of a round's operations in which the reference store
 * gives the cluster's replies. It is Wing and Gong's linearizability check with Lowe's cache of
 * visited states, and a partial-order reduction by stubborn sets: of the orders that differ only in
 * steps on different keys, one is tried. The store has no undo, so backtracking replays the order
 * from its start.
 */
@NullMarked
final class SerialSearch {
  static final int STEPS_MAX = Long.SIZE;
  private static final int STATES_MAX = 10_000;

  enum Result {
    FOUND,
    NONE,
    /** The search has given up after visiting its maximum number of states. */
    UNDECIDED
  }

  /** How an operation takes part in the order. */
  enum Role {
    /** The operation must be in the order, with its reply. */
    REQUIRED,
    /** The operation may be in the order, with any reply. */
    OPTIONAL,
    /**
     * The operation may be in the order any number of times, if it finds nothing and keeps waiting.
     */
    ATTEMPT
  }

  record Step(Operation operation, Role role) {}

  private record Visit(long taken, long state) {}

  /** A change of the store; an expiry, an eviction or an unsuccessful attempt has no operation. */
  private record Move(@Nullable Operation operation, Runnable action) {}

  private final Replay replay;
  private final List<Step> steps;

  /** For each step, the bits of the required steps that come before it. */
  private final long[] before;

  /** For each step, the bits of the keys on which it depends. */
  private final long[] keys;

  /** For each step, a bit set of the steps that share a key with it and may come before it. */
  private final long[] rivals;

  /** For each visited state of the search, the sets of steps with which it has been reached. */
  private final Map<Visit, List<Long>> visited = new HashMap<>();

  private final List<Move> path = new ArrayList<>();
  private List<Move> found = List.of();
  private int states;
  private final List<String> names = new ArrayList<>();
  private long required;

  /** The required steps that change nothing. */
  private long reads;

  /** Whether the store's state differs from the result of {@link #path}. */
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
    boolean hasLinks =
        steps.stream()
            .flatMap(step -> step.operation.calls.stream())
            .anyMatch(call -> call.is("ts.createrule"));
    // A write to a series with compaction rules also changes keys that it does not name.
    this.keys =
        steps.stream().mapToLong(step -> hasLinks ? -1 : replay.keysOf(step.operation)).toArray();
    this.rivals = IntStream.range(0, steps.size()).mapToLong(this::findRivals).toArray();
  }

  private long findRivals(int step) {
    long bits = 0;
    for (int other = 0; other < steps.size(); other++) {
      boolean follows = (before[other] >>> step & 1) != 0;
      bits |= !follows && (keys[step] & keys[other]) != 0 ? 1L << other : 0;
    }
    return bits;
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
    return states > STATES_MAX ? Result.UNDECIDED : Result.NONE;
  }

  /** Executes the order that was found once more, and returns its operations without the reads. */
  List<Operation> repeat() {
    replay.reset();
    found.forEach(move -> move.action.run());
    return found.stream().map(Move::operation).filter(Objects::nonNull).toList();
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
    boolean isComplete = (taken & required) == required;
    found = isComplete ? List.copyOf(path) : found;
    boolean isFound = isComplete || branch(taken, reasons);
    names.subList(depth, names.size()).clear();
    return isFound;
  }

  /**
   * Appends to the serial order all reads whose replies match the store's current state. Reads
   * change nothing, so placing them this early cannot rule out a valid order.
   */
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
    if (states > STATES_MAX || !visit(taken, state)) {
      return false;
    }
    long candidates = candidates(taken);
    long usedKeys = 0;
    for (int i = 0; i < steps.size(); i++) {
      usedKeys |= (candidates >>> i & 1) != 0 ? keys[i] : 0;
      if (((candidates & ~reads) >>> i & 1) != 0 && tryStep(i, taken, state, reasons)) {
        return true;
      }
    }
    for (Call removal : state.removals()) {
      if ((replay.keysOf(removal) & usedKeys) != 0) {
        restore();
        replay.remove(removal);
        if (descend(taken, "(" + removal + ")", new Move(null, () -> replay.remove(removal)))) {
          return true;
        }
      }
    }
    if (Long.bitCount(taken & required) > longest) {
      longest = Long.bitCount(taken & required);
      furthest =
          "the longest order is " + String.join(" ", names) + "\n" + String.join("\n", reasons);
    }
    return false;
  }

  /**
   * Records a state of the search, and returns whether it is new. A state is not new if an earlier
   * visit had the same data and required steps, and had used only some of these optional steps.
   * That visit could try everything that this one can.
   */
  private boolean visit(long taken, Replay.State state) {
    List<Long> earlier =
        visited.computeIfAbsent(new Visit(taken & required, state.hash()), _ -> new ArrayList<>());
    if (earlier.stream().anyMatch(other -> (other & ~taken) == 0)) {
      return false;
    }
    earlier.add(taken);
    states++;
    return true;
  }

  /**
   * Returns the smallest set of steps that must be tried next: if any valid order exists, one
   * continues with a step of this set.
   */
  private long candidates(long taken) {
    long best = -1;
    for (int i = 0; i < steps.size(); i++) {
      if ((required >>> i & 1) != 0 && isEnabled(i, taken)) {
        long next = stubbornSet(i, taken);
        best =
            Long.bitCount(next & ~reads) < Long.bitCount(best & ~reads) || best == -1 ? next : best;
      }
    }
    return best;
  }

  /**
   * Computes the stubborn set of the step {@code first}, and returns those of its members that can
   * be executed now. For each member that can be executed, the set includes all {@code rivals}. For
   * each member that cannot, the set includes one step that the member waits for. So no step
   * outside the set can affect an executable member.
   */
  private long stubbornSet(int first, long taken) {
    long members = 1L << first;
    long enabled = 0;
    long open = members;
    while (open != 0) {
      int i = Long.numberOfTrailingZeros(open);
      long awaited = before[i] & ~taken;
      long more = 0;
      if (awaited == 0) {
        enabled |= 1L << i;
        more = rivals[i] & ~taken & ~members;
      } else if ((awaited & members) == 0) {
        more = Long.lowestOneBit(awaited);
      }
      members |= more;
      open = (open & ~(1L << i)) | more;
    }
    return enabled;
  }

  private boolean tryStep(int i, long taken, Replay.State state, List<String> reasons) {
    Operation operation = steps.get(i).operation;
    restore();
    if (steps.get(i).role == Role.OPTIONAL) {
      replay.execute(operation);
      return replay.state().hash() != state.hash()
          && descend(
              taken | 1L << i, name(i) + "?", new Move(operation, () -> replay.execute(operation)));
    } else if (steps.get(i).role == Role.ATTEMPT) {
      if (replay.findsNothing(operation)) {
        return replay.state().hash() != state.hash()
            && descend(taken, name(i) + "(waits)", new Move(null, () -> replay.execute(operation)));
      }
    } else if (matches(i, reasons)) {
      return descend(
          taken | 1L << i, name(i), new Move(operation, () -> replay.matches(operation)));
    }
    isStale = true;
    return false;
  }

  /**
   * Continues the search after a step that the store has already executed. {@code again} repeats
   * that step after backtracking.
   */
  private boolean descend(long taken, String name, Move again) {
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
      path.forEach(move -> move.action.run());
      isStale = false;
    }
  }
}
