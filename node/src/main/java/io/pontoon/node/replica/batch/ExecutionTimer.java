package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.metrics.RunningClock;
import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.SlowCall;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.CallTimer;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Times the batches that routers await from one lane, and appends {@link BatchTimes} to their
 * replies. It is not replicated. Owned by the lane.
 *
 * <p>Reading the clock costs a tenth of a {@code SET}. So consecutive calls of one command of
 * constant cost are timed together and share the time, until one of them does much work.
 */
@NullMarked
public final class ExecutionTimer implements CallTimer {
  /**
   * The work that gives a command a weight of 1. Work is the sum of its argument bytes, reply bytes
   * and counted steps.
   */
  private static final int PLAIN_WORK = 512;

  /**
   * A command counts as heavy if its work is at least this multiple of {@link #PLAIN_WORK}. A heavy
   * command ends the interval in which commands are timed together. Its share of the interval's
   * time is proportional to its work.
   */
  private static final int HEAVY = 8;

  /**
   * Once a batch's timing data reaches this size in bytes, further slow calls within transactions
   * and scripts are not reported. The transactions and scripts themselves are still timed.
   */
  private static final int BYTES_MAX = 256 << 10;

  private static final int CALL_FIELDS = 4;

  private final boolean isEnabled;
  private final LongSupplier monotonicNanos;
  private final RunningClock clock;
  private final ByteWriter times = new ByteWriter(256);
  private long slowNanos = Long.MAX_VALUE;
  private long replication;
  private long executed;
  private boolean isTiming;

  /**
   * The command table ID of the commands executed since {@link #mark}. The next fields are their
   * number, and whether they may be timed together.
   */
  private int row;

  private int pending;
  private boolean shares;
  private long mark;

  /**
   * Four values for each kind of command that the current transaction or script has called: its
   * command table ID, calls, failures and time.
   */
  private long[] calls = new long[CALL_FIELDS * 8];

  private int callsEnd;
  private long callBegan;
  private long scriptBegan;

  public ExecutionTimer(LongSupplier monotonicNanos, LongSupplier threadNanos) {
    this(true, monotonicNanos, threadNanos);
  }

  private ExecutionTimer(boolean isEnabled, LongSupplier monotonicNanos, LongSupplier threadNanos) {
    this.isEnabled = isEnabled;
    this.monotonicNanos = monotonicNanos;
    this.clock = new RunningClock(monotonicNanos, threadNanos);
  }

  /** A timer that reports nothing, for a state machine outside any lane. */
  public static ExecutionTimer disabled() {
    return new ExecutionTimer(false, () -> 0, () -> 0);
  }

  /** Sets the duration from which a call in a transaction or script is reported separately. */
  public void slowFrom(long nanos) {
    slowNanos = nanos;
  }

  /**
   * A monotonic clock that stops while commands are executed. It measures replication time, so an
   * entry's wait behind a slow command does not count as replication.
   */
  public long waitingNanos() {
    return monotonicNanos.getAsLong() - executed;
  }

  /** Sets how long the following batches have waited for a majority. */
  public void replicated(long nanos) {
    replication = Math.max(0, nanos);
  }

  public long replication() {
    return replication;
  }

  /** {@code isAwaited} is true if a router gets the batch's replies from this replica. */
  public void beginBatch(boolean isAwaited) {
    isTiming = isEnabled && isAwaited;
    if (isTiming) {
      times.clear();
      BatchTimes.begin(times, replication);
      pending = 0;
      callsEnd = 0;
      mark = clock.nanos();
    }
  }

  public void beforeCommand(CommandSpec spec) {
    if (isTiming && spec.id() != row) {
      endInterval();
      row = spec.id();
      shares = !CommandCost.isVariable(spec);
    }
  }

