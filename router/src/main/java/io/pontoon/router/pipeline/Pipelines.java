package io.pontoon.router.pipeline;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.BatchSize;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.locality.UsageObserver;
import io.pontoon.router.message.TrackingOptions;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientTracking;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Queues the steps of one loop's connections, and sends their runs at each tick. */
@NullMarked
public final class Pipelines {
  /**
   * The longest pipeline whose keys count as used together. A longer pipeline is assumed to be a
   * batch of unrelated commands.
   */
  private static final int OBSERVED_STEPS_MAX = 8;

  private final RouterLoop loop;
  private final ClusterClient cluster;
  final TransactionCoordinator coordinator;
  private final RetryDriver<PlannedTransaction> planned;
  private final ReservedRuns reserved;
  private final HeldReads held;
  private final RunPlan plan = new RunPlan();
  private final Continuations continuations;

  /** Pipelines that may be able to begin a run. */
  private final ArrayDeque<Pipeline> scheduled = new ArrayDeque<>();

  /** Pipelines that wait for the next round of reservations. */
  private final ArrayDeque<Pipeline> unreserved = new ArrayDeque<>();

  final DeferredRuns deferred;

  /** The total size of the steps of all pipelines. */
  long bytes;

  public Pipelines(
      RouterLoop loop,
      FanOut fanOut,
      TransactionCoordinator coordinator,
      RetryDriver<PlannedTransaction> planned) {
    this.planned = planned;
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.coordinator = coordinator;
    this.reserved = new ReservedRuns(loop);
    this.held = new HeldReads(loop);
    this.continuations = new Continuations(loop, this, plan, fanOut);
    this.deferred = new DeferredRuns(loop, this::start);
  }

  /** Queues a step after the earlier commands of its client. There must be a cluster map. */
  public void add(Step step) {
    ClientContext client = step.request.client();
    Pipeline pipeline = client.queue() instanceof Pipeline own ? own : new Pipeline(this, client);
    client.queued(pipeline, step.request.reply());
    pipeline.add(step);
  }

  /** Bytes of the queued commands of all connections. */
  public long bytes() {
    return bytes;
  }

  void schedule(Pipeline pipeline) {
    if (!pipeline.scheduled) {
      pipeline.scheduled = true;
      scheduled.add(pipeline);
      loop.wake();
    }
  }

  /** At the start of a tick: sends the runs whose keys are reserved, and begins new ones. */
  public void flush() {
    long now = loop.now();
    plan.preferredBytes = cluster.batchSize().bytes(now);
    reserved.sendIfReserved(now);
    if (!unreserved.isEmpty() && reserved.hasRoom(now)) {
      while (!unreserved.isEmpty()) {
        scheduled.addFirst(unreserved.removeLast());
      }
    }
    for (Pipeline next = scheduled.poll(); next != null; next = scheduled.poll()) {
      start(next);
    }
    deferred.flush(now);
    reserved.reserve(now);
  }

  private void start(Pipeline pipeline) {
    pipeline.scheduled = false;
    Run run = pipeline.trimmedRun();
    if (run != null) {
      continuations.extend(run);
    } else if (pipeline.isReady()
        && !pipeline.awaitsCommands()
        && !pipeline.failOverdue(cluster, loop.now())) {
      coordinator.endings().sendCommits();
      begin(pipeline, loop.now());
    }
  }

  private void begin(Pipeline pipeline, long now) {
    List<Step> steps = pipeline.steps;
    if (steps.getFirst().finishes) {
      pipeline.takeFirst().finish();
      return;
    }
    int limit = steps.size() == 1 ? 1 : runLimit(pipeline);
    boolean reserves = pipeline.mayReserve && continuations.expectsOtherGroups(pipeline);
    Step first = steps.getFirst();
    if (limit == 1 && !reserves && first.is(StepTrait.PLAIN) && !first.needsPlan()) {
      first.group = first.route(cluster.table()); // for timeouts
      endFullBatch(first.group);
      alone(pipeline);
      return;
    }
    plan.route(steps, limit, cluster.table());
    plan.choose(pipeline.client.areRepliesShort(), pipeline.mayReserve);
    observe(pipeline);
    endFullBatch(first.group);
    if (reserves && continuations.continuedRound(pipeline, first, RunPlan.Kind.RESERVED) != null) {
      plan.preferReserved();
    }
    switch (plan.kind) {
      case ALONE -> alone(pipeline);
      case READS -> read(pipeline, Math.min(plan.count, pipeline.readLimit));
      case GROUP -> toGroup(pipeline, plan.count);
      case TRANSACTION -> coordinator.runAsOne(join(pipeline, plan.count), now);
      case PLANNED -> planned.run(PlannedRun.of(join(pipeline, plan.count)));
      case RESERVED -> reserve(pipeline, plan.count, now);
    }
  }

