package io.pontoon.router.request;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.CommandOrder;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.locality.RuleSuggestions;
import io.pontoon.router.locality.UsageObserver;
import io.pontoon.router.locality.ZoneReporter;
import io.pontoon.router.message.MessageBus;
import io.pontoon.router.message.MessageLoop;
import io.pontoon.router.request.state.ClientLimits;
import io.pontoon.router.request.state.ClientState;
import io.pontoon.router.request.state.CommandTiming;
import io.pontoon.router.request.state.SlowCommands;
import io.pontoon.router.request.state.Stopwatch;
import io.pontoon.router.status.CommandCounters;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.TransactionMeters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * State that the clients of one event loop share, and the loop's tick. Whatever happens in one turn
 * of the loop is followed by one tick: batches are sent to the nodes and replies to the clients,
 * with one write for each socket. Used on the loop's thread only.
 */
public final class RouterLoop implements TransactionLoop, MessageLoop {
  /** A way by which clients come, such as RESP sockets. It takes part in the loop's ticks. */
  public interface Front {
    /**
     * Writes the replies that are ready; they may point into buffers that are reused afterwards.
     */
    void writeReplies();

    /** The tick has ended: paused clients may have room again. */
    void afterTick();

    /** Called every 100 ms. */
    void onTimer(long now);

    /** The cluster's settings, and with them {@link RouterLoop#limits}, have changed. */
    void configure(ClusterSettings settings);
  }

  private static final int REPLIES_POOLED = 8192;
  private static final long TIMER_NANOS = 10_000_000;
  private static final long SLOW_TIMER_NANOS = 100_000_000;

  private final Scheduler loop;
  private final Clock clock;
  private final ClientLimits ownLimits;
  private final Clients clients;
  private final CachedReads cachedReads;
  private final CommandCounters counters;
  private final TransactionMeters transactionMeters;
  private final Admission admission;
  private final Stopwatch stopwatch;
  private final CommandTiming plainTiming;
  private ClusterClient clusterClient;
  private final RuleSuggestions ruleSuggestions;
  private UsageObserver usage;
  private ZoneReporter zoneReporter;
  private MessageBus bus;
  private AtomicReference<CommandOrder> order;
  private Authorization authorization;
  private Auditor auditor;
  private Logins logins;
  private CommandDispatcher dispatcher;
  private SlowCommands slowCommands;
  private ClientLimits limits;
  private Standby standby = Standby.NONE;
  private final StandbyWriters standbyWriters = new StandbyWriters(this);
  private long settingsRevision;

  private final List<Front> fronts = new ArrayList<>();
  private final List<ClientContext> connections = new ArrayList<>();
  private final ClientPause pause = new ClientPause(this);

  private final PendingReply[] pool = new PendingReply[REPLIES_POOLED];
  private int pooled;

  private boolean full;
  private boolean crowded;
  private boolean tickPlanned;

  private boolean timerArmed;
  private boolean stopping;

  /** Whether the links to the nodes are closed; until then timers go on. */
  private boolean disconnected;

  private long now;

  public RouterLoop(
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
    this.stopwatch = new Stopwatch(clock);
    this.plainTiming = new CommandTiming(stopwatch);
    this.ownLimits = limits;
    this.limits = limits;
    this.clients = clients;
    this.cachedReads = cachedReads;
    this.counters = new CommandCounters(metrics, table);
    this.transactionMeters = new TransactionMeters(metrics);
    this.now = clock.monotonicNanos();
    this.ruleSuggestions = new RuleSuggestions(now);
    this.admission = new Admission(limiter.forLoop(now), table, connections);
  }

  /** Called once, on the loop, before the first client. */
  public void start(
      ClusterClient clusterClient,
      RouterFacts facts,
      Randomness randomness,
      CommandDispatcher.Factory dispatchers) {
    this.clusterClient = clusterClient;
    this.order = facts.order();
    this.slowCommands = new SlowCommands(facts, counters);
    this.bus =
        new MessageBus(
            facts.table(),
            clusterClient,
            this,
            randomness,
            clients.messageMeters(),
            ownLimits.waitingBytes());
    this.auditor = new Auditor(facts.access().audit(), facts.table());
    this.authorization = new Authorization(this, facts.access(), facts.table(), facts.isNodePort());
    this.logins = new Logins(this, facts.access(), authorization);
    this.usage = new UsageObserver(clusterClient, counters.crossGroup(), ruleSuggestions, now);
    // Clients of a node's port follow the leaders, so that node's zone says nothing about theirs.
    String zone = facts.isNodePort() ? "" : facts.config().get(RouterConfig.ZONE);
    this.zoneReporter = new ZoneReporter(clusterClient, counters::allCalls, zone, now);
    this.dispatcher = dispatchers.create(this, facts, randomness);
    facts.access().users().onChange(() -> loop.execute(this::followUsers));
    loop.schedule(this::slowTimer, SLOW_TIMER_NANOS);
  }

