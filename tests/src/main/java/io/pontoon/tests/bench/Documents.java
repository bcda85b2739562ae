package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Postgres;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The workload {@code documents}. */
@NullMarked
final class Documents {
  static final Workload WORKLOAD =
      new Workload(
          "documents",
          "before= rounds=5 seconds=1.5 scale=1",
          """
          JSON and Bloom filters beside strings, sets and PostgreSQL, with their targets, in 8 min
          Three nodes, six groups and a router serve redis-benchmark. The two sides of a row
          take turns for --rounds of --seconds each, after a warm-up; rates are medians. The
          document has 1 KiB and 59 values. PostgreSQL is one server with synchronous_commit,
          under pgbench (apt-get install postgresql). Memory is that of one node with a million
          documents, times --scale. --before names a built checkout, whose SET and GET are
          compared with this one's in five rounds.
          """,
          Documents::measure);

  private static final String DOCUMENT = document();
  private static final String RANDOM = "__rand_int__";
  private static final int KEYS = 10_000;
  private static final int BATCH = 100;
  private static final String[] CLUSTER = {"--nodes", "3", "--shards", "6"};

  /** How redis-benchmark sends its requests. */
  private record Shape(String name, String options) {
    static final Shape SINGLE = new Shape("one connection", "-c 1");
    static final Shape MANY = new Shape("50 connections", "-c 50");
    static final Shape PIPELINED = new Shape("50 pipelines of 16", "-c 50 -P 16");
  }

  /** The rates of the two compared setups, with one value for each round. */
  record Rates(List<Double> first, List<Double> second) {
    static double median(List<Double> rates) {
      return Run.median(rates, rate -> rate);
    }

    double ratio() {
      return median(first) / median(second);
    }

    @Override
    public String toString() {
      DoubleSummaryStatistics rounds =
          IntStream.range(0, first.size())
              .mapToDouble(i -> first.get(i) / second.get(i))
              .summaryStatistics();
      return "%.0f and %.0f a second: %.2f (%.2f–%.2f)"
          .formatted(median(first), median(second), ratio(), rounds.getMin(), rounds.getMax());
    }
  }

  private final Run run;
  private final Cluster cluster;

  private Documents(Run run, Cluster cluster) {
    this.run = run;
    this.cluster = cluster;
  }

  private static String document() {
    String order =
        "{'sku':'item-%04d','quantity':%<d,'price':19.95,'note':'leave it at the front door'}";
    String start =
        "{'id':4711,'name':'Some"
            + " Customer','email':'someone@example.com','active':true,'score':12.5,'address':{'street':'12"
            + " Long Street','city':'Springfield','zip':'12345'},'tags':['a','bb','ccc'],'orders':["
            + IntStream.range(0, 9).mapToObj(order::formatted).collect(Collectors.joining(","))
            + "],'visit':'000000000000','note':'";
    return (start + "x".repeat(1022 - start.length()) + "'}").replace('\'', '"');
  }

  private static String items(int documents) {
    return "{\"items\":[" + String.join(",", Collections.nCopies(documents, DOCUMENT)) + "]}";
  }

  private static void measure(Run run) throws Exception {
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    try (Cluster cluster = new Cluster(run, "", CLUSTER)) {
      Documents documents = new Documents(run, cluster);
      if (!run.text("before").isEmpty()) {
        documents.plainCommands(Path.of(run.text("before"), "ops", "pontoon"));
      }
      documents.wholeDocuments();
      documents.oneField();
      documents.againstPostgres();
      documents.bloomFilters();
    }
    memory(run);
  }

