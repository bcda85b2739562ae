package io.pontoon.router.request.state;

import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.BatchTimes.Calls;
import io.pontoon.common.protocol.SlowCall;
import io.pontoon.router.cluster.reply.ReplyTimes;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.status.TimeSpent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The breakdown of one command's time, in nanoseconds. Each reply from a group accounts for the
 * interval since the previous reply, so time in which several parts wait in parallel is counted
 * only once.
 */
@NullMarked
public final class CommandTiming implements Timing {
  private final Stopwatch stopwatch;

  /** The monotonic time up to which the command's time is accounted for. */
  private long mark;

  private long execution;
  private long replication;
  private long lock;
  private long retries;

  /** The group and node whose reply has reported the longest execution time, and that time. */
  private int group;

  private int node;
  private long longest;

  private boolean isMeasured;

  /** Whether a node has replied without its times. */
  private boolean isIncomplete;

  private @Nullable Wait wait;
  private @Nullable InnerCalls inner;
  private @Nullable Map<Integer, Integer> namedRows;

  public CommandTiming(Stopwatch stopwatch) {
    this.stopwatch = stopwatch;
  }

  /** Starts over for a command that has arrived at this time. */
  public void begin(long now) {
    mark = now;
    execution = 0;
    replication = 0;
    lock = 0;
    retries = 0;
    node = 0;
    longest = Long.MIN_VALUE;
    isMeasured = false;
    isIncomplete = false;
    wait = null;
    inner = null;
    namedRows = null;
  }

  @Override
  public void replied(ReplyTimes times) {
    long left = Math.max(0, times.now() - mark);
    mark += left;
    if (times.execution() == BatchTimes.UNKNOWN) {
      isIncomplete = true;
    } else {
      isMeasured = true;
      execution += times.execution();
      left = Math.max(0, left - times.execution());
      long replicated = Math.clamp(times.replication(), 0, left);
      replication += replicated;
      left -= replicated;
    }
    long lost = Math.min(left, times.retries());
    retries += lost;
    waited(left - lost);
    if (times.execution() > longest) {
      longest = times.execution();
      group = times.group();
      node = times.node();
    }
    if (times.hasCalls()) {
      inner().add(times.isLogged(), times.calls(), times.slowCalls());
    }
  }

  private void waited(long nanos) {
    if (wait == Wait.LOCK) {
      lock += nanos;
    } else if (wait == Wait.RETRY) {
      retries += nanos;
    }
    wait = null;
  }

  @Override
  public void waits(Wait reason) {
    wait = reason;
  }

  @Override
  public void restarts(Wait reason) {
    wait = reason;
    inner = null;
  }

  @Override
  public void execute(Runnable work) {
    stopwatch.run(this, work);
  }

  @Override
  public void executed(long nanos) {
    isMeasured = true;
    execution += nanos;
    mark += nanos;
  }

  /**
   * Called when the cluster has failed the command, so parts of its time may never have been
   * reported.
   */
  public void failed() {
    isIncomplete = true;
  }

  /** Records a command that the router has executed itself within this transaction or script. */
  void called(Calls call, List<SlowCall> slow) {
    inner().addOwn(call, slow);
  }

  /**
   * Sets the names under which the commands of an EXEC are reported. The map leads from the row ID
   * of each queued command to the row ID that the client named.
   */
  public void namedRows(Map<Integer, Integer> byQueuedId) {
    namedRows = byQueuedId;
  }

  /**
   * Returns the row ID that the client named for a command within this EXEC, given the row ID that
   * was executed.
   */
  int namedRow(int executedId) {
    return namedRows == null ? executedId : namedRows.getOrDefault(executedId, executedId);
  }

  private InnerCalls inner() {
    if (inner == null) {
      inner = new InnerCalls();
    }
    return inner;
  }

  /** The execution that has been measured so far. */
  public long execution() {
    stopwatch.update(this);
    return execution;
  }

  /** Whether any execution was measured. */
  boolean isMeasured() {
    return isMeasured;
  }

  /** Whether {@link #execution} covers the entire execution. */
  boolean isComplete() {
    return isMeasured && !isIncomplete;
  }

  @Nullable InnerCalls innerCalls() {
    return inner;
  }

  /**
   * The breakdown for a command that got its reply at {@code now}, after {@code took} nanoseconds.
   */
  TimeSpent spent(long took, long now) {
    waited(Math.max(0, now - mark));
    boolean isComplete = isComplete();
    boolean hasProgressed = isMeasured || node != 0;
    return new TimeSpent(
        took / 1000,
        micros(Math.max(0, took - lock - replication - execution - retries), isComplete),
        micros(lock, hasProgressed || lock > 0),
        micros(replication, isComplete),
        micros(execution, isComplete),
        micros(retries, hasProgressed || retries > 0),
        node == 0 ? 0 : group,
        node);
  }

  private static long micros(long nanos, boolean isKnown) {
    return isKnown ? nanos / 1000 : TimeSpent.UNKNOWN;
  }
}
