package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.queue.Publications.Subscription;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.Asker;
import io.pontoon.tests.together.PipelineHistory.Connection;
import io.pontoon.tests.together.Pipelines;
import io.pontoon.tests.together.Races;
import io.pontoon.tests.together.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One client of {@link PipelineWork}. It decides when and in which pieces commands are sent. */
@NullMarked
final class PipelineClient implements Work, Asker {
  private static final long MILLI = 1_000_000;

  /** The kind of work that a client does throughout the simulation. */
  enum Role {
    /** Sends pipelines of reads and writes. */
    WRITER,
    /** Reads the keys of a pipeline while it is in flight. */
    OBSERVER,
    /** Blocks on queues, then reads what was written before the item. */
    POPPER,
    /** Subscribes, and reads what was written before each message. */
    SUBSCRIBER
  }

  /** How a pipeline is sent. */
  private enum Pace {
    /** All commands are sent in one write. */
    AT_ONCE,
    /**
     * In pieces, whether or not replies have arrived, as on a connection that many callers share.
     */
    TRICKLE,
    /** Each command after the reply to the one before. */
    SERIAL
  }

  private final SimWorld world;
  private final PipelineWork work;
  private final Role role;
  private final SimClient client;
  private final SimRandom random;
  private final ArrayDeque<PendingCommand> unsent = new ArrayDeque<>();
  private final List<String> messages = new ArrayList<>();
  private Connection connection = new Connection(0, "not connected", false);
  private Pace pace = Pace.AT_ONCE;
  private int inFlight;

  /** When the client's subscription was confirmed; -1 if it has none. */
  private long subscribed = -1;

  /**
   * The newest received queue item or message, if the client has yet to read the writes that were
   * sent before it.
   */
  private @Nullable String received;

  /** Counts the scheduled wake-ups: only the newest one is valid. */
  private int timer;

  private boolean stopped;

  PipelineClient(SimWorld world, PipelineWork work, int number, Role role) {
    this.world = world;
    this.work = work;
    this.role = role;
    this.client = new SimClient(world, number, this, 0, 0);
    this.random = client.chance();
    client.rest();
  }

  @Override
  public int number() {
    return client.number();
  }

  @Override
  public int connections() {
    return client.connections();
  }

  @Override
  public int below(int bound) {
    return random.below(bound);
  }

  @Override
  public List<PendingCommand> batch(SimClient by, int count) {
    throw new IllegalStateException("it sends its commands itself");
  }

  void start() {
    wakeAfter(random.around(50 * MILLI));
  }

  /** Begins no further pipeline. */
  void stop() {
    stopped = true;
  }

  boolean isIdle() {
    return inFlight == 0 && unsent.isEmpty();
  }

  void hangUp() {
    client.hangUp();
  }

  /** Called when a writer begins a pipeline. */
  void pipelineBegan() {
    if (role == Role.OBSERVER && isIdle() && random.chance(0.6)) {
      wakeAfter(random.around(roundTrip()));
    }
  }

  private long roundTrip() {
    return 4 * world.plan().latency() + world.plan().syncNanos();
  }

  private void wakeAfter(long nanos) {
    int mine = ++timer;
    world.after(
        nanos,
        () -> {
          if (mine == timer) {
            wake();
          }
        });
  }

  private void wake() {
    if (unsent.isEmpty() && !stopped) {
      if (client.socket() != null) {
        begin();
      } else if (connect()) {
        greet();
      } else {
        wakeAfter(random.between(5, 100) * MILLI);
      }
    }
    if (!unsent.isEmpty()) {
      sendSome();
    }
  }

  private boolean connect() {
    SimRouter router = world.router(random);
    if (!client.connect(router)) {
      return false;
    }
    connection =
        work.newConnection("client" + number() + " at " + router.name(), random.chance(0.3));
    return true;
  }

  private void greet() {
    pace = Pace.SERIAL;
    unsent.add(
        new Exchange(connection.quorum() ? "CONSISTENCY QUORUM" : "PING", this::requireSuccess));
    if (role == Role.SUBSCRIBER) {
      unsent.add(new Exchange("HELLO 3", this::requireSuccess));
      unsent.add(
          new Exchange(
              work.channel().subscription(),
              reply -> {
                subscribed = reply.isError() ? -1 : world.now();
                requireSuccess(reply);
              }));
    }
  }

  private void requireSuccess(Reply reply) {
    if (reply.isError()) {
      client.hangUp();
    }
  }

  private void begin() {
    Pipelines pipelines = work.pipelines();
    List<List<Request>> commands = new ArrayList<>();
    if (received != null) {
      commands.addAll(pipelines.observe(this, connection, received));
      received = null;
    }
    Races races = work.races();
    commands.addAll(races == null ? ofFullMix(pipelines) : of(races));
    if (role == Role.WRITER) {
      work.pipelineBegan();
    }
    commands.forEach(requests -> unsent.addAll(SeveralKeysWork.pending(requests)));
    Pace other = role == Role.WRITER ? Pace.TRICKLE : Pace.SERIAL;
    double atOnce = role == Role.WRITER ? 0.9 : 0.1;
    pace = random.chance(races == null ? 0.5 : atOnce) ? Pace.AT_ONCE : other;
    if (random.chance(0.01)) {
      world.after(random.around(4 * roundTrip()), this::hangUpUnlessStopped);
    }
  }

