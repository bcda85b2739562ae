package io.pontoon.ops.archive.run;

import io.pontoon.common.env.ErrorText;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Pruning;
import io.pontoon.ops.archive.Retention;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Takes a base whenever one is due, checks that the store keeps it, and prunes the timeline. */
@NullMarked
final class BaseWriter implements Task {
  private static final long POLL_MILLIS = 50;
  private static final long HOUR_MILLIS = 3_600_000;

  /**
   * A new base is taken ahead of schedule when the log since the last base is this many times that
   * base's size.
   */
  private static final int LOG_PER_BASE = 4;

  /**
   * The first delay before a failed base is retried. It grows, because each attempt delays clients
   * briefly.
   */
  private static final long RETRY_MILLIS_MIN = 500;

  private static final long RETRY_MILLIS_MAX = 60_000;

  private static final long CHECK_MILLIS = 30_000;
  private static final String CHECK = "archive";

  private final RunState state;
  private final ClusterPort cluster;
  private @Nullable BaseUpload upload;
  private @Nullable BaseName lastBegun;
  private long retryMillis = RETRY_MILLIS_MIN;
  private long notBefore;
  private long pruneAt;
  private final StoreCheck check;
  private long checkAt;

  /**
   * The time until which a lost object is reported as an error, even if a new base has repaired the
   * loss.
   */
  private long lossShownUntil;

  /** Whether the base that is being uploaded is abandoned if a gap in the log begins. */
  private boolean mayGiveUp = true;

  /** Whether the upload's last step failed. If the store is full, only pruning lets it continue. */
  private boolean isStalled;

  BaseWriter(RunState state, ClusterPort cluster) {
    this.state = state;
    this.cluster = cluster;
    this.notBefore = state.millis();
    this.pruneAt = notBefore + HOUR_MILLIS;
    this.check = new StoreCheck(state.timeline);
    this.checkAt = notBefore;
    this.lossShownUntil = notBefore;
  }

  @Override
  public long step() throws IOException {
    RunState.Head head = state.head;
    if (head == null) {
      return POLL_MILLIS;
    }
    Base newest = state.base;
    if (state.millis() >= checkAt
        && newest != null
        && state.isRestorable()
        && !check(newest, head)) {
      return POLL_MILLIS;
    }
    if (state.millis() >= pruneAt && (upload == null || isStalled)) {
      prune();
    } else if (upload != null) {
      isStalled = true;
      proceed(upload, head);
      isStalled = false;
      return 0;
    } else if (state.millis() >= notBefore && isDue(head)) {
      // Check the store for lost objects before taking a base. Later checks start at the new base,
      // so they would miss the loss of an older object.
      if (newest != null && state.isRestorable() && !check(newest, head)) {
        return POLL_MILLIS;
      }
      notBefore = state.millis() + retryMillis;
      retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
      BaseUpload begun = new BaseUpload(state, cluster, head, lastBegun);
      lastBegun = begun.name();
      if (begun.followsAnchor()) {
        upload = begun;
        return 0;
      }
      begun.end(false);
    }
    return POLL_MILLIS;
  }

  /**
   * Checks the stored objects. Returns false if the store has lost one, which makes a new base due.
   */
  private boolean check(Base newest, RunState.Head head) throws DivergedException {
    checkAt = state.millis() + CHECK_MILLIS;
    try {
      check.round(newest, head.name());
      retryMillis = RETRY_MILLIS_MIN;
      if (state.millis() >= lossShownUntil) {
        state.setError(CHECK, "");
      }
    } catch (DivergedException diverged) {
      throw diverged;
    } catch (IOException failed) {
      state.storeErrors.incrementAndGet();
      if (ArchiveException.isUnusable(failed)) {
        onLoss(failed);
        return false;
      }
      state.setError(CHECK, "the archive cannot be checked: " + ErrorText.of(failed));
    }
    return true;
  }

