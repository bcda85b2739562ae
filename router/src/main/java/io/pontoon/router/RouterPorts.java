package io.pontoon.router;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.net.PeerNetwork;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/**
 * The world as a router has it.
 *
 * @param within how the node of this number is reached when it is a part of this process; null when
 *     it is not, and is reached by {@code network}
 * @param loops those that its clients live on
 * @param membership how it becomes a member of the cluster
 * @param background for what must not hold up a loop, such as hashing a password; one task at a
 *     time
 * @param heapBytes the heap of which large commands and replies get a share
 */
public record RouterPorts(
    Clock clock,
    Randomness randomness,
    PeerNetwork network,
    IntFunction<PeerNetwork> within,
    ByteBufAllocator allocator,
    List<Scheduler> loops,
    Membership.Factory membership,
    Executor background,
    long heapBytes) {
  /** The heap that a simulated router assumes. */
  public static final long SIMULATED_HEAP_BYTES = 2L << 30;

  /** For a simulated router, whose behaviour must not depend on the heap of its JVM. */
  public RouterPorts(
      Clock clock,
      Randomness randomness,
      PeerNetwork network,
      IntFunction<PeerNetwork> within,
      ByteBufAllocator allocator,
      List<Scheduler> loops,
      Membership.Factory membership,
      Executor background) {
    this(
        clock,
        randomness,
        network,
        within,
        allocator,
        loops,
        membership,
        background,
        SIMULATED_HEAP_BYTES);
  }

  public RouterPorts {
    loops = List.copyOf(loops);
  }
}
