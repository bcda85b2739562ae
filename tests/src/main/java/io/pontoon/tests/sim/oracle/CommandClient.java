package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** One connection to a router, which sends operations and records their times and replies. */
@NullMarked
final class CommandClient implements Work {
  /** How a list of operations is sent. */
  enum Pace {
    AT_ONCE,
    /** Operations are sent one at a time, without waiting for replies. */
    TRICKLE,
    /** Each operation is sent after the reply to the previous one. */
    SERIAL
  }

  private final SimWorld world;
  private final SimClient client;
  private final SimRandom random;
  private final ArrayDeque<Operation> unsent = new ArrayDeque<>();
  private Consumer<Operation> onSent = _ -> {};
  private Runnable whenDone = () -> {};
  private Pace pace = Pace.AT_ONCE;
  private int inFlight;
  private boolean isBusy;
  private boolean wasMisled;

  CommandClient(SimWorld world, int number) {
    this.world = world;
    this.client = new SimClient(world, number, this, 0, 0);
    this.random = client.chance();
    client.rest();
  }

  @Override
  public List<PendingCommand> batch(SimClient by, int count) {
    throw new IllegalStateException("it sends its commands itself");
  }

  /** The approximate duration of a write without faults, in nanoseconds. */
  static long roundTrip(SimWorld world) {
    return 4 * world.plan().latency() + world.plan().syncNanos();
  }

  boolean isConnected() {
    return client.socket() != null;
  }

  /** Connects if necessary, and returns whether the client is connected. */
  boolean connect() {
    return isConnected() || client.connect(world.router(random));
  }

  void hangUp() {
    client.hangUp();
  }

  /**
   * Whether a {@code SELECT} or {@code MULTI} has failed since the last call. The commands after
   * such a failure ran in the wrong database or outside their transaction, so their records are
   * wrong.
   */
  boolean takeMisled() {
    boolean was = wasMisled;
    wasMisled = false;
    return was;
  }

  /**
   * Sends the operations until the connection is lost, and runs {@code then} when all have ended.
   */
  void send(List<Operation> operations, Pace how, Consumer<Operation> sent, Runnable then) {
    unsent.addAll(operations);
    pace = how;
    onSent = sent;
    whenDone = then;
    isBusy = true;
    proceed();
  }

  private void proceed() {
    if (!isConnected()) {
      unsent.clear();
    }
    if (unsent.isEmpty()) {
      if (isBusy && inFlight == 0) {
        isBusy = false;
        world.after(1, whenDone);
      }
      return;
    }
    List<PendingCommand> piece = new ArrayList<>();
    do {
      add(unsent.remove(), piece);
    } while (pace == Pace.AT_ONCE && !unsent.isEmpty());
    client.send(piece);
    if (pace == Pace.TRICKLE && !unsent.isEmpty()) {
      world.after(random.around(roundTrip(world) / 3), this::proceed);
    }
  }

  private void add(Operation operation, List<PendingCommand> piece) {
    operation.connection = client.number() * 1_000 + client.connections();
    operation.sentAt = world.now();
    onSent.accept(operation);
    inFlight++;
    List<List<String>> commands = operation.commands();
    for (int i = 0; i < commands.size(); i++) {
      piece.add(new Sent(commands.get(i), operation, i, i == commands.size() - 1));
    }
  }

  private final class Sent extends PendingCommand {
    private final Operation operation;
    private final boolean changesConnection;
    private final boolean isLast;

    Sent(List<String> words, Operation operation, int position, boolean isLast) {
      super(words.toArray(String[]::new));
      this.operation = operation;
      this.changesConnection = operation.is("select") || (operation.isTransaction && position == 0);
      this.isLast = isLast;
    }

    @Override
    public void sent() {
      // The operation was recorded with its first command.
    }

    @Override
    public void replied(Reply reply) {
      wasMisled |= changesConnection && reply.isError();
      operation.wasNotQueuedForMemory |= !isLast && reply.isOutOfMemory();
      if (isLast) {
        operation.reply = reply;
        ended();
      }
    }

    @Override
    public void lost() {
      if (isLast) {
        ended();
      }
    }

    private void ended() {
      operation.endedAt = world.now();
      if (--inFlight == 0 && (pace == Pace.SERIAL || unsent.isEmpty())) {
        world.after(1, CommandClient.this::proceed);
      }
    }

    @Override
    public String toString() {
      return String.join(" ", List.of(words()).stream().map(Call::shown).toList());
    }
  }
}
