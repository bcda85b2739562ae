package io.pontoon.ops.process;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.LogLevel;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code CONFIG SET loglevel}, whose value reaches every process through the cluster map.
 */
@NullMarked
public final class ClusterLogLevel {
  private static final long POLL_NANOS = 1_000_000_000;

  private String applied = "";

  ClusterLogLevel() {}

  /** Polls {@code settings} on a thread that ends with the process. */
  public static void follow(Supplier<ClusterSettings> settings) {
    ClusterLogLevel level = new ClusterLogLevel();
    Thread.ofPlatform()
        .name("log-level")
        .daemon()
        .start(() -> {
          while (true) {
            level.apply(settings.get());
            LockSupport.parkNanos(POLL_NANOS);
          }
        });
  }

  void apply(ClusterSettings settings) {
    String wanted = settings.find("loglevel").orElse(applied);
    if (!wanted.equals(applied)) {
      applied = wanted;
      // Log the change at INFO, so that it appears whatever the old and new levels are.
      Logging.level(LogLevel.INFO);
      LoggerFactory.getLogger(ClusterLogLevel.class)
          .info("log level is {}, by CONFIG SET loglevel", wanted);
      Logging.level(LogLevel.ofRedisName(wanted));
    }
  }
}
