package io.pontoon.tests.bench;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import io.pontoon.tests.network.Hosts;
import io.pontoon.tests.network.HugeValues;
import io.pontoon.tests.network.Link;
import io.pontoon.tests.network.ProductionCluster;
import io.pontoon.tests.network.Setup;
import io.pontoon.tests.network.SteadyClients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The workload {@code network}. */
@NullMarked
final class NetworkFaults {
  static final Workload WORKLOAD =
      new Workload(
          "network",
          "rows= runs=3 seconds=20 build= logs=",
          """
          lost zones, broken links and moving data, on hosts with a network between them
          Needs root, gcc and iproute2. Each run starts a cluster as the production guide does, in
          network namespaces that are 1 ms apart and whose syncs take 2 ms. Writers at the routers
          send a command every 10 ms; a pause is the longest time in which one of them had none
          acknowledged. A fault lasts --seconds, and "no end" means that its effect did too. Prints
          medians with their range. The rows are:
            zone       six founders with six groups lose the zone of a leader
            link       the worst of the next three
            cut        the link between the leader's host and another is cut
            packets    that link drops packets above 1,400 bytes; some writers send 4 KB
            host       all links of the leader's host do; the writers are on the other hosts
            slow       the leader's links add 100 ms, until another node leads
            elections  nine values of 15 MB, 6 s apart, over links of 70 ms and 100 Mbit
            move       SHARDS ADD 1 moves half of 200 MB, in values of 1 KB; a split and a
                       merge before it warm the JVMs
          --build names another built checkout to measure, and --logs a directory that keeps the
          clusters' files.
          """,
          NetworkFaults::measure);

  private static final double NO_END = Double.POSITIVE_INFINITY;
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int WARM_WRITES = 200;
  private static final int PACKET_MAX = 1_400;
  private static final int HUGE_VALUES = 9;
  private static final int MOVE_KEYS = 200_000;
  private static final int MOVE_VALUE_BYTES = 1_000;
  private static final int PIPELINE = 500;

  private interface Measurement {
    double take(ProductionCluster cluster) throws Exception;
  }

  private interface Fault {
    void begin() throws IOException;
  }

  private record Row(String title, String format, int target, Setup setup, Measurement body) {}

  private final Run run;
  private int clusters;

  private NetworkFaults(Run run) {
    this.run = run;
  }

  private static void measure(Run run) throws Exception {
    new NetworkFaults(run).measure();
  }

  private void measure() throws Exception {
    Map<String, Row> rows = rows();
    if (run.text("rows").isEmpty()) {
      rows.keySet().removeAll(List.of("cut", "packets", "host"));
    } else if (!run.keepNamedRows(rows.keySet())) {
      return;
    }
    String obstacle = Hosts.whyNot();
    if (obstacle != null) {
      run.fail("this workload needs root, gcc and iproute2: " + obstacle);
      return;
    }
    run.print("| With a steady writer | Median (range) | Target | |\n| --- | --- | --- | --- |");
    for (Row row : rows.values()) {
      List<Double> values = new ArrayList<>();
      for (int i = 0; i < run.number("runs"); i++) {
        values.add(once(row));
        run.log(row.title + ": " + text(row, values.getLast()));
      }
      double median = Run.median(values, Double::doubleValue);
      run.report(
          row.title,
          "%s (%s to %s)"
              .formatted(
                  text(row, median),
                  text(row, Collections.min(values)),
                  text(row, Collections.max(values))),
          row.format.replace(".1", ".0").formatted((double) row.target),
          median <= row.target);
    }
  }

  private static String text(Row row, double value) {
    return value == NO_END ? "no end" : row.format.formatted(value);
  }

