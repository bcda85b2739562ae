package io.pontoon.tests.bench.everyday;

import io.pontoon.tests.bench.everyday.Row.Side;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.json.Path2;
import redis.clients.jedis.params.VAddParams;
import redis.clients.jedis.params.VSimParams;

/** The {@link Everyday} benchmarks for JSON, sketches, vector sets and arrays. */
@NullMarked
final class TypeRows {
  private static final int KEYS = 100;
  private static final int DIMENSION = 128;
  private static final int QUERIES = 10;

  private final Run run;

  /** The number of operations in a pipelined benchmark. */
  private final int steps;

  private TypeRows(Run run) {
    this.run = run;
    this.steps = run.scaled(2_000);
  }

  static List<Scene> scenes(Run run) {
    TypeRows rows = new TypeRows(run);
    return List.of(rows.json(), rows.sketches(), rows.merges(), rows.vectorSets(), rows.arrays());
  }

  private Row pipelined(
      String name, String what, ObjIntConsumer<Pipeline> use, ObjIntConsumer<Pipeline> plain) {
    return Row.of(
        name,
        "%,d pipelined %s".formatted(steps, what),
        client -> client.pipelined(steps, use),
        client -> client.pipelined(steps, plain));
  }

  private static Row single(
      String name, String description, Consumer<Pipeline> use, Consumer<Pipeline> plain) {
    return Row.of(name, description, client -> client.call(use), client -> client.call(plain));
  }

  private static String order(int number) {
    return "{\"id\":%d,\"visits\":0,\"price\":%d,\"note\":\"leave it at the front door\"}"
        .formatted(number, number % 100);
  }

  private Scene json() {
    String order = order(1);
    String orders =
        IntStream.range(0, steps).mapToObj(TypeRows::order).collect(Collectors.joining(","));
    ObjIntConsumer<Pipeline> set = (to, i) -> to.jsonSet("j" + i, Path2.ROOT_PATH, order);
    Path2 visits = Path2.of("$.visits");
    return new Scene(
        client -> {
          client.pipelined(steps, set);
          client.call(to -> to.jsonSet("orders", Path2.ROOT_PATH, "[" + orders + "]"));
        },
        pipelined("json-set", "JSON.SETs; SETs", set, (to, i) -> to.set("s" + i, order)),
        pipelined(
            "json-update",
            "JSON.NUMINCRBYs; HINCRBYs",
            (to, i) -> to.jsonNumIncrBy("j" + i, visits, 1),
            (to, i) -> to.hincrBy("h" + i, "visits", 1)),
        Row.of(
            "json-append",
            "%,d pipelined JSON.ARRAPPENDs to one array; RPUSHes".formatted(steps),
            new Side(
                client -> client.call(to -> to.jsonSet("log", Path2.ROOT_PATH, "[]")),
                c ->
                    c.pipelined(steps, (to, _) -> to.jsonArrAppend("log", Path2.ROOT_PATH, order))),
            new Side(
                client -> client.call(to -> to.del("list")),
                client -> client.pipelined(steps, (to, _) -> to.rpush("list", order)))),
        single(
            "json-filter",
            "JSON.GET with a filter over %,d objects; without".formatted(steps),
            to -> Client.send(to, "JSON.GET", "orders", "$[?(@.price<10)]"),
            to -> Client.send(to, "JSON.GET", "orders", "$")));
  }

  private Scene sketches() {
    ObjIntConsumer<Pipeline> create =
        (to, i) -> {
          to.cmsInitByDim("cms" + i, 2_000, 5);
          to.topkReserve("topk" + i, 10);
          to.tdigestCreate("digest" + i);
        };
    ObjIntConsumer<Pipeline> count = (to, i) -> to.zincrby("z" + (i % KEYS), 1, "item" + i);
    return new Scene(
        client -> client.pipelined(KEYS, create),
        pipelined(
            "bf-add",
            "BF.ADDs; SADDs",
            (to, i) -> to.bfAdd("bf" + (i % KEYS), "item" + i),
            (to, i) -> to.sadd("set" + (i % KEYS), "item" + i)),
        pipelined(
            "sketch-add",
            "CMS.INCRBYs, TOPK.ADDs and TDIGEST.ADDs; ZINCRBYs",
            (to, i) -> {
              switch (i % 3) {
                case 0 -> to.cmsIncrBy("cms" + (i % KEYS), Map.of("item" + i, 1L));
                case 1 -> to.topkAdd("topk" + (i % KEYS), "item" + i);
                default -> to.tdigestAdd("digest" + (i % KEYS), i);
              }
            },
            count));
  }

