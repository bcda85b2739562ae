package io.pontoon.tests.sim;

import io.pontoon.tests.sim.base.ConnectionState;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.ReplyReader;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A client: asks, waits for the answers, thinks, asks again. Reconnects when it must. */
public final class SimClient {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final int number;
  private final SimRandom chance;
  private final Work workload;
  private final double pipelined;
  private final long thinks;

  /** Null when it does not speak of levels. */
  private final ConnectionState connectionState;

  private ClientSockets.Socket socket;
  private ReplyReader reader;
  private int depth = 32;
  private final ArrayDeque<PendingCommand> open = new ArrayDeque<>();
  private final ArrayDeque<PendingCommand> next = new ArrayDeque<>();
  private Runnable whenDone = () -> {};
  private boolean resting;
  private int connections;
  private final TransactionWork.Part transactions = new TransactionWork.Part();

  public SimClient(SimWorld world, int number, Work workload, double pipelined, long thinks) {
    this.world = world;
    this.number = number;
    this.chance = world.chance().stream("client" + number);
    this.workload = workload;
    this.pipelined = pipelined;
    this.thinks = thinks;
    this.connectionState = workload.standing(number);
    world.coverage().add(this);
  }

  public SimRandom chance() {
    return chance;
  }

  public int number() {
    return number;
  }

  /** Changes with each connection that begins or ends. */
  public int connections() {
    return connections;
  }

  /** Null while it is not connected. */
  public ClientSockets.Socket socket() {
    return socket;
  }

  public TransactionWork.Part transactions() {
    return transactions;
  }

  public ConnectionState connectionState() {
    return connectionState;
  }

  public void begin() {
    world.after(chance.around(100 * MILLI), this::work);
  }

  /** No new commands of its own from now on. */
  public void rest() {
    resting = true;
  }

  public boolean isIdle() {
    return open.isEmpty() && next.isEmpty();
  }

  /** Whether a command with such words has been sent and not answered. */
  boolean awaits(Predicate<String[]> words) {
    return open.stream().anyMatch(command -> words.test(command.words()));
  }

  /** Asks these, one after the other's answer, then says so. */
  public void ask(List<PendingCommand> commands, Runnable then) {
    next.addAll(commands);
    whenDone = then;
    if (open.isEmpty()) {
      proceed();
    }
  }

  /** The same at this router or node. */
  public void askAt(SimProcess router, List<PendingCommand> commands, Runnable then) {
    if (socket == null || socket.at() != router) {
      hangUp();
      connect(router);
    }
    ask(commands, then);
  }

  private void work() {
    if (resting || !open.isEmpty()) {
      return;
    }
    int count = chance.chance(pipelined) ? 2 + chance.below(12) : 1;
    List<PendingCommand> commands = new ArrayList<>(workload.batch(this, count));
    while (transactions.hasNext()) {
      commands.add(transactions.next());
    }
    send(commands);
  }

  /** Sets how many of the commands given to {@link #ask} it sends in one piece. */
  public void depth(int commands) {
    depth = commands;
  }

  private void proceed() {
    List<PendingCommand> commands = new ArrayList<>();
    while (commands.size() < depth && !next.isEmpty()) {
      commands.add(next.poll());
    }
    if (commands.isEmpty()) {
      whenDone.run();
    } else {
      send(commands);
    }
  }

  /** Sends these in one piece, whether or not earlier commands are in flight. */
  public void send(List<PendingCommand> commands) {
    if (socket == null && !connect()) {
      commands.reversed().forEach(next::addFirst);
      world.after(chance.between(5, 100) * MILLI, this::retry);
      return;
    }
    byte[] bytes = {};
    for (PendingCommand command : commands) {
      command.sentAt(world.now());
      command.sent();
      world.placementErrors().sent(this, command);
      world.say(() -> "client" + number + " asks " + command);
      bytes = ReplyReader.join(bytes, ReplyReader.command(command.words()));
      open.add(command);
    }
    socket.send(bytes);
    if (!resting && chance.chance(0.002)) {
      ClientSockets.Socket impatient = socket;
      world.after(chance.around(20 * MILLI), () -> hangUp(impatient));
    }
  }

  private void retry() {
    if (open.isEmpty()) {
      proceed();
    }
  }

  private boolean connect() {
    return connect(workload.server(world, chance));
  }

  /** Returns whether the router took the connection. */
  public boolean connect(SimProcess router) {
    socket = router.connect(this);
    connections++;
    reader = new ReplyReader();
    if (connectionState != null) {
      connectionState.connected(world.newSession());
    }
    return socket != null;
  }

  public void hangUp() {
    if (socket != null) {
      hangUp(socket);
    }
  }

  private void hangUp(ClientSockets.Socket from) {
    if (socket == from) {
      workload.close(from);
      disconnected(from, false);
    }
  }

  void received(ClientSockets.Socket from, byte[] bytes) {
    if (from != socket) {
      return;
    }
    reader.feed(bytes);
    for (Reply reply = reader.next(); reply != null && from == socket; reply = reader.next()) {
      Reply said = reply;
      if (workload.takesPush(reply)) {
        world.say(() -> "client" + number + " is told " + said);
        continue;
      }
      if (open.isEmpty()) {
        throw new SimFailure("a reply too many", "client" + number + " got " + reply);
      }
      PendingCommand pendingCommand = open.poll();
      world.say(() -> "client" + number + " hears " + said + " to " + pendingCommand);
      world.trace().mix(reply.hashCode());
      if (from.at() instanceof SimRouter) {
        world.placementErrors().check(this, pendingCommand, reply);
      }
      if (open.isEmpty()) {
        world.placementErrors().idle(this, false);
      }
      world.bursts().replied(world.now());
      world.coverage().replied(pendingCommand, reply);
      pendingCommand.replied(reply);
    }
    if (open.isEmpty() && from == socket) {
      answered();
    }
  }

  void disconnected(ClientSockets.Socket from) {
    disconnected(from, true);
  }

  private void disconnected(ClientSockets.Socket from, boolean byServer) {
    if (from != socket) {
      return;
    }
    world.say(() -> "client" + number + " is disconnected");
    socket = null;
    connections++;
    open.forEach(PendingCommand::lost);
    world.placementErrors().idle(this, true);
    workload.disconnected(byServer);
    boolean waited = !open.isEmpty();
    open.clear();
    if (waited) {
      answered();
    }
  }

  private void answered() {
    if (!next.isEmpty()) {
      proceed();
    } else if (resting) {
      whenDone.run();
    } else {
      world.after(world.bursts().pause(world.now()) + chance.around(thinks), this::work);
    }
  }

  Plan plan() {
    return world.plan();
  }
}
