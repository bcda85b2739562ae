package io.pontoon.node.replica;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.HardState;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.RestoredState;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.wal.WalGroup;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Creates a replica from what was recovered from disk: the newest snapshot, and the log after it.
 * Both contain the group's configuration. Only for a group that is new to this node does it come
 * from the cluster map: the founding replicas.
 */
public final class ReplicaFactory {
  private final SnapshotStore store;
  private final ReplicaConfig config;

  public ReplicaFactory(SnapshotStore store, ReplicaConfig config) {
    this.store = store;
    this.config = config;
  }

  /**
   * A replica's configuration before it has received any log: the group's founding voters, the same
   * at every replica and for ever, whatever the map says today. A replica that joins later knows no
   * members: it must not take part in an election before it has received the configuration.
   */
  static GroupConfig founders(GroupInfo info, int replica) {
    return replica > info.founders()
        ? GroupConfig.NONE
        : GroupConfig.of(IntStream.rangeClosed(1, info.founders()).toArray());
  }

  /** Creates a new replica, without data on disk. Touches no file. */
  public Replica begin(
      GroupInfo info, ReplicaHost host, RaftConfig raft, StateMachine machine, LongSupplier seeds) {
    try {
      return open(recover(info, raft.self(), machine, null, List.of(), 0), host, raft, seeds);
    } catch (IOException impossible) {
      throw new IllegalStateException("there is nothing that could not be read", impossible);
    }
  }

  /**
   * Prepares the recovery of a group into an empty state machine; reads nothing yet.
   *
   * @param found what the WAL holds of the group; null for a group that is new here
   * @param snapshots the group's, newest first
   * @param tailBytesMax of applied entries that are kept in memory for followers slightly behind
   */
  public ReplicaRecovery recover(
      GroupInfo info,
      int replica,
      StateMachine machine,
      WalGroup found,
      List<SnapshotId> snapshots,
      long tailBytesMax) {
    return new ReplicaRecovery(
        info,
        founders(info, replica),
        machine,
        found != null ? found : WalGroup.unknown(info.id()),
        store,
        snapshots,
        Math.min(tailBytesMax, config.tailBytes()));
  }

  /**
   * Creates the replica, once its snapshot and all settled entries of its log have been read.
   *
   * @throws IOException when the log contains what this build cannot read
   */
  public Replica open(ReplicaRecovery read, ReplicaHost host, RaftConfig raft, LongSupplier seeds)
      throws IOException {
    WalGroup log = read.log();
    SnapshotId snapshot = read.snapshot();
    if (snapshot.index() > log.markIndex()) {
      host.startsBehind(snapshot, read.logFollows());
    }
    long term = Math.max(log.term(), snapshot.term());
    HardState hardState =
        new HardState(term, term == log.term() ? log.votedFor() : HardState.NOBODY);
    RaftCore core;
    try {
      core = new RaftCore(raft, RestoredState.of(hardState, read.entriesAfter(), read.entries()));
    } catch (IllegalArgumentException unreadable) {
      throw new IOException(
          "log of group " + read.info().id() + ": " + unreadable.getMessage(), unreadable);
    }
    core.alreadyApplied(read.appliedIndex());
    read.machine().inUse();
    return new Replica(raft.self(), config, host, core, read, seeds);
  }
}
