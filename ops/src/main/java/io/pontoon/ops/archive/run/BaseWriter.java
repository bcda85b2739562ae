package io.pontoon.ops.archive.run;

import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Pruning;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Takes a base whenever one is due, and prunes the timeline. */
@NullMarked
final class BaseWriter implements Task {
  private static final long POLL_MILLIS = 50;
  private static final long HOUR_MILLIS = 3_600_000;

  /** A base is taken early when replaying the log would read so many times its size. */
  private static final int LOG_PER_BASE = 4;

  /** Each attempt delays clients briefly, so failed ones are repeated ever more slowly. */
  private static final long RETRY_MILLIS_MIN = 500;

  private static final long RETRY_MILLIS_MAX = 60_000;

  private final RunState state;
  private final ClusterPort cluster;
  private @Nullable BaseUpload upload;
  private @Nullable BaseName lastBegun;
  private long retryMillis = RETRY_MILLIS_MIN;
  private long notBefore;
  private long pruneAt;

  /** Whether a base is given up when a gap begins. */
  private boolean mayGiveUp = true;

  /** Whether the upload's last step failed. If the store is full, only pruning lets it go on. */
  private boolean isStalled;

  BaseWriter(RunState state, ClusterPort cluster) {
    this.state = state;
    this.cluster = cluster;
    this.notBefore = state.millis();
    this.pruneAt = notBefore + HOUR_MILLIS;
  }

  @Override
  public long step() throws IOException {
    RunState.Head head = state.head;
    if (head == null) {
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
   * A run takes a base only behind an object of its own, which shows that the history is one, and
   * after a consistent cut, which brings the settings for a replay.
   */
  private boolean isDue(RunState.Head head) {
    Base newest = state.base;
    if (!head.name().run().equals(state.run)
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
   * A replay uses the session settings of its base, so a change needs a new one. The caller waits a
   * minute between such bases, because nodes disagree during a rolling restart.
   */
  private boolean hasOtherSessionSettings(ReplaySettings ofBase) {
    ReplaySettings now = state.facts.settings();
    return now.sessionMax() != ofBase.sessionMax()
        || now.sessionExpiryMillis() != ofBase.sessionExpiryMillis();
  }

  private void proceed(BaseUpload current, RunState.Head head) throws IOException {
    // Every second base is finished all the same, so that a series of gaps leaves some points.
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
    retryMillis = RETRY_MILLIS_MIN;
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
    int deleted =
        Pruning.run(state.timeline, state.clusterTime() - state.schedule.retention(), _ -> {});
    if (deleted > 0) {
      state.events.accept("pruned " + deleted + " objects");
    }
  }
}
