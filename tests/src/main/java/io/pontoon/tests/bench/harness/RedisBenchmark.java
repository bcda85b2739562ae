package io.pontoon.tests.bench.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs {@code redis-benchmark} against one server, and counts that server's processor time. */
@NullMarked
public final class RedisBenchmark {
  /** The redis-benchmark options with which plain commands such as SET and GET are measured. */
  public static final String STANDARD = "-c 50 -r 100000 -d 64";

  /**
   * The result of a run. {@code micros} is the server's processor time for one command, in
   * microseconds.
   */
  public record Result(double rate, double p50, double p99, double micros) {}

  private final String connection;
  private final List<Long> pids;

  /** {@code connection} has the options that select the server, such as {@code -p 6379}. */
  public RedisBenchmark(String connection, List<Long> pids) {
    this.connection = connection;
    this.pids = pids;
  }

  /**
   * Runs the benchmark. {@code options} is split at spaces, and the words of {@code command} are
   * not.
   */
  public Result run(int requests, String options, String... command)
      throws IOException, InterruptedException {
    String start = "redis-benchmark --csv -n %d %s %s".formatted(requests, connection, options);
    List<String> line = new ArrayList<>(List.of(start.split(" +", -1)));
    line.addAll(List.of(command));
    double before = Processes.processorSeconds(pids);
    String output = Processes.output(line.toArray(String[]::new));
    return parse(output, (Processes.processorSeconds(pids) - before) * 1e6 / requests);
  }

  /**
   * Parses the last row, which has the command, the rate, and the mean, minimum, p50, p95, p99 and
   * maximum latency.
   */
  public static Result parse(String output, double micros) throws IOException {
    List<String> rows = output.lines().filter(row -> row.startsWith("\"")).toList();
    if (rows.size() < 2) {
      throw new IOException("redis-benchmark has no result: " + output);
    }
    List<String> cells = Arrays.asList(rows.getLast().replace("\"", "").split(",", -1)).reversed();
    return new Result(
        Double.parseDouble(cells.get(6)),
        Double.parseDouble(cells.get(3)),
        Double.parseDouble(cells.get(1)),
        micros);
  }
}
