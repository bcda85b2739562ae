package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lettuce.core.Consumer;
import io.lettuce.core.GeoArgs;
import io.lettuce.core.KeyValue;
import io.lettuce.core.ScoredValue;
import io.lettuce.core.XReadArgs.StreamOffset;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lettuce over each data type, above all with replies whose shape depends on the protocol. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
@SuppressWarnings("deprecation") // Existing applications use the older interfaces of the clients.
class LettuceTypesTest {
  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void eachType(ProtocolVersion version, Target target) {
    LettuceTest.with(
        target,
        version,
        client -> {
          RedisCommands<String, String> redis = client.connect().sync();
          hashesListsAndSets(redis);
          sortedSetsAndPlaces(redis);
          streams(redis);
          bitsAndHyperLogLogs(redis);
        });
  }

  private static void hashesListsAndSets(RedisCommands<String, String> redis) {
    assertEquals(2, redis.hset("hash", Map.of("a", "1", "b", "2")));
    assertEquals(1.5, redis.hincrbyfloat("hash", "a", 0.5));
    assertEquals(Map.of("a", "1.5", "b", "2"), redis.hgetall("hash"));
    assertEquals(redis.hgetall("hash"), redis.hscan("hash").getMap());
    assertEquals(3, redis.rpush("list", "3", "1", "2"));
    assertEquals(KeyValue.just("list", "3"), redis.blpop(0, "none", "list"));
    assertEquals(List.of("2", "1"), redis.rpop("list", 5));
    assertEquals(2, redis.sadd("set", "a", "b"));
    assertEquals(List.of(true, false), redis.smismember("set", "a", "c"));
    assertEquals(Set.of("a", "b"), redis.sunion("set", "none"));
  }

  private static void sortedSetsAndPlaces(RedisCommands<String, String> redis) {
    assertEquals(1, redis.zadd("zset", 1.5, "a"));
    assertEquals(2.5, redis.zincrby("zset", 2.5, "b"));
    assertEquals(List.of(ScoredValue.just(1.5, "a")), redis.zrangeWithScores("zset", 0, 0));
    assertEquals(ScoredValue.just(2.5, "b"), redis.bzpopmax(0, "zset").getValue());
    redis.geoadd("geo", 15.087269, 37.502669, "Catania");
    GeoArgs details = new GeoArgs().withDistance().withCoordinates();
    var near = redis.georadius("geo", 15, 37, 100, GeoArgs.Unit.km, details).getFirst();
    assertEquals(56.4413, near.getDistance());
    assertEquals(15.087269, near.getCoordinates().getX().doubleValue(), 1e-5);
  }

  @SuppressWarnings("unchecked") // Lettuce takes offsets as generic varargs
  private static void streams(RedisCommands<String, String> redis) {
    String id = redis.xadd("stream", Map.of("f", "v"));
    redis.xgroupCreate(StreamOffset.from("stream", "0"), "group");
    var read = redis.xreadgroup(Consumer.from("group", "one"), StreamOffset.lastConsumed("stream"));
    assertEquals(Map.of("f", "v"), read.getFirst().getBody());
    assertEquals(read, redis.xclaim("stream", Consumer.from("group", "two"), 0, id));
    assertEquals(Map.of("two", 1L), redis.xpending("stream", "group").getConsumerMessageCount());
    assertEquals(1, redis.xack("stream", "group", id));
  }

  private static void bitsAndHyperLogLogs(RedisCommands<String, String> redis) {
    assertEquals(0, redis.setbit("bits", 7, 1));
    assertEquals(1, redis.bitopNot("inverse", "bits"));
    assertEquals(7, redis.bitcount("inverse"));
    redis.pfadd("monday", "a", "b");
    assertEquals("OK", redis.pfmerge("week", "monday", "tuesday"));
    assertEquals(2, redis.pfcount("week"));
  }
}
