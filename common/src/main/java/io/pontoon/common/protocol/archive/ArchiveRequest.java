package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/**
 * A router's request to all lanes of a node. Each lane answers for its own groups, and stays silent
 * if it has none that are concerned.
 *
 * @param id comes back in the replies; a release has that of its hold
 */
@NullMarked
public record ArchiveRequest(
    long id, Kind kind, long holdNanos, LogRange range, ArchiveReport report) {
  /** A lane ends a hold after this long, whatever the request says. */
  public static final long HOLD_NANOS_MAX = 200_000_000;

  /** The order is that of the wire. */
  public enum Kind {
    /** Leaders tell their applied indexes. */
    PROBE,
    /**
     * Leaders stop proposing for at most {@code holdNanos}, and tell their last indexes. With 0
     * they only tell them.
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
