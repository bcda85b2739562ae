package io.pontoon.node.heartbeat;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ElectionGateTest {
  private static final long SECOND = 1_000_000_000L;

  private final ElectionGate gate = new ElectionGate();

  @Test
  void admitsOnceTheClockIsCompared() {
    assertFalse(gate.admits(0));
    gate.open();
    assertTrue(gate.admits(1));
  }

  @Test
  void staysClosedWithoutHeartbeats() {
    assertFalse(gate.admits(3_600 * SECOND));
    assertFalse(gate.admits(3_630 * SECOND));
    assertFalse(gate.admits(86_400 * SECOND));
  }
}
