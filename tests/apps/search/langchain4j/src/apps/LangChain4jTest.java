package apps;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.langchain4j.community.store.embedding.redis.RedisEmbeddingStore;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

class LangChain4jTest {
  @Test
  void findsFiltersAndRemoves() {
    try (JedisPooled jedis = new JedisPooled(URI.create(System.getenv("REDIS_URL")), 10_000)) {
      RedisEmbeddingStore store =
          RedisEmbeddingStore.builder()
              .unifiedJedis(jedis)
              .indexName("langchain4j")
              .prefix("langchain4j:")
              .dimension(4)
              .metadataConfig(
                  Map.of(
                      "color", TagField.of("$.color").as("color"),
                      "age", NumericField.of("$.age").as("age"),
                      "name", TextField.of("$.name").as("name")))
              .build();
      List<Integer> all = IntStream.range(0, 60).boxed().toList();
      store.addAll(
          all.stream().map(String::valueOf).toList(),
          all.stream().map(i -> embedding(i)).toList(),
          all.stream().map(LangChain4jTest::segment).toList());

      EmbeddingMatch<TextSegment> best = matches(store, null).getFirst();
      assertEquals("text 20", best.embedded().text());
      assertEquals("blue", best.embedded().metadata().getString("color"));
      assertEquals(embedding(20), best.embedding());
      assertEquals((1 + Math.cos(0.2 / 20)) / 2, best.score(), 1e-6);
      assertEquals(List.of("20", "21", "19"), ids(store, null));
      assertEquals(List.of("21", "19", "23"), ids(store, metadataKey("color").isEqualTo("red")));
      assertEquals(
          List.of("20", "22", "18"), ids(store, metadataKey("color").isNotIn("red", "green")));
      assertEquals(List.of("7"), ids(store, metadataKey("name").isEqualTo("Klaus Heisler")));
      Filter old = metadataKey("age").isGreaterThan(31);
      assertEquals(
          List.of("33", "35", "37"),
          ids(store, old.and(metadataKey("color").isNotEqualTo("blue"))));
      assertEquals(
          List.of("32", "33", "7"), ids(store, old.or(metadataKey("name").isIn("Klaus Heisler"))));

      store.removeAll(List.of("20"));
      store.removeAll(metadataKey("age").isEqualTo(21));
      assertEquals(List.of("19", "22", "18"), ids(store, null));
      store.removeAll();
      assertEquals(List.of(), ids(store, null));
    }
  }

  private static Embedding embedding(double position) {
    return Embedding.from(
        new float[] {(float) Math.cos(position / 20), (float) Math.sin(position / 20), 0, 0});
  }

  private static TextSegment segment(int i) {
    return TextSegment.from(
        "text " + i,
        new Metadata()
            .put("color", i % 2 == 0 ? "blue" : "red")
            .put("age", i)
            .put("name", i == 7 ? "Klaus Heisler" : "Heisler Klaus"));
  }

  private static List<EmbeddingMatch<TextSegment>> matches(
      RedisEmbeddingStore store, Filter filter) {
    var request = EmbeddingSearchRequest.builder().queryEmbedding(embedding(20.2)).maxResults(3);
    return store.search(request.filter(filter).build()).matches();
  }

  private static List<String> ids(RedisEmbeddingStore store, Filter filter) {
    return matches(store, filter).stream().map(EmbeddingMatch::embeddingId).toList();
  }
}
