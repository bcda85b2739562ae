package io.pontoon.common.protocol.archive;

import io.pontoon.common.codec.WhenAbsent;
import org.jspecify.annotations.NullMarked;

/**
 * What a node knows about the archive.
 *
 * @param last the archiver's latest report, without its marks
 * @param silentMillis since that report or, without one, since the node found archiving enabled
 * @param lagMillis the age of the newest restorable point; without one, the time spent waiting
 * @param retainedBytes of log on this node that is not archived
 */
@NullMarked
public record ArchiveStatus(
    boolean enabled, ArchiveReport last, long silentMillis, long lagMillis, long retainedBytes) {
  @WhenAbsent
  public static final ArchiveStatus OFF = new ArchiveStatus(false, ArchiveReport.NONE, 0, 0, 0);

  /** The age of the newest base, or {@link ArchiveReport#NEVER}. */
  public long baseAgeMillis() {
    return last.baseAge() == ArchiveReport.NEVER
        ? ArchiveReport.NEVER
        : last.baseAge() + silentMillis;
  }

  public ArchiveStatus withRetained(long bytes) {
    return new ArchiveStatus(enabled, last, silentMillis, lagMillis, bytes);
  }
}
