package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.transfer.key.Words;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the column {@code mirror}, with Pontoon's own keyspace as the follower. */
final class MirrorRulesTest implements RuleProof.Replica {
  /**
   * What queues, collectors and filters do all day, and the commands that a mirror sends for it.
   */
  private static final String DAILY_CALLS =
      """
      lpush list0 job > LPUSH list0 job
      brpop list9 list0 1 > RPOP list0
      rpoplpush list0 list1 > RPOP list0; LPUSH list1 a
      lrem list1 -1 a > LREM list1 -1 a
      bzpopmin sorted-set1 1 > ZPOPMIN sorted-set1
      zincrby sorted-set1 0.5 c > ZADD sorted-set1 1.5 c
      zremrangebyscore sorted-set1 -inf 1.5e+00 > ZREMRANGEBYSCORE sorted-set1 -inf 1.5e+00
      hincrby hash0 a 2 > HSET hash0 a 3
      xadd stream0 MAXLEN ~ 10 200 status acked > XADD stream0 MAXLEN 63 200-0 status acked
      xreadgroup GROUP g a COUNT 1 NOACK STREAMS stream1 > > XGROUP SETID stream1 g 6-1 ENTRIESREAD 6
      xgroup setid stream1 g $ > XGROUP SETID stream1 g 20-1 ENTRIESREAD -1
      xreadgroup GROUP g a STREAMS stream1 > >\s
      ts.madd timeseries0 50 1.5 timeseries2 50 2 > TS.ADD timeseries0 50 1.5; TS.ADD timeseries2 50 2
      bf.madd bf0 x y > BF.MADD bf0 x y
      """;

  private final PlainFollower follower = new PlainFollower();

  @Override
  public void execute(List<List<byte[]>> batch) {
    for (List<byte[]> words : batch) {
      // XCLAIM accepts no time after the follower's clock.
      boolean claims = Words.keyword(words.getFirst()).equals("XCLAIM");
      follower.execute(
          words, claims ? Long.parseLong(Words.keyword(words.get(words.size() - 5))) : 0);
    }
  }

  @Override
  public RdbInput dump() throws IOException {
    return follower.dump();
  }

  @AfterEach
  void close() {
    follower.close();
  }

  @Test
  @Tag("integration")
  void everyRuleIsUsedAndKeepsTheFollowerEqual() throws IOException {
    try (RuleProof proof = new RuleProof(FollowerProfile.PONTOON, this)) {
      proof.run(3, Set.of(), Set.of());
    }
  }

  /** The follower's connection has RESP2, in which that option is an error. */
  @Test
  void aPopWithAFormatIsNotForwarded() throws IOException {
    try (RuleProof proof = new RuleProof(FollowerProfile.PONTOON, this)) {
      proof.fill(Set.of("json"));
      String key = LargeValueCalls.PREFIX + "json0";
      // Each call draws its protocol.
      for (int i = 0; i < 20; i++) {
        proof.write(List.of("json.arrpop", key, "FORMAT", "EXPAND", "$.a"), false);
        proof.cut();
      }
      proof.compare(Map.of());
    }
  }

  @Test
  void dailyCallsAreForwardedEvenToTheOldestFollower() throws IOException {
    FollowerProfile oldest =
        new FollowerProfile(RdbTarget.parse("redis-7.0"), FollowerProfile.PONTOON.modules(), false);
    try (RuleProof proof = new RuleProof(oldest, this)) {
      proof.fill(Set.of("list", "sorted-set", "hash", "stream", "timeseries", "bf"));
      for (String line : DAILY_CALLS.lines().toList()) {
        int arrow = line.lastIndexOf(" > ");
        String call =
            line.substring(0, arrow).replaceAll("[a-z-]{2,}\\d", LargeValueCalls.PREFIX + "$0");
        proof.write(List.of(call.split(" ")), true);
        String batch =
            proof.cut().stream()
                .skip(1)
                .map(words -> String.join(" ", words).replace(LargeValueCalls.PREFIX, ""))
                .collect(Collectors.joining("; "));
        assertEquals(line.substring(arrow + 3), batch, call);
      }
      proof.compare(Map.of());
    }
  }
}
