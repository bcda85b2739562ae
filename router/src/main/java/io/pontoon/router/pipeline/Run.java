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

  /** Null unless {@link Continuations} may append further steps. */
  Continuations.@Nullable Part lastPart;

  /** The earliest time for the next part, and whether a timer is set for it. */
  long nextPartAt;

  boolean hasTimer;

  /** Whether a step has had another outcome than its final reply, so the run must end. */
  boolean isClosed;

  /** The parts in flight, if the run was sent so that it can be continued. */
  int parts;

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
    close();
    landed();
  }

  /**
   * Appends the pipeline's next steps. The run then awaits so many more calls of {@link #landed}.
   */
  void grow(Step[] next, int landings) {
    for (Step step : next) {
      step.run = this;
    }
    count += next.length;
    awaited += landings;
  }

  /** Lets no further step join the run. */
  void close() {
    isClosed = true;
    lastPart = null;
  }

  /** Called when a step that was sent to a group has its result. */
  void landed(Step step) {
    if (!step.done) {
      close();
    }
    if (step.endsPart) {
      step.endsPart = false;
      partLanded();
    } else {
      landed();
    }
  }

  /** Like {@link #landed()}, for the last result of a part. */
  void partLanded() {
    parts--;
    if (lastPart != null && awaited > 1) {
      pipeline.schedule();
    }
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
