package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.ValueShapes.Shape;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/** The workload {@code fragmentation}, on one server. */
@NullMarked
final class Fragmentation implements AutoCloseable {
  static final Workload WORKLOAD =
      new Workload(
          "fragmentation",
          "limit=200 groups=1 shapes= minutes=0 rest=60 port=0 redis=",
          """
          resident memory while value sizes change, beside Redis with activedefrag
          A node with a memory.max of --limit MB is filled with one shape of value until it replies OOM,
          and nine keys of ten are deleted. The next shape follows at once; the survivors stay for four
          rounds. That goes on through all --shapes, and again until --minutes are over. Then one client
          sends 2,000 GETs a second while five more rounds are compacted, and at rest after each.
          The store's memory is allocator_resident of INFO, read every 10 ms. The kernel's figure is the
          process's anonymous memory above that of an empty, warm server, and includes its buffers.
          --redis names a redis-server that gets the same load, without the types that it lacks. With
          --port the load goes to a running cluster instead, whose keys it deletes.
          """,
          Fragmentation::measure);

  private static final double MEBIBYTE = 1 << 20;
  private static final int SURVIVING_ROUNDS = 4;
  private static final int DELETED_AT_ONCE = 1_000;
  private static final int LATENCY_ROUNDS = 5;

  private record Written(String prefix, long keys) {}

  private final Run run;
  private final int port;

  /** The server's process ID, or 0 if it is unknown. */
  private final long pid;

  private final RespConnection control;
  private final ArrayDeque<Written> survivors = new ArrayDeque<>();
  private int rounds;
  private long emptyBytes;
  private long highestStore;
  private long highestKernel;

  private Fragmentation(Run run, int port, long pid) {
    this.run = run;
    this.port = port;
    this.pid = pid;
    this.control = RespConnection.open(port);
  }

  private static void measure(Run run) throws Exception {
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    if (run.number("port") != 0) {
      measure(run, "Pontoon", run.number("port"), 0);
      return;
    }
    String limit = run.text("limit") + "mb";
    String[] options = {
      "--nodes", "1", "--shards", run.text("groups"), "--set", "memory.max=" + limit
    };
    try (Cluster cluster = new Cluster(run, "", options)) {
      measure(run, "Pontoon", cluster.port, cluster.pid(1));
    }
    if (!run.text("redis").isEmpty()) {
      String settings = "--activedefrag yes --active-defrag-ignore-bytes 8mb --maxmemory " + limit;
      try (RedisServer redis =
          new RedisServer(run, Path.of(run.text("redis")), settings.split(" ", -1))) {
        measure(run, "Redis", redis.port, redis.pid());
      }
    }
  }

  private static void measure(Run run, String name, int port, long pid) throws Exception {
    try (Fragmentation server = new Fragmentation(run, port, pid)) {
      List<Shape> shapes = server.prepare();
      double end = Run.seconds() + 60 * run.decimal("minutes");
      do {
        for (Shape shape : shapes) {
          server.round(shape);
        }
      } while (Run.seconds() < end);
      server.reportPeaks(name);
      server.reportLatency(name);
      server.reportRest(name);
    }
  }

  /** Warms the server up, and returns the shapes that it accepts. */
  private List<Shape> prepare() throws Exception {
    control.call("FLUSHALL");
    boolean hasModules = !control.call(ValueShapes.INDEX).isError();
    List<String> chosen = List.of(run.text("shapes").split("[ ,]+", -1));
    List<Shape> shapes =
        ValueShapes.all().stream()
            .filter(shape -> run.text("shapes").isEmpty() || chosen.contains(shape.name()))
            .filter(shape -> write(shape, "warm:", 200).join().errors() == 0 || hasModules)
            .toList();
    control.call("FLUSHALL");
    control.call(ValueShapes.INDEX);
    Run.pause(10_000);
    emptyBytes = anonymousBytes();
    return shapes;
  }

  private Load write(Shape shape, String prefix, long requests) {
    return write(shape, prefix, requests, new AtomicLong());
  }

  private Load write(Shape shape, String prefix, long requests, AtomicLong keys) {
    return Load.to(port)
        .connections(2)
        .requests(requests)
        .start(request -> {
          long first = keys.getAndAdd(shape.keys());
          for (long key = first; key < first + shape.keys(); key++) {
            shape.writer().accept(request, prefix + key);
          }
        });
  }

  private void round(Shape shape) throws IOException {
    String prefix = shape.name() + ":" + rounds++ + ":";
    AtomicLong keys = new AtomicLong();
    double began = Run.seconds();
    long store = 0;
    try (Load load = write(shape, prefix, Long.MAX_VALUE, keys)) {
      while (load.errors() == 0) {
        store = Math.max(store, sample());
      }
      if (!load.firstError().contains("OOM")) {
        run.fail(shape.name() + load.firstError());
      }
    }
    store = Math.max(store, sample());
    run.log(
        "%s: %,d keys in %.1f s; store %.0f MB, kernel %.0f MB"
            .formatted(
                shape.name(),
                keys.get(),
                Run.seconds() - began,
                store / MEBIBYTE,
                (anonymousBytes() - emptyBytes) / MEBIBYTE));
    survivors.add(new Written(prefix, keys.get()));
    if (survivors.size() > SURVIVING_ROUNDS) {
      delete(survivors.remove(), true);
    }
    delete(survivors.getLast(), false);
  }

