package io.pontoon.router.search;

import io.pontoon.common.search.aggregate.AggregateRequest;
import io.pontoon.common.search.aggregate.ResultRows;
import io.pontoon.common.search.row.MemoryAccount;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * The rows of an aggregation and how far they have been read. The connections of a client's pool
 * can be on different loops, so any thread may use it.
 */
@NullMarked
final class Cursor {
  /** The position of a cursor that was read to its end or deleted. */
  static final ResultRows.Position CLOSED = new ResultRows.Position(Long.MAX_VALUE, 0, 0);

  /** The user who may read a cursor, with its keyspace and the qualified name of the index. */
  record Owner(String user, String keyspace, String index) {}

  final Owner owner;
  final long indexId;
  final ResultRows rows;
  final MemoryAccount memory;
  private final long idleNanos;
  private final AtomicReference<ResultRows.Position> position =
      new AtomicReference<>(ResultRows.Position.START);
  private volatile long count;
  private volatile long usedAt;

  Cursor(
      Owner owner,
      long indexId,
      ResultRows rows,
      AggregateRequest.CursorOptions options,
      MemoryAccount memory,
      long now) {
    this.owner = owner;
    this.indexId = indexId;
    this.rows = rows;
    this.memory = memory;
    this.idleNanos = options.idleMillis() * 1_000_000;
    this.count = options.count();
    this.usedAt = now;
  }

  ResultRows.Position position() {
    return position.get();
  }

  /**
   * The number of rows in each reply. As in Redis, a COUNT given to FT.CURSOR READ also applies to
   * later reads.
   */
  long count() {
    return count;
  }

  void setCount(long rowsPerReply) {
    count = rowsPerReply;
  }

  void touch(long now) {
    usedAt = now;
  }

  boolean hasExpired(long now) {
    return now - usedAt > idleNanos;
  }

  /** Advances the cursor, unless another command has moved the cursor meanwhile. */
  boolean move(ResultRows.Position from, ResultRows.Position to) {
    return position.compareAndSet(from, to);
  }

  /** Undoes the moves of an aborted transaction, in any order. */
  void rewind(ResultRows.Position to) {
    position.updateAndGet(now -> to.row() < now.row() ? to : now);
  }
}
