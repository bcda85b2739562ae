package io.pontoon.node.replica;

import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.blocked.PopTokens;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.migration.SlotReply;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Ready;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.ExecutionTimer;
import io.pontoon.node.replica.machine.Eviction;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.replica.search.LaneIndexes;
import io.pontoon.node.replica.search.SearchUsage;
import io.pontoon.node.replica.search.Slice;
import io.pontoon.node.snapshot.SnapshotId;
import io.pontoon.node.transaction.Inquiry;
import java.util.List;
import java.util.function.Consumer;

/**
 * What the lane does for its replicas. Called on the lane's thread, during {@link Replica#doWork}
 * and the {@code on…} calls.
 */
public interface ReplicaHost {
  /** Sends to another replica of the group; may be lost. */
  void send(Replica replica, Message message);

  /** Sends effects to a follower, ahead of the next message to its node; they may be lost. */
  default void send(Replica replica, EntryEffects effects) {
    // Without effects, followers run the scripts.
  }

  /** Sends a follower's report to its leader; it may be lost. */
  default void send(Replica replica, UsedKeys report) {}

  /** Whether this follower should execute all scripts, so that their code gets compiled. */
  default boolean isWarmingUp(Replica replica) {
    return false;
  }

  default NodeCondition condition() {
    return NodeCondition.NORMAL;
  }

  /** A leader has reserved keys: entries of several groups are about to arrive together. */
  default void expectRound() {
    // A host without a WAL has no syncs to share.
  }

  /** Makes a write durable, then calls {@link Replica#onPersisted}. */
  void persist(Replica replica, Ready.Persist persist);

  /** The leader or the term has changed. */
  void onSoftState(Replica replica, Ready.SoftState softState);

  /**
   * Sends the newest snapshot, of at least this index, to a follower; then calls {@link
   * Replica#onTransferEnded}.
   */
  void transfer(Replica replica, Ready.Transfer transfer);

  /** Reads entries from the WAL for a follower; then calls {@link LogTail#onFetched}. */
  default void fetch(Replica replica, Ready.Fetch fetch) {
    replica.tail().onFetched(fetch, List.of());
  }

  /** The WAL need not keep the group's entries up to this durable snapshot any longer. */
  default void truncateLog(SnapshotId id) {
    // A host without a WAL keeps none.
  }

  /** Whether an archiver needs the log. */
  default LogRetention.Archiver archiver() {
    return LogRetention.Archiver.NONE;
  }

  /**
   * Whether it is this replica's turn for a snapshot of so many bytes, which then counts as begun.
   * A {@code required} one does not wait, but delays the others.
   */
  default boolean takeSnapshotTurn(long bytes, boolean required) {
    return true;
  }

  /** Whether the node's buffers have room for a router's batch, which then counts against them. */
  default boolean admitsBatch(Replica replica, int bytes) {
    return true;
  }

  /** Whether the node's buffers have room for entries from a leader. */
  default boolean admitsEntries(long bytes) {
    return true;
  }

  /** What a leader's next entry allows its group of the node's buffers. */
  default Allowance allowance(Replica replica) {
    return Allowance.UNLIMITED;
  }

  /** How many replicas this lane holds. */
  default int replicasOfLane() {
    return 1;
  }

  /** Whether a snapshot of a state of so many bytes may begin now. */
  boolean mayWriteSnapshot(long bytes);

  /**
   * Writes the blocks of {@code source} to disk as they are made; then calls {@link
   * ReplicaSnapshots#onWritten}.
   */
  void writeSnapshot(Replica replica, SnapshotId id, StateMachine.SnapshotSource source);

  /** The snapshot of this replica that is being written, if there is one, is no longer needed. */
  void cancelSnapshot(Replica replica);

  /** Frees the memory of a state machine that is no longer used; that may take a while. */
  void dispose(StateMachine machine);

  /**
   * The snapshot that a replica starts from is newer than the WAL's record: before anything else
   * the WAL must record that the group's log continues after it, with the entries it has, or, when
   * {@code logFollows} is false, without them.
   */
  void startsBehind(SnapshotId id, boolean logFollows);

