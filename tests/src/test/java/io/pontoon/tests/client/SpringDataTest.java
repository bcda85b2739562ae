package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.data.geo.Point;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.RecordId;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.ZSetOperations.TypedTuple;

/** Spring Data Redis over each data type, on Lettuce as Spring Boot has it. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@Tag("long")
class SpringDataTest {
  private LettuceConnectionFactory connections;
  private StringRedisTemplate redis;

  @BeforeEach
  void connect(Target target) {
    connections = new LettuceConnectionFactory("127.0.0.1", target.port());
    connections.start();
    redis = new StringRedisTemplate(connections);
  }

  @AfterEach
  void disconnect() {
    connections.destroy();
  }

  @Test
  void stringsBitsAndHyperLogLogs() {
    assertTrue(redis.opsForValue().setIfAbsent("string", "1", Duration.ofDays(1)));
    assertEquals(2, redis.opsForValue().increment("string"));
    assertFalse(redis.opsForValue().setBit("bits", 7, true));
    assertTrue(redis.opsForValue().getBit("bits", 7));
    redis.opsForHyperLogLog().add("monday", "a", "b");
    assertEquals(2, redis.opsForHyperLogLog().union("week", "monday"));
    try (var keys = redis.scan(ScanOptions.NONE)) {
      assertEquals(List.of("bits", "monday", "string", "week"), keys.stream().sorted().toList());
    }
  }

  @Test
  void hashesListsAndSets() {
    redis.opsForHash().putAll("hash", Map.of("a", "1", "b", "2"));
    assertEquals(3, redis.opsForHash().increment("hash", "a", 2));
    assertEquals(Map.of("a", "3", "b", "2"), redis.opsForHash().entries("hash"));
    assertEquals(3, redis.opsForList().rightPushAll("list", "a", "b", "c"));
    assertEquals("c", redis.opsForList().rightPopAndLeftPush("list", "taken", Await.PATIENCE));
    assertEquals(List.of("a", "b"), redis.opsForList().range("list", 0, -1));
    redis.opsForSet().add("set", "a", "b");
    redis.opsForSet().add("other", "b", "c");
    assertEquals(1, redis.opsForSet().intersectAndStore("set", "other", "both"));
    assertEquals(Set.of("b"), redis.opsForSet().members("both"));
  }

  @Test
  void sortedSetsAndPlaces() {
    redis.opsForZSet().add("zset", Set.of(TypedTuple.of("a", 1.5), TypedTuple.of("b", 2.0)));
    assertEquals(Set.of("b"), redis.opsForZSet().rangeByScore("zset", 2, 9));
    assertEquals(TypedTuple.of("a", 1.5), redis.opsForZSet().popMin("zset"));
    redis.opsForGeo().add("geo", new Point(13.361389, 38.115556), "Palermo");
    redis.opsForGeo().add("geo", new Point(15.087269, 37.502669), "Catania");
    assertEquals(166274.1516, redis.opsForGeo().distance("geo", "Palermo", "Catania").getValue());
  }

  @Test
  @SuppressWarnings("unchecked") // Spring takes offsets as generic varargs
  void streams() {
    var streams = redis.opsForStream();
    streams.createGroup("stream", "group");
    RecordId id = streams.add("stream", Map.of("f", "v"));
    var unread = StreamOffset.create("stream", ReadOffset.lastConsumed());
    assertEquals(
        Map.of("f", "v"),
        streams.read(Consumer.from("group", "one"), unread).getFirst().getValue());
    assertEquals(1, streams.pending("stream", "group").getTotalPendingMessages());
    assertEquals(id.getValue(), streams.info("stream").lastGeneratedId());
    assertEquals(1, streams.acknowledge("stream", "group", id));
  }
}
