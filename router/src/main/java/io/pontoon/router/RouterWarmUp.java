package io.pontoon.router;

import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.WarmUp;
import io.pontoon.common.membership.AtomixMembership;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.router.client.ClientServer;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ClusterStatus;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.warmup.ScratchNode;
import io.pontoon.router.warmup.ScratchWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JIT compile a router's code before clients depend on it. The workload goes through a
 * second router to a {@link ScratchNode}, so the cluster and the metrics see none of it.
 */
@NullMarked
final class RouterWarmUp {
  private static final Logger log = LoggerFactory.getLogger(RouterWarmUp.class);

  /**
   * The warm-up is worth its delay only if the cluster's nodes have together handled at least this
   * many log entries and key reads.
   */
  private static final long USED_FROM = 50_000;

  /**
   * The warm-up ends once real clients have sent this many commands. Real commands warm a router
   * better than the built-in workload, and should not compete with it for the processor.
   */
  private static final long REAL_COMMANDS_MAX = 1_000;

  private static final long START_SECONDS = 5;

  private RouterWarmUp() {}

  /** Blocks until the router is warm, real clients use or need it, or {@code isStopping}. */
  static void run(RouterCore real, long maxMillis, BooleanSupplier isStopping) {
    if (maxMillis == 0 || isNeeded(real) || !isInUse(real)) {
      return;
    }
    log.info("warming up with a scratch cluster, for at most {} ms", maxMillis);
    WarmUp warmUp = new WarmUp(Clock.system(), maxMillis);
    try {
      long rounds =
          onScratchCluster(() ->
              warmUp.isWarm()
                  || isStopping.getAsBoolean()
                  || isNeeded(real)
                  || commands(real) > REAL_COMMANDS_MAX);
      log.info("the warm-up has ended after {} rounds", rounds);
    } catch (IOException | StartupException | UncheckedIOException | CompletionException failed) {
      log.warn("the warm-up has failed, so the first commands are slower: {}", failed.toString());
    }
  }

  /**
   * Whether clients need this router now. A load balancer sends no clients to a router that is
   * warming up. The oldest live router therefore skips the warm-up, or an outage of all routers
   * would last until a warm-up has ended.
   */
  private static boolean isNeeded(RouterCore real) {
    RouterMembership membership = real.membership();
    return membership.hasMemberList() && isOldest(membership.id(), membership.members());
  }

  static boolean isOldest(long router, List<Member> members) {
    return members.stream()
        .filter(each -> each.role() == Hello.Role.ROUTER && each.state() == Member.State.ALIVE)
        .min(Comparator.comparingLong(each -> each.about().incarnation()))
        .map(oldest -> oldest.id() == router)
        .orElse(true);
  }

  private static long commands(RouterCore router) {
    return router.clientGateway().counters().stream()
        .mapToLong(each -> each.total().replies())
        .sum();
  }

  private static boolean isInUse(RouterCore real) {
    CompletableFuture<@Nullable ClusterStatus> answer = new CompletableFuture<>();
    RouterLoop loop = real.clientGateway().loops().getFirst();
    ClusterClient cluster = loop.clusterClient();
    loop.waking()
        .execute(() -> {
          if (cluster.admin().prefersTotals()) {
            cluster.admin().askTotals(answer::complete);
          } else {
            cluster.admin().askStatus(answer::complete);
          }
        });
    ClusterStatus status = answer.completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS).join();
    return status != null
        && status.nodes().stream().mapToLong(node -> work(node.status())).sum() >= USED_FROM;
  }

  private static long work(@Nullable NodeStatus node) {
    if (node == null) {
      return 0;
    }
    long entries = node.replicas().stream().mapToLong(ReplicaStatus::last).sum();
    return entries + node.totals().lastIndexes() + node.data().hits() + node.data().misses();
  }

  /**
   * Runs the warm-up workload until {@code isDone}, and returns the number of rounds that were
   * answered.
   */
  static long onScratchCluster(BooleanSupplier isDone) throws IOException, StartupException {
    String host = InetAddress.getLoopbackAddress().getHostAddress();
    String name = "warm-up-" + Long.toHexString(Randomness.system().nextLong());
    NettyLoops loops = new NettyLoops(1, "warm-up");
    try {
      PeerNetwork network = new NettyPeerNetwork(loops);
      CompletableFuture<Integer> port = new CompletableFuture<>();
      PeerNetwork.Listener node =
          network.listen(
              new InetSocketAddress(host, 0),
              new Hello(Hello.Role.NODE, ScratchNode.ID, name),
              _ -> new ScratchNode(name, host, port.getNow(1)));
      port.complete(node.port());
      RouterConfig config =
          RouterConfig.defaults()
              .with(RouterConfig.LOOPS, 1)
              .with(RouterConfig.CLUSTER_NAME, name)
              .with(
                  RouterConfig.CLUSTER_NODES,
                  List.of(new NodeAddress(ScratchNode.ID, host, node.port(), "")));
      RouterPorts ports =
          new RouterPorts(
              Clock.system(),
              Randomness.system(),
              network,
              _ -> network,
              ByteBufAllocator.DEFAULT,
              loops.all(),
              AtomixMembership::join,
              Runnable::run);
      RouterCore core = new RouterCore(config, ports, () -> 0);
      ClientServer server =
          new ClientServer(loops, core.clientGateway(), core.limits().outputPause(), null);
      try {
        server.listen(host, 0);
        core.ready().orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
        return ScratchWorkload.run(server.port(), isDone);
      } finally {
        core.access().close();
        core.clientGateway().disconnect();
      }
    } finally {
      loops.shutdown(1);
    }
  }
}
