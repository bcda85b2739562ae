package io.pontoon.common.leak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBufAllocator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecordedLeaksTest {
  private static void leakOnPurpose() {
    assertEquals(1, ByteBufAllocator.DEFAULT.directBuffer(1).refCnt());
  }

  @Test
  void aBufferThatIsNotReleasedIsReported() {
    leakOnPurpose();
    // Any thread that allocates a buffer may find the leak first, and then reports it a moment
    // later.
    List<String> reports = List.of();
    for (int polls = 0; polls < 100 && reports.isEmpty(); polls++) {
      reports = RecordedLeaks.take(report -> report.contains("leakOnPurpose"));
    }
    assertEquals(1, reports.size(), "the JVM needs the options of the build");
    assertTrue(reports.getFirst().startsWith("ByteBuf was not released"), reports::toString);
  }
}
