package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.Timer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A connection to Pontoon with a bounded window of unanswered commands. One thread sends; another
 * reads the replies and runs their callbacks. A broken connection is a {@link TargetFailure}.
 */
public final class Pipeline implements AutoCloseable {
  /**
   * What may be on its way, in KiB, each command counted as one more: little enough that the last
   * one is answered in time by a cluster that is slow.
   */
  private static final int WINDOW = 1 << 10;

  /** Small commands leave together. */
  private static final int GATHERED = 16 << 10;

  private static final int RETRY_MILLIS = 100;
  private static final long PATIENCE_MILLIS = 60_000;
  private static final byte[] CRLF = {'\r', '\n'};
  private static final Pattern TEMPORARY =
      Pattern.compile("(?s)(INDETERMINATE|BUSY|TRYAGAIN|CLUSTERDOWN|LOADING) .*");

  private record Waiting(int cost, Consumer<Reply> then) {}

  private final Endpoint to;
  private final RespConnection connection;
  private final Semaphore room = new Semaphore(WINDOW);
  private final ConcurrentLinkedQueue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final CommandBytes gathered = new CommandBytes();
  private final BitSet opened = new BitSet();
  private long database;
  private volatile RuntimeException failure;
  private volatile boolean isClosed;

  public Pipeline(Endpoint to) {
    this.to = to;
    try {
      this.connection = to.connect();
    } catch (ServerException e) {
      throw new TargetFailure(e.getMessage(), e);
    }
    Thread.ofPlatform().name("replies of " + to.place()).daemon().start(this::read);
    if (to.standbyRun() != 0) {
      nameRun();
    }
  }

