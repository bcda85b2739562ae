package io.pontoon.node.lane.replicas;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.node.replica.ReplicaMeters;

/** The metrics of one lane, including those of its replicas; written by the lane's thread only. */
public record LaneMeters(
    ReplicaMeters replicas,
    SingleWriterCounter snapshots,
    SingleWriterCounter snapshotsInstalled,
    SingleWriterCounter walReadBytes,
    SingleWriterCounter messages,
    SingleWriterCounter dropped,
    SingleWriterHistogram archiveHold) {
  /** {@code lane}: its number within the node, from 0. */
  public static LaneMeters of(Metrics metrics, int lane) {
    return new LaneMeters(
        ReplicaMeters.of(metrics),
        metrics.counter(MetricName.SNAPSHOTS),
        metrics.counter(MetricName.SNAPSHOTS_INSTALLED),
        metrics.counter(MetricName.WAL_READ_BYTES),
        metrics.counter(MetricName.MESSAGES),
        metrics.counter(MetricName.LANE_DROPPED, Integer.toString(lane)),
        metrics.histogram(MetricName.ARCHIVE_HOLD));
  }
}
