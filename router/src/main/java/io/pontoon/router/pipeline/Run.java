package io.pontoon.router.pipeline;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Consecutive steps of a {@link Pipeline} that are in flight together. */
@NullMarked
final class Run {
  final Pipeline pipeline;

  /** The number of steps in the run. */
  int count;

  /** The number of calls of {@link #landed} until it ends. */
  int awaited;

  /** The run's round of reservations, once its commands have been sent. */
  ReservedRuns.@Nullable Sent round;

  boolean isTransaction;

  /**
   * Whether the run was sent in one message with the reservation of its keys. The receiving lane
   * may then still refuse the run.
   */
  boolean isJoint;

  Run(Pipeline pipeline, int count, int awaited) {
    this.pipeline = pipeline;
    this.count = count;
    this.awaited = awaited;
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
    landed();
  }

  /** Called when a step, or an entire {@link ReadRun}, has its result. */
  void landed() {
    if (--awaited == 0) {
      if (round != null) {
        round.runs--;
      }
      pipeline.ended(this);
    }
  }
}
