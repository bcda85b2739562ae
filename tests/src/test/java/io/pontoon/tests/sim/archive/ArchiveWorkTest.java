package io.pontoon.tests.sim.archive;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Range;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The range against which the simulator checks a restore when two ranges overlap. */
final class ArchiveWorkTest {
  private static final String RUN = "0000000000000001";
  private static final long HOUR = 3_600_000;

  private final Range first = range(1, HOUR, HOUR + 30_000);

  private static Range range(int sequence, long... times) {
    return new Range(
        IntStream.range(0, times.length)
            .mapToObj(i -> new LogName(sequence + i, times[i], RUN, 1, false))
            .toList(),
        List.of(new Base(new BaseName(sequence, times[0], RUN), null)));
  }

  @Test
  void theNewestRangeWithPointsAtTheTimeCounts() {
    Range corrected = range(3, HOUR - 10_000, HOUR + 40_000);
    assertSame(corrected, ArchiveWork.rangeAt(List.of(first, corrected), HOUR + 2_000));
  }

  @Test
  void aRangeWhoseClockJumpedOverTheTimeCountsOnlyIfNoOtherHasIt() {
    Range jumped = range(3, 0, 1_000, HOUR + 40_000);
    assertSame(first, ArchiveWork.rangeAt(List.of(first, jumped), HOUR + 2_000));
    assertSame(jumped, ArchiveWork.rangeAt(List.of(first, jumped), HOUR + 35_000));
  }
}
