package io.pontoon.router.pipeline;

import io.pontoon.router.cluster.group.GroupLink;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Consecutive steps of a {@link Pipeline} that are in flight together. */
@NullMarked
final class Run {
  final Pipeline pipeline;

  /** The number of steps in the run. */
  int count;

  /** How many of its last steps wait for the reservation of their keys. */
  int unsent;

  /** The number of calls of {@link #landed} until it ends. */
  int awaited;

  boolean isTransaction;

  /**
   * Whether the run was sent in one message with the reservation of its keys. The receiving lane
   * may then still refuse the run.
   */
  boolean isJoint;

  /** Null unless {@link Continuations} may append further steps. */
  @Nullable OpenEnd end;

  /** Whether a step has had another outcome than its final reply, so the run must end. */
  boolean isClosed;

  /** The number of the run's latest part; the first has 0. */
  int part;

  /** The group of its first push, and whether another group has had one since. */
  private int pushGroup = -1;

  private boolean pushesToSeveral;

  Run(Pipeline pipeline, int count, int awaited) {
    this.pipeline = pipeline;
    this.count = count;
    this.awaited = awaited;
  }

  /** Notes a step that may push, and returns whether an earlier one was for another group. */
  boolean addPush(int group) {
    pushGroup = pushGroup < 0 ? group : pushGroup;
    pushesToSeveral |= group != pushGroup;
    return pushesToSeveral;
  }

  /** A view of the run's steps, valid until the pipeline changes. */
  List<Step> steps() {
    return pipeline.steps.subList(0, count);
  }

  /**
   * Defers a step until the run has ended. The step is not sent with the run; {@link Step#finish}
   * sends it afterwards.
   */
  void follows(Step step) {
    step.finishes = true;
    close();
    landed();
  }

  /**
   * Appends the pipeline's next steps as a new part. The run then awaits so many more calls of
   * {@link #landed}.
   */
  void grow(Step[] next, int landings) {
    part++;
    for (Step step : next) {
      step.run = this;
      step.part = part;
    }
    count += next.length;
    awaited += landings;
  }

  /** Called when a step that a later part might follow has been added to its group's link. */
  void sent(Step step, GroupLink link) {
    if (!step.mayBeContinued()) {
      close();
    } else if (end != null && !isClosed) {
      end.added(step, link);
    }
  }

  /** Whether further steps may join the run. */
  boolean isOpen() {
    return end != null && !isClosed;
  }

  /** Lets no further step join the run. */
  void close() {
    isClosed = true;
  }

  /** Called when a step that was sent to a group has its result. */
  void landed(Step step) {
    if (!step.done) {
      close();
    }
    if (step.round != null) {
      step.round.steps--;
      step.round = null;
    }
    landed();
  }

  /** Called when a step, or an entire {@link ReadRun}, has its result. */
  void landed() {
    if (--awaited == 0) {
      pipeline.ended(this);
    } else if (isOpen() && count < pipeline.steps.size()) {
      pipeline.schedule();
    }
  }
}
