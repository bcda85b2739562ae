package io.pontoon.tests.harness;

import io.pontoon.common.testing.RedisProcess;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A real redis-server: what ours is compared with, and the control that shows that the suites can
 * fail.
 */
public final class RedisServer extends RedisProcess implements Target {
  private final Leash leash;

  /** Redis 7.0, whose replies Pontoon's match. Skips the test where the PATH has none. */
  public RedisServer(String... settings) {
    this(List.of(reference()), settings);
  }

  /** The version on the PATH, whichever it is. Skips the test where there is none. */
  public static RedisServer installed(String... settings) {
    return new RedisServer(List.of(Places.tool("redis-server")), settings);
  }

  /**
   * Another release, such as {@code redis-8.8} or {@code valkey-9.1}: the program {@code
   * RELEASE/bin/redis-server} in the directory that {@code PONTOON_TEST_SERVERS} names. Skips the
   * test where it is missing.
   */
  public static RedisServer ofRelease(String release, String... settings) {
    return new RedisServer(List.of(Places.provided(release, "redis-server").toString()), settings);
  }

  /** A Sentinel that watches this master alone; {@code more} are lines of its configuration. */
  public static RedisServer sentinel(String name, Target master, String... more) {
    String program = reference();
    Path dir = Places.newDirectory("redis-sentinel");
    Path config = dir.resolve("sentinel.conf");
    String monitor = "sentinel monitor " + name + " 127.0.0.1 " + master.port() + " 1\n";
    try {
      Files.writeString(config, monitor + String.join("\n", more));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new RedisServer(List.of(program, config.toString(), "--sentinel"), dir, new Leash(dir));
  }

  private RedisServer(List<String> program, String[] settings) {
    Path dir = Places.newDirectory("redis-server");
    this(program, dir, new Leash(dir), settings);
  }

  private RedisServer(List<String> program, Path dir, Leash leash, String... settings) {
    super(program, dir, Places.freePort(), leash.environment(), settings);
    this.leash = leash;
  }

  private static String reference() {
    reasonToSkip().ifPresent(Assumptions::abort);
    return INSTALLED.toString();
  }

  @Override
  public void close() {
    leash.close();
    super.close();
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
