package io.pontoon.tests.harness;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A real redis-server: what ours is compared with, and the control that shows that the suites can
 * fail.
 */
public final class RedisServer implements Target {
  private final Path dir = Places.newDirectory("redis-server");
  private final Leash leash = new Leash(dir);
  private final int port = Places.freePort();
  private final List<String> command = new ArrayList<>();
  private Process process;

  /** Started and answering. Skips the test where redis-server is not installed. */
  public RedisServer(String... settings) {
    this(Path.of(Places.tool("redis-server")), settings);
  }

  /**
   * Another release, such as {@code redis-8.8} or {@code valkey-9.1}: the program {@code
   * RELEASE/bin/redis-server} in the directory that {@code PONTOON_TEST_SERVERS} names. Skips the
   * test where it is missing.
   */
  public static RedisServer ofRelease(String release, String... settings) {
    Path program = Places.provided(release, "redis-server");
    return new RedisServer(program, settings);
  }

  /** A Sentinel that watches this master alone. */
  public static RedisServer sentinel(String name, Target master) {
    return new RedisServer(name, master);
  }

  private RedisServer(String name, Target master) {
    Path config = dir.resolve("sentinel.conf");
    try {
      Files.writeString(config, "sentinel monitor " + name + " 127.0.0.1 " + master.port() + " 1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    command.addAll(List.of(Places.tool("redis-server"), config.toString(), "--sentinel"));
    command.addAll(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
    start();
  }

  private RedisServer(Path program, String... settings) {
    command.addAll(
        List.of(program.toString(), "--port", Integer.toString(port), "--bind", "127.0.0.1"));
    command.addAll(List.of("--dir", dir.toString(), "--save", "", "--loglevel", "notice"));
    command.addAll(List.of(settings));
    start();
  }

  /** Starts it again on the same port and files. */
  public void start() {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(leash.environment());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("log").toFile()));
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Await.until(() -> "redis-server answers\n" + logs(), Await.PATIENCE, () -> answersPing(port));
  }

  /** SIGKILL. */
  public void kill() {
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public String logs() {
    return Processes.read(dir.resolve("log"));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    leash.close();
    Places.delete(dir);
  }

  /** Whether a Redis-protocol server answers {@code PING} on this local port. */
  public static boolean answersPing(int port) {
    try (RespConnection connection = RespConnection.open(port)) {
      return connection.within(2_000).call("PING").equals(new Reply('+', "PONG", null));
    } catch (ServerException e) {
      return false;
    }
  }
}
