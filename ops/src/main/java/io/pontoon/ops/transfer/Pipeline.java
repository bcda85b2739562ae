package io.pontoon.ops.transfer;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * A connection on which commands are sent without waiting for the replies before: so many that the
 * server always has work, and no more. One thread sends, another one reads and tells what came.
 */
final class Pipeline implements AutoCloseable {
  /**
   * What may be on its way, in KiB, each command counted as one more: little enough that the last
   * one is answered in time by a cluster that is slow.
   */
  private static final int WINDOW = 1 << 10;

  /** Small commands leave together. */
  private static final int GATHERED = 16 << 10;

  private record Waiting(int cost, Consumer<Reply> then) {}

  private final Endpoint to;
  private final RespConnection connection;
  private final Semaphore room = new Semaphore(WINDOW);
  private final ConcurrentLinkedQueue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final CommandBytes gathered = new CommandBytes();
  private long sent;
  private long database;
  private volatile long answered;
  private volatile RuntimeException failure;
  private volatile boolean isClosed;

  Pipeline(Endpoint to) {
    this.to = to;
    this.connection = to.connect();
    Thread.ofVirtual().name("replies of " + to.place()).start(this::read);
  }

  /** Sends one command; {@code then} is told the reply, on another thread. */
  void send(CommandBytes command, Consumer<Reply> then) {
    int cost = Math.min(WINDOW, 1 + (command.length() >>> 10));
    if (!room.tryAcquire(cost)) {
      flush();
      room.acquireUninterruptibly(cost);
    }
    check();
    waiting.add(new Waiting(cost, then));
    sent++;
    if (command.length() >= GATHERED) {
      flush();
      connection.send(command);
      return;
    }
    gathered.addAll(command);
    if (gathered.length() >= GATHERED) {
      flush();
    }
  }

  /**
   * What is sent from now on concerns this numbered database.
   *
   * @throws TransferException when the server does not let us
   */
  void select(long number) {
    if (number == database) {
      return;
    }
    Reply reply = ask(new CommandBytes().begin(2).add("SELECT").add(Long.toString(number)));
    if (reply.isError()) {
      throw new TransferException(
          to.place() + " does not open database " + number + ": " + reply.utf8());
    }
    database = number;
  }

  /**
   * Chooses whether writes become visible in the order in which they were sent, or only those of
   * one group do, which is faster. An error is ignored: a server that does not know the command has
   * one order only.
   */
  void keepOrderAcrossKeys(boolean wanted) {
    ask(
        new CommandBytes()
            .begin(3)
            .add("CLIENT")
            .add("ORDER")
            .add(wanted ? "CONNECTION" : "GROUP"));
  }

  /** Sends what was gathered. */
  void flush() {
    connection.send(gathered);
    gathered.clear();
  }

  /** Waits until all is answered. */
  void await() {
    flush();
    room.acquireUninterruptibly(WINDOW);
    room.release(WINDOW);
    check();
  }

  /** Whether everything that was sent is answered. */
  boolean isIdle() {
    return waiting.isEmpty();
  }

  /** Commands sent so far; of the thread that sends. */
  long sent() {
    return sent;
  }

  /** Commands answered so far: the first ones that were sent. */
  long answered() {
    return answered;
  }

  /** Sends one command and waits for its reply, and for all before it. */
  Reply ask(CommandBytes command) {
    Reply[] answer = new Reply[1];
    send(command, reply -> answer[0] = reply);
    await();
    return answer[0];
  }

  private void check() {
    if (failure != null) {
      throw new TransferException("the connection to " + to.place() + " broke", failure);
    }
  }

  private void read() {
    try {
      while (!isClosed) {
        Reply reply = connection.read();
        Waiting next = waiting.element();
        next.then.accept(reply);
        waiting.remove();
        answered++;
        room.release(next.cost);
      }
    } catch (RuntimeException e) {
      failure = e;
      room.release(2 * WINDOW); // whoever waits shall see it
    }
  }

  @Override
  public void close() {
    isClosed = true;
    connection.close();
  }
}
