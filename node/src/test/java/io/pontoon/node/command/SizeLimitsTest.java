package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizeLimitsTest {
  @ParameterizedTest
  @CsvSource({"64, 16, 8", "128, 32, 16", "192, 48, 40", "256, 66, 64", "1024, 256, 64"})
  void repliesAndWorkingMemoryFollowTheHeap(long heapMib, int replyMib, int transientMib) {
    Limits limits = Limits.STANDARD.with(SizeLimits.of(heapMib << 20, 0));

    assertEquals(replyMib << 20, limits.replyMax());
    assertEquals(transientMib << 20, limits.transientMax());
  }

  @ParameterizedTest
  @ValueSource(longs = {64, 128, 255, 256})
  void earlierClusterVersionsKeepTheLimitsOfTheirReleases(long heapMib) {
    Limits limits = Limits.STANDARD.with(SizeLimits.of(heapMib << 20, 0).beforeVersion10());

    assertEquals(66 << 20, limits.replyMax());
    assertEquals(64 << 20, limits.transientMax());
  }
}
