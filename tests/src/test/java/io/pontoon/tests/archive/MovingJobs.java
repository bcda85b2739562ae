package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The workers of BullMQ and Sidekiq in {@code tests/apps/moving}. */
final class MovingJobs implements AutoCloseable {
  private static final Path APPS = Places.launcher().getParent().resolveSibling("tests/apps");
  private static final Map<String, String> WORKERS =
      Map.of("bullmq", "node bullmq.mjs", "sidekiq", "sidekiq -r ./sidekiq.rb -c 1 -t 120");

  private final ArchiveTools tools;
  private final List<Long> running = new ArrayList<>();

  MovingJobs(ArchiveTools tools) {
    List.of("node", "npm", "sidekiq").forEach(Places::tool);
    this.tools = tools;
    if (!Files.exists(APPS.resolve("node_modules"))) {
      tools.bash("cd '" + APPS + "' && npm install --silent --ignore-scripts --no-package-lock");
    }
  }

  /** Starts the workers. If the queues {@code grow}, each job adds two more. */
  void start(Target server, boolean grow) {
    WORKERS.forEach((app, command) -> {
      Path log = tools.file(app + ".log");
      String pid =
          tools.bash(
              "cd '%s/moving'; GROW=%s REDIS_URL=redis://127.0.0.1:%d %s >>'%s' 2>&1 & echo $!"
                  .formatted(APPS, grow ? "yes" : "no", server.port(), command, log));
      running.add(Long.parseLong(pid));
    });
  }

  private void await(String app, String what, BooleanSupplier condition) {
    Await.until(() -> app + " " + what + ": " + tools.log(app), Await.PATIENCE, condition);
  }

  private static long done(RespConnection server, String app) {
    return server.ask("HLEN", "done:" + app).number();
  }

  void awaitSomeDone(RespConnection server) {
    WORKERS.keySet().forEach(app -> await(app, "works", () -> done(server, app) >= 5));
  }

  void assertUnfinished(RespConnection server) {
    for (String app : WORKERS.keySet()) {
      assertTrue(done(server, app) < server.ask("GET", "sent:" + app).number(), app);
    }
  }

  /** Waits until the server has done every job, and checks that none was done twice. */
  void awaitAllDone(RespConnection server) {
    for (String app : WORKERS.keySet()) {
      long sent = server.ask("GET", "sent:" + app).number();
      await(app, "does all " + sent + " jobs", () -> done(server, app) == sent);
      List<Reply> counts = server.ask("HVALS", "done:" + app).parts();
      assertEquals(sent, counts.stream().mapToLong(Reply::number).sum(), app);
    }
  }

  /** Lets the workers finish their current jobs and exit. */
  void stop() {
    running.removeIf(pid -> !Processes.alive(pid));
    running.forEach(pid -> Processes.signal(pid, "TERM"));
    Await.until(
        "the workers exit", Await.PATIENCE, () -> running.stream().noneMatch(Processes::alive));
    running.clear();
  }

  @Override
  public void close() {
    stop();
  }
}
