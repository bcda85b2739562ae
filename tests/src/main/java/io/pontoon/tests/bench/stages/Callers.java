package io.pontoon.tests.bench.stages;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.ReplyReader;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one {@link Traffic}. Like a Node.js process they have one thread, which handles
 * one caller's reply and writes its next request before it turns to the next caller.
 */
@NullMarked
final class Callers {
  private static final long REQUEST_NANOS = 15_000;
  private static final long POLL_NANOS = 50_000;

  private final OneThreadCluster cluster;
  private final Traffic traffic;
  private final SimRandom random = new SimRandom(2);
  private final List<Connection> connections = new ArrayList<>();
  private long busyUntil;
  private int unstarted;
  private int running;

  Callers(OneThreadCluster cluster, Traffic traffic) {
    this.cluster = cluster;
    this.traffic = traffic;
    for (int i = 0; i < traffic.connections; i++) {
      connections.add(new Connection());
    }
    running++;
    connections.getFirst().proceed(traffic.preparation().iterator());
    cluster.time.runUntil("the preparation", () -> running == 0);
  }

  /** Executes this many operations, and waits for the last one. */
  void run(int operations) {
    unstarted = operations;
    for (Connection connection : connections) {
      for (int i = 0; i < traffic.callersOfEach; i++) {
        running++;
        connection.proceed(List.<Traffic.Request>of().iterator());
      }
    }
    cluster.time.runUntil(traffic.label(), () -> running == 0);
  }

  /** A caller that waits for replies, and the remaining requests of its operation. */
  private static final class Waiting {
    final Iterator<Traffic.Request> rest;
    int replies;

    Waiting(Iterator<Traffic.Request> rest, int replies) {
      this.rest = rest;
      this.replies = replies;
    }
  }

  private final class Connection {
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final ReplyReader replies = new ReplyReader();
    private final EmbeddedChannel channel;

    /** The router's socket buffer; null while it is empty. */
    private @Nullable ByteBuf unread;

    Connection() {
      ChannelInitializer<Channel> accept =
          new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel accepted) {
              accepted.config().setAllocator(cluster.buffers);
              cluster.router.clientGateway().accept(accepted, cluster.loop);
            }
          };
      channel =
          new EmbeddedChannel(accept) {
            @Override
            protected void handleOutboundMessage(Object message) {
              cluster.time.after(POLL_NANOS, () -> receive((ByteBuf) message));
            }
          };
    }

    /** Sends a caller's next request, which may begin a new operation. */
    void proceed(Iterator<Traffic.Request> rest) {
      if (!rest.hasNext() && unstarted <= 0) {
        running--;
        return;
      }
      unstarted -= rest.hasNext() ? 0 : 1;
      Iterator<Traffic.Request> requests =
          rest.hasNext() ? rest : traffic.operation(random).iterator();
      Traffic.Request request = requests.next();
      waiting.add(new Waiting(requests, request.commands));
      busyUntil = Math.max(busyUntil, cluster.time.now()) + REQUEST_NANOS;
      cluster.time.after(busyUntil - cluster.time.now(), () -> write(request));
    }

    private void write(Traffic.Request request) {
      if (unread == null) {
        unread = cluster.buffers.directBuffer();
        poll();
      }
      Objects.requireNonNull(unread).writeCharSequence(request.text, StandardCharsets.US_ASCII);
    }

    private void poll() {
      if (channel.config().isAutoRead()) {
        cluster.loop.execute(this::read);
      } else {
        cluster.time.after(POLL_NANOS, this::poll);
      }
    }

    private void read() {
      ByteBuf bytes = Objects.requireNonNull(unread);
      unread = null;
      channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
    }

    private void receive(ByteBuf bytes) {
      replies.feed(ByteBufUtil.getBytes(bytes));
      bytes.release();
      for (Reply reply = replies.next(); reply != null; reply = replies.next()) {
        if (reply.isError()) {
          throw new IllegalStateException(traffic.label() + " got " + reply);
        }
        if (--waiting.element().replies == 0) {
          proceed(waiting.remove().rest);
        }
      }
    }
  }
}
