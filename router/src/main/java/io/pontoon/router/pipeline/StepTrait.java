package io.pontoon.router.pipeline;

import org.jspecify.annotations.NullMarked;

/** A property of a {@link Step} that decides with which neighbours it can travel. */
@NullMarked
public enum StepTrait {
  /**
   * {@link Step#runAlone} sends the command exactly as a run would, so a step without neighbours
   * needs no run.
   */
  PLAIN,

  /**
   * The step only reads and may be repeated. If its keys are in several groups, it can also be
   * split by key.
   */
  READ,

  /**
   * The step's group is certain to execute it, provided that the group serves the keys and they are
   * not locked. That requires the step to name all its keys.
   */
  CERTAIN,

  /** The step can be one of the commands of a transaction over several groups. */
  JOINS_TRANSACTION,

  /** The step can be one of the commands of a {@link PlannedRun}. */
  JOINS_PLAN,

  /** The step may need linked keys, in which case its group refuses it. */
  REACHES_LINKS,

  /**
   * The step is a message that may be published after its run, so it can join a run for other
   * groups. {@link Step#finish} publishes it once the run's writes are done.
   */
  FOLLOWS_RUN,

  /**
   * The step must be the last of a run for one group. Either the group may execute later steps
   * after it has refused this one, or their messages may overtake this step's.
   */
  ENDS_RUN,

  /** The step is a read that may run in slices. In the log it would run in one piece. */
  SLICED,

  /** The step is a read of variable cost. */
  SLOW_READ
}
