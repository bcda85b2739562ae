package io.pontoon.router.client;

import io.netty.channel.Channel;
import io.pontoon.common.command.ClusterSettings;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.resp.Args;
import io.pontoon.common.socket.KeepAlive;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.command.ClientState;
import io.pontoon.router.command.CommandCounters;
import io.pontoon.router.command.SlowCommands;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.message.MessageLoop;
import io.pontoon.router.transaction.TransactionLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * State that the connections of one event loop share, and the loop's tick. Whatever happens in one
 * turn of the loop is followed by one tick: batches are sent to the nodes and replies to the
 * clients, with one write for each socket. Used on the loop's thread only.
 */
final class RouterLoop implements TransactionLoop, MessageLoop {
  private static final String KEEPALIVE = "tcp-keepalive";

  private static final int SCRATCH = 64 << 10;
  private static final int GATHER = 32 << 10;
  private static final int ARGS_KEPT = 4096;
  private static final int REPLIES_POOLED = 8192;
  private static final long TIMER_NANOS = 10_000_000;
  private static final long SLOW_TIMER_NANOS = 100_000_000;

  private final Scheduler loop;
  private final Clock clock;
  private final ClientLimits ownLimits;
  private final Clients clients;
  private final CachedReads cachedReads;
  private final CommandCounters counters;
  private final Admission admission;
  private ClusterClient clusterClient;
  private Dispatcher dispatcher;
  private SlowCommands slowCommands;
  private ClientLimits limits;
  private long settingsRevision;
  private long keepAliveSeconds = ClusterSettings.DEFAULTS.number(KEEPALIVE);

  private final List<ClientConnection> connections = new ArrayList<>();
  private List<ClientConnection> dirty = new ArrayList<>();
  private List<ClientConnection> flushing = new ArrayList<>();
  private List<ClientConnection> waiting = new ArrayList<>();
  private List<ClientConnection> resuming = new ArrayList<>();
  private final List<ClientConnection> leaving = new ArrayList<>();
  private final ClientPause pause = new ClientPause(this);
  private final ConnectionDrain drain = new ConnectionDrain(this);
  private final PendingReply[] pool = new PendingReply[REPLIES_POOLED];
  private int pooled;

  private byte[] scratch = new byte[SCRATCH];
  private final byte[] gather = new byte[GATHER];
  private Args args = new Args();
  private long queryBytes;
  private boolean full;
  private boolean tickPlanned;
  private boolean resumePlanned;
  private boolean timerArmed;
  private boolean closed;

  /** Whether the links to the nodes are closed; until then timers go on. */
  private boolean disconnected;

  private long now;

  RouterLoop(
      Scheduler loop,
      Clock clock,
      ClientLimits limits,
      CommandTable table,
      Clients clients,
      CachedReads cachedReads,
      Limiter limiter,
      Metrics metrics) {
    this.loop = loop;
    this.clock = clock;
    this.ownLimits = limits;
    this.limits = limits;
    this.clients = clients;
    this.cachedReads = cachedReads;
    this.counters = new CommandCounters(metrics, table);
    this.now = clock.monotonicNanos();
    this.admission = new Admission(limiter.forLoop(now), table, connections);
  }

  /** Called once, on the loop, before the first client. */
  void start(ClusterClient clusterClient, SlowCommands slowCommands, Dispatcher dispatcher) {
    this.slowCommands = slowCommands;
    this.clusterClient = clusterClient;
    clusterClient.rerouter(dispatcher.rerouter());
    clusterClient.lateReplies(dispatcher.late());
    this.dispatcher = dispatcher;
    loop.schedule(this::slowTimer, SLOW_TIMER_NANOS);
  }

  @Override
  public void wake() {
    if (!tickPlanned) {
      tickPlanned = true;
      now = clock.monotonicNanos();
      loop.execute(this::tick);
    }
  }

