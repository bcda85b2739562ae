package io.pontoon.router.cluster.group;

import io.pontoon.router.cluster.reply.MovedCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Commands that a group did not execute because their slots move to another group. They are sent on
 * in the order in which they were first sent.
 *
 * <p>After the first command that comes back nothing new is sent to the group. If it was an ordered
 * one it also closes the session: the group returns whatever follows it too, so that nothing
 * overtakes it. Once the result of every ordered command that was sent is known, all leave together
 * for the groups that have their slots by then: plain reads, what came back, and what was never
 * sent.
 */
final class MovedCommands {
  /** Without a newer map, the group is asked again after this time. */
  private static final long PAUSE_NANOS = 10_000_000;

  private record Returned(long seq, int place, MovedCommand command) {}

  private final GroupQueue groupQueue;
  private final GroupSession groupSession;
  private final RequestErrors requestErrors;
  private final NodeSender nodeSender;

  private final List<Returned> returned = new ArrayList<>();
  private boolean sessionClosed;
  private long since;
  private long epoch;

  MovedCommands(
      GroupQueue groupQueue,
      GroupSession groupSession,
      RequestErrors requestErrors,
      NodeSender nodeSender) {
    this.groupQueue = groupQueue;
    this.groupSession = groupSession;
    this.requestErrors = requestErrors;
    this.nodeSender = nodeSender;
  }

  /** Whether the group accepts no new batch in this session. */
  boolean isSessionClosed() {
    return sessionClosed;
  }

  boolean isEmpty() {
    return returned.isEmpty() && !sessionClosed;
  }

  /** The group returned the command at this place of the batch. */
  void add(Batch batch, int place, MovedCommand command, long now) {
    onReturned(batch, now);
    returned.add(new Returned(batch.seq, place, command));
  }

  /**
   * The group returned a command of the batch. That closes the session even if the command has
   * expired and is not sent again.
   */
  void onReturned(Batch batch, long now) {
    if (isEmpty()) {
      since = now;
      epoch = groupQueue.epoch();
    }
    sessionClosed |= batch.ordered;
    nodeSender.mapIsStale();
  }

  /** Replies with an error to commands whose deadline has passed; the session stays closed. */
  void expire(long now) {
    for (int i = 0; i < returned.size(); ) {
      if (now >= returned.get(i).command.deadline()) {
        requestErrors.late(returned.remove(i).command);
      } else {
        i++;
      }
    }
  }

  /**
   * Sends them on, if no ordered batch is in flight any more, and the map has changed or has had
   * time to.
   */
  void resubmitIfReady(long now) {
    if (!isEmpty() && (groupQueue.epoch() > epoch || now - since >= PAUSE_NANOS)) {
      resubmitAll(now);
    }
  }

  /** Sends on all that waits for the group, unless an ordered batch is in flight. */
  void resubmitAll(long now) {
    if (!groupQueue.nothingSent()) {
      return;
    }
    returned.sort(Comparator.comparingLong(Returned::seq).thenComparingInt(Returned::place));
    List<MovedCommand> all = new ArrayList<>();
    groupQueue.giveBackReads(all::add);
    returned.forEach(one -> all.add(one.command));
    returned.clear();
    groupQueue.giveBackUnsent(all::add);
    if (sessionClosed) {
      sessionClosed = false;
      groupSession.begin();
    }
    for (MovedCommand command : all) {
      nodeSender.reroute(command, now);
    }
  }
}
