package io.pontoon.node.migration;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the work of one replica's commands, and samples the slots of the commands that it serves
 * as the leader. The unit of work is one plain command, such as a short GET. Work is counted
 * instead of timed, so that it is the same on every node. None of this is replicated. Owned by the
 * replica's lane.
 */
@NullMarked
public final class SlotTraffic {
  /** The slot of a command without a key. */
  public static final int NO_SLOT = -1;

  private static final int NOT_SAMPLED = -2;

  /** Rates are averages over this many periods, of about a second each. */
  private static final int PERIODS = 4;

  private static final int SAMPLES = 2048;

  /**
   * The bytes of arguments and reply that count as the work of one plain command. The next constant
   * does the same for the counted steps of a slow command.
   */
  private static final int BYTES_OF_COMMAND = 1024;

  private static final int STEPS_OF_COMMAND = 256;

  private static final int SAMPLE_WORK_MAX = 0xffff;

  /** Receives samples. */
  public interface Samples {
    void accept(int slot, int work);
  }

  private final KeyCursor keys = new KeyCursor();

  /** The work served as the leader in each period, starting with the current period. */
  private final long[] served = new long[PERIODS + 1];

  private final long[] executed = new long[PERIODS + 1];
  private final long[] sampled = new long[PERIODS + 1];
  private final long[] nanos = new long[PERIODS + 1];
  private long commands;

  /**
   * A ring buffer of samples, each with a slot in its upper half and work in its lower half. It is
   * empty while there is no traffic.
   */
  private int[] samples = {};

  private int next;
  private int stride = 1;
  private int skip;
  private int jitter;
  private int slot = NOT_SAMPLED;
  private boolean serves;

  /**
   * Called before a command is executed. {@code asLeader} is true if this replica serves it to a
   * router as the leader.
   */
  public void begin(CommandSpec spec, Args args, PrefixRules rules, boolean asLeader) {
    serves = asLeader;
    slot = NOT_SAMPLED;
    if (asLeader && --skip <= 0) {
      // A fixed stride would miss some of the keys that a client uses in turn.
      jitter = jitter * 1_664_525 + 1_013_904_223;
      skip = 1 + (jitter >>> 8) % (2 * stride - 1);
      slot = NO_SLOT;
      if (spec.hasKeys()) {
        keys.reset(spec, args);
        slot = keys.next() ? keys.slot(rules) : NO_SLOT;
      }
    }
  }

  /** Called after a command. {@code bytes} is the size of the command and its reply. */
  public void end(int bytes, long steps) {
    long work = 1 + bytes / BYTES_OF_COMMAND + steps / STEPS_OF_COMMAND;
    executed[0] += work;
    if (serves) {
      served[0] += work;
      commands++;
    }
    if (slot != NOT_SAMPLED) {
      sample((int) Math.min(work, SAMPLE_WORK_MAX));
    }
  }

  private void sample(int work) {
    if (next == samples.length && next < SAMPLES) {
      samples = Arrays.copyOf(samples, Math.max(16, 2 * next));
    }
    next %= SAMPLES;
    samples[next++] = slot << 16 | work;
    if (++sampled[0] % (SAMPLES / 2) == 0) {
      stride = Math.min(2 * stride, 1 << 20);
    }
  }

  /** Ends a period of this length. */
  public void endPeriod(long periodNanos) {
    nanos[0] = periodNanos;
    for (long[] byPeriod : new long[][] {served, executed, sampled, nanos}) {
      System.arraycopy(byPeriod, 0, byPeriod, 1, PERIODS);
      byPeriod[0] = 0;
    }
    stride = Math.clamp(commands * PERIODS / SAMPLES, 1, 1 << 20);
    skip = Math.min(skip, stride);
    commands = 0;
    if (samples.length > 0 && sum(sampled) == 0) {
      samples = new int[0];
      next = 0;
    }
  }

  private static long sum(long[] byPeriod) {
    long sum = 0;
    for (int period = 1; period <= PERIODS; period++) {
      sum += byPeriod[period];
    }
    return sum;
  }

  /** The work per second that this replica has served as the leader. */
  public long servedPerSecond() {
    return perSecond(served);
  }

  /** The work per second that this replica has executed in any role. */
  public long executedPerSecond() {
    return perSecond(executed);
  }

  private long perSecond(long[] byPeriod) {
    return Math.round(1e9 * sum(byPeriod) / Math.max(1, sum(nanos)));
  }

  /**
   * Passes the slot samples of the last {@link #PERIODS} periods and the current one to {@code to}.
   */
  public void samples(Samples to) {
    long count = Math.min(sampled[0] + sum(sampled), samples.length);
    for (int i = 1; i <= count; i++) {
      int sample = samples[Math.floorMod(next - i, samples.length)];
      to.accept(sample >> 16, sample & SAMPLE_WORK_MAX);
    }
  }
}
