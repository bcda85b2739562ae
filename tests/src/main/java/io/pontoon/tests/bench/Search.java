package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Postgres;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The workload {@code search}. Further benchmarks of it are in {@link VectorRows} and {@link
 * SearchOutages}.
 */
@NullMarked
final class Search {
  static final Workload WORKLOAD =
      new Workload(
          "search",
          "rows=tags,vectors,restart,replaced,texts,indexes,memory,rolling groups=1,6,24 nodes=1"
              + " lanes=1 scale=1 dimension=768 construction=200 rounds=3 seconds=3 redis="
              + " postgres= library= warm-up=30",
          """
          FT.SEARCH beside Redis's vector sets and PostgreSQL, with its targets, in 25 min
          Use ops/bench/search.sh, which installs the peers; --redis and --postgres name their
          directories, and a peer without one is left out. A cluster has --nodes with --lanes
          each, and a router. It is split into each number of --groups while it answers queries.
          The --rows are:
            tags      two backfills of a million hashes; GET beside queries of all of them;
                      then a tag and a range, sorted, top 10, also by ioredis on one connection
            vectors   100,000 clustered vectors in graphs with M 16; each server gets the least
                      ef with a recall@10 of 0.95, and 8 connections; filters; memory
            restart   the time until a killed node has its graphs again; needs vectors
            replaced  recall after half of the vectors were replaced; needs vectors
            texts     queries during a bulk load of long texts, and during FT.ALTER
            indexes   a node's start with 1,000 indexes, and with one over the same documents
            memory    the memory at OOM, and after a burst with eviction
            rolling   queries while three nodes with a million documents restart in turn
          Sizes are multiplied by --scale. After --warm-up seconds, servers take turns for --rounds
          of --seconds each; rates are medians.
          """,
          Search::measure);

  private static final int TAGS = 100;
  private static final int PRICES = 1_000_000;
  private static final int RANGE = PRICES / 10;
  private static final int BATCH = 100;
  private static final int CONNECTIONS = 8;

  private Search() {}

  private static void measure(Run run) throws Exception {
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    if (wants(run, "tags")) {
      try (Postgres postgres = postgres(run)) {
        if (postgres != null) {
          fill(postgres, run.scaled(1_000_000));
        }
        tags(run, postgres);
      }
    }
    if (wants(run, "vectors")) {
      new VectorRows(run).measure();
    }
    new SearchOutages(run).measure();
  }

  static boolean wants(Run run, String row) {
    return List.of(run.text("rows").split("[ ,]+", -1)).contains(row);
  }

  static @Nullable Postgres postgres(Run run) throws IOException, InterruptedException {
    String home = run.text("postgres");
    return home.isEmpty() ? null : new Postgres(Path.of(home, "bin"), "-c shared_buffers=2GB");
  }

  static Cluster cluster(Run run, int groups) throws Exception {
    String options =
        "--nodes %s --shards %d --set lanes=%s --set router.deadline=60s"
            .formatted(run.text("nodes"), groups, run.text("lanes"));
    return new Cluster(run, "", options.split(" ", -1));
  }

  /** Adds groups, and reports the queries that run while their slots move. */
  static void grow(Cluster cluster, int from, int to, Load.Source query) throws Exception {
    if (to > from) {
      SearchOutages.during(
          cluster,
          "a split into " + to + " groups",
          query,
          () -> {
            cluster.call("SHARDS", "ADD", "" + (to - from));
            Run.pause(2_000);
            Run.require(
                "the split", 500, () -> cluster.call("REBALANCE", "STATUS").contains("balanced"));
          });
    }
  }

  static String name(String row, int groups) {
    return row + (groups == 1 ? ", one group" : ", " + groups + " groups");
  }

  /** Sends one command for each number below {@code count}, a batch at a time. */
  static void fill(int port, int count, int batch, Writes writes) throws IOException {
    Load.Source source =
        request -> {
          int first = (int) request.number() * batch;
          for (int number = first; number < Math.min(count, first + batch); number++) {
            writes.add(request, number);
          }
        };
    Load load =
        Load.to(port).connections(4).requests(Math.ceilDiv(count, batch)).start(source).join();
    if (load.errors() > 0) {
      throw new IOException("a command has failed" + load.firstError());
    }
  }

