package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how long a killed node takes to start and load its data. The baseline is a redis-server
 * that loads a dump of the same data. Both servers read from the page cache, and each result is the
 * median of three starts.
 */
@NullMarked
final class Restart {
  private static final int ROUNDS = 3;
  private static final int VICTIM = 3;

  private Restart() {}

  static void measure(Run run, int fullKeys, int valueBytes) throws Exception {
    int keys = run.scaled(fullKeys);
    double loaded;
    double overwritten;
    try (Cluster cluster = new Cluster(run, "", "--shards", "6")) {
      Writer.fill(run, cluster.port, keys, valueBytes);
      loaded = killAndTime(cluster);
      cluster.restart(VICTIM);
      Writer.overwrite(cluster.port, keys, valueBytes, keys, Writer.UNLIMITED).join();
      overwritten = killAndTime(cluster);
    }
    double redis = redis(run, keys, valueBytes);
    run.report(
        "restart with %,d keys of %,d bytes".formatted(keys, valueBytes),
        "%.1f s after the load, %.1f s after as many overwrites".formatted(loaded, overwritten),
        "redis-server's %.1f s".formatted(redis),
        Math.max(loaded, overwritten) <= redis);
  }

  /**
   * Kills and restarts node 3 several times, and returns its median start time in seconds. Leaves
   * the node stopped.
   */
  static double killAndTime(Cluster cluster) throws Exception {
    Run.await(60, 0, () -> cluster.isCaughtUp(VICTIM));
    cluster.kill(VICTIM);
    List<Double> seconds = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      double began = Run.seconds();
      Process node = cluster.startDirectly(VICTIM);
      seconds.add(Run.seconds() - began);
      node.destroyForcibly().waitFor();
    }
    return Run.median(seconds, each -> each);
  }

  private static double redis(Run run, int keys, int valueBytes) throws Exception {
    try (RedisServer redis = new RedisServer(run)) {
      Writer.fill(run, redis.port, keys, valueBytes);
      try (RespConnection connection = RespConnection.open(redis.port)) {
        connection.ask("SAVE");
      }
      List<Double> seconds = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++) {
        seconds.add(redis.restart());
      }
      return Run.median(seconds, each -> each);
    }
  }
}
