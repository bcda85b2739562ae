package io.pontoon.common.protocol.archive;

import org.jspecify.annotations.NullMarked;

/**
 * A router's request to all lanes of a node. Each lane answers for its own groups, and stays silent
 * if it has none that the request concerns.
 *
 * @param id returned in the replies; a RELEASE has the ID of the HOLD that it ends
 */
@NullMarked
public record ArchiveRequest(
    long id, Kind kind, long holdNanos, LogRange range, ArchiveReport report) {
  /** The longest time for which a lane's leaders stop proposing, whatever the request asks for. */
  public static final long HOLD_NANOS_MAX = 200_000_000;

  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Kind {
    /** Leaders report their applied indexes. */
    PROBE,
    /**
     * Leaders stop proposing for at most {@code holdNanos}, and report their last indexes. If that
     * time is 0, they only report.
     */
    HOLD,
    /**
     * Leaders resume proposing, and confirm the indexes that they reported for the HOLD once those
     * are committed.
     */
    RELEASE,
    /** A replica sends the first log entries of {@code range}. */
    READ,
    /**
     * Replicas may truncate the log entries that {@code report} lists as archived. There is no
     * reply.
     */
    STORED
  }

  public static ArchiveRequest of(long id, Kind kind, long holdNanos) {
    return new ArchiveRequest(id, kind, holdNanos, LogRange.NONE, ArchiveReport.NONE);
  }
}
