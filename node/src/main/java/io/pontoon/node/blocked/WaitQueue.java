package io.pontoon.node.blocked;

import io.pontoon.node.blocked.BlockedCommands.Command;
import io.pontoon.node.transaction.LockTable;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commands that are blocked on one key, in ticket order. They are indexed by kind and state, so
 * that finding the next one to wake does not scan those that were woken before it. The indexes are
 * derived from the commands and are not part of a snapshot.
 */
@NullMarked
public final class WaitQueue {
  private static final Comparator<Command> IN_ORDER =
      Comparator.comparingLong(Command::ticket).thenComparingLong(Command::arrival);

  /**
   * The keys of a command with more are not counted. Each of its keys has a queue, so the counts
   * would take memory in the square of their number.
   */
  private static final int COUNTED_KEYS_MAX = 64;

  /** The commands that pop from one type of value. */
  private static final class Poppers {
    /**
     * Commands that have not been offered an element. Commands of a disconnected router stay here
     * while it is expected to reconnect, so that later commands do not overtake them.
     */
    final NavigableSet<Command> waiting = new TreeSet<>(IN_ORDER);

    /** Commands that have a turn: one element is reserved for each until its router takes it. */
    final NavigableSet<Command> called = new TreeSet<>(IN_ORDER);
  }

  private final ByteBuffer key;
  private final NavigableSet<Command> all = new TreeSet<>(IN_ORDER);
  private final Map<WaitKind, Poppers> poppers = new EnumMap<>(WaitKind.class);

  /** Stream readers by consumer group. XREAD readers are under the empty key. */
  private final Map<Optional<ByteBuffer>, NavigableSet<Command>> readers = new LinkedHashMap<>();

  /** For each key, how often the commands in this queue name it. */
  private final Map<ByteBuffer, Integer> keyCounts = new LinkedHashMap<>();

  /** The number of commands whose keys are missing from {@link #keyCounts}. */
  private int uncounted;

  WaitQueue(ByteBuffer key) {
    this.key = key;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  NavigableSet<Command> all() {
    return Collections.unmodifiableNavigableSet(all);
  }

  void add(Command command) {
    if (all.add(command)) {
      count(command, 1);
      index(command);
    }
  }

  void remove(Command command) {
    if (all.remove(command)) {
      count(command, -1);
      unindex(command);
    }
  }

  private void count(Command command, int sign) {
    if (command.keys().size() > COUNTED_KEYS_MAX) {
      uncounted += sign;
      return;
    }
    for (ByteBuffer each : command.keys()) {
      keyCounts.merge(each, sign, (count, change) -> count + change == 0 ? null : count + change);
    }
  }

  /** Must be called after the command's turn, or the state of its router, has changed. */
  void update(Command command) {
    if (all.contains(command)) {
      unindex(command);
      index(command);
    }
  }

  private void index(Command command) {
    WaitKind kind = command.kindAt(key);
    boolean held = command.from().isHeld();
    if (kind == WaitKind.STREAM) {
      if (!held) {
        readers.computeIfAbsent(groupOf(command), none -> new TreeSet<>(IN_ORDER)).add(command);
      }
    } else if (kind != WaitKind.NONE && (!held || command.from().isExpected())) {
      Poppers line = poppers.computeIfAbsent(kind, none -> new Poppers());
      (command.hasTurn() ? line.called : line.waiting).add(command);
    }
  }

  private void unindex(Command command) {
    Poppers line = poppers.get(command.kindAt(key));
    if (line != null) {
      line.waiting.remove(command);
      line.called.remove(command);
    }
    NavigableSet<Command> group = readers.get(groupOf(command));
    if (group != null && group.remove(command) && group.isEmpty()) {
      readers.remove(groupOf(command));
    }
  }

  private static Optional<ByteBuffer> groupOf(Command command) {
    return Optional.ofNullable(command.consumerGroup());
  }

  /** The number of commands for which an element is reserved. */
  int turns() {
    int turns = 0;
    for (Poppers line : poppers.values()) {
      turns += line.called.size();
    }
    return turns;
  }

  /**
   * The first command of this kind that can be woken; null if there is none, or if all elements are
   * reserved for commands ahead of it. Commands with a locked key are skipped.
   *
   * @param elements how many the key holds
   */
  @Nullable Command next(WaitKind kind, long elements, LockTable locks) {
    Poppers line = poppers.get(kind);
    if (line == null || elements <= 0 || isLocked(key, locks)) {
      return null;
    }
    for (Command command : line.waiting) {
      if (!isLocked(command, locks)) {
        boolean available = reservedAhead(command, line.called, elements, locks) < elements;
        return available && !command.from().isExpected() ? command : null;
      }
    }
    return null;
  }

  /**
   * Counts the elements that are reserved for commands ahead of this command. The count is meant
   * only for comparison with {@code limit}. It may be inexact, but it is always on the same side of
   * {@code limit} as the true count.
   */
  private long reservedAhead(
      Command command, NavigableSet<Command> called, long limit, LockTable locks) {
    if (called.size() < limit) {
      return called.size();
    }
    // Usually the commands with a turn are all before this command or all after it. So count both
    // sides together, and stop when the shorter side ends.
    boolean noneLocked =
        !locks.hasHolders()
            || (uncounted == 0
                && keyCounts.size() < called.size()
                && keyCounts.keySet().stream().noneMatch(each -> isLocked(each, locks)));
    Iterator<Command> ahead = called.headSet(command, false).iterator();
    Iterator<Command> behind = called.tailSet(command, false).iterator();
    long reserved = 0;
    for (int countedBehind = 0; reserved < limit && ahead.hasNext(); countedBehind++) {
      if (noneLocked) {
        if (!behind.hasNext()) {
          return (long) called.size() - countedBehind;
        }
        behind.next();
      }
      reserved += isLocked(ahead.next(), locks) ? 0 : 1;
    }
    return reserved;
  }

  /**
   * Visits the stream readers of reachable routers in order. When the visitor returns false, the
   * remaining readers of that consumer group are skipped. The visitor may remove the visited
   * command.
   */
  void visitReaders(Predicate<Command> visitor) {
    if (readers.isEmpty()) {
      return;
    }
    PriorityQueue<Command> heads = new PriorityQueue<>(IN_ORDER);
    readers.values().forEach(group -> heads.add(group.first()));
    for (Command command = heads.poll(); command != null; command = heads.poll()) {
      NavigableSet<Command> group = visitor.test(command) ? readers.get(groupOf(command)) : null;
      Command next = group == null ? null : group.higher(command);
      if (next != null) {
        heads.add(next);
      }
    }
  }

  /** Every key that the commands name, in the order of its first appearance. */
  Set<ByteBuffer> namedKeys() {
    Set<ByteBuffer> named = new LinkedHashSet<>();
    for (Iterator<Command> each = all.iterator();
        uncounted > 0 ? each.hasNext() : named.size() < keyCounts.size(); ) {
      named.addAll(each.next().keys());
    }
    return named;
  }

  /** Whether a transaction holds one of the command's keys; it is retried after the release. */
  public static boolean isLocked(Command command, LockTable locks) {
    return locks.hasHolders() && command.keys().stream().anyMatch(each -> isLocked(each, locks));
  }

  private static boolean isLocked(ByteBuffer key, LockTable locks) {
    return locks.isHeld(key.array(), key.arrayOffset(), key.limit());
  }
}
