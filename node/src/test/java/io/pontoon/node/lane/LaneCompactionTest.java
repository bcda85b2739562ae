package io.pontoon.node.lane;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.lane.capacity.ResidentMemory;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.server.HandTurnedNode;
import io.pontoon.node.store.Keyspace;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when a lane compacts, on a node with two lanes and a simulated clock. */
class LaneCompactionTest {
  private static final long MEGABYTE = 1 << 20;
  private static final byte[] VALUE = new byte[1000];

  private final HandTurnedNode node =
      new HandTurnedNode(2, 2, config -> config.with(NodeConfig.MEMORY_MAX, 32 * MEGABYTE));
  private final Lane lane = node.lane(1);
  private final Lane other = node.lane(0);
  private final ResidentMemory memory = lane.parts().memory().resident();

  LaneCompactionTest() throws IOException {}

  @AfterEach
  void close() {
    lane.close();
    other.close();
  }

  /** Writes {@code megabytes} into the lane's group, and deletes nine out of ten keys. */
  private void fragment(int megabytes) {
    fill(megabytes);
    thin(megabytes);
  }

  private Keyspace keyspace() {
    return ((KeyspaceStateMachine) lane.replicas().find(1).machine()).keyspace();
  }

  private void fill(int megabytes) {
    for (int i = 0; i < megabytes * 1000; i++) {
      byte[] key = ("key" + i).getBytes(US_ASCII);
      keyspace().putString(key, 0, key.length, VALUE, 0, VALUE.length, Keyspace.NO_EXPIRY);
    }
  }

  private void thin(int megabytes) {
    for (int i = 0; i < megabytes * 1000; i++) {
      byte[] key = ("key" + i).getBytes(US_ASCII);
      assertTrue(i % 10 == 0 || keyspace().remove(key, 0, key.length));
    }
    cycle();
  }

  private void cycle() {
    lane.prepare(lane.replicas().find(1));
    lane.doWork();
  }

  private void passUntil(int millisMax, BooleanSupplier condition) {
    for (int passed = 0; !condition.getAsBoolean(); passed++) {
      assertTrue(passed < millisMax, "the slack is " + memory.slackBytes());
      node.pass(1);
    }
  }

  private boolean isCompact() {
    return memory.slackBytes() < MEGABYTE / 2 && !memory.isCompacting();
  }

  @Test
  void holesThatLastAreCompactedWithoutDelayingWriters() {
    fragment(16);
    node.pass(100);
    assertFalse(memory.isCompacting());
    assertTrue(memory.slackBytes() > 12 * MEGABYTE);
    assertFalse(lane.awaitsMemory());
    passUntil(3_000, this::isCompact);
  }

  @Test
  void deletedBytesAreNotCountedAsBothUsedAndSlack() {
    fill(16);
    cycle();
    node.pass(100);
    assertTrue(lane.parts().memory().usedBytes() > 15 * MEGABYTE);
    thin(16);
    long reported = lane.parts().memory().usedBytes() + memory.slackBytes();
    assertTrue(Math.abs(reported - memory.residentBytes()) < MEGABYTE, "reported: " + reported);
  }

  @Test
  void fewHolesStayUntilAPurge() {
    fragment(4);
    for (int i = 0; i < 100; i++) {
      node.pass(50);
    }
    assertEquals(0, memory.movedCells());
    lane.purgeMemory();
    passUntil(500, this::isCompact);
  }

  @Test
  void newHolesHoldWritersEvenAfterARoundThatGainedLittle() {
    fragment(16);
    lane.purgeMemory();
    lane.doWork();
    assertTrue(memory.isCompacting());
    fill(16);
    cycle();
    passUntil(500, () -> !memory.isCompacting());
    fragment(40);
    assertTrue(memory.isCompacting());
    assertTrue(lane.awaitsMemory());
  }

  @Test
  void aboveTheLimitTheWritersOfAllLanesWaitAndNoneIsRefused() {
    fragment(40);
    assertTrue(memory.isCompacting());
    assertTrue(lane.awaitsMemory() && other.awaitsMemory());
    assertFalse(lane.overMemory() || other.overMemory());
    passUntil(500, this::isCompact);
    assertFalse(lane.awaitsMemory() || other.awaitsMemory());
  }
}
