package io.pontoon.tests.bench.stages;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Disk;
import io.pontoon.common.membership.Membership;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.server.NodeCore;
import io.pontoon.node.server.NodePorts;
import io.pontoon.node.server.thread.StartupWorkers;
import io.pontoon.node.server.thread.WalDriver;
import io.pontoon.node.wal.Wal;
import io.pontoon.router.RouterCore;
import io.pontoon.router.RouterPorts;
import io.pontoon.tests.sim.SimMembership;
import io.pontoon.tests.sim.base.SimRandom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Three nodes with one lane each and a router with one loop, all run by the caller's thread. */
@NullMarked
final class OneThreadCluster implements AutoCloseable {
  private static final int FIRST_PORT = 7000;
  private static final long SETTLE_NANOS = 3_000_000_000L;

  /** The processor time and allocation of the stages so far. */
  record Costs(long routerNanos, long leaderNanos, long followerNanos, long bytes) {
    long nanos() {
      return routerNanos + leaderNanos + followerNanos;
    }
  }

  private record Node(NodeCore core, Stage lane, Disk disk) {
    long leaderships() {
      LaneReplicas replicas = core.lanes().all().getFirst().replicas();
      return IntStream.range(0, replicas.size())
          .mapToObj(replicas::at)
          .filter(replica -> replica.group() != 0 && replica.leads())
          .count();
    }
  }

  final Timeline time = new Timeline();
  final Stage loop = new Stage(time);
  final ByteBufAllocator buffers;
  final RouterCore router;

  /**
   * Gossip, the WAL, snapshots and the controller, which have their own threads in real processes.
   */
  private final Stage background = new Stage(time);

  private final MemoryNetwork network;
  private final SimRandom random = new SimRandom(1);
  private final List<Node> nodes = new ArrayList<>();

  OneThreadCluster(Path directory, int groups, ByteBufAllocator buffers) throws IOException {
    this.buffers = buffers;
    this.network = new MemoryNetwork(buffers);
    List<NodeAddress> addresses =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new NodeAddress(id, "127.0.0.1", FIRST_PORT + id, ""))
            .toList();
    NodeConfig config =
        NodeConfig.defaults()
            .with(NodeConfig.CLUSTER_NODES, addresses)
            .with(NodeConfig.CLUSTER_SHARDS, groups)
            .with(NodeConfig.WAL_SEGMENT_BYTES, 8L << 20)
            .with(NodeConfig.WAL_BYTES_MAX, 128L << 20);
    for (NodeAddress address : addresses) {
      nodes.add(
          start(
              config
                  .with(NodeConfig.NODE_ID, address.id())
                  .with(NodeConfig.NODE_PORT, address.port()),
              directory.resolve("node" + address.id())));
    }
    RouterPorts ports =
        new RouterPorts(
            time,
            random.stream("router"),
            network.of(loop),
            _ -> null,
            buffers,
            List.of(loop),
            this::join,
            Runnable::run);
    router =
        new RouterCore(
            RouterConfig.defaults().with(RouterConfig.CLUSTER_NODES, addresses), ports, () -> 6379);
    router.join();
    time.runUntil("one node leads all groups", () -> leader().leaderships() == groups);
    long settled = time.now() + SETTLE_NANOS;
    time.runUntil("the router knows the leaders", () -> time.now() > settled);
  }

  private Node start(NodeConfig config, Path directory) throws IOException {
    Stage lane = new Stage(time);
    Disk disk = Disk.lock(directory);
    NodePorts ports =
        new NodePorts(
            time,
            random.stream(config.get(NodeConfig.NODE_ID)),
            disk,
            network.of(lane),
            buffers,
            List.of(lane),
            background,
            background,
            new BackgroundWal(),
            StartupWorkers.ALONE,
            this::join,
            Machine.UNKNOWN);
    NodeCore core = new NodeCore(config, ports);
    core.onFailure(cause -> {
      throw new IllegalStateException("a node has failed", cause);
    });
    core.start();
    return new Node(core, lane, disk);
  }

  private Membership join(Membership.Setup setup) {
    return new SimMembership(setup, background);
  }

  private Node leader() {
    return nodes.stream().max(Comparator.comparingLong(Node::leaderships)).orElseThrow();
  }

  Costs costs() {
    long leaderNanos = leader().lane.nanos();
    long nodeNanos = nodes.stream().mapToLong(node -> node.lane.nanos()).sum();
    long nodeBytes = nodes.stream().mapToLong(node -> node.lane.allocatedBytes()).sum();
    return new Costs(
        loop.nanos(), leaderNanos, nodeNanos - leaderNanos, loop.allocatedBytes() + nodeBytes);
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.core.lanes().all().getFirst().close();
      node.core.wal().close();
      node.disk.close();
    }
  }

  private final class BackgroundWal implements WalDriver {
    private Runnable work = () -> {};

    @Override
    public void start(Wal wal, boolean onlyWhenAsked, Consumer<Exception> fatal) {
      work = wal::doWork;
    }

    @Override
    public void ask() {
      background.execute(work);
    }
  }
}
