package io.pontoon.tests.bench.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A redis-server to compare with. Closing it deletes its data. */
@NullMarked
public final class RedisServer implements AutoCloseable {
  public final int port;
  private final Path directory;
  private final ProcessBuilder builder;
  private Process process;

  public RedisServer(Run run, String... options) throws Exception {
    this(run, Path.of("redis-server"), options);
  }

  public RedisServer(Run run, Path program, String... options) throws Exception {
    directory = Files.createDirectory(run.directory.resolve("redis"));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    List<String> line =
        new ArrayList<>(
            List.of("" + program, "--port", "" + port, "--bind", "127.0.0.1", "--save", ""));
    line.addAll(List.of(options));
    builder = new ProcessBuilder(line).directory(directory.toFile());
    process = start();
  }

  /** A server that syncs every write, as a cluster does. */
  public static RedisServer durable(Run run) throws Exception {
    return new RedisServer(run, "--appendonly", "yes", "--appendfsync", "always");
  }

  public long pid() {
    return process.pid();
  }

  public Path dumpFile() {
    return directory.resolve("dump.rdb");
  }

  public RedisBenchmark benchmark() {
    return new RedisBenchmark("-p " + port, List.of(pid()));
  }

  private Process start() throws Exception {
    return Processes.start(builder, directory.resolve("log"), "Ready to accept");
  }

  /** Kills the server, and returns the seconds from its next start until it accepts clients. */
  public double restart() throws Exception {
    process.destroyForcibly().waitFor();
    double began = Run.seconds();
    process = start();
    return Run.seconds() - began;
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Run.delete(directory);
  }
}
