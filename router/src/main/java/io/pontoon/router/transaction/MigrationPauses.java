package io.pontoon.router.transaction;

import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Pauses slot migrations for a transaction that they keep aborting. One that needs many slots, or
 * waits long for its locks, could otherwise encounter a new move in every attempt. Owned by one
 * loop.
 */
@NullMarked
public final class MigrationPauses {
  /**
   * A transaction requests a pause of slot migrations after it has tried for this long. The leaders
   * then pause for four times as long.
   */
  private static final long PATIENCE_NANOS = 500_000_000;

  /** The aborts that slot moves have caused for one batch of transactions. */
  static final class Aborts {
    private long firstEpoch = -1;
    private boolean needsPause;
    private long refundedNanos;
  }

  private final TransactionLoop loop;
  private boolean hasAsked;
  private long askedAt;

  MigrationPauses(TransactionLoop loop) {
    this.loop = loop;
  }

  /**
   * Records that a slot move has aborted an attempt, and requests a pause of migrations if needed.
   * A single stuck slot does not justify pausing all moves, unless the aborted attempt was long.
   *
   * @return the nanoseconds by which to extend the transaction's deadline. The first long attempt
   *     extends it by the attempt's full duration. Later long attempts extend it only until the
   *     extensions total one deadline period, because the slot may never finish moving
   */
  long aborted(Aborts aborts, long deadline, long attemptNanos) {
    ClusterClient cluster = loop.clusterClient();
    long now = loop.now();
    long epoch = cluster.table().slotsEpoch();
    aborts.firstEpoch = aborts.firstEpoch < 0 ? epoch : aborts.firstEpoch;
    aborts.needsPause |=
        epoch != aborts.firstEpoch && now - (deadline - cluster.deadline()) >= PATIENCE_NANOS;
    boolean wasLong = attemptNanos >= PATIENCE_NANOS;
    aborts.needsPause |= wasLong;
    if (aborts.needsPause) {
      ask();
    }
    long most =
        aborts.refundedNanos == 0 ? attemptNanos : cluster.deadline() - aborts.refundedNanos;
    long refund = wasLong ? Math.min(attemptNanos, Math.max(0, most)) : 0;
    aborts.refundedNanos += refund;
    return refund;
  }

  /**
   * Renews the pause of migrations until the attempt is over. An attempt may wait for locks for
   * longer than one pause lasts. Renewal stops one deadline period after {@code deadline}. So an
   * attempt that begins just before {@code deadline} gets as much time as any other.
   */
  void renew(Aborts aborts, long deadline, BooleanSupplier isOver) {
    long end = deadline + loop.clusterClient().deadline();
    if (aborts.needsPause && loop.now() < end && !isOver.getAsBoolean()) {
      ask();
      loop.later(PATIENCE_NANOS, () -> renew(aborts, deadline, isOver));
    }
  }

  private void ask() {
    ClusterClient cluster = loop.clusterClient();
    long now = loop.now();
    if ((hasAsked && now - askedAt < PATIENCE_NANOS)
        || cluster.table().map().version() < ClusterVersion.BACKUP_PREPARATION) {
      return;
    }
    hasAsked = true;
    askedAt = now;
    pauseAll(cluster);
  }

  /**
   * Asks all groups to freeze no slot for two seconds. Followers are asked too, because one may
   * become the leader before the next request.
   */
  public static void pauseAll(ClusterClient cluster) {
    for (int group : cluster.table().groups()) {
      cluster.link(group); // makes the router connect to the group's nodes
      for (int node : RouteTable.nodesOf(cluster.table().map().group(group))) {
        cluster
            .admin()
            .askForBackup(node, group, 0, 0, BackupRequest.Kind.PAUSE_MOVES, 0, reply -> {});
      }
    }
  }
}
