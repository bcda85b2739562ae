package io.pontoon.router.limit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks how many bytes each private keyspace occupies, through this router, in the tables that all
 * users share: watched keys, subscriptions and blocked commands. Thread-safe.
 */
@NullMarked
public final class Holdings {
  /**
   * The minimum share of a table, in bytes, to which a small memory quota can lower a keyspace's
   * share.
   */
  private static final long SHARE_MIN = 1 << 20;

  /**
   * The shared tables. One keyspace's share of each is at most a quarter of that table's default
   * capacity in a group.
   */
  public enum Kind {
    WATCHED("watched keys", 4 << 20, 160),
    SUBSCRIBED("subscriptions", 16 << 20, 160),
    /**
     * Subscribed patterns. A keyspace's share is small, because every published message is matched
     * against all patterns.
     */
    PATTERNS("subscribed patterns", 256 << 10, 0),
    BLOCKED("blocked commands", 16 << 20, 640);

    private final String description;
    private final long share;
    private final int overhead;

    Kind(String description, long share, int overhead) {
      this.description = description;
      this.share = share;
      this.overhead = overhead;
    }

    /** The size of {@code entries} entries whose names total {@code bytes}. */
    public long size(long entries, long bytes) {
      return entries * overhead + bytes;
    }

    /**
     * The bytes of this table that a keyspace may use. {@code quota} is the keyspace's memory
     * quota, or 0 if it has none.
     */
    public long share(long quota) {
      return quota > 0 ? Math.min(Math.max(quota, SHARE_MIN), share) : share;
    }

    public String refusal(long quota) {
      return "OOM the "
          + description
          + " of a private keyspace may take "
          + share(quota)
          + " bytes at each router; end some first; not executed";
    }
  }

  private record Key(String keyspace, Kind kind) {}

  private final Map<Key, Long> byKind = new ConcurrentHashMap<>();
  private final Map<String, Long> totals = new ConcurrentHashMap<>();

  /** Adds bytes, or removes them if negative, and returns the new sum of this kind. */
  public long add(String keyspace, Kind kind, long bytes) {
    totals.merge(keyspace, bytes, (had, more) -> had + more == 0 ? null : had + more);
    Long sum =
        byKind.merge(
            new Key(keyspace, kind), bytes, (had, more) -> had + more == 0 ? null : had + more);
    return sum == null ? 0 : sum;
  }

  public long total(String keyspace) {
    return totals.getOrDefault(keyspace, 0L);
  }
}