  private void endFullBatch(int group) {
    GroupLink link =
        plan.preferredBytes == BatchSize.ANY || group <= 0 ? null : cluster.link(group);
    if (link != null) {
      link.endBatchAt(plan.preferredBytes / 2);
    }
  }

  /**
   * Executes the pipeline's first step by itself. The step is still sent as a run of one if its
   * group may defer it, if it may read linked keys, or if later steps may continue its run.
   */
  private void alone(Pipeline pipeline) {
    Step step = pipeline.steps.getFirst();
    if (step.group > 0
        && step.is(StepTrait.REACHES_LINKS)
        && step.is(StepTrait.READ)
        && runLimit(pipeline) > 1) {
      read(pipeline, 1);
    } else if (step.group > 0
        && step.is(StepTrait.PLAIN)
        && step.is(StepTrait.READ)
        && !step.goesAlone
        && headFlags(pipeline) == 0
        && continuations.continuedRound(pipeline, step, RunPlan.Kind.READS) != null) {
      read(pipeline, 1);
    } else if (step.group > 0
        && step.is(StepTrait.PLAIN)
        && !step.goesAlone
        && (step.request.spec().isWrite()
            ? headFlags(pipeline) != 0
                || continuations.continuedRound(pipeline, step, RunPlan.Kind.GROUP) != null
            : step.is(StepTrait.READ) && headFlags(pipeline) != 0)) {
      toGroup(pipeline, 1);
    } else {
      pipeline.takeFirst().runAlone();
    }
  }

  private void read(Pipeline pipeline, int count) {
    Run run = pipeline.begin(count, 1);
    continuations.send(run, new ReadRun(run, held));
  }

  /** The flags of the first step of a run for one group. */
  private int headFlags(Pipeline pipeline) {
    boolean defers =
        pipeline.steps.getFirst().isDeferrable()
            && pipeline.client.tracking() == null
            && runLimit(pipeline) > 1;
    return defers ? CommandCodec.DEFERRABLE : 0;
  }

  /**
   * Reports a pipeline's keys as used together, so that placement can keep them in one group. The
   * commands of one caller's short pipeline usually belong together, like those of a MULTI block;
   * Sidekiq, for example, enqueues jobs with such pipelines. On a shared connection, neighbouring
   * commands may have nothing in common.
   */
  private void observe(Pipeline pipeline) {
    List<Step> steps = pipeline.steps;
    if ((plan.kind != RunPlan.Kind.GROUP && plan.kind != RunPlan.Kind.RESERVED)
        || plan.count > OBSERVED_STEPS_MAX
        || plan.count < steps.size()
        || pipeline.linger.isShared()) {
      return;
    }
    UsageObserver usage = loop.usage();
    usage.beginPipeline();
    for (Step step : steps) {
      if (!step.is(StepTrait.PLAIN)) {
        return;
      }
      usage.addToPipeline(step.request.spec(), step.request.args());
    }
    usage.endPipeline();
  }

  /**
   * The most steps in this pipeline's next run. Runs are limited when the client traces its
   * replies, since each reply names the replica that sent it, and with CLIENT TRACKING NOLOOP,
   * which sends a marker after each write.
   */
  private int runLimit(Pipeline pipeline) {
    ClientContext client = pipeline.client;
    if (cluster.table().map().version() < ClusterVersion.RUNS || client.state().trace) {
      return 1;
    }
    ClientTracking tracking = client.tracking();
    if (tracking == null || !tracking.options.has(TrackingOptions.Flag.NOLOOP)) {
      return RunPlan.STEPS_MAX;
    }
    int reads = 0;
    while (reads < pipeline.steps.size() && pipeline.steps.get(reads).is(StepTrait.READ)) {
      reads++;
    }
    return Math.max(1, reads);
  }

