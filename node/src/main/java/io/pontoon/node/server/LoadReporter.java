package io.pontoon.node.server;

import io.pontoon.common.env.Disk;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.LaneReport;
import io.pontoon.node.lane.Lanes;
import io.pontoon.node.placement.LoadReport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Builds this node's report for the controller from the latest reports of its lanes. */
@NullMarked
final class LoadReporter {
  private LoadReporter() {}

  static LoadReport report(Lanes lanes, Disk disk, long memoryMax) {
    List<LoadReport.Group> groups = new ArrayList<>();
    long used = 0;
    for (Lane lane : lanes.all()) {
      LaneReport report = lane.report();
      used += report.dataBytes();
      for (ReplicaStatus replica : report.replicas()) {
        groups.add(new LoadReport.Group(replica.group(), replica.dataBytes()));
      }
    }
    return new LoadReport(
        used,
        memoryMax,
        lanes.evictsAnyKey(),
        disk.freeBytes(),
        disk.totalBytes(),
        lanes.fitness().isUnfit(),
        groups);
  }
}
