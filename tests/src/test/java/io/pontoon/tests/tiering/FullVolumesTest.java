package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * BullMQ and Sidekiq fill three nodes that have the chart's smallest memory, but an eighth of the
 * volume that it advises. All nodes restart while they are full, and the workers alone must then
 * drain the queues.
 */
@Tag("integration")
@Tag("long")
@NullMarked
final class FullVolumesTest {
  private static final Logger LOG = LoggerFactory.getLogger(FullVolumesTest.class);
  private static final int ROUNDS = Integer.getInteger("full.rounds", 10);
  private static final Path APPS = Places.launcher().getParent().resolveSibling("tests/apps");
  private static final List<String> LIBRARIES = List.of("bullmq", "sidekiq");
  private static final Map<String, String> PRODUCERS =
      Map.of("bullmq", "node bullmq.mjs fill", "sidekiq", "ruby sidekiq.rb");
  private static final Map<String, String> WORKERS =
      Map.of("bullmq", "node bullmq.mjs work", "sidekiq", "sidekiq -r ./sidekiq.rb -c 8 -t 5");

  // All sizes are in megabytes.
  private static final int CONTAINER = 512;
  private static final int HEAP = 128;
  private static final int MEMORY_MAX = 38;
  private static final int DATA_MAX = 380;
  private static final int VOLUME = 384;

  /** The timeouts allow for a busy machine. */
  private final TestCluster cluster =
      TestCluster.configured(
          TieredCluster.NODES.size(),
          2,
          "--set=memory.max=" + MEMORY_MAX + "mb",
          "--set=tiering.data-max=" + DATA_MAX + "mb",
          "--set=raft.election-timeout=2s",
          "--set=router.deadline=1m");

  private final Map<String, Confinement> limits = new TreeMap<>();
  private final List<Volume> volumes = new ArrayList<>();
  private final List<Process> apps = new ArrayList<>();

  @AfterEach
  void close() {
    apps.forEach(Process::destroyForcibly);
    try (cluster) {
      volumes.forEach(Volume::close);
    } finally {
      limits.values().forEach(Confinement::close);
    }
  }

  @Test
  void workersDrainAFullClusterAfterItsRestart() throws IOException {
    installLibraries();
    for (String node : TieredCluster.NODES) {
      volumes.add(Volume.mount(cluster.dir().resolve(node).resolve("data"), VOLUME));
      limits.put(node, new Confinement(node, CONTAINER, HEAP, CONTAINER));
      limits.get(node).watch(cluster.dir().resolve(node).resolve("pid"));
    }
    startNodes();
    cluster.heal();
    for (int round = 1; round <= ROUNDS; round++) {
      fill(round);
      List<Long> free = volumes.stream().map(Volume::freeMegabytes).toList();
      TieredCluster.NODES.forEach(cluster::kill);
      startNodes();
      drain(round);
      cluster.awaitWritable();
      List<String> peaks = new ArrayList<>();
      for (Confinement limit : limits.values()) {
        peaks.add(limit.check());
      }
      LOG.info("round {}: full with {} MB free; at most {}", round, free, peaks);
    }
  }

  private static void installLibraries() {
    List.of("node", "ruby", "sidekiq").forEach(Places::tool);
    if (!Files.exists(APPS.resolve("node_modules"))) {
      List<String> install =
          List.of(
              Places.tool("npm"),
              "install",
              "--ignore-scripts",
              "--no-package-lock",
              "--prefix",
              APPS.toString());
      Processes.Ended npm = Processes.run(Await.PATIENCE, Map.of(), new byte[0], install);
      assertEquals(0, npm.exit(), npm::text);
    }
  }

  private void startNodes() {
    limits.entrySet().stream()
        .map(node ->
            CompletableFuture.runAsync(
                () -> cluster.restart(node.getKey(), node.getValue()::command),
                Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Each producer exits when its jobs have been refused for some seconds. */
  private void fill(int round) throws IOException {
    launch(PRODUCERS, "sent", round);
    await("the producers are refused", () -> apps.stream().noneMatch(Process::isAlive));
    apps.clear();
    for (String app : PRODUCERS.keySet()) {
      String refusal = Processes.read(log(app, "sent", round)).lines().toList().getLast();
      assertTrue(refusal.matches("refused: .*MISCONF.*"), app + ": " + refusal);
      assertTrue(jobs(app, "sent", round).size() > 100, app + " has added too few jobs");
    }
  }

  /** The libraries take turns at being first, so that each must begin on a full cluster. */
  private void drain(int round) throws IOException {
    for (String app : round % 2 == 1 ? LIBRARIES : LIBRARIES.reversed()) {
      launch(Map.of(app, Objects.requireNonNull(WORKERS.get(app))), "done", round);
      Set<String> sent = jobs(app, "sent", round);
      await(app + " does all jobs", () -> jobs(app, "done", round).containsAll(sent));
      LOG.info("round {}: {} has done {} jobs", round, app, sent.size());
    }
    apps.forEach(Process::destroy);
    await("the workers exit", () -> apps.stream().noneMatch(Process::isAlive));
    apps.clear();
  }

  private void await(String what, BooleanSupplier condition) {
    Await.until(
        () -> what + cluster.logs(),
        Await.PATIENCE,
        () -> {
          cluster.assertNoDeaths();
          return condition.getAsBoolean();
        });
  }

  private void launch(Map<String, String> commands, String step, int round) throws IOException {
    for (Map.Entry<String, String> app : commands.entrySet()) {
      ProcessBuilder builder =
          new ProcessBuilder(app.getValue().split(" "))
              .directory(APPS.resolve("full").toFile())
              .redirectErrorStream(true)
              .redirectOutput(log(app.getKey(), step, round).toFile());
      builder.environment().put("REDIS_URL", "redis://127.0.0.1:" + cluster.port());
      builder.environment().put("ROUND", Integer.toString(round));
      apps.add(builder.start());
    }
  }

  private Path log(String app, String step, int round) {
    return cluster.dir().resolve(app + "-" + step + "-" + round + ".log");
  }

  /** The programs report to their output, because a full cluster could not record a job. */
  private Set<String> jobs(String app, String step, int round) {
    return Processes.read(log(app, step, round))
        .lines()
        .filter(line -> line.startsWith("job "))
        .collect(Collectors.toSet());
  }
}
