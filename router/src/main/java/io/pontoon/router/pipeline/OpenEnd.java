package io.pontoon.router.pipeline;

import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The end of a run that can be continued. In each group, a new part names the run's last command
 * there, and the group executes the part only if it has executed that command.
 */
@NullMarked
final class OpenEnd {
  /** An upper bound on the size of the command that names a predecessor. */
  static final int MARKER_BYTES = 2 * Predecessor.LENGTH;

  final RunPlan.Kind kind;
  final RoundTime round;

  /** The last part of a run of reads. */
  @Nullable ReadRun reads;

  /** The earliest time for the next part, and whether a timer is set for it. */
  long nextPartAt;

  boolean hasTimer;

  /** When the run last got a part with a write. */
  long wroteAt;

  /** The run's last command in each group. */
  private final Map<Integer, Tail> tails = new TreeMap<>();

  private record Tail(Step step, GroupLink link, GroupLink.Position position) {
    @Nullable Predecessor predecessor() {
      return link.predecessor(position, step.isWrite());
    }
  }

  OpenEnd(RunPlan.Kind kind, RoundTime round, long now) {
    this.kind = kind;
    this.round = round;
    this.nextPartAt = now;
    this.wroteAt = now;
  }

  /** Notes that a step has just been added to the link as an ordered command. */
  void added(Step step, GroupLink link) {
    tails.put(link.group(), new Tail(step, link, link.lastAdded()));
  }

  /** False if a command in flight has been resent or waits for a lock, so that none can follow. */
  boolean isHealthy() {
    for (Tail tail : tails.values()) {
      if (tail.step.isInFlight && tail.predecessor() == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * Begins a part in a group by naming the run's last command there. The end must be {@linkplain
   * #isHealthy healthy}, and the link must have room.
   *
   * @return false if no command is in flight in that group, so that nothing was added
   */
  boolean addMarker(GroupLink link, boolean isReserved, long now) {
    Tail tail = tails.get(link.group());
    Predecessor predecessor = tail == null || !tail.step.isInFlight ? null : tail.predecessor();
    int flags = CommandCodec.NO_WAIT | (isReserved ? 0 : CommandCodec.FOLLOWS);
    // The steps behind the marker have the same outcome, and handle it.
    return predecessor != null
        && link.add(
            Predecessor.ROW.id(), flags, true, null, predecessor.args(), ReplySink.IGNORED, now);
  }
}
