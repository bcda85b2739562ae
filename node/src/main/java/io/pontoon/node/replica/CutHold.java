package io.pontoon.node.replica;

import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import io.pontoon.node.raft.ReadMode;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * Pauses a leader so that a backup can record one log index for each group at the same instant,
 * which is called a cut. The leader finishes the pipelines that have reserved keys, stops
 * proposing, and reports its last index. When it is released, it confirms that it still leads in
 * the same term and has committed that index. Owned by the replica's lane.
 */
@NullMarked
public final class CutHold {
  /** The phases, in order. Any of them can end in {@link #IDLE}, which voids the cut. */
  public enum Phase {
    IDLE,
    /**
     * The leader reserves no more keys, and waits for the batches whose keys are already reserved.
     */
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

  /**
   * The ID of the latest read request with which this class asked the Raft core to confirm
   * leadership.
   */
  private long ticket;

  CutHold(Replica replica, RaftCore raft) {
    this.replica = replica;
    this.raft = raft;
  }

  /**
   * Begins to pause the leader. {@code stops} is false for a cluster's only group, which need not
   * stop writes because each of its log indexes is a consistent state.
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

  /**
   * Lets writes continue, and starts a strong read. The read confirms that this replica still
   * leads, so no other leader has committed entries beyond the cut's index.
   */
  public void release() {
    if (phase != Phase.HELD) {
      cancel();
      return;
    }
    phase = Phase.CONFIRMING;
    replica.renewLease();
    raft.step(replica.now(), new Input.Read(--ticket, ReadMode.LEASE, index));
  }

  /**
   * Whether the ID of a Raft read request belongs to this class, which uses negative IDs. Client
   * reads use the others.
   */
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
   * Whether this node's cluster map has every group that has received a slot from this group. With
   * an older map, the cut could omit one of those groups.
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

  /** The leader's term and its log index for the cut; valid from {@link Phase#HELD} on. */
  public ArchiveReply.Leader position() {
    return new ArchiveReply.Leader(replica.group(), term, index);
  }
}
