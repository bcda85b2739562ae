package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPool;

/**
 * Applications that create their client once and then repeat a small task, whatever fails. Each
 * reports "connecting", and then "ok" or a failure for each round.
 */
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
final class OutageClients implements AutoCloseable {
  static final List<String> ALL = List.of("bullmq", "redis-py", "jedis", "lettuce", "sidekiq");

  private static final Path APPS = Path.of("apps");
  private static final int LINES_KEPT = 8;
  private static final int GOOD_ROUNDS = 3;

  private final Path dir;
  private final Map<String, List<String>> programs;
  private final Map<String, ArrayDeque<String>> reports = new TreeMap<>();
  private final List<Process> processes = new ArrayList<>();
  private final List<Runnable> closers = new CopyOnWriteArrayList<>();
  private volatile boolean isClosed;

  /** Installs the libraries of Node.js in {@code dir}, and skips the test if another is missing. */
  OutageClients(Path dir) throws IOException {
    this.dir = dir;
    programs =
        Map.of(
            "bullmq", List.of(Places.tool("node"), "bullmq.mjs"),
            "redis-py", List.of(Places.provided("redis-py", "python3").toString(), "redis_py.py"),
            "sidekiq", List.of(Places.tool("sidekiq"), "-r", "./sidekiq.rb", "-c", "1"));
    Files.copy(APPS.resolve("package.json"), dir.resolve("package.json"));
    for (String script : List.of("bullmq.mjs", "redis_py.py", "sidekiq.rb")) {
      Files.copy(APPS.resolve("outage").resolve(script), dir.resolve(script));
    }
    List<String> install =
        List.of(
            Places.tool("npm"), "install", "--ignore-scripts", "--no-audit", "--prefix", "" + dir);
    Processes.Ended npm = Processes.run(Await.PATIENCE, Map.of(), new byte[0], install);
    assertEquals(0, npm.exit(), npm::text);
  }

  /** Starts one application of each library, and returns when all have begun to connect. */
  void start(List<String> libraries, String when, String url) throws IOException {
    for (String library : libraries) {
      String name = library + "-" + when;
      switch (library) {
        case "lettuce" -> startThread(name, () -> lettuce(name, url));
        case "jedis" -> startThread(name, () -> jedis(name, url));
        default -> startProgram(name, programs.get(library), url);
      }
    }
    Await.until(this::toString, Await.PATIENCE, this::haveAllReported);
  }

  private void startProgram(String name, List<String> command, String url) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
    builder.environment().putAll(Map.of("NAME", name, "REDIS_URL", url));
    Process process = builder.start();
    processes.add(process);
    startThread(
        name,
        () -> {
          process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> report(name, line));
          report(name, "has exited");
        });
  }

  private synchronized void startThread(String name, Runnable application) {
    reports.put(name, new ArrayDeque<>());
    Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, e) -> report(name, "has ended: " + e + ", " + e.getCause()))
        .start(application);
  }

  private void lettuce(String name, String url) {
    report(name, "connecting");
    RedisClient client = RedisClient.create(url + "/1?clientName=" + name);
    closers.add(client::close);
    RedisCommands<String, String> commands = client.connect().sync();
    repeat(name, commands::set, commands::get);
  }

  private void jedis(String name, String url) {
    report(name, "connecting");
    try (JedisPool pool = new JedisPool(URI.create(url))) {
      repeat(
          name,
          (key, value) -> {
            try (Jedis jedis = pool.getResource()) {
              jedis.set(key, value);
            }
          },
          key -> {
            try (Jedis jedis = pool.getResource()) {
              return jedis.get(key);
            }
          });
    }
  }

  private void repeat(String name, BiConsumer<String, String> set, UnaryOperator<String> get) {
    for (int number = 0; !isClosed; number++) {
      try {
        set.accept(name, Integer.toString(number));
        String value = get.apply(name);
        report(name, Integer.toString(number).equals(value) ? "ok" : "failed: read " + value);
      } catch (RuntimeException e) {
        report(name, "failed: " + e);
      }
      Await.elapse(Duration.ofMillis(200));
    }
  }

  private synchronized void report(String name, String line) {
    ArrayDeque<String> lines = reports.get(name);
    lines.add(line);
    if (lines.size() > LINES_KEPT) {
      lines.remove();
    }
  }

  private synchronized boolean haveAllReported() {
    return reports.values().stream().noneMatch(ArrayDeque::isEmpty);
  }

  /** Waits until every application has completed several rounds in a row from now on. */
  void awaitWorking(Duration deadline) {
    synchronized (this) {
      reports.keySet().forEach(name -> report(name, "is awaited"));
    }
    Await.until(this::toString, deadline, () -> toString().isEmpty());
  }

  private static boolean works(ArrayDeque<String> lines) {
    return lines.reversed().stream().limit(GOOD_ROUNDS).filter("ok"::equals).count() == GOOD_ROUNDS;
  }

  /** The last reports of the applications that do not work. */
  @Override
  public synchronized String toString() {
    return reports.entrySet().stream()
        .filter(each -> !works(each.getValue()))
        .map(each -> "\n" + each)
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    isClosed = true;
    processes.forEach(Process::destroyForcibly);
    closers.forEach(Runnable::run);
  }
}
