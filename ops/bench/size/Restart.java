package size;

import io.pontoon.ops.client.RespConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The time from a killed node's start until it has loaded its data, beside that of a redis-server
 * with a dump of the same data. Both read from the page cache; each is the median of three.
 */
final class Restart {
  private static final int ROUNDS = 3;
  private static final int VICTIM = 3;

  private Restart() {}

  static void measure(Run run, int fullKeys, int valueBytes) throws Exception {
    int keys = run.scaled(fullKeys);
    double loaded;
    double overwritten;
    try (Cluster cluster = new Cluster(run, "")) {
      Writer.fill(cluster.port, keys, valueBytes);
      loaded = pontoon(run, cluster);
      Writer.overwrite(cluster.port, keys, valueBytes, keys, Writer.UNLIMITED).join();
      overwritten = pontoon(run, cluster);
    }
    double redis = redis(run, keys, valueBytes);
    run.report(
        "restart with %,d keys of %,d bytes".formatted(keys, valueBytes),
        "%.1f s after the load, %.1f s after as many overwrites".formatted(loaded, overwritten),
        "redis-server's %.1f s".formatted(redis),
        Math.max(loaded, overwritten) <= redis);
  }

  private static double pontoon(Run run, Cluster cluster) throws Exception {
    double[] seconds = new double[ROUNDS];
    Path log = run.directory.resolve("restarted");
    Path config = cluster.data(VICTIM).resolveSibling("config.yaml");
    Run.await(60, 0, () -> cluster.isCaughtUp(VICTIM));
    cluster.kill(VICTIM);
    for (int round = 0; round < ROUNDS; round++) {
      ProcessBuilder node = new ProcessBuilder(run.launcher, "node", "--config", config.toString());
      seconds[round] = timeUntil(node, log, "listens on port");
    }
    cluster.restart(VICTIM);
    return median(seconds);
  }

  private static double redis(Run run, int keys, int valueBytes) throws Exception {
    Path directory = Files.createDirectory(run.directory.resolve("redis"));
    Path log = directory.resolve("log");
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    ProcessBuilder server =
        new ProcessBuilder("redis-server", "--port", "" + port, "--bind", "127.0.0.1", "--save", "")
            .directory(directory.toFile());
    Process first = start(server, log, "Ready to accept");
    try (RespConnection connection = RespConnection.open(port)) {
      Writer.fill(port, keys, valueBytes);
      connection.ask("SAVE");
    } finally {
      first.destroyForcibly().waitFor();
    }
    double[] seconds = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      seconds[round] = timeUntil(server, log, "Ready to accept");
    }
    Run.delete(directory);
    return median(seconds);
  }

  private static double timeUntil(ProcessBuilder builder, Path log, String line) throws Exception {
    double began = Run.seconds();
    Process process = start(builder, log, line);
    double seconds = Run.seconds() - began;
    process.destroyForcibly().waitFor();
    return seconds;
  }

  private static Process start(ProcessBuilder builder, Path log, String line) throws Exception {
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Run.await(600, 20, () -> !process.isAlive() || Files.readString(log).contains(line));
    if (!Files.readString(log).contains(line)) {
      process.destroyForcibly();
      throw new IllegalStateException(builder.command() + " failed: " + Files.readString(log));
    }
    return process;
  }

  private static double median(double[] values) {
    Arrays.sort(values);
    return values[values.length / 2];
  }
}
