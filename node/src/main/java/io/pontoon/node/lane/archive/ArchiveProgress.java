package io.pontoon.node.lane.archive;

import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveReport.Counts;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The archiver's progress as last reported to one lane. Ages keep growing without reports, which
 * reveals a dead archiver. Immutable; times are monotonic nanoseconds.
 *
 * @param run the current run; empty while archiving is off
 * @param pointAt the newest restorable point or, without one, when archiving was found enabled
 * @param totals the failures of all runs since this node started
 * @param runsAtStart whether the run is older than this node's process, and has not reported yet
 */
@NullMarked
public record ArchiveProgress(
    String run,
    ArchiveReport last,
    long heardAt,
    long pointAt,
    Counts totals,
    boolean runsAtStart) {
  private static final long MILLI = 1_000_000;

  /** An archiver whose stored log is younger than this is keeping up. */
  private static final long KEEPS_UP_MILLIS = 10_000;

  static ArchiveProgress atStart(String run, long now) {
    return new ArchiveProgress(run, ArchiveReport.NONE, now, now, Counts.ZERO, !run.isEmpty());
  }

  boolean isEnabled() {
    return !run.isEmpty();
  }

  /**
   * Returns the progress for a new run of the archiver. The timestamps of the previous run are
   * kept, so that an archiver in a restart loop does not hide its lag.
   */
  ArchiveProgress withRun(String next, long now) {
    return isEnabled() && !next.isEmpty()
        ? new ArchiveProgress(next, last, heardAt, pointAt, totals, false)
        : new ArchiveProgress(next, ArchiveReport.NONE, now, now, totals, false);
  }

  ArchiveProgress with(ArchiveReport report, long now) {
    Counts to = report.counts();
    Counts from = runsAtStart ? to : report.run().equals(last.run()) ? last.counts() : Counts.ZERO;
    Counts sums =
        new Counts(
            totals.gaps() + Math.max(0, to.gaps() - from.gaps()),
            totals.storeErrors() + Math.max(0, to.storeErrors() - from.storeErrors()),
            totals.voidCuts() + Math.max(0, to.voidCuts() - from.voidCuts()));
    long point =
        report.pointAge() == ArchiveReport.NEVER ? pointAt : now - report.pointAge() * MILLI;
    return new ArchiveProgress(run, report.withStored(List.of()), now, point, sums, false);
  }

  boolean keepsUp(long now) {
    return Math.max(0, last.logAge()) + (now - heardAt) / MILLI < KEEPS_UP_MILLIS;
  }

  ArchiveStatus status(long now, long retainedBytes) {
    return isEnabled()
        ? new ArchiveStatus(
            true, last, (now - heardAt) / MILLI, (now - pointAt) / MILLI, retainedBytes)
        : ArchiveStatus.OFF;
  }
}
