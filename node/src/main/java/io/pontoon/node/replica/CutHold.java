package io.pontoon.node.replica;

import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.ReadMode;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * Pauses a leader for a cut of the archive. The leader finishes the pipeline runs that hold
 * reservations, stops proposing, and reports its last index. After the release it confirms that it
 * still leads in the same term and has committed that index. Owned by the replica's lane.
 */
@NullMarked
public final class CutHold {
  /** The phases, in order. Any of them can end in {@link #IDLE}, which voids the cut. */
  public enum Phase {
    IDLE,
    /** No new reservation is granted, and the leader waits for the batches of the existing ones. */
    DRAINING,
    /** The cut's index is fixed. */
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

  /** The ticket of the latest request to the Raft core. */
  private long ticket;

  CutHold(Replica replica, RaftCore raft) {
    this.replica = replica;
    this.raft = raft;
  }

  /**
   * Begins a hold. A cluster's only group need not stop writes, because each of its indexes is a
   * consistent cut.
   */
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

  /** Whether a ticket belongs to a hold. Holds use negative tickets, and reads use the others. */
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

  /**
   * Whether the node's map contains every group that received a slot from this one, so that the cut
   * omits none.
   */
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
