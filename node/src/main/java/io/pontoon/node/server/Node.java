package io.pontoon.node.server;

import io.netty.buffer.PooledByteBufAllocator;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.FileFailure;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.env.SystemMemory;
import io.pontoon.common.membership.AtomixMembership;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.ProcessMemory;
import io.pontoon.common.net.ClusterIdCheck;
import io.pontoon.common.net.LocalNetwork;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.fault.FaultSwitch;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.server.directory.RunHistory.Mark;
import io.pontoon.node.server.thread.StartupThreads;
import io.pontoon.node.server.thread.WalThread;
import io.pontoon.node.tier.NodeTier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: a {@link NodeCore} on the machine's own clocks, files and sockets.
 *
 * <p>Threads: one event loop for each lane, on which the node's own clients may be served, too, one
 * for snapshots and other files, one for the controller, and one for the log.
 */
public final class Node implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(Node.class);

  private static final long LEADERSHIP_TRANSFER_MILLIS = 1_000;
  private static final long STOP_SECONDS = 5;

  private final Disk disk;

  /** Null without {@code tiering.dir}. */
  private final Disk coldDisk;

  private final NettyLoops loops;
  private final ScheduledExecutorService files;
  private final ScheduledExecutorService controller;
  private final WalThread log;
  private final NodeCore core;
  private final LocalNetwork within = new LocalNetwork(PooledByteBufAllocator.DEFAULT);
  private final FaultSwitch faults;
  private final boolean takesFaults;
  private boolean retired;

  /** As {@link #start(NodeConfig, Tls)}, with certificates that are read once. */
  public static Node start(NodeConfig config) throws StartupException {
    return start(config, Tls.open(config.tls()));
  }

  /**
   * Opens the data directory, reads back what is there, and joins its groups.
   *
   * @throws StartupException when it cannot; the message is for the user
   */
  public static Node start(NodeConfig config, Tls tls) throws StartupException {
    return start(config, tls, new StartProgress(config.get(NodeConfig.NODE_ID)));
  }

  /** As {@link #start(NodeConfig, Tls)}; other threads can follow it in {@code progress}. */
  public static Node start(NodeConfig config, Tls tls, StartProgress progress)
      throws StartupException {
    if (isOpenToStrangers(config)) {
      logger.warn(
          "anyone who reaches {} has full access, regardless of passwords; require a peer secret"
              + " (cluster.secret-file) or TLS between peers",
          HostPort.text(config.get(NodeConfig.NODE_BIND), config.get(NodeConfig.NODE_PORT)));
    }
    Disk disk = null;
    Disk coldDisk = null;
    try {
      disk = Disk.lock(config.get(NodeConfig.DATA_DIR));
      NodeSettings.requireLargeEnough(disk);
      coldDisk = NodeSettings.lockColdDirectory(config);
      FirstUse.run(config);
      return new Node(config, tls, disk, coldDisk, progress);
    } catch (IOException | UncheckedIOException refused) {
      closeQuietly(disk);
      closeQuietly(coldDisk);
      throw StartupException.storage(FileFailure.describe(refused), refused);
    }
  }

  static boolean isOpenToStrangers(NodeConfig config) {
    return !NodeSettings.isLoopback(config.get(NodeConfig.NODE_BIND))
        && !config.tls().authenticatesPeers();
  }

  private static void closeQuietly(Disk disk) {
    try {
      if (disk != null) {
        disk.close();
      }
    } catch (IOException failed) {
      logger.debug("closing the data directory: {}", failed.getMessage());
    }
  }

  private Node(NodeConfig config, Tls tls, Disk disk, Disk coldDisk, StartProgress progress)
      throws IOException {
    this.disk = disk;
    this.coldDisk = coldDisk;
    String name = "node" + config.get(NodeConfig.NODE_ID);
    loops = new NettyLoops(config.lanes(), name + "-lane");
    files = Executors.newSingleThreadScheduledExecutor(work -> daemon(work, name + "-files"));
    controller =
        Executors.newSingleThreadScheduledExecutor(work -> daemon(work, name + "-controller"));
    log = new WalThread(name + "-wal");
    takesFaults = config.get(NodeConfig.FAULT_COMMAND) == Switch.ON;
    faults =
        new FaultSwitch(
            config.get(NodeConfig.FAULT_FILE),
            config.get(NodeConfig.NODE_ID),
            Clock.system(),
            Randomness.system());
    ClusterIdCheck clusterId = ClusterIdCheck.ofNode();
    NodePorts ports =
        withFaults(
            config,
            new NodePorts(
                Clock.system(),
                Randomness.system(),
                disk,
                new NettyPeerNetwork(loops, tls, clusterId),
                PooledByteBufAllocator.DEFAULT,
                loops.all(),
                scheduler(files),
                scheduler(controller),
                log,
                new StartupThreads(
                    Runtime.getRuntime().availableProcessors(),
                    work -> daemon(work, name + "-start")),
                AtomixMembership::join,
                machine(config),
                coldDisk));
    NodeCore opened = null;
    try {
      ClusterMap stored = new NodeFiles(disk).map();
      clusterId.learn(stored == null ? 0 : stored.clusterId());
      List<Mark> marks = OriginalSearch.run(config, ports, stored);
      opened = new NodeCore(config, ports, progress, UnaryOperator.identity());
      opened.refuseIfOlderThan(marks);
      opened.onMap(map -> clusterId.learn(map.clusterId()));
      clusterId.holdsReplicasWhen(opened::isMember);
      opened.certificateExpiry(tls::expiry);
      opened.start();
    } catch (IOException | RuntimeException refused) {
      loops.shutdown(0);
      files.shutdown();
      controller.shutdownNow();
      if (opened != null) {
        opened.wal().close();
      }
      throw refused;
    }
    core = opened;
    core.listen(takesFaults ? faults.takingCommands(within) : within);
  }

  /** A tiered node's mapped files are page cache, which must not count as its memory. */
  private static Machine machine(NodeConfig config) {
    long bytes = ProcessMemory.machineBytes();
    // An oversized heap may never be used, so no more than the default size is expected.
    long heap = Math.min(Runtime.getRuntime().maxMemory(), bytes / 4);
    return new Machine(
        bytes,
        ProcessMemory.processId(),
        config.get(NodeConfig.TIERING_DATA_MAX) > 0
            ? ProcessMemory::anonymousBytes
            : ProcessMemory::residentBytes,
        ProcessMemory::anonymousBytes,
        new SystemMemory(Path.of("/"))::freeBytes,
        () -> Math.max(0, heap - Runtime.getRuntime().totalMemory()));
  }

  /** The same ports, unless a setting allows faults. */
  private NodePorts withFaults(NodeConfig config, NodePorts sound) {
    boolean byFile = !config.get(NodeConfig.FAULT_FILE).toString().isEmpty();
    if (!byFile && !takesFaults) {
      return sound;
    }
    NodePorts faulty =
        new NodePorts(
            byFile ? faults.clock(sound.clock()) : sound.clock(),
            sound.randomness(),
            byFile ? faults.disk(sound.disk()) : sound.disk(),
            faults.network(takesFaults ? faults.takingCommands(sound.network()) : sound.network()),
            sound.allocator(),
            sound.loops(),
            sound.files(),
            sound.controller(),
            sound.log(),
            sound.workers(),
            sound.membership(),
            sound.machine(),
            sound.coldDisk());
    if (byFile) {
      faults.start(sound.files());
    }
    return faulty;
  }

  private static Thread daemon(Runnable work, String name) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /** What comes after the end is dropped: nobody waits for it any more. */
  private static Scheduler scheduler(ScheduledExecutorService thread) {
    return new Scheduler() {
      @Override
      public void execute(Runnable work) {
        schedule(work, 0);
      }

      @Override
      public void schedule(Runnable work, long delayNanos) {
        if (!thread.isShutdown()) {
          thread.schedule(work, delayNanos, TimeUnit.NANOSECONDS);
        }
      }
    };
  }

  /**
   * Says what to do when the node has to stop by itself, or has had to already; called at most
   * once, on any thread.
   */
  public void onFailure(Consumer<Exception> action) {
    core.onFailure(action);
  }

  /** The free space that other writers must leave on the data directory's volume. Any thread. */
  public long reservedBytes() {
    return core.reservedBytes();
  }

  /** The same for the volume of {@code tiering.dir}; 0 without that. Any thread. */
  public long reservedColdBytes() {
    NodeTier tier = core.tier();
    return tier == null || coldDisk == null ? 0 : tier.files().floorBytes() + tier.diskReserve(0);
  }

  /** The port where peers and routers reach it. */
  public int peerPort() {
    return core.peerPort();
  }

  /** The lanes' event loops, for what serves this node's own clients. */
  public NettyLoops loops() {
    return loops;
  }

  /** How what lives on {@link #loops} reaches the lane on the same loop. */
  public PeerNetwork within() {
    return within;
  }

  /** A network of this node's client port, with the faults that {@code FAULT} injects here. */
  public PeerNetwork withInjectedFaults(PeerNetwork network) {
    return takesFaults ? faults.network(network) : network;
  }

  /** How its client port reaches the other members. */
  public GossipNetwork gossip() {
    return core.gossip();
  }

  /** What this node measures. */
  public Metrics metrics() {
    return core.metrics();
  }

  /** The lanes, for tests. */
  public Lanes lanes() {
    return core.lanes();
  }

  public ClusterMap map() {
    return core.map();
  }

  /** Who is alive, as this node sees it; itself included. */
  public List<Member> members() {
    return core.members();
  }

  /** Whether its data directory is the one that the cluster means by its name. */
  public boolean isMember() {
    return core.isMember();
  }

  /**
   * Whether each replica here has applied all that its group had committed when this node came;
   * once so, always so, whatever becomes of a group. Any thread.
   */
  public boolean isReady() {
    return core.standing().isCaughtUp();
  }

  /**
   * Says that this node would like to stop, and tells whether no group here loses its majority by
   * that. To be asked again until it is so, or it has to stop all the same. Any thread.
   */
  public boolean mayStop() {
    core.standing().leave();
    return core.standing().isDispensable();
  }

  /**
   * Hands leadership over where it can, and takes no more connections; what else lives on its loops
   * is to end before {@link #close}.
   */
  public void drain() {
    if (!retired) {
      retired = true;
      if (core.stopTaking()) {
        core.lanes().transferLeadership(LEADERSHIP_TRANSFER_MILLIS);
      }
    }
  }

  /** Retires if it has not, then stops. */
  @Override
  public void close() {
    drain();
    controller.shutdownNow();
    core.lanes().close();
    deleteColdFiles();
    // The lanes' event loops go last: the other threads still tell them how their work ended.
    files.shutdown();
    log.stop();
    try {
      files.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
      core.wal().close();
    } catch (IOException failed) {
      logger.warn("closing the log: {}", failed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    loops.shutdown(STOP_SECONDS);
    closeQuietly(disk);
    closeQuietly(coldDisk);
  }

  /** This does not wait for the files thread, whose backlog may outlast the process. */
  private void deleteColdFiles() {
    try {
      if (core.tier() != null) {
        core.tier().files().close();
      }
    } catch (IOException failed) {
      logger.warn("deleting the cold files: {}", failed.getMessage());
    }
  }
}