  interface Writes {
    void add(Load.Request request, int number);
  }

  static void create(Cluster cluster, String schema) throws IOException {
    List<String> reply =
        cluster.call(("FT.CREATE idx PREFIX 1 doc: SCHEMA " + schema).split(" ", -1));
    if (!reply.equals(List.of("OK"))) {
      throw new IOException("FT.CREATE: " + reply);
    }
  }

  /** Whether {@code FT.INFO} has this value for a name. */
  static boolean reports(Cluster cluster, String name, long value) {
    List<String> info = cluster.call("FT.INFO", "idx");
    return info.contains(name) && info.get(info.indexOf(name) + 1).equals("" + value);
  }

  private static long price(long number) {
    return number * 2_654_435_761L % 4_294_967_291L % PRICES;
  }

  private static void fill(Postgres postgres, int count) throws IOException, InterruptedException {
    postgres.execute(
        """
        CREATE TABLE docs (id int PRIMARY KEY, tag text, price int, note text);
        INSERT INTO docs SELECT i, 't' || i %% %d, i * 2654435761 %% 4294967291 %% %d, 'item ' || i
          FROM generate_series(0, %d) i;
        CREATE INDEX ON docs (tag, price);
        VACUUM ANALYZE;
        CHECKPOINT;
        """
            .formatted(TAGS, PRICES, count - 1));
  }

  static void fillTagged(Cluster cluster, int count) throws IOException {
    fill(
        cluster.port,
        count,
        BATCH,
        (request, i) ->
            request.add(
                "HSET",
                "doc:" + i,
                "tag",
                "t" + i % TAGS,
                "price",
                "" + price(i),
                "note",
                "item " + i));
  }

  private static void tags(Run run, @Nullable Postgres postgres) throws Exception {
    int count = run.scaled(1_000_000);
    int groups = run.numbers("groups").getFirst();
    try (Cluster cluster = cluster(run, groups)) {
      fillTagged(cluster, count);
      backfill(cluster, "the first", groups, count);
      cluster.call("FT.DROPINDEX", "idx");
      backfill(cluster, "a second", groups, count);
      run.report(
          "index memory",
          cluster.metric(1, "search_index_bytes") / count + " bytes a document",
          "",
          true);
      broadQueries(cluster, groups, run.number("rounds") * run.decimal("seconds"));
      for (int next : run.numbers("groups")) {
        grow(cluster, groups, next, tagAndRange("WITHCOUNT"));
        groups = next;
        selectiveQueries(cluster, groups, "WITHCOUNT", postgres);
        selectiveQueries(cluster, groups, "WITHOUTCOUNT", postgres);
        library(cluster, groups);
      }
    }
  }

  private static void selectiveQueries(
      Cluster cluster, int groups, String total, @Nullable Postgres postgres) throws Exception {
    Run run = cluster.run;
    double seconds = run.decimal("seconds");
    query(cluster, total, CONNECTIONS, run.decimal("warm-up"));
    Sample single = query(cluster, total, 1, seconds);
    run.report(
        name("tag and range, top 10, " + total, groups),
        "p50 %.2f ms, p99 %.2f ms".formatted(single.millis(0.5), single.millis(0.99)),
        "p99 below 5 ms",
        single.millis(0.99) < 5);
    if (postgres != null) {
      String script = pgbenchScript(total.equals("WITHCOUNT"));
      Rates rates =
          Rates.alternate(
              1,
              run.number("rounds"),
              () -> query(cluster, total, CONNECTIONS, seconds).rate(),
              () -> postgres.rate(script, CONNECTIONS, seconds));
      run.report(
          name("the same and PostgreSQL", groups),
          rates.toString(),
          "at least 0.7",
          rates.ratio() >= 0.7);
    }
  }

