package io.pontoon.router.cluster.group;

import io.pontoon.common.env.Randomness;
import java.util.Collection;
import java.util.TreeSet;

/**
 * The session and sequence numbers by which a group applies each ordered batch once. Also decides
 * what happens to batches whose deadline has passed, or whose session the group has forgotten.
 */
final class GroupSession {
  /** Bytes of received replies that the group may still store before they are acknowledged. */
  private static final long KEPT_MAX = 64 << 10;

  /** A followed batch is sent for as long as a group keeps replies. */
  static final long FOLLOWED_NANOS = 600_000_000_000L;

  private final ClientSettings settings;
  private final GroupQueue groupQueue;
  private final BatchQueue ordered;
  private final RequestErrors requestErrors;
  private final Randomness randomness;
  private final Keeper keeper;

  /**
   * Batches of which clients were told that nobody knows what became of them. Until the group keeps
   * their replies for these clients, none is acknowledged.
   */
  private final TreeSet<Long> unkept = new TreeSet<>();

  private long id;
  private long lastSeq;
  private boolean forgotten;

  /** Bytes of received replies not yet acknowledged to the group, and when the last one came. */
  private long unconfirmed;

  private long receivedAt;

  /** Highest known log index of the group, now and when this session began. */
  private long known;

  private long knownAtFirst;

  /** Has the group keep replies. */
  interface Keeper {
    /** Returns whether it will be told, and {@link #kept} follows. */
    boolean keep(long session, long batch);
  }

  GroupSession(
      ClientSettings settings,
      GroupQueue groupQueue,
      RequestErrors requestErrors,
      Randomness randomness,
      Keeper keeper) {
    this.keeper = keeper;
    this.settings = settings;
    this.groupQueue = groupQueue;
    this.ordered = groupQueue.ordered;
    this.requestErrors = requestErrors;
    this.randomness = randomness;
    this.id = randomness.nextLong();
  }

  long id() {
    return id;
  }

  /** Whether the group has forgotten the session: nothing is sent before a new one begins. */
  boolean isForgotten() {
    return forgotten;
  }

  /** The sequence number of the next batch that is sent for the first time. */
  long nextSeq() {
    return lastSeq + 1;
  }

  /** The group's leader has applied its log up to this index, and has not seen the next batch. */
  void beforeNext(long index) {
    heard(index);
    if (lastSeq == 0) {
      knownAtFirst = known;
    }
  }

  /** A replica of the group has applied its log up to this index. */
  void heard(long index) {
    known = Math.max(known, index);
  }

  /** Highest known log index of the group. */
  long known() {
    return known;
  }

  /** The group does not know this session. */
  void forgotten() {
    forgotten = true;
  }

  /**
   * Gives up the session if its oldest batch has expired unexecuted and a full disk refuses it. The
   * deletions that would free the disk cannot pass that batch.
   */
  void abandonIfBlockedBy(Batch refused) {
    boolean isOldest = refused.ordered && ordered.get(0).seq == refused.seq;
    if (isOldest && refused.expired && refused.count() > 0 && refused.surelyNotDone()) {
      forgotten();
    }
  }

  /**
   * Whether the group may have refused this batch only because the one that opens the session has
   * not reached it. The reply to that first batch tells whether the session is forgotten.
   */
  boolean mayBeUnopened(Batch refused) {
    return !forgotten && refused.seq > 1 && ordered.get(0).seq == 1;
  }

  /** The batch's sequence number or, if it was never sent, the next one. */
  long seqOf(Batch batch) {
    return batch.seq != 0 ? batch.seq : lastSeq + 1;
  }

  /** {@code seq} is 0 for plain reads. */
  void sent(Batch batch, long seq) {
    if (seq != 0 && batch.seq == 0) {
      batch.seq = seq;
      lastSeq = seq;
      unconfirmed = 0;
    }
  }

  /** Replies were received; the group stores only those of ordered batches. */
  void received(Batch batch, int bytes, long now) {
    if (batch.ordered) {
      unconfirmed += bytes;
      receivedAt = now;
    }
  }

  /** Whether many replies are not acknowledged and no batch waits that would do it. */
  boolean owesConfirmation() {
    return unconfirmed > KEPT_MAX && ordered.size() == 0 && !forgotten;
  }

