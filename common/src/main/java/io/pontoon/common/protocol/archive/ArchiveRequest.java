package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/**
 * A router's request to all lanes of a node. Each lane answers for its own groups, and stays silent
 * if it has none that the request concerns.
 *
 * @param id returned in the replies; a release has the ID of its hold
 */
@NullMarked
public record ArchiveRequest(
    long id, Kind kind, long holdNanos, LogRange range, ArchiveReport report) {
  /** A lane ends a hold after this long, whatever the request says. */
  public static final long HOLD_NANOS_MAX = 200_000_000;

  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Kind {
    /** Leaders report their applied indexes. */
    PROBE,
    /**
     * Leaders stop proposing for at most {@code holdNanos}, and report their last indexes. With 0
     * they only report.
     */
    HOLD,
    /** Leaders continue, and confirm those indexes once they are committed. */
    RELEASE,
    /** A replica sends the beginning of {@code range}. */
    READ,
    /** Replicas may truncate what the {@code report} names. There is no reply. */
    STORED
  }

  public static ArchiveRequest of(long id, Kind kind, long holdNanos) {
    return new ArchiveRequest(id, kind, holdNanos, LogRange.NONE, ArchiveReport.NONE);
  }
}
