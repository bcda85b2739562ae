package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Ratios;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The rows that compare the rates of GET and SET on two servers. */
@NullMarked
final class RateRows {
  private static final int DEPTH = 16;
  private static final int PIPELINING_CONNECTIONS = 8;
  private static final int SINGLE_CONNECTIONS = 32;

  /** A load at full speed, which counts its commands. */
  private static final class Client {
    final int port;
    long commands;

    Client(int port) {
      this.port = port;
    }

    /** Returns the commands per second. */
    double rate(int connections, Load.Source source, double seconds) {
      double began = Run.seconds();
      Load load = Load.to(port).connections(connections).start(source);
      Run.pause((long) (seconds * 1_000));
      long succeeded = Keys.complete(load).succeeded();
      commands += succeeded;
      return succeeded / (Run.seconds() - began);
    }
  }

  private RateRows() {}

  static void off(Run run) throws Exception {
    if (run.text("before").isEmpty()) {
      run.log("off is skipped, because it needs --before");
      return;
    }
    String[] shape = {"--nodes=1", "--shards=" + LimitedCluster.GROUPS};
    Path launcher = Path.of(run.text("before"), "ops", "pontoon");
    try (Cluster now = new Cluster(run, "", shape);
        Cluster before = new Cluster(run, launcher, "before", "", shape)) {
      hotKeys(run, now.port, before.port, "with tiering off, against the other build", 0.98);
    }
  }

  static void hot(ClusterPair pair) throws Exception {
    pair.load();
    hotKeys(
        pair.run, pair.tiered.port, pair.reference.port, "of hot keys, against tiering off", 0.95);
  }

  /** Writes the keys first, because only a write brings a cold value back into memory. */
  private static void hotKeys(Run run, int port, int referencePort, String name, double least)
      throws Exception {
    int keys = Keys.hot(run);
    Keys.load(run, port, 0, keys);
    Keys.load(run, referencePort, 0, keys);
    Client measured = new Client(port);
    Client reference = new Client(referencePort);
    compare(run, measured, reference, PIPELINING_CONNECTIONS, () -> Keys.gets(0, keys, DEPTH))
        .reportAtLeast(run, "GET " + name, least);
    compare(run, measured, reference, PIPELINING_CONNECTIONS, () -> Keys.sets(keys, DEPTH))
        .reportAtLeast(run, "SET " + name, least);
  }

  static void cold(ClusterPair pair) throws Exception {
    Run run = pair.run;
    if (run.text("kvrocks").isEmpty()) {
      run.log("cold is skipped, because it needs --kvrocks");
      return;
    }
    int keys = Keys.in(run.number("cold-data") * MB);
    LimitedCluster node = pair.tiered;
    Keys.load(run, node.port, (int) Math.min(node.keys(), keys - 1), keys);
    try (ControlGroup group = new ControlGroup(node.limitBytes);
        Kvrocks kvrocks = new Kvrocks(run, group)) {
      Keys.load(run, kvrocks.port, 0, keys);
      kvrocks.compact();
      node.settle();
      long nodeRead = node.readBytes();
      long kvrocksRead = Processes.readBytes(kvrocks.pid());
      Client ofNode = new Client(node.port);
      Client ofKvrocks = new Client(kvrocks.port);
      compare(run, ofNode, ofKvrocks, PIPELINING_CONNECTIONS, () -> Keys.gets(0, keys, DEPTH))
          .reportAtLeast(run, "Uniform GET in pipelines of 16, against Kvrocks", 0.7);
      compare(run, ofNode, ofKvrocks, SINGLE_CONNECTIONS, () -> Keys.gets(0, keys, 1))
          .reportAtLeast(run, "Uniform GET without pipelines, against Kvrocks", 0.7);
      reportReads(run, "the node", node.group(1), node.readBytes() - nodeRead, ofNode);
      reportReads(
          run, "Kvrocks", group, Processes.readBytes(kvrocks.pid()) - kvrocksRead, ofKvrocks);
    }
  }

  /** The comparison says nothing about the disk if the page cache serves most reads. */
  private static void reportReads(
      Run run, String server, ControlGroup group, long bytes, Client client) throws IOException {
    long each = bytes / client.commands;
    run.report(
        "Disk reads of %s for each GET".formatted(server),
        "%,d bytes, with %,d MB of page cache for %,d MB of values"
            .formatted(each, group.cachedBytes() / MB, run.number("cold-data")),
        "at least " + Keys.VALUE_BYTES,
        each >= Keys.VALUE_BYTES);
  }

  /** A row has two comparisons, so each gets half of the warm-up. */
  private static Ratios compare(
      Run run, Client measured, Client reference, int connections, Supplier<Load.Source> source)
      throws Exception {
    for (Client client : List.of(measured, reference)) {
      client.rate(connections, source.get(), run.decimal("warm-up") / 2);
    }
    return ClusterPair.alternate(
        run,
        "commands/ms",
        measured,
        reference,
        (client, _) -> client.rate(connections, source.get(), run.decimal("seconds")) / 1e3);
  }
}
