package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Sample.Rounds;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.harness.Writer;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code fairness}. */
@NullMarked
final class Fairness {
  static final Workload WORKLOAD =
      new Workload(
          "fairness",
          "commands=1000000 rounds=3 port=0",
          """
          what a bulk load does to the latency of another client
          A modest client sends one command every 2 ms: in each round first alone for 4 s, then
          while redis-cli --pipe sends --commands. Prints medians over the rounds, in
          milliseconds.
          """,
          Fairness::measure);

  private static final int KEYS = 100_000;

  private Fairness() {}

  private static void measure(Run run) throws Exception {
    try (Cluster cluster =
        new Cluster(run, "", "--nodes", "3", "--shards", "6", "--port", run.text("port"))) {
      // The JIT compilers warm up.
      pipelinedRate(run, cluster, "set");
      pipelinedRate(run, cluster, "get");
      row(run, cluster, 1, "SET", "SET");
      run.print(
          "| greedy | modest | alone p50 | alone p99 | beside p50 | beside p99 | ratio of p99 |"
              + " greedy commands/s |\n"
              + "| --- | --- | --- | --- | --- | --- | --- | --- |");
      run.print(row(run, cluster, run.number("rounds"), "SET", "SET"));
      run.print(row(run, cluster, run.number("rounds"), "SET", "GET"));
      run.print(row(run, cluster, run.number("rounds"), "GET", "GET"));
      run.print(
          "%nredis-benchmark -c 50 -P 16: SET %.0f/s, GET %.0f/s"
              .formatted(pipelinedRate(run, cluster, "set"), pipelinedRate(run, cluster, "get")));
    }
  }

  private static double pipelinedRate(Run run, Cluster cluster, String command) throws Exception {
    String csv =
        Processes.output(
            "redis-benchmark",
            "-p",
            "" + cluster.port,
            "-c",
            "50",
            "-P",
            "16",
            "-n",
            run.text("commands"),
            "-r",
            "" + KEYS,
            "-t",
            command,
            "--csv");
    return Double.parseDouble(csv.lines().toList().getLast().split("\"", -1)[3]);
  }

  private static String row(Run run, Cluster cluster, int count, String greedy, String modest)
      throws Exception {
    int commands = run.number("commands");
    Path pipeline = run.directory.resolve("pipeline");
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(pipeline))) {
      for (int i = 0; i < commands; i++) {
        out.write(RespConnection.encode(List.of(command(greedy, i))));
      }
    }
    Rounds rounds = new Rounds();
    List<Double> seconds = new ArrayList<>();
    try (Load load =
        Load.to(cluster.port)
            .rate(500, 0)
            .start(request -> request.add(command(modest, request.number())))) {
      for (int round = 0; round < count; round++) {
        Run.pause(4_000);
        rounds.add("alone", load.take());
        int status =
            new ProcessBuilder("redis-cli", "-p", "" + cluster.port, "--pipe")
                .redirectInput(pipeline.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        Sample beside = load.take();
        if (status != 0 || load.errors() > 0) {
          throw new IllegalStateException("a command failed" + load.firstError());
        }
        rounds.add("beside", beside);
        seconds.add(beside.seconds());
      }
    }
    return "| %s | %s | %.2f | %.2f | %.2f | %.2f | %.1f | %,.0f |"
        .formatted(
            greedy,
            modest,
            rounds.millis("alone", 0.5),
            rounds.millis("alone", 0.99),
            rounds.millis("beside", 0.5),
            rounds.millis("beside", 0.99),
            rounds.millis("beside", 0.99) / rounds.millis("alone", 0.99),
            commands / Run.median(seconds, each -> each));
  }

  private static String[] command(String name, long number) {
    String key = Writer.key(number % KEYS);
    return name.equals("SET") ? new String[] {name, key, "value"} : new String[] {name, key};
  }
}
