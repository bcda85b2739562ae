package io.pontoon.node.lane.replicas;

import io.pontoon.node.heartbeat.GroupChecksum;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.Checksum;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The lane's replicas that are computing a checksum. They share one budget, so that a thousand
 * groups asked at once do not delay any commands. Owned by the lane's thread.
 */
public final class LaneChecksums {
  /** Bytes hashed per second, all replicas together: about a fiftieth of what a core can do. */
  private static final long BYTES_A_SECOND = 40 << 20;

  /**
   * A lane whose replicas all hibernate ticks rarely; time beyond this adds nothing to the budget.
   */
  private static final long NANOS_MAX = 100_000_000;

  private final ArrayDeque<Replica> digesting = new ArrayDeque<>();
  private final Consumer<GroupChecksum> taken;
  private long tickedAt;

  /** {@code taken} is told each checksum that is complete. */
  public LaneChecksums(Consumer<GroupChecksum> taken) {
    this.taken = taken;
  }

  public void add(Replica replica) {
    digesting.addLast(replica);
  }

  public void tick(long now) {
    long since = Math.clamp(now - tickedAt, 0, NANOS_MAX);
    tickedAt = now;
    long left = since * BYTES_A_SECOND / 1_000_000_000;
    for (int i = digesting.size(); i > 0 && left > 0; i--) {
      Replica replica = digesting.pollFirst();
      if (replica.isClosed()) {
        continue; // it has left this node
      }
      List<Checksum> before = replica.checksums().taken();
      left = replica.checksums().go(left);
      if (replica.checksums().taken() != before) {
        tell(replica.group(), replica.checksums().taken().getLast());
      }
      if (replica.checksums().isUnderWay()) {
        digesting.addLast(replica); // after all others that wait
      }
    }
  }

  private void tell(int group, Checksum checksum) {
    taken.accept(
        new GroupChecksum(
            group, checksum.index(), checksum.digest().high(), checksum.digest().low()));
  }
}
