package io.pontoon.node.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MoveWindowTest {
  private final MoveWindow window = new MoveWindow();
  private long seconds;

  private int afterOneSecond(int arrivals, int moving, boolean hasClients) {
    for (int i = 0; i < arrivals; i++) {
      window.arrived();
    }
    window.tick(++seconds * 1_000_000_000, 3, moving, hasClients);
    return window.size();
  }

  @Test
  void followsTheRateOfCompletedMoves() {
    assertEquals(64, afterOneSecond(0, 0, true));
    assertEquals(200, afterOneSecond(1_600, 64, true));
    assertEquals(100, afterOneSecond(800, 200, true));
    assertEquals(64, afterOneSecond(3, 25, true));
  }

  @Test
  void growsPastStuckMoves() {
    assertEquals(128, afterOneSecond(0, 64, true));
  }

  @Test
  void isLargerWithoutClients() {
    assertEquals(300, afterOneSecond(800, 64, false));
  }

  @Test
  void leavesOutThePausesBetweenWaves() {
    window.waveTook(250_000_000);
    assertEquals(200, afterOneSecond(400, 0, true));
  }

  @Test
  void hasALargerMinimumDuringAnOverload() {
    window.overloaded(true);
    assertEquals(128, afterOneSecond(80, 0, true));
    assertEquals(200, afterOneSecond(1_600, 0, true));
    window.overloaded(false);
    assertEquals(64, afterOneSecond(80, 0, true));
  }
}
