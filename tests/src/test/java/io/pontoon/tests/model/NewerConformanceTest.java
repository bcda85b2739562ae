package io.pontoon.tests.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The commands of Redis 8.8 and Valkey 9.1 give the same replies and keyspace events in Pontoon as
 * in those servers.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class NewerConformanceTest {
  private static final int PIPELINE = 20;

  @ParameterizedTest(name = "{0}, RESP{1}")
  @CsvSource({"redis-8.8, 3, 200", "valkey-9.1, 2, 40"})
  void randomCommandsAnswerAlike(String release, int protocol, int count, Target target) {
    compareRandom(release, protocol, protocol, count, target);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}, RESP{1}")
  @CsvSource({"redis-8.8, 2, 4000", "redis-8.8, 3, 4000", "valkey-9.1, 3, 1000"})
  void manyRandomCommandsAnswerAlike(String release, int protocol, int count, Target target) {
    compareRandom(
        release, protocol, Long.getLong("conformance.seed", 10) + protocol, count, target);
  }

  private static void compareRandom(
      String release, int protocol, long seed, int count, Target target) {
    NewerCommands commands = new NewerCommands(seed, release.startsWith("valkey"));
    try (ServerPair pair = new ServerPair(release, protocol, target)) {
      for (int i = 0; i < count; i += PIPELINE) {
        pair.compare(
            Stream.generate(commands::next).limit(PIPELINE).flatMap(List::stream).toList());
      }
    }
  }

  @Test
  void largeValuesStayAlikeInPipelinesTransactionsAndScripts(Target target) {
    compareLargeValues(3, TestSeed.FIRST_WORLD, 24, target);
  }

  @Tag("long")
  @ParameterizedTest(name = "RESP{0}")
  @CsvSource({"2", "3"})
  void largeValuesStayAlikeForLong(int protocol, Target target) {
    long seed = Long.getLong("conformance.seed", TestSeed.FIRST_WORLD) + protocol;
    compareLargeValues(protocol, seed, Integer.getInteger("conformance.rounds", 400), target);
  }

  private static void compareLargeValues(int protocol, long seed, int rounds, Target target) {
    LargeValueCommands commands = new LargeValueCommands(seed);
    try (ServerPair pair = new ServerPair("redis-8.8", protocol, target)) {
      for (int round = 0; round < rounds; round++) {
        for (List<List<String>> pipeline : commands.nextRound()) {
          pair.compare(pipeline);
          pair.compareContents(commands.keysOfRound());
        }
      }
      pair.compareContents(commands.allKeys());
      pair.compare("DBSIZE");
    } catch (AssertionError differs) {
      throw new AssertionError("with the seed " + seed + ": " + differs.getMessage(), differs);
    }
  }

  /** The entries' sizes reach from those that fill nodes by count to those that fill one alone. */
  @Test
  void approximateTrimsRemoveTheSameNodes(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 2, target)) {
      try {
        for (String nodeBytes : List.of("4096", "700", "0")) {
          pair.compare("CONFIG SET stream-node-max-bytes " + nodeBytes);
          for (int size : List.of(3, 40, 200, 2000, 100_000)) {
            compareTrims(pair, "s" + nodeBytes + ":" + size, size);
          }
        }
      } finally {
        pair.ours.client().ask("CONFIG", "SET", "stream-node-max-bytes", "4096");
      }
    }
  }

  private static void compareTrims(ServerPair pair, String key, int size) {
    List<List<String>> commands = new ArrayList<>();
    for (int i = 1; i <= (size > 2000 ? 12 : 260); i++) {
      String id = (i / 3 * 70 + 1) + "-" + i;
      String name = size > 3 && i % 7 == 0 ? "other" : "field";
      String value = "v".repeat(size + (size > 3 ? i % 5 : 0));
      commands.add(List.of("XADD", key, "MAXLEN", "~", "5", id, name, value, "n", "" + i * 31));
      commands.add(List.of("XLEN", key));
      commands.add(List.of("XADD", key + ":all", id, name, value));
    }
    pair.compare(commands);
    pair.compare("XTRIM " + key + ":all MAXLEN ~ 0 LIMIT 3");
    pair.compare("XTRIM " + key + ":all MINID ~ 3000");
    pair.compare("XTRIM " + key + ":all MAXLEN ~ 2 LIMIT 120 DELREF");
    pair.compare("XTRIM " + key + ":all MAXLEN ~ 0");
  }

  @Test
  void arraysAndVectorSetsAnswerAlike(Target target) {
    compareArraysAndVectorSets(3, 1, 300, target);
  }

  @Tag("long")
  @ParameterizedTest(name = "RESP{0}")
  @CsvSource({"2", "3"})
  void arraysAndVectorSetsAnswerAlikeForLong(int protocol, Target target) {
    compareArraysAndVectorSets(
        protocol, Long.getLong("conformance.seed", 10) + protocol, 10_000, target);
  }

  private static void compareArraysAndVectorSets(
      int protocol, long seed, int count, Target target) {
    ArrayAndVectorCommands commands = new ArrayAndVectorCommands(seed);
    try (ServerPair pair = new ServerPair("redis-8.8", protocol, target)) {
      pair.compare("VADD q8 VALUES 6 1 2 3 4 5 6 first; ARMSET a 1 x 9000 y; ARINFO a FULL");
      for (int round = 1; round <= count / PIPELINE; round++) {
        pair.compare(Stream.generate(commands::next).limit(PIPELINE).toList());
        if (round % 10 == 0) {
          ArrayAndVectorCommands.KEYS.stream()
              .filter(key -> pair.theirs.client().call("EXISTS", key).number() == 1)
              .forEach(pair::swapDumps);
          pair.compare(
              "VSIM f32 VALUES 6 1 2 3 4 5 6 EF 999 COUNT 999"); // Redis searches our graph.
        }
      }
    }
  }

  @Test
  void redisFindsNeighborsByTheLinksOfOurDump(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 2, target)) {
      RespConnection ours = pair.ours.client();
      RespConnection redis = pair.theirs.client();
      Embeddings embeddings = new Embeddings(64);
      IntFunction<String> vector =
          i -> new String(Embeddings.blob(embeddings.vector(i)), ISO_8859_1);
      IntStream.range(0, 1000)
          .forEach(i -> ours.send("VADD", "v", "FP32", vector.apply(i), "e" + i));
      IntStream.range(0, 1000).forEach(_ -> assertEquals(1, ours.read().number()));
      assertEquals("OK", redis.call("RESTORE", "v", "0", ours.call("DUMP", "v").text()).text());
      long found = 0;
      for (int i = -50; i < 0; i++) {
        List<String> nearest = redis.call("VSIM", "v", "FP32", vector.apply(i), "TRUTH").texts();
        found +=
            redis.call("VSIM", "v", "FP32", vector.apply(i), "EF", "20").texts().stream()
                .filter(nearest::contains)
                .count();
      }
      assertTrue(found >= 450, found + " of 500 neighbors");
    }
  }

  @Test
  void dumpsCarryReleasedEntriesAndProducersBothWays(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 2, target)) {
      pair.compare(
          """
          XADD s 9000000000000-0 f 0; XCFGSET s IDMP-MAXSIZE 2; XADD s IDMP p 1 * f 1;
          XADD s IDMP p 2 * f 2; XADD s IDMPAUTO q * f 3 g 4; XGROUP CREATE s g 0;
          XREADGROUP GROUP g c STREAMS s >; XNACK s g FAIL IDS 2 9000000000000-2 9000000000000-1
          """);
      pair.swapDumps("s");
      pair.compare(
          """
          XADD s IDMP p 1 * f 1; XADD s IDMP p 3 * f 3; XADD s IDMP p 1 * f 1; XPENDING s g;
          XADD s IDMPAUTO q * g 4 f 3; XINFO STREAM s;
          XREADGROUP GROUP g d CLAIM 5000000 STREAMS s >
          """);
    }
  }

  @Test
  void rangesOfBitsAreCheckedBeforeTheKey(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 2, target)) {
      pair.compare("SET text oar; LPUSH list oar");
      for (String range :
          List.of("1", "x", "1 x", "1 2", "-1 -2 x", "1 x x", "1 9 BIT", "1 2 BIT x")) {
        for (String key : List.of("text", "list", "none")) {
          pair.compare("BITCOUNT %1$s %2$s; BITPOS %1$s 1 %2$s".formatted(key, range));
        }
      }
    }
  }

  @Test
  void scriptsHaveTheAdditionsOfRedis8(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 3, target)) {
      pair.compare("XADD s 1 f v; XGROUP CREATE s g 0; XGROUP CREATE t g 0 MKSTREAM");
      String scripts =
          """
          return redis.call('xread', 'block', 0, 'streams', 's', '$')
          return redis.call('xread', 'block', 0, 'streams', 's', 't', 'u', '$', 0, 0)
          return redis.call('xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', 's', '>')
          return redis.call('xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', 's', '>')
          return {redis.call('wait', 2, 0), redis.call('waitaof', 0, 2, 0)}
          return {redis.pcall('wait', 'x', 0), redis.pcall('debug', 'protocol', 'true')}
          local from = os.clock() repeat until os.clock() > from return type(os.time)
          return cjson.encode(setmetatable({x = 1}, {__is_cjson_array = true}))
          local j = cjson.new() j.decode_array_with_array_mt(true) return j.encode(j.decode '[[]]')
          """;
      pair.compare(scripts.lines().map(script -> List.of("EVAL", script, "1", "s")).toList());
      RespConnection client = pair.ours.client();
      client.call("DEBUG", "SET-DISABLE-DENY-SCRIPTS", "1");
      Reply sample =
          client.call(
              "EVAL",
              "redis.call('debug','sleep',0) redis.setresp(3)"
                  + " return type(redis.call('debug','protocol','true'))",
              "0");
      client.call("DEBUG", "SET-DISABLE-DENY-SCRIPTS", "0");
      assertEquals("boolean", sample.text());
    }
  }

  @Test
  void repliesThatRedis8HasCorrectedAreAlike(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 3, target)) {
      pair.compare(
          """
          XADD s 1 f v; XGROUP CREATE s g 1 ENTRIESREAD 50; XINFO GROUPS s; XADD s 2 f v;
          XGROUP SETID s g 2 ENTRIESREAD 9; XINFO GROUPS s; XREAD STREAMS s s 0;
          GEOADD g 8.54 47.37 a 0 0 b; GEOPOS g a b; COMMAND GETKEYS ZUNIONSTORE d 3 a;
          CLIENT PAUSE 90000000000000 WRITE; CLIENT UNPAUSE;
          ACL SETUSER bare %R; ACL DELUSER bare; CONFIG GET lookahead; CONFIG GET bio-cpulist
          """);
    }
  }

  @Test
  void trimmingThatSparesPendingEntriesGoesNodeByNode(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 2, target)) {
      for (String trim : List.of("200", "100", "~ 0 LIMIT 105", "~ 0 LIMIT 110", "~ 0 LIMIT 50")) {
        pair.compare(
            "DEL s; EVAL for\ti=1,250\tdo\tredis.call('XADD',KEYS[1],i,'f','v')end 1 s;"
                + "XGROUP CREATE s g 0; XREADGROUP GROUP g c COUNT 90 STREAMS s >;"
                + ("XGROUP SETID s g $; XTRIM s MAXLEN " + trim + " ACKED; XRANGE s - +"));
      }
    }
  }

  @Test
  void aBlockedReaderClaimsAnEntryThatBecomesIdle(Target target) {
    try (RespConnection client = target.connect()) {
      for (String streams : List.of("s >", "s t u > > >")) {
        client.call("FLUSHALL");
        for (String key : List.of("s", "t", "u")) {
          client.call("XGROUP", "CREATE", key, "g", "0", "MKSTREAM");
        }
        client.call("XADD", "s", "7-7", "f", "v");
        client.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");
        String read = "XREADGROUP GROUP g d BLOCK %d CLAIM %d STREAMS " + streams;
        String reply = client.call(read.formatted(0, 120).split(" ")).toString();
        assertTrue(reply.contains("7-7"), reply);
        client.send(read.formatted(70, 900_000).split(" "));
        assertEquals("*-1\r\n", new String(client.readRaw(), ISO_8859_1));
      }
    }
  }

  @Test
  void hotKeysRanksKeysByTraffic(Target target) {
    try (ServerPair pair = new ServerPair("redis-8.8", 3, target)) {
      pair.compare(
          """
          HOTKEYS GET; HOTKEYS STOP; HOTKEYS START; HOTKEYS START METRICS 2 CPU CPU;
          HOTKEYS START METRICS 1 NET COUNT 65; HOTKEYS START METRICS 1 NET COUNT 2;
          HOTKEYS START METRICS 1 CPU; HOTKEYS RESET; SET a 1; GET a; GET a; GET b; MGET b c d;
          HOTKEYS STOP; GET b; GET b; GET b; HOTKEYS STOP
          """);
      List<String> ranks = new ArrayList<>();
      for (ServerPair.Side side : List.of(pair.theirs, pair.ours)) {
        String report = side.exchange(NewerCommands.parse("HOTKEYS GET")).getFirst();
        ranks.add(report.substring(report.indexOf("by-net-bytes")));
      }
      assertEquals(ranks.getFirst(), ranks.getLast());
      pair.compare("HOTKEYS RESET; HOTKEYS GET");
    }
  }
}
