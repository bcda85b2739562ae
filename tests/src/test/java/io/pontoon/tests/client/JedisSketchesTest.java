package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import redis.clients.jedis.bloom.CFInsertParams;
import redis.clients.jedis.bloom.CFReserveParams;
import redis.clients.jedis.bloom.TDigestMergeParams;

/** Jedis with every sketch command that it has. The merged keys are in several groups. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class JedisSketchesTest {
  private static final String[] KEYS = {"a", "b", "c", "d", "e"};

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void filtersAndCounts(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = JedisModulesTest.connect(target, protocol)) {
      assertEquals("OK", jedis.cfReserve("f", 100, new CFReserveParams().bucketSize(4)));
      assertTrue(jedis.cfAdd("f", "x"));
      assertFalse(jedis.cfAddNx("f", "x"));
      assertEquals(List.of(true), jedis.cfInsert("f", new CFInsertParams().noCreate(), "x"));
      assertEquals(List.of(false, true), jedis.cfInsertNx("f", "x", "y"));
      assertEquals(2, jedis.cfCount("f", "x"));
      assertTrue(jedis.cfDel("f", "y"));
      assertFalse(jedis.cfExists("f", "y"));
      assertEquals(4L, jedis.cfInfo("f").get("Bucket size"));
      for (var part = jedis.cfScanDump("f", 0);
          part.getKey() != 0;
          part = jedis.cfScanDump("f", part.getKey())) {
        jedis.cfLoadChunk("copy", part.getKey(), part.getValue());
      }
      assertEquals(List.of(true, false), jedis.cfMExists("copy", "x", "y"));

      for (String key : KEYS) {
        jedis.cmsInitByDim(key, 2000, 7);
        assertEquals(2, jedis.cmsIncrBy(key, "x", 2));
      }
      jedis.cmsInitByProb("sum", 0.001, 0.01);
      jedis.cmsMerge("sum", KEYS);
      jedis.cmsMerge("sum", Map.of("sum", 3L, "a", -1L));
      assertEquals(List.of(28L, 0L), jedis.cmsQuery("sum", "x", "y"));
      assertEquals(28L, jedis.cmsInfo("sum").get("count"));

      jedis.topkReserve("t", 1, 100, 3, 0.9);
      assertNull(jedis.topkAdd("t", "x").getFirst());
      assertEquals("x", jedis.topkIncrBy("t", "y", 5));
      assertEquals(List.of(false, true), jedis.topkQuery("t", "x", "y"));
      assertEquals(List.of("y"), jedis.topkList("t"));
      assertEquals(Map.of("y", 5L), jedis.topkListWithCount("t"));
      assertEquals(1L, jedis.topkInfo("t").get("k"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void digests(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = JedisModulesTest.connect(target, protocol)) {
      for (int i = 0; i < KEYS.length; i++) {
        jedis.tdigestCreate(KEYS[i], 200);
        jedis.tdigestAdd(KEYS[i], i);
      }
      jedis.tdigestMerge(new TDigestMergeParams().override(), "all", KEYS);
      assertEquals(0, jedis.tdigestMin("all"));
      assertEquals(4, jedis.tdigestMax("all"));
      assertEquals(List.of(2.0), jedis.tdigestQuantile("all", 0.5));
      assertEquals(List.of(0.5), jedis.tdigestCDF("all", 2));
      assertEquals(List.of(1L), jedis.tdigestRank("all", 1));
      assertEquals(List.of(3L), jedis.tdigestRevRank("all", 1));
      assertEquals(List.of(1.0, Double.POSITIVE_INFINITY), jedis.tdigestByRank("all", 1, 5));
      assertEquals(List.of(3.0), jedis.tdigestByRevRank("all", 1));
      assertEquals(2, jedis.tdigestTrimmedMean("all", 0.2, 0.8));
      assertEquals(200L, jedis.tdigestInfo("all").get("Compression"));
      jedis.tdigestReset("all");
      assertEquals(Double.NaN, jedis.tdigestMin("all"));
    }
  }
}
