package io.pontoon.common.protocol.archive;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The status that the archiver sends to the nodes about once per second. Times are ages in ms, so
 * that no two clocks are compared; {@link #NEVER} marks an event that has not happened.
 *
 * @param stored how far each group's log is in the store
 * @param logAge of the newest cut whose entries are stored
 * @param pointAge of the newest point that can be restored
 * @param baseAge of the newest base
 * @param gaps of the whole timeline
 * @param error the failure that persists now; empty when there is none
 */
@NullMarked
public record ArchiveReport(
    String run,
    List<LogMark> stored,
    long logAge,
    long pointAge,
    long baseAge,
    int gaps,
    Counts counts,
    String error) {
  public static final long NEVER = -1;

  /** An empty report, used before the first real one and in requests that carry no report. */
  public static final ArchiveReport NONE =
      new ArchiveReport("", List.of(), NEVER, NEVER, NEVER, 0, Counts.ZERO, "");

  /** The failures of one run of the archiver. */
  public record Counts(long gaps, long storeErrors, long voidCuts) {
    public static final Counts ZERO = new Counts(0, 0, 0);
  }

  public ArchiveReport {
    stored = List.copyOf(stored);
  }

  public ArchiveReport withStored(List<LogMark> marks) {
    return new ArchiveReport(run, marks, logAge, pointAge, baseAge, gaps, counts, error);
  }
}
