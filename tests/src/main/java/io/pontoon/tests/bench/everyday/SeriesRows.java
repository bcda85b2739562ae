package io.pontoon.tests.bench.everyday;

import static redis.clients.jedis.timeseries.AggregationType.AVG;

import io.pontoon.tests.bench.everyday.Row.Side;
import io.pontoon.tests.bench.harness.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.timeseries.TSAlterParams;
import redis.clients.jedis.timeseries.TSCreateParams;
import redis.clients.jedis.timeseries.TSGetParams;
import redis.clients.jedis.timeseries.TSMGetParams;
import redis.clients.jedis.timeseries.TSMRangeParams;
import redis.clients.jedis.timeseries.TSRangeParams;

/** The {@link Everyday} benchmarks for time series. */
@NullMarked
final class SeriesRows {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final int SAMPLES_PER_HOUR = 3_600;
  private static final int MADD_KEYS = 10;
  private static final double VALUE = 20.5;

  private final Run run;
  private final int series;

  /** The timestamp of the latest scrape. */
  private long now;

  private SeriesRows(Run run) {
    this.run = run;
    this.series = Math.ceilDiv(run.scaled(500), MADD_KEYS) * MADD_KEYS;
  }

  static List<Scene> scenes(Run run) {
    SeriesRows rows = new SeriesRows(run);
    return List.of(rows.openBuckets(), rows.endingBuckets(), rows.backfills(), rows.dashboards());
  }

  /** Runs commands on each series with a prefix, in pipelines. */
  private Consumer<Client> onAll(String prefix, BiConsumer<Pipeline, String> commands) {
    return client -> client.pipelined(series, (to, i) -> commands.accept(to, prefix + i));
  }

  private Consumer<Client> createWithRules(long bucket) {
    Consumer<Client> rewind = _ -> now = 0;
    return rewind
        .andThen(onAll("plain:", Pipeline::tsCreate))
        .andThen(onAll("ruled:", Pipeline::tsCreate))
        .andThen(onAll("avg:ruled:", Pipeline::tsCreate))
        .andThen(onAll("ruled:", (to, key) -> to.tsCreateRule(key, "avg:" + key, AVG, bucket)))
        .andThen(scrape("plain:", 1))
        .andThen(scrape("ruled:", 1));
  }

  private Consumer<Client> scrape(String prefix, long interval) {
    return after(interval, onAll(prefix, (to, key) -> to.tsAdd(key, now, VALUE)));
  }

  private Consumer<Client> after(long interval, Consumer<Client> work) {
    return client -> {
      now += interval;
      work.accept(client);
    };
  }

  private Row withRules(String name, String what, Function<String, Consumer<Client>> byPrefix) {
    String description = "%s on %,d series with a rule; without".formatted(what, series);
    return Row.of(name, description, byPrefix.apply("ruled:"), byPrefix.apply("plain:"));
  }

  private Scene openBuckets() {
    BiConsumer<Pipeline, String> addAndExpire =
        (to, key) -> {
          to.tsAdd(key, now, VALUE);
          to.expire(key, 3_600);
        };
    BiConsumer<Pipeline, String> latest =
        (to, key) ->
            to.tsGet(key.startsWith("ruled:") ? "avg:" + key : key, new TSGetParams().latest());
    return new Scene(
        createWithRules(DAY),
        withRules("ts-add", "TS.ADD", prefix -> scrape(prefix, 1)).atMost(2),
        withRules("ts-get-latest", "TS.GET LATEST", prefix -> onAll(prefix, latest)).atMost(2),
        withRules("ts-info", "TS.INFO", prefix -> onAll(prefix, Pipeline::tsInfo)).atMost(2),
        Row.of(
                "ts-madd",
                "TS.MADD of ten keys; ten TS.ADDs, both pipelined",
                after(1, client -> client.pipelined(series / MADD_KEYS, this::addToTenKeys)),
                scrape("plain:", 1))
            .atMost(1.5)
            .inProcessorTime(),
        withRules("ts-add-expire", "TS.ADD and EXPIRE", p -> after(1, onAll(p, addAndExpire)))
            .atMost(2),
        Row.of(
            "ts-createrule",
            "%,d TS.CREATERULEs; TS.ALTERs".formatted(series),
            new Side(
                onAll("ruled:", (to, key) -> to.tsDeleteRule(key, "avg:" + key)),
                onAll("ruled:", (to, key) -> to.tsCreateRule(key, "avg:" + key, AVG, DAY))),
            new Side(
                _ -> {},
                onAll(
                    "plain:", (to, key) -> to.tsAlter(key, new TSAlterParams().retention(DAY))))));
  }

  private void addToTenKeys(Pipeline to, int batch) {
    addAll(to, MADD_KEYS, i -> "plain:" + (batch * MADD_KEYS + i), _ -> now);
  }

