package io.pontoon.node.raft;

import io.pontoon.node.raft.timing.HeartbeatRounds;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Replicates entries that are no longer in the leader's memory to lagging followers. The host reads
 * them from disk, and they are sent as ordinary Appends within the follower's window. Such entries
 * are committed, so they cannot be overwritten during the read. A follower gets a snapshot only if
 * the disk no longer has its next entry.
 */
@NullMarked
final class StoredEntries {
  /** One read fetches up to this many Appends, because each read costs two thread switches. */
  private static final int APPENDS_PER_FETCH = 4;

  private final RaftConfig config;
  private final RaftState raftState;
  private final RaftLog log;
  private final Outbox outbox;
  private final HeartbeatRounds rounds;

  StoredEntries(
      RaftConfig config, RaftState raftState, RaftLog log, Outbox outbox, HeartbeatRounds rounds) {
    this.config = config;
    this.raftState = raftState;
    this.log = log;
    this.outbox = outbox;
    this.rounds = rounds;
  }

  /** Asks the host for the follower's next entries, or for a snapshot transfer. */
  void request(Progress follower) {
    if (follower.next <= log.storedAfter()) {
      transfer(follower, Math.min(log.snapshot(), log.storedAfter()));
      return;
    }
    if (follower.fetching != 0 || follower.inflight.isFull()) {
      return;
    }
    int appends = follower.state == Progress.State.PROBE ? 1 : APPENDS_PER_FETCH;
    long bytes = Math.min((long) appends * config.appendBytesMax(), follower.inflight.room());
    follower.fetching = previousTerm(follower) < 0 ? follower.next - 1 : follower.next;
    outbox.fetch(new Ready.Fetch(follower.replica, follower.fetching, log.floor(), bytes));
  }

  private void transfer(Progress follower, long index) {
    follower.awaitSnapshot(index);
    outbox.transfer(follower.replica, index);
  }

  /** The term of the entry before the follower's next one; -1 if it is not available. */
  long previousTerm(Progress follower) {
    long previous = follower.next - 1;
    if (previous >= log.floor()) {
      return log.term(previous);
    }
    if (previous < log.storedAfter()) {
      return -1;
    }
    return previous == log.storedAfter() ? log.storedAfterTerm() : follower.previousTerm();
  }

  /** Sends the fetched entries, unless the follower needs different ones by now. */
  void onFetched(Progress follower, long first, List<Entry> entries) {
    if (follower.fetching != first) {
      return;
    }
    follower.fetching = 0;
    outbox.markDirty();
    long skipped = follower.next - first;
    if (follower.state == Progress.State.SNAPSHOT || skipped < 0 || skipped > 1) {
      return;
    }
    if (entries.isEmpty()) {
      // The read found no entries. If the log was truncated meanwhile, the next request handles
      // that. Otherwise the entries are unreadable, so send a snapshot.
      if (first > log.storedAfter() && follower.next <= log.floor()) {
        transfer(follower, follower.next);
      }
      return;
    }
    if (skipped == 1) {
      long term = entries.getFirst().term();
      follower.sent(first, term, first, term);
    }
    int at = (int) skipped;
    while (at < entries.size() && maySend(follower)) {
      at = send(follower, entries, at);
    }
  }

  private boolean maySend(Progress follower) {
    return !follower.paused && !follower.inflight.isFull() && previousTerm(follower) >= 0;
  }

  /** Sends one Append of the entries from position {@code from} on; returns where it ends. */
  private int send(Progress follower, List<Entry> entries, int from) {
    long cost = entries.get(from).cost();
    int end = from + 1;
    while (end < entries.size() && cost + entries.get(end).cost() <= config.appendBytesMax()) {
      cost += entries.get(end++).cost();
    }
    long previous = follower.next - 1;
    long previousTerm = previousTerm(follower);
    Entry last = entries.get(end - 1);
    outbox.send(
        new Message.Append(
            config.self(),
            follower.replica,
            raftState.term,
            previous,
            previousTerm,
            List.copyOf(entries.subList(from, end)),
            log.commit(),
            rounds.current()));
    follower.sent(previous, previousTerm, last.index(), last.term());
    follower.entriesSent(last.index(), cost);
    return end;
  }

  /**
   * The index at which to probe a follower's log after the follower has rejected an Append. The
   * index is searched by term, but only the terms of the in-memory log are known. If the search
   * leaves the in-memory log, the result is the follower's commit index, where both logs must
   * match.
   */
  long probeAfter(Progress follower, Message.AppendReply rejection) {
    long index = log.lastNotAbove(rejection.index(), rejection.hintTerm());
    return index >= log.floor() || index < follower.match
        ? index
        : Math.max(rejection.commit(), follower.match);
  }
}
