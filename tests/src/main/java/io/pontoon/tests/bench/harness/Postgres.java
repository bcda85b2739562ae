package io.pontoon.tests.bench.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Debian's PostgreSQL with its defaults, which sync every commit. Closing it deletes its data. */
@NullMarked
public final class Postgres implements AutoCloseable {
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

  /** Whether this process runs as root, which PostgreSQL refuses. */
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path directory;
  private final String data;
  private final int port;

  public Postgres() throws IOException, InterruptedException {
    this(newestOfDebian(), "");
  }

  private static Path newestOfDebian() throws IOException {
    if (!Files.isDirectory(VERSIONS)) {
      throw new IOException("PostgreSQL is needed: apt-get install postgresql");
    }
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
    }
  }

  /** A server from another directory of programs, with more options. */
  public Postgres(Path programs, String settings) throws IOException, InterruptedException {
    this.programs = programs;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    directory = Files.createTempDirectory("postgres");
    data = directory.resolve("data").toString();
    if (IS_ROOT) {
      Processes.output("chown", "postgres", directory.toString());
    }
    asOwner("initdb", "--no-sync", "-A", "trust", "-U", "bench", "-D", data);
    String options = "-p %d -h 127.0.0.1 -k %s -c synchronous_commit=on".formatted(port, directory);
    asOwner(
        "pg_ctl",
        "start",
        "-w",
        "-D",
        data,
        "-l",
        directory + "/log",
        "-o",
        options + " " + settings);
  }

  private void asOwner(String program, String... arguments)
      throws IOException, InterruptedException {
    List<String> line =
        new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of());
    line.add(programs.resolve(program).toString());
    line.addAll(List.of(arguments));
    Processes.output(line.toArray(String[]::new));
  }

  private String client(String program, String script, String options)
      throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("script.sql"), script);
    List<String> line =
        new ArrayList<>(List.of(programs.resolve(program).toString(), "-f", file.toString()));
    line.addAll(
        List.of("-h 127.0.0.1 -p %d -U bench %s postgres".formatted(port, options).split(" ", -1)));
    return Processes.output(line.toArray(String[]::new));
  }

  public void execute(String sql) throws IOException, InterruptedException {
    client("psql", sql, "-v ON_ERROR_STOP=1");
  }

  /** The rows of a query's result. */
  public List<String> rows(String sql) throws IOException, InterruptedException {
    return client("psql", sql, "-v ON_ERROR_STOP=1 -A -t").lines().toList();
  }

  /** Transactions per second of a pgbench script, with prepared statements. */
  public double rate(String script, int connections, double seconds)
      throws IOException, InterruptedException {
    String output =
        client(
            "pgbench",
            script,
            "-n -M prepared -c %d -T %d".formatted(connections, (int) Math.ceil(seconds)));
    Matcher rate = RATE.matcher(output);
    if (!rate.find()) {
      throw new IOException("pgbench has no result: " + output);
    }
    return Double.parseDouble(rate.group(1));
  }

  @Override
  public void close() throws IOException {
    try {
      asOwner("pg_ctl", "stop", "-w", "-m", "immediate", "-D", data);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    Run.delete(directory);
  }
}
