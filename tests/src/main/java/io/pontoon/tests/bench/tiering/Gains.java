package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** How many times more items of each common shape a node accepts with tiering than without. */
@NullMarked
final class Gains {
  /** {@code tiering.data-max} as a multiple of {@code memory.max}, and so the highest gain. */
  private static final int DATA_FACTOR = 12;

  private static final int PIPELINE_BYTES = 128 << 10;
  private static final int PIPELINE_COMMANDS_MAX = 500;

  /** Writes until the first {@code OOM}, and returns the number of accepted items. */
  private interface Filler {
    double fill(Run run, int port) throws Exception;
  }

  private record Shape(String name, double target, Filler filler) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape("BullMQ jobs with 50 bytes of data", 3, (run, port) -> jobs(run, port, 50)),
          new Shape("BullMQ jobs with 1 KB of data", 1, (run, port) -> jobs(run, port, 1000)),
          shape("sessions of 150 bytes with a TTL", 1.8, 150, "SETEX session:%032x 86400 %s"),
          shape("strings of 10 bytes", 0.9, 10, "SET counter:%d %s"),
          shape("strings of 1 KB", 1, 1000, "SET page:%d %s"),
          shape("strings of 2 MB", 1, 2_000_000, "SET file:%d %s"),
          shape(
              "hashes of 3 fields of 30 bytes", 1, 30, "HSET user:%d name %2$s mail %2$s at %2$s"),
          shape("a hash of 600 KB values", 10, 600_000, "HSET files %d %s"),
          shape("a list of 200-byte jobs", 1, 200, "LPUSH queue %2$s"),
          shape("a stream of 100-byte entries", 1, 100, "XADD events * number %d text %s"),
          shape("a sorted set of 20-byte members", 1, 12, "ZADD ranking %d %1$08d%2$s"),
          shape("JSON documents of 300 bytes", 1, 280, "JSON.SET doc:%d $ {\"text\":\"%s\"}"));

  private Gains() {}

  static void measure(Run run) throws Exception {
    long memory = run.number("gain-memory") * MB;
    try (LimitedCluster plain = LimitedCluster.withMemory(run, memory);
        LimitedCluster tiered = LimitedCluster.tiered(run, 1, memory, memory * DATA_FACTOR / 2)) {
      for (Shape shape : SHAPES) {
        if (!shape.name.contains(run.text("shape"))) {
          continue;
        }
        Ratios items = new Ratios("items");
        for (int round = 0; round < run.number("rounds"); round++) {
          items.add(fill(run, tiered, shape), fill(run, plain, shape));
        }
        items.reportAtLeast(run, "Gain for " + shape.name, shape.target);
      }
    }
  }

  private static double fill(Run run, LimitedCluster node, Shape shape) throws Exception {
    double items = shape.filler.fill(run, node.port);
    node.flush();
    return items;
  }

  private static double jobs(Run run, int port, int dataBytes) throws Exception {
    return Backlog.addUntilFull(run, port, dataBytes);
  }

  /** {@code format} makes a command of an item's number and a text of {@code bytes}. */
  private static Shape shape(String name, double target, int bytes, String format) {
    String text = "x".repeat(bytes);
    int depth = Math.clamp(PIPELINE_BYTES / bytes, 1, PIPELINE_COMMANDS_MAX);
    IntFunction<String[]> command = item -> format.formatted(item, text).split(" ", -1);
    return new Shape(name, target, (_, port) -> sendUntilFull(port, depth, command));
  }

  private static int sendUntilFull(int port, int depth, IntFunction<String[]> command) {
    int accepted = 0;
    try (RespConnection connection = RespConnection.open(port)) {
      for (int sent = 0; accepted == sent; sent += depth) {
        for (int i = 0; i < depth; i++) {
          connection.send(command.apply(sent + i));
        }
        for (int i = 0; i < depth; i++) {
          Reply reply = connection.read();
          if (!reply.isError()) {
            accepted++;
          } else if (!reply.text().startsWith("OOM")) {
            throw new IllegalStateException("a write has failed: " + reply.text());
          }
        }
      }
    }
    return accepted;
  }
}