  private static void library(Cluster cluster, int groups) throws Exception {
    Run run = cluster.run;
    if (!run.text("library").isEmpty()) {
      String rates =
          Processes.output(
              "node",
              run.text("library"),
              "" + cluster.port,
              run.text("rounds"),
              run.text("seconds"));
      run.report(name("ioredis, 32 callers on one connection", groups), rates.strip(), "", true);
    }
  }

  /**
   * The pgbench script of the query. If {@code counts} is true, it also returns the number of all
   * matches.
   */
  private static String pgbenchScript(boolean counts) {
    String matches = "FROM docs WHERE tag = 't' || :tag::int AND price BETWEEN :low AND :high";
    return """
    \\set tag random(0, %d)
    \\set low random(0, %d)
    \\set high :low + %d
    SELECT *%s %s ORDER BY price LIMIT 10;
    """
        .formatted(
            TAGS - 1,
            PRICES - RANGE,
            RANGE,
            counts ? ", (SELECT count(*) " + matches + ")" : "",
            matches);
  }

  private static void backfill(Cluster cluster, String which, int groups, int count)
      throws Exception {
    Load.Source get = request -> request.add("GET", "absent" + request.number());
    Load.to(cluster.port).measure(3, get);
    try (Load reads = Load.to(cluster.port).rate(200, 0).start(get)) {
      Run.pause(2_000);
      double idle = reads.take().millis(0.99);
      double began = Run.seconds();
      create(cluster, "tag TAG price NUMERIC SORTABLE");
      Run.require("the backfill", 100, () -> reports(cluster, "indexing", 0));
      double rate = count / (Run.seconds() - began) / Math.min(groups, cluster.run.number("lanes"));
      double busy = reads.take().millis(0.99);
      if (!reports(cluster, "num_docs", count)) {
        throw new IOException("documents are missing: " + cluster.call("FT.INFO", "idx"));
      }
      cluster.run.report(
          name(which + " backfill, for each lane", groups),
          "%,.0f documents a second".formatted(rate),
          "at least 50,000",
          rate >= 50_000);
      cluster.run.report(
          name("p99 of GET before and during it", groups),
          "%.1f and %.1f ms".formatted(idle, busy),
          "up by less than 5 ms",
          busy < idle + 5);
    }
  }

  /** Two connections sort or group all documents without a pause, while a third one reads. */
  private static void broadQueries(Cluster cluster, int groups, double seconds) throws Exception {
    List<String> queries =
        List.of(
            "FT.SEARCH idx * SORTBY price LIMIT 0 1000",
            "FT.AGGREGATE idx * GROUPBY 1 @tag REDUCE AVG 1 @price AS mean");
    Load.Source broad =
        request -> request.add(queries.get((int) (request.number() % 2)).split(" ", -1));
    Load.Source get = request -> request.add("GET", "absent" + request.number());
    Load.to(cluster.port).connections(2).measure(seconds, broad);
    try (Load reads = Load.to(cluster.port).rate(200, 0).start(get)) {
      Sample load = Load.to(cluster.port).connections(2).measure(seconds, broad);
      Sample delayed = reads.take();
      if (load.errors() > 0) {
        throw new IOException("a query has failed" + load.firstError());
      }
      cluster.run.report(
          name("GET during queries of all documents", groups),
          "p50 %.1f ms, p99 %.1f ms; a query takes %.0f ms"
              .formatted(delayed.millis(0.5), delayed.millis(0.99), load.millis(0.5)),
          "p99 below 5 ms",
          delayed.millis(0.99) < 5);
    }
  }

  static Load.Source tagAndRange(String total) {
    return request -> {
      int low = request.random.nextInt(PRICES - RANGE);
      String query =
          "@tag:{t" + request.random.nextInt(TAGS) + "} @price:[" + low + " " + (low + RANGE) + "]";
      request.add("FT.SEARCH", "idx", query, "SORTBY", "price", total, "DIALECT", "2");
    };
  }

  private static Sample query(Cluster cluster, String total, int connections, double seconds)
      throws IOException {
    Sample sample =
        Load.to(cluster.port).connections(connections).measure(seconds, tagAndRange(total));
    if (sample.errors() > 0) {
      throw new IOException("a query has failed" + sample.firstError());
    }
    return sample;
  }
}
