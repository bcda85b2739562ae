package io.pontoon.tests.bench.tiering;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A Kvrocks server in a control group, set up for random reads: its blocks have the size of a page,
 * and its block cache that of the node's {@code memory.max}. Closing it deletes its data.
 */
@NullMarked
final class Kvrocks implements AutoCloseable {
  @SuppressWarnings("InlineFormatString")
  private static final String SETTINGS =
      """
      bind 127.0.0.1
      port %d
      dir %s
      log-dir stdout
      rocksdb.compression no
      rocksdb.block_size 4096
      rocksdb.block_cache_size %d
      """;

  final int port;

  private final Path directory;
  private final Process process;

  Kvrocks(Run run, ControlGroup group) throws Exception {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    directory = Files.createDirectory(run.directory.resolve("kvrocks"));
    Path settings = directory.resolve("kvrocks.conf");
    Files.writeString(settings, SETTINGS.formatted(port, directory, run.number("memory")));
    List<String> command = List.of(run.text("kvrocks"), "-c", settings.toString());
    process =
        Processes.start(
            new ProcessBuilder(group.command(command)),
            directory.resolve("log"),
            "Ready to accept connections");
  }

  long pid() {
    return process.pid();
  }

  /** Compacts all files, so that a GET reads one block and no compaction runs beside it. */
  void compact() throws Exception {
    try (RespConnection connection = RespConnection.open(port)) {
      connection.ask("COMPACT");
      Run.require(
          "the compaction of Kvrocks",
          200,
          () -> connection.ask("INFO", "rocksdb").text().contains("is_compacting:no"));
    }
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Run.delete(directory);
  }
}