  private static void addAll(
      Pipeline to, int count, IntFunction<String> key, IntToLongFunction timestamp) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      words.addAll(List.of(key.apply(i), "" + timestamp.applyAsLong(i), "" + VALUE));
    }
    Client.send(to, "TS.MADD", words.toArray(String[]::new));
  }

  private Scene endingBuckets() {
    int scrapes = 6;
    return new Scene(
        createWithRules(MINUTE),
        withRules(
            "ts-buckets-end",
            "six scrapes, of which one ends a bucket,",
            prefix ->
                client -> {
                  for (int i = 0; i < scrapes; i++) {
                    scrape(prefix, MINUTE / scrapes).accept(client);
                  }
                }));
  }

  private Scene backfills() {
    int samples = run.scaled(24 * SAMPLES_PER_HOUR);
    String late = "%,d late samples at 1 Hz with hourly and daily rules";
    return new Scene(
        _ -> {},
        Row.of(
            "ts-backfill",
            late.formatted(samples) + "; without rules",
            backfill(samples, true, SeriesRows::addByHour),
            backfill(samples, false, SeriesRows::addByHour)),
        linearBackfill("ts-backfill-linear", late, samples, SeriesRows::addByHour),
        linearBackfill(
            "ts-backfill-adds",
            late + ", as pipelined TS.ADDs",
            samples,
            (client, count) -> client.pipelined(count, SeriesRows::addLate)),
        linearBackfill(
            "ts-backfill-expire",
            late + ", as pipelined TS.ADDs with EXPIRE",
            samples,
            (client, count) ->
                client.pipelined(
                    count,
                    (to, i) -> {
                      addLate(to, i);
                      to.expire("sensor", 3_600);
                    })));
  }

  private static Row linearBackfill(
      String name, String description, int samples, ObjIntConsumer<Client> add) {
    return Row.linear(name, description, samples, count -> backfill(count, true, add));
  }

  private static void addLate(Pipeline to, int second) {
    to.tsAdd("sensor", second * SECOND, VALUE);
  }

  /** Sends one TS.MADD for each hour of samples. */
  private static void addByHour(Client client, int samples) {
    client.oneByOne(
        Math.ceilDiv(samples, SAMPLES_PER_HOUR),
        (to, hour) ->
            addAll(
                to,
                Math.min(SAMPLES_PER_HOUR, samples - hour * SAMPLES_PER_HOUR),
                _ -> "sensor",
                i -> hour * HOUR + i * SECOND));
  }

  /** Adds old samples to a series that already has a sample from a later day. */
  private static Side backfill(int samples, boolean hasRules, ObjIntConsumer<Client> add) {
    Consumer<Pipeline> create =
        to -> {
          List.of("sensor", "hourly", "daily").forEach(to::tsCreate);
          if (hasRules) {
            to.tsCreateRule("sensor", "hourly", AVG, HOUR);
            to.tsCreateRule("sensor", "daily", AVG, DAY);
          }
          to.tsAdd("sensor", samples * SECOND + DAY, VALUE);
        };
    return new Side(
        client -> {
          client.flush();
          client.call(create);
        },
        client -> add.accept(client, samples));
  }

  /**
   * The queries of a dashboard. Each series has an hour of samples at intervals of ten seconds, and
   * is labelled with one of ten zones.
   */
  private Scene dashboards() {
    BiConsumer<Pipeline, String> create =
        (to, key) -> {
          String zone = key.substring(key.length() - 1);
          to.tsCreate(key, new TSCreateParams().label("metric", "cpu").label("zone", zone));
          addAll(to, 360, _ -> key, i -> i * SECOND * 10);
        };
    TSRangeParams minutes = new TSRangeParams(0, HOUR).aggregation(AVG, MINUTE);
    Consumer<Client> ranges = onAll("cpu:", (to, key) -> to.tsRange(key, minutes));
    return new Scene(
        onAll("cpu:", create),
        Row.of(
            "ts-mget",
            "TS.MGET of %,d series; pipelined TS.GETs".formatted(series),
            client -> client.call(to -> to.tsMGet(new TSMGetParams(), "metric=cpu")),
            onAll("cpu:", Pipeline::tsGet)),
        Row.of(
            "ts-mrange",
            "TS.MRANGE of their averages by minute; pipelined TS.RANGEs",
            client -> client.call(to -> to.tsMRange(averages())),
            ranges),
        Row.of(
            "ts-rollup",
            "the same with GROUPBY; pipelined TS.RANGEs",
            client -> client.call(to -> to.tsMRange(averages().groupBy("zone", "max"))),
            ranges));
  }

  private static TSMRangeParams averages() {
    return new TSMRangeParams(0, HOUR).aggregation(AVG, MINUTE).filter("metric=cpu");
  }
}
