package io.pontoon.common.protocol;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The times that a replica has measured for one batch, in nanoseconds, read one command at a time.
 * The bytes follow the last reply of a {@link ReplyBatch}, where routers of earlier releases do not
 * read. Nodes of those releases send none, nor does a node that answers a resent batch with its
 * stored replies.
 *
 * <p>The bytes hold the replication time, and then records that each begin with their kind. A
 * reader stops at a kind that it does not know.
 */
@NullMarked
public final class BatchTimes {
  public static final long UNKNOWN = -1;

  /** The cap on a measured time. It is a few years, so that sums of times do not overflow. */
  private static final long NANOS_MAX = 1L << 56;

  /**
   * The kind of record that holds a number of consecutive commands, and the execution time of each.
   */
  private static final int COMMANDS = 0;

  /** The kind of record that holds {@link Calls} made by the next command. */
  private static final int CALLS = 1;

  /** The kind of record that holds a {@link SlowCall} made by the next command. */
  private static final int SLOW_CALL = 2;

  /**
   * How often a transaction or script has called the command with this ID, and for how long.
   *
   * @param failed how many of those calls have replied with an error
   */
  public record Calls(int command, long count, long failed, long nanos) {
    public Calls plus(Calls more) {
      return new Calls(command, count + more.count, failed + more.failed, nanos + more.nanos);
    }
  }

  private final ByteReader records;
  private final long replication;
  private final List<Calls> calls = new ArrayList<>(0);
  private final List<SlowCall> slowCalls = new ArrayList<>(0);
  private long execution = UNKNOWN;

  /** How many further commands have the current execution time. */
  private long left;

  /** Reads the times that follow the first {@code replies} replies. */
  public BatchTimes(byte[] bytes, int offset, int length, int replies) {
    records = new ByteReader(bytes, offset, offset + length);
    for (int i = 0; i < replies; i++) {
      records.skip(records.nextLength());
    }
    replication = records.hasMore() ? nanos(records) : UNKNOWN;
  }

  /** Writes the start of a batch's times. */
  public static void begin(ByteWriter to, long replication) {
    to.putVarint(replication);
  }

  public static void putCommands(ByteWriter to, int count, long nanosEach) {
    to.putByte(COMMANDS);
    to.putVarint(count);
    to.putVarint(nanosEach);
  }

  public static void putCalls(ByteWriter to, int command, long count, long failed, long nanos) {
    to.putByte(CALLS);
    to.putVarint(command);
    to.putVarint(count);
    to.putVarint(failed);
    to.putVarint(nanos);
  }

  public static void put(ByteWriter to, SlowCall call) {
    to.putByte(SLOW_CALL);
    call.write(to);
  }

  /**
   * Encodes a command's execution time as the {@code hint} field of its {@link ReplyBatch#LATE}
   * reply.
   */
  public static int lateHint(long nanos) {
    return nanos < 0 ? 0 : Math.clamp(nanos / 1000 + 1, 1, Integer.MAX_VALUE);
  }

  /** The inverse of {@link #lateHint}. */
  public static long ofLateHint(int hint) {
    return hint <= 0 ? UNKNOWN : (hint - 1) * 1000L;
  }

  static long nanos(ByteReader from) {
    return number(from, 0, NANOS_MAX);
  }

  static int size(ByteReader from) {
    return (int) number(from, 0, Integer.MAX_VALUE);
  }

  private static long number(ByteReader from, long min, long max) {
    long number = from.nextVarint();
    if (number < min || number > max) {
      throw new IllegalArgumentException("damaged times: " + number);
    }
    return number;
  }

  /**
   * Moves to the next command. The first call moves to the first one.
   *
   * @throws IllegalArgumentException when the bytes cannot be times
   */
  public void next() {
    if (left > 0) {
      left--;
      return;
    }
    calls.clear();
    slowCalls.clear();
    execution = UNKNOWN;
    while (records.hasMore() && execution == UNKNOWN && left == 0) {
      switch (records.nextByte()) {
        case COMMANDS -> {
          left = number(records, 1, Integer.MAX_VALUE) - 1;
          execution = nanos(records);
        }
        case CALLS -> calls.add(nextCalls());
        case SLOW_CALL -> slowCalls.add(SlowCall.read(records));
        default -> left = Long.MAX_VALUE;
      }
    }
  }

  private Calls nextCalls() {
    int command = size(records);
    long count = number(records, 1, Long.MAX_VALUE);
    return new Calls(command, count, number(records, 0, count), nanos(records));
  }

  /** How long the batch has waited for a majority, or {@link #UNKNOWN}. */
  public long replication() {
    return replication;
  }

  /** The execution time of the current command, or {@link #UNKNOWN}. */
  public long execution() {
    return execution;
  }

  /** The commands that the current transaction or script has called; valid until {@link #next}. */
  public List<Calls> calls() {
    return calls;
  }

  /** Those of the {@link #calls} that were slow; valid until {@link #next}. */
  public List<SlowCall> slowCalls() {
    return slowCalls;
  }
}
