package io.pontoon.router.search;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.MemoryPool;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The cursors of all loops of a router, and the heap that they share with running aggregations. */
@NullMarked
public final class Cursors {

  private static final long SWEEP_NANOS = 1_000_000_000;

  /** One private keyspace may use 1/n of the heap. */
  private static final int SHARE_DIVISOR = 4;

  /** While others have cursors, a user's may use 1/n of the heap for its aggregations. */
  private static final int USER_DIVISOR = 2;

  private record User(String name, String keyspace) {}

  private final MemoryPool pool;

  /**
   * A second pool, in which only cursors are counted. Its lower limit reserves a quarter of the
   * heap for running aggregations.
   */
  private final MemoryPool ofCursors;

  /**
   * The only user with cursors takes the other half from here. It is apart from the pool, so that a
   * second user still finds room.
   */
  private final MemoryPool surplus;

  private final Map<User, MemoryPool> ofUsers = new ConcurrentHashMap<>();
  private final Map<String, MemoryPool> shares = new ConcurrentHashMap<>();
  private final Map<Long, Cursor> byId = new ConcurrentHashMap<>();
  private final Map<Long, Integer> countByIndex = new ConcurrentHashMap<>();
  private final AtomicLong sweptSecond = new AtomicLong();

  public Cursors(long bytesMax) {
    this.pool = new MemoryPool(bytesMax);
    this.ofCursors = new MemoryPool(bytesMax - bytesMax / 4);
    this.surplus = new MemoryPool(bytesMax / USER_DIVISOR);
  }

  /** An account for a user of this private keyspace, or of the common one if it is empty. */
  MemoryAccount newAccount(String keyspace) {
    return new MemoryAccount(poolOf(keyspace));
  }

  /** An account for a cursor of this owner, which holds its memory for minutes. */
  MemoryAccount newAccount(Cursor.Owner owner) {
    return new MemoryAccount(
        ofUsers.computeIfAbsent(new User(owner.user(), owner.keyspace()), this::newShare));
  }

  private MemoryPool newShare(User user) {
    return poolOf(user.keyspace)
        .share(USER_DIVISOR, ofCursors, new MemoryPool.Surplus(surplus, () -> isAlone(user)));
  }

  private boolean isAlone(User user) {
    return ofUsers.entrySet().stream()
        .allMatch(each -> each.getKey().equals(user) || each.getValue().used() == 0);
  }

  private MemoryPool poolOf(String keyspace) {
    return keyspace.isEmpty()
        ? pool
        : shares.computeIfAbsent(keyspace, _ -> pool.share(SHARE_DIVISOR));
  }

  /** The heap that the cursors and aggregations of a private keyspace hold. */
  public long bytes(String keyspace) {
    MemoryPool share = shares.get(keyspace);
    if (share == null || surplus.used() == 0) {
      return share == null ? 0 : share.used();
    }
    return share.used()
        + ofUsers.entrySet().stream()
            .filter(each -> each.getKey().keyspace.equals(keyspace))
            .mapToLong(each -> each.getValue().borrowed())
            .sum();
  }

  /** Registers a cursor and returns its ID, which fits the integers of every client library. */
  long open(Cursor cursor, int perIndexMax, LongSupplier random, long now) {
    if (count(cursor.indexId) >= perIndexMax) {
      sweep(now);
    }
    cursor.memory.add(cursor.rows.bytes());
    if (countByIndex.merge(cursor.indexId, 1, Integer::sum) > perIndexMax) {
      release(cursor);
      throw new SearchException(
          "INDEX_CURSOR_LIMIT of "
              + perIndexMax
              + " has been reached for an index; read cursors to their end or delete them");
    }
    long id;
    do {
      id = 1L + Math.floorMod(random.getAsLong(), Integer.MAX_VALUE);
    } while (byId.putIfAbsent(id, cursor) != null);
    return id;
  }

  /** The open cursor with this ID, if it is this owner's. */
  @Nullable Cursor find(long id, Cursor.Owner owner, long now) {
    Cursor cursor = byId.get(id);
    boolean isOpen =
        cursor != null && !cursor.hasExpired(now) && !cursor.position().equals(Cursor.CLOSED);
    return cursor != null && isOpen && cursor.owner.equals(owner) ? cursor : null;
  }

  boolean remove(long id, Cursor cursor) {
    boolean removed = byId.remove(id, cursor);
    if (removed) {
      release(cursor);
    }
    return removed;
  }

  /**
   * Counts the open cursors that users of this keyspace may see. Users of the common keyspace see
   * the cursors of all keyspaces.
   */
  long countVisibleTo(String keyspace, SearchCatalog catalog) {
    // A flush drops indexes without telling the routers, so their cursors stay until they expire.
    Set<Long> indexes = catalog.indexes().stream().map(IndexEntry::id).collect(Collectors.toSet());
    return byId.values().stream()
        .filter(cursor -> indexes.contains(cursor.indexId))
        .filter(cursor -> keyspace.isEmpty() || cursor.owner.keyspace().equals(keyspace))
        .count();
  }

  /** Frees the cursors of a dropped index, which no command could delete any more. */
  void removeAll(String qualifiedIndex) {
    byId.forEach((id, cursor) -> {
      if (cursor.owner.index().equals(qualifiedIndex)) {
        remove(id, cursor);
      }
    });
  }

  int count(long indexId) {
    return countByIndex.getOrDefault(indexId, 0);
  }

  /** Called frequently by every loop. One of them sweeps each second. */
  void onTimer(long now) {
    long second = now / SWEEP_NANOS;
    boolean isIdle = byId.isEmpty() && shares.isEmpty() && ofUsers.isEmpty();
    if (!isIdle && sweptSecond.getAndSet(second) != second) {
      sweep(now);
      ofUsers.values().removeIf(share -> share.used() == 0);
      shares.values().removeIf(share -> share.used() == 0);
    }
  }

  /** Removes the cursors that were idle for too long, and returns their number. */
  int sweep(long now) {
    int removed = 0;
    for (Map.Entry<Long, Cursor> entry : byId.entrySet()) {
      if (entry.getValue().hasExpired(now) && remove(entry.getKey(), entry.getValue())) {
        removed++;
      }
    }
    return removed;
  }

  private void release(Cursor cursor) {
    cursor.memory.release();
    countByIndex.computeIfPresent(cursor.indexId, (_, count) -> count == 1 ? null : count - 1);
  }
}
