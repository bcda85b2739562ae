package io.pontoon.router.script;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.script.ScriptRun;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Prefetch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the calls that a script will make, so that their replies can be fetched in bulk. A
 * second run of the script, the scout, runs ahead of the real run. The scout first gets the real
 * replies so far. After that it gets guesses: a guess is the last real reply to the same command.
 * The scout's calls are prefetched. The real run never sees a guess, so a bad guess only costs
 * time.
 *
 * <p>The scout stops at a call whose reply cannot be guessed, or when its window of calls is full.
 * It continues when the real run has the reply to that call. The real run may never make that call.
 * A new scout then starts, once the round trips have cost as much as replaying the script so far.
 * {@link PageReads} need no scout.
 *
 * <p>If the groups are distant, one more scout runs before the first call, so that the declared
 * keys are read in one round trip. Owned by one loop.
 */
@NullMarked
final class Lookahead {
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int WINDOW_MIN = 64;
  private static final int WINDOW_MAX = 8192;
  private static final int ROUND_TRIPS_MIN = 16;
  private static final int REPLIES_BYTES_MAX = 32 << 20;
  private static final int UNCOUNTED_BYTES_MAX = 2 << 20;
  private static final int GUESS_BYTES_MAX = 1 << 20;
  private static final int PATIENCE_MAX = 1024;
  private static final int EARLY_MEETINGS_MAX = 3;

  /**
   * The estimated costs of replaying one call and of one round trip, in instructions of the Lua
   * interpreter.
   */
  private static final long STEPS_OF_CALL = 100;

  private static final long STEPS_OF_ROUND_TRIP = 20_000;
  private static final long SLICE = 100_000;

  /**
   * An array reply longer than this many bytes is probably one page of a key's elements, so it is
   * not used as a guess for the next call on the same key.
   */
  private static final int PAGE_BYTES = 256;

  /**
   * The script's real run, which provides what the lookahead needs to start a scout and prefetch
   * its calls.
   */
  interface Origin {
    /** Starts the script again, with the same seed. */
    ScriptRun start();

    /** Adds a call of the scout as the real run would plan it; see {@link Prefetch#add}. */
    byte @Nullable [] add(Prefetch to, CommandSpec spec, Args args, boolean resp3, boolean isUsed);
  }

  /**
   * A guessed reply to a command. If the reply may be one page of a key's elements, {@code key} is
   * the command's first argument; otherwise it is null.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Guess(byte[] reply, byte @Nullable [] key) {}

  private final Planner planner;
  private final Origin origin;

  /** The replies that the real run has received, up to a limit. */
  private ByteWriter replies = new ByteWriter(0);

  /** Whether the replies have exceeded their limit, so that no new scout can replay them. */
  private boolean hasTooMany;

  /** The guessed reply for each command ID. */
  private final Map<Integer, Guess> guesses = new HashMap<>();

  private final PageReads pageReads = new PageReads();

  private @Nullable ScriptRun scout;
  private long calls;
  private int window = WINDOW_MIN;
  private int earlyMeetings;

  /**
   * A factor for the delay before a new scout starts. It doubles whenever a scout has not paid off.
   */
  private int patience = 1;

  /**
   * The number of the real run's calls, and of the planner's trials, at the time when the scout
   * last started.
   */
  private long callsAtStart;

  private long trialsAtStart;
  private long trials;

  /** The number of calls that the scout has made since it last started. */
  private int ahead;

  Lookahead(Planner planner, Origin origin) {
    this.planner = planner;
    this.origin = origin;
    trials = planner.trials();
    trialsAtStart = trials;
  }

  /**
   * Sends a scout before the real run's first call, with the replies of an earlier run as guesses.
   * The real run must wait for {@code then}.
   */
  void begin(RecentReplies earlier, Runnable then) {
    planner.later(new Advance(origin.start(), 0, earlier, then));
  }

  long heapBytes() {
    return replies.length();
  }

  /** The heap for the recorded replies, if they exceed what {@link RunningScripts} allows for. */
  long largeHeapBytes() {
    return replies.length() > UNCOUNTED_BYTES_MAX ? replies.array().length : 0;
  }

  /**
   * Records the reply that the real run is about to get. If this method returns true, the real run
   * must wait for {@code then}, which is called in a later turn of the loop.
   */
  boolean replied(ScriptRun run, byte[] reply, Runnable then) {
    boolean wasTried = planner.trials() > trials;
    trials = planner.trials();
    record(run, reply);
    if (pageReads.replied(run, reply) && wasTried && scout == null && planner.mayPrefetch()) {
      callsAtStart = calls;
      trialsAtStart = trials;
      Prefetch prefetch = planner.prefetch();
      pageReads.addTo(prefetch, origin);
      prefetch.send(then);
      return true;
    }
    if (scout != null
        && (wasTried || calls - callsAtStart > ahead)
        && scout.command().id() == run.command().id()
        && scout.args().isSameAs(run.args())) {
      // Count how often the real run reaches the scout's current call suspiciously early. In a loop
      // of identical calls, the two runs match even if the prefetch was useless.
      earlyMeetings = calls - callsAtStart <= ahead / 8 ? earlyMeetings + 1 : 0;
      if (earlyMeetings < EARLY_MEETINGS_MAX) {
        scout.reply(reply, 0, reply.length);
        setOut(ahead >= window && earlyMeetings == 0, replies.length(), then);
        return true;
      }
      scout = null;
    }
    long catchingUp = (run.steps() + calls * STEPS_OF_CALL) / STEPS_OF_ROUND_TRIP;
    long roundTrips = trials - trialsAtStart;
    if (roundTrips < patience * (ROUND_TRIPS_MIN + catchingUp)
        || hasTooMany
        || !planner.mayPrefetch()) {
      return false;
    }
    boolean hasPaid = calls - callsAtStart > 2 * roundTrips;
    patience = hasPaid || callsAtStart == 0 ? 1 : Math.min(PATIENCE_MAX, 2 * patience);
    scout = origin.start();
    setOut(hasPaid, 0, then);
    return true;
  }

