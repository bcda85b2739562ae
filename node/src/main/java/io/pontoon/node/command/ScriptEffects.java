package io.pontoon.node.command;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The effects of the scripts in one log entry: their writes, their replies and the work that they
 * counted. A leader records them, and a follower applies them instead of running Lua. Both ways end
 * in the same state, so any script may be left out. Effects are never stored. Owned by the lane.
 *
 * <pre>
 *   script   ordinal 4 | seed 8 | length of calls 4 | calls | totals 4 × 8 | length 4 | reply
 *   call     seed 8 | command, see {@link CommandCodec}
 * </pre>
 */
@NullMarked
public final class ScriptEffects {
  /** Once an entry's effects reach this size, further scripts are not recorded. */
  private static final int BYTES_MAX = 1 << 20;

  private static final int HEADER = Integer.BYTES + Long.BYTES + Integer.BYTES;
  private static final int TOTALS = 4 * Long.BYTES;
  private static final int NONE = -1;

  /** The work of starting a script, which its budget does not count. */
  private static final int STEPS_OF_START = 1_000;

  /**
   * The amounts of work that a script has counted. They are recorded because they affect the limits
   * of later commands in the same log entry.
   *
   * @param spent the steps that the script has taken from its own budget, or from its transaction's
   *     budget
   * @param work see {@link Work}
   * @param lookedAt see {@link Execution#lookedAt}
   * @param lastTime the last result of TIME in the script or its enclosing transaction; 0 for none
   */
  public record Totals(long spent, long work, long lookedAt, long lastTime) {}

  /** One script's effects: {@code bytes[from .. to)} are its calls. */
  @SuppressWarnings("ArrayRecordComponent") // the record is a view of the received bytes
  public record Script(byte[] bytes, int from, int to, Totals totals, int replyAt, int end) {}

  private final ByteWriter recorded = new ByteWriter(0);
  private boolean isRecording;

  /** Where the record of the running script begins; {@link #NONE} if it is not recorded. */
  private int start = NONE;

  private @Nullable ByteBuffer received;

  /**
   * The number of replicated scripts that have started in the current log entry. Recovery also runs
   * scripts outside any entry, so the count must be reset before each entry.
   */
  private int ordinal;

  private int replayed;
  private long skippedSteps;

  /** Starts recording the effects of the scripts in the next log entry. */
  public void record() {
    isRecording = true;
    ordinal = 0;
  }

  /**
   * Supplies the leader's recorded effects for the next log entry. They must have passed {@link
   * #check}.
   */
  public void replay(byte[] effects) {
    received = ByteBuffer.wrap(effects);
    ordinal = 0;
  }

  /** Ends an entry; returns its recorded effects, or null if there are none. */
  public byte @Nullable [] endEntry() {
    byte[] effects = recorded.length() == 0 ? null : recorded.toBytes();
    recorded.clear();
    isRecording = false;
    received = null;
    return effects;
  }

  /** Returns how many scripts were replaced by their effects since the last call. */
  public int takeReplayed() {
    int count = replayed;
    replayed = 0;
    return count;
  }

  /** Returns the steps of the scripts that were replaced by their effects since the last call. */
  public long takeSkippedSteps() {
    long steps = skippedSteps;
    skippedSteps = 0;
    return steps;
  }

  public int grownBytes() {
    return recorded.grownBytes();
  }

  /** Frees the recording buffer. Call it only between log entries. */
  public void shrink() {
    recorded.shrink();
  }

  /**
   * Begins a script that every replica applies. Returns the effects that the leader has recorded
   * for the script, or null if there are none. After null, the caller must run the script, and then
   * call {@link #end} or {@link #abandon}.
   */
  public @Nullable Script begin(long seed) {
    ordinal++;
    ByteBuffer in = received;
    if (in != null
        && in.hasRemaining()
        && in.getInt(in.position()) == ordinal
        && in.getLong(in.position() + Integer.BYTES) == seed) {
      Script script = read(in);
      replayed++;
      skippedSteps += STEPS_OF_START + script.totals.spent;
      return script;
    }
    if (isRecording && recorded.length() < BYTES_MAX) {
      start = recorded.length();
      append(HEADER).putInt(ordinal).putLong(seed);
    }
    return null;
  }

  /** Whether the running script is being recorded. */
  public boolean isRecorded() {
    return start != NONE;
  }

  /** Records a call of the running script. {@code flags} are those of {@link CommandCodec}. */
  public void call(CommandSpec spec, int flags, Args args, long seed) {
    int bound = CommandCodec.sizeBound(args);
    if (hasRoom(bound)) {
      recorded.putLong(seed);
      int at = recorded.extend(bound);
      recorded.truncate(CommandCodec.write(recorded.array(), at, spec.id(), flags, args));
    }
  }

  /** Completes the record of a finished script, whose reply begins at {@code replyAt}. */
  public void end(Totals totals, RespWriter reply, int replyAt) {
    int length = reply.length() - replyAt;
    if (isRecorded() && hasRoom(length)) {
      int calls = recorded.length() - start - HEADER;
      append(TOTALS + Integer.BYTES + length)
          .putLong(totals.spent)
          .putLong(totals.work)
          .putLong(totals.lookedAt)
          .putLong(totals.lastTime)
          .putInt(length)
          .put(reply.array(), replyAt, length)
          .putInt(start + HEADER - Integer.BYTES, calls);
      start = NONE;
    }
  }

  /** Drops the record of the running script, which followers then run themselves. */
  public void abandon() {
    if (isRecorded()) {
      recorded.truncate(start);
      start = NONE;
    }
  }

  private boolean hasRoom(int bytes) {
    if (bytes > BYTES_MAX - recorded.length()) {
      abandon();
    }
    return isRecorded();
  }

  private ByteBuffer append(int bytes) {
    int at = recorded.extend(bytes);
    return ByteBuffer.wrap(recorded.array()).position(at);
  }

  @SuppressWarnings("ByteBufferBackingArray") // the buffer wraps an entire array
  private static Script read(ByteBuffer in) {
    int calls = in.position(in.position() + HEADER - Integer.BYTES).getInt();
    int from = skip(in, calls);
    Totals totals = new Totals(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    int replyAt = skip(in, in.getInt());
    return new Script(in.array(), from, from + calls, totals, replyAt, in.position());
  }

  /** Skips {@code bytes} bytes of the buffer, and returns the position at which they begin. */
  private static int skip(ByteBuffer in, int bytes) {
    int at = in.position();
    if (bytes < 0 || bytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(at + bytes);
    return at;
  }

  /**
   * Checks that effects from the network can be applied without an exception.
   *
   * @throws IllegalArgumentException if they are damaged
   */
  public static void check(byte[] effects) {
    Args args = new Args();
    try {
      for (ByteBuffer in = ByteBuffer.wrap(effects); in.hasRemaining(); ) {
        Script script = read(in);
        for (int at = script.from; at < script.to; ) {
          int command = at + Long.BYTES;
          at = CommandCodec.readArgs(effects, command, script.to, args);
          CommandSpec spec = CommandTable.standard().byId(CommandCodec.id(effects, command));
          if (spec == null || spec.isInternal() || !spec.accepts(args.count())) {
            throw new IllegalArgumentException("damaged script effects: an invalid command");
          }
        }
      }
    } catch (BufferUnderflowException cut) {
      throw new IllegalArgumentException("damaged script effects: they are cut off", cut);
    }
  }
}
