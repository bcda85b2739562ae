package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Range;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * To restore the state just before a flush, the log must be replayed from a base (a set of
 * snapshots) that was taken before that flush.
 */
final class BaseForFlushTest {
  private static final String RUN = "0000000000000001";

  private static Base base(long sequence, int group, long index) {
    Manifest.Part part = new Manifest.Part(group, index, 1, 0, 0, 0, 0, List.of());
    return new Base(
        new BaseName(sequence, 1_000 * sequence, RUN),
        new Manifest("c", "", new byte[0], 0, new byte[0], ReplaySettings.NONE, List.of(part)));
  }

  /**
   * Asserts that only the first base is chosen for a flush at 5 s, whether the leader's clock was
   * slow, right or fast.
   */
  private static void assertOnlyFirstBaseFits(Range range, int group) {
    LogName listedIn = new LogName(5, 5_000, RUN, 1, true);
    for (long time : new long[] {0, 5_000, 60_000}) {
      Cut before = new Cut(time, true, List.of(new LogMark(group, 20)));
      assertEquals(
          List.of(range.bases().getFirst()),
          range.basesFor(new Flush("id", "FLUSHALL", before, 1, 1, 0), listedIn),
          "leader's time " + time);
    }
  }

  private static Range range(Base... bases) {
    return new Range(List.of(new LogName(1, 1_000, RUN, 1, false)), List.of(bases));
  }

  @Test
  void aLaterBaseWithoutTheGroupOfTheFlushIsNotChosen() {
    Range range = range(base(1, 1, 10), base(9, 2, 500));
    assertOnlyFirstBaseFits(range, 1);
  }

  @Test
  void aGroupThatWasAddedAfterTheBaseIsReplayedFromIt() {
    Range range = range(base(1, 1, 10));
    assertOnlyFirstBaseFits(range, 2);
  }

  /**
   * The range has a second base, which was taken after the flush. Yet that base's anchor (the last
   * log object stored before it) precedes the log object that lists the flush. This happens if
   * group 2 is added, flushed and removed before that log object is stored.
   */
  @Test
  void aLaterBaseWithAnEarlierAnchorIsNotChosen() {
    Base later = new Base(new BaseName(4, 9_000, RUN), base(4, 1, 500).manifest());
    assertOnlyFirstBaseFits(range(base(1, 1, 10), later), 2);
  }

  /** Group 2 is flushed at a node's port at 5 s, and merged into group 1 before the base at 9 s. */
  @Test
  void aLaterBaseIsNotChosenIfTheRemovedGroupHadTheHighestId() {
    List<Manifest.Part> both =
        List.of(
            new Manifest.Part(1, 10, 1, 0, 0, 0, 0, List.of()),
            new Manifest.Part(2, 10, 1, 0, 0, 0, 0, List.of()));
    Base first =
        new Base(
            new BaseName(1, 1_000, RUN),
            new Manifest("c", "", new byte[0], 0, new byte[0], ReplaySettings.NONE, both));

    Range range = range(first, base(9, 1, 500));

    assertOnlyFirstBaseFits(range, 2);
  }
}
