package io.pontoon.router.client;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.resp.Args;
import io.pontoon.common.socket.KeepAlive;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.RouterLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The client sockets of one loop: which have replies to write, which are paused or closing, and the
 * buffers and memory limits that they share. Used on the loop's thread only.
 */
@NullMarked
final class Connections implements RouterLoop.Front {
  /** A client that reads nothing for less than this may only be paused, as by its collector. */
  private static final long FIRST_STUCK_NANOS = 8_000_000_000L;

  /** Stuck clients show one after another, so the long timeout would add up for those that wait. */
  private static final long NEXT_STUCK_NANOS = 1_000_000_000;

  private static final String KEEPALIVE = "tcp-keepalive";
  private static final int SCRATCH = 64 << 10;
  private static final int GATHER = 32 << 10;
  private static final int ARGS_KEPT = 4096;

  private final RouterLoop loop;
  private final ConnectionDrain drain;
  private final List<ClientConnection> connections = new ArrayList<>();
  private List<ClientConnection> dirty = new ArrayList<>();
  private List<ClientConnection> flushing = new ArrayList<>();
  private List<ClientConnection> waiting = new ArrayList<>();
  private List<ClientConnection> resuming = new ArrayList<>();
  private final List<ClientConnection> leaving = new ArrayList<>();

  private byte[] scratch = new byte[SCRATCH];
  private final byte[] gather = new byte[GATHER];
  private Args args = new Args();
  private long queryBytes;
  private long stuckNanos = FIRST_STUCK_NANOS;
  private long keepAliveSeconds = ClusterSettings.DEFAULTS.number(KEEPALIVE);
  private boolean resumePlanned;

  Connections(RouterLoop loop) {
    this.loop = loop;
    this.drain = new ConnectionDrain(loop);
  }

  RouterLoop loop() {
    return loop;
  }

  ClientContext joined(ClientConnection connection, ClientQuota quota) {
    Channel channel = connection.channel();
    connection.place = connections.size();
    connections.add(connection);
    KeepAlive.set(channel, keepAliveSeconds);
    return loop.join(
        connection, name(channel.remoteAddress()), name(channel.localAddress()), quota);
  }

  void left(ClientConnection connection) {
    ClientConnection last = connections.removeLast();
    if (!last.equals(connection)) {
      connections.set(connection.place, last);
      last.place = connection.place;
    }
  }

  static String name(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? new HostPort(NetUtil.toAddressString(inet.getAddress()), inet.getPort()).toString()
        : String.valueOf(address);
  }

  @Override
  public void writeReplies() {
    List<ClientConnection> ready = dirty;
    dirty = flushing;
    flushing = ready;
    for (int i = 0; i < ready.size(); i++) {
      ready.get(i).flush();
      if (loop.clients().unsentBytes() > loop.limits().unsentBytes() / 2 * 3) {
        disconnectLargest(); // A burst could fill the direct memory before the next timer.
      }
    }
    ready.clear();
  }

  @Override
  public void afterTick() {
    if (!waiting.isEmpty() && !resumePlanned) {
      // Resume in a separate task. Otherwise one long pipeline would schedule tick after tick, and
      // the thread would read no socket.
      resumePlanned = true;
      loop.scheduler().executeLast(this::resumeWaiting);
    }
  }

  @Override
  public void onTimer(long now) {
    drain.onTimer(connections, now);
    leaving.removeIf(ClientConnection::hasLeft);
    if (loop.clients().unsentBytes() > loop.limits().unsentBytes()) {
      disconnectLargest();
    } else if (loop.clusterClient().large().isStarved(now)) {
      disconnectStuck(now);
    } else {
      stuckNanos = FIRST_STUCK_NANOS;
    }
  }

  @Override
  public void configure(ClusterSettings settings) {
    connections.forEach(connection -> connection.input().command().limits(loop.limits().reader()));
    if (settings.number(KEEPALIVE) != keepAliveSeconds) {
      keepAliveSeconds = settings.number(KEEPALIVE);
      connections.forEach(connection -> KeepAlive.set(connection.channel(), keepAliveSeconds));
    }
  }

  /** Closes each connection once it has nothing in flight, with {@code then} as the deadline. */
  void drain(long then) {
    loop.stopSoon();
    drain.stop(connections, loop.now(), then);
  }

  /**
   * Closes the current connections. Unless {@code atOnce} is set, a busy one closes after its
   * reply.
   */
  void disconnect(boolean atOnce) {
    loop.wake();
    for (ClientConnection connection : List.copyOf(connections)) {
      if (atOnce) {
        connection.closeNow();
      } else if (connection.isQuiet() && !connection.isClosing()) {
        connection.closeWhenWritten();
      } else {
        connection.endsFrom = loop.now();
      }
    }
  }

