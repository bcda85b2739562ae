package io.pontoon.node.replica;

import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.batch.LogPayload;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The end of a replica's log in memory, and the entries before it that followers get from disk.
 * Owned by the replica's lane.
 */
@NullMarked
public final class LogTail {
  /**
   * The most consecutive log entries without a timestamp, which Raft itself adds, that a search for
   * a timestamp skips.
   */
  private static final int ENTRIES_OF_RAFT = 8;

  private final Replica replica;
  private final ReplicaConfig config;
  private final ReplicaHost host;
  private final RaftCore raft;

  /** The size of the entries applied since the core was last allowed to drop entries. */
  private long unreleasedBytes;

  /**
   * The index of the latest entry with commands that was read from disk. The next field is its
   * timestamp.
   */
  private long fetchedIndex;

  private long fetchedStamp;

  LogTail(Replica replica, ReplicaConfig config, ReplicaHost host, RaftCore raft) {
    this.replica = replica;
    this.config = config;
    this.host = host;
    this.raft = raft;
  }

  void applied(Entry entry) {
    unreleasedBytes += entry.cost();
    if (unreleasedBytes > config.tailBytes()) {
      release();
    }
  }

  /**
   * Lets the core drop applied entries from memory. Restarts and lagging followers read them from
   * disk.
   */
  private void release() {
    unreleasedBytes = 0;
    raft.step(
        replica.now(), new Input.SnapshotTaken(replica.appliedIndex(), replica.appliedTerm()));
  }

  /** See {@link RaftCore#shrinkLog}. */
  void shrink(long keptBytes, boolean sparesFollowers) {
    if (raft.logBytes() > keptBytes) {
      release();
      raft.shrinkLog(keptBytes, sparesFollowers);
    }
  }

  /**
   * Reads entries from disk for a follower. If the follower needs the log from its start and a
   * snapshot exists, the read is reported as empty. The follower then gets the snapshot, which
   * loads faster than the log replays.
   */
  void fetch(Ready.Fetch fetch) {
    if (fetch.first() == 1 && replica.snapshots().newest().index() > 0) {
      onFetched(fetch, List.of());
    } else {
      host.fetch(replica, fetch);
    }
  }

  /**
   * Takes the entries that {@link ReplicaHost#fetch} has read. The list is empty if the read
   * failed.
   */
  public void onFetched(Ready.Fetch fetch, List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.kind() == Entry.Kind.COMMANDS) {
        fetchedIndex = entry.index();
        fetchedStamp = LogPayload.stamp(entry.payload());
      }
    }
    raft.step(replica.now(), new Input.Fetched(fetch, entries));
  }

  /** The index up to which a follower has acknowledged the log; 0 unless this replica leads. */
  public long matchOf(int follower) {
    return raft.matchOf(follower);
  }

  /** Whether a follower's replication lag exceeds the election timeout. */
  public boolean isLagging(int follower) {
    return ageBehind(matchOf(follower)) > raft.electionTimeoutMillis();
  }

  /**
   * The age of the first entry after {@code index}, in ms of log time. If that entry is no longer
   * in memory, the result is the age of a later one. Returns 0 if there is no such entry, or during
   * hibernation.
   */
  public long ageBehind(long index) {
    if (replica.isAsleep()) {
      return 0;
    }
    if (index < fetchedIndex) {
      return ageOf(fetchedStamp);
    }
    long first = Math.max(index + 1, raft.firstIndex());
    // Raft-internal entries have no timestamp, but there are never many in a row.
    for (long at = first; at <= Math.min(raft.lastIndex(), first + ENTRIES_OF_RAFT); at++) {
      Entry entry = raft.entry(at);
      if (entry != null && entry.kind() == Entry.Kind.COMMANDS) {
        return ageOf(LogPayload.stamp(entry.payload()));
      }
    }
    return index + 1 < raft.firstIndex() ? ageOf(replica.machine().stamp()) : 0;
  }

  private long ageOf(long stamp) {
    return Math.max(0, replica.stampNow() - stamp);
  }
}
