package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How long keys cannot be written when the node that leads their groups is killed. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class FailoverTest {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverTest.class);

  /**
   * As the promise states it, for the 99th percentile of twenty kills, which is the longest of
   * them.
   */
  private static final long WRITABLE_WITHIN_MILLIS = 1_000;

  @Tag("long")
  @Test
  void everyKeyIsWritableWithinASecondOfAKill(TestCluster cluster) {
    List<Long> millis = new ArrayList<>();
    for (int round = 0; round < 20; round++) {
      String node = cluster.nodes().get(round % cluster.nodes().size());
      cluster.awaitWritable();
      try (RespConnection connection = cluster.connect()) {
        write(connection, round);
        cluster.kill(node);
        long start = Clock.system().monotonicNanos();
        write(connection, round);
        millis.add((Clock.system().monotonicNanos() - start) / 1_000_000);
      }
      cluster.restart(node);
    }
    Collections.sort(millis);
    LOG.info("milliseconds from a kill to a write on every key, 20 kills: {}", millis);
    assertTrue(
        millis.getLast() <= WRITABLE_WITHIN_MILLIS, () -> "milliseconds of each kill: " + millis);
  }

  /**
   * One write to each of 64 keys, which lie in all groups; the router itself tries again until each
   * is acknowledged.
   */
  private static void write(RespConnection connection, int round) {
    for (int i = 0; i < 64; i++) {
      connection.send("SET", "key" + i, Integer.toString(round));
    }
    for (int i = 0; i < 64; i++) {
      assertEquals("OK", connection.read().text());
    }
  }
}
