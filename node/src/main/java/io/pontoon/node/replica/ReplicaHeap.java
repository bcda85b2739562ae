package io.pontoon.node.replica;

import io.pontoon.node.raft.RaftCore;
import org.jspecify.annotations.NullMarked;

/** One replica's use of the node's budget for buffers. Owned by the replica's lane. */
@NullMarked
public final class ReplicaHeap {
  private final Replica replica;
  private final ReplicaHost host;
  private final RaftCore raft;
  private final Proposals proposals;
  private final LocalReads reads;
  private long machineBytes;

  ReplicaHeap(
      Replica replica, ReplicaHost host, RaftCore raft, Proposals proposals, LocalReads reads) {
    this.replica = replica;
    this.host = host;
    this.raft = raft;
    this.proposals = proposals;
    this.reads = reads;
  }

  /** The bytes that drain by themselves or can be dropped: the log, waiting batches, buffers. */
  public long transientBytes() {
    return raft.logBytes()
        + proposals.grownBytes()
        + replica.runs().parkedBytes()
        + reads.heapBytes()
        + replica.effects().bytes()
        + machineBytes;
  }

  /** Updates the state machine's share of {@link #transientBytes}. */
  public void measureMachine() {
    machineBytes = replica.machine().bufferBytes();
  }

  boolean admits(int batchBytes) {
    return host.admitsBatch(replica, batchBytes);
  }

  /** See {@link RaftCore#shrinkLog}. */
  public void shrinkLog(long keptBytes, boolean sparesFollowers) {
    replica.tail().shrink(keptBytes, sparesFollowers);
  }

  /** Frees the buffers that are kept for the next commands. */
  public void shrinkBuffers() {
    proposals.shrink();
    reads.shrink();
    replica.effects().clear();
    replica.machine().shrinkBuffers();
  }
}
