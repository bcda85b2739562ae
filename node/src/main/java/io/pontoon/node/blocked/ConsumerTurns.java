package io.pontoon.node.blocked;

import io.pontoon.node.blocked.BlockedCommands.Command;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the stream consumers that have been notified that it is their turn to read. The consumers
 * queued after a notified one in its consumer group wait until it has read. Each turn has a
 * deadline in log time. Without the deadline, a silent router or an unavailable Raft group could
 * stall the consumer group.
 */
@NullMarked
final class ConsumerTurns {
  static final long TURN_MILLIS = 500;

  /**
   * The deadline value that marks a turn as expired, so that later consumers no longer wait for it.
   */
  static final long EXPIRED = 0;

  private record Turn(Command command, long deadline) {}

  private final Map<Command, Turn> byCommand = new LinkedHashMap<>();

  /**
   * The turns, ordered by deadline and then by command ID. The order does not depend on the order
   * of insertion, so it is the same on a replica that was loaded from a snapshot.
   */
  private final NavigableSet<Turn> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(Turn::deadline).thenComparingLong(turn -> turn.command.id()));

  void add(Command command, long deadline) {
    if (deadline != EXPIRED) {
      Turn turn = new Turn(command, deadline);
      byCommand.put(command, turn);
      byDeadline.add(turn);
    }
  }

  void remove(Command command) {
    Turn turn = byCommand.remove(command);
    if (turn != null) {
      byDeadline.remove(turn);
    }
  }

  long deadline(Command command) {
    Turn turn = byCommand.get(command);
    return turn == null ? EXPIRED : turn.deadline;
  }

  boolean isAnyDue(long now) {
    return !byDeadline.isEmpty() && byDeadline.first().deadline <= now;
  }

  /**
   * Removes one turn whose deadline has passed, and returns its command; null if no turn is
   * overdue.
   */
  @Nullable Command expireNext(long now) {
    if (!isAnyDue(now)) {
      return null;
    }
    Command command = byDeadline.first().command;
    remove(command);
    return command;
  }
}
