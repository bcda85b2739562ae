package io.pontoon.router.pipeline;

import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.metrics.RoundTime;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.BatchSize;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.scatter.FanOut;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Appends a connection's new steps to its run in flight while rounds are slow, so that they do not
 * wait for its replies. The result is that of one long run, which is sent in parts. Used on one
 * loop.
 *
 * <p>A part of a run for one group names the last command of the part before it, and the group
 * executes it only if it has executed that command. A part of a {@link ReadRun} is checked by the
 * router.
 */
@NullMarked
final class Continuations {
  /** This also bounds the commands whose outcome is unknown when a group stops answering. */
  private static final int PARTS_MAX = 2 * RoundTime.PARTS;

  private static final int FLAGS = CommandCodec.NO_WAIT | CommandCodec.FOLLOWS;

  /** The steps behind the marker have the same outcome, and handle it. */
  private static final ReplySink MARKER =
      new ReplySink() {
        @Override
        public void onReply(byte[] from, int offset, int length) {}

        @Override
        public void onError(Failure failure) {}

        @Override
        public boolean isForClient() {
          return false;
        }

        @Override
        public ReplyConsumer consumer() {
          return ReplyConsumer.IN_PLACE;
        }
      };

  /** The last part of a run that can be continued. */
  sealed interface Part {
    RoundTime round();
  }

  private record Logged(GroupLink link, GroupLink.Position last) implements Part {
    @Override
    public RoundTime round() {
      return link.writeRound();
    }
  }

  private record Reads(ReadRun reads, RoundTime round) implements Part {}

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

  /** Whether a run through this group's log would be worth continuing. */
  boolean paysForWrites(Pipeline pipeline, int group) {
    GroupLink link = cluster.link(group);
    return link != null
        && link.writeRound().isSlow()
        && plan.preferredBytes == BatchSize.ANY
        && isPermitted(pipeline);
  }

  /** Whether a run of reads that begins with this step would be worth continuing. */
  boolean paysForReads(Pipeline pipeline, Step first) {
    RoundTime round = readRound(first);
    return round != null && round.isSlow() && pipeline.unorderedReads == 0 && isPermitted(pipeline);
  }

  private @Nullable RoundTime readRound(Step step) {
    int[] groups = cluster.table().owners();
    GroupLink link = cluster.link(step.group == Step.SEVERAL ? groups[0] : step.group);
    return link == null ? null : link.readRound();
  }

  private boolean isPermitted(Pipeline pipeline) {
    return cluster.table().map().version() >= ClusterVersion.CONTINUED_RUNS
        && pipeline.client.tracking() == null
        && !pipeline.client.state().trace;
  }

  /** Notes that a run's last step has just been added to the link, as an ordered command. */
  void sentToLog(Run run, GroupLink link) {
    Step last = run.steps().getLast();
    last.endsPart = true;
    boolean isOpen = !run.isClosed && last.mayBeContinued();
    sent(run, isOpen ? new Logged(link, link.lastAdded()) : null);
  }

  /** Sends reads as a part of their run. */
  void send(Run run, ReadRun reads) {
    RoundTime round = readRound(run.steps().getLast());
    boolean isOpen = round != null && paysForReads(run.pipeline, run.steps().getLast());
    sent(run, round != null && isOpen ? new Reads(reads, round) : null);
    reads.send(fanOut);
  }

  private void sent(Run run, @Nullable Part part) {
    run.parts++;
    run.lastPart = part;
    // Steps that did not fit need only wait until this part's batch has left.
    boolean isFull = run.count < run.pipeline.steps.size();
    if (part != null) {
      run.nextPartAt = loop.now() + (isFull ? 1 : part.round().spacingNanos());
      if (isFull) {
        retryLater(run);
      }
    }
  }

  private boolean isWhole(Step step) {
    return step.bytes() <= cluster.large().largeFrom();
  }

  /** Sends the steps behind a run, now or after a timer, unless they must wait for its end. */
  void extend(Run run) {
    Pipeline pipeline = run.pipeline;
    Part part = run.lastPart;
    if (part == null || run.parts >= PARTS_MAX || !pipeline.mayContinue()) {
      return;
    }
    if (loop.now() - run.nextPartAt < 0) {
      retryLater(run);
      return;
    }
    List<Step> behind = pipeline.steps.subList(run.count, pipeline.steps.size());
    Step last = run.steps().getLast();
    if (last.done || last.request.reply().hasUnqueuedBefore(behind.getFirst().request.reply())) {
      return;
    }
    plan.choose(
        behind, RunPlan.STEPS_MAX, cluster.table(), pipeline.client.areRepliesShort(), true);
    Step[] next = behind.subList(0, plan.count).toArray(new Step[0]);
    boolean areReads = plan.isOfReads(next[0]);
    if (part instanceof Reads(ReadRun before, RoundTime _) && areReads) {
      extendReads(run, before, next);
    } else if (part instanceof Logged logged && plan.isForLogOf(last.group, next)) {
      extendLog(run, logged, last, next);
    } else if (!areReads) {
      run.close(); // Only reads may still become part of another kind of run.
    }
  }

  private void retryLater(Run run) {
    if (!run.hasTimer) {
      run.hasTimer = true;
      loop.later(
          run.nextPartAt - loop.now(),
          () -> {
            run.hasTimer = false;
            pipelines.schedule(run.pipeline);
          });
    }
  }

  private void extendReads(Run run, ReadRun before, Step[] steps) {
    if (steps.length <= run.pipeline.readLimit && paysForReads(run.pipeline, steps[0])) {
      loop.counters().continuations.increment();
      pipelines.coordinator.endings().sendCommits();
      run.grow(steps, 1);
      send(run, before.next(steps));
    }
  }

  private void extendLog(Run run, Logged before, Step last, Step[] steps) {
    GroupLink link = before.link;
    Predecessor predecessor = link.predecessor(before.last, last.isWrite());
    if (predecessor == null || !paysForWrites(run.pipeline, link.group())) {
      return;
    }
    int bytes = CommandCodec.sizeBound(predecessor.args());
    for (Step step : steps) {
      bytes += step.bytes();
      if (!isWhole(step) || !link.hasRoom(bytes)) {
        return;
      }
    }
    loop.counters().continuations.increment();
    pipelines.coordinator.endings().sendCommits();
    link.keepTogether(bytes);
    if (link.add(Predecessor.ROW.id(), FLAGS, true, null, predecessor.args(), MARKER, loop.now())) {
      run.grow(steps, steps.length + 1);
      for (Step step : steps) {
        step.send(link, FLAGS, false);
      }
      sentToLog(run, link);
      run.landed();
    }
  }
}
