package io.pontoon.tests.verify;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A process that runs beside the cluster for the whole run, and that no fault targets. */
@NullMarked
final class Companion implements AutoCloseable {
  private static final long POLL_NANOS = 200_000_000;
  private static final String LOG = "log";

  private final Path home;
  private final List<String> command;
  private Process process;
  private boolean isClosed;
  private int restarts;

  /** Starts it. {@code home} is a subdirectory of the cluster's directory, and gets its log. */
  Companion(Path home, List<String> command) throws IOException {
    this.home = Files.createDirectories(home);
    this.command = List.copyOf(command);
    this.process = start(home, command);
  }

  private static Process start(Path home, List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(home.resolve(LOG).toFile()))
            .start();
    // The watchdog finds processes by this file.
    Files.writeString(home.resolve("pid"), process.pid() + "\n");
    return process;
  }

  /** Returns distinct ports of the loopback address that are free now. */
  static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  /**
   * Restarts the process, as a supervisor would, whenever it has logged this reason and exited. It
   * stays down after any other exit, so that a restart cannot hide a crash.
   */
  synchronized void restartAfter(String reason) {
    var _ = process.onExit().thenRunAsync(() -> restartIfLogged(reason));
  }

  private synchronized void restartIfLogged(String reason) {
    try (Stream<String> log = Files.lines(home.resolve(LOG), StandardCharsets.ISO_8859_1)) {
      if (!isClosed && log.filter(line -> line.contains(reason)).count() > restarts) {
        process = start(home, command);
        restarts++;
        restartAfter(reason);
      }
    } catch (IOException staysDown) {
      // The caller's next requireRunning() reports the exit.
    }
  }

  synchronized int restarts() {
    return restarts;
  }

  synchronized void requireRunning() throws IOException {
    if (!process.isAlive()) {
      throw new IOException(
          "the %s ended with exit code %d; see %s"
              .formatted(home.getFileName(), process.exitValue(), home.resolve(LOG)));
    }
  }

  /** Waits until it answers a read at this port of the loopback address. */
  void awaitAnswers(int port, int seconds) throws IOException {
    long deadline = Clock.system().monotonicNanos() + seconds * 1_000_000_000L;
    while (!answers(port)) {
      requireRunning();
      if (Clock.system().monotonicNanos() - deadline > 0) {
        throw new IOException("the %s does not answer; see %s".formatted(home.getFileName(), home));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean answers(int port) {
    try (RespConnection connection = RespConnection.open(port)) {
      return !connection.call("DBSIZE").isError();
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    // The wait must not hold the lock: a restart that is blocked on it can occupy the pool thread
    // that would report the exit.
    kill().onExit().join();
  }

  private synchronized Process kill() {
    isClosed = true;
    return process.destroyForcibly();
  }
}
