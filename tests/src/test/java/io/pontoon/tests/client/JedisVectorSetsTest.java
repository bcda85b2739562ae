package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import redis.clients.jedis.params.VAddParams;
import redis.clients.jedis.params.VSimParams;

/** Jedis with every vector set command that it has. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class JedisVectorSetsTest {
  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void everyCommand(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = JedisModulesTest.connect(target, protocol)) {
      float[] east = {2, 0};
      assertTrue(jedis.vadd("v", east, "east"));
      assertTrue(
          jedis.vadd("v", new float[] {0, 1}, "north", new VAddParams().setAttr("{\"n\":1}")));
      assertTrue(jedis.vadd("small", east, "east", 1, new VAddParams().bin()));
      assertEquals(List.of("east", "north"), jedis.vsim("v", east));
      assertEquals(
          Map.of("north", 0.5), jedis.vsimWithScores("v", east, new VSimParams().filter(".n")));
      assertEquals(
          "{\"n\":1}",
          jedis
              .vsimByElementWithScoresAndAttribs("v", "east", new VSimParams())
              .get("north")
              .getAttributes());
      assertEquals(List.of(2.0, 0.0), jedis.vemb("v", "east"));
      assertEquals(2.0, jedis.vembRaw("v", "east").getNorm());
      assertEquals(List.of(List.of("north")), jedis.vlinks("v", "east"));
      assertEquals(List.of(Map.of("north", 0.5)), jedis.vlinksWithScores("v", "east"));
      assertTrue(jedis.vsetattr("v", "east", "{}"));
      assertEquals("{}", jedis.vgetattr("v", "east"));
      assertEquals(2, jedis.vinfo("v").getSize());
      assertEquals(1, jedis.vdim("small"));
      assertTrue(jedis.vrem("v", "east"));
      assertEquals(1, jedis.vcard("v"));
      assertEquals("north", jedis.vrandmember("v"));
      assertEquals(List.of("north", "north"), jedis.vrandmember("v", -2));
    }
  }
}
