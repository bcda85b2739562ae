package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.router.cluster.reply.GroupReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Expired batches of sessions that were given up because their link drops large packets. Their
 * clients have had an error, but their replies are still needed, for example to put back a popped
 * element. They are sent again under their old session when the leader's link works.
 */
@NullMarked
final class ParkedBatches {
  private static final long RETRY_NANOS = 1_000_000_000;

  /** {@code known} is the index of the group's log when the session began. */
  private record Parked(Batch batch, long session, long known) {}

  private final int group;
  private final ClientSettings settings;
  private final NodeSender sender;
  private final LeaderCache leaders;
  private final RequestErrors errors;
  private final List<Parked> parked = new ArrayList<>();
  private long bytes;

  ParkedBatches(
      int group,
      ClientSettings settings,
      NodeSender sender,
      LeaderCache leaders,
      RequestErrors errors) {
    this.group = group;
    this.sender = sender;
    this.leaders = leaders;
    this.settings = settings;
    this.errors = errors;
  }

  /** Takes over a batch; returns false if it is not needed, or too much is parked. */
  boolean add(Batch batch, long session, long known) {
    if (!batch.followed
        || parked.size() >= settings.inFlight()
        || bytes + batch.length() > settings.waitingBytes()) {
      return false;
    }
    bytes += batch.length();
    return parked.add(new Parked(batch, session, known));
  }

  boolean isEmpty() {
    return parked.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  /** Sends the batches that are due, in order, and drops those that groups no longer remember. */
  void onTimer(long now) {
    if (parked.isEmpty()) {
      return;
    }
    for (Parked each : List.copyOf(parked)) {
      if (now - each.batch.deadline >= GroupSession.FOLLOWED_NANOS) {
        drop(each);
      } else if (now - each.batch.sentAt >= RETRY_NANOS + settings.silence(each.batch.length())) {
        send(each.batch, each.session, each.batch.seq == 1 ? each.known : 0, now);
      }
    }
  }

  private void send(Batch batch, long session, long acked, long now) {
    int node = leaders.leader() != 0 ? leaders.leader() : leaders.nextReplica();
    long requestId = GroupLink.nextRequestId(batch);
    if (!sender.dropsLarge(node)
        && sender.send(node, group, requestId, session, batch.seq, acked, batch)
            == NodeSender.Sent.YES) {
      batch.sent(node, now);
    }
  }

  /** Handles a reply, and returns the parked batch whose results it has; otherwise null. */
  @Nullable Batch onReply(long serial, int node, GroupReply reply) {
    Parked found = parked.stream().filter(it -> it.batch.serial == serial).findAny().orElse(null);
    if (found == null) {
      return null;
    }
    Status status = reply.status();
    if (status == Status.OK && reply.count() == found.batch.count()) {
      remove(found);
      return found.batch;
    }
    if (status == Status.NOT_LEADER && leaders.leader() == node) {
      leaders.refused(node, reply.leaderHint());
    } else if ((status == Status.GAP || status == Status.NO_SESSION) && !hasPredecessor(found)) {
      drop(found);
    }
    return null;
  }

  /** Whether an earlier batch of the same session is parked too. */
  private boolean hasPredecessor(Parked later) {
    return parked.stream()
        .anyMatch(each -> each.session == later.session && each.batch.seq < later.batch.seq);
  }

  private void remove(Parked done) {
    parked.remove(done);
    bytes -= done.batch.length();
  }

  /** Tells the batch's followers that no reply will come. */
  private void drop(Parked lost) {
    remove(lost);
    errors.lost(lost.batch, lost.session, lost.known);
  }
}
