package io.pontoon.ops.archive;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.archive.Cut;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The metadata of a log object. It is durable: components may only be added, at the end.
 *
 * @param previous the name of the object before it; empty in the first of a timeline
 * @param previousHash the SHA-256 of that object's content; empty if it could not be read
 * @param loggedBytes the size of all entries of the timeline so far
 * @param positions the last complete entry of each group, up to the end of this object
 * @param cuts the cuts whose entries are all in this object or before it, the oldest first
 * @param pending the unfinished transactions with flushes, so that another archiver can continue to
 *     index them
 * @param recordsPauses false in the objects of release 0.5.0
 * @param pauses the pauses that end at one of the cuts
 * @param options the options in force at the object's beginning, and each change; none before
 *     release 0.7.0
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record LogHeader(
    String previous,
    byte[] previousHash,
    long loggedBytes,
    List<Position> positions,
    List<Cut> cuts,
    List<Flush> flushes,
    List<Flush.Pending> pending,
    boolean recordsPauses,
    List<Pause> pauses,
    List<Options> options) {
  /**
   * The CONFIG options that were in force, according to the router, from the cut at {@code time}
   * on.
   */
  public record Options(long time, ClusterSettings settings) {}

  /** The last consistent cut. If this object has none, returns an empty cut at the given time. */
  public Cut lastPoint(long time) {
    return cuts.reversed().stream()
        .filter(Cut::consistent)
        .findFirst()
        .orElse(new Cut(time, true, List.of()));
  }

  /**
   * A group's last archived entry.
   *
   * @param checksum see {@link LogEntry#checksum}; 0 at the beginning of a range
   */
  public record Position(int group, long index, long checksum) {}
}
