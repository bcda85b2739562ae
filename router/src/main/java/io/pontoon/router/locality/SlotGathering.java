package io.pontoon.router.locality;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.transaction.TransactionLoop;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Pins the slots of a script that a router has too little heap to run, and waits until one group
 * has them all. Owned by one loop.
 */
@NullMarked
public final class SlotGathering {
  private static final long POLL_NANOS = 20_000_000;

  /** The slots keep moving after so many times the deadline, so a later call can succeed. */
  private static final int DEADLINES_MAX = 12;

  private final TransactionLoop loop;
  private final ClusterClient cluster;
  private final List<Integer> slots;
  private final Consumer<Boolean> then;
  private final long began;

  /** {@code then} is told once whether the slots are in one group. */
  public SlotGathering(TransactionLoop loop, List<Integer> slots, Consumer<Boolean> then) {
    this.loop = loop;
    this.cluster = loop.clusterClient();
    this.slots = slots;
    this.then = then;
    this.began = loop.now();
  }

  public void begin() {
    if (areTogether()) {
      loop.later(0, this::poll);
    } else if (cluster.table().map().version() < ClusterVersion.GATHERED_SCRIPTS) {
      then.accept(false);
    } else {
      List<String> words =
          Stream.concat(Stream.of("LOCALITY", "GATHER"), slots.stream().map(String::valueOf))
              .toList();
      cluster
          .admin()
          .askForChange(
              words,
              true,
              result -> {
                if (result.done()) {
                  loop.later(0, this::poll);
                } else {
                  then.accept(false);
                }
              });
    }
  }

  private void poll() {
    if (areTogether()) {
      then.accept(true);
    } else if (loop.now() - began > DEADLINES_MAX * cluster.deadline()) {
      then.accept(false);
    } else {
      loop.later(POLL_NANOS, this::poll);
    }
  }

  /** A slot that is due to leave would part them again. */
  private boolean areTogether() {
    ClusterMap map = cluster.table().map();
    int group = map.slots().of(slots.getFirst());
    boolean moves = map.ring().rebalancing();
    return slots.stream()
        .allMatch(
            slot -> map.slots().of(slot) == group && (!moves || map.ring().target(slot) == group));
  }
}
