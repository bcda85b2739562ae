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
 * Tracks the stream consumers that have been notified that it is their turn to read. Later
 * consumers of the same consumer group wait until they have read. Each turn has a deadline in log
 * time, so that a silent router or an unavailable Raft group cannot stall the consumer group.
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

  /** The turns by deadline. A replica that was loaded from a snapshot has the same order. */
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