  /** Is told the keys that this loop's commands use together. */
  public UsageObserver usage() {
    return usage;
  }

  @Override
  public TransactionMeters transactionMeters() {
    return transactionMeters;
  }

  RuleSuggestions ruleSuggestions() {
    return ruleSuggestions;
  }

  public void add(Front front) {
    fronts.add(front);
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
    dispatcher.flush();
    bus.tick();
    clusterClient.flush(now);
    for (int i = 0; i < fronts.size(); i++) {
      fronts.get(i).writeReplies();
    }
    clusterClient.endTick();
    full = Math.max(clusterClient.waitingBytes(), dispatcher.queuedBytes()) > limits.waitingBytes();
    crowded = clusterClient.large().isCrowded();
    for (int i = 0; i < fronts.size(); i++) {
      fronts.get(i).afterTick();
    }
    if (!timerArmed && !disconnected) {
      timerArmed = true;
      loop.schedule(this::timer, TIMER_NANOS);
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
      dispatcher.onTimer(now);
      bus.onTimer();
      usage.onTimer(now);
      zoneReporter.onTimer(now);
      clusterClient.onTimer(now);
      admission.onTimer(now);
      if (admission.hasQuotas() && admission.keyspaces().measure(clusterClient, now)) {
        wake();
      }
      counters.sample(now);
      fronts.forEach(front -> front.onTimer(now));
      loop.schedule(this::slowTimer, SLOW_TIMER_NANOS);
    }
  }

  /**
   * Adds a client, which {@link Clients#enter} and {@code quota} have counted. Its front then has
   * {@link Logins#admit} choose its user.
   */
  public ClientContext join(
      ClientTransport transport, String address, String localAddress, ClientQuota quota) {
    counters.accepted().increment();
    now = clock.monotonicNanos();
    ClientState state = new ClientState(clients.nextId(), address, localAddress, now);
    state.usual(cachedReads.usual());
    ClientContext client = new ClientContext(this, transport, state, quota);
    client.place = connections.size();
    connections.add(client);
    return client;
  }

  void left(ClientContext connection) {
    ClientContext last = connections.removeLast();
    if (last != connection) {
      connections.set(connection.place, last);
      last.place = connection.place;
    }
    clients.monitors().remove(connection);
    pause.left(connection);
    standbyWriters.left(connection);
    clients.left();
  }

  /** Whether so much waits for the groups that no client's socket should be read. */
  boolean isFull() {
    return full;
  }

  /** Whether parked replies crowd the router's heap, so that pipelines must be short. */
  boolean isCrowded() {
    return crowded;
  }

  PendingReply newPendingReply() {
    PendingReply reply = pooled > 0 ? pool[--pooled] : new PendingReply();
    reply.stopwatch = stopwatch;
    reply.timing = null;
    reply.onlyTimes = null;
    return reply;
  }

  /** The timing of a command that has its reply. It may be valid only until the next call. */
  CommandTiming timingOf(PendingReply reply) {
    return reply.timing == null ? reply.filled(plainTiming) : reply.timing;
  }