  private void tick() {
    tickPlanned = false;
    dispatcher.late().flush();
    dispatcher.putBacks().flush();
    dispatcher.messages().bus().tick();
    clusterClient.flush(now);
    List<ClientConnection> ready = dirty;
    dirty = flushing;
    flushing = ready;
    for (int i = 0; i < ready.size(); i++) {
      ready.get(i).flush();
    }
    ready.clear();
    clusterClient.endTick();
    full = clusterClient.waitingBytes() > limits.waitingBytes();
    if (!waiting.isEmpty() && !resumePlanned) {
      // Not here: one long pipeline would plan tick after tick, and the thread read no socket.
      resumePlanned = true;
      loop.executeLast(this::resumeWaiting);
    }
    if (!timerArmed && !disconnected) {
      timerArmed = true;
      loop.schedule(this::timer, TIMER_NANOS);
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
      // A blocked client is resumed by its reply: thousands of them must not cost each tick.
      if (connection.isPaused() && connection.blocked().waiting() == null) {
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

  private void timer() {
    timerArmed = false;
    now = clock.monotonicNanos();
    if (clusterClient.onTimer(now) && !disconnected) {
      timerArmed = true;
      loop.schedule(this::timer, TIMER_NANOS);
    }
  }

  private void slowTimer() {
    if (!disconnected) {
      now = clock.monotonicNanos();
      dispatcher.late().onTimer(now);
      dispatcher.messages().bus().onTimer();
      dispatcher.numberedWrites().onTimer(now);
      clusterClient.onTimer(now);
      drain.onTimer(connections, now);
      admission.onTimer(now);
      counters.sample(now);
      leaving.removeIf(ClientConnection::hasLeft);
      if (clients.unsentBytes() > limits.unsentBytes()) {
        disconnectLargest();
      }
      loop.schedule(this::slowTimer, SLOW_TIMER_NANOS);
    }
  }

  /**
   * The unread replies of all clients exceed {@code maxmemory-clients}: disconnects the client of
   * this loop with the most, as Redis does. Keeps one with less than the average; then the worst is
   * on another loop.
   */
  private void disconnectLargest() {
    // CLIENT NO-EVICT holds up to a point: the memory must not end.
    boolean spares = clients.unsentBytes() < limits.unsentBytes() + limits.unsentBytes() / 2;
    ClientConnection most = null;
    long unsent = 0;
    for (ClientConnection connection : connections) {
      long its = connection.output().count();
      if (its > unsent && !(spares && connection.state().noEvict)) {
        most = connection;
        unsent = its;
      }
    }
    long all = clients.unsentBytes();
    if (most != null && all > limits.unsentBytes() && unsent >= all / clients.count()) {
      counters.evictedClients().increment();
      most.disconnect(
          "all clients together have left more replies unread than maxmemory-clients allows, and it"
              + " the most");
    }
  }

  /**
   * Reserves memory for bytes that a client has sent; frees it when negative. Above the limit the
   * client with the most is disconnected; if that is the caller, this returns false instead.
   */
  boolean takeQueryBytes(ClientConnection asking, long bytes) {
    while (bytes > 0 && queryBytes + bytes > limits.queryBytes()) {
      ClientConnection most = asking;
      long held = asking.input().bytes() + bytes;
      for (ClientConnection connection : connections) {
        if (connection.input().bytes() > held) {
          most = connection;
          held = connection.input().bytes();
        }
      }
      if (most == asking) {
        return false;
      }
      most.disconnect(
          "all clients together have sent more than a quarter of the heap that nobody could carry"
              + " out yet, and it the most");
    }
    queryBytes += bytes;
    return true;
  }

  ClientState joined(ClientConnection connection, Channel channel) {
    connection.place = connections.size();
    connections.add(connection);
    KeepAlive.set(channel, keepAliveSeconds);
    counters.accepted().increment();
    now = clock.monotonicNanos();
    ClientState state =
        new ClientState(
            clients.nextId(),
            Clients.name(channel.remoteAddress()),
            Clients.name(channel.localAddress()),
            now);
    state.usual(cachedReads.usual());
    return state;
  }

  void left(ClientConnection connection) {
    ClientConnection last = connections.removeLast();
    if (last != connection) {
      connections.set(connection.place, last);
      last.place = connection.place;
    }
    clients.monitors().remove(connection);
    pause.left(connection);
    clients.left();
  }

  void dirty(ClientConnection connection) {
    if (!connection.dirty) {
      connection.dirty = true;
      dirty.add(connection);
      wake();
    }
  }

  /** Watches a connection that is closing until it is closed. */
  void leaving(ClientConnection connection) {
    leaving.add(connection);
  }

  void paused(ClientConnection connection) {
    await(connection);
    wake();
  }

  /** Whether so much waits for the groups that no client's socket should be read. */
  boolean isFull() {
    return full;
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

  /** {@link #args}, replaced when a command with very many arguments has made it large. */
  Args trimmedArgs() {
    if (args.count() > ARGS_KEPT) {
      args = new Args();
    }
    return args;
  }

  PendingReply newPendingReply() {
    return pooled > 0 ? pool[--pooled] : new PendingReply();
  }

  void recycle(PendingReply pendingReply) {
    pendingReply.reply = null;
    pendingReply.rendering = null;
    pendingReply.excerpt.clear();
    pendingReply.owner = null;
    pendingReply.next = null;
    if (pooled < REPLIES_POOLED) {
      pool[pooled++] = pendingReply;
    }
  }

  /** The time at this moment, monotonic nanoseconds. */
  @Override
  public long clockNow() {
    return clock.monotonicNanos();
  }

  @Override
  public void later(long nanos, Runnable work) {
    loop.schedule(
        () -> {
          wake();
          work.run();
        },
        nanos);
  }

  /** This loop, for work that may answer a client or ask a node: a tick follows it. */
  Scheduler waking() {
    return new Scheduler() {
      @Override
      public void execute(Runnable work) {
        later(0, work);
      }

      @Override
      public void schedule(Runnable work, long delayNanos) {
        later(delayNanos, work);
      }
    };
  }

  /** The router's users have changed. */
  void followUsers() {
    List.copyOf(connections).forEach(dispatcher.logins()::follow);
  }

  @Override
  public long now() {
    return now;
  }

  Scheduler scheduler() {
    return loop;
  }

  ClientLimits limits() {
    return limits;
  }

  Clients clients() {
    return clients;
  }

  CachedReads cachedReads() {
    return cachedReads;
  }

  CommandCounters counters() {
    return counters;
  }

  @Override
  public ClusterClient clusterClient() {
    return clusterClient;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  /** Adds a line of CLIENT LIST for each client of this loop, by the client's id. */
  void describeClients(Predicate<ClientState> wanted, Map<Long, String> lines) {
    long time = clock.monotonicNanos();
    for (ClientConnection connection : connections) {
      if (wanted.test(connection.state())) {
        lines.put(connection.state().id(), connection.currentState().line(time));
      }
    }
  }

  Optional<ClientConnection> find(long client) {
    return connections.stream().filter(each -> each.state().id() == client).findAny();
  }

  /** Ends the wait of a client of this loop; returns whether it waited for a key. */
  boolean endWait(long client, String error) {
    for (ClientConnection connection : connections) {
      BlockedClient.Waiting waiting = connection.blocked().waiting();
      if (connection.state().id() == client && waiting != null) {
        waiting.end(error);
        return true;
      }
    }
    return false;
  }

  /** Closes connections of this loop, that of {@code caller} behind its reply; returns how many. */
  int kill(Predicate<ClientState> wanted, ClientConnection caller) {
    List<ClientConnection> found =
        connections.stream().filter(each -> wanted.test(each.state())).toList();
    for (ClientConnection connection : found) {
      if (connection == caller) {
        connection.closeWhenWritten();
      } else {
        connection.closeNow();
      }
    }
    return found.size();
  }

  /** Follows the settings of a new map. */
  void configure(ClusterSettings settings) {
    if (settings.revision() != settingsRevision) {
      settingsRevision = settings.revision();
      clients.configure(settings);
      slowCommands.configure(settings);
      limits = ownLimits.loweredBy(settings);
      connections.forEach(connection -> connection.input().command().limits(limits.reader()));
      if (settings.number(KEEPALIVE) != keepAliveSeconds) {
        keepAliveSeconds = settings.number(KEEPALIVE);
        connections.forEach(connection -> KeepAlive.set(connection.channel(), keepAliveSeconds));
      }
    }
  }

  Admission admission() {
    return admission;
  }

  ClientPause pause() {
    return pause;
  }

  SlowCommands slowCommands() {
    return slowCommands;
  }

  /** Unix time, ms. */
  long wallMillis() {
    return clock.wallMillis();
  }

  /** Unix time, microseconds. */
  long wallMicros() {
    return clock.wallMicros();
  }

  /** Bytes of unfinished commands. */
  long queryBytes() {
    return queryBytes;
  }

  /** Closes each connection when nothing of it is under way, until then. */
  void drain(long then) {
    now = clock.monotonicNanos();
    drain.stop(connections, now, then);
  }

  /** Whether the router is about to stop. */
  boolean isStopping() {
    return closed || drain.isStopping();
  }

  /** After {@link #close}: closes the connections to the nodes. */
  void disconnect() {
    disconnected = true;
    dispatcher.putBacks().stop();
    clusterClient.close();
  }

  void close() {
    closed = true;
    wake();
    for (ClientConnection connection : List.copyOf(connections)) {
      connection.blocked().abandonPop();
      connection.closeWhenWritten();
    }
  }
}
