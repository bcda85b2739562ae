package io.pontoon.ops.transfer;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.command.option.Standby.Phase;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.standby.Rehearsal;
import io.pontoon.ops.transfer.standby.StandbyRole;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An import's side of the {@link Standby} state: it decides whether a dump may replace the keys,
 * makes this import the only writer, reports its progress, and pauses it for a promotion.
 *
 * <p>Only an import with {@code --flush} stores the state, and only from cluster version 11 on. The
 * others get the checks alone. Thread-safe.
 */
@NullMarked
final class StandbyFence implements AutoCloseable {
  private static final int POLL_MILLIS = 50;

  /** Each report is a new cluster map. */
  private static final int REPORT_MILLIS = 2_000;

  private final StandbyRole role;
  private final ImportOptions options;
  private final Messages messages;
  private final Endpoint writer;
  private final TargetState target;
  private final Standby start;
  private final long run;
  private final Timer sinceReport = new Timer();

  /** The thread that loads dumps and the one that reports take turns at changing the state. */
  private final Semaphore turn = new Semaphore(1);

  /** The origin of the last dump that was admitted. */
  private volatile @Nullable Origin admitted;

  private volatile boolean isLoaded;
  private volatile boolean isHeld;

  StandbyFence(Endpoint cluster, TargetState target, ImportOptions options, Messages messages) {
    this.role = new StandbyRole(cluster);
    this.options = options;
    this.messages = messages;
    this.run = readState() && options.has(Flag.FLUSH) ? role.newRun() : 0;
    this.start = role.known();
    this.writer = new Endpoint(cluster.place(), cluster.access(), run);
    this.target = target;
    target.writeAs(writer);
  }

  private boolean readState() {
    try {
      role.change(options.retryMillis(), state -> state);
      return true;
    } catch (ServerException failed) {
      if (!StandbyRole.isUnsupported(failed) || options.has(Flag.READ_ONLY)) {
        throw failed;
      }
      messages.say(
          "warning: this import is not fenced, and 'pontoon promote' will not work: "
              + failed.getMessage());
      return false;
    }
  }

  /** The cluster, for connections that write. */
  Endpoint writer() {
    return writer;
  }

  boolean isFenced() {
    return run != 0;
  }

  /** Judges a mirror by its INFO, because a dump would stall it at each refused start. */
  void requireSuitable(Map<String, String> mirror) {
    requireFollowed(Origin.parse(mirror.get(Origin.FIELD)), start);
    if (!isFenced()) {
      target.requireUnfed();
    }
    if (!Origin.isForPontoon(mirror)) {
      String why = "a mirror with --for may leave out keys and features; use one without it";
      if (options.has(Flag.READ_ONLY) || (start.isStandby() && start.isReadOnly())) {
        throw new TransferException("Pontoon keeps its keys, because " + why);
      }
      messages.say("warning: " + why);
    }
  }

  /**
   * Refuses the cluster's own archive, and without its token any but the followed source.
   *
   * @param reached a source before this state's cut is an outdated copy of the archive
   */
  private void requireFollowed(Origin origin, Standby reached) {
    target.requireOtherThan(origin);
    Standby state = role.known();
    Origin last = admitted;
    String source = origin.cluster() + " and timeline " + origin.timeline();
    String followed =
        last != null
            ? last.cluster() + " and timeline " + last.timeline()
            : state.cluster() + " and timeline " + state.timeline();
    String why;
    if (state.isPromoted() && last == null) {
      why = "it has been promoted";
    } else if ((last != null || state.isStandby())
        && !followed.equals(source)
        && !followed.startsWith(Origin.UNKNOWN.cluster())) {
      why = "it follows the cluster " + followed + ", but the mirror has the cluster " + source;
    } else if (reached.isStandby()
        && reached.phase() != Phase.LOADING
        && origin.cutTime() < reached.cutTime()) {
      why =
          "it has the writes up to %s, but the mirror only up to %s"
              .formatted(Times.shown(reached.cutTime()), Times.shown(origin.cutTime()));
    } else {
      return;
    }
    // The token works only once, so it is harmless if it stays in a service's command line.
    String token = HexFormat.of().toHexDigits((source + state.run()).hashCode());
    if (last != null || !token.equals(options.acceptedSource())) {
      throw new TransferException(
          "Pontoon keeps its keys, because %s; to replace them with the mirror's, import with --flush --accept-source %s"
              .formatted(why, token));
    }
  }

  /**
   * Refuses a dump that must not be loaded.
   *
   * @param replaces whether Pontoon's keys would be deleted for it
   */
  void admit(Rehearsal dump, long keys, boolean replaces) {
    Origin origin = dump.origin();
    try {
      // The first dump may be an older one that another follower is still reading.
      requireFollowed(origin, admitted == null ? Standby.NONE : role.known());
      if (replaces) {
        requireReplacement(keys);
        target.requireFit(dump);
      }
    } catch (ServerException unavailable) {
      throw new TargetFailure(String.valueOf(unavailable.getMessage()), unavailable);
    }
    admitted = origin;
  }

