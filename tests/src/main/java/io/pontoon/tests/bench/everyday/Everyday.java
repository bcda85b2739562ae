package io.pontoon.tests.bench.everyday;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The workload {@code everyday}. Each family of data types has its benchmarks in a separate class.
 */
@NullMarked
public final class Everyday {
  public static final Workload WORKLOAD =
      new Workload(
          "everyday",
          "rows= groups=1,6 scale=1 rounds=5 seconds=0.1 jit=90 warm-up=0.8 limit=5",
          """
          common uses of the newer types and of search beside their plain forms, in about 12 minutes
          Three nodes and a router serve Jedis on one connection, once for each number of --groups.
          --rows is a regular expression that selects rows by name; one that matches none lists them.
          The first rows run for --jit seconds beforehand, so that the servers' code is compiled.
          --scale 10 is ten times the usual size. A use and its plain form take turns, first for
          --warm-up seconds, then for --rounds, or for fewer if these take --limit seconds. In a turn
          each is repeated for at least --seconds. Times are medians; the ratio has its range. Another
          client reads a key of every group each 10 ms, and may wait at most 100 ms. An error fails
          the row, and the run goes on.
          """,
          Everyday::measure);

  private Everyday() {}

  private static void measure(Run run) throws Exception {
    List<Scene> all =
        Stream.of(
                SeriesRows.scenes(run),
                TypeRows.scenes(run),
                SearchRows.scenes(run),
                DefinitionRows.scenes(run))
            .flatMap(List::stream)
            .toList();
    Pattern names = Pattern.compile(run.text("rows"));
    List<Scene> chosen =
        all.stream().map(scene -> scene.only(names)).filter(s -> !s.rows().isEmpty()).toList();
    if (chosen.isEmpty()) {
      run.fail("the rows are " + all.stream().flatMap(s -> s.rows().stream()).toList());
      return;
    }
    run.print(Meter.HEADER);
    for (int groups : run.numbers("groups")) {
      try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "" + groups);
          Meter meter = new Meter(cluster, groups)) {
        meter.warmUp(chosen.getFirst());
        for (Scene scene : chosen) {
          meter.measure(scene);
        }
      }
    }
  }
}
