package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.node.lane.capacity.Machine;
import io.pontoon.node.server.directory.CurrentMap;
import io.pontoon.node.server.directory.NodeFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ClusterJoinTest {
  private final ArrayDeque<Runnable> work = new ArrayDeque<>();
  private final Scheduler loop =
      new Scheduler() {
        @Override
        public void execute(Runnable now) {
          work.add(now);
        }

        @Override
        public void schedule(Runnable later, long delayNanos) {
          work.add(later);
        }
      };

  /** Somebody who listens, and knows of no cluster. */
  private static final class Newcomer implements PeerLink {
    private int asked;
    private boolean closed;

    @Override
    public boolean isUp() {
      return true;
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public boolean send(ByteBuf frame) {
      frame.release();
      asked++;
      return true;
    }

    @Override
    public long waitingBytes() {
      return 0;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private final List<Newcomer> met = new ArrayList<>();
  private final PeerNetwork network =
      new PeerNetwork() {
        @Override
        public PeerLink connect(Scheduler on, PeerTarget to, Hello self, PeerHandler handler) {
          met.add(new Newcomer());
          return met.getLast();
        }

        @Override
        public Listener listen(
            InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
          throw new AssertionError();
        }
      };

  /**
   * As the one of all pods of a Kubernetes service: this node itself may stand behind it, and
   * others that come at the same time.
   */
  @Test
  void behindANameForManyItAsksOneAfterTheOther() throws IOException {
    NodeConfig config =
        NodeConfig.defaults()
            .with(NodeConfig.NODE_ID, 4)
            .with(NodeConfig.NODE_HOST, "d")
            .with(NodeConfig.CLUSTER_SEEDS, List.of(new HostPort("all", 7001)));
    NodePorts ports =
        new NodePorts(
            null,
            null,
            null,
            network,
            UnpooledByteBufAllocator.DEFAULT,
            List.of(),
            null,
            null,
            null,
            null,
            null,
            Machine.UNKNOWN);
    CurrentMap maps =
        new CurrentMap(
            new NodeFiles(new SimDisk()),
            loop,
            Bootstrap.nothing("bridge"),
            failed -> {
              throw new AssertionError(failed);
            });
    Hello hello = new Hello(Hello.Role.NODE, 4, "bridge");
    new ClusterJoin(config, ports, network, maps, hello, null, () -> false).start(loop);
    for (int round = 0; round < 20; round++) {
      work.remove().run();
    }
    assertEquals(4, met.size());
    assertEquals(List.of(true, true, true, false), met.stream().map(one -> one.closed).toList());
    assertEquals(6, met.getFirst().asked);
  }
}
