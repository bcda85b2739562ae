package io.pontoon.router.locality;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GatherRequest;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.transaction.TransactionLoop;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Has the controller move the slots of a script or block into one group, and waits until they are
 * there. Owned by one loop.
 */
@NullMarked
public final class SlotGathering {
  private static final long POLL_NANOS = 10_000_000;

  /** The request is repeated so often, which renews its lease and reaches a new controller. */
  private static final long RENEWAL_NANOS = 1_000_000_000;

  /** The wait ends if none of the slots has arrived anywhere for so many times the deadline. */
  private static final int DEADLINES_MAX = 12;

  private final TransactionLoop loop;
  private final ClusterClient cluster;
  private final GatherRequest request;
  private final BooleanSupplier isAbandoned;
  private final Consumer<Boolean> then;
  private int[] owners = {};
  private long epoch = -1;
  private long progressedAt;
  private long askedAt;
  private boolean isAsking;
  private boolean isRefused;

  /** {@code then} is told once, in a later turn, whether the slots are in one group. */
  public SlotGathering(
      TransactionLoop loop,
      GatherRequest request,
      BooleanSupplier isAbandoned,
      Consumer<Boolean> then) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.request = request;
    this.isAbandoned = isAbandoned;
    this.then = then;
    this.askedAt = loop.now() - RENEWAL_NANOS;
  }

  public void begin() {
    loop.later(0, this::poll);
  }

  /** Whether one group owns all these slots, and none of them is leaving it. */
  public static boolean areTogether(BitSet slots, ClusterMap map) {
    return slots.stream().map(map.slots()::of).distinct().count() <= 1
        && map.moves().stream().noneMatch(move -> slots.get(move.slot()));
  }

  private void poll() {
    ClusterMap map = cluster.table().map();
    long now = loop.now();
    if (map.epoch() != epoch) {
      epoch = map.epoch();
      if (areTogether(request.slots(), map)) {
        then.accept(true);
        return;
      }
      int[] current = request.slots().stream().map(map.slots()::of).toArray();
      progressedAt = Arrays.equals(current, owners) ? progressedAt : now;
      owners = current;
    }
    if (isRefused
        || map.version() < ClusterVersion.GATHERED_SCRIPTS
        || now - progressedAt > DEADLINES_MAX * cluster.deadline()
        || isAbandoned.getAsBoolean()) {
      then.accept(false);
      return;
    }
    if (!isAsking && now - askedAt >= RENEWAL_NANOS) {
      askedAt = now;
      ask();
    }
    loop.later(POLL_NANOS, this::poll);
  }

  private void ask() {
    isAsking = true;
    cluster
        .admin()
        .askForChange(
            request.words(),
            true,
            result -> {
              isAsking = false;
              isRefused = !result.done() && result.failure().is(Failure.Kind.ERR);
            });
  }
}
