package io.pontoon.tests.bench.harness;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * The load generator. Each connection has a thread, which sends a request of one or more commands
 * and reads all its replies before the next. A lost connection counts as an error and is reopened.
 */
@NullMarked
public final class Load implements AutoCloseable {
  private static final int RECONNECT_MILLIS = 50;

  /** Builds the requests. */
  public interface Source {
    void fill(Request request);
  }

  /** Is notified of each answered request, on its connection's thread. */
  public interface Listener {
    void answered(int connection, long startNanos, long endNanos, boolean succeeded);
  }

  /** One connection's next request. */
  public static final class Request {
    public final int connection;
    public final SplittableRandom random;
    private final CommandBytes bytes = new CommandBytes();
    private long number;
    private int commands;

    private Request(int connection) {
      this.connection = connection;
      this.random = new SplittableRandom(connection);
    }

    /** The request's number, counted from 0 over all connections. */
    public long number() {
      return number;
    }

    /** Begins a command; the caller adds {@code words} words to the result. */
    public CommandBytes begin(int words) {
      commands++;
      return bytes.begin(words);
    }

    public Request add(String... words) {
      begin(words.length);
      for (String word : words) {
        bytes.add(word);
      }
      return this;
    }
  }

  /** The shape of a load: by default one connection that sends as fast as it can, without end. */
  public static final class Plan {
    private final int[] ports;
    private int connections = 1;
    private double rate = Double.POSITIVE_INFINITY;
    private long backlogNanos;
    private boolean timedFromDue;
    private long requests = Long.MAX_VALUE;
    private String[] greeting = {"PING"};
    private Listener listener = (connection, start, end, succeeded) -> {};

    private Plan(int[] ports) {
      this.ports = ports;
    }

    public Plan connections(int count) {
      connections = count;
      return this;
    }

    /**
     * Limits the total rate of all connections. After a stall, they send the missed requests of at
     * most the last {@code backlogSeconds}.
     */
    public Plan rate(double perSecond, double backlogSeconds) {
      rate = perSecond;
      backlogNanos = (long) (backlogSeconds * 1e9);
      return this;
    }

    /**
     * Counts latency from each request's scheduled time, so that a stall also counts for the
     * requests that it delayed.
     */
    public Plan timedFromDue() {
      timedFromDue = true;
      return this;
    }

    public Plan requests(long count) {
      requests = count;
      return this;
    }

    /** Sets the first command of each connection, which must succeed and is not measured. */
    public Plan greeting(String... command) {
      greeting = command;
      return this;
    }

    public Plan listener(Listener told) {
      listener = told;
      return this;
    }

    public Load start(Source source) {
      return new Load(this, source);
    }

    /** Runs for the given time, of which the first fifth is not measured. */
    public Sample measure(double seconds, Source source) {
      try (Load load = start(source)) {
        Run.pause((long) (seconds * 200));
        load.take();
        Run.pause((long) (seconds * 800));
        return load.stop().take();
      }
    }
  }

  private final Plan plan;
  private final Source source;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong next = new AtomicLong();
  private final AtomicLong succeeded = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicReference<Sample> sample = new AtomicReference<>(new Sample());
  private final Sample failures = new Sample();
  private volatile long lastErrorNanos;
  private volatile boolean stopped;

  private Load(Plan plan, Source source) {
    this.plan = plan;
    this.source = source;
    for (int i = 0; i < plan.connections; i++) {
      Request request = new Request(i);
      threads.add(Thread.ofPlatform().daemon().start(() -> send(request)));
    }
  }

  /** Sets the ports, which are assigned to the connections round-robin. */
  public static Plan to(int... ports) {
    return new Plan(ports);
  }

  private void send(Request request) {
    long interval = (long) (1e9 * plan.connections / plan.rate);
    long due = System.nanoTime() + interval * request.connection / plan.connections;
    while (!stopped) {
      try (RespConnection connection =
          RespConnection.open(plan.ports[request.connection % plan.ports.length])) {
        connection.ask(plan.greeting);
        while (!stopped) {
          request.number = next.getAndIncrement();
          if (request.number >= plan.requests) {
            return;
          }
          Run.pauseUntil(due);
          exchange(connection, request, due);
          due = Math.max(due + interval, System.nanoTime() - plan.backlogNanos);
        }
      } catch (ServerException lost) {
        failed(lost.toString());
        if (plan.requests != Long.MAX_VALUE) {
          return; // a load with a fixed request count is never stopped, so do not retry
        }
        Run.pause(RECONNECT_MILLIS);
      }
    }
  }

  private void exchange(RespConnection connection, Request request, long due) {
    request.bytes.clear();
    request.commands = 0;
    source.fill(request);
    long start = plan.timedFromDue ? due : System.nanoTime();
    connection.send(request.bytes);
    int good = 0;
    for (int i = 0; i < request.commands; i++) {
      good += check(connection.read()) ? 1 : 0;
    }
    long end = System.nanoTime();
    succeeded.addAndGet(good);
    longestNanos.accumulateAndGet(end - start, Math::max);
    current().add(end - start);
    plan.listener.answered(request.connection, start, end, good == request.commands);
  }

  /** Counts the errors in a reply, including those inside the reply to {@code EXEC}. */
  private boolean check(Reply reply) {
    boolean good = !reply.isError();
    if (!good) {
      failed(reply.text());
    } else if (reply.type() == '*' && !reply.isNil()) {
      for (Reply part : reply.parts()) {
        good &= check(part);
      }
    }
    return good;
  }

  private Sample current() {
    return Objects.requireNonNull(sample.get());
  }

  private void failed(String error) {
    current().addError(error);
    failures.addError(error);
    lastErrorNanos = System.nanoTime();
  }

  /** Returns what was measured since the last call, or since the start. */
  public Sample take() {
    return Objects.requireNonNull(sample.getAndSet(new Sample())).end();
  }

  /** Waits until all requests are answered. */
  public Load join() {
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return this;
  }

  /** Sends no further request, and waits for the replies to those that were sent. */
  public Load stop() {
    stopped = true;
    return join();
  }

  @Override
  public void close() {
    stop();
  }

  /** The commands that succeeded since the start. */
  public long succeeded() {
    return succeeded.get();
  }

  /** The errors since the start. */
  public long errors() {
    return failures.errors();
  }

  /** As {@link Sample#firstError}, since the start. */
  public String firstError() {
    return failures.firstError();
  }

  /** When the latest error arrived, on the clock of {@link Run#seconds}. */
  double lastError() {
    return lastErrorNanos / 1e9;
  }

  /** The longest latency since the start, in seconds. */
  double longestWait() {
    return longestNanos.get() / 1e9;
  }
}