  /** Waits for the reply, because a write without the run would pass the standby's fence. */
  private void nameRun() {
    try {
      Reply reply = insist(Words.of("STANDBY", "WRITER", to.standbyRun()), true);
      if (reply.isError()) {
        throw new TargetFailure(to.place() + " answers STANDBY with: " + reply.utf8());
      }
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
  }

  /** Whether the reply is an error that the same command need not get later. */
  public static boolean isTemporary(Reply reply) {
    return reply.isError() && TEMPORARY.matcher(reply.utf8()).matches();
  }

  static boolean isIndeterminate(Reply reply) {
    return reply.isError() && reply.utf8().startsWith("INDETERMINATE");
  }

  /** Sends one command; {@code then} gets the reply, on another thread. */
  public void send(List<byte[]> words, Consumer<Reply> then) {
    long length = 0;
    for (byte[] word : words) {
      length += word.length + 8;
    }
    int cost = (int) Math.min(WINDOW, 1 + (length >>> 10));
    if (!room.tryAcquire(cost)) {
      flush();
      acquire(cost);
    }
    check();
    waiting.add(new Waiting(cost, then));
    gathered.begin(words.size());
    for (byte[] word : words) {
      if (word.length < GATHERED) {
        gathered.add(word);
      } else {
        flush();
        write(CommandBytes.utf8("$" + word.length + "\r\n"), word, CRLF); // without a copy
      }
      if (gathered.length() >= GATHERED) {
        flush();
      }
    }
  }

  /**
   * What is sent from now on concerns this numbered database.
   *
   * @throws TransferException when the server does not let us
   */
  public void select(long number) {
    if (number == database) {
      return;
    }
    List<byte[]> select = Words.of("SELECT", number);
    if (opened.get((int) number)) {
      send(select, reply -> checkSelected(number, reply));
    } else {
      checkSelected(number, ask(select));
      opened.set((int) number);
    }
    database = number;
  }

  private void checkSelected(long number, Reply reply) {
    if (reply.isError()) {
      throw new TransferException(
          to.place() + " does not open database " + number + ": " + reply.utf8());
    }
  }

  /**
   * Chooses whether writes become visible in the order in which they were sent, or only those of
   * one group do, which is faster. An error is ignored: a server that does not know the command has
   * one order only.
   */
  public void keepOrderAcrossKeys(boolean wanted) {
    ask(Words.of("CLIENT", "ORDER", wanted ? "CONNECTION" : "GROUP"));
  }

  /** Sends what was gathered. */
  public void flush() {
    check();
    if (gathered.length() > 0) {
      write(Arrays.copyOf(gathered.array(), gathered.length()));
      gathered.clear();
    }
  }

  private void write(byte[]... parts) {
    try {
      for (byte[] part : parts) {
        connection.send(part);
      }
    } catch (ServerException e) {
      check();
      throw new TargetFailure(e.getMessage(), e);
    }
  }

  /** Waits until all is answered. */
  public void await() {
    flush();
    acquire(WINDOW);
    room.release(WINDOW);
    check();
  }

  /** The same, but a broken connection is no failure. */
  public void settle() {
    try {
      await();
    } catch (TargetFailure e) {
      // The router drops the commands of a connection that is gone.
    }
  }

  private void acquire(int cost) {
    try {
      if (!room.tryAcquire(cost, RespConnection.ANSWER_WITHIN_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new TargetFailure(to.place() + " has stopped answering");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransferException("interrupted", e);
    }
  }

  /** Whether everything that was sent is answered, and its callback has returned. */
  public boolean isIdle() {
    return waiting.isEmpty();
  }

  /** Sends one command and waits for its reply, and for all before it. */
  public Reply ask(List<byte[]> words) {
    Reply[] answer = new Reply[1];
    send(words, reply -> answer[0] = reply);
    await();
    return answer[0];
  }

  /**
   * As {@link #ask}, but a temporary error is followed by another attempt.
   *
   * @param isIdempotent whether the command may be executed twice
   * @throws TargetFailure if the error lasts, or the outcome stays unknown
   */
  public Reply insist(List<byte[]> words, boolean isIdempotent) {
    return retry(words, isIdempotent, ask(words));
  }

  /** As {@link #insist}, for a command that has had its first reply. */
  public Reply retry(List<byte[]> words, boolean isIdempotent, Reply first) {
    Timer timer = new Timer();
    Reply reply = first;
    while (isTemporary(reply)) {
      String outcome = isIndeterminate(reply) ? outcome(reply) : "never";
      if (outcome.equals("executed") && !isIdempotent) {
        return Reply.of('+', CommandBytes.utf8("OK"));
      } else if (timer.millis() > PATIENCE_MILLIS || (outcome.isEmpty() && !isIdempotent)) {
        throw new TargetFailure(
            to.place() + " answers " + Words.keyword(words.getFirst()) + " with: " + reply.utf8());
      }
      Timer.pause(RETRY_MILLIS);
      reply = outcome.equals("unknown") ? reply : ask(words);
    }
    return reply;
  }

  /** Asking also makes sure that the write is not executed later. Empty if it may not be asked. */
  private String outcome(Reply indeterminate) {
    Reply answer = ask(Words.of("CLIENT", "OUTCOME", indeterminate.utf8().split(" ", -1)[1]));
    return answer.isError() ? "" : answer.lines().getFirst();
  }

  private void check() {
    RuntimeException failed = failure;
    if (failed instanceof TransferException) {
      throw failed;
    } else if (failed != null) {
      throw new TargetFailure("the connection to " + to.place() + " broke", failed);
    }
  }

  private void read() {
    try {
      while (!isClosed) {
        Reply reply = connection.read();
        if (reply.isError() && reply.utf8().startsWith("READONLY ")) {
          throw new TransferException(to.place() + " answers: " + reply.utf8());
        }
        Waiting next = waiting.element();
        next.then.accept(reply);
        waiting.remove();
        room.release(next.cost);
      }
    } catch (RuntimeException e) {
      failure = e;
      connection.close();
    } finally {
      failure = failure == null ? new TargetFailure("the connection was closed") : failure;
      room.release(2 * WINDOW); // whoever waits shall see it
    }
  }

  @Override
  public void close() {
    isClosed = true;
    connection.close();
  }
}