  /**
   * Each batch acknowledges the replies to those before it. If none follows, an empty one is sent,
   * or the group would keep the replies in memory.
   */
  private void confirm(long now) {
    if (owesConfirmation() && now - receivedAt >= settings.backoffMax()) {
      unconfirmed = 0;
      groupQueue.addEmpty(now);
    }
  }

  /**
   * The sequence number up to which all batches are done. For the first batch: the group's log
   * index known when the session began, the same each time, or the session could be opened twice.
   */
  long acked(Batch next) {
    if (seqOf(next) == 1) {
      return knownAtFirst;
    }
    long done = ordered.size() > 0 && ordered.get(0).seq != 0 ? ordered.get(0).seq - 1 : lastSeq;
    return unkept.isEmpty() ? done : Math.min(done, unkept.first() - 1);
  }

  /** The group keeps the replies to these batches. */
  void kept(long session, Collection<Long> batches) {
    if (session == id) {
      unkept.removeAll(batches);
    }
  }

  private void unknown(Batch batch) {
    if (requestErrors.unknown(batch, id, knownAtFirst) && keeper.keep(id, batch.seq)) {
      unkept.add(batch.seq);
    }
    batch.expired = true;
  }

  /**
   * Replies with an error to batches whose deadline has passed. Those that may have been executed
   * are still sent to the group.
   */
  void expire(long now) {
    for (int i = 0; i < ordered.size() && now >= ordered.get(i).deadline; ) {
      Batch batch = ordered.get(i);
      if (batch.seq == 0) {
        groupQueue.leaves(ordered, i);
        requestErrors.late(batch);
        groupQueue.recycle(batch);
        continue;
      }
      if (!batch.expired) {
        if (batch.surelyNotDone()) {
          requestErrors.late(batch);
          groupQueue.expire(batch);
        } else {
          unknown(batch);
        }
      }
      i++;
    }
    dropAbandoned(now);
    confirm(now);
  }

  /**
   * Gives up the session and its expired batches after a long time without a reply, if no client
   * waits for a batch that may have been executed.
   */
  private void dropAbandoned(long now) {
    if (ordered.size() == 0 || now < ordered.get(0).deadline + settings.sentOnAfterDeadline()) {
      return;
    }
    for (int i = 0; i < ordered.size(); i++) {
      Batch batch = ordered.get(i);
      boolean followed = batch.followed && now < batch.deadline + FOLLOWED_NANOS;
      if (batch.seq != 0 && (!batch.expired || followed)) {
        return;
      }
    }
    groupQueue.takeBackOrdered(0);
    begin();
  }

  /**
   * Begins a new session if the group has forgotten this one, once no reply is expected that could
   * still tell what was executed.
   */
  void renewIfForgotten() {
    if (!forgotten) {
      return;
    }
    for (int i = 0; i < ordered.size() && ordered.get(i).seq != 0; i++) {
      Batch batch = ordered.get(i);
      if (!batch.expired && !batch.maybe && batch.unanswered() > 0) {
        return;
      }
    }
    begin();
  }

  /**
   * Begins a new session with the batches that were surely not executed; clients of the others get
   * an INDETERMINATE error.
   */
  void begin() {
    begin(null);
  }

  /** As {@link #begin()}. Batches whose replies are still needed go to {@code parked}, if given. */
  void begin(ParkedBatches parked) {
    for (int i = 0; i < ordered.size(); ) {
      Batch batch = ordered.get(i);
      if (batch.seq != 0 && !batch.expired && !batch.surelyNotDone()) {
        unknown(batch);
      }
      if (batch.expired) {
        groupQueue.leaves(ordered, i);
        if (parked == null || !parked.add(batch, id, knownAtFirst)) {
          requestErrors.lost(batch, id, knownAtFirst);
          groupQueue.recycle(batch);
        }
      } else {
        batch.seq = 0;
        i++;
      }
    }
    id = randomness.nextLong();
    unkept.clear();
    lastSeq = 0;
    unconfirmed = 0;
    forgotten = false;
    knownAtFirst = known;
  }
}