  /** Closes all connections when their replies have been written. */
  void close() {
    loop.stopSoon();
    loop.wake();
    for (ClientConnection connection : List.copyOf(connections)) {
      connection.client().blocked().routerStops();
      connection.closeWhenWritten();
    }
  }

  private void resumeWaiting() {
    resumePlanned = false;
    List<ClientConnection> paused = waiting;
    waiting = resuming;
    resuming = paused;
    for (int i = 0; i < paused.size(); i++) {
      ClientConnection connection = paused.get(i);
      connection.waiting = false;
      connection.resume();
      // A blocked client is resumed when its reply arrives. It stays off the list of paused
      // connections, so that thousands of blocked clients add no work to each tick.
      if (connection.isPaused() && connection.client().blocked().waiting() == null) {
        await(connection);
      }
    }
    paused.clear();
  }

  private void await(ClientConnection connection) {
    if (!connection.waiting) {
      connection.waiting = true;
      waiting.add(connection);
    }
  }

  /**
   * Called when the unread replies of all clients exceed {@code maxmemory-clients}. Disconnects the
   * client of this loop that has the most unread bytes, as Redis does. That client is spared if it
   * has fewer unread bytes than the average of all clients. The largest client must then be on
   * another loop.
   */
  private void disconnectLargest() {
    // CLIENT NO-EVICT protects a client only while all unread replies total less than 1.5 times
    // maxmemory-clients. Otherwise protected clients could exhaust the memory.
    boolean spares =
        loop.clients().unsentBytes()
            < loop.limits().unsentBytes() + loop.limits().unsentBytes() / 2;
    ClientConnection most = null;
    long unsent = 0;
    for (ClientConnection connection : connections) {
      long its = connection.output().count();
      if (its > unsent && !(spares && connection.client().state().noEvict)) {
        most = connection;
        unsent = its;
      }
    }
    long all = loop.clients().unsentBytes();
    if (most != null
        && all > loop.limits().unsentBytes()
        && unsent >= all / loop.clients().count()) {
      loop.counters().evictedClients().increment();
      most.client()
          .disconnect(
              "all output buffers together exceed maxmemory-clients, and this client's is the"
                  + " largest");
    }
  }

  /**
   * Called while replies wait at the nodes for room. They keep the output below {@code
   * maxmemory-clients}, so clients that never read would otherwise hold that room for good.
   */
  private void disconnectStuck(long now) {
    long step = loop.limits().unsentBytes() / 8;
    boolean isMuch = loop.clients().unsentBytes() > step;
    long freed = 0;
    for (ClientConnection each : List.copyOf(connections)) {
      ClientOutput output = each.output();
      if (output.isStuck(now, stuckNanos)
          && freed <= step
          && (isMuch || output.hasLongReply())
          && !each.client().state().noEvict) {
        freed += output.unsent();
        loop.clusterClient().transfers().onStuckClient();
        stuckNanos = NEXT_STUCK_NANOS;
        loop.counters().evictedClients().increment();
        each.client()
            .disconnect("it does not read its replies, and other clients wait for their memory");
      }
    }
  }

  /**
   * Reserves memory for bytes that a client has sent, or frees memory if {@code bytes} is negative.
   * While the limit would be exceeded, the client with the most buffered input is disconnected. If
   * that client is {@code asking}, this method returns false instead.
   */
  boolean takeQueryBytes(ClientConnection asking, long bytes) {
    while (bytes > 0 && queryBytes + bytes > loop.limits().queryBytes()) {
      ClientConnection most = asking;
      long held = asking.input().countedBytes() + bytes;
      for (ClientConnection connection : connections) {
        if (connection.input().countedBytes() > held) {
          most = connection;
          held = connection.input().countedBytes();
        }
      }
      if (most.equals(asking)) {
        return false;
      }
      most.client()
          .disconnect(
              "all query buffers together exceed a quarter of the heap, and this client's is the"
                  + " largest");
    }
    queryBytes += bytes;
    return true;
  }

  void dirty(ClientConnection connection) {
    if (!connection.dirty) {
      connection.dirty = true;
      dirty.add(connection);
      loop.wake();
    }
  }

  /** Watches a connection that is closing until it is closed. */
  void leaving(ClientConnection connection) {
    leaving.add(connection);
  }

  void paused(ClientConnection connection) {
    await(connection);
    loop.wake();
  }

  /** A buffer for the bytes of one socket read, valid until the next. */
  byte[] scratch(int length) {
    if (length > scratch.length) {
      scratch = new byte[Math.max(length, 2 * scratch.length)];
    }
    return scratch;
  }

  byte[] gatherRoom() {
    return gather;
  }

  Args args() {
    return args;
  }

  /**
   * Returns {@link #args}, after replacing it if a command with very many arguments has made it
   * large.
   */
  Args trimmedArgs() {
    if (args.count() > ARGS_KEPT) {
      args = new Args();
    }
    return args;
  }
}
