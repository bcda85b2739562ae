package io.pontoon.tests.sim.work;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.tests.check.queue.QueueHistory.Take;
import io.pontoon.tests.check.queue.QueueHistory.Taken;
import io.pontoon.tests.check.queue.QueueHistory.Wanted;
import io.pontoon.tests.sim.ClientSockets;
import io.pontoon.tests.sim.Nemesis;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.ReplyReader;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends one blocking command after the other, in RESP2 or RESP3. At random moments it
 * gives up and disconnects, or another client unblocks or kills it.
 */
@NullMarked
final class QueueWorker implements Work {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final QueueClients queues;
  private final SimClient client;
  private final SimRandom random;
  private @Nullable Connection connection;
  private @Nullable Call call;

  /** What the worker knows of its current connection. */
  private static final class Connection {
    /** The reply to {@code CLIENT ID}; empty until it has arrived. */
    String id = "";

    /** The number of {@code CLIENT UNBLOCK} commands that may still reach this connection. */
    int unblocks;
  }

  QueueWorker(SimWorld world, QueueClients queues, int number) {
    this.world = world;
    this.queues = queues;
    this.client = new SimClient(world, number, this, 0, 30 * MILLI);
    this.random = client.chance();
  }

  SimClient client() {
    return client;
  }

  /** What the worker is waiting for, or null if it has no blocking command in flight. */
  @Nullable Wanted waitsFor() {
    return call == null ? null : call.command.wanted();
  }

  @Override
  public List<PendingCommand> batch(SimClient sender, int count) {
    List<PendingCommand> commands = new ArrayList<>();
    Connection current = connection;
    if (current == null) {
      Connection opened = new Connection();
      if (random.chance(0.5)) {
        commands.add(new Exchange("HELLO 3", reply -> {}));
      }
      commands.add(new Exchange("CLIENT ID", id -> opened.id = id.isError() ? "" : id.text()));
      current = opened;
      connection = opened;
    }
    commands.add(new Call(BlockingCall.draw(queues.kind(random), random), current));
    return commands;
  }

  @Override
  public void disconnected(boolean byServer) {
    connection = null;
  }

  @Override
  public void close(ClientSockets.Socket socket) {
    Call abandoned = call;
    ReplyReader reader = new ReplyReader();
    socket.abandon(
        random.chance(0.5),
        (bytes, waitedBeforeEnd) -> {
          reader.feed(bytes);
          for (Reply reply = reader.next(); reply != null; reply = reader.next()) {
            if (abandoned != null) {
              abandoned.unread(reply, waitedBeforeEnd);
            }
          }
        });
  }

  /** Ends the wait from the client's side, or from another connection to the same router. */
  private void disturb(Call waiting) {
    if (call != waiting || world.nemesis().isHealed()) {
      return;
    }
    Connection target = waiting.connection;
    if (target.id.isEmpty() || random.chance(0.75)) {
      client.hangUp();
    } else if (random.chance(0.3)) {
      queues.administer(client.socket(), new Exchange("CLIENT KILL ID " + target.id, reply -> {}));
    } else {
      target.unblocks++;
      waiting.take().interrupted();
      String line = "CLIENT UNBLOCK " + target.id + (random.chance(0.5) ? " ERROR" : "");
      queues.administer(client.socket(), new Exchange(line, reply -> target.unblocks--));
    }
  }

  /** A blocking command that records its outcome. */
  private final class Call extends PendingCommand {
    private final BlockingCall command;
    private final Connection connection;
    private @Nullable Take take;

    Call(BlockingCall command, Connection connection) {
      super(command.words().toArray(String[]::new));
      this.command = command;
      this.connection = connection;
    }

    Take take() {
      return Objects.requireNonNull(take, "the command has not been sent");
    }

    @Override
    public void sent() {
      call = this;
      take = queues.history().take(command.wanted(), queues.routerOf(client), world.now());
      if (connection.unblocks > 0) {
        take.interrupted();
      }
      if (random.chance(0.3)) {
        boolean atOnce = random.chance(0.3);
        long patience =
            atOnce ? random.between(0, 10 * MILLI) : random.magnitude(10, 6_000) * MILLI;
        world.after(patience, () -> disturb(this));
      }
    }

    @Override
    public void replied(Reply reply) {
      call = null;
      if (reply.isError()) {
        queues.expectTransient(this, reply);
        take().failed(world.now());
        return;
      }
      List<Taken> taken = command.taken(reply);
      if (taken.isEmpty()) {
        take().nil(world.now());
      } else {
        take().delivered(taken, world.now());
      }
    }

    @Override
    public void lost() {
      call = null;
      take().failed(world.now());
    }

    /**
     * Called when the router wrote a reply that the client did not read. The reply counts as a
     * delivery, unless the router must have known that the client had disconnected.
     *
     * <p>A router cannot tell a disconnected client from one that has only shut down its output.
     * The latter must still get the elements that are already in its keys. So the router is sure
     * only once the command has been blocked for a whole deadline.
     */
    void unread(Reply reply, long waitedBeforeEnd) {
      if (reply.isError() || QueueKeys.elements(reply).isEmpty()) {
        return;
      }
      long deadline = world.plan().routerConfig().get(RouterConfig.DEADLINE) * MILLI;
      double slowest = Nemesis.slowestClock(world.plan().faults());
      boolean knewBlocked = waitedBeforeEnd * slowest > deadline + 200 * MILLI;
      world.say(() -> "client" + client.number() + " has left and does not read " + reply);
      if (!knewBlocked) {
        take().delivered(command.taken(reply), world.now());
      }
    }
  }
}
