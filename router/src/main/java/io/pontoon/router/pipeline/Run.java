package io.pontoon.router.pipeline;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Consecutive steps of a {@link Pipeline} that are in flight together. */
@NullMarked
final class Run {
  final Pipeline pipeline;

  /** The number of its steps. */
  int count;

  /** The number of calls of {@link #landed} until it ends. */
  int awaited;

  /** The run's round of reservations, once its commands have been sent. */
  ReservedRuns.@Nullable Sent round;

  boolean isTransaction;

  /** Whether it was sent without waiting for its keys, so that its lane may still refuse it. */
  boolean isJoint;

  Run(Pipeline pipeline, int count, int awaited) {
    this.pipeline = pipeline;
    this.count = count;
    this.awaited = awaited;
  }

  /** A view of its steps, valid until the pipeline changes. */
  List<Step> steps() {
    return pipeline.steps.subList(0, count);
  }

  /** Marks a step that is not sent with the run, but afterwards by {@link Step#finish}. */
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
