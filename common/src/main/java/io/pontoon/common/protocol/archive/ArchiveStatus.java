package io.pontoon.common.protocol.archive;

import io.pontoon.common.codec.WhenAbsent;
import org.jspecify.annotations.NullMarked;

/**
 * What a node knows about the archive.
 *
 * @param last the archiver's latest report, without its log positions
 * @param silentMillis the time since that report or, without one, since the node found archiving
 *     enabled
 * @param lagMillis the age of the newest restorable point; without one, the time spent waiting
 * @param retainedBytes the size of the log on this node that is not archived yet
 */
@NullMarked
public record ArchiveStatus(
    boolean enabled, ArchiveReport last, long silentMillis, long lagMillis, long retainedBytes) {
  @WhenAbsent
  public static final ArchiveStatus OFF = new ArchiveStatus(false, ArchiveReport.NONE, 0, 0, 0);

  /** An archiver that lags or is silent for longer than this counts as behind or stopped. */
  private static final long CURRENT_MILLIS = 10_000;

  private static final long GROUP_KEPT_MILLIS = 3_600_000;

  /**
   * Whether a running archiver may still need the log of a group that has had no slots for {@code
   * millis}. Removing the group now would lose the restorable points that depend on that log.
   */
  public boolean needsLogOfGroupEmptyFor(long millis) {
    return enabled
        && silentMillis < CURRENT_MILLIS
        && lagMillis > Math.min(millis, CURRENT_MILLIS)
        && millis < GROUP_KEPT_MILLIS;
  }

  /** The age of the archive's newest base snapshot, or {@link ArchiveReport#NEVER}. */
  public long baseAgeMillis() {
    return last.baseAge() == ArchiveReport.NEVER
        ? ArchiveReport.NEVER
        : last.baseAge() + silentMillis;
  }

  public ArchiveStatus withRetained(long bytes) {
    return new ArchiveStatus(enabled, last, silentMillis, lagMillis, bytes);
  }
}
