package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.TransferException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a mirror and its follower at the same batch, by holding the mirror's replay until the
 * follower has caught up. The hold is a lease that may end at any time, so a result counts only if
 * the mirror has sent no batch meanwhile.
 */
@NullMarked
final class MirrorHold implements AutoCloseable {
  /** No further read is begun in a hold that has lasted so long. */
  private static final int HOLD_MILLIS = 500;

  /** The lease doubles while it is too short for a read, as for a large value. */
  private static final int LEASE_MILLIS_MIN = 2_000;

  private static final int LEASE_MILLIS_MAX = 30_000;
  private static final int POLL_MILLIS = 20;
  private static final String HISTORY = "master_replid";

  private final MirrorReader mirror;
  private final SourceServer follower;
  private final long retryMillis;
  private final Timer held = new Timer();

  /** The batch that the follower has reached in the current hold; null without a hold. */
  private @Nullable String batch;

  MirrorHold(MirrorReader mirror, Endpoint follower, long retryMillis) {
    this.mirror = mirror;
    this.follower = new SourceServer(follower);
    this.retryMillis = retryMillis;
  }

  /** Repeats {@code read} until nothing has changed during it. {@link #release} must follow. */
  <T> T atOneBatch(Supplier<T> read) {
    if (held.millis() > HOLD_MILLIS) {
      release();
    }
    Timer trying = new Timer();
    for (int lease = LEASE_MILLIS_MIN; ; lease = Math.min(2 * lease, LEASE_MILLIS_MAX)) {
      if (batch != null || begin(lease)) {
        T result = read.get();
        if (batchOf(mirror.info()).equals(batch)) {
          return result;
        }
      }
      release();
      if (lease == LEASE_MILLIS_MAX && trying.millis() > retryMillis) {
        throw new TransferException(
            "some keys differ at first sight, and cannot be read again within the 30 s for which"
                + " the mirror waits; stop the writers and compare again");
      }
    }
  }

  private boolean begin(int leaseMillis) {
    if (!awaitFollower(mirror.info(), retryMillis)) {
      throw new TransferException(
          follower.endpoint().place()
              + " differs from the mirror, and does not catch up with it; check that it follows"
              + " this mirror and that its user has +info, or raise --retry-seconds");
    }
    mirror.hold(leaseMillis);
    held.reset();
    Map<String, String> info = mirror.info();
    batch = batchOf(info);
    return awaitFollower(info, leaseMillis);
  }

  private static String batchOf(Map<String, String> info) {
    return info.get(HISTORY) + " " + info.get("mirror_batches");
  }

  /** Waits until the follower has applied what the mirror had sent, according to its INFO. */
  private boolean awaitFollower(Map<String, String> sent, long millis) {
    boolean isStandby = follower.info("server").containsKey("pontoon_version");
    Map<String, String> goal = sent;
    for (Timer waited = new Timer(); waited.millis() < millis; Timer.pause(POLL_MILLIS)) {
      Map<String, String> now = mirror.info();
      goal = Objects.equals(now.get(HISTORY), goal.get(HISTORY)) ? goal : now;
      long applied = isStandby ? offset(now, "mirror_standby_offset") : offsetOfReplica(goal);
      if (applied >= offset(goal, "master_repl_offset")) {
        return true;
      }
    }
    return false;
  }

  private long offsetOfReplica(Map<String, String> goal) {
    SourceServer.Position at = follower.position();
    return at != null && !at.hasLostMaster() && at.id().equals(goal.get(HISTORY))
        ? at.offset()
        : -1;
  }

  private static long offset(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "-1"));
  }

  void release() {
    if (batch != null) {
      batch = null;
      mirror.hold(0);
    }
  }

  /** Leaves a hold to its lease, because the comparison may have failed for want of the mirror. */
  @Override
  public void close() {
    follower.close();
  }
}