  public void recycle(PendingReply pendingReply) {
    if (pendingReply.takenHeap > 0) {
      clusterClient.large().giveBack(pendingReply.takenHeap);
      pendingReply.takenHeap = 0;
    }
    pendingReply.rest = null;
    pendingReply.reply = null;
    pendingReply.rendering = null;
    pendingReply.delay = null;
    pendingReply.excerpt.clear();
    pendingReply.sample = null;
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
  public Scheduler waking() {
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
  private void followUsers() {
    List.copyOf(connections).forEach(logins::follow);
  }

  @Override
  public long now() {
    return now;
  }

  /**
   * Updates {@link #now}, which is otherwise as old as the last tick or timer, to the time of a
   * command's reply, and returns it. The replies of one batch share one reading of the clock.
   */
  long replyTime(PendingReply reply) {
    long arrivedAt = reply.timing != null ? Long.MIN_VALUE : clusterClient.replyArrivedAt();
    now = arrivedAt == Long.MIN_VALUE ? clock.monotonicNanos() : Math.max(now, arrivedAt);
    return now;
  }

  public Scheduler scheduler() {
    return loop;
  }

  /** The order of pipelined commands for clients that have not chosen one. */
  CommandOrder order() {
    return order.get();
  }

  public ClientLimits limits() {
    return limits;
  }

  public Clients clients() {
    return clients;
  }

  public CachedReads cachedReads() {
    return cachedReads;
  }

  public CommandCounters counters() {
    return counters;
  }

  @Override
  public ClusterClient clusterClient() {
    return clusterClient;
  }

  public MessageBus bus() {
    return bus;
  }

  public Authorization authorization() {
    return authorization;
  }

  public Auditor auditor() {
    return auditor;
  }

  public Logins logins() {
    return logins;
  }

  public CommandDispatcher dispatcher() {
    return dispatcher;
  }

  /** Adds a line of CLIENT LIST for each client of this loop, by the client's id. */
  void describeClients(Predicate<ClientState> wanted, Map<Long, String> lines) {
    for (ClientContext connection : connections) {
      if (wanted.test(connection.state())) {
        lines.put(connection.state().id(), ClientFields.line(connection));
      }
    }
  }

  /** {@code action} must not close a client. */
  public void forEachClient(Consumer<ClientContext> action) {
    connections.forEach(action);
  }

  Optional<ClientContext> find(long client) {
    return connections.stream().filter(each -> each.state().id() == client).findAny();
  }

  /** Ends the wait of a client of this loop; returns whether it waited for a key. */
  boolean endWait(long client, String error) {
    for (ClientContext connection : connections) {
      BlockedClient.Waiting waiting = connection.blocked().waiting();
      if (connection.state().id() == client && waiting != null) {
        waiting.end(error);
        return true;
      }
    }
    return false;
  }

  /** Closes connections of this loop, that of {@code caller} behind its reply; returns how many. */
  int kill(Predicate<ClientState> wanted, ClientContext caller) {
    List<ClientContext> found =
        connections.stream().filter(each -> wanted.test(each.state())).toList();
    for (ClientContext connection : found) {
      if (connection == caller) {
        connection.closeWhenWritten();
      } else {
        connection.transport().closeNow();
      }
    }
    return found.size();
  }

  /** Follows the settings of a new map. */
  public void configure(ClusterSettings settings) {
    if (settings.revision() != settingsRevision) {
      settingsRevision = settings.revision();
      clients.configure(settings);
      slowCommands.configure(settings);
      limits = ownLimits.loweredBy(settings);
      fronts.forEach(front -> front.configure(settings));
      follow(Standby.of(settings));
    }
  }

  /** A pop that is already blocked would take the import's elements, so its wait ends. */
  private void follow(Standby next) {
    boolean becomesReadOnly = next.refuses(0) && !standby.refuses(0);
    standby = next;
    standbyWriters.update();
    if (becomesReadOnly) {
      for (ClientContext connection : List.copyOf(connections)) {
        BlockedClient.Waiting waiting = connection.blocked().waiting();
        if (waiting != null) {
          waiting.end("UNBLOCKED the cluster has become a read-only standby");
        }
      }
    }
  }

  public StandbyWriters standbyWriters() {
    return standbyWriters;
  }

  public Standby standby() {
    return standby;
  }

  public Admission admission() {
    return admission;
  }

  public ClientPause pause() {
    return pause;
  }

  public SlowCommands slowCommands() {
    return slowCommands;
  }

  /** Unix time, ms. */
  long wallMillis() {
    return clock.wallMillis();
  }

  /** Unix time, microseconds. */
  public long wallMicros() {
    return clock.wallMicros();
  }

  /** The router is about to stop. */
  public void stopSoon() {
    now = clock.monotonicNanos();
    stopping = true;
  }

  /** Whether the router is about to stop. */
  public boolean isStopping() {
    return stopping;
  }

  /** After the last client has left: closes the connections to the nodes. */
  public void disconnect() {
    disconnected = true;
    dispatcher.stop();
    clusterClient.close();
  }
}