  private void delete(Written written, boolean ofSurvivors) throws IOException {
    Load load =
        Load.to(port)
            .requests(Math.ceilDiv(written.keys, DELETED_AT_ONCE))
            .start(request -> {
              long first = request.number() * DELETED_AT_ONCE;
              for (long key = first; key < first + DELETED_AT_ONCE; key++) {
                if ((key % 10 == 0) == ofSurvivors) {
                  request.add("DEL", written.prefix + key);
                }
              }
            })
            .join();
    if (load.errors() > 0) {
      throw new IOException("a deletion has failed" + load.firstError());
    }
  }

  /** Waits 10 ms, updates the peak memory figures, and returns the store's resident bytes. */
  private long sample() throws IOException {
    Run.pause(10);
    long store = info("allocator_resident");
    highestStore = Math.max(highestStore, store);
    highestKernel = Math.max(highestKernel, anonymousBytes() - emptyBytes);
    return store;
  }

  private void reportPeaks(String name) {
    double limit = info("maxmemory");
    double ratio = highestStore / limit;
    report(
        name,
        "the store's peak, against the limit",
        "%.2f".formatted(ratio),
        "1.15",
        ratio <= 1.15);
    if (pid != 0) {
      report(name, "the same by the kernel", "%.2f".formatted(highestKernel / limit), "", true);
    }
  }

  private void reportLatency(String name) throws IOException {
    Sample ignored = new Sample();
    Sample compacting = new Sample();
    Sample resting = new Sample();
    AtomicReference<Sample> current = new AtomicReference<>(ignored);
    Load.Listener listener =
        (_, start, end, _) -> Objects.requireNonNull(current.get()).add(end - start);
    try (Load _ =
        Load.to(port).rate(2_000, 0).listener(listener).start(get -> get.add("GET", "key"))) {
      for (int round = 0; round < LATENCY_ROUNDS; round++) {
        round(ValueShapes.all().get(round % 2 * 3));
        double calmSince = Run.seconds();
        double end = calmSince + run.decimal("rest");
        while (Run.seconds() < Math.min(end, calmSince + 4)) {
          boolean isCompacting = info("active_defrag_running") > 0;
          calmSince = isCompacting ? Run.seconds() : calmSince;
          current.set(
              isCompacting ? compacting : Run.seconds() > calmSince + 2 ? resting : ignored);
          Run.pause(10);
        }
        current.set(ignored);
      }
    }
    double during = compacting.millis(0.99);
    double atRest = resting.millis(0.99);
    report(
        name,
        "p99 of GET during compaction, against at rest",
        "%.2f (%.2f ms of %,d, and %.2f ms of %,d)"
            .formatted(during / atRest, during, compacting.count(), atRest, resting.count()),
        "2",
        during <= 2 * atRest);
  }

  private void reportRest(String name) throws IOException {
    Run.pause(1_000L * run.number("rest"));
    double data = info("used_memory") / MEBIBYTE;
    double store = info("allocator_resident") / MEBIBYTE;
    String text = "%.0f MB for %.0f MB of data";
    report(
        name,
        "the store after the rest",
        text.formatted(store, data),
        "1.3 times, plus 32 MB",
        store <= 1.3 * data + 32);
    if (pid != 0) {
      double kernel = (anonymousBytes() - emptyBytes) / MEBIBYTE;
      report(name, "the same by the kernel", text.formatted(kernel, data), "", true);
      double ratio = info("used_memory_rss") / MEBIBYTE / Processes.mebibytes(pid, "VmRSS");
      report(
          name,
          "used_memory_rss, against the kernel",
          "%.3f".formatted(ratio),
          "within 5 %",
          Math.abs(ratio - 1) <= 0.05);
    }
  }

  /** Reports a result. The target applies only if the server is Pontoon. */
  private void report(String name, String measure, String result, String target, boolean isMet) {
    if (name.equals("Pontoon") && !target.isEmpty()) {
      run.report(name + ": " + measure, result, target, isMet);
    } else {
      run.print("| %s: %s | %s | | |".formatted(name, measure, result));
    }
  }

  private long info(String field) {
    Map<String, String> fields = new HashMap<>();
    for (String line : control.call("INFO", "memory").text().split("\r\n", -1)) {
      int colon = line.indexOf(':');
      fields.put(line.substring(0, Math.max(0, colon)), line.substring(colon + 1));
    }
    return Long.parseLong(fields.getOrDefault(field, "INFO has no field " + field));
  }

  private long anonymousBytes() throws IOException {
    return pid == 0 ? 0 : Processes.mebibytes(pid, "RssAnon") << 20;
  }

  @Override
  public void close() {
    control.close();
  }
}
