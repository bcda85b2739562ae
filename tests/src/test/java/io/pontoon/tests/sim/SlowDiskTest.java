package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.FsyncPolicy;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and heartbeats never wait for the WAL's disk, whatever the number of lanes. */
@Tag("integration")
final class SlowDiskTest extends Scenario {
  private void syncsTake(SimNode node, long nanos) {
    node.timing().syncDelay(nanos);
  }

  /** The longest time that a read takes while other clients write another key of its group. */
  private long slowestRead(SimClient reader, String read, String written) {
    long slowest = 0;
    for (int i = 0; i < 100; i++) {
      ask(router(1), "SET " + written + " " + i, null);
      pass((1 + i % 17) * MILLI);
      long began = world.time();
      Supplier<String> reply = ask(reader, router(2), "GET " + read, null, false);
      while (reply.get() == null && world.time() - began < 10 * SECOND) {
        pass(MILLI / 10);
      }
      assertEquals("$v", reply.get());
      slowest = Math.max(slowest, world.time() - began);
    }
    return slowest;
  }

  @ParameterizedTest
  @CsvSource({
    "1, ALWAYS, 15",
    "1, ALWAYS, 3000",
    "1, EVERYSEC, 15",
    "1, EVERYSEC, 3000",
    "2, ALWAYS, 15"
  })
  void readsAreAsFastAsOnAFastDisk(int lanes, FsyncPolicy fsync, int syncMillis) {
    start(1, 1, config -> config.with(NodeConfig.LANES, lanes).with(NodeConfig.WAL_FSYNC, fsync));
    world.nodes().forEach(node -> node.timing().slowness(0));
    String read = key(1);
    String written = key(1);
    check("SET " + read + " v", "+OK");
    SimClient reader = client();
    long usual = slowestRead(reader, read, written);

    world.nodes().forEach(node -> syncsTake(node, syncMillis * MILLI));
    long slowest = slowestRead(reader, read, written);
    assertTrue(slowest <= usual + 2 * MILLI, slowest + " ns instead of " + usual);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aDiskThatHangsIsReportedAsSuch(int lanes) {
    start(1, 1, config -> config.with(NodeConfig.LANES, lanes));
    SimNode hung = leader(1);
    check("SET k v", "+OK");
    syncsTake(hung, 200 * SECOND);
    hung.stallFiles(200 * SECOND);
    check("SET k w", "+OK");
    pass(8 * SECOND);

    String health = call("INFO health");
    assertTrue(health.matches("(?s).*LogSyncSlow[^\r]*" + hung.name() + ".*"), health);
    assertFalse(health.contains("NodeDown"), health);
  }
}
