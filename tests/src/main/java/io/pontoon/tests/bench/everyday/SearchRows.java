package io.pontoon.tests.bench.everyday;

import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.args.SortingOrder;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.FTSearchParams;
import redis.clients.jedis.search.aggr.AggregationBuilder;
import redis.clients.jedis.search.aggr.Reducers;
import redis.clients.jedis.search.aggr.SortedField;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/** The {@link Everyday} benchmarks for searches and aggregations over a shop's products. */
@NullMarked
final class SearchRows {
  private static final String INDEX = "products";
  private static final int TITLE_WORDS = 6;

  private SearchRows() {}

  static List<Scene> scenes(Run run) {
    int products = run.scaled(50_000);
    Consumer<Client> word = search("product", new FTSearchParams());
    Consumer<Client> total =
        aggregate(new AggregationBuilder().groupBy(List.of(), List.of(Reducers.sum("@price"))));
    return List.of(
        new Scene(
            client -> fill(client, products),
            Row.of(
                "ft-filter",
                "a word in all %,d documents, with tags and a range; alone".formatted(products),
                search("product @brand:{b1|b2|b3} @price:[100 800]", new FTSearchParams()),
                word),
            Row.of(
                "ft-sortby",
                "that word with SORTBY, from row 1,000; alone",
                search(
                    "product",
                    new FTSearchParams().sortBy("price", SortingOrder.DESC).limit(1_000, 10)),
                word),
            Row.of(
                "ft-prefix",
                "a prefix of all other words; that word",
                search("wo*", new FTSearchParams()),
                word),
            Row.of(
                "ft-groupby",
                "GROUPBY into 50 groups with an average and a median; one sum",
                aggregate(
                    new AggregationBuilder()
                        .groupBy(
                            "@brand", Reducers.avg("@price"), Reducers.quantile("@price", 0.5))),
                total),
            Row.of(
                "ft-top-groups",
                "the best ten of %,d groups; one sum".formatted(Math.ceilDiv(products, 10)),
                aggregate(
                    new AggregationBuilder()
                        .groupBy("@seller", Reducers.sum("@price").as("sum"))
                        .sortBy(10, SortedField.desc("@sum"))),
                total)));
  }

  private static void fill(Client client, int products) {
    client.call(
        to ->
            to.ftCreate(
                INDEX,
                new FTCreateParams().prefix("product:"),
                List.of(
                    TextField.of("title"),
                    TagField.of("brand").sortable(),
                    TagField.of("seller").sortable(),
                    NumericField.of("price").sortable())));
    SplittableRandom random = new SplittableRandom(1);
    client.pipelined(products, (to, i) -> add(to, i, products, random));
  }

  private static void add(Pipeline to, int number, int products, SplittableRandom random) {
    String title =
        random
            .ints(TITLE_WORDS, 0, products)
            .mapToObj(word -> "word" + word)
            .collect(Collectors.joining(" ", "product ", ""));
    to.hset(
        "product:" + number,
        Map.of(
            "title", title,
            "brand", "b" + random.nextInt(50),
            "seller", "s" + (number / 10),
            "price", "" + random.nextInt(1_000)));
  }

  private static Consumer<Client> search(String query, FTSearchParams options) {
    return client -> client.call(to -> to.ftSearch(INDEX, query, options));
  }

  private static Consumer<Client> aggregate(AggregationBuilder steps) {
    return client -> client.call(to -> to.ftAggregate(INDEX, steps));
  }
}