  private void onLoss(IOException cause) {
    BaseUpload abandoned = upload;
    upload = null;
    state.onLoss(Objects.requireNonNull(state.head).name().sequence());
    state.gaps.incrementAndGet();
    state.marker.invalidate();
    lossShownUntil = checkAt;
    state.setError(
        CHECK,
        "the store has lost part of the archive: %s. The archiver takes a new base; find out what deletes or changes objects, and run 'pontoon archive verify'"
            .formatted(ErrorText.of(cause).replaceFirst("; .*", "")));
    if (abandoned != null) {
      abandoned.end(false);
    }
  }

  /**
   * Whether to take a base now. Two things must have happened first. This run must have stored a
   * log object, which proves that the cluster continues the archived history. It must also have
   * taken a consistent cut, which provides the replay settings.
   */
  private boolean isDue(RunState.Head head) {
    Base newest = state.base;
    if (!head.name().run().equals(state.run)
        || head.name().sequence() <= state.lostUpTo
        || state.facts.settings().equals(ReplaySettings.NONE)) {
      return false;
    } else if (newest == null || !state.isRestorable()) {
      return true;
    }
    long age = state.clusterTime() - newest.name().time();
    long logged = head.header().loggedBytes() - newest.manifest().loggedBytes();
    return age >= state.schedule.baseEvery()
        || (age >= RETRY_MILLIS_MAX && hasOtherSessionSettings(newest.manifest().settings()))
        || (age >= HOUR_MILLIS && logged > LOG_PER_BASE * newest.manifest().bytes());
  }

  /**
   * Whether the session settings have changed since the newest base. Before cluster version 9, a
   * replay uses the session settings of its base, so a change needs a new base. The caller takes at
   * most one base per minute for this reason, because nodes report different settings during a
   * rolling restart.
   */
  private boolean hasOtherSessionSettings(ReplaySettings ofBase) {
    ReplaySettings now = state.facts.settings();
    return state.facts.clusterVersion() < ClusterVersion.LOGGED_SESSION_LIMITS
        && (now.sessionMax() != ofBase.sessionMax()
            || now.sessionExpiryMillis() != ofBase.sessionExpiryMillis());
  }

  private void proceed(BaseUpload current, RunState.Head head) throws IOException {
    // A gap in the log has begun during the upload, so abandon this base. The next base is finished
    // even if another gap begins, so that a series of gaps still leaves some restorable points.
    if (current.range() != head.name().range() && mayGiveUp) {
      upload = null;
      mayGiveUp = false;
      current.end(false);
      return;
    }
    try {
      Base base = current.step();
      if (base != null) {
        upload = null;
        onStored(base, current.range());
        current.end(true);
      }
    } catch (ServerException failed) {
      if (failed.error().startsWith(BackupReply.SNAPSHOT_GONE)) {
        upload = null;
        current.end(false);
      }
      throw failed;
    }
  }

  private void onStored(Base base, int range) {
    state.base = base;
    mayGiveUp = true;
    state.rangeWithBase = range;
    state.restorableAt(base.name().time());
    state.marker.add(base.name());
    checkAt = state.millis();
    pruneAt = state.millis();
    state.report(cluster);
    state.events.accept(
        String.format(
            Locale.ROOT,
            "stored the base of %s: %,d keys, %,d bytes",
            Times.shown(base.name().time()),
            base.manifest().keys(),
            base.manifest().bytes()));
  }

  private void prune() throws IOException {
    pruneAt =
        state.millis() + Math.clamp(state.schedule.retention(), RETRY_MILLIS_MAX, HOUR_MILLIS);
    Retention retention =
        new Retention(
            state.schedule.retention(), state.clusterTime(), state.millis() - state.storedAt);
    Pruning.Result result = Pruning.run(state.timeline, retention, true, _ -> {});
    if (result.kept() != null) {
      state.marker.forgetBefore(result.kept());
    }
    if (result.objects() > 0) {
      state.events.accept("pruned " + result.objects() + " objects");
    }
  }
}
