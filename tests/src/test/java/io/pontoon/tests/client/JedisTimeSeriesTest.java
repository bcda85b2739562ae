package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.timeseries.AggregationType;
import redis.clients.jedis.timeseries.TSAlterParams;
import redis.clients.jedis.timeseries.TSCreateParams;
import redis.clients.jedis.timeseries.TSElement;
import redis.clients.jedis.timeseries.TSMGetParams;

/** Jedis with every time series command that it has. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class JedisTimeSeriesTest {
  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void everyCommand(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = JedisModulesTest.connect(target, protocol)) {
      jedis.tsCreate("raw", TSCreateParams.createParams().labels(Map.of("room", "a")));
      jedis.tsAlter("raw", TSAlterParams.alterParams().retention(1000));
      jedis.tsCreate("sums");
      assertEquals("OK", jedis.tsCreateRule("raw", "sums", AggregationType.SUM, 10));
      assertEquals(1, jedis.tsAdd("raw", 1, 0.5));
      @SuppressWarnings("unchecked") // Jedis's method has generic varargs.
      List<Long> added = jedis.tsMAdd(Map.entry("raw", new TSElement(2, 2)));
      assertEquals(List.of(2L), added);
      assertEquals(11, jedis.tsIncrBy("raw", 3, 11));
      assertEquals(12, jedis.tsDecrBy("raw", 1, 12));
      assertEquals(new TSElement(0, 2.5), jedis.tsGet("sums"));

      List<TSElement> first = List.of(new TSElement(1, 0.5), new TSElement(2, 2));
      assertEquals(first, jedis.tsRange("raw", 0, 5));
      assertEquals(first.reversed(), jedis.tsRevRange("raw", 0, 5));
      assertEquals(List.of("raw"), jedis.tsQueryIndex("room=a"));
      assertEquals(first, jedis.tsMRange(0, 5, "room=a").get("raw").getElements());
      assertEquals(first.reversed(), jedis.tsMRevRange(0, 5, "room=a").get("raw").getElements());
      assertEquals(
          new TSElement(12, 4),
          jedis
              .tsMGet(TSMGetParams.multiGetParams().withLabels(), "room=a")
              .get("raw")
              .getElement());
      assertEquals(10, jedis.tsInfo("raw").getRule("sums").getBucketDuration());
      assertEquals(1, jedis.tsInfoDebug("raw").getChunks().size());
      assertEquals(2, jedis.tsDel("raw", 0, 5));
      assertEquals("OK", jedis.tsDeleteRule("raw", "sums"));
    }
  }
}
