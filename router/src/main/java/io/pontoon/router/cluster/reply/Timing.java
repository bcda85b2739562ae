package io.pontoon.router.cluster.reply;

import org.jspecify.annotations.NullMarked;

/** Receives the measured times of a client's command. Used on one loop. */
@NullMarked
public interface Timing {
  /** The timing for requests that belong to no client's command. */
  Timing NONE = new Timing() {};

  /** Why a command is delayed. */
  enum Wait {
    LOCK,
    RETRY
  }

  /** Called when a group has replied to the command or to a part of it. */
  default void replied(ReplyTimes times) {}

  /** Attributes the time between the command's last reply and its next one to this reason. */
  default void waits(Wait reason) {}

  /** Like {@link #waits}, for a command that starts over. */
  default void restarts(Wait reason) {}

  /** Records time that the router has spent executing the command. */
  default void executed(long nanos) {}

  /** Runs work of the router that is part of the command's execution. */
  default void execute(Runnable work) {
    work.run();
  }

  /**
   * Returns a reference to this timing that the caller may still use after the command has been
   * answered.
   */
  default Timing keep() {
    return this;
  }

  /**
   * Wraps a sink so that the times of its reply, and the time that the sink spends handling the
   * reply, are added to this timing.
   */
  default ReplySink timed(ReplySink sink) {
    return equals(NONE) || !sink.timing().equals(NONE) ? sink : new TimedSink(sink, keep());
  }
}
