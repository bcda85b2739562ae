package io.pontoon.router.cluster.reply;

import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.SlowCall;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The measured times of one reply of a group, in nanoseconds. Commands that were timed together
 * share an instance.
 *
 * @param now when the reply arrived, monotonic
 * @param isLogged whether the command went through the group's log
 * @param retries the time lost before the transmission that was answered
 * @param replication {@link BatchTimes#UNKNOWN} if the node has not reported it
 * @param execution also UNKNOWN if not reported
 * @param calls the calls within the command; this list and {@code slowCalls} are valid only while
 *     the reply is delivered
 */
@NullMarked
public record ReplyTimes(
    int group,
    int node,
    long now,
    boolean isLogged,
    long retries,
    long replication,
    long execution,
    List<BatchTimes.Calls> calls,
    List<SlowCall> slowCalls) {

  /** The times that the router knows without a report from the node. */
  public static ReplyTimes unreported(int group, int node, long now, long retries) {
    long unknown = BatchTimes.UNKNOWN;
    return new ReplyTimes(group, node, now, false, retries, unknown, unknown, List.of(), List.of());
  }

  /** The times of a command that was executed after it had waited for a lock. */
  public static ReplyTimes late(int group, int node, long now, long execution) {
    return new ReplyTimes(group, node, now, true, 0, 0, execution, List.of(), List.of());
  }

  /** Returns these times with the node's report on the current command of a batch. */
  public ReplyTimes with(BatchTimes report, boolean logged) {
    if (execution == report.execution()) {
      return this; // the lists are shared with the report
    }
    return new ReplyTimes(
        group,
        node,
        now,
        logged,
        retries,
        report.replication(),
        report.execution(),
        report.calls(),
        report.slowCalls());
  }

  /**
   * Whether these times list any inner calls or slow calls. Both lists are valid only while the
   * reply is being delivered.
   */
  public boolean hasCalls() {
    return !calls.isEmpty() || !slowCalls.isEmpty();
  }

  /**
   * Returns a copy of these times with one command's share of the execution time and of the calls,
   * for a transaction part that has executed several commands.
   */
  public ReplyTimes share(long nanos, List<BatchTimes.Calls> own, List<SlowCall> slow) {
    return new ReplyTimes(group, node, now, isLogged, retries, replication, nanos, own, slow);
  }
}
