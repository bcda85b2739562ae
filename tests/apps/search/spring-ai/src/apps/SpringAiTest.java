package apps;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

class SpringAiTest {
  /** A fake embedding model: the number in a text is taken as an angle on a circle. */
  private static final class Circle implements EmbeddingModel {
    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<String> texts = request.getInstructions();
      return new EmbeddingResponse(
          IntStream.range(0, texts.size())
              .mapToObj(i -> new Embedding(at(texts.get(i)), i))
              .toList());
    }

    @Override
    public float[] embed(Document document) {
      return at(document.getText());
    }

    @Override
    public int dimensions() {
      return 4;
    }

    private static float[] at(String text) {
      double angle = Double.parseDouble(text) / 20;
      return new float[] {(float) Math.cos(angle), (float) Math.sin(angle), 0, 0};
    }
  }

  @ParameterizedTest
  @EnumSource(RedisVectorStore.Algorithm.class)
  void findsFiltersAndDeletes(RedisVectorStore.Algorithm algorithm) {
    URI server = URI.create(System.getenv("REDIS_URL"));
    try (RedisClient jedis =
        RedisClient.builder()
            .hostAndPort(server.getHost(), server.getPort())
            .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(10_000).build())
            .build()) {
      RedisVectorStore store =
          RedisVectorStore.builder(jedis, new Circle())
              .indexName("spring-ai-" + algorithm)
              .prefix("spring-ai-" + algorithm + ":")
              .vectorAlgorithm(algorithm)
              .metadataFields(
                  MetadataField.tag("country"),
                  MetadataField.numeric("year"),
                  MetadataField.text("note"))
              .initializeSchema(true)
              .build();
      store.afterPropertiesSet();
      store.afterPropertiesSet();
      store.add(IntStream.range(0, 60).mapToObj(SpringAiTest::document).toList());

      assertEquals(List.of("20", "21", "19"), ids(store, request()));
      assertEquals(List.of("20", "21"), ids(store, request().similarityThreshold(0.9995)));
      assertEquals(
          List.of("21", "19", "23"), ids(store, request().filterExpression("country == 'NL'")));
      assertEquals(
          List.of("20", "22", "18"), ids(store, request().filterExpression("country nin ['NL']")));
      assertEquals(
          List.of("30", "32", "34"),
          ids(store, request().filterExpression("country != 'NL' && year >= 2030")));
      assertEquals(
          List.of("7", "50", "51"),
          ids(store, request().filterExpression("note == 'rare' || year > 2049")));
      Document best = store.similaritySearch(request().build()).getFirst();
      assertEquals("BG", best.getMetadata().get("country"));
      assertEquals((1 + Math.cos(0.2 / 20)) / 2, best.getScore(), 1e-6);

      store.delete(List.of("20"));
      store.delete("year == 2021");
      store.add(List.of(new Document("59", "20.3", Map.of())));
      assertEquals(List.of("59", "19", "22"), ids(store, request()));
      jedis.ftDropIndexDD("spring-ai-" + algorithm);
    }
  }

  private static Document document(int i) {
    return new Document(
        String.valueOf(i),
        String.valueOf(i),
        Map.of(
            "country",
            i % 2 == 0 ? "BG" : "NL",
            "year",
            2000 + i,
            "note",
            i == 7 ? "rare" : "common"));
  }

  private static SearchRequest.Builder request() {
    return SearchRequest.builder().query("20.2").topK(3);
  }

  private static List<String> ids(RedisVectorStore store, SearchRequest.Builder request) {
    return store.similaritySearch(request.build()).stream().map(Document::getId).toList();
  }
}