  /**
   * Merges a week of data: one t-digest of 100 latencies for each minute, and one sketch for each
   * hour.
   */
  private Scene merges() {
    int minutes = run.scaled(10_080);
    int hours = run.scaled(168);
    SplittableRandom random = new SplittableRandom(1);
    return new Scene(
        client -> {
          client.pipelined(
              minutes,
              (to, i) -> {
                to.tdigestCreate("minute:" + i);
                to.tdigestAdd("minute:" + i, random.doubles(100, 1, 500).toArray());
              });
          client.pipelined(
              hours,
              (to, i) -> {
                to.cmsInitByDim("hour:" + i, 2_000, 5);
                random.ints(100).forEach(item -> to.cmsIncrBy("hour:" + i, Map.of("" + item, 1L)));
              });
          client.call(to -> to.cmsInitByDim("hour:all", 2_000, 5));
        },
        Row.of(
            "tdigest-merge",
            "TDIGEST.MERGE of %,d digests; of 60 at a time".formatted(minutes),
            merge("minute:", minutes, minutes, (to, keys) -> to.tdigestMerge("week", keys)),
            merge("minute:", minutes, 60, (to, keys) -> to.tdigestMerge("week", keys))),
        Row.of(
            "cms-merge",
            "CMS.MERGE of %,d sketches; of 24 at a time".formatted(hours),
            merge("hour:", hours, hours, (to, keys) -> to.cmsMerge("hour:all", keys)),
            merge("hour:", hours, 24, (to, keys) -> to.cmsMerge("hour:all", keys))));
  }

  private static Side merge(
      String prefix, int sources, int batch, BiConsumer<Pipeline, String[]> command) {
    List<String> keys = IntStream.range(0, sources).mapToObj(i -> prefix + i).toList();
    return new Side(
        client -> client.call(to -> to.del("week")),
        client ->
            client.oneByOne(
                Math.ceilDiv(sources, batch),
                (to, i) ->
                    command.accept(
                        to,
                        keys.subList(i * batch, Math.min(sources, (i + 1) * batch))
                            .toArray(String[]::new))));
  }

  private Scene vectorSets() {
    int vectors = run.scaled(10_000);
    Embeddings embeddings = new Embeddings(DIMENSION);
    List<float[]> queries = IntStream.range(0, QUERIES).mapToObj(embeddings::vector).toList();
    ObjIntConsumer<Pipeline> add =
        (to, i) -> {
          VAddParams attributes = new VAddParams().setAttr("{\"shop\":" + (i % 1_000) + "}");
          to.vadd("items", embeddings.vector(QUERIES + (long) i), "item" + i, attributes);
        };
    return new Scene(
        client -> client.pipelined(vectors, add),
        Row.of(
            "vsim-filter",
            "ten VSIMs over %,d vectors with a filter that passes half; without".formatted(vectors),
            similar(queries, new VSimParams().filter(".shop < 500")),
            similar(queries, new VSimParams())),
        Row.of(
            "vsim-rare",
            "the same with a filter that passes 0.1 %; an exact search",
            similar(queries, new VSimParams().filter(".shop == 7")),
            similar(queries, new VSimParams().truth())));
  }

  private static Consumer<Client> similar(List<float[]> queries, VSimParams options) {
    return client -> client.oneByOne(QUERIES, (to, i) -> to.vsim("items", queries.get(i), options));
  }

  private Scene arrays() {
    int elements = run.scaled(50_000);
    Consumer<Pipeline> range = to -> Client.send(to, "ARGETRANGE", "a", "0", "" + (elements - 1));
    return new Scene(
        client -> client.pipelined(elements, (to, i) -> Client.send(to, "ARINSERT", "a", "" + i)),
        pipelined(
            "array-ring",
            "ARRINGs; RPUSHes with LTRIM",
            (to, i) -> Client.send(to, "ARRING", "ring" + (i % KEYS), "100", "line" + i),
            (to, i) -> {
              to.rpush("list" + (i % KEYS), "line" + i);
              to.ltrim("list" + (i % KEYS), -100, -1);
            }),
        single(
            "array-sum",
            "AROP SUM of %,d elements; ARGETRANGE".formatted(elements),
            to -> Client.send(to, "AROP", "a", "0", "" + elements, "SUM"),
            range),
        single(
            "array-grep",
            "ARGREP of them with a regular expression; ARGETRANGE",
            to -> Client.send(to, "ARGREP", "a", "0", "" + elements, "RE", "^4.*04$"),
            range));
  }
}
