package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A mirror of the run's archive, a Redis that follows it, and their comparison with the cluster.
 */
@NullMarked
final class Mirroring implements AutoCloseable {
  private static final String MARKER = "mirror:marker";
  private static final int CAUGHT_UP_WITHIN_SECONDS = 120;
  private static final int CONNECT_MILLIS = 1_000;
  private static final long POLL_NANOS = 500_000_000;

  private final InetSocketAddress router;
  private final int followerPort;
  private final Companion mirror;
  private final Companion follower;

  /** Starts the mirror, and the {@code redis-server} on the PATH as its follower. */
  Mirroring(Path dir, InetSocketAddress router, Archiving archiving)
      throws IOException, StartupException {
    this.router = router;
    List<Integer> ports = Companion.freePorts(2);
    int mirrorPort = ports.getFirst();
    followerPort = ports.getLast();
    mirror = archiving.startMirror(dir.resolve("mirror"), mirrorPort, "--for=redis-7.0");
    Path followerHome = dir.resolve("follower");
    follower =
        new Companion(
            followerHome,
            List.of(
                "redis-server",
                "--bind",
                "127.0.0.1",
                "--port",
                Integer.toString(followerPort),
                "--dir",
                followerHome.toString(),
                "--save",
                "",
                "--replicaof",
                "127.0.0.1",
                Integer.toString(mirrorPort),
                "--propagation-error-behavior",
                "panic",
                // The watchdog recognizes a process by the directory in its command line.
                "--set-proc-title",
                "no"));
  }

  /** Compares the follower with the cluster, whose clients have stopped. The archiver must run. */
  void judge(Consumer<String> remark, Consumer<String> objection) throws StartupException {
    try {
      awaitMarker();
      Commands.run(
          Commands.pontoon(
              "import",
              "--from",
              "127.0.0.1:" + followerPort,
              "--server",
              router.getHostString() + ":" + router.getPort(),
              "--compare-only"));
      remark.accept("mirror: its follower equals the cluster");
    } catch (IOException | UncheckedIOException failed) {
      objection.accept("mirror: " + failed.getMessage());
    }
  }

  /** Writes a marker, and waits until the follower has it and therefore every earlier write. */
  private void awaitMarker() throws IOException {
    try (RespConnection connection = RespConnection.open(router, CONNECT_MILLIS)) {
      Reply reply = connection.call("SET", MARKER, "1");
      if (reply.isError()) {
        throw new IOException("cannot write a marker: " + reply.text());
      }
    }
    long deadline = Clock.system().monotonicNanos() + CAUGHT_UP_WITHIN_SECONDS * 1_000_000_000L;
    while (Clock.system().monotonicNanos() - deadline < 0) {
      mirror.requireRunning();
      follower.requireRunning();
      try (RespConnection connection = RespConnection.open(followerPort)) {
        if ("1".equals(connection.call("GET", MARKER).text())) {
          return;
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new IOException(
        "the follower lacks the last write after " + CAUGHT_UP_WITHIN_SECONDS + " s");
  }

  @Override
  public void close() {
    follower.close();
    mirror.close();
  }
}
