package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.tests.harness.Await;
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
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.args.GeoUnit;
import redis.clients.jedis.params.XAutoClaimParams;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.Tuple;

/** Jedis over each data type, above all with replies whose shape depends on the protocol. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class JedisTypesTest {
  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void eachType(RedisProtocol protocol, Target target) {
    var config =
        DefaultJedisClientConfig.builder()
            .protocol(protocol)
            .database(3)
            .timeoutMillis((int) Await.PATIENCE.toMillis())
            .build();
    try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", target.port()), config)) {
      hashesListsAndSets(jedis);
      sortedSetsAndPlaces(jedis);
      streams(jedis);
      bitsAndHyperLogLogs(jedis);
    }
  }

  private static void hashesListsAndSets(Jedis jedis) {
    assertEquals(2, jedis.hset("hash", Map.of("a", "1", "b", "2")));
    assertEquals(1.5, jedis.hincrByFloat("hash", "a", 0.5));
    assertEquals(2, jedis.hrandfieldWithValues("hash", 5).size());
    assertEquals("OK", jedis.restore("copy", 0, jedis.dump("hash")));
    assertEquals(Map.of("a", "1.5", "b", "2"), jedis.hgetAll("copy"));
    assertEquals(3, jedis.rpush("list", "3", "1", "2"));
    assertEquals(List.of("1", "2", "3"), jedis.sort("list"));
    assertEquals(List.of("list", "3"), jedis.blpop(0, "none", "list"));
    assertEquals(2, jedis.sadd("set", "a", "b"));
    assertEquals(2, jedis.sadd("other", "b", "c"));
    assertEquals(Set.of("b"), jedis.sinter("set", "other"));
    assertEquals(Set.of("a", "b"), jedis.spop("set", 2));
  }

  private static void sortedSetsAndPlaces(Jedis jedis) {
    assertEquals(2, jedis.zadd("zset", Map.of("a", 1.5, "b", Double.POSITIVE_INFINITY)));
    assertEquals(List.of(new Tuple("a", 1.5)), jedis.zrangeWithScores("zset", 0, 0));
    assertEquals(new Tuple("b", Double.POSITIVE_INFINITY), jedis.zpopmax("zset"));
    jedis.geoadd("geo", 13.361389, 38.115556, "Palermo");
    jedis.geoadd("geo", 15.087269, 37.502669, "Catania");
    assertEquals(166.2742, jedis.geodist("geo", "Palermo", "Catania", GeoUnit.KM));
    assertEquals(38.115556, jedis.geopos("geo", "Palermo").getFirst().getLatitude(), 1e-5);
  }

  private static void streams(Jedis jedis) {
    StreamEntryID id = jedis.xadd("stream", StreamEntryID.NEW_ENTRY, Map.of("f", "v"));
    jedis.xgroupCreate("stream", "group", new StreamEntryID(), false);
    var unread = Map.of("stream", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY);
    var read = jedis.xreadGroupAsMap("group", "one", new XReadGroupParams(), unread);
    assertEquals(Map.of("f", "v"), read.get("stream").getFirst().getFields());
    var claimed = jedis.xautoclaim("stream", "group", "two", 0, id, new XAutoClaimParams());
    assertEquals(id, claimed.getValue().getFirst().getID());
    assertEquals(Map.of("two", 1L), jedis.xpending("stream", "group").getConsumerMessageCount());
    assertEquals(2, jedis.xinfoStreamFull("stream").getGroups().getFirst().getConsumers().size());
    assertEquals(1, jedis.xack("stream", "group", id));
  }

  private static void bitsAndHyperLogLogs(Jedis jedis) {
    assertFalse(jedis.setbit("bits", 7, true));
    assertEquals(List.of(3L), jedis.bitfield("bits", "INCRBY", "u8", "0", "2"));
    jedis.pfadd("monday", "a", "b");
    jedis.pfadd("tuesday", "b", "c");
    assertEquals(3, jedis.pfcount("monday", "tuesday"));
  }
}
