package io.pontoon.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.bloom.BFInsertParams;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path2;

/** Jedis with every JSON and Bloom filter command that it has, and documents in several groups. */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class JedisModulesTest {
  private static final ProtocolCommand MSET = () -> "JSON.MSET".getBytes(StandardCharsets.US_ASCII);
  private static final String[] KEYS =
      IntStream.range(0, 12).mapToObj(i -> "doc" + i).toArray(String[]::new);
  private static final Path2 LIST = Path2.of("$.list");
  private static final Path2 N = Path2.of("$.n");

  static RedisClient connect(Target target, RedisProtocol protocol) {
    return RedisClient.builder()
        .hostAndPort(new HostAndPort("127.0.0.1", target.port()))
        .clientConfig(
            DefaultJedisClientConfig.builder()
                .protocol(protocol)
                .timeoutMillis((int) Await.PATIENCE.toMillis())
                .build())
        .build();
  }

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void documents(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = connect(target, protocol)) {
      assertEquals("OK", jedis.jsonSet("doc", "{\"s\":\"é\",\"n\":2,\"on\":true,\"list\":[1,2]}"));
      assertNull(jedis.jsonSet("doc", N, 1, JsonSetParams.jsonSetParams().nx()));
      assertEquals("[2]", jedis.jsonGet("doc", N).toString());
      assertEquals("[[2], null]", jedis.jsonMGet(N, "doc", "none").toString());
      assertEquals("OK", jedis.jsonMerge("doc", Path2.ROOT_PATH, "{\"o\":{\"a\":1}}"));
      assertEquals(List.of(List.of("a")), jedis.jsonObjKeys("doc", Path2.of("$.o")));
      assertEquals(List.of(1L), jedis.jsonObjLen("doc", Path2.of("$.o")));
      assertEquals(List.of(int.class), jedis.jsonType("doc", N));
      assertEquals("[3.5]", jedis.jsonNumIncrBy("doc", N, 1.5).toString());
      assertEquals(List.of(false), jedis.jsonToggle("doc", Path2.of("$.on")));
      assertEquals(List.of(3L), jedis.jsonStrAppend("doc", Path2.of("$.s"), "!"));
      assertEquals(List.of(3L), jedis.jsonStrLen("doc", Path2.of("$.s")));
      assertEquals(List.of(4L), jedis.jsonArrAppend("doc", LIST, 3, 4));
      assertEquals(List.of(5L), jedis.jsonArrInsertWithEscape("doc", LIST, 0, "x"));
      assertEquals(List.of(3L), jedis.jsonArrIndex("doc", LIST, 3));
      assertEquals(List.of("x"), jedis.jsonArrPop("doc", LIST, 0));
      assertEquals(List.of(2L), jedis.jsonArrTrim("doc", LIST, 1, 2));
      assertEquals(List.of(2L), jedis.jsonArrLen("doc", LIST));
      assertTrue(jedis.jsonDebugMemory("doc", LIST).getFirst() > 0);
      assertEquals(1, jedis.jsonClear("doc", LIST));
      assertEquals("ReJSON-RL", jedis.type("doc"));
      assertEquals(1, jedis.jsonDel("doc"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void bloomFilters(RedisProtocol protocol, Target target) {
    try (RedisClient jedis = connect(target, protocol)) {
      assertEquals("OK", jedis.bfReserve("filter", 0.001, 1000));
      assertTrue(jedis.bfAdd("filter", "a"));
      assertEquals(List.of(false, true), jedis.bfMAdd("filter", "a", "b"));
      assertEquals(List.of(true), jedis.bfInsert("filter", new BFInsertParams().noCreate(), "c"));
      assertFalse(jedis.bfExists("filter", "d"));
      assertEquals(3, jedis.bfCard("filter"));
      assertEquals(1000L, jedis.bfInfo("filter").get("Capacity"));
      Map.Entry<Long, byte[]> part = jedis.bfScanDump("filter", 0);
      for (; part.getKey() != 0; part = jedis.bfScanDump("filter", part.getKey())) {
        assertEquals("OK", jedis.bfLoadChunk("copy", part.getKey(), part.getValue()));
      }
      assertEquals(List.of(true, false), jedis.bfMExists("copy", "c", "d"));
    }
  }

  /** Arguments that give each key the same path and value. */
  private static String[] triples(String path, String value, String... more) {
    List<String> words = new ArrayList<>();
    Arrays.stream(KEYS).forEach(key -> words.addAll(List.of(key, path, value)));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  private static void multiSet(RedisClient jedis, String[] triples) {
    jedis.executeCommand(new CommandArguments(MSET).addObjects(List.of(triples)));
  }

  private static void assertAll(String value, RedisClient jedis) {
    assertEquals(
        List.of("[" + value + "]"),
        jedis.jsonMGet(N, KEYS).stream().map(String::valueOf).distinct().toList());
  }

  @Test
  void multiSetChangesAllGroupsOrNone(Target target) {
    String[] failing = triples("$.n", "9", "none", "$.n", "9");
    String script = "return redis.pcall('JSON.MSET', unpack(ARGV))";
    try (RedisClient jedis = connect(target, RedisProtocol.RESP2)) {
      multiSet(jedis, triples("$", "{\"n\":1}"));
      assertThrows(JedisDataException.class, () -> multiSet(jedis, failing));
      assertThrows(JedisDataException.class, () -> multiSet(jedis, triples("$.n", "9", "none")));
      assertThrows(JedisDataException.class, () -> jedis.eval(script, 0, failing));
      assertAll("1", jedis);
      assertEquals("OK", jedis.eval(script, 0, triples("$.n", "2")));
      assertAll("2", jedis);
      try (AbstractTransaction multi = jedis.multi()) {
        multi.sendCommand(MSET, triples("$.n", "3"));
        Response<Object> failed = multi.sendCommand(MSET, failing);
        Response<?> seen = multi.jsonMGet(N, KEYS[0], KEYS[1], KEYS[2]);
        multi.exec();
        assertThrows(JedisDataException.class, failed::get);
        assertEquals("[[3], [3], [3]]", seen.get().toString());
      }
      assertAll("3", jedis);
    }
  }

  @Test
  void aPagedDocumentIsRenamedThroughAllGroups(Target target) {
    String list = IntStream.range(0, 60_000).boxed().toList().toString();
    try (RedisClient jedis = connect(target, RedisProtocol.RESP2)) {
      jedis.jsonSet(KEYS[0], "{\"list\":" + list + "}");
      for (int i = 1; i < 6; i++) {
        jedis.rename(KEYS[i - 1], KEYS[i]);
        assertEquals(List.of(60_000L + i), jedis.jsonArrAppend(KEYS[i], LIST, i));
      }
      assertEquals("[59999,1]", jedis.jsonGet(KEYS[5], Path2.of("$.list[59999:60001]")).toString());
    }
  }
}
