package io.pontoon.node.replica.machine;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.command.KeyCounts;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.ExecutionTimer;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.Compactor;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The state that a group replicates. The effect of {@link #apply} must depend on the state and the
 * payload alone, and it must not throw on any payload that {@link #check} accepted: such an entry
 * would stop every replica alike.
 */
public interface StateMachine {
  /**
   * Checks that the bytes are exactly as many commands as announced, all known here.
   *
   * @throws IllegalArgumentException when not
   */
  void check(EncodedCommands commands);

  /** Whether any of these commands, which were checked, may make the state larger. */
  boolean grows(EncodedCommands commands);

  /** What these commands, which were checked, do to the disk. */
  default DiskEffect diskEffect(EncodedCommands commands) {
    return DiskEffect.FREES;
  }

  /**
   * Applies one entry.
   *
   * @param origins where the reply to each section goes, null for sections without one; null on
   *     replicas that did not propose the entry
   * @return whether the entry requests the {@link #digest} of the state after it
   */
  boolean apply(long index, byte[] payload, BatchOrigin[] origins);

  /**
   * Executes plain reads and replies, or only the first ones when their replies are long enough.
   * {@code now} is the time that they see (ms); Unix time is ahead of it by the given amount.
   * Returns false when a reply depends on a time that no entry in the log has reached: then no
   * reply was sent, and the reads must go through the log.
   *
   * @param locks whether keys that a transaction changes are awaited; otherwise they are seen as
   *     they were before
   */
  boolean read(
      EncodedCommands commands, long now, long unixAhead, boolean locks, BatchOrigin batchOrigin);

  /** A duty cycle of the replica's lane begins, at this time of its monotonic clock, ns. */
  default void begin(long now) {
    // most need not know
  }

  /**
   * Sets who is told before a command works on megabytes, and on how many bytes; 0 after it. The
   * clock shows when many commands together take as long.
   */
  default void beforeLongWork(LongConsumer listener, LongSupplier monotonicNanos) {
    // most have no such commands
  }

  /** Sets who times the batches whose replies routers await. */
  default void timeWith(ExecutionTimer timer) {}

  /** The timestamp of the last applied entry, ms since 1970; the next entry's must not be less. */
  long stamp();

  /** Memory that the state uses, as accounted. */
  long usedBytes();

  /** The part of {@link #usedBytes} that is not in memory, because values are cold. Cheap. */
  default long savedBytes() {
    return 0;
  }

  /** Starts the disk reads for checked plain reads, so that those of a lane's groups overlap. */
  default void expectReads(EncodedCommands reads) {}

  /** Null if no value can go cold. */
  default Tiering tiering() {
    return null;
  }

  /** The resident memory beside {@link #usedBytes}, without that of search indexes. Cheap. */
  default long slackBytes() {
    return 0;
  }

  /** The part of {@link #slackBytes} that the {@link #compactors} can free. Cheap. */
  default long reclaimableBytes() {
    return 0;
  }

  /** They may work between any two entries, and have no visible effect. */
  default List<Compactor> compactors() {
    return List.of();
  }

  /** The part of {@link #usedBytes} that a snapshot stores; search indexes are built again. */
  default long storedBytes() {
    return usedBytes();
  }

  /**
   * The part of {@link #usedBytes} that duplicates data for a while: copies for a snapshot, and
   * slots that another group may count too. {@code now} is the log's time.
   */
  default long transientBytes(long now) {
    return 0;
  }

  /** The heap that clients make the state take besides its keys; see {@link Allowance}. Cheap. */
  default long heapBytes() {
    return 0;
  }

  /** Bytes of the commands that have come, or are coming, in pieces. */
  default long uploadedBytes() {
    return 0;
  }

  /** The heap that {@link #shrinkBuffers} would free. Cheap. */
  default long bufferBytes() {
    return 0;
  }

  /** Frees buffers that are kept for the next commands. Has no visible effect. */
  default void shrinkBuffers() {
    // Only data groups keep any.
  }

  /** The number of keys, for status and metrics. */
  long keys();

  /** What commands found since the last call, for metrics; null when nobody counts. */
  default KeyCounts counts() {
    return null;
  }

  /** The number of sessions, for status and metrics. */
  int sessions();

  /** Whether {@link #housekeeping} at {@code now} would have anything to do. Cheap. */
  boolean isDue(long now);

  /** A leader is told at each tick what to evict, by and by, with its housekeeping. */
  default void evict(Eviction eviction) {
    // most hold nothing that could go
  }

  /** Samples the ranks of the keys that a leader could evict at {@code now}. */
  default KeyRanks ranks(EvictionPolicy policy, long now) {
    return KeyRanks.NONE;
  }

  /** Whether a leader would find anything to evict. Cheap. */
  default boolean canEvict(EvictionPolicy policy) {
    return false;
  }

  /** Identifies the lock of all keys, under which nothing is evicted; -1 if there is none. */
  default long lockOfAllKeys() {
    return -1;
  }

  /** Whether {@link #housekeeping} should not wait for the next tick. */
  default boolean isUrgent() {
    return false;
  }

  /**
   * A leader's housekeeping: adds the sections that the state needs at {@code now} to the next
   * entry.
   */
  void housekeeping(long now, LogPayload.Builder next);

  /** Whether these settings are newer than the state's, and a leader is to propose them. Cheap. */
  default boolean lacks(ClusterSettings ofGroups) {
    return false;
  }

  /** Whether these limits differ from the state's, and a leader is to propose them. Cheap. */
  default boolean lacks(SizeLimits sizes) {
    return false;
  }

  /** As {@link #lacks(SizeLimits)}, for the limits of sessions. */
  default boolean lacks(SessionLimits limits) {
    return false;
  }

  /** Whether {@link #beforeCommands} has anything to add. Cheap. */
  default boolean hasBeforeCommands(long now) {
    return false;
  }

  /**
   * A leader is about to propose an entry: adds the one section that must come before all commands
   * that may change anything.
   */
  default void beforeCommands(long now, LogPayload.Builder next) {
    // most have none
  }

  /**
   * Orders keys by the seed that all replicas of the cluster share, so that any of them can
   * continue a scan. Keeps the order while it must not change; cheap if it has that seed.
   *
   * @param seed 0 while it is not known
   */
  default void shareSeed(long seed, boolean mayReorder) {
    // Only data groups have keys.
  }

  /** A little maintenance that is better done often than all at once. Has no visible effect. */
  void tidy();

  /** Whether it has blocked commands, or replies to them that a router has yet to fetch. */
  default boolean hasBlockedCommands() {
    return false;
  }

  /** Whether a {@link #snapshot} may begin now. If not, only a {@link SnapshotFromLog} may. */
  default boolean maySnapshot() {
    return true;
  }

  /** Begins a snapshot of the current state. Only one at a time. */
  SnapshotSource snapshot();

  /** Creates an empty state machine of the same kind, to load a snapshot into. Any thread. */
  StateMachine fresh();

  /**
   * Begins to compute the digest of the current state, while it goes on changing and whether or not
   * a snapshot is under way. Only one at a time; it is abandoned when the state is emptied.
   */
  DigestSource digest();

  /** Empties the state, before {@link #load}. */
  void reset();

  /** Loads one block of a snapshot, in order. */
  void load(byte[] block);

  /**
   * All blocks have been loaded.
   *
   * @throws IllegalArgumentException when they were not a whole snapshot
   */
  void loaded();

  /** The state is the group's from now on: its listeners may be told of it. */
  void inUse();

  /** Frees the memory outside the heap. */
  void close();

  /** Makes a snapshot's blocks while the state goes on changing. */
  interface SnapshotSource {
    /** The next block, at most some megabytes; null after the last. */
    byte[] next();

    /** Memory held for this snapshot only, in bytes. */
    long heldBytes();

    /** Gives up the snapshot before its end. */
    void cancel();
  }

  /** Computes a state's digest piece by piece. */
  interface DigestSource {
    /**
     * Continues for about as long as hashing so many bytes takes; returns the unused part of the
     * budget.
     */
    long go(long budget);

    boolean complete();

    /** Whether it was abandoned: it will never be complete. */
    boolean abandoned();

    /** The digest, once it is {@link #complete}. */
    Digest digest();
  }
}