  private void record(ScriptRun run, byte[] reply) {
    calls++;
    long total = (long) replies.length() + reply.length;
    // Only speed depends on the recording, so it ends instead of failing the script.
    if (total > REPLIES_BYTES_MAX || (total > UNCOUNTED_BYTES_MAX && !planner.mayHold(2 * total))) {
      hasTooMany = true;
      replies = new ByteWriter(0);
    }
    if (!hasTooMany) {
      int at = replies.extend(reply.length);
      System.arraycopy(reply, 0, replies.array(), at, reply.length);
    }
    if (reply.length > GUESS_BYTES_MAX) {
      guesses.remove(run.command().id());
    } else if (run.isResultUsed() && !ReplyScan.isError(reply, 0)) {
      boolean isPage = reply[0] == '*' && reply.length > PAGE_BYTES && run.args().count() > 0;
      guesses.put(run.command().id(), new Guess(reply, isPage ? run.args().bytes(0) : null));
    }
  }

  /**
   * Starts or resumes the scout. {@code replayed} is the offset of the first recorded reply that
   * the scout has not seen.
   */
  private void setOut(boolean widens, int replayed, Runnable then) {
    window = widens ? Math.min(WINDOW_MAX, 4 * window) : window;
    callsAtStart = calls;
    trialsAtStart = trials;
    ahead = 0;
    planner.later(new Advance(Objects.requireNonNull(scout), replayed, null, then));
  }

  /**
   * Advances the scout in time slices: first through the recorded replies, then through one window
   * of calls with guessed replies.
   */
  private final class Advance implements Runnable {
    private final ScriptRun script;
    private final Prefetch prefetch;

    /** Null unless the real run has yet to begin. */
    private final @Nullable RecentReplies earlier;

    private final Runnable then;
    private int replayed;

    /** A limit on the scout's steps, because a guess may have led it into an endless loop. */
    private long stepsMax = Long.MAX_VALUE;

    Advance(ScriptRun script, int replayed, @Nullable RecentReplies earlier, Runnable then) {
      this.prefetch = earlier == null ? planner.prefetch() : planner.prefetchFirst();
      this.earlier = earlier;
      this.script = script;
      this.replayed = replayed;
      this.then = then;
    }

    @Override
    public void run() {
      for (long left = SLICE; left > 0 && !planner.isOver(); left -= STEPS_OF_CALL) {
        if (replayed == replies.length() && stepsMax == Long.MAX_VALUE) {
          stepsMax = script.steps() + window * STEPS_OF_ROUND_TRIP / 8;
        }
        long before = script.steps();
        ScriptRun.State state = script.run(left);
        left -= script.steps() - before;
        boolean isCall = state == ScriptRun.State.CALL;
        if (isCall ? !answer() : state != ScriptRun.State.PAUSED || script.steps() > stepsMax) {
          scout = isCall && script.isResultUsed() && earlier == null ? script : null;
          if (state != ScriptRun.State.DONE) {
            prefetch.skip();
          }
          prefetch.send(then);
          return;
        }
      }
      if (!planner.isOver()) {
        planner.later(this);
      }
    }

    /**
     * Answers the scout's current call with a recorded or guessed reply. Returns false if the scout
     * must stop at this call.
     */
    private boolean answer() {
      if (replayed < replies.length()) {
        int end = ReplyScan.after(replies.array(), replayed);
        script.reply(replies.array(), replayed, end - replayed);
        replayed = end;
        return true;
      }
      boolean isUsed = script.isResultUsed();
      byte[] guess = isUsed ? guess() : OK;
      if ((guess == null && earlier == null)
          || prefetch.isFull()
          || ahead >= (isUsed ? window : 2 * window)) {
        return false;
      }
      ahead++;
      byte[] known = origin.add(prefetch, script.command(), script.args(), script.resp3(), isUsed);
      byte[] reply = known == null ? guess : known;
      if (reply != null) {
        script.reply(reply, 0, reply.length);
      }
      return reply != null;
    }

    private byte @Nullable [] guess() {
      if (earlier != null) {
        return earlier.of(script.command());
      }
      Guess last = guesses.get(script.command().id());
      Args args = script.args();
      if (last == null || script.command().isOfAllKeys()) {
        return null;
      }
      return last.key() != null && args.count() > 0 && Arrays.equals(last.key(), args.bytes(0))
          ? null
          : last.reply();
    }
  }
}
