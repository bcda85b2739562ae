package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At {@code maxmemory}, commands over several groups are refused exactly if Redis refuses them. */
@Tag("integration")
final class MemoryLimitAcrossGroupsTest extends Scenario {
  private void refused(String line) {
    String reply = call(line);
    assertTrue(reply.contains("OOM command not allowed"), line + ": " + reply);
  }

  @Test
  void commandsThatOnlyMoveDataAreExecuted() {
    start(1, config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20));
    String[] here = {key(1), key(1), key(1), key(1)};
    String[] there = {key(2), key(2), key(2), key(2)};
    check("SET " + here[0] + " v", "+OK");
    check("SADD " + here[1] + " a b", ":2");
    check("SETRANGE " + here[2] + " 299999 x", ":300000");
    check("RPUSH " + here[3] + " e", ":1");
    check("CONFIG SET maxmemory 1", "+OK");
    pass(SECOND);
    refused("SET " + there[0] + " v");

    check("RENAME " + here[0] + " " + there[0], "+OK");
    check("RENAMENX " + there[0] + " " + here[0], ":1");
    check("SMOVE " + here[1] + " " + there[1] + " a", ":1");
    check("RENAME " + here[2] + " " + there[2], "+OK");
    check("STRLEN " + there[2], ":300000");
    check("MULTI; RENAME " + here[0] + " " + there[0] + "; EXEC", "[+OK]");
    String rename = "EVAL return(redis.call('RENAME',KEYS[1],KEYS[2])) 2 ";
    check(rename + there[0] + " " + here[0], "+OK");

    refused("COPY " + here[0] + " " + there[0]);
    refused("COPY " + there[2] + " " + here[2]);
    refused("SUNIONSTORE " + there[3] + " " + here[1] + " " + there[1]);
    refused("LMOVE " + here[3] + " " + there[3] + " LEFT LEFT");
    refused("MULTI; RENAME " + here[0] + " " + there[0] + "; SET " + here[2] + " v; EXEC");
    check("GET " + here[0], "$v");
  }

  @Test
  void plannedCommandsThatOnlyMoveDataAreExecuted() {
    start(1);
    String[] here = {key(1), key(1), key(1)};
    String[] there = {key(2), key(2)};
    String sums = here[1];
    check("TS.CREATE " + here[0] + "; TS.CREATE " + sums + "; SADD " + here[2] + " a b", ":2");
    check("TS.CREATERULE " + here[0] + " " + sums + " AGGREGATION sum 10", "+OK");
    check("TS.ADD " + here[0] + " 1 5", ":1");
    check("CONFIG SET maxmemory 1", "+OK");
    pass(SECOND);
    refused("SET " + there[0] + " v");

    check("RENAME " + here[0] + " " + there[0], "+OK");
    String planned = "MULTI; TS.GET " + sums + " LATEST; ";
    check(planned + "SMOVE " + here[2] + " " + there[1] + " a; EXEC", "[[:0, +5], :1]");
    check(planned + "RENAMENX " + there[0] + " " + here[0] + "; EXEC", "[[:0, +5], :1]");

    refused("TS.ADD " + here[0] + " 11 1");
    refused(planned + "SMOVE " + here[2] + " " + there[1] + " b; SET " + there[0] + " v; EXEC");
    check("SMEMBERS " + here[2], "[$b]");
  }

  /** One slot holds all data, which takes four fifths of the limit. */
  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "noeviction"})
  void aLargeSlotMovesAndANodeJoinsWithoutEvictionOrRefusal(String policy) {
    start(1, 4, config -> config);
    String tag = "{" + key(1) + "}";
    for (int i = 0; i < 200; i++) {
      check("SET " + tag + i + " " + "x".repeat(8_000), "+OK");
    }
    long used = world.watch().replicasOf(1).getFirst().machine().usedBytes();
    check("CONFIG SET maxmemory " + 3 * used * 5 / 4 + " maxmemory-policy " + policy, "+OK");
    SimNode added = world.joins();
    await("a fourth member", () -> added.core() != null && added.core().isMember());
    world.nemesis().request(new MapChange.Move(2, leader(1).id(), added.id()));
    move(tag);
    for (int i = 0; i < 40; i++) {
      check("SET " + tag + "small " + i, "+OK");
      pass(100 * MILLI);
    }

    assertEquals(2, groupOf(tag));
    check("DBSIZE", ":201");
  }

  /**
   * With this election timeout, a lane whose groups all hibernate ticks only every two seconds. The
   * node must not mistake that interval for a pause.
   */
  @Test
  void anIdleGroupCountsWithALongElectionTimeout() {
    start(
        1,
        config -> config.with(NodeConfig.RAFT_ELECTION_TIMEOUT, 4_000).with(NodeConfig.LANES, 2));
    pass(15 * SECOND);
    check("SETRANGE " + key(1) + " 999999 x", ":1000000");
    pass(30 * SECOND);
    check("CONFIG SET maxmemory 2000000", "+OK");
    pass(30 * SECOND);
    world.nemesis().request(new MapChange.Rebalance(true)); // a map change that wakes no group
    pass(30 * SECOND);

    assertTrue(world.watch().replicasOf(1).stream().allMatch(Replica::isAsleep));
    refused("SET " + key(2) + " v");
  }

  /**
   * Until a group switches to the new prefix rule, it stores the affected keys twice. That must not
   * cause eviction.
   */
  @Test
  void aNewPrefixRuleEvictsNothing() {
    start(1);
    for (int i = 0; i < 200; i++) {
      check("SET job:" + i + " " + "x".repeat(8_000), "+OK");
    }
    long used =
        IntStream.of(1, 2)
            .mapToLong(group -> world.watch().replicasOf(group).getFirst().machine().usedBytes())
            .sum();
    check("CONFIG SET maxmemory " + 3 * used * 5 / 4 + " maxmemory-policy allkeys-lru", "+OK");
    pass(SECOND);
    check("LOCALITY ADD job:", "+OK");
    await("the rule", () -> call("LOCALITY RULES").contains("job:"));
    pass(3 * SECOND);

    check("DBSIZE", ":200");
  }
}
