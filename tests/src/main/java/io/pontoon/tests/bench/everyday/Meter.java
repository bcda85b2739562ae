package io.pontoon.tests.bench.everyday;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Measures benchmarks ({@link Row}) on one cluster and prints their results, while another client
 * reads from all groups.
 */
@NullMarked
final class Meter implements AutoCloseable {
  static final String HEADER =
      """
      | Row | groups | use; plain form | ms | plain | ratio | processor ms | plain | ratio | rounds | wait, ms | target | |
      | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |\
      """;

  private static final int PROBES_PER_SECOND = 100;
  private static final int WAIT_MILLIS_MAX = 100;

  /**
   * The factor by which a measurement is lengthened if it is judged by processor time, which Linux
   * counts only in steps of 10 ms.
   */
  private static final int PROCESSOR_TURN_FACTOR = 5;

  /**
   * The mean elapsed time and processor time of one repetition of a {@link Row.Side}, in
   * milliseconds.
   */
  private record Cost(double time, double processor) {}

  private record Turn(Cost use, Cost plain) {
    double ratio(boolean byProcessor) {
      return byProcessor ? use.processor / plain.processor : use.time / plain.time;
    }
  }

  private final Run run;
  private final int port;
  private final int groups;
  private final List<Long> pids;
  private final Load other;

  Meter(Cluster cluster, int groups) throws IOException {
    this.run = cluster.run;
    this.port = cluster.port;
    this.groups = groups;
    this.pids = cluster.pids();
    Map<Integer, String> keys = new TreeMap<>();
    for (int i = 0; keys.size() < groups; i++) {
      keys.putIfAbsent(cluster.groupOf("other" + i), "other" + i);
    }
    other =
        Load.to(port)
            .rate(PROBES_PER_SECOND, 0)
            .start(request -> keys.values().forEach(key -> request.add("GET", key)));
  }

  /** Runs a scene's rows in turn, because a cold server takes ten times as long as a warm one. */
  void warmUp(Scene scene) throws IOException {
    double end = Run.seconds() + run.decimal("jit");
    try (Client client = new Client(port)) {
      scene.setup().accept(client);
      for (int i = 0; Run.seconds() < end; i++) {
        turn(scene.rows().get(i % scene.rows().size()), client);
      }
    } catch (RuntimeException error) {
      run.print("The warm-up has ended early: " + error.getMessage());
    }
  }

  void measure(Scene scene) throws IOException {
    try (Client client = new Client(port)) {
      client.flush();
      scene.setup().accept(client);
    } catch (RuntimeException error) {
      scene.rows().forEach(row -> fail(row, "in its setup: " + error.getMessage()));
      return;
    }
    for (Row row : scene.rows()) {
      try (Client client = new Client(port)) {
        report(row, turns(row, client), other.take());
      } catch (RuntimeException error) {
        fail(row, String.valueOf(error.getMessage()));
      }
    }
  }

  /**
   * Warms a benchmark up, and then measures it several times. If the very first run exceeds the
   * time limit, that run is returned as the only measurement.
   */
  private List<Turn> turns(Row row, Client client) throws IOException {
    other.take();
    double began = Run.seconds();
    Turn first = turn(row, client);
    if (Run.seconds() - began > run.decimal("limit")) {
      return List.of(first);
    }
    while (Run.seconds() - began < run.decimal("warm-up")) {
      turn(row, client);
    }
    other.take();
    List<Turn> turns = new ArrayList<>();
    double end = Run.seconds() + run.decimal("limit");
    do {
      turns.add(turn(row, client));
    } while (turns.size() < run.number("rounds") && Run.seconds() < end);
    return turns;
  }

  private Turn turn(Row row, Client client) throws IOException {
    double seconds = run.decimal("seconds") * (row.byProcessor() ? PROCESSOR_TURN_FACTOR : 1);
    Cost plain = repeat(row.plain(), client, seconds);
    return new Turn(repeat(row.use(), client, seconds), plain);
  }

  private Cost repeat(Row.Side side, Client client, double seconds) throws IOException {
    double time = 0;
    double processor = 0;
    int count = 0;
    for (double end = Run.seconds() + seconds; count == 0 || Run.seconds() < end; count++) {
      side.reset().accept(client);
      processor -= Processes.processorSeconds(pids);
      time -= Run.seconds();
      side.work().accept(client);
      time += Run.seconds();
      processor += Processes.processorSeconds(pids);
    }
    double factor = 1e3 * side.weight() / count;
    return new Cost(time * factor, processor * factor);
  }

  private void report(Row row, List<Turn> turns, Sample waits) {
    if (waits.errors() > 0) {
      fail(row, "the other client got an error" + waits.firstError());
      return;
    }
    run.report(
        label(row),
        "%.1f | %.1f | %s | %.1f | %.1f | %s | %d | %.0f"
            .formatted(
                Run.median(turns, turn -> turn.use.time),
                Run.median(turns, turn -> turn.plain.time),
                ratio(turns, false),
                Run.median(turns, turn -> turn.use.processor),
                Run.median(turns, turn -> turn.plain.processor),
                ratio(turns, true),
                turns.size(),
                waits.millis(1)),
        "at most " + row.ratioMax() + (row.byProcessor() ? " in processor time" : ""),
        Run.median(turns, turn -> turn.ratio(row.byProcessor())) <= row.ratioMax()
            && waits.millis(1) <= WAIT_MILLIS_MAX);
  }

  private static String ratio(List<Turn> turns, boolean byProcessor) {
    DoubleSummaryStatistics range =
        turns.stream().mapToDouble(turn -> turn.ratio(byProcessor)).summaryStatistics();
    if (!Double.isFinite(range.getSum())) {
      return "too short";
    }
    return "%.2f (%.2f–%.2f)"
        .formatted(
            Run.median(turns, turn -> turn.ratio(byProcessor)), range.getMin(), range.getMax());
  }

  private void fail(Row row, String reason) {
    run.fail("| %s | FAILED: %s |".formatted(label(row), reason));
  }

  private String label(Row row) {
    return "%s | %d | %s".formatted(row.name(), groups, row.description());
  }

  @Override
  public void close() {
    other.close();
  }
}
