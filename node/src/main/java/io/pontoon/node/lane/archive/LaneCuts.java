package io.pontoon.node.lane.archive;

import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveReply.Leader;
import io.pontoon.common.protocol.archive.ArchiveReply.Status;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.protocol.archive.ArchiveRequest.Kind;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.CutHold;
import io.pontoon.node.replica.CutHold.Phase;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the leaders of one lane for a backup's cut. A cut is a set of log indexes, one for each
 * group, that were all current at the same instant. The leaders' replies are combined into as few
 * frames as possible.
 */
@NullMarked
final class LaneCuts {
  private final ArchiveLane lane;
  private final SingleWriterHistogram holdTimes;
  private @Nullable Round round;

  private static final class Round {
    final PeerChannel router;
    final long id;
    final long began;
    final List<Replica> leaders;

    /** The leaders that have not answered the current request. */
    final List<Replica> unanswered;

    boolean delaysWrites;
    boolean released;

    Round(PeerChannel router, long id, long began, List<Replica> leaders) {
      this.router = router;
      this.id = id;
      this.began = began;
      this.leaders = leaders;
      this.unanswered = new ArrayList<>(leaders);
    }
  }

  LaneCuts(ArchiveLane lane, SingleWriterHistogram holdTimes) {
    this.lane = lane;
    this.holdTimes = holdTimes;
  }

  private List<Replica> leaders() {
    return IntStream.range(0, lane.replicas().size())
        .mapToObj(lane.replicas()::at)
        .filter(
            replica -> replica.group() != GroupInfo.META && replica.leads() && !replica.isHalted())
        .toList();
  }

  void probe(PeerChannel router, long id) {
    List<Replica> leaders = leaders();
    if (!leaders.isEmpty()
        && leaders.getFirst().machine() instanceof KeyspaceStateMachine machine) {
      List<Leader> applied =
          leaders.stream()
              .map(each -> new Leader(each.group(), each.softState().term(), each.appliedIndex()))
              .toList();
      LaneArchive.send(
          router,
          new ArchiveReply(
              id, Kind.PROBE, Status.DONE, applied, 0, machine.replaySettings(), new byte[0]));
    }
  }

  void hold(PeerChannel router, long id, long nanos) {
    cancel();
    List<Replica> leaders = leaders();
    if (leaders.isEmpty()) {
      return;
    }
    Round begun = new Round(router, id, lane.monotonicNanos(), leaders);
    round = begun;
    begun.delaysWrites = nanos > 0;
    for (Replica leader : leaders) {
      lane.prepare(leader);
      leader.hold().begin(begun.delaysWrites);
    }
    if (begun.delaysWrites) {
      lane.later(Math.min(nanos, ArchiveRequest.HOLD_NANOS_MAX), () -> expire(begun));
    }
  }

  private void expire(Round begun) {
    if (begun.equals(round) && !begun.released) {
      cancel();
    }
  }

  void release(PeerChannel router, long id) {
    Round held = round;
    if (held == null || held.id != id || !held.router.equals(router) || held.released) {
      return;
    }
    held.released = true;
    recordDelay(held);
    held.unanswered.clear();
    held.unanswered.addAll(held.leaders);
    forEachOpen(held, CutHold::release);
  }

  private void cancel() {
    Round given = round;
    round = null;
    if (given != null) {
      recordDelay(given);
      forEachOpen(given, CutHold::cancel);
      reply(given, Status.FAILED, List.of(), 0);
    }
  }

  private void forEachOpen(Round of, Consumer<CutHold> action) {
    for (Replica leader : of.leaders) {
      if (!leader.isClosed()) {
        lane.prepare(leader);
        action.accept(leader.hold());
      }
    }
  }

  private void recordDelay(Round of) {
    if (of.delaysWrites) {
      of.delaysWrites = false;
      holdTimes.record(lane.monotonicNanos() - of.began);
    }
  }

  /**
   * Sends the log positions of the leaders that have paused or, after the release, have confirmed
   * their leadership. Called after each cycle's work.
   */
  void pump(int nextGroup) {
    Round current = round;
    if (current == null || current.unanswered.isEmpty()) {
      return;
    }
    Phase awaited = current.released ? Phase.CONFIRMED : Phase.HELD;
    List<Leader> ready = new ArrayList<>();
    boolean failed = false;
    for (Replica leader : current.unanswered) {
      failed |= leader.isClosed() || leader.hold().phase() == Phase.IDLE;
      if (leader.hold().phase() == awaited) {
        ready.add(leader.hold().position());
      }
    }
    current.unanswered.removeIf(leader -> leader.hold().phase() == awaited);
    if (failed) {
      current.unanswered.clear();
      reply(current, Status.FAILED, List.of(), 0);
    } else if (!ready.isEmpty()) {
      reply(current, Status.DONE, ready, nextGroup);
    }
    if (current.released && current.unanswered.isEmpty()) {
      round = null;
    }
  }

  private static void reply(Round to, Status status, List<Leader> leaders, int nextGroup) {
    Kind kind = to.released ? Kind.RELEASE : Kind.HOLD;
    LaneArchive.send(
        to.router,
        new ArchiveReply(
            to.id, kind, status, leaders, nextGroup, ReplaySettings.NONE, new byte[0]));
  }
}
