package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ProbedNodes;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.ReadSettings;
import io.pontoon.router.cluster.group.RouteMeters;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.message.MessageMeters;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.NearCache;
import io.pontoon.router.read.ReadMeters;
import io.pontoon.router.request.BackupFiles;
import io.pontoon.router.request.BackupMeters;
import io.pontoon.router.request.CachedReads;
import io.pontoon.router.request.Clients;
import io.pontoon.router.request.CommandDispatcher;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.ClientLimits;
import io.pontoon.router.status.CommandCounters;
import io.pontoon.router.status.RouterFacts;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * All clients of a router, and their event loops. Creates no thread and no socket: {@link #accept}
 * takes the channels of new clients.
 */
public final class ClientGateway {
  private static final ByteBuf TOO_MANY =
      Unpooled.unreleasableBuffer(
          Unpooled.directBuffer()
              .writeBytes(
                  "-ERR max number of clients reached\r\n".getBytes(StandardCharsets.US_ASCII))
              .asReadOnly());

  private final Clock clock;
  private final Metrics metrics;
  private final Clients clients;
  private volatile ProbedNodes probedNodes;
  private final List<RouterLoop> loopList = new ArrayList<>();
  private final List<Connections> connections = new ArrayList<>();

  public ClientGateway(
      List<Scheduler> loops,
      ClientLimits limits,
      int maxClients,
      long heapBytes,
      CommandTable table,
      Consistency usual,
      NearCache near,
      Limiter limiter,
      Clock clock,
      Metrics metrics) {

    this.clock = clock;
    this.metrics = metrics;
    this.clients =
        new Clients(
            maxClients,
            heapBytes,
            loopList,
            new BackupMeters(metrics, clock),
            new MessageMeters(metrics));
    metrics.gauge(MetricName.CLIENTS, clients::count);
    metrics.gauge(
        MetricName.CLIENTS_BLOCKED,
        () -> counters().stream().mapToLong(CommandCounters::blockedClients).sum());
    RouteMeters.inFlight(metrics);
    for (Scheduler loop : loops) {
      ReadMeters meters = new ReadMeters(metrics);
      CachedReads cachedReads = new CachedReads(usual, meters, near.forLoop(meters));
      RouterLoop made =
          new RouterLoop(loop, clock, limits, table, clients, cachedReads, limiter, metrics);
      loopList.add(made);
      connections.add(new Connections(made));
      made.add(connections.getLast());
    }
  }

  /** One for each loop. */
  public List<CommandCounters> counters() {
    return loopList.stream().map(RouterLoop::counters).toList();
  }

  /** Sets who saves backups for clients. */
  public void backupFiles(BackupFiles files) {
    clients.backupFiles(files);
  }

  /** The loops, for a further front. */
  public List<RouterLoop> loops() {
    return List.copyOf(loopList);
  }

  /** The newest settings that any loop has found in a map. Any thread. */
  public ClusterSettings settings() {
    return clients.settings();
  }

  public MessageMeters messageMeters() {
    return clients.messageMeters();
  }

  public int clients() {
    return clients.count();
  }

  public int maxClients() {
    return clients.max();
  }

  public void maxClients(int max) {
    clients.max(max);
  }

  /** Seconds of silence after which a client is disconnected; 0: never. */
  public int silenceMax() {
    return clients.silenceMax();
  }

  public void silenceMax(int seconds) {
    clients.silenceMax(seconds);
  }

  /**
   * Connects each loop to the nodes. {@code onMap} is called on a loop whenever that loop has
   * received a map.
   */
  public void connect(
      List<NodeInfo> bootstrap,
      IntFunction<PeerNetwork> networks,
      NodeFinder finder,
      ByteBufAllocator allocator,
      Hello self,
      ClientSettings settings,
      ReadSettings reading,
      RouterFacts facts,
      Randomness randomness,
      CommandDispatcher.Factory dispatchers,
      Consumer<ClusterClient> onMap) {
    metrics.gauge(MetricName.LARGE_HEAP_BYTES, settings.large()::countedBytes);
    clients.numberFor(self.id());
    for (int i = 0; i < loopList.size(); i++) {
      RouterLoop loop = loopList.get(i);
      int lane = i;
      loop.scheduler()
          .execute(() -> {
            ClusterClient clusterClient =
                new ClusterClient(
                    networks,
                    finder,
                    allocator,
                    loop.scheduler(),
                    self,
                    settings,
                    reading,
                    clock,
                    randomness,
                    RouteMeters.of(metrics),
                    loop.cachedReads().meters(),
                    loop::wake);
            loop.start(clusterClient, facts.onLane(lane), randomness, dispatchers);
            clusterClient.start(
                bootstrap,
                () -> {
                  loop.configure(clusterClient.table().map().settings());
                  facts
                      .access()
                      .follow(clusterClient, loop.waking(), loop.dispatcher()::applyStartOptions);
                  onMap.accept(clusterClient);
                });
          });
    }
  }

  /** See {@link ProbedNodes#isCutOff}. Any thread. */
  public boolean isCutOff() {
    return probedNodes != null && probedNodes.isCutOff();
  }

  /** Starts probing the links to the nodes, after {@link #connect}. Any thread. */
  public void probeLinks(LinkMonitor monitor, Supplier<List<Member>> members) {
    RouterLoop first = loopList.getFirst();
    first
        .scheduler()
        .execute(() -> {
          ProbedNodes probed = new ProbedNodes(monitor, first.clusterClient(), members);
          probedNodes = probed;
          monitor.start(probed);
          for (RouterLoop loop : loopList) {
            loop.scheduler().execute(() -> loop.clusterClient().probedBy(probed));
          }
        });
  }

  /**
   * Makes every loop with an older map than this epoch request the map from that node. Any thread.
   */
  public void askForMap(long node, long epoch) {
    for (RouterLoop loop : loopList) {
      loop.scheduler().execute(() -> loop.clusterClient().askForMap(node, epoch));
    }
  }

  /**
   * Adds a client whose channel runs on the loop {@code on}, or replies that there are too many.
   */
  public void accept(Channel channel, Scheduler on) {
    accept(channel, on, false);
  }

  /** {@code speaksText}: whether it has come by the text port. */
  void accept(Channel channel, Scheduler on, boolean speaksText) {
    Connections front = connectionsOn(on);
    RouterLoop loop = front.loop();
    ClientQuota quota =
        loop.admission()
            .limiter()
            .newQuota(
                channel.remoteAddress() instanceof InetSocketAddress from
                    ? from.getAddress()
                    : null);
    String ofAddress = quota.connect(clock.monotonicNanos());
    if (ofAddress != null) {
      refuse(
          loop,
          channel,
          Unpooled.copiedBuffer("-" + ofAddress + "\r\n", StandardCharsets.US_ASCII));
    } else if (clients.enter()) {
      channel.pipeline().addLast(new ClientConnection(front, quota, speaksText));
    } else {
      quota.close();
      refuse(loop, channel, TOO_MANY.duplicate());
    }
  }

  private static void refuse(RouterLoop loop, Channel channel, ByteBuf error) {
    loop.counters().refused().increment();
    channel.writeAndFlush(error).addListener(ChannelFutureListener.CLOSE);
  }

  private Connections connectionsOn(Scheduler on) {
    for (Connections each : connections) {
      if (each.loop().scheduler() == on) {
        return each;
      }
    }
    throw new IllegalArgumentException("a client on a loop of another router");
  }

  /**
   * Closes each client connection at the next moment when its client has nothing under way; those
   * without such a moment in this time stay.
   */
  public void drain(long nanos) {
    long then = clock.monotonicNanos() + nanos;
    for (Connections each : connections) {
      each.loop().scheduler().execute(() -> each.drain(then));
    }
  }

  /** Closes the present client connections: at once, or each when it has nothing in flight. */
  public void disconnectClients(boolean atOnce) {
    for (Connections each : connections) {
      each.loop().scheduler().execute(() -> each.disconnect(atOnce));
    }
  }

  /** Closes all client connections when their replies have been written. */
  public void close() {
    for (Connections each : connections) {
      each.loop().scheduler().execute(each::close);
    }
  }

  /** After {@link #drain} or {@link #close}: completes when the last connection is closed. */
  public CompletableFuture<Void> drained() {
    CompletableFuture<Void> drained = new CompletableFuture<>();
    clients.whenEmpty(() -> drained.complete(null));
    return drained;
  }

  /** After {@link #close}: completes when no popped element remains to be put back. */
  public CompletableFuture<Void> settled() {
    CompletableFuture<?>[] each = new CompletableFuture<?>[loopList.size()];
    for (int i = 0; i < each.length; i++) {
      RouterLoop loop = loopList.get(i);
      CompletableFuture<Void> settled = new CompletableFuture<>();
      loop.scheduler().execute(() -> loop.dispatcher().whenSettled(() -> settled.complete(null)));
      each[i] = settled;
    }
    return CompletableFuture.allOf(each);
  }

  /** After {@link #close}: closes the connections to the nodes. */
  public void disconnect() {
    for (RouterLoop loop : loopList) {
      loop.scheduler().execute(loop::disconnect);
    }
  }
}
