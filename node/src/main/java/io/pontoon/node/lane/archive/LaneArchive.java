package io.pontoon.node.lane.archive;

import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.LogRetention;
import io.pontoon.node.replica.Replica;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Handles the archiver's requests for one lane, and tells the lane's replicas which log entries to
 * retain for it.
 */
@NullMarked
public final class LaneArchive {
  private static final long MEASURE_NANOS = 500_000_000;

  private final ArchiveLane lane;
  private final LaneCuts cuts;
  private final LogReads reads;
  private int nextGroup;
  private long measuredAt;
  private volatile ArchiveProgress progress;
  private volatile long retainedBytes;

  public LaneArchive(ArchiveLane lane, SingleWriterHistogram holdTimes, ClusterMap map) {
    this.lane = lane;
    this.cuts = new LaneCuts(lane, holdTimes);
    this.reads = new LogReads(lane);
    this.nextGroup = map.nextGroup();
    this.measuredAt = lane.monotonicNanos();
    this.progress = ArchiveProgress.atStart(map.settings().archiveRun(), measuredAt);
  }

  public void follow(ClusterMap map) {
    nextGroup = map.nextGroup();
    String run = map.settings().archiveRun();
    if (!run.equals(progress.run())) {
      progress = progress.withRun(run, lane.monotonicNanos());
    }
  }

  public void onRequest(ArchiveRequest request, PeerChannel router) {
    switch (request.kind()) {
      case PROBE -> cuts.probe(router, request.id());
      case HOLD -> cuts.hold(router, request.id(), request.holdNanos());
      case RELEASE -> cuts.release(router, request.id());
      case READ -> {
        int group = request.range().group();
        if (group > GroupInfo.META && !lane.replicas().elsewhere(group)) {
          reads.read(lane.replicas().find(group), request.range(), router, request.id());
        }
      }
      case STORED -> onReport(request.report());
    }
  }

  private void onReport(ArchiveReport report) {
    if (!progress.isEnabled() || !report.run().equals(progress.run())) {
      return;
    }
    progress = progress.with(report, lane.monotonicNanos());
    for (LogMark mark : report.stored()) {
      Replica replica = mark.group() > GroupInfo.META ? lane.replicas().find(mark.group()) : null;
      if (replica != null) {
        replica.snapshots().retention().archived(mark.index());
      }
    }
  }

  /** Called in each cycle, after the replicas' work. */
  public void pump() {
    cuts.pump(nextGroup);
  }

  public void tick(long now) {
    if (progress.isEnabled() && now - measuredAt >= MEASURE_NANOS) {
      measuredAt = now;
      retainedBytes =
          IntStream.range(0, lane.replicas().size())
              .mapToLong(i -> lane.replicas().at(i).snapshots().retention().unarchivedBytes())
              .sum();
    }
  }

  public LogRetention.Archiver archiver(long now) {
    if (!progress.isEnabled()) {
      return LogRetention.Archiver.NONE;
    }
    return progress.keepsUp(now) ? LogRetention.Archiver.KEEPING_UP : LogRetention.Archiver.BEHIND;
  }

  /** May be called on any thread. */
  public ArchiveStatus status(long now) {
    return progress.status(now, retainedBytes);
  }

  /** The archiver's failures since this node started. May be called on any thread. */
  public ArchiveReport.Counts failures() {
    return progress.totals();
  }

  static void send(PeerChannel router, ArchiveReply reply) {
    if (router.isOpen()) {
      router.send(Frame.of(router.alloc(), Frame.ARCHIVE_REPLY, reply));
    }
  }
}
