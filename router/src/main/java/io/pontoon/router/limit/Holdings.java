package io.pontoon.router.limit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks how much the connections of each private keyspace, on all loops of a router, use of the
 * tables that groups share among all users. Thread-safe.
 */
@NullMarked
public final class Holdings {
  /** A small memory quota lowers the shares, but not below this. */
  private static final long SHARE_MIN = 1 << 20;

  /** The tables. Each share is at most a quarter of what a group's table holds by default. */
  public enum Kind {
    WATCHED("watched keys", 4 << 20, 160),
    SUBSCRIBED("subscriptions", 16 << 20, 160),
    /** The share is small, because every published message is matched against all patterns. */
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

    /** The share of a keyspace whose memory quota is {@code quota}, or 0 for none. */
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
