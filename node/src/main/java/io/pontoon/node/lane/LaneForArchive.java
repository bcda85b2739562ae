package io.pontoon.node.lane;

import io.pontoon.common.protocol.archive.LogRange;
import io.pontoon.node.lane.archive.ArchiveLane;
import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.Replica;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts a lane to the interface that the archive's classes use. */
@NullMarked
record LaneForArchive(Lane lane) implements ArchiveLane {
  private static final Logger log = LoggerFactory.getLogger(LaneForArchive.class);

  @Override
  public LaneReplicas replicas() {
    return lane.replicas();
  }

  @Override
  public void prepare(Replica replica) {
    lane.prepare(replica);
  }

  @Override
  public void later(long nanos, Runnable work) {
    lane.loop().schedule(() -> lane.call(work), nanos);
  }

  @Override
  public void readLog(LogRange range, int bytes, Consumer<List<Entry>> then) {
    lane.parts()
        .disk()
        .execute(() -> {
          List<Entry> entries = read(range, bytes);
          lane.call(() -> then.accept(entries));
        });
  }

  private List<Entry> read(LogRange range, int bytes) {
    try {
      return LogFetches.read(lane.parts().wal(), range.group(), range.first(), range.last(), bytes);
    } catch (IOException failed) {
      log.warn(
          "group {}: {}; the archiver asks another replica", range.group(), failed.getMessage());
      return List.of();
    }
  }

  @Override
  public long monotonicNanos() {
    return lane.monotonicNanos();
  }
}
