package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.topology.ClusterVersion;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads over several groups are consistent snapshots despite wrong clocks, and are cheap without
 * concurrent writes.
 */
@Tag("integration")
final class SnapshotReadsTest extends Scenario {
  private String first;
  private String second;

  /** The keys are in two groups with different leaders, so that one part can be delayed alone. */
  private void startWithTwoKeys(int version) {
    start(
        1,
        3,
        config ->
            config
                .with(NodeConfig.RAFT_LEASE, Switch.OFF)
                .with(NodeConfig.CLUSTER_VERSION, version));
    await("two leaders", () -> leader(1) != leader(2));
    first = key(1);
    second = key(2);
  }

  private long proposals() {
    return world.nodes().stream()
        .mapToLong(node -> node.core().metrics().count(MetricName.PROPOSALS, ""))
        .sum();
  }

  /**
   * The read sees the first key before two writes, and the second key after them. The router must
   * notice that the second key has changed during the read. Its slow clock makes the read seem so
   * short that the change appears to precede it.
   */
  @ParameterizedTest
  @ValueSource(ints = {ClusterVersion.FLOOR - 1, ClusterVersion.RUNS - 1, ClusterVersion.CURRENT})
  void aReadShowsOneMomentThoughTheRoutersClockIsFarSlower(int version) {
    startWithTwoKeys(version);
    router(1).rate(0.02);
    for (String form : new String[] {"EXISTS %s %s", "SUNION %s %s"}) {
      String read = form.formatted(first, second);
      call("DEL " + first + " " + second);
      call("SADD " + first + " old");
      pass(SECOND);
      ask(router(1), "EXISTS " + first + " " + second, ":1");
      judge();
      String before = call(read);
      delay(router(1), leader(2), SECOND);
      Supplier<String> reply = ask(router(1), read, null);
      pass(100 * MILLI);
      assertNull(reply.get());
      // One transaction moves the key, so exactly one of the two exists at every moment.
      ask(router(2), "MULTI; DEL " + first + "; SADD " + second + " new; EXEC", null);
      await("the read", () -> reply.get() != null);
      await("the move", () -> call("EXISTS " + second).equals(":1"));
      String after = call(read);
      assertTrue(reply.get().equals(before) || reply.get().equals(after), reply.get());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MGET %s %s",
        "SUNION {%s}s {%s}s",
        "MULTI; GET %s; GET %s; EXEC",
        "CONSISTENCY QUORUM; MULTI; GET %s; GET %s; EXEC",
        "CONSISTENCY ALL; MULTI; GET %s; GET %s; EXEC",
        "CONSISTENCY ANY; MULTI; GET %s; GET %s; EXEC"
      })
  void aReadOfUnwrittenKeysTakesOneRoundAndNoEntryWhileOtherKeysAreWritten(String form) {
    startWithTwoKeys(ClusterVersion.CURRENT);
    String read = form.formatted(first, second);
    call("MSET " + first + " a " + second + " b");
    pass(SECOND);
    String values = call(read);
    ask(router(1), read, values);
    judge();
    int commands = form.startsWith("SUNION") ? 3 : 2; // one group computes the union
    for (int round = 0; round < 10; round++) {
      call("SET " + key(1) + " v");
      call("SET " + key(2) + " v");
      long entries = proposals();
      long sent = router(1).core().metrics().count(MetricName.FORWARDED, "");
      ask(router(1), read, values);
      judge();
      assertEquals(sent + commands, router(1).core().metrics().count(MetricName.FORWARDED, ""));
      assertEquals(entries, proposals());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {ClusterVersion.RUNS - 1, ClusterVersion.CURRENT})
  void aReadAtAllNeedsEveryVoter(int version) {
    startWithTwoKeys(version);
    SimNode down =
        world.nodes().stream()
            .filter(node -> node != leader(1) && node != leader(2))
            .findFirst()
            .orElseThrow();
    world.processes().stream().filter(each -> each != down).forEach(each -> separate(down, each));
    check("MSET " + first + " a " + second + " b", "+OK");
    String reply = call("CONSISTENCY ALL; MULTI; GET " + first + "; GET " + second + "; EXEC");
    assertTrue(reply.contains("holds a voter"), reply);
  }
}
