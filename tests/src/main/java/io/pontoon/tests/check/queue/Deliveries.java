package io.pontoon.tests.check.queue;

import io.pontoon.tests.check.queue.QueueHistory.Outcome;
import io.pontoon.tests.check.queue.QueueHistory.Push;
import io.pontoon.tests.check.queue.QueueHistory.Take;
import io.pontoon.tests.check.queue.QueueHistory.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that every acknowledged element was delivered exactly once or is still in its key, and
 * that no pop returned nil before its timeout. A missing element must be explained by one of the
 * {@link OrphanedPops}, and each of those can explain only as many elements as it asked for.
 */
@NullMarked
public final class Deliveries {
  /** The tolerance for timeouts, which routers measure in whole milliseconds. */
  private static final long ROUNDING = 1_000_000;

  /**
   * A broken guarantee.
   *
   * @param kind the same few words for all violations of one guarantee
   */
  public record Violation(String kind, String seen) {}

  /**
   * What the checker must know of the cluster.
   *
   * @param fastestClock the highest rate of any router's clock; 1 is true time
   * @param retryNanos within this time a router retries a cancellation that has failed
   * @param healed from this time on no router is cut off
   * @param sessionExpiry after this much silence a group forgets the replies it owes a router
   */
  public record Timing(double fastestClock, long retryNanos, long healed, long sessionExpiry) {}

  private final QueueHistory history;
  private final Timing timing;
  private final List<Violation> violations = new ArrayList<>();

  /** For each element, the destination of the move that returned it. */
  private final Map<String, String> moved = new HashMap<>();

  /** For each element, the key that it was popped from or is still in. */
  private final Map<String, String> found = new LinkedHashMap<>();

  private Deliveries(QueueHistory history, Timing timing) {
    this.history = history;
    this.timing = timing;
  }

  /**
   * Returns the first violation, if there is any.
   *
   * @param contents the elements of every key after all workers have disconnected
   */
  public static Optional<Violation> check(
      QueueHistory history, Map<String, List<String>> contents, Timing timing) {
    Deliveries check = new Deliveries(history, timing);
    history.takes.forEach(check::reply);
    contents.forEach((key, elements) -> elements.forEach(each -> check.find(each, key)));
    check.places();
    check.losses();
    return check.violations.stream().findFirst();
  }

  private void violated(String kind, String seen) {
    violations.add(new Violation(kind, seen));
  }

  private void reply(Take take) {
    long timeout = take.wanted.timeout();
    if (take.outcome == Outcome.NIL && !take.interrupted) {
      if (timeout == 0) {
        violated("nil without a timeout", take + " got nil");
      } else if ((take.ended - take.sent) * timing.fastestClock() + ROUNDING < timeout) {
        violated("nil before the timeout", take + " got nil at " + take.ended / 1e9 + " s");
      }
    }
    for (Taken taken : take.taken) {
      String element = taken.element();
      String destination = take.wanted.destinations().get(taken.key());
      if (!take.wanted.keys().contains(taken.key())) {
        violated("an element in the wrong key", take + " got " + taken);
      } else if (destination == null) {
        find(element, taken.key());
      } else if (isPushed(element, taken.key()) && moved.put(element, destination) != null) {
        violated("an element twice", element + " was moved twice, once by " + take);
      }
    }
  }

  private boolean isPushed(String element, String seenIn) {
    Push push = history.pushes.get(element);
    if (push == null || push.outcome == Outcome.FAILED) {
      violated("an element from nowhere", element + " was in " + seenIn);
      return false;
    }
    return true;
  }

  private void find(String element, String key) {
    String before = isPushed(element, key) ? found.put(element, key) : null;
    if (before != null) {
      violated("an element twice", element + " was popped from " + before + " and seen in " + key);
    }
  }

  /**
   * Checks that each element is found in the right key. An element may leave the key that it was
   * pushed to only through a move. That move must have returned the element, or have an unknown
   * outcome.
   */
  private void places() {
    List<Push> strayed = new ArrayList<>();
    for (Push push : history.pushes.values()) {
      String key = found.get(push.element);
      String destination = moved.get(push.element);
      if (key != null && destination != null && !key.equals(destination)) {
        violated("an element twice", push.element + " went to " + destination + " and " + key);
      } else if (key != null && destination == null && !key.equals(push.key)) {
        strayed.add(push);
      }
    }
    BiPredicate<Push, Take> explains =
        (push, move) -> {
          String destination = move.wanted.destinations().get(push.key);
          return destination != null && destination.equals(found.get(push.element));
        };
    for (Push push : unexplained(strayed, unansweredMoves(), explains)) {
      violated(
          "an element in the wrong key",
          push.element + " was pushed to " + push.key + " and seen in " + found.get(push.element));
    }
  }

  private List<Take> unansweredMoves() {
    return history.takes.stream()
        .filter(take -> !take.isPop())
        .filter(take -> take.outcome == Outcome.FAILED || take.outcome == Outcome.OPEN)
        .toList();
  }

  private void losses() {
    List<Push> missing =
        history.pushes.values().stream()
            .filter(push -> push.outcome == Outcome.DONE || moved.containsKey(push.element))
            .filter(push -> !found.containsKey(push.element))
            .toList();
    if (missing.isEmpty()) {
      return;
    }
    OrphanedPops orphans = new OrphanedPops(history, timing);
    List<Take> moves = unansweredMoves();
    BiPredicate<Push, Take> explains =
        (push, pop) -> orphans.mayHaveTaken(pop, push) && mayHaveBeenIn(pop, push, moves);
    List<String> lost =
        unexplained(missing, orphans.pops(), explains).stream()
            .map(push -> push.element + " (" + push.key + ", " + push.sent / 1e9 + " s)")
            .toList();
    if (!lost.isEmpty()) {
      violated("lost elements", lost + " were pushed, not delivered, and are in no key");
    }
  }

  /** Whether the element may have been in one of the keys of this pop. */
  private boolean mayHaveBeenIn(Take pop, Push push, List<Take> unansweredMoves) {
    List<String> keys = pop.wanted.keys();
    String destination = moved.get(push.element);
    if (destination != null) {
      return keys.contains(destination);
    }
    return keys.contains(push.key)
        || unansweredMoves.stream()
            .map(move -> move.wanted.destinations().get(push.key))
            .anyMatch(key -> key != null && keys.contains(key));
  }

  /**
   * Returns the elements that no command explains, after a maximum bipartite matching of elements
   * to commands.
   */
  private static List<Push> unexplained(
      List<Push> elements, List<Take> commands, BiPredicate<Push, Take> explains) {
    List<Take> slots = new ArrayList<>();
    for (Take command : commands) {
      // XREADGROUP takes its count from each stream.
      int keys = Math.max(1, command.wanted.destinations().size());
      for (int i = 0; i < keys * command.wanted.count(); i++) {
        slots.add(command);
      }
    }
    Map<Integer, Push> matched = new HashMap<>();
    List<Push> left = new ArrayList<>();
    for (Push element : elements) {
      if (!augment(element, slots, explains, matched, new HashSet<>())) {
        left.add(element);
      }
    }
    return left;
  }

  private static boolean augment(
      Push element,
      List<Take> slots,
      BiPredicate<Push, Take> explains,
      Map<Integer, Push> matched,
      Set<Integer> visited) {
    for (int slot = 0; slot < slots.size(); slot++) {
      if (explains.test(element, slots.get(slot)) && visited.add(slot)) {
        Push holder = matched.get(slot);
        if (holder == null || augment(holder, slots, explains, matched, visited)) {
          matched.put(slot, element);
          return true;
        }
      }
    }
    return false;
  }
}