  private List<List<Request>> ofFullMix(Pipelines pipelines) {
    if (role == Role.WRITER) {
      return pipelines.pipeline(this, connection);
    }
    List<List<Request>> commands = new ArrayList<>();
    if (role == Role.POPPER) {
      commands.add(pipelines.blockingPop(this, connection, item -> received = item));
    }
    if (role == Role.OBSERVER || (role == Role.POPPER && random.chance(0.2))) {
      commands.addAll(pipelines.observe(this, connection));
    }
    return commands;
  }

  private List<List<Request>> of(Races races) {
    if (role == Role.WRITER) {
      return races.pipeline(this, connection);
    } else if (role == Role.POPPER && races.feature() == Races.Feature.BLOCKING_MOVES) {
      return List.of(races.move(this, connection, item -> received = item));
    }
    return role == Role.SUBSCRIBER ? List.of() : races.observe(this, connection);
  }

  private void hangUpUnlessStopped() {
    if (!stopped) {
      client.hangUp();
    }
  }

  private void sendSome() {
    int count =
        switch (pace) {
          case AT_ONCE -> unsent.size();
          case TRICKLE -> 1 + random.below(5);
          case SERIAL -> 1;
        };
    List<PendingCommand> piece = new ArrayList<>();
    while (piece.size() < count && !unsent.isEmpty()) {
      piece.add(new Counted(unsent.remove()));
    }
    inFlight += piece.size();
    client.send(piece);
    if (pace == Pace.TRICKLE && !unsent.isEmpty()) {
      wakeAfter(random.around(roundTrip() / 3));
    } else if (pace == Pace.TRICKLE && inFlight < 60 && random.chance(0.3)) {
      wakeAfter(random.around(roundTrip()));
    }
  }

  /** Called when no command is in flight any more. */
  private void drained() {
    long pause = work.pause();
    if (unsent.isEmpty() && received == null && work.races() != null && role != Role.SUBSCRIBER) {
      wakeAfter(pause + random.around(20 * MILLI));
    } else if (unsent.isEmpty() && role == Role.WRITER) {
      wakeAfter(pause + random.around(40 * MILLI + world.plan().thinkNanos()));
    } else if (unsent.isEmpty() && role == Role.POPPER && received == null) {
      wakeAfter(random.around(10 * MILLI));
    } else if (unsent.isEmpty() ? received != null : pace == Pace.SERIAL) {
      wakeAfter(0);
    }
  }

  /** Sends these reads as one pipeline, if the client can connect. Used after {@link #stop}. */
  void read(Function<Connection, List<PendingCommand>> reads) {
    if (client.socket() != null || connect()) {
      unsent.addAll(reads.apply(connection));
      pace = Pace.AT_ONCE;
      sendSome();
    }
  }

  @Override
  public boolean takesPush(Reply value) {
    if (value.kind() != '>' || !value.elements().getFirst().text().endsWith("message")) {
      return false;
    }
    String text = value.elements().getLast().text();
    messages.add(text);
    work.history().received(connection, work.channel().key(), text);
    received = text;
    if (isIdle()) {
      wakeAfter(0);
    }
    return true;
  }

  @Override
  public void disconnected(boolean byServer) {
    if (byServer) {
      work.failed(connection.name() + " was disconnected");
    }
    endSubscription(false);
    unsent.clear();
    inFlight = 0;
    wakeAfter(random.around(20 * MILLI));
  }

  /** Passes the received messages to the checker. */
  void endSubscription(boolean open) {
    if (subscribed >= 0) {
      work.add(new Subscription(connection.name(), subscribed, open, List.copyOf(messages)));
    }
    subscribed = -1;
    messages.clear();
  }

  private static boolean hasError(Reply reply) {
    return reply.isError()
        || (reply.elements() != null
            && reply.elements().stream().anyMatch(PipelineClient::hasError));
  }

  /** Counts a command as in flight until its reply, and reports errors. */
  private final class Counted extends PendingCommand {
    private final PendingCommand command;

    Counted(PendingCommand command) {
      super(command.words());
      this.command = command;
    }

    @Override
    public void sent() {
      command.sent();
    }

    @Override
    public void replied(Reply reply) {
      if (hasError(reply)) {
        work.failed(connection.name() + " got " + reply + " for " + this);
      }
      inFlight--;
      command.replied(reply);
      if (inFlight == 0 && client.socket() != null) {
        drained();
      }
    }

    @Override
    public void lost() {
      command.lost();
    }

    /** Describes the command, without the padding of long scripts. */
    @Override
    public String toString() {
      return super.toString().replaceAll("  +", " ");
    }
  }
}
