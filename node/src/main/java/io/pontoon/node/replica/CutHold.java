package io.pontoon.node.replica;

import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.ReadMode;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * A leader's part in a cut of the archive. It finishes the pipeline runs that hold reservations,
 * stops proposing, and names its last index. After the release it confirms that it still leads in
 * the same term and has committed that index. Owned by the replica's lane.
 */
@NullMarked
public final class CutHold {
  /** The phases, in order. Any of them can end in {@link #IDLE}, which voids the cut. */
  public enum Phase {
    IDLE,
    /** No reservation is granted, and the batches of the earlier ones are awaited. */
    DRAINING,
    /** The index is fixed. */
    HELD,
    CONFIRMING,
    CONFIRMED
  }

  private final Replica replica;
  private final RaftCore raft;
  private Phase phase = Phase.IDLE;
  private boolean stopsWrites;
  private long term;
  private long index;

  /** The latest ticket for the Raft core. */
  private long ticket;

  CutHold(Replica replica, RaftCore raft) {
    this.replica = replica;
    this.raft = raft;
  }

  /** Begins a hold. The only group of a cluster need not stop: each of its indexes is a cut. */
  public void begin(boolean stops) {
    stopsWrites = stops;
    term = replica.softState().term();
    phase = Phase.DRAINING;
    advance();
  }

  void advance() {
    if (phase == Phase.DRAINING && !(stopsWrites && replica.runs().hasUnproposed())) {
      index = raft.lastIndex();
      phase = stillLeads() ? Phase.HELD : Phase.IDLE;
    }
  }

  /** Lets writes continue. A strong read then proves that no other leader has committed more. */
  public void release() {
    if (phase != Phase.HELD) {
      cancel();
      return;
    }
    phase = Phase.CONFIRMING;
    replica.renewLease();
    raft.step(replica.now(), new Input.Read(--ticket, ReadMode.LEASE, index));
  }

  /** The tickets of holds are negative, and those of reads are not. */
  static boolean owns(long ticket) {
    return ticket < 0;
  }

  void onRead(long of, boolean granted) {
    if (phase == Phase.CONFIRMING && of == ticket) {
      phase = granted && stillLeads() && knowsDestinations() ? Phase.CONFIRMED : Phase.IDLE;
    }
  }

  private boolean stillLeads() {
    return raft.leads() && raft.status().term() == term;
  }

  /** Whether the node's map has every group that got a slot from here, so that none is missed. */
  private boolean knowsDestinations() {
    return replica.machine() instanceof KeyspaceStateMachine machine
        && machine.slots().table().movesEpoch() <= replica.slots().map().epoch();
  }

  public void cancel() {
    phase = Phase.IDLE;
  }

  boolean refusesReservations() {
    return stopsWrites && (phase == Phase.DRAINING || phase == Phase.HELD);
  }

  boolean stopsProposals() {
    return stopsWrites && phase == Phase.HELD;
  }

  public Phase phase() {
    return phase;
  }

  /** The term and the index, from {@link Phase#HELD} on. */
  public ArchiveReply.Leader position() {
    return new ArchiveReply.Leader(replica.group(), term, index);
  }
}
