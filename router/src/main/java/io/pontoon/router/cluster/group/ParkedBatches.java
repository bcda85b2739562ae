package io.pontoon.router.cluster.group;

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
  record Parked(Batch batch, long session, long known) {}

  /** Sends a parked batch to the leader, if that is possible now. */
  interface Sender {
    void send(Parked parked);
  }

  private final ClientSettings settings;
  private final RequestErrors errors;
  private final List<Parked> parked = new ArrayList<>();
  private long bytes;

  ParkedBatches(ClientSettings settings, RequestErrors errors) {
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
  void onTimer(long now, Sender sender) {
    for (Parked each : List.copyOf(parked)) {
      if (now - each.batch.deadline >= GroupSession.FOLLOWED_NANOS) {
        drop(each);
      } else if (now - each.batch.sentAt >= RETRY_NANOS + settings.silence(each.batch.length())) {
        sender.send(each);
      }
    }
  }

  @Nullable Parked find(long serial) {
    return parked.stream().filter(each -> each.batch.serial == serial).findAny().orElse(null);
  }

  /** Whether an earlier batch of the same session is parked too. */
  boolean hasPredecessor(Parked later) {
    return parked.stream()
        .anyMatch(each -> each.session == later.session && each.batch.seq < later.batch.seq);
  }

  void remove(Parked done) {
    parked.remove(done);
    bytes -= done.batch.length();
  }

  /** Tells the batch's followers that no reply will come. */
  void drop(Parked lost) {
    remove(lost);
    errors.lost(lost.batch, lost.session, lost.known);
  }
}
