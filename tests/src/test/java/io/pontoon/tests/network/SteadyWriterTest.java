package io.pontoon.tests.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class SteadyWriterTest {
  /** Writes 0 and 1 were acknowledged, 2 is indeterminate, and 3 was refused. */
  private static List<String> violations(Integer... stored) {
    return SteadyWriter.violations(
        List.of(stored), BitSet.valueOf(new long[] {0b11}), BitSet.valueOf(new long[] {0b100}));
  }

  @Test
  void anIndeterminateWriteMayBeStoredOrNot() {
    assertEquals(List.of(), violations(0, 1));
    assertEquals(List.of(), violations(0, 1, 2));
  }

  @Test
  void lostDoubledAndRefusedWritesAreFound() {
    assertEquals(List.of("write 1 was acknowledged, but is lost"), violations(0, 2));
    assertEquals(List.of("write 2 is stored twice"), violations(0, 1, 2, 2));
    assertEquals(List.of("write 3 was refused, but is stored"), violations(0, 1, 3));
  }
}
