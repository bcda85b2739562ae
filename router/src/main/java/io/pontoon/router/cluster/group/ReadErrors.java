package io.pontoon.router.cluster.group;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.reply.Failure;

/** Errors for reads whose terms no replica of a group has met. */
final class ReadErrors {
  private static final String DOWN = "CLUSTERDOWN The cluster is down: ";
  private static final String NOTHING = "; not executed";

  private final int group;
  private final RouteMeters meters;
  private ClusterMap map;

  ReadErrors(int group, RouteMeters meters) {
    this.group = group;
    this.meters = meters;
  }

  void follow(ClusterMap newest) {
    map = newest;
  }

  /** A voter does not reply, so a read at ALL cannot be confirmed. */
  Failure voterMissing(int node) {
    NodeInfo info = map.node(node);
    String who =
        info == null
            ? "a node that is not in the map"
            : "node " + node + " (" + HostPort.text(info.host(), info.port()) + ")";
    return Failure.of(
        "CLUSTERDOWN ALL cannot be met: "
            + who
            + " holds a voter of group "
            + group
            + " and does not answer; ask for QUORUM, or wait until it is back"
            + NOTHING);
  }

  /** The deadline has passed. */
  Failure late(ReadBatch batch) {
    if (batch.refusal == Status.BUSY) {
      return Failure.busy(group);
    }
    if (batch.mode == ReadTerms.Mode.LOCAL) {
      return Failure.of(
          DOWN + "no replica of group " + group + what(batch) + " within the deadline" + NOTHING);
    }
    return Failure.of(
        DOWN
            + "no majority of group "
            + group
            + " confirmed the read within the deadline"
            + NOTHING);
  }

  private static String what(ReadBatch batch) {
    if (batch.maxLagMillis != ReadTerms.NO_BOUND) {
      return " was current within MAXLAG " + batch.maxLagMillis;
    }
    return batch.refusal == Status.BEHIND ? " is recent enough" : " answered";
  }

  void fail(ReadBatch batch, Failure failure) {
    meters.settled().add(batch.commands.count());
    for (int i = 0; i < batch.commands.count(); i++) {
      batch.commands.sink(i).onError(failure);
    }
  }
}
