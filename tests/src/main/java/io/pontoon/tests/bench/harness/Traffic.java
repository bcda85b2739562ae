package io.pontoon.tests.bench.harness;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A load of small SETs and GETs at a fixed rate, in equal parts, on random keys of a list. */
@NullMarked
public final class Traffic implements AutoCloseable {
  private static final int CONNECTIONS = 4;
  private static final int BATCH = 10;
  private static final int BACKLOG_BATCHES = 10;
  private static final String VALUE = "v".repeat(100);

  private final Load load;
  private volatile Sample recent = new Sample();
  private volatile boolean stopped;

  public Traffic(int port, List<String> keys, int perSecond) {
    double batches = (double) perSecond / BATCH;
    load =
        Load.to(port)
            .connections(CONNECTIONS)
            .rate(batches, BACKLOG_BATCHES * CONNECTIONS / batches)
            .listener((connection, start, end, succeeded) -> recent.add(end - start))
            .start(request -> batch(request, keys));
  }

  private static void batch(Load.Request request, List<String> keys) {
    boolean writes = request.random.nextBoolean();
    for (int i = 0; i < BATCH; i++) {
      String key = keys.get(request.random.nextInt(keys.size()));
      request.add(writes ? new String[] {"SET", key, VALUE} : new String[] {"GET", key});
    }
  }

  /** Logs the recent latencies beside {@code progress} every five seconds, until it is closed. */
  public void report(Run run, Supplier<String> progress) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!stopped) {
            run.log(takeRecent() + "; " + progress.get());
            Run.pause(5_000);
          }
        });
  }

  private String takeRecent() {
    Sample taken = recent;
    recent = new Sample();
    return taken.count() == 0
        ? "no reply"
        : "%d pipelines, median %.0f ms, longest %.0f ms"
            .formatted(taken.count(), taken.millis(0.5), taken.millis(1));
  }

  /** The 99th percentile of the pipelines' latencies since the last call, in milliseconds. */
  public double takeP99() {
    return load.take().millis(0.99);
  }

  public boolean hasErrors() {
    return load.errors() > 0;
  }

  public String errors() {
    return hasErrors() ? load.errors() + " errors" + load.firstError() : "no error";
  }

  @Override
  public void close() {
    stopped = true;
    load.close();
  }
}
