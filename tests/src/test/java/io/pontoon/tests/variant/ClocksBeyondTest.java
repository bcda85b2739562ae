package io.pontoon.tests.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.slf4j.LoggerFactory;

/**
 * What rests on clocks, and what does not. Rates differ by more than {@code raft.lease-drift}
 * allows, and nobody notices: then a STRONG read may be stale, which must be seen, or the proof
 * would prove nothing; a QUORUM read must not be, in the same worlds.
 */
@Tag("integration")
@Tag("long")
class ClocksBeyondTest {
  /** Nodes compare their clocks' rates, and would give their leases up. */
  private static final Variant BLIND =
      Variant.of(
          "clocks are not compared",
          "node/src/main/java/io/pontoon/node/heartbeat/ClockGuard.java",
          "return node >= peers.length || peers[node] == null || !peers[node].distrusted;",
          "return true;",
          30,
          "^stale( strong)?:");

  private static Level level;

  /** Simulated machines stop and complain all the time. */
  @BeforeAll
  static void quiet() {
    level = root().getLevel();
    root().setLevel(Level.OFF);
  }

  @AfterAll
  static void loud() {
    root().setLevel(level);
  }

  private static Logger root() {
    return (Logger) LoggerFactory.getLogger("ROOT");
  }

  @Test
  void strongReadsMayBeStaleAndNothingElse(TestReporter reporter)
      throws ReflectiveOperationException {
    SortedMap<Long, String> seen = Hunt.all("io.pontoon.tests.sim.run.BeyondSimulation", BLIND);
    reporter.publishEntry("seen", seen.toString());
    assertFalse(seen.isEmpty(), "no read was stale: the worlds are too mild");
    // The judge looks at STRONG reads last: whatever else is wrong would be told in their place.
    SortedMap<Long, String> other = new TreeMap<>(seen);
    other.values().removeIf(failure -> BLIND.reason().matcher(failure).find());
    assertEquals(new TreeMap<>(), other);
  }
}
