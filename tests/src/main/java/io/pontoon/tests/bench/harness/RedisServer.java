package io.pontoon.tests.bench.harness;

import io.pontoon.common.testing.RedisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A redis-server in a benchmark's directory. */
@NullMarked
public final class RedisServer extends RedisProcess {
  public final int port = port();

  public RedisServer(Run run, String... options) throws IOException {
    this(run, INSTALLED, options);
  }

  public RedisServer(Run run, Path program, String... options) throws IOException {
    super(program, Files.createDirectory(run.directory.resolve("redis")), options);
  }

  /** A server that syncs every write, as a cluster does. */
  public static RedisServer durable(Run run) throws IOException {
    return new RedisServer(run, "--appendonly", "yes", "--appendfsync", "always");
  }

  public RedisBenchmark benchmark() {
    return new RedisBenchmark("-p " + port, List.of(pid()));
  }

  /** Kills the server, and returns the seconds from its next start until it accepts clients. */
  public double restart() {
    kill();
    double began = Run.seconds();
    start();
    return Run.seconds() - began;
  }
}