  private void requireReplacement(long keys) {
    long before = options.has(Flag.ALLOW_EMPTY) ? 0 : target.keys();
    // A first import of a few keys must work as in release 0.7.0, which had neither role nor flag.
    boolean isGuarded =
        start.phase() != Phase.NONE || options.has(Flag.READ_ONLY) || admitted != null;
    if (Origin.isEmptied(before, keys) && (keys == 0 || isGuarded)) {
      throw new TransferException(
          "Pontoon keeps its %s keys, which may be the last copy, because the mirror has only %s; to delete them, add --allow-empty"
              .formatted(TransferReport.shown(before), TransferReport.shown(keys)));
    }
  }

  /**
   * Fences older imports, and records that the keys are about to be no whole cut. It waits while a
   * promotion holds them. Returns false if the import ends first.
   */
  boolean beginLoad(BooleanSupplier isEnding) {
    for (; isFenced(); Timer.pause(POLL_MILLIS)) {
      if (isEnding.getAsBoolean()) {
        return false;
      }
      if (change(options.retryMillis(), this::loading).phase() == Phase.LOADING) {
        return true;
      }
    }
    return true;
  }

  private Standby loading(Standby state) {
    Origin origin = Objects.requireNonNull(admitted);
    // A promotion may have begun at the same state as this import, and so have a smaller run.
    if (state.run() > run || (state.isPromoted() && !state.equals(start))) {
      throw superseded();
    } else if (state.phase() == Phase.PAUSED && state.heldUntil() > role.now()) {
      return state;
    }
    isLoaded = false;
    return new Standby(
        state.serial() + 1,
        Phase.LOADING,
        origin.cluster(),
        origin.timeline(),
        run,
        options.has(Flag.READ_ONLY),
        origin.cutTime(),
        0);
  }

  private static TransferException superseded() {
    return new TransferException("a newer import or a promotion has taken over this standby");
  }

  private Standby change(long patienceMillis, UnaryOperator<Standby> change) {
    turn.acquireUninterruptibly();
    try {
      return role.change(patienceMillis, change);
    } finally {
      turn.release();
    }
  }

  /** Notes that the admitted dump is loaded. The next {@link #report} stores that. */
  void loaded() {
    isLoaded = true;
  }

  /** Whether the replay must not begin a batch. */
  boolean isHeld() {
    return isHeld;
  }

  /**
   * Stores the progress, and pauses or resumes the replay as a promotion asks.
   *
   * @param holdsCut whether Pontoon has a whole cut, and no further batch has arrived
   * @throws TransferException if another run has taken over, unless it is a promotion
   */
  void report(long cutTime, BooleanSupplier holdsCut) {
    if (!isFenced()) {
      return;
    }
    try {
      Standby state = change(0, current -> reported(current, cutTime, holdsCut));
      // After a failure the state may be PAUSED, so only a confirmed one releases the replay.
      isHeld = state.run() != run || state.phase() == Phase.PAUSED;
    } catch (ServerException unavailable) {
      // The replay notices a lasting failure, and the next report repeats this one.
    }
  }

  private Standby reported(Standby state, long cutTime, BooleanSupplier holdsCut) {
    boolean isAsked = state.heldUntil() > role.now();
    if (state.run() > run && !state.isPromoted()) {
      throw superseded();
    } else if (state.run() != run || !isLoaded || (isAsked && state.phase() == Phase.PAUSED)) {
      return state;
    }
    // The replay is held first, so that a batch which arrives after the check does not begin.
    isHeld |= isAsked;
    Phase phase = isAsked && holdsCut.getAsBoolean() ? Phase.PAUSED : Phase.FOLLOWING;
    if (phase == state.phase()
        && (cutTime <= state.cutTime() || sinceReport.millis() < REPORT_MILLIS)) {
      return state;
    }
    sinceReport.reset();
    return state.next(
        phase, run, Math.max(cutTime, state.cutTime()), isAsked ? state.heldUntil() : 0);
  }

  boolean isPromoted() {
    return isSuperseded() && role.known().isPromoted();
  }

  /** Whether a newer import or a promotion is known to have taken over. */
  boolean isSuperseded() {
    return isFenced() && role.known().run() > run;
  }

  /** Records how the import has left the keys. An import that only copies them leaves no role. */
  void end(boolean holdsCut, long cutTime) {
    boolean stays = start.isStandby() || options.mayFeedStandby() || options.has(Flag.READ_ONLY);
    Phase phase = !stays ? Phase.NONE : holdsCut && isLoaded ? Phase.PAUSED : Phase.LOADING;
    try {
      if (isFenced()) {
        change(
            0,
            state ->
                state.run() != run
                    ? state
                    : state.next(
                        phase, run, Math.max(cutTime, state.cutTime()), state.heldUntil()));
      }
    } catch (ServerException failed) {
      messages.say(
          "warning: the standby has not recorded the end of this import: " + failed.getMessage());
    }
  }

  @Override
  public void close() {
    role.close();
  }
}
