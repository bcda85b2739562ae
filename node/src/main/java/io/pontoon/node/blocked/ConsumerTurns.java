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
 * Tracks the stream consumers that have been given a turn to read, while later consumers wait for
 * them. The wait has a deadline in log time, so that a silent router or an unavailable group cannot
 * stall a consumer group.
 */
@NullMarked
final class ConsumerTurns {
  static final long TURN_MILLIS = 500;

  /** Marks a turn that has expired, so that later consumers no longer wait for it. */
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

  /** Ends the wait for one turn whose deadline has passed; returns null if there is none. */
  @Nullable Command expireNext(long now) {
    if (!isAnyDue(now)) {
      return null;
    }
    Command command = byDeadline.first().command;
    remove(command);
    return command;
  }
}
