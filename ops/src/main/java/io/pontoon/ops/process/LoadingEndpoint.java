package io.pontoon.ops.process;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.node.server.StartProgress;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the metrics port during a long start: {@code /health} succeeds, and {@code /ready} and
 * {@code /metrics} show the progress.
 */
@NullMarked
final class LoadingEndpoint implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LoadingEndpoint.class);

  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("loading").daemon().factory());
  private volatile @Nullable MetricsServer server;

  /**
   * Starts listening only after one second, so that a node that starts quickly opens the port only
   * once.
   */
  LoadingEndpoint(NodeConfig config, StartProgress progress, MetricsServer.Readers readers) {
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    if (config.get(NodeConfig.METRICS_PORT) > 0) {
      var _ = timer.schedule(() -> listen(config, progress, readers), 1, TimeUnit.SECONDS);
    }
  }

  private void listen(NodeConfig config, StartProgress progress, MetricsServer.Readers readers) {
    try {
      server =
          MetricsServer.start(
              config.get(NodeConfig.METRICS_BIND),
              config.get(NodeConfig.METRICS_PORT),
              List.of(progress.metrics(config.clusterName())),
              progress::describe,
              readers);
    } catch (StartupException taken) {
      log.warn("cannot show the progress of this start: {}", taken.getMessage());
    }
  }

  @Override
  public void close() {
    timer.close(); // waits for a listen that has begun
    MetricsServer listening = server;
    if (listening != null) {
      listening.close();
    }
  }
}
