package io.pontoon.common.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A real redis-server on the loopback address. Closing it deletes its directory. */
@NullMarked
public class RedisProcess implements AutoCloseable {
  /** The {@code redis-server} on the PATH. */
  public static final Path INSTALLED = Path.of("redis-server");

  private static final Pattern VERSION = Pattern.compile(" v=(\\d+\\.\\d+)");
  private static final Pattern READY = Pattern.compile("Ready to accept conn|Sentinel ID is");
  private static final long POLL_NANOS = 10_000_000;

  /**
   * The most polls while waiting for the server, ten minutes in total, because benchmarks restart
   * servers with gigabytes of data.
   */
  private static final int POLLS_MAX = 60_000;

  private final Path directory;
  private final int port;
  private final ProcessBuilder builder;
  private Process process;

  /**
   * Starts the {@code redis-server} on the PATH, in a temporary directory and with DEBUG enabled.
   */
  public RedisProcess() throws IOException {
    this(INSTALLED, Files.createTempDirectory("redis"), "--enable-debug-command", "yes");
  }

  /** Starts a server on a port that the system chooses. */
  public RedisProcess(Path program, Path directory, String... options) throws IOException {
    this(List.of(program.toString()), directory, freePort(), Map.of(), options);
  }

  /** Starts a server; {@code program} includes its configuration file, if it has one. */
  protected RedisProcess(
      List<String> program,
      Path directory,
      int port,
      Map<String, String> environment,
      String... options) {
    this.directory = directory;
    this.port = port;
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
    command.addAll(List.of("--dir", directory.toString(), "--save", ""));
    command.addAll(List.of(options));
    builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()));
    builder.environment().putAll(environment);
    builder.environment().put("LC_ALL", "C"); // Lua and SORT compare strings by the locale.
    process = launch();
  }

  /**
   * Why a test that compares with Redis 7.0 must be skipped; empty if that version is on the PATH.
   */
  public static Optional<String> reasonToSkip() {
    return reasonToSkip(INSTALLED, "7.0");
  }

  /** Why a test that needs one of these versions cannot use the program, with the remedy. */
  public static Optional<String> reasonToSkip(Path program, String... versions) {
    Optional<String> found = version(program);
    if (found.filter(List.of(versions)::contains).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        "needs Redis %s, but %s is %s; run .ci/install, which installs Redis 7.0 for the tests"
            .formatted(
                String.join(" or ", versions),
                program,
                found.map(version -> "version " + version).orElse("not installed")));
  }

  /** The program's major and minor version; empty if it cannot be run. */
  private static Optional<String> version(Path program) {
    try {
      Process asked = new ProcessBuilder(program.toString(), "--version").start();
      Matcher found =
          VERSION.matcher(new String(asked.getInputStream().readAllBytes(), ISO_8859_1));
      return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  /** Starts the server again on the same port and files, and waits until it accepts clients. */
  public final void start() {
    process = launch();
  }

  private Process launch() {
    int earlier = logs().length();
    Process started;
    try {
      started = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (int polls = 0; polls < POLLS_MAX && started.isAlive(); polls++) {
      if (READY.matcher(logs()).find(earlier)) {
        return started;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    started.destroyForcibly();
    throw new IllegalStateException(builder.command() + " did not start:\n" + logs());
  }

  /** Sends SIGKILL, and waits for the end of the process. */
  public final void kill() {
    process.destroyForcibly().onExit().join();
  }

  public final int port() {
    return port;
  }

  public final long pid() {
    return process.pid();
  }

  public final Path dumpFile() {
    return directory.resolve("dump.rdb");
  }

  public final String logs() {
    Path log = directory.resolve("log");
    try {
      return Files.exists(log) ? Files.readString(log, ISO_8859_1) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
