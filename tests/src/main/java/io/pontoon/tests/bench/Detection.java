package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The workload {@code detection}. An instance reads what the other nodes log after a fault on one
 * node.
 */
@NullMarked
final class Detection {
  static final Workload WORKLOAD =
      new Workload(
          "detection",
          "kills=10 pauses=3 nodes=3",
          """
          how soon the other members see that a node is gone
          Kills each node in turn, and reads in the others' logs when they saw it SUSPECT and
          DEAD. Then pauses nodes for 3 s and counts what the others report, and at last stops a
          node in order.
          """,
          Detection::measure);

  private static final Pattern CHANGE =
      Pattern.compile("(?m)^(\\S+) .* Membership: (\\w+ \\S+) is (\\w+)$");

  private record Change(long afterMillis, boolean ofVictim, String state) {}

  private final Cluster cluster;
  private final String victim;
  private final Map<String, Integer> logLengths = new TreeMap<>();
  private final long began;

  Detection(Cluster cluster, int node) throws IOException {
    this.cluster = cluster;
    this.victim = "node " + node;
    for (String observer : cluster.processes()) {
      if (!observer.equals("node" + node)) {
        logLengths.put(observer, cluster.log(observer).length());
      }
    }
    began = System.currentTimeMillis();
  }

  private List<Change> changes(String observer) throws IOException {
    return CHANGE
        .matcher(cluster.log(observer).substring(logLengths.getOrDefault(observer, 0)))
        .results()
        .map(
            found ->
                new Change(
                    epochMillis(found.group(1)) - began,
                    found.group(2).equals(victim),
                    found.group(3)))
        .toList();
  }

  private static long epochMillis(String time) {
    return ZonedDateTime.parse(
            time, DateTimeFormatter.ISO_DATE_TIME.withZone(ZoneId.systemDefault()))
        .toInstant()
        .toEpochMilli();
  }

  private List<Change> changes() throws IOException {
    List<Change> all = new ArrayList<>();
    for (String observer : logLengths.keySet()) {
      all.addAll(changes(observer));
    }
    return all;
  }

  /**
   * For each observing node, the milliseconds from the fault until it last logged that the faulty
   * node is in this state.
   */
  private List<Long> seen(String state) throws IOException {
    List<Long> millis = new ArrayList<>();
    for (String observer : logLengths.keySet()) {
      changes(observer).stream()
          .filter(each -> each.ofVictim && each.state.equals(state))
          .reduce((first, second) -> second)
          .ifPresent(each -> millis.add(each.afterMillis));
    }
    return millis;
  }

  /** As {@link #seen}, after waiting up to 30 s for all observers. */
  List<Long> await(String state) throws Exception {
    Run.await(30, 100, () -> seen(state).size() == logLengths.size());
    return seen(state);
  }

  private static void measure(Run run) throws Exception {
    int nodes = run.number("nodes");
    List<Long> suspect = new ArrayList<>();
    List<Long> dead = new ArrayList<>();
    List<Change> killed = new ArrayList<>();
    List<Change> paused = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(0);
    try (Cluster cluster = new Cluster(run, "", "--nodes", "" + nodes, "--shards", "6")) {
      Run.pause(3_000);
      for (int i = 0; i < run.number("kills"); i++) {
        int node = i % nodes + 1;
        Detection kill = new Detection(cluster, node);
        cluster.kill(node);
        dead.addAll(kill.await("DEAD"));
        suspect.addAll(kill.seen("SUSPECT"));
        killed.addAll(kill.changes());
        cluster.restart(node);
        kill.await("ALIVE");
        Run.pause(random.nextInt(1_000));
      }
      for (int i = 0; i < run.number("pauses"); i++) {
        paused.addAll(pause(cluster, i % nodes + 1));
      }
      Detection stop = new Detection(cluster, nodes);
      Processes.signal("TERM", cluster.pid(nodes));
      print(run, "SUSPECT", suspect);
      print(run, "DEAD", dead);
      print(run, "LEFT", stop.await("LEFT"));
    }
    run.print(
        "%d pauses of 3 s: the paused node was seen SUSPECT %d times, DEAD %d times, ALIVE again %d times"
            .formatted(
                run.number("pauses"),
                count(paused, "SUSPECT"),
                count(paused, "DEAD"),
                count(paused, "ALIVE")));
    run.print(
        "changes of members that nothing had happened to: "
            + Stream.concat(killed.stream(), paused.stream())
                .filter(each -> !each.ofVictim)
                .count());
  }

  private static List<Change> pause(Cluster cluster, int node) throws Exception {
    Run.pause(1_000);
    Detection pause = new Detection(cluster, node);
    cluster.command("pause", "node" + node);
    Run.pause(3_000);
    cluster.command("resume", "node" + node);
    Run.pause(3_000);
    return pause.changes();
  }

  private static long count(List<Change> changes, String state) {
    return changes.stream().filter(each -> each.ofVictim && each.state.equals(state)).count();
  }

  private static void print(Run run, String state, List<Long> millis) {
    Sample sample = new Sample();
    millis.forEach(each -> sample.add(each * 1_000_000));
    run.print(
        "%-8s p50 %4.0f ms, longest %4.0f ms, of %d"
            .formatted(state, sample.millis(0.5), sample.millis(1), sample.count()));
  }
}
