package io.pontoon.node.replica.batch;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.Hello;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.blocked.BlockedCommands.Command;
import io.pontoon.node.blocked.BlockedCommands.RouterLoop;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The connections to the router loops whose clients wait at this group: by them late replies leave,
 * and by them a leader knows to whose clients it may give anything. Of this replica only, and new
 * after each start; a router that has clients waiting speaks to each new leader, and now and then.
 */
public final class LateReplies {
  private static final long SILENT_MILLIS = 60_000;

  // What the log says of a router loop.
  private static final byte HERE = 0;
  private static final byte GONE = 1;
  private static final byte EXPECTED = 2;
  private static final byte LOST = 3; // since cluster version 6

  /** The ID is that of a wait, whose stored pop is granted; since cluster version 11. */
  private static final byte GRANT = 4;

  private record Connection(BatchOrigin origin, long heardAt) {
    private boolean isOpen() {
      return origin.sink().isOpen();
    }
  }

  private final BlockedCommands blocked;
  private final LinkedHashMap<Long, Connection> connections = new LinkedHashMap<>();
  private final Replies replies = new Replies();

  /** The execution times of the commands that have left a lock's queue in this entry, by ID. */
  private final Map<Long, Long> executions = new TreeMap<>();

  public LateReplies(BlockedCommands blocked) {
    this.blocked = blocked;
  }

  /** After each batch from a router: notes whether it spoke of commands that wait. */
  public void heard(BatchOrigin origin, long now) {
    for (long loop : blocked.takeHeard()) {
      if (origin != null) {
        connections.put(loop, new Connection(origin, now));
      }
    }
  }

  private boolean isHere(RouterLoop loop, long now) {
    return isConnected(loop.id(), now);
  }

  /** Whether a router loop that was heard is still connected. */
  public boolean isConnected(long loop, long now) {
    Connection connection = connections.get(loop);
    return connection != null
        && connection.origin.sink().isOpen()
        && now - connection.heardAt <= SILENT_MILLIS;
  }

  /** Whether the loop {@link #isConnected is connected}, and its router is not lost. */
  public boolean isReachable(long loop, long now, Predicate<Hello> isLost) {
    if (!isConnected(loop, now)) {
      return false;
    }
    Hello router = connections.get(loop).origin.sink().router();
    return router == null || !isLost.test(router);
  }

  /** Whether the group keeps something for a router loop that is gone: it must not rest then. */
  public boolean isAnyOverdue(long now) {
    return !blocked.isEmpty()
        && (blocked.needsEntry(now)
            || blocked.loops().stream().anyMatch(loop -> loop.isOverdue(now) || loop.isLost(now)));
  }

  /** Whether {@link #changes} has any. */
  public boolean hasChanges(long now) {
    if (!blocked.isEmpty()) {
      for (RouterLoop loop : blocked.loops()) {
        if (loop.isHeld() == isHere(loop, now) || loop.isOverdue(now) || loop.isLost(now)) {
          return true;
        }
      }
    }
    return blocked.needsEntry(now);
  }

  /** The router loops that the leader cannot reach any more, or can again, as the log has them. */
  public byte[] changes(long now) {
    ByteBuffer changes = ByteBuffer.allocate(9 * blocked.loops().size());
    for (RouterLoop loop : blocked.loops()) {
      boolean here = isHere(loop, now);
      if (loop.isHeld() == here || loop.isOverdue(now)) {
        changes.putLong(loop.id()).put(here ? HERE : isExpected(loop) ? EXPECTED : GONE);
      } else if (loop.isLost(now)) {
        changes.putLong(loop.id()).put(LOST);
      }
    }
    byte[] bytes = new byte[changes.position()];
    changes.flip().get(bytes);
    return bytes;
  }

  /** Whether it was there for the leader before, and nothing says that it has gone. */
  private boolean isExpected(RouterLoop loop) {
    Connection connection = connections.get(loop.id());
    return !loop.isHeld() && (connection == null || connection.isOpen()) && loop.hasTickets();
  }

  /** Encodes the grants of these waits' stored pops, in the form of {@link #changes}. */
  public static byte[] grants(List<Long> ids) {
    ByteBuffer grants = ByteBuffer.allocate(9 * ids.size());
    ids.forEach(id -> grants.putLong(id).put(GRANT));
    return grants.array();
  }

  /** Applies what {@link #changes} or {@link #grants} has brought into the log. */
  public static void apply(ByteBuffer changes, BlockedCommands blocked, long now) {
    while (changes.hasRemaining()) {
      long loop = changes.getLong();
      byte said = changes.get();
      if (said == EXPECTED) {
        blocked.expect(loop, now);
      } else if (said == GRANT) {
        blocked.pops().grant(loop);
      } else if (said == LOST) {
        blocked.drop(loop, now);
      } else {
        blocked.hold(loop, said != HERE, now);
      }
    }
  }

  /** The command with this ID has waited for a lock, and was then executed in this time. */
  public void executed(long id, long nanos) {
    executions.put(id, nanos);
  }

  /** Sends a signal about a command that keeps waiting, if the way to its router is known. */
  public void signal(Command command, Signal signal) {
    Connection connection = connections.get(command.from().id());
    if (connection != null) {
      replies.clear();
      replies.addLate(command.id(), signal.reply());
      connection.origin.late(replies, BatchTimes.UNKNOWN);
    }
  }

  /** Sends what has got its reply, where the way is known; routers ask for the rest. */
  public void send(LongReplies held) {
    List<Command> replied = blocked.takeReplied();
    for (Command command : replied) {
      Connection connection = connections.get(command.from().id());
      if (connection != null && command.told() != null) {
        replies.clear();
        replies.addLate(command.id(), command.told());
        connection.origin.late(
            InlineReplies.ofLate(replies, connection.origin, held),
            executions.getOrDefault(command.id(), BatchTimes.UNKNOWN));
      }
    }
    executions.clear();
    if (connections.size() > 2 * blocked.loops().size() + 16) {
      connections
          .entrySet()
          .removeIf(each -> !blocked.knows(each.getKey()) && !each.getValue().isOpen());
    }
  }
}