  private Map<String, Row> rows() {
    Setup three = Setup.THREE_MACHINES;
    Setup six =
        three
            .withNodes(6)
            .withSetting("cluster.shards", "6")
            .withSetting("placement.leaders", "spread");
    String seconds = "%.1f s";
    Map<String, Row> rows = new LinkedHashMap<>();
    rows.put("zone", new Row("longest pause when a zone is lost", seconds, 2, six, this::zone));
    String link = "longest pause when a link is cut or drops large packets";
    rows.put("link", new Row(link, seconds, 6, three, this::worstLinkFault));
    rows.put("cut", new Row("longest pause when a link is cut", seconds, 6, three, this::cut));
    String packets = "longest pause when a link drops large packets";
    rows.put("packets", new Row(packets, seconds, 6, three, this::packets));
    String host = "longest pause when the leader's host drops large packets";
    rows.put("host", new Row(host, seconds, 6, three, this::host));
    String slow = "time until a leader whose link adds 100 ms is replaced";
    rows.put("slow", new Row(slow, seconds, 15, three, this::slow));
    String elections = "elections with values of 15 MB, at 70 ms and 100 Mbit";
    Setup far = three.withLink(HugeValues.LONG_LINK);
    rows.put("elections", new Row(elections, "%.0f", 0, far, this::elections));
    rows.put("move", new Row("moving 100 MB to a new group", seconds, 15, three, this::move));
    return rows;
  }

  private double once(Row row) throws Exception {
    Setup setup = row.setup;
    for (int i = 1; i < run.settings.size(); i += 2) {
      String[] setting = run.settings.get(i).split("=", 2);
      setup = setup.withSetting(setting[0], setting[1]);
    }
    String build = run.text("build");
    Path launcher = build.isEmpty() ? Path.of(run.launcher) : Path.of(build, "ops", "pontoon");
    boolean keepsLogs = !run.text("logs").isEmpty();
    Path directory =
        (keepsLogs ? Path.of(run.text("logs")) : run.directory)
            .resolve("network-" + ProcessHandle.current().pid() + "-" + ++clusters);
    try (ProductionCluster cluster = ProductionCluster.start(launcher, directory, setup)) {
      return row.body.take(cluster);
    } finally {
      if (!keepsLogs) {
        Run.delete(directory);
      }
    }
  }

  private double zone(ProductionCluster cluster) throws Exception {
    int leader = cluster.leader(1);
    List<Integer> routers = cluster.routersApartFrom(leader);
    return pause(cluster, routers, () -> cluster.loseZoneOf(leader), SteadyClients.SMALL);
  }

  private double worstLinkFault(ProductionCluster cluster) throws Exception {
    double worst = 0;
    for (Measurement fault : List.<Measurement>of(this::cut, this::packets, this::host)) {
      cluster.awaitSettled();
      worst = Math.max(worst, fault.take(cluster));
    }
    return worst;
  }

  private double cut(ProductionCluster cluster) throws Exception {
    return pauseWithLeadersLink(cluster, Link.CUT);
  }

  private double packets(ProductionCluster cluster) throws Exception {
    return pauseWithLeadersLink(cluster, cluster.setup().link().droppingAbove(PACKET_MAX));
  }

  private double pauseWithLeadersLink(ProductionCluster cluster, Link link) throws Exception {
    int leader = cluster.leader(1);
    int other = cluster.routersApartFrom(leader).getFirst();
    Fault fault = () -> cluster.hosts().link(leader, other, link);
    return pause(cluster, cluster.routers(), fault, SteadyClients.SMALL, SteadyClients.LARGE);
  }

  private double host(ProductionCluster cluster) throws Exception {
    int leader = cluster.leader(1);
    Link link = cluster.setup().link().droppingAbove(PACKET_MAX);
    Fault fault = () -> cluster.hosts().linksOf(leader, link);
    List<Integer> routers = cluster.routersApartFrom(leader);
    return pause(cluster, routers, fault, SteadyClients.SMALL, SteadyClients.LARGE);
  }

  private double pause(
      ProductionCluster cluster, List<Integer> routers, Fault fault, int... valueBytes)
      throws Exception {
    try (SteadyClients clients = warmClients(cluster, routers, valueBytes)) {
      fault.begin();
      Run.pause(1_000L * run.number("seconds"));
      double pause = clients.longestPauseSeconds();
      finish(cluster, clients);
      return pause >= run.number("seconds") - 1 ? NO_END : pause;
    }
  }

