package io.pontoon.node.server;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.server.thread.WalDriver;
import java.util.List;

/**
 * The world as a node has it. A process gives its threads, files and sockets; the simulator gives
 * its own.
 *
 * @param disk the data directory, held by the caller
 * @param loops one for each lane, which is turned there
 * @param files where snapshots and other files are read and written
 * @param controller where the controller plans, so that it waits for no file
 * @param log who writes what a lane does not write itself
 * @param workers who reads back what the disk holds
 * @param membership how it becomes a member of the cluster
 * @param coldDisk the directory of {@code tiering.dir}, held by the caller; null without that
 */
public record NodePorts(
    Clock clock,
    Randomness randomness,
    Disk disk,
    PeerNetwork network,
    ByteBufAllocator allocator,
    List<Scheduler> loops,
    Scheduler files,
    Scheduler controller,
    WalDriver log,
    StartupWorkers workers,
    Membership.Factory membership,
    Machine machine,
    Disk coldDisk) {
  public NodePorts {
    loops = List.copyOf(loops);
  }

  /** The ports of a node whose cold files are in its data directory. */
  public NodePorts(
      Clock clock,
      Randomness randomness,
      Disk disk,
      PeerNetwork network,
      ByteBufAllocator allocator,
      List<Scheduler> loops,
      Scheduler files,
      Scheduler controller,
      WalDriver log,
      StartupWorkers workers,
      Membership.Factory membership,
      Machine machine) {
    this(
        clock,
        randomness,
        disk,
        network,
        allocator,
        loops,
        files,
        controller,
        log,
        workers,
        membership,
        machine,
        null);
  }
}
