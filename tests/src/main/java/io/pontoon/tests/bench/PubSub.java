package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/** The workload {@code pubsub}. */
@NullMarked
final class PubSub {
  static final Workload WORKLOAD =
      new Workload(
          "pubsub",
          "subscribers=1000 publishers=1,50 seconds=2 rounds=3",
          """
          PUBLISH to many subscribers on two routers, beside one redis-server
          A message has 64 bytes, and counts when all subscribers have read it. Each publisher
          awaits its reply before the next message. Prints medians over the rounds.
          """,
          PubSub::measure);

  private static final String BODY = "m".repeat(64);
  private static final int MESSAGE_BYTES =
      RespConnection.encode(List.of("message", "news", BODY)).length;

  private PubSub() {}

  private static void measure(Run run) throws Exception {
    double seconds = run.decimal("seconds");
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6", "--routers", "2");
        RedisServer redis = new RedisServer(run)) {
      int[] routers = {cluster.port, cluster.routerPort(2)};
      rate(run, 50, 7.5 * seconds, routers); // The JIT compilers warm up.
      run.print(
          "| publishers | subscribers | Pontoon, messages/s | redis-server | ratio |\n"
              + "| --- | --- | --- | --- | --- |");
      for (int publishers : run.numbers("publishers")) {
        List<double[]> rounds = new ArrayList<>();
        for (int round = 0; round < run.number("rounds"); round++) {
          rounds.add(
              new double[] {
                rate(run, publishers, seconds, routers), rate(run, publishers, seconds, redis.port)
              });
        }
        double ours = Run.median(rounds, round -> round[0]);
        double theirs = Run.median(rounds, round -> round[1]);
        run.print(
            "| %d | %d | %.0f | %.0f | %.2f |"
                .formatted(publishers, run.number("subscribers"), ours, theirs, ours / theirs));
      }
    }
  }

  private static double rate(Run run, int publishers, double seconds, int... ports)
      throws Exception {
    List<RespConnection> subscribers = new ArrayList<>();
    LongAdder received = new LongAdder();
    try {
      for (int i = 0; i < run.number("subscribers"); i++) {
        RespConnection subscriber = RespConnection.open(ports[i % ports.length]);
        subscribers.add(subscriber);
        subscriber.ask("SUBSCRIBE", "news");
        Thread.startVirtualThread(() -> count(subscriber, received));
      }
      double began = Run.seconds();
      Load load =
          Load.to(ports)
              .connections(publishers)
              .start(request -> request.add("PUBLISH", "news", BODY));
      Run.pause((long) (seconds * 1_000));
      long published = load.stop().succeeded();
      if (!Run.await(
          60, 1, () -> received.sum() == published * subscribers.size() * MESSAGE_BYTES)) {
        throw new IllegalStateException("not every subscriber has received every message once");
      }
      return (double) published / (Run.seconds() - began);
    } finally {
      subscribers.forEach(RespConnection::close);
    }
  }

  /** Counts bytes without parsing them, which would cost more than the servers' work. */
  private static void count(RespConnection subscriber, LongAdder received) {
    byte[] buffer = new byte[16 << 10];
    try {
      for (int count = 0; count >= 0; count = subscriber.input().read(buffer)) {
        received.add(count);
      }
    } catch (IOException closed) {
      // A connection that closed too early shows as missing bytes in the total.
    }
  }
}
