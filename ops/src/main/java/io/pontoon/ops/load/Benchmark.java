package io.pontoon.ops.load;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.load.Workload.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a workload. Each client has one connection and one request in flight. */
@NullMarked
public final class Benchmark {
  /**
   * The most commands, and the approximate bytes, in one pipeline while keys are loaded or deleted.
   */
  private static final int BATCH_COMMANDS = 500;

  private static final int BATCH_BYTES = 1 << 20;
  private static final long RECONNECT_NANOS = 100_000_000;

  /** The outcome of one operation's run. Only successful requests have a latency. */
  public record Result(
      Operation operation, long nanos, Histogram latencies, long errors, String firstError) {
    public double perSecond() {
      return latencies.getTotalCount() * 1e9 / nanos;
    }
  }

  private final Workload workload;
  private final Clock clock;
  private final byte[] value;

  public Benchmark(Workload workload, Clock clock) {
    this.workload = workload;
    this.clock = clock;
    this.value = new byte[workload.valueBytes()];
    Arrays.fill(value, (byte) 'x');
  }

  /** How many of the workload's keys exist. */
  public long existingKeys() {
    return forAllKeys("EXISTS");
  }

  /** Writes every key, so that no read misses. */
  public void load() {
    forAllKeys("SET");
  }

  public void deleteKeys() {
    forAllKeys("DEL");
  }

  /** Sends the command {@code name} for every key, and returns the sum of the integer replies. */
  private long forAllKeys(String name) {
    long sum = 0;
    CommandBytes batch = new CommandBytes();
    try (RespConnection connection = workload.server().connect(workload.timeoutMillis())) {
      int key = 0;
      while (key < workload.keys()) {
        int first = key;
        batch.clear();
        while (key < workload.keys()
            && key - first < BATCH_COMMANDS
            && batch.length() < BATCH_BYTES) {
          add(batch, name, key++);
        }
        connection.send(batch);
        for (int i = first; i < key; i++) {
          Reply reply = connection.expect(name);
          sum += reply.type() == ':' ? reply.number() : 0;
        }
      }
    }
    return sum;
  }

  private void add(CommandBytes to, String name, int key) {
    boolean writes = name.equals("SET");
    to.begin(writes ? 3 : 2).add(name).add(workload.keyPrefix() + key);
    if (writes) {
      to.add(value);
    }
  }

  /** Runs one operation, and gives {@code progress} a line at each interval. */
  public Result run(Operation operation, int millis, int intervalMillis, Consumer<String> progress)
      throws InterruptedException {
    List<RespConnection> connections = new ArrayList<>();
    try {
      while (connections.size() < workload.clients()) {
        connections.add(workload.server().connect(workload.timeoutMillis()));
      }
      long start = clock.monotonicNanos();
      Phase phase = new Phase(operation, start + millis * 1_000_000L);
      CountDownLatch done = new CountDownLatch(connections.size());
      for (RespConnection connection : connections) {
        Thread.ofPlatform().daemon().start(() -> new Client(phase, connection).run(done));
      }
      long before = 0;
      long beforeAt = start;
      while (!done.await(intervalMillis, TimeUnit.MILLISECONDS)) {
        long now = clock.monotonicNanos();
        long count = phase.latencies.getTotalCount();
        progress.accept(
            String.format(
                Locale.ROOT,
                "%s %5.1f s: %d requests, %.0f/s, %d errors",
                operation,
                (now - start) / 1e9,
                count,
                (count - before) * 1e9 / (now - beforeAt),
                phase.errors.sum()));
        before = count;
        beforeAt = now;
      }
      long nanos = clock.monotonicNanos() - start;
      return new Result(
          operation, nanos, phase.latencies, phase.errors.sum(), phase.firstError.toString());
    } finally {
      connections.forEach(RespConnection::close);
    }
  }

  /** The state shared by the clients of one run. */
  private static final class Phase {
    final Operation operation;
    final long end;

    /** The request latencies in nanoseconds, to two significant digits. */
    final Histogram latencies = new AtomicHistogram(Long.MAX_VALUE, 2);

    final LongAdder errors = new LongAdder();
    final AtomicReference<String> firstError = new AtomicReference<>("");

    Phase(Operation operation, long end) {
      this.operation = operation;
      this.end = end;
    }

    void fail(String error) {
      errors.increment();
      firstError.updateAndGet(first -> first.isEmpty() ? error : first);
    }
  }

  private final class Client {
    private final Phase phase;
    private final SplittableRandom random = new SplittableRandom();
    private final CommandBytes command = new CommandBytes();
    private final String pattern =
        workload.scanPrefix().replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
    private @Nullable RespConnection connection;
    private String cursor = "0";

    Client(Phase phase, RespConnection connection) {
      this.phase = phase;
      this.connection = connection;
    }

    void run(CountDownLatch done) {
      try {
        do {
          try {
            request();
          } catch (ServerException e) {
            phase.fail(e.withRemedy());
            disconnect();
            LockSupport.parkNanos(RECONNECT_NANOS);
          }
        } while (clock.monotonicNanos() - phase.end < 0);
      } finally {
        disconnect();
        done.countDown();
      }
    }

    private void request() {
      if (connection == null) {
        connection = workload.server().connect(workload.timeoutMillis());
      }
      command.clear();
      if (phase.operation == Operation.SCAN) {
        command.begin(6).add("SCAN").add(cursor).add("MATCH").add(pattern);
        command.add("COUNT").add(Integer.toString(workload.scanLimit()));
      } else {
        add(command, phase.operation.name(), random.nextInt(workload.keys()));
      }
      long start = clock.monotonicNanos();
      connection.send(command);
      Reply reply = connection.read();
      if (reply.isError()) {
        phase.fail(reply.utf8());
        return;
      }
      phase.latencies.recordValue(clock.monotonicNanos() - start);
      if (phase.operation == Operation.SCAN) {
        cursor = reply.parts().getFirst().text();
      }
    }

    private void disconnect() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }
  }
}