  private double slow(ProductionCluster cluster) throws Exception {
    int leader = cluster.leader(1);
    int router = cluster.routersApartFrom(leader).getFirst();
    try (SteadyClients clients = warmClients(cluster, cluster.routers(), SteadyClients.SMALL)) {
      cluster.hosts().linksOf(leader, cluster.setup().link().slowerBy(Duration.ofMillis(100)));
      double start = Run.seconds();
      boolean isReplaced =
          cluster.await(
              Duration.ofSeconds(run.number("seconds")),
              () -> !List.of(0, leader).contains(cluster.leader(router)));
      double seconds = Run.seconds() - start;
      finish(cluster, clients);
      return isReplaced ? seconds : NO_END;
    }
  }

  private double elections(ProductionCluster cluster) throws Exception {
    try (SteadyClients clients = warmClients(cluster, cluster.routers(), SteadyClients.SMALL)) {
      long before = cluster.terms(1);
      HugeValues.write(cluster, HUGE_VALUES).forEach(run::log);
      finish(cluster, clients);
      return (double) (cluster.terms(1) - before);
    }
  }

  private double move(ProductionCluster cluster) throws Exception {
    fill(cluster);
    try (SteadyClients clients = warmClients(cluster, List.of(1), SteadyClients.SMALL);
        RespConnection admin = cluster.connectAsAdmin(1)) {
      run.log("the first move, with cold JVMs: %.1f s".formatted(split(cluster, admin)));
      admin.ask("SHARDS", "REMOVE", cluster.leaders(1).lastKey().toString());
      if (!cluster.await(PATIENCE, () -> hasSettled(cluster, admin, 1))) {
        throw new IOException("the new group was not removed");
      }
      double seconds = split(cluster, admin);
      finish(cluster, clients);
      return seconds;
    }
  }

  private double split(ProductionCluster cluster, RespConnection admin) throws Exception {
    double start = Run.seconds();
    Duration used = cluster.hosts().processorTime();
    admin.ask("SHARDS", "ADD", "1");
    boolean isDone = cluster.await(PATIENCE, () -> hasSettled(cluster, admin, 2));
    double seconds = Run.seconds() - start;
    used = cluster.hosts().processorTime().minus(used);
    run.log("all processes used %.1f s of processor time".formatted(used.toMillis() / 1e3));
    return isDone ? seconds : NO_END;
  }

  private static boolean hasSettled(ProductionCluster cluster, RespConnection admin, int groups) {
    List<String> status = admin.ask("REBALANCE", "STATUS").lines();
    return status.get(status.indexOf("slots_left") + 1).equals("0")
        && cluster.leaders(1).size() == groups;
  }

  private static void fill(ProductionCluster cluster) {
    SplittableRandom random = new SplittableRandom(0);
    byte[] value = new byte[MOVE_VALUE_BYTES];
    try (RespConnection connection = cluster.connect(cluster.leader(1))) {
      for (int first = 0; first < MOVE_KEYS; first += PIPELINE) {
        CommandBytes sets = new CommandBytes();
        for (int key = first; key < first + PIPELINE; key++) {
          random.nextBytes(value);
          sets.begin(3).add("SET").add(Writer.key(key)).add(value);
        }
        connection.send(sets);
        for (int i = 0; i < PIPELINE; i++) {
          connection.expect("SET");
        }
      }
    }
  }

  private static SteadyClients warmClients(
      ProductionCluster cluster, List<Integer> routers, int... valueBytes) throws IOException {
    SteadyClients clients = new SteadyClients(cluster, routers, valueBytes);
    if (!cluster.await(PATIENCE, () -> clients.haveWritten(WARM_WRITES))) {
      clients.close();
      throw new IOException("writes fail without a fault:\n" + clients);
    }
    clients.resetCounts();
    return clients;
  }

  /** Logs what the writers and routers have seen, ends the fault, and checks the written data. */
  private void finish(ProductionCluster cluster, SteadyClients clients) throws Exception {
    run.log(clients.toString());
    for (int router : cluster.routers()) {
      run.log("router%d: %s".formatted(router, cluster.verdict(router).text()));
    }
    cluster.heal();
    clients.resetCounts();
    if (!cluster.await(PATIENCE, () -> clients.haveWritten(1))) {
      throw new IOException("writes fail after the fault:\n" + clients);
    }
    clients.violations().forEach(run::fail);
  }
}
