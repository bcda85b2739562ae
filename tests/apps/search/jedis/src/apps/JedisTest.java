package apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.args.SortingOrder;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.search.Document;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.FTSearchParams;
import redis.clients.jedis.search.Query;
import redis.clients.jedis.search.SearchResult;
import redis.clients.jedis.search.aggr.AggregationBuilder;
import redis.clients.jedis.search.aggr.AggregationResult;
import redis.clients.jedis.search.aggr.Reducers;
import redis.clients.jedis.search.aggr.Row;
import redis.clients.jedis.search.aggr.SortedField;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

class JedisTest {
  private static final String INDEX = "jedis";

  @ParameterizedTest
  @ValueSource(strings = {"RESP2", "RESP3"})
  void searchesAndAggregates(RedisProtocol protocol) {
    URI url = URI.create(System.getenv("REDIS_URL"));
    var config =
        DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(10_000).build();
    try (RedisClient jedis =
        RedisClient.builder()
            .hostAndPort(url.getHost(), url.getPort())
            .clientConfig(config)
            .build()) {
      jedis.ftCreate(
          INDEX,
          FTCreateParams.createParams().prefix("jedis:").filter("@price < 400"),
          TextField.of("title"),
          NumericField.of("price").sortable());
      for (int i = 0; i < 50; i++) {
        String title = i == 7 ? "green bikes and green helmets" : "green bike";
        jedis.hset("jedis:" + i, Map.of("title", title, "price", "" + 10 * i, "shop", "s" + i % 4));
      }
      jedis.ftAlter(INDEX, TagField.of("shop"));
      searches(jedis);
      aggregates(jedis);
      readsCursors(jedis);
      assertEquals("OK", jedis.ftDropIndexDD(INDEX));
      assertThrows(JedisDataException.class, () -> jedis.ftInfo(INDEX));
    }
  }

  private static void searches(RedisClient jedis) {
    assertTrue(jedis.ftList().contains(INDEX));
    Map<String, Object> info =
        Stream.generate(() -> jedis.ftInfo(INDEX))
            .limit(100)
            .filter(each -> each.get("indexing").equals(0L))
            .findFirst()
            .orElseThrow();
    assertEquals(40L, info.get("num_docs"));
    assertEquals(Set.of("s0", "s1", "s2", "s3"), jedis.ftTagVals(INDEX, "shop"));
    assertTrue(jedis.ftExplain(INDEX, new Query("green bike")).contains("INTERSECT"));
    jedis.ftAliasAdd("jedis-alias", INDEX);
    var sorted = FTSearchParams.searchParams().sortBy("price", SortingOrder.DESC).limit(1, 2);
    SearchResult found = jedis.ftSearch("jedis-alias", "@shop:{s1}", sorted);
    assertEquals(10, found.getTotalResults());
    assertEquals(
        List.of("jedis:33", "jedis:29"),
        found.getDocuments().stream().map(Document::getId).toList());
    Query marked = new Query("bike helmet").setWithScores().highlightFields("title");
    Document helmets = jedis.ftSearch(INDEX, marked).getDocuments().getFirst();
    assertEquals("green <b>bikes</b> and green <b>helmets</b>", helmets.getString("title"));
    assertTrue(helmets.getScore() > 1);
  }

  private static void aggregates(RedisClient jedis) {
    AggregationBuilder byShop =
        new AggregationBuilder("green")
            .groupBy(
                "@shop",
                Reducers.count().as("count"),
                Reducers.sum("@price").as("sum"),
                Reducers.quantile("@price", 0.5).as("median"),
                Reducers.first_value("@price", SortedField.desc("@price")).as("top"),
                Reducers.to_list("@title").as("titles"))
            .apply("@sum / @count", "mean")
            .filter("@mean > 180")
            .sortBy(2, SortedField.desc("@sum"));
    AggregationResult result = jedis.ftAggregate(INDEX, byShop);
    assertEquals(3, result.getTotalResults());
    assertEquals(2, result.getRows().size());
    assertEquals(
        Map.of(
            "shop",
            "s3",
            "count",
            "10",
            "sum",
            "2100",
            "median",
            "190",
            "top",
            "390",
            "mean",
            "210",
            "titles",
            List.of("green bike", "green bikes and green helmets")),
        result.getResults().getFirst());
  }

  private static void readsCursors(RedisClient jedis) {
    AggregationBuilder prices =
        new AggregationBuilder().sortBy(100, SortedField.asc("@price")).cursor(16);
    AggregationResult page = jedis.ftAggregate(INDEX, prices);
    List<Row> rows = new ArrayList<>(page.getRows());
    while (page.getCursorId() != 0) {
      page = jedis.ftCursorRead(INDEX, page.getCursorId(), 5);
      rows.addAll(page.getRows());
    }
    assertEquals(40, rows.size());
    assertEquals(390, rows.getLast().getLong("price"));
    long deleted = jedis.ftAggregate(INDEX, prices).getCursorId();
    assertEquals("OK", jedis.ftCursorDel(INDEX, deleted));
    assertThrows(JedisDataException.class, () -> jedis.ftCursorRead(INDEX, deleted, 1));
  }
}