  /**
   * Runs only the benchmarks that compare SET and GET with the checkout that {@code --before}
   * names.
   */
  static void plainCommandsOnly(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", CLUSTER)) {
      new Documents(run, cluster).plainCommands(Path.of(run.text("before"), "ops", "pontoon"));
    }
  }

  /**
   * Returns a function that measures the rate of one of two compared setups. Each call runs for
   * about {@code --seconds}, estimated from the previous call's rate.
   */
  private Callable<Double> side(Cluster on, Shape shape, int keys, String... command) {
    double[] rate = {2000};
    return () -> {
      int requests = (int) Math.max(1000, rate[0] * run.decimal("seconds"));
      rate[0] = on.benchmark().run(requests, shape.options + " -r " + keys, command).rate();
      return rate[0];
    };
  }

  static Rates alternate(int warmUps, int rounds, Callable<Double> first, Callable<Double> second)
      throws Exception {
    Rates rates = new Rates(new ArrayList<>(), new ArrayList<>());
    for (int round = -warmUps; round < rounds; round++) {
      double one = first.call();
      double other = second.call();
      if (round >= 0) {
        rates.first.add(one);
        rates.second.add(other);
      }
    }
    return rates;
  }

  private void compare(String name, double least, Callable<Double> first, Callable<Double> second)
      throws Exception {
    Rates rates = alternate(2, run.number("rounds"), first, second);
    run.report(name, rates.toString(), "at least " + least, rates.ratio() >= least);
  }

  private void plainCommands(Path launcher) throws Exception {
    try (Cluster before = new Cluster(run, launcher, "before", "", CLUSTER)) {
      for (String[] command :
          new String[][] {{"SET", "k" + RANDOM, "v".repeat(64)}, {"GET", "k" + RANDOM}}) {
        Rates rates =
            alternate(
                8,
                5,
                side(cluster, Shape.PIPELINED, KEYS, command),
                side(before, Shape.PIPELINED, KEYS, command));
        double slowest = Collections.min(rates.second);
        run.report(
            command[0] + ", this build and the one before",
            rates.toString(),
            "not below its rounds, %.0f to %.0f".formatted(slowest, Collections.max(rates.second)),
            Rates.median(rates.first) >= slowest);
      }
    }
  }

  private static void fill(Cluster on, int count, Load.Source batch) throws IOException {
    Load load =
        Load.to(on.port).connections(4).requests(Math.ceilDiv(count, BATCH)).start(batch).join();
    if (load.errors() > 0) {
      throw new IOException("a command has failed" + load.firstError());
    }
  }

  private static Stream<String> names(String prefix, long batch) {
    return LongStream.range(batch * BATCH, (batch + 1) * BATCH)
        .mapToObj(i -> "%s%012d".formatted(prefix, i));
  }

  private static void addDocuments(Load.Request request) {
    names("j", request.number()).forEach(key -> request.add("JSON.SET", key, "$", DOCUMENT));
  }

  private Callable<Double> jsonSet(Shape shape) {
    return side(cluster, shape, KEYS, "JSON.SET", "j" + RANDOM, "$", DOCUMENT);
  }

  private Callable<Double> jsonGet(Shape shape) {
    return side(cluster, shape, KEYS, "JSON.GET", "j" + RANDOM, "$");
  }

  private void wholeDocuments() throws Exception {
    fill(cluster, KEYS, Documents::addDocuments);
    fill(
        cluster,
        KEYS,
        request -> names("s", request.number()).forEach(key -> request.add("SET", key, DOCUMENT)));
    for (Shape shape : List.of(Shape.PIPELINED, Shape.MANY)) {
      compare(
          "JSON.SET and SET, " + shape.name,
          0.7,
          jsonSet(shape),
          side(cluster, shape, KEYS, "SET", "s" + RANDOM, DOCUMENT));
      compare(
          "JSON.GET and GET, " + shape.name,
          0.7,
          jsonGet(shape),
          side(cluster, shape, KEYS, "GET", "s" + RANDOM));
    }
  }

  /**
   * Compares the rate of accessing one field in a large JSON document with the rate in a small one.
   * Both documents are in the same group, and both commands use the same JSON path.
   */
  private void oneField() throws Exception {
    cluster.call("JSON.SET", "{f}large", "$", items(KEYS));
    cluster.call("JSON.SET", "{f}small", "$", items(1));
    String path = "$.items[" + RANDOM + "].visit";
    String value = '"' + RANDOM + '"';
    for (Shape shape : List.of(Shape.PIPELINED, Shape.SINGLE)) {
      compare(
          "a field of 10 MB and of 1 KiB, read, " + shape.name,
          0.5,
          side(cluster, shape, KEYS, "JSON.GET", "{f}large", path),
          side(cluster, shape, 1, "JSON.GET", "{f}small", path));
      compare(
          "a field of 10 MB and of 1 KiB, written, " + shape.name,
          0.5,
          side(cluster, shape, KEYS, "JSON.SET", "{f}large", path, value),
          side(cluster, shape, 1, "JSON.SET", "{f}small", path, value));
    }
  }

  private void againstPostgres() throws Exception {
    try (Postgres postgres = new Postgres()) {
      postgres.execute(
          "CREATE TABLE docs (id int PRIMARY KEY, doc jsonb); INSERT INTO docs SELECT i, '%s' FROM generate_series(1, %d) i; ANALYZE;"
              .formatted(DOCUMENT, KEYS));
      String id = "\\set id random(1, " + KEYS + ")\n";
      // pgbench takes ":name" for a variable even in a string. The cast from text makes the server
      // parse the document each time, as it would a parameter.
      String write =
          id
              + "UPDATE docs SET doc = '"
              + DOCUMENT.replace("\":", "\": ")
              + "'::text::jsonb WHERE id = :id;";
      String read = id + "SELECT doc FROM docs WHERE id = :id;";
      double seconds = run.decimal("seconds");
      compare(
          "JSON.SET and PostgreSQL, 50 connections",
          1,
          jsonSet(Shape.MANY),
          () -> postgres.rate(write, 50, seconds));
      compare(
          "JSON.GET and PostgreSQL, 50 connections",
          1,
          jsonGet(Shape.MANY),
          () -> postgres.rate(read, 50, seconds));
    }
  }

  private void bloomFilters() throws Exception {
    int items = run.scaled(1_000_000);
    cluster.call("BF.RESERVE", "{b}filter", "0.01", "" + items);
    for (String[] pair : new String[][] {{"BF.ADD", "SADD"}, {"BF.EXISTS", "SISMEMBER"}}) {
      compare(
          pair[0] + " and " + pair[1] + ", " + Shape.PIPELINED.name,
          0.8,
          side(cluster, Shape.PIPELINED, items, pair[0], "{b}filter", RANDOM),
          side(cluster, Shape.PIPELINED, items, pair[1], "{b}set", RANDOM));
      compare(
          pair[0] + " on a filter that grew from the default size, and " + pair[1],
          0.8,
          side(cluster, Shape.PIPELINED, items, pair[0], "{b}grown", RANDOM),
          side(cluster, Shape.PIPELINED, items, pair[1], "{b}set", RANDOM));
    }
    fill(cluster, items, request -> request.add(onFilter("BF.MADD", "", request.number())));
    int batches = 1000;
    long positives =
        LongStream.range(0, batches)
            .map(
                batch ->
                    Collections.frequency(
                        cluster.call(onFilter("BF.MEXISTS", "absent", batch)), "1"))
            .sum();
    double rate = (double) positives / batches / BATCH;
    run.report(
        "false positives of a full filter", "%.4f".formatted(rate), "at most 0.01", rate <= 0.01);
  }

  private static String[] onFilter(String command, String prefix, long batch) {
    return Stream.concat(Stream.of(command, "{b}filter"), names(prefix, batch))
        .toArray(String[]::new);
  }

  private static void memory(Run run) throws Exception {
    int count = run.scaled(1_000_000);
    try (Cluster node =
        new Cluster(run, "", "--nodes", "1", "--shards", "1", "--set", "router.deadline=60s")) {
      long data = node.metric(1, "memory_data_bytes");
      long resident = Processes.residentBytes(node.pid(1));
      fill(node, count, Documents::addDocuments);
      Run.pause(3_000);
      double text = (double) count * DOCUMENT.length();
      double ratio = (node.metric(1, "memory_data_bytes") - data) / text;
      run.report(
          "memory of %,d documents, over their text".formatted(count),
          "%.2f; %.2f for the whole process"
              .formatted(ratio, (Processes.residentBytes(node.pid(1)) - resident) / text),
          "at most 1.3",
          ratio <= 1.3);
    }
  }
}
