package io.pontoon.router.pipeline;

import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.state.CommandQueue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one connection, in the order sent. A run of them begins when all earlier commands of
 * the connection have their replies. What arrives meanwhile makes up the next run. Used on the
 * connection's loop.
 */
@NullMarked
final class Pipeline implements CommandQueue {
  /** The connection's next command waits while this many bytes are queued. */
  private static final int BYTES_MAX = 4 * RunPlan.BYTES_MAX;

  /**
   * While a run is being continued, the limit is what arrives at 125 MB/s in one of its rounds, up
   * to the size of all its parts. The loop's own bound on queued bytes still applies.
   */
  private static final int NANOS_PER_BYTE = 8;

  private static final int CONTINUED_BYTES_MAX = Continuations.PARTS_MAX * RunPlan.BYTES_MAX;

  private static final String OVERDUE =
      "CLUSTERDOWN The cluster is down: an earlier command of this connection has timed out, and"
          + " this one has exceeded its deadline while waiting for it; not executed";

  final ClientContext client;

  /** The queued steps, beginning with those of the run in flight. */
  final ArrayList<Step> steps = new ArrayList<>(0);

  final Linger linger;
  private final Pipelines pipelines;
  private long bytes;

  private @Nullable Run run;

  /** Whether the pipeline is in its loop's list of pipelines to examine. */
  boolean scheduled;

  /**
   * The round of {@link DeferredRuns} that has resent the run in flight; null unless a group had
   * deferred that run.
   */
  DeferredRuns.@Nullable Round retry;

  /** The group that has deferred this pipeline's run in flight; 0 for none. */
  private int deferredBy;

  /** False after a reservation of keys has failed. The next run must then not try a reservation. */
  boolean mayReserve = true;

  /** The most reads in one run; it shrinks when reads must be repeated. */
  int readLimit = RunPlan.STEPS_MAX;

  /** For so many runs, reads are not continued, because that has made some repeat. */
  int unorderedReads;

  /** The length of the next such pause. */
  int readPause;

  /** Until this time, runs reserve their keys so that they can continue in any group. */
  long reservesUntil;

  /** The groups at which commands have timed out since the pipeline was last empty. */
  private final BitSet silent = new BitSet(0);

  private boolean hasTimedOut;

  /**
   * The group of the step that was most recently removed from the pipeline, or that is currently
   * failing.
   */
  private int lastGroup;

  Pipeline(Pipelines pipelines, ClientContext client) {
    this.pipelines = pipelines;
    this.client = client;
    this.reservesUntil = client.loop().now();
    this.linger = new Linger(client.loop(), () -> pipelines.schedule(this));
  }

  void add(Step step) {
    if (steps.isEmpty() && hasTimedOut) {
      hasTimedOut = false;
      silent.clear();
    }
    step.pipeline = this;
    steps.add(step);
    count(step, 1);
    if (run == null || run.isOpen()) {
      pipelines.schedule(this);
    }
  }

  void addFirst(Step step) {
    steps.addFirst(step);
    count(step, 1);
    pipelines.schedule(this);
  }

  private void count(Step step, int sign) {
    int change = sign * step.request.args().array().length;
    bytes += change;
    pipelines.bytes += change;
  }

