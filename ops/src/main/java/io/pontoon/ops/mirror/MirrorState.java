package io.pontoon.ops.mirror;

import io.pontoon.common.rdb.RdbWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The data of a cluster, which follows that cluster's continuous backup from cut to cut. It is
 * owned by one thread, and uses no clock.
 */
@NullMarked
public interface MirrorState extends CutReader, AutoCloseable {
  /**
   * Does the next piece of work: loads a base, or replays the log up to the next cut and commits
   * that cut's batch. Nothing is written to the sink before {@link Status#ready}.
   *
   * @return false if the archive has nothing new, so that the caller should wait
   * @throws io.pontoon.ops.objectstore.StoreException if the store does not answer; the call may be
   *     repeated
   * @throws IOException of any other class if the mirror cannot continue. The message names the
   *     cause and the remedy, and an open batch must not be committed
   */
  boolean advance(BatchSink sink) throws IOException;

  /** Whether the state is ready and is exactly that of the last committed batch. */
  boolean isAtCut();

  /**
   * Writes all keys as of the last committed batch, without the dump's end. Requires {@link
   * #isAtCut}.
   *
   * @return the number of keys
   */
  long dump(RdbWriter to) throws IOException;

  /** The commands that create compaction rules and indexes. Requires {@link #isAtCut}. */
  List<List<byte[]>> definitions();

  Status status();

  @Override
  void close();

  /**
   * The progress and size of the state.
   *
   * @param ready whether the replay has reached the end of the log since it loaded a base. Before
   *     that, a dump could take a follower back in time
   * @param cutTime the time of the last cut that was sent, in ms since 1970; 0 before the first
   * @param origin {@link Origin#UNKNOWN} unless it is ready
   * @param memoryBytes the memory that the keys use outside the heap
   * @param skippedKeys how often a key was left out because the followers lack its type
   * @param isTargetSpecific whether anything was written that not every Redis and Valkey accepts
   */
  record Status(
      boolean ready,
      long cutTime,
      Origin origin,
      long keys,
      long memoryBytes,
      long skippedKeys,
      boolean isTargetSpecific) {}
}
