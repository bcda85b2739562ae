package io.pontoon.router.limit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Refuses commands early when the cluster cannot keep up, so that the others are answered before
 * their deadline. Back-pressure slows one connection down, but not a client that opens thousands.
 *
 * <p>As in CoDel, overload is a delay that lasts, not a length of a queue: a burst or an election
 * is none. While it lasts, only so many connections may have commands under way as are served
 * within the target (Little's law). These places are divided max-min fairly among flows, each a
 * user at an address; a flow that wants less than its part loses nothing.
 *
 * <p>One for each loop. Times are monotonic nanoseconds.
 */
public final class LoadShedder {
  /** The error of a command that is shed. */
  public static final String OVERLOADED =
      "BUSY the cluster is overloaded, and this client has more than its share of queued commands;"
          + " not executed";

  /** Intervals in a row with replies, on average too late, that make an overload. */
  static final int LATE_INTERVALS = 10;

  /**
   * Connections whose commands run into their deadline within {@link #CALM_NANOS} and so make an
   * overload. When the work of one round takes longer than the deadline there are no replies to be
   * late. More than a usual pool, which is to wait for a group that has no majority.
   */
  static final int TIMEOUTS = 256;

  /** Places that each flow has in any case: a usual pool of connections is never refused. */
  static final int PLACES_MIN = 16;

  /**
   * The same while the process is cold and no command runs into its deadline. That delay passes by
   * itself, and Redis would only be slow for so many connections.
   */
  static final int PLACES_LENIENT = 512;

  /** Overload ends when for so long nothing was late, and nothing was shed. */
  static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Those among whom places are divided. */
  public record Flow(String user, String host) {}

  private final long targetNanos;
  private final LimitMeters meters;

  /** Connections with commands under way; kept during an overload only. */
  private final Map<Flow, Integer> waiting = new HashMap<>();

  private long intervalBegan;
  private long replies;
  private long completions;
  private long delaySum;
  private int lateIntervals;
  private int timeouts;
  private long timeoutsSince;
  private long troubleAt;
  private long failedAt;
  private boolean overloaded;
  private long delayNanos;

  /** Moving average of the connections that get their last reply, per nanosecond. */
  private double completionRate;

  private int places = Integer.MAX_VALUE;

  /** {@code targetNanos} 0: nothing is ever shed. */
  LoadShedder(long targetNanos, LimitMeters meters, long now) {
    this.targetNanos = targetNanos;
    this.meters = meters;
    this.intervalBegan = now;
    this.timeoutsSince = now;
    this.failedAt = now - CALM_NANOS;
  }

  /** The last command under way of a connection has failed, {@code took} after it came. */
  public void failed(long took, long now) {
    if (targetNanos == 0 || took <= targetNanos) {
      return;
    }
    failedAt = now;
    if (now - timeoutsSince >= CALM_NANOS) {
      timeoutsSince = now;
      timeouts = 0;
    }
    if (++timeouts >= TIMEOUTS && !overloaded) {
      overloaded = true; // at once: these clients are about to send again
      places = PLACES_MIN;
      troubleAt = now;
    }
  }

  /**
   * A group has answered a command, {@code took} after it came.
   *
   * @param last whether no other command of its connection is under way
   */
  public void answered(long took, boolean last) {
    replies++;
    delaySum += took;
    completions += last ? 1 : 0;
  }

  /** Ends an interval, about every 100 ms. If {@link #isOverloaded}, {@link #divide} follows. */
  public void endInterval(long now) {
    completionRate += (completions / Math.max(1.0, now - intervalBegan) - completionRate) / 8;
    if (replies > 0) { // silence says nothing: a group may be without a leader
      delayNanos = delaySum / replies;
      boolean late = targetNanos > 0 && delayNanos > targetNanos;
      lateIntervals = late ? Math.min(LATE_INTERVALS, lateIntervals + 1) : 0;
      if (lateIntervals == LATE_INTERVALS) {
        overloaded = true;
        troubleAt = now;
      }
    }
    if (overloaded && now - troubleAt >= CALM_NANOS) {
      overloaded = false;
      waiting.clear();
    }
    intervalBegan = now;
    replies = 0;
    completions = 0;
    delaySum = 0;
  }

  /** Whether {@link #enter} and {@link #leave} are to be called. */
  public boolean isOverloaded() {
    return overloaded;
  }

  /** Divides the places anew, given how many connections of each flow have commands under way. */
  public void divide(Map<Flow, Integer> counted, boolean isCold) {
    waiting.clear();
    waiting.putAll(counted);
    double left = completionRate * targetNanos;
    int[] wanted = counted.values().stream().mapToInt(Integer::intValue).sorted().toArray();
    int satisfied = 0;
    while (satisfied < wanted.length - 1
        && wanted[satisfied] <= left / (wanted.length - satisfied)) {
      left -= wanted[satisfied++];
    }
    boolean isLenient = isCold && intervalBegan - failedAt >= CALM_NANOS;
    places =
        (int)
            Math.max(
                isLenient ? PLACES_LENIENT : PLACES_MIN,
                left / Math.max(1, wanted.length - satisfied));
  }

  /** Whether one more connection of this flow may send a command; if so, it has a place. */
  public boolean enter(Flow flow, long now) {
    if (waiting.getOrDefault(flow, 0) >= places) {
      troubleAt = now;
      meters.shed.increment();
      return false;
    }
    waiting.merge(flow, 1, Integer::sum);
    return true;
  }

  /** A connection of this flow has all its replies. */
  public void leave(Flow flow) {
    waiting.computeIfPresent(flow, (same, count) -> count > 1 ? count - 1 : null);
  }

  /** The mean delay in the last interval with replies. */
  long delayNanos() {
    return delayNanos;
  }

  /** From 0 to 1: how much of the target the delay has reached; 1 during an overload. */
  public double pressure() {
    return overloaded ? 1 : targetNanos == 0 ? 0 : Math.min(1, (double) delayNanos / targetNanos);
  }
}