  /**
   * The replica has begun to compute a checksum: {@link ReplicaChecksums#go} must be called now and
   * then as long as {@link ReplicaChecksums#isUnderWay}.
   */
  void digesting(Replica replica);

  /**
   * Sends a piece of a slot to the leader of another group, which may be on {@code node}; may be
   * lost.
   */
  void sendPiece(int node, int group, SlotChange.Piece piece);

  /** Replies to the leader of another group, on {@code node}; may be lost. */
  void replyToPiece(int node, int group, SlotReply reply);

  /**
   * Speaks to the leader of another group, if it is on {@code node}, of a transaction; may be lost.
   */
  void inquire(int node, int group, Inquiry inquiry);

  /**
   * Tells the meta group that a slot has arrived at another group, for which so many bytes were
   * sent; may be lost.
   */
  void arrived(SlotMove move, long bytes, int keys);

  /** Sends keys whose slot the next prefix rules change to a group's replica; may be lost. */
  void sendRulePiece(int node, int group, RuleStep.Piece piece);

  /** Replies to the leader of the group that has sent them, on {@code node}; may be lost. */
  void replyToRulePiece(int node, int group, RuleReply reply);

  /** Tells the meta group that a phase of a change of the prefix rules is complete; may be lost. */
  void reportRules(MapChange.RulesReported report);

  /** Runs a step of a query now or when its turn comes; false if too many wait. */
  default boolean inSearchTurn(Replica replica, int bytes, Consumer<Slice> step) {
    step.accept(new Slice(this::monotonicNanos, Slice.NANOS));
    return true;
  }

  /** The search indexes that a new replica shares with the others of its lane. */
  default LaneIndexes searchIndexes() {
    return new LaneIndexes(new SearchUsage(Integer.MAX_VALUE), null);
  }

  /** The tokens for blocked pops, which a new replica shares with the others of its lane. */
  default PopTokens popTokens() {
    return new PopTokens();
  }

  /** Another replica of the lane, prepared for input; null if it has none that serves the group. */
  default Replica sibling(int group) {
    return null;
  }

  /** Reads the monotonic clock, which a replica otherwise gets once in a cycle. */
  default long monotonicNanos() {
    return 0;
  }

  /** See {@link io.pontoon.common.env.Clock#threadNanos}. */
  default long threadNanos() {
    return monotonicNanos();
  }

  /** Times the commands of this lane's replicas. */
  default ExecutionTimer timer() {
    return ExecutionTimer.disabled();
  }

  /** The metrics of this lane's replicas. */
  ReplicaMeters meters();

  /** The disk space for the log. */
  LogSpace logSpace();

  /**
   * How far most nodes' wall clocks are ahead of the time that the replicas are given, ms: a large
   * value only after clocks were set.
   */
  long wallAhead();

  /**
   * Whether the data of all of the node's replicas exceeds its memory bound, and there is nothing
   * to evict.
   */
  boolean overMemory();

  /**
   * A command is about to work on so many bytes, during which the lane is silent; 0: it is done.
   */
  default void pause(int group, long bytes) {
    // nobody waits for it
  }

  /** Whether a node of the replica's group has announced such a pause. */
  default boolean awaitsPause(Replica replica) {
    return false;
  }

  /** The sizes that this node's memory allows. */
  default SizeLimits sizeLimits() {
    return SizeLimits.NONE;
  }

  /** Whether writes that need memory must wait for an eviction or a compaction. */
  default boolean awaitsMemory() {
    return false;
  }

  /** The leases between this node and the others. */
  default NodeLeases leases() {
    return NodeLeases.NONE;
  }

  /** The share of the eviction that falls to the group of a replica that leads. */
  default Eviction evictionOf(Replica replica) {
    return Eviction.NONE;
  }

  /** Whether this node refuses writes, and is handing the group to a node that accepts them. */
  default boolean isHandingOver(Replica replica) {
    return false;
  }

  /** Whether this tick brings no election nearer, so that a fitter node wins it. */
  default boolean defersElection(Replica replica) {
    return false;
  }

  /** Whether the node has memory left for the entries of a replica that does not vote yet. */
  default boolean fillsNewReplica(Replica replica) {
    return true;
  }
}
