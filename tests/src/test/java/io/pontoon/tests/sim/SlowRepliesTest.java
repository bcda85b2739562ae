package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The report of a slow reply names the cause of the delay, and SLOWLOG does not blame the delayed
 * command.
 */
@Tag("integration")
final class SlowRepliesTest extends Scenario {
  private static final long DELAY = 150 * MILLI;

  private String low;
  private String high;

  @BeforeEach
  void connectEverything() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    low = key(1);
    high = key(2);
    world.routers().forEach(router -> ask(router, "MSET " + low + " 1 " + high + " 1", "+OK"));
    judge();
    check("CONFIG SET slowlog-log-slower-than " + DELAY / 2_000, "+OK");
    pass(SECOND);
  }

  private static long field(String entry, String name) {
    Matcher found = Pattern.compile("\\b" + name + "\\W+(\\d+)").matcher(entry);
    assertTrue(found.find(), name + " in " + entry);
    return Long.parseLong(found.group(1));
  }

  /** Checks the newest slow reply of router 2. */
  private void assertCause(String cause, String command) {
    assertEquals(":0", call("SLOWLOG LEN"));
    String all = call("ACTIVITY SLOWREPLIES");
    assertTrue(all.contains(command), all);
    String entry = all.substring(all.indexOf(command));
    String longest =
        Stream.of("queue", "lock", "replication", "execution", "retries")
            .max(Comparator.comparingLong(part -> field(entry, part + "-us")))
            .orElseThrow();
    assertEquals(cause, longest, entry);
    assertEquals(1, field(entry, "group"), entry);
    assertEquals(leader(1).id(), field(entry, "node"), entry);
  }

  @Test
  void aSlowNetworkToTheLeaderIsQueueing() {
    delay(router(2), leader(1), DELAY);
    check("INCR " + low, ":2");
    assertCause("queue", "INCR");
  }

  @Test
  void slowFollowersAreReplication() {
    SimNode leader = leader(1);
    world.nodes().stream().filter(node -> node != leader).forEach(to -> delay(leader, to, DELAY));
    check("INCR " + low, ":2");
    assertCause("replication", "INCR");
  }

  @Test
  void aLostLeaderIsARetry() {
    leader(1).downFor(60 * SECOND);
    leader(1).die(SimProcess.End.POWER_CUT);
    check("INCR " + low, ":2");
    assertCause("retries", "INCR");
  }

  private void lockLowKey() {
    world.nodes().forEach(node -> delay(node, router(1), 3 * DELAY));
    ask(router(1), "MSET " + low + " 5 " + high + " 5", "+OK");
    pass(DELAY / 2);
  }

  @Test
  void aWriteWaitsForALock() {
    lockLowKey();
    check("INCR " + low, ":6");
    assertCause("lock", "INCR");
  }

  @Test
  void aReadWaitsForALock() {
    lockLowKey();
    check("STRLEN " + low, ":1");
    assertCause("lock", "STRLEN");
  }
}
