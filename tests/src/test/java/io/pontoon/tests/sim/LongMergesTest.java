package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A sketch merge that is split into slices has the same result as the same merge in a script, where
 * it is not split.
 */
@Tag("integration")
class LongMergesTest extends Scenario {
  private List<String> keys;
  private String sliced;

  private void begin(int groups) {
    start(
        Long.getLong("test.seed", 1),
        node -> node.with(NodeConfig.WAL_MAX_RECORD_BYTES, 16L << 20));
    sliced = key(1);
    keys = IntStream.range(0, 4).mapToObj(i -> key(1 + i % groups)).toList();
  }

  private static String join(int count, IntFunction<Object> word) {
    return IntStream.range(0, count)
        .mapToObj(i -> word.apply(i).toString())
        .collect(Collectors.joining(" "));
  }

  /**
   * A list of source keys for a merge. Keys repeat, so that a few keys give enough work for several
   * slices.
   */
  private String sources(int count) {
    return count + " " + join(count, i -> keys.get(i * i % 7 % keys.size()));
  }

  private void mergeBothWays(String command, String arguments) {
    check(command + " " + sliced + " " + arguments, "+OK");
    check("EVAL return(redis.call(unpack(ARGV))) 0 " + command + " whole " + arguments, "+OK");
    assertEquals(call("DUMP whole"), call("DUMP " + sliced));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void digests(int groups) {
    begin(groups);
    for (int i = 0; i < keys.size(); i++) {
      check("TDIGEST.CREATE " + keys.get(i) + " COMPRESSION " + 500 * (i + 1), "+OK");
      check("TDIGEST.ADD " + keys.get(i) + " " + join(90, _ -> chance.between(0, 999)), "+OK");
    }
    for (String options : List.of("", "", " COMPRESSION 50", " OVERRIDE")) {
      mergeBothWays("TDIGEST.MERGE", sources(100) + options);
      assertEquals(call("TDIGEST.INFO whole"), call("TDIGEST.INFO " + sliced));
    }
    check("CLIENT SESSION s; TDIGEST.MERGE numbered " + sources(100), "+OK");
    assertEquals(call("DUMP whole"), call("DUMP numbered"));
    call("DEL " + keys.get(1));
    check("TDIGEST.MERGE " + sliced + " " + sources(100), "-ERR T-Digest: key does not exist");
    assertEquals(call("DUMP whole"), call("DUMP " + sliced));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void countMinSketches(int groups) {
    begin(groups);
    for (String key : keys) {
      check("CMS.INITBYDIM " + key + " 9001 5", "+OK");
      call("CMS.INCRBY " + key + " " + join(40, _ -> chance.between(0, 99)));
    }
    check("CMS.INITBYDIM whole 9001 5; CMS.INITBYDIM " + sliced + " 9001 5", "+OK");
    mergeBothWays("CMS.MERGE", sources(400));
    mergeBothWays("CMS.MERGE", sources(400) + " WEIGHTS " + join(400, i -> i % 5 - 1 + i / 9));
    String merge = "CMS.MERGE " + sliced + " " + sources(400);
    check(merge + " WEIGHTS " + join(400, _ -> 1L << 31), "-CMS: MERGE overflow");
    call("DEL " + keys.get(1) + "; CMS.INITBYDIM " + keys.get(1) + " 5 9001");
    check(merge, "-CMS: width/depth is not equal");
    assertEquals(call("DUMP whole"), call("DUMP " + sliced));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void sketchesThatAreTooLargeForSlicesAreMergedInOnePiece(int groups) {
    begin(groups);
    for (String key : List.of(keys.get(0), keys.get(1), keys.get(2), keys.get(3), sliced)) {
      check("CMS.INITBYDIM " + key + " 600000 1", "+OK");
      call("CMS.INCRBY " + key + " item 1");
    }
    check("CMS.MERGE " + sliced + " " + sources(32), "+OK");
    assertTrue(call("CMS.QUERY " + sliced + " item").contains(":32"));
  }
}
