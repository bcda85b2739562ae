package io.pontoon.router.pipeline;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.BatchSize;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.pipeline.RunPlan.Kind;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.scatter.FanOut;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Appends a connection's new steps to its run in flight, so that they do not wait for its replies.
 * Reads and runs over several groups are continued only while rounds are slow. The result is that
 * of one long run, which is sent in parts. Groups check the order of logged parts (see {@link
 * OpenEnd}), and {@link ReadRun} that of reads. Used on one loop.
 */
@NullMarked
final class Continuations {
  /** This also bounds the commands whose outcome is unknown when a group stops answering. */
  static final int PARTS_MAX = 3 * RoundTime.PARTS;

  /**
   * For this many rounds after a connection's commands have overlapped in several groups, its runs
   * reserve their keys even if they begin in one group. Only such a run can continue in others.
   */
  private static final int RESERVING_ROUNDS = 4;

  private final RouterLoop loop;
  private final ClusterClient cluster;
  private final Pipelines pipelines;
  private final RunPlan plan;
  private final FanOut fanOut;

  Continuations(RouterLoop loop, Pipelines pipelines, RunPlan plan, FanOut fanOut) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.pipelines = pipelines;
    this.plan = plan;
    this.fanOut = fanOut;
  }

  /** The round of a run that begins with this step; null unless the run is worth continuing. */
  @Nullable RoundTime continuedRound(Pipeline pipeline, Step first, Kind kind) {
    int group = first.group == Step.SEVERAL ? cluster.table().owners()[0] : first.group;
    GroupLink link = cluster.link(group);
    if (link == null) {
      return null;
    }
    RoundTime round = kind == Kind.READS ? link.readRound() : link.writeRound();
    boolean pays =
        (round.isSlow() || (kind == Kind.GROUP && hasSeveralCallers(pipeline)))
            && (kind == Kind.READS
                ? pipeline.unorderedReads == 0
                : plan.preferredBytes == BatchSize.ANY)
            && cluster.table().map().version() >= ClusterVersion.CONTINUED_RUNS
            && pipeline.client.tracking() == null
            && !pipeline.client.state().trace;
    return pays ? round : null;
  }

  /**
   * Callers that share a connection gain even from fast rounds, because client, router and nodes
   * then work at the same time. A bulk load would only delay other clients with more in flight.
   */
  private static boolean hasSeveralCallers(Pipeline pipeline) {
    return pipeline.steps.size() > 1 && pipeline.bytes() <= RunPlan.BYTES_MAX / 2;
  }

  /** Whether the pipeline's next run should reserve its keys, although it is for one group. */
  boolean expectsOtherGroups(Pipeline pipeline) {
    return loop.now() - pipeline.reservesUntil < 0;
  }

  /** Lets later steps join a run that is about to be sent, if that pays. */
  void open(Run run, Kind kind) {
    RoundTime round = continuedRound(run.pipeline, run.steps().getFirst(), kind);
    if (round != null) {
      run.end = new OpenEnd(kind, round, loop.now());
      partBegun(run, run.end);
    }
  }

  /** Sends the first part of a run of reads. */
  void send(Run run, ReadRun reads) {
    open(run, Kind.READS);
    if (run.end != null) {
      run.end.reads = reads;
    }
    reads.send(fanOut);
  }

  /** {@link ReservedRuns} spaces the parts of reserved runs, because they share its rounds. */
  private void partBegun(Run run, OpenEnd end) {
    // Steps that did not fit need only wait until this part's batch has left.
    boolean isFull = run.count < run.pipeline.steps.size();
    boolean isSpaced = !isFull && end.kind != Kind.RESERVED;
    end.nextPartAt = loop.now() + (isSpaced ? end.round.spacingNanos() : 1);
    if (isFull) {
      retryLater(run, end);
    }
  }

  private void retryLater(Run run, OpenEnd end) {
    if (!end.hasTimer) {
      end.hasTimer = true;
      loop.later(
          end.nextPartAt - loop.now(),
          () -> {
            end.hasTimer = false;
            run.pipeline.schedule();
          });
    }
  }

  /** Sends the steps behind a run, now or after a timer, unless they must wait for its end. */
  void extend(Run run) {
    Pipeline pipeline = run.pipeline;
    OpenEnd end = run.end;
    if (end == null
        || !pipeline.mayContinue()
        || run.part - pipeline.steps.getFirst().part + 1 >= PARTS_MAX) {
      return;
    }
    if (loop.now() - end.nextPartAt < 0) {
      retryLater(run, end);
      return;
    }
    List<Step> behind = pipeline.steps.subList(run.count, pipeline.steps.size());
    Step last = run.steps().getLast();
    if (last.request.reply().hasUnqueuedBefore(behind.getFirst().request.reply())
        || continuedRound(pipeline, last, end.kind) == null
        || !end.isHealthy()) {
      return;
    }
    plan.route(behind, RunPlan.STEPS_MAX, cluster.table());
    // Later in the round, reads are answered sooner if they wait and then skip the log.
    boolean takesReads = loop.now() - end.wroteAt < end.round.shortestNanos() / 2;
    int count =
        plan.continuing(end.kind, last.group, pipeline.client.areRepliesShort(), takesReads);
    Step[] steps = behind.subList(0, count).toArray(new Step[0]);
    if (count == 0) {
      cannotContinue(run, end, behind.getFirst());
    } else if (append(run, end, steps)) {
      loop.counters().continuations.increment();
      pipeline.linger.markShared();
    }
  }

  private void cannotContinue(Run run, OpenEnd end, Step next) {
    boolean isElsewhere = next.group != run.steps().getLast().group;
    if (end.kind == Kind.GROUP && isElsewhere && end.round.isSlow() && plan.mayBeReserved()) {
      crossed(run.pipeline, end);
    }
    // Reads may still join together with a write that arrives behind them.
    if (end.kind == Kind.READS || !next.is(StepTrait.READ)) {
      run.close();
    }
  }

  private void crossed(Pipeline pipeline, OpenEnd end) {
    pipeline.reservesUntil = loop.now() + RESERVING_ROUNDS * end.round.shortestNanos();
  }

  private boolean append(Run run, OpenEnd end, Step[] steps) {
    if (end.reads != null) {
      return appendReads(run, end, end.reads, steps);
    } else if (Arrays.stream(steps).anyMatch(each -> each.bytes() > each.largeFrom())) {
      return false;
    } else if (!Arrays.stream(steps).allMatch(each -> each.is(StepTrait.READ))) {
      end.wroteAt = loop.now();
    }
    return end.kind == Kind.GROUP ? appendToLog(run, end, steps) : appendReserved(run, end, steps);
  }

  private boolean appendReads(Run run, OpenEnd end, ReadRun before, Step[] steps) {
    if (steps.length > run.pipeline.readLimit) {
      return false;
    }
    pipelines.coordinator.endings().sendCommits();
    run.grow(steps, 1);
    ReadRun reads = before.next(steps);
    end.reads = reads;
    partBegun(run, end);
    reads.send(fanOut);
    return true;
  }

  private boolean appendToLog(Run run, OpenEnd end, Step[] steps) {
    GroupLink link = cluster.link(steps[0].group);
    int bytes = OpenEnd.MARKER_BYTES + Arrays.stream(steps).mapToInt(Step::bytes).sum();
    if (link == null || !link.hasRoom(bytes)) {
      return false;
    }
    pipelines.coordinator.endings().sendCommits();
    link.keepTogether(bytes);
    if (!end.addMarker(link, false, loop.now())) {
      return false;
    }
    run.grow(steps, steps.length + 1);
    for (Step step : steps) {
      step.send(link, CommandCodec.NO_WAIT | CommandCodec.FOLLOWS, false);
    }
    partBegun(run, end);
    run.sent(steps[steps.length - 1], link);
    run.landed();
    return true;
  }

  private boolean appendReserved(Run run, OpenEnd end, Step[] steps) {
    int group = run.steps().getLast().group;
    if (Arrays.stream(steps).anyMatch(each -> each.group != group)
        || (run.part == 0 && run.steps().stream().anyMatch(each -> each.group != group))) {
      crossed(run.pipeline, end);
    } else if (!expectsOtherGroups(run.pipeline)) {
      run.close(); // A run for one group needs no reservations.
      return false;
    }
    pipelines.coordinator.endings().sendCommits();
    if (!pipelines.reserveBehind(run, List.of(steps))) {
      return false;
    }
    partBegun(run, end);
    return true;
  }
}
