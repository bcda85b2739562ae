package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.RuleChange.Phase;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** LOCALITY ADD and REMOVE in a running cluster. */
@Tag("integration")
class RuleChangeTest extends Scenario {
  private static final int KEYS = 12;
  private static final String COUNT = "CLUSTER COUNTKEYSINSLOT " + slotOf("key");

  private ClusterMap map() {
    return world.watch().map();
  }

  private static String each(String format) {
    return IntStream.range(100, 100 + KEYS)
        .mapToObj(i -> format.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(" "));
  }

  private void fill() {
    check("MSET " + each("key# #"), "+OK");
  }

  private void checkKeys() {
    check("MGET " + each("key#"), "[" + each("$#").replace(" ", ", ") + "]");
    check("DBSIZE", ":" + KEYS);
  }

  @Test
  void keysMoveWithTheirRuleAndBack() {
    start(1);
    fill();
    check("LOCALITY ADD key", "+OK");
    check("LOCALITY ADD key", "+OK");
    check("LOCALITY RULES", "[$bull:*:, $key, $rq:]");
    check(COUNT, ":" + KEYS);
    checkKeys();

    check("LOCALITY REMOVE key", "+OK");
    check(COUNT, ":0");
    checkKeys();
    check("LOCALITY REMOVE key", "-ERR no such prefix rule 'key'; see LOCALITY RULES");
    assertTrue(call("LOCALITY ADD key*").startsWith("-ERR each * "));
  }

  @Test
  void aRuleIsSuggestedForTheUndeclaredKeysOfAScript() {
    start(7);
    String script = "redis.call('SET',ARGV[1],1);redis.call('SET',ARGV[2],1)";
    for (int i = 0; i < 70; i++) {
      call("EVAL " + script + " 1 jobs:id jobs:" + i + " jobs:lock" + i);
    }
    pass(2 * SECOND);
    assertTrue(call("LOCALITY SUGGESTIONS").startsWith("[[$pattern, $jobs:, $samples, "));
    check("LOCALITY ADD jobs:", "+OK");
    check("LOCALITY SUGGESTIONS", "[]");
  }

  @Test
  void blockedClientsAndWatchesFollowTheirKeys() {
    start(2);
    int other = 3 - groupOf("key");
    String list = key(other);
    String watched = key(other);
    ask("BLPOP " + list + " 0", "[$" + list + ", $job]");
    SimClient watcher = client();
    ask(watcher, router(1), "WATCH " + watched, "+OK", false);
    pass(SECOND);

    check("LOCALITY ADD key", "+OK");
    check("RPUSH " + list + " job", ":1");
    check("SET " + watched + " theirs", "+OK");
    Supplier<String> exec =
        ask(watcher, router(1), "MULTI; SET " + watched + " mine; EXEC", null, true);
    judge();
    await("the EXEC", () -> exec.get() != null);
    check("GET " + watched, "$theirs");
  }

  @Test
  void concurrentChangesAreMadeOneAfterTheOtherOnceSlotsHaveArrived() {
    start(3);
    fill();
    move(key(1));
    ask(router(1), "LOCALITY ADD key", "+OK");
    ask(router(2), "LOCALITY REMOVE rq:", "+OK");
    judge();
    check("LOCALITY RULES", "[$bull:*:, $key]");
    checkKeys();
  }

  /**
   * Kills the leader of {@code group}. Group 0 has the controller, and -1 means the router that
   * received the command.
   */
  @ParameterizedTest
  @CsvSource({"SURVEY,0", "COPY,-1", "COPY,0", "COPY,1", "COPY,2", "SWITCH,0", "SWITCH,1"})
  void survivesADeath(Phase phase, int group) {
    start(4);
    fill();
    SimProcess victim = group < 0 ? router(1) : leader(group);
    ask(router(1), "LOCALITY ADD key", null);
    awaitPhase(phase);
    victim.die(SimProcess.End.KILLED);
    checkKeys();
    await(
        "the new rules",
        () -> map().rules().revision() == 2 && !map().rules().change().isInProgress());
    check(COUNT, ":" + KEYS);
    checkKeys();
  }

  @Test
  void aGroupWithoutALeaderAbortsTheChangeAndTheOthersResume() {
    start(5, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    SimNode victim = leader(2);
    assertTrue(victim != leader(1) && victim != leader(GroupInfo.META));
    String served = key(1);
    fill();
    Supplier<String> reply = ask(router(1), "LOCALITY ADD key", null);
    awaitPhase(Phase.COPY);
    victim.downFor(4 * SECOND);
    victim.die(SimProcess.End.KILLED);
    pass(200 * MILLI);
    check("EXISTS " + served, ":0");
    await("the refusal", () -> reply.get() != null);
    assertTrue(reply.get().matches("-ERR the rules were not changed: groups .*2] .*"), reply.get());

    await("the node", victim::isUp);
    assertNotNull(leader(2));
    check("LOCALITY RULES", "[$bull:*:, $rq:]");
    checkKeys();
    check("LOCALITY ADD key", "+OK");
    checkKeys();
  }

  @Test
  void aGroupThatIsAddedLaterGetsTheRulesWithItsFirstSlot() {
    start(6, config -> config.with(NodeConfig.CLUSTER_VERSION, 5));
    fill();
    assertTrue(call("LOCALITY ADD key").contains("UPGRADE FINISH"));
    check("UPGRADE FINISH", "+OK");
    pass(SECOND);
    check("LOCALITY ADD key", "+OK");
    world.nemesis().request(new MapChange.AddGroup(3, List.of(1, 2, 3)));
    await("the new group", () -> map().group(3) != null);
    world.nemesis().request(new MapChange.Depart(slotOf("key"), groupOf("key"), 3));
    await("the move", () -> groupOf("key") == 3);
    checkKeys();
    assertEquals(KEYS, world.watch().replicasOf(3).getFirst().machine().keys());
  }
}
