package io.pontoon.ops.mirror.follow;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.LogObject;
import io.pontoon.ops.archive.LogPoller;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.archive.restore.LogReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Reads the log after a base, and moves a {@link ReplayedCluster} from cut to cut. */
@NullMarked
final class CutFeed implements AutoCloseable {
  /** What a {@link #step} has done or found. */
  enum Step {
    /** It has read an object. */
    READ,
    /** It has reached the next cut. */
    CUT,
    /** The log has no later consistent cut. */
    END,
    /** An object before the next cut is missing, but a later one is known. */
    HOLE,
    /** The log continues after a gap, so a later base is needed. */
    GAP,
    /** The next object continues a rival of the last one, or the replicas cannot continue. */
    RELOAD
  }

  private final ReplayedCluster cluster;
  private final LogPoller poller;
  private final LogReader reader;
  private final long waitingBytesMax;
  private final ArrayDeque<Cut> cuts = new ArrayDeque<>();
  private List<LogHeader.Position> positions = List.of();
  private long sequence;

  CutFeed(Timeline timeline, LogObject anchor, ReplayedCluster cluster, long waitingBytesMax) {
    this.cluster = cluster;
    this.poller = new LogPoller(timeline, anchor.name());
    this.reader = new LogReader(timeline, anchor);
    this.waitingBytesMax = waitingBytesMax;
    this.sequence = anchor.name().sequence();
  }

  /** The sequence number of the last object that was read without a fault. */
  long sequence() {
    return sequence;
  }

  /**
   * Whether the base lies beyond what was read. A later range may reuse sequence numbers, if the
   * last objects of the previous archiver were stored late.
   */
  boolean precedes(Base base) {
    LogName anchor = LogName.parse(base.manifest().anchor());
    return base.name().sequence() > sequence
        || (anchor != null && anchor.range() > poller.last().range());
  }

  /** The error for a {@link Step#HOLE}. */
  ArchiveException missing() {
    return Objects.requireNonNull(poller.missing());
  }

  /**
   * Reaches the next cut, or reads the next object.
   *
   * @param checksEnd see {@link LogPoller#peek}
   * @param expectsRival whether the next object may continue a rival; otherwise that is damage
   */
  Step step(boolean checksEnd, boolean expectsRival) throws IOException {
    if (!cuts.isEmpty()) {
      if (cluster.isFinished()) {
        return Step.RELOAD;
      }
      cluster.reach(cuts.remove());
      return Step.CUT;
    }
    cluster.retainGroups(positions);
    LogName last = poller.last();
    LogName next = poller.peek(checksEnd);
    if (next == null) {
      return endOrHole();
    } else if (next.range() != last.range()) {
      return Step.GAP;
    }
    if (cluster.waitingBytes() > waitingBytesMax) {
      // The replicas leave a cut only for a later one, because the source may be lost for good.
      if (!poller.listsLaterCut()) {
        boolean endsInGap = poller.listsGap();
        poller.close();
        return endsInGap ? Step.GAP : endOrHole();
      } else if (cluster.isFinished()) {
        return Step.RELOAD;
      }
      cluster.applyWaiting();
    }
    LogObject object = poller.read();
    if (expectsRival && !object.header().previous().equals(last.toString())) {
      return Step.RELOAD;
    }
    reader.read(object, cluster::add);
    sequence = next.sequence();
    positions = object.header().positions();
    object.header().cuts().stream()
        .filter(cut -> cut.consistent() && cluster.base().precedes(cut))
        .forEach(cuts::add);
    return Step.READ;
  }

  private Step endOrHole() {
    return poller.missing() == null ? Step.END : Step.HOLE;
  }

  @Override
  public void close() {
    poller.close();
  }
}
