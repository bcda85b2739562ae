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

/** The point before a flush is replayed from a base that was taken before it. */
final class BaseForFlushTest {
  private static final String RUN = "0000000000000001";

  private static Base base(long sequence, int group, long index) {
    Manifest.Part part = new Manifest.Part(group, index, 1, 0, 0, 0, 0, List.of());
    return new Base(
        new BaseName(sequence, 1_000 * sequence, RUN),
        new Manifest("c", "", new byte[0], 0, new byte[0], ReplaySettings.NONE, List.of(part)));
  }

  private static Flush flush(int group, long index) {
    return new Flush(
        "id", "FLUSHALL", new Cut(5_000, true, List.of(new LogMark(group, index))), 1, 1, 0);
  }

  private static Range range(Base... bases) {
    return new Range(List.of(new LogName(1, 1_000, RUN, 1, false)), List.of(bases));
  }

  @Test
  void aLaterBaseWithoutTheGroupOfTheFlushIsNotChosen() {
    Range range = range(base(1, 1, 10), base(9, 2, 500));
    assertEquals(1, range.baseFor(flush(1, 20)).orElseThrow().name().sequence());
  }

  @Test
  void aGroupThatWasAddedAfterTheBaseIsReplayedFromIt() {
    Range range = range(base(1, 1, 10));
    assertEquals(1, range.baseFor(flush(2, 20)).orElseThrow().name().sequence());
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

    assertEquals(1, range.baseFor(flush(2, 20)).orElseThrow().name().sequence());
  }
}