  /**
   * Called after a command has replied. {@code work} is the sum of its bytes, its reply's bytes and
   * its steps.
   */
  public void afterCommand(long work) {
    if (!isTiming) {
      return;
    }
    long weight = work / PLAIN_WORK;
    if (shares && weight < HEAVY && callsEnd == 0) {
      pending++;
      return;
    }
    long nanos = lap();
    long each = nanos / (pending + Math.max(1, weight));
    nanos -= each * pending;
    putPending(each);
    for (int i = 0; i < callsEnd; i += CALL_FIELDS) {
      BatchTimes.putCalls(times, (int) calls[i], calls[i + 1], calls[i + 2], calls[i + 3]);
    }
    callsEnd = 0;
    BatchTimes.putCommands(times, 1, nanos);
  }

  private void endInterval() {
    if (pending > 0) {
      putPending(lap() / pending);
    }
  }

  private void putPending(long each) {
    if (pending > 0) {
      BatchTimes.putCommands(times, pending, each);
      pending = 0;
    }
  }

  private long lap() {
    long began = mark;
    mark = clock.nanos();
    executed += mark - began;
    return mark - began;
  }

  /**
   * Runs work that belongs to no command of the current batch, such as a woken command. Returns its
   * time, or {@link BatchTimes#UNKNOWN}.
   */
  public long apart(Runnable work) {
    boolean wasTiming = isTiming;
    if (wasTiming) {
      endInterval();
    }
    isTiming = false;
    mark = clock.nanos();
    work.run();
    isTiming = wasTiming;
    return isEnabled ? lap() : BatchTimes.UNKNOWN;
  }

  @Override
  public void beforeCall() {
    if (isTiming) {
      endInterval();
      callBegan = clock.nanos();
    }
  }

  @Override
  public void afterCall(CommandSpec spec, Args args, boolean failed) {
    if (isTiming) {
      long nanos = count(spec, callBegan, failed);
      if (isReported(nanos)) {
        BatchTimes.put(times, SlowCall.of(spec.id(), nanos, args));
      }
    }
  }

  @Override
  public void beforeScript() {
    beforeCall();
    scriptBegan = callBegan;
  }

  @Override
  public void afterScript(CommandSpec spec, Args request, boolean failed) {
    if (isTiming) {
      long nanos = count(spec, scriptBegan, failed);
      if (isReported(nanos)) {
        BatchTimes.put(times, SlowCall.of(spec.id(), nanos, ScriptRequest.asCalled(request)));
      }
    }
  }

  /** Counts a call that has just ended, and returns its time. */
  private long count(CommandSpec spec, long began, boolean failed) {
    long nanos = clock.nanos() - began;
    int at = callsOf(spec.id());
    calls[at + 1]++;
    calls[at + 2] += failed ? 1 : 0;
    calls[at + 3] += nanos;
    return nanos;
  }

  private boolean isReported(long nanos) {
    return nanos >= slowNanos && times.length() < BYTES_MAX;
  }

  private int callsOf(int id) {
    int at = 0;
    while (at < callsEnd && calls[at] != id) {
      at += CALL_FIELDS;
    }
    if (at == callsEnd) {
      calls = at < calls.length ? calls : Arrays.copyOf(calls, 2 * at);
      calls[at] = id;
      Arrays.fill(calls, at + 1, at + CALL_FIELDS, 0);
      callsEnd += CALL_FIELDS;
    }
    return at;
  }

  /**
   * Appends the times to the batch's replies. The replies must be stored in their session before
   * this call.
   */
  public void endBatch(Replies replies) {
    if (isTiming) {
      endInterval();
      replies.appendTimes(times);
      isTiming = false;
    }
  }

  /** Appends the times of a batch of one command, which was executed {@link #apart}. */
  public void report(long replicationNanos, long nanos, Replies replies) {
    if (isEnabled) {
      times.clear();
      BatchTimes.begin(times, replicationNanos);
      BatchTimes.putCommands(times, 1, nanos);
      replies.appendTimes(times);
    }
  }
}
