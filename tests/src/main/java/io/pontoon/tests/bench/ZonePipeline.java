package io.pontoon.tests.bench;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code zone-pipeline}. */
@NullMarked
final class ZonePipeline {
  static final Workload WORKLOAD =
      new Workload(
          "zone-pipeline",
          "shards=1 leaders=auto rounds=3 seconds=3 value=1024 warm-up=20 delay=30 sync=0",
          """
          one long pipeline of SETs with a delay between the zones, against the same without one
          Needs root, gcc and iproute2. The client and its router are in another zone than the
          leaders. Each round measures for --seconds without a delay, and again with a round trip of
          --delay ms. The pipeline runs for --warm-up seconds before the first round. Set
          net.ipv4.tcp_congestion_control to cubic: BBR can stall when the delay changes.
          """,
          ZonePipeline::measure);

  private static final int KEYS = 20_000;
  private static final double TARGET = 0.8;

  /** TCP with BBR keeps its window small until it forgets the shorter round trip, after 10 s. */
  private static final int SETTLING_SECONDS = 12;

  private ZonePipeline() {}

  private static void measure(Run run) throws Exception {
    if (!ZoneServers.areAvailable(run)) {
      return;
    }
    try (ZoneServers zones = new ZoneServers(run)) {
      zones.arrange(Duration.ZERO, 2);
      zones.startCluster("Pontoon", run.launcher, ZoneServers.ROUTER_PORT);
      List<Double> ratios = new ArrayList<>();
      try (RespConnection connection = zones.connect("127.0.0.1", ZoneServers.ROUTER_PORT)) {
        byte[] sets = sets(run.number("value"));
        Thread.ofPlatform().daemon().start(() -> sendUntilClosed(connection, sets));
        rate(connection, run.number("warm-up"));
        for (int round = 0; round < run.number("rounds"); round++) {
          zones.arrange(Duration.ZERO, 2);
          rate(connection, 1);
          double near = rate(connection, run.number("seconds"));
          zones.arrange(zones.millis("delay"), 2);
          rate(connection, SETTLING_SECONDS);
          double far = rate(connection, run.number("seconds"));
          run.log("SETs a second: %.0f without delay, %.0f with".formatted(near, far));
          ratios.add(far / near);
        }
      }
      double median = Run.median(ratios, Double::doubleValue);
      String measured =
          "%.2f (%.2f–%.2f)".formatted(median, Collections.min(ratios), Collections.max(ratios));
      run.report("a pipeline with delay, against none", measured, "" + TARGET, median >= TARGET);
    }
  }

  /** One SET of each key. */
  private static byte[] sets(int valueBytes) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    String value = "v".repeat(valueBytes);
    for (int key = 0; key < KEYS; key++) {
      all.writeBytes(RespConnection.encode(List.of("SET", "key:" + key, value)));
    }
    return all.toByteArray();
  }

  private static void sendUntilClosed(RespConnection connection, byte[] sets) {
    try {
      while (true) {
        connection.send(sets);
      }
    } catch (ServerException closed) {
      // The reading thread reports a connection that has broken before the end.
    }
  }

  /** Reads replies for so many seconds, and returns how many have come in a second. */
  private static double rate(RespConnection connection, int seconds) {
    double began = Run.seconds();
    long replies = 0;
    for (; Run.seconds() - began < seconds; replies++) {
      Reply reply = connection.read();
      if (reply.isError()) {
        throw new IllegalStateException("SET has failed: " + reply);
      }
    }
    return replies / (Run.seconds() - began);
  }
}
