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
 * the connection have their replies, or behind a run whose keys are reserved. What arrives
 * meanwhile makes up the next run. Used on the connection's loop.
 */
@NullMarked
final class Pipeline implements CommandQueue {
  /** With so many bytes queued the connection's next command waits. */
  private static final int BYTES_MAX = 4 * RunPlan.BYTES_MAX;

  private static final String OVERDUE =
      "CLUSTERDOWN The cluster is down: an earlier command of this connection has timed out, and"
          + " the deadline of this one has passed behind it; not executed";

  final ClientContext client;

  /** Those of the runs in flight are first, except for {@link #unsent} ones. */
  final ArrayList<Step> steps = new ArrayList<>(0);

  final Linger linger;
  private final Pipelines pipelines;
  private long bytes;

  /** The oldest run in flight, and the one that was sent behind it. */
  private @Nullable Run run;

  private @Nullable Run next;

  /** The steps in front of {@link #run} that the run before it has left. */
  private int unsent;

  /** Whether a step of the runs in flight publishes in parts; later ones finish after its reply. */
  private boolean isPublishing;

  /** Whether it is in its loop's list of pipelines to look at. */
  boolean scheduled;

  /** The round of its run in flight, if that was deferred before. */
  DeferredRuns.@Nullable Round retry;

  /** The group that has deferred its run in flight; 0 for none. */
  private int deferredBy;

  /** False when the next run must not try a reservation, since one has failed. */
  boolean mayReserve = true;

  /** The most reads in one run; it shrinks when reads must be repeated. */
  int readLimit = RunPlan.STEPS_MAX;

  /** The groups at which commands have timed out since the pipeline was last empty. */
  private final BitSet silent = new BitSet(0);

  private boolean hasTimedOut;

  /** The group of the step that left last, or is failing now. */
  private int lastGroup;

  Pipeline(Pipelines pipelines, ClientContext client) {
    this.pipelines = pipelines;
    this.client = client;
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
    if (run == null || mayFollow()) {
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
    return bytes > BYTES_MAX;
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

  /**
   * After a timeout, fails the first steps that are overdue and would meet the same trouble. Each
   * would otherwise get a deadline of its own, one after the other. Returns whether any has failed.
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
    step.group = step.route(cluster.table());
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

  /** Whether the steps behind the run in flight should be sent now. */
  boolean mayFollow() {
    return run != null
        && run.mayBeFollowed
        && next == null
        && unsent == 0
        && !hasTimedOut
        && !client.isClosed()
        && Linger.overlaps(run.count, steps.size() - run.count);
  }

  /** Has the waiting steps sent if they {@link #mayFollow}. */
  void offerNextRun() {
    if (mayFollow()) {
      pipelines.schedule(this);
    }
  }

  /** The steps that are in no run, if it {@link #mayFollow}. */
  List<Step> waiting() {
    return run == null ? steps : steps.subList(run.count, steps.size());
  }

  /** The run in flight cannot be followed by the steps that wait. */
  void awaitRun() {
    if (run != null) {
      run.mayBeFollowed = false;
    }
  }

  /** The next {@code count} steps are sent; {@link Run#landed} follows {@code replies} times. */
  Run begin(int count, int replies) {
    Run begun = new Run(this, count, replies);
    int first = run == null ? 0 : run.count;
    for (int i = 0; i < count; i++) {
      steps.get(first + i).run = begun;
    }
    if (run == null) {
      run = begun;
    } else {
      run.mayBeFollowed = false;
      next = begun;
    }
    mayReserve = true;
    return begun;
  }

  int firstStepOf(Run of) {
    return unsent + (run == null || run.equals(of) ? 0 : run.count);
  }

  /** Whether an earlier step must be sent again, so that no further one should be sent. */
  boolean hasUnsent() {
    return unsent > 0;
  }

  /** A group has neither executed nor refused a step. */
  void notTried(Step step) {
    mayReserve &= !step.equals(steps.getFirst());
    if (step.run != null) {
      step.run.mayBeFollowed = false;
    }
  }

  /** A group has left the first step for a later log entry. */
  void deferred(Step step) {
    deferredBy = step.group;
    client.admission().deferred();
    notTried(step);
  }

  boolean isRunning() {
    return run != null;
  }

  /** Whether the run in flight may still be refused, and the next must then be refused too. */
  boolean isJoint() {
    return run != null && run.isJoint;
  }

  /** A step is about to get an error. */
  void failing(Step step) {
    lastGroup = step.group;
  }

  /** Some run has all its results. Runs end in their order. */
  void ended() {
    while (run != null && run.awaited == 0) {
      end(run);
    }
    if (run == null && (retry != null || deferredBy > 0)) {
      pipelines.deferred.landed(this, deferredBy);
      deferredBy = 0;
    }
    if (run == null ? !steps.isEmpty() : mayFollow()) {
      pipelines.schedule(this);
    }
  }

  private void end(Run ended) {
    int count = unsent + ended.count;
    for (int i = 0; i < count && (steps.get(i).done || steps.get(i).finishes); i++) {
      Step step = steps.get(i);
      if (step.finishes && !step.done && !isPublishing) {
        step.done = true;
        step.finish();
        isPublishing = step.hasUnsentMessages();
      }
    }
    linger.landed(ended, steps.size());
    if (ended.isTransaction && linger.expectsCallers()) {
      pipelines.coordinator.endings().holdCommits();
    }
    int kept = remove(count);
    run = next;
    next = null;
    unsent = run == null ? 0 : kept;
    isPublishing &= run != null;
  }

  /** Removes those of the first {@code count} steps that are done; returns how many stay. */
  private int remove(int count) {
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
    return kept;
  }
}