  private void reserve(Pipeline pipeline, int count, long now) {
    List<Step> steps = pipeline.steps.subList(0, count);
    if (!hasRoomToReserve(pipeline, steps)) {
      return;
    }
    // A single step is worth a reservation only if others are expected to follow it.
    int admitted = reserved.admitted(steps, now);
    if (admitted < Math.min(2, count)) {
      pipeline.mayReserve = false;
      begin(pipeline, now);
      return;
    }
    Run run = pipeline.begin(admitted, 1);
    continuations.open(run, RunPlan.Kind.RESERVED);
    if (run.end == null) {
      pipeline.linger.sent(pipeline.steps.size());
    }
    reserved.add(run, admitted, mayBeJoint(pipeline));
  }

  /** Appends steps to a reserved run, as far as their leaders can take part in the next round. */
  boolean reserveBehind(Run run, List<Step> steps) {
    int admitted = hasRoomToReserve(run.pipeline, steps) ? reserved.admitted(steps, loop.now()) : 0;
    if (admitted > 0) {
      run.grow(steps.subList(0, admitted).toArray(new Step[0]), 1);
      reserved.add(run, admitted, mayBeJoint(run.pipeline));
    }
    return admitted > 0;
  }

  /** A joint round would delay the next part, if that needs another lane. */
  private boolean mayBeJoint(Pipeline pipeline) {
    return !continuations.expectsOtherGroups(pipeline) || reserved.hasOneLane();
  }

  /** If the next round has no room for the steps, the pipeline is examined again when it has. */
  private boolean hasRoomToReserve(Pipeline pipeline, List<Step> steps) {
    boolean hasRoom = reserved.hasRoom(steps, mayBeJoint(pipeline), loop.now());
    if (!hasRoom) {
      pipeline.scheduled = true;
      unreserved.add(pipeline);
    }
    return hasRoom;
  }

  /**
   * Sends a run to one group. Like any single command, its first step may wait for locks, and is
   * rerouted if its slot has moved.
   */
  private void toGroup(Pipeline pipeline, int count) {
    GroupLink link = cluster.link(pipeline.steps.getFirst().group);
    if (link == null) {
      pipeline.takeFirst().request.fail("CLUSTERDOWN Hash slot not served");
      return;
    }
    int flags = headFlags(pipeline);
    Run run = pipeline.begin(count, count + 1);
    Step first = pipeline.steps.getFirst();
    if (count == 1) {
      first.send(flags);
    } else {
      sendTogether(run, link, flags);
    }
    if ((count > 1 || first.isWrite()) && !run.isClosed) {
      continuations.open(run, RunPlan.Kind.GROUP);
      run.sent(run.steps().getLast(), link);
    }
    run.landed();
  }

  private static void sendTogether(Run run, GroupLink link, int headFlags) {
    int flags = headFlags;
    Step[] steps = run.steps().toArray(new Step[0]);
    int bytes = 0;
    for (Step step : steps) {
      bytes += step.bytes();
    }
    link.keepTogether(bytes);
    for (Step step : steps) {
      if (step.group == link.group()) {
        step.send(link, flags, false);
      } else {
        run.follows(step);
      }
      flags = CommandCodec.NO_WAIT | CommandCodec.FOLLOWS;
    }
  }

  /** Begins a run that is one transaction, and returns its commands. */
  private List<TransactionCoordinator.Command> join(Pipeline pipeline, int count) {
    List<TransactionCoordinator.Command> commands = new ArrayList<>(count);
    for (Step step : pipeline.steps.subList(0, count)) {
      Request request = step.request;
      step.joined();
      ReplySink sink = new Joined(step);
      if (request.spec().isWrite()) {
        loop.cachedReads().wrote(request.spec(), request.args());
        sink = loop.cachedReads().afterWrite(request.spec(), request.args(), sink);
      }
      commands.add(
          new TransactionCoordinator.Command(
              request.session(), request.spec(), request.args(), sink));
    }
    pipeline.begin(count, count).isTransaction = true;
    pipeline.linger.sent(pipeline.steps.size());
    return commands;
  }

  /**
   * Receives the reply to a step that is sent in a shared transaction. If the transaction fails as
   * a whole, each of its steps is then executed alone.
   */
  private record Joined(Step step) implements ReplySink {
    @Override
    public Timing timing() {
      return step.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return step.consumer();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      step.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      step.onError(failure);
    }

    @Override
    public void onMoved() {
      step.goesAlone = true;
      step.onMoved();
    }
  }
}