  @Override
  public boolean isFull() {
    if (bytes <= BYTES_MAX) {
      return false;
    }
    OpenEnd end = run == null || run.isClosed ? null : run.end;
    return end == null
        || bytes > Math.min(CONTINUED_BYTES_MAX, end.round.shortestNanos() / NANOS_PER_BYTE);
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void close() {
    pipelines.schedule(this);
  }

  @Override
  public void answered(boolean timedOut) {
    if (timedOut) {
      hasTimedOut = true;
      silent.set(Math.max(0, lastGroup));
    }
    if (run == null && !steps.isEmpty()) {
      pipelines.schedule(this);
    }
  }

  /** Whether a run can begin. Drops the steps of a client that has been disconnected. */
  boolean isReady() {
    if (run == null && client.isClosed()) {
      steps.forEach(step -> count(step, -1));
      steps.clear();
    }
    return run == null
        && !steps.isEmpty()
        && client.replies().isNext(steps.getFirst().request.reply().whole());
  }

  /** Whether the next run waits for more commands. If so, the pipeline is scheduled again. */
  boolean awaitsCommands() {
    return linger.waits(steps.size());
  }

  /**
   * Fails the overdue steps at the head of the pipeline, once an earlier command has timed out. A
   * step is failed if its deadline has passed and its group is unreachable or has timed out.
   * Otherwise these steps would be sent one after the other, each with a new deadline. Returns
   * whether any step was failed.
   */
  boolean failOverdue(ClusterClient cluster, long now) {
    int count = 0;
    while (hasTimedOut && count < steps.size() && isDoomed(steps.get(count), cluster, now)) {
      steps.get(count++).done = true;
    }
    if (count == 0) {
      return false;
    }
    List<Step> failed = List.copyOf(steps.subList(0, count));
    remove(count);
    for (Step step : failed) {
      lastGroup = step.group;
      step.request.fail(OVERDUE);
    }
    return true;
  }

  private boolean isDoomed(Step step, ClusterClient cluster, long now) {
    if (step.finishes || now - step.request.reply().since < cluster.deadline()) {
      return false;
    }
    step.group = step.needsPlan() ? Step.ALONE : step.route(cluster.table());
    GroupLink link = cluster.link(step.group);
    return link == null || link.leader() == 0 || silent.get(step.group);
  }

  /** Takes out the first step, which its handler will answer. */
  Step takeFirst() {
    Step first = steps.getFirst();
    first.done = true;
    lastGroup = first.group;
    remove(1);
    return first;
  }

  /**
   * Begins a run of the next {@code count} steps. The run ends when {@link Run#landed} has been
   * called {@code replies} times.
   */
  Run begin(int count, int replies) {
    Run begun = new Run(this, count, replies);
    for (int i = 0; i < count; i++) {
      steps.get(i).run = begun;
      steps.get(i).part = 0;
    }
    run = begun;
    mayReserve = true;
    unorderedReads = Math.max(0, unorderedReads - 1);
    return begun;
  }

  /** Called when a group has neither executed nor refused a step. */
  void notTried(Step step) {
    mayReserve &= !step.equals(steps.getFirst());
  }

  /** Called when a group has postponed the run's first step to a later log entry. */
  void deferred(Step step) {
    deferredBy = step.group;
    client.admission().deferred();
    notTried(step);
  }

  boolean isRunning() {
    return run != null;
  }

  /** Returns the run in flight, after removing its answered steps if it may be continued. */
  @Nullable Run trimmedRun() {
    if (run != null && run.isOpen()) {
      int answered = 0;
      while (answered < run.count - 1 && steps.get(answered).done) {
        answered++;
      }
      run.count -= answered;
      remove(answered);
    }
    return run;
  }

  /** Whether steps wait behind the run in flight, and the connection's state lets them join it. */
  boolean mayContinue() {
    return run != null
        && run.isOpen()
        && run.count < steps.size()
        && retry == null
        && !hasTimedOut
        && !client.isClosed();
  }

  /** Has the loop's next tick examine this pipeline. */
  void schedule() {
    pipelines.schedule(this);
  }

  /** Called when a step is about to get an error. */
  void failing(Step step) {
    lastGroup = step.group;
  }

  /** Called when the run in flight has all its results. */
  void ended(Run ended) {
    finishSteps(ended.count);
    linger.landed(ended, steps.size());
    if (ended.isTransaction && linger.expectsCallers()) {
      pipelines.coordinator.endings().holdCommits();
    }
    remove(ended.count);
    run = null;
    if (retry != null || deferredBy > 0) {
      pipelines.deferred.landed(this, deferredBy);
      deferredBy = 0;
    }
    if (!steps.isEmpty()) {
      pipelines.schedule(this);
    }
  }

  /**
   * Finishes the first {@code count} steps in order, which publishes their messages. Stops after a
   * step that could not send all its messages immediately.
   */
  private void finishSteps(int count) {
    for (int i = 0; i < count && (steps.get(i).done || steps.get(i).finishes); i++) {
      Step step = steps.get(i);
      if (!step.done) {
        step.done = true;
        step.finish();
        if (step.hasUnsentMessages()) {
          return;
        }
      }
    }
  }

  /** Removes the steps that are done from among the first {@code count} steps. */
  void remove(int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Step step = steps.get(i);
      if (step.done) {
        count(step, -1);
      } else {
        steps.set(kept++, step);
      }
    }
    if (kept == 0 && count == steps.size()) {
      steps.clear();
    } else {
      steps.subList(kept, count).clear();
    }
  }
}
