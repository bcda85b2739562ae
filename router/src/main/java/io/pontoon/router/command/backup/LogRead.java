package io.pontoon.router.command.backup;

import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.protocol.archive.ArchiveRun;
import io.pontoon.common.protocol.archive.LogRange;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ArchiveRequests;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * One read of committed entries. It asks the leader, then each other replica, until one has them.
 */
@NullMarked
final class LogRead {
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final RouterLoop loop;
  private final ArchiveRequests requests;
  private final LogRange range;
  private final ReplySink sink;
  private final ArrayDeque<Integer> untried = new ArrayDeque<>();
  private long id;
  private boolean anyGone;
  private boolean anyLater;

  LogRead(RouterLoop loop, GroupInfo group, LogRange range, ReplySink sink) {
    this.loop = loop;
    this.requests = loop.clusterClient().admin().archive();
    this.range = range;
    this.sink = sink;
    int leader = loop.clusterClient().leader(group.id());
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      if (replica.node() == leader) {
        untried.addFirst(leader);
      } else {
        untried.addLast(replica.node());
      }
    }
  }

  void askNext() {
    requests.close(id);
    while (!untried.isEmpty()) {
      long asked = requests.open(this::onReply);
      id = asked;
      if (requests.send(
          untried.remove(),
          new ArchiveRequest(id, ArchiveRequest.Kind.READ, 0, range, ArchiveReport.NONE))) {
        loop.later(PATIENCE_NANOS, () -> onTimeout(asked));
        return;
      }
      requests.close(id);
    }
    id = 0;
    String what = ": group " + range.group() + " from index " + range.first();
    sink.onError(
        Failure.of(
            anyGone && !anyLater
                ? ArchiveRun.LOG_GONE + what + "; raise wal.bytes-max"
                : "TRYAGAIN no replica could send these log entries" + what));
  }

  private void onTimeout(long asked) {
    if (id == asked) {
      askNext();
    }
  }

  private void onReply(ArchiveReply reply) {
    if (reply.status() == ArchiveReply.Status.DONE) {
      requests.close(id);
      id = 0;
      RespWriter to = new RespWriter(reply.entries().length + 32);
      to.bulk(reply.entries());
      sink.onReply(to.array(), 0, to.length());
    } else {
      anyGone |= reply.status() == ArchiveReply.Status.GONE;
      anyLater |= reply.status() == ArchiveReply.Status.FAILED;
      askNext();
    }
  }
}
