package io.pontoon.router.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Flag;
import io.pontoon.common.command.Trait;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.resp.Args;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Cache of replies in the router, for reads with a bound on staleness. Shared by all loops; each
 * uses its own {@link ForLoop}.
 *
 * <p>A reply's age is counted from the moment at which the replica's state was known to be current,
 * in this router's monotonic nanoseconds, never from its arrival: so a cached reply is no older
 * than one that a replica may send under the same bound.
 *
 * <p>A write through this router removes the cached replies for its key, and replies to reads that
 * were sent before the write are not cached. Two loops may do both at once, so a new entry is valid
 * only after a second check for a write: either that check sees the write's timestamp, or the write
 * sees the entry.
 *
 * <p>Nothing here depends on threads or on time passing: no executor, no timer, no expiry. A
 * simulation is deterministic as long as the cache is not full; then Caffeine sometimes uses a
 * random number of its own for evictions.
 */
public final class NearCache {
  private static final int STRIPES = 1 << 12;

  /** A key or, for lookups, a slice of a command. Only the latter is mutable. */
  private static final class Key {
    private byte[] bytes;
    private int offset;
    private int length;
    private int hash;

    Key at(byte[] array, int from, int count) {
      bytes = array;
      offset = from;
      length = count;
      int sum = 1;
      for (int i = from; i < from + count; i++) {
        sum = 31 * sum + array[i];
      }
      hash = sum;
      return this;
    }

    Key copy() {
      return new Key().at(Arrays.copyOfRange(bytes, offset, offset + length), 0, length);
    }

    int stripe() {
      return (hash ^ hash >>> 16) & STRIPES - 1;
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && hash == key.hash
          && Arrays.equals(
              bytes, offset, offset + length, key.bytes, key.offset, key.offset + key.length);
    }
  }

  private final Clock clock;
  private final boolean on;
  private final int replyMax;
  private final Cache<Key, NearReplies> kept;

  /** Time of the last write to a key of each stripe; the last element is for writes to all keys. */
  private final AtomicLongArray written = new AtomicLongArray(STRIPES + 1);

  /** Whether there was ever a lookup: until then writes have nothing to remove. */
  private volatile boolean used;

  /**
   * @param bytesMax 0 turns the cache off
   * @param replyMax bytes of the longest reply that is cached
   */
  public NearCache(Clock clock, long bytesMax, long replyMax, Metrics metrics) {
    this.clock = clock;
    this.on = bytesMax > 0;
    this.replyMax = (int) Math.min(Math.min(replyMax, bytesMax), Integer.MAX_VALUE);
    // Written under Caffeine's eviction lock, so by one thread at a time.
    SingleWriterCounter evicted = metrics.counter(MetricName.NEAR_CACHE, ReadMeters.EVICTED);
    this.kept =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher((Key key, NearReplies replies) -> replies.bytes(key.length))
            .executor(Runnable::run)
            .evictionListener((key, replies, cause) -> evicted.increment())
            .build();
    metrics.gauge(MetricName.NEAR_CACHE_BYTES, this::bytes);
    long never = clock.monotonicNanos() - Long.MAX_VALUE / 2;
    for (int i = 0; i <= STRIPES; i++) {
      written.setPlain(i, never);
    }
  }

  /** Bytes in the cache, with keys and estimated overhead. Any thread. */
  public long bytes() {
    return kept.policy().eviction().orElseThrow().weightedSize().orElse(0);
  }

  /** Whether replies to this command depend on one key only. */
  public static boolean mayKeep(CommandSpec spec, Args args) {
    return spec.has(Flag.READONLY)
        && spec.has(Trait.NAMED_KEYS)
        && spec.firstKey() == 1
        && args.count() == 1;
  }

  /** Creates the view of one loop, for that loop's thread only. */
  public ForLoop forLoop(ReadMeters meters) {
    return new ForLoop(meters);
  }

  private boolean isWrittenSince(Key key, long sentAt) {
    return written.get(key.stripe()) - sentAt >= 0 || written.get(STRIPES) - sentAt >= 0;
  }

  /** Loops may store their times in another order than they read the clock: the latest is kept. */
  private void stamp(int stripe) {
    written.accumulateAndGet(
        stripe, clock.monotonicNanos(), (one, other) -> one - other >= 0 ? one : other);
  }

  /** The cache as one loop uses it. Lookups and removals allocate nothing. */
  public final class ForLoop {
    private final ReadMeters meters;
    private final Key wanted = new Key();

    private ForLoop(ReadMeters meters) {
      this.meters = meters;
    }

    /** Whether the cache is turned on. */
    public boolean isOn() {
      return on;
    }

    /** Whether there was ever a lookup, so that writes must remove entries. */
    public boolean isUsed() {
      return used;
    }

    /**
     * The cached reply to a command for which {@link #mayKeep} is true; null when there is none
     * that is new enough. Must not be modified.
     *
     * @param now when the command arrived
     */
    public byte[] find(CommandSpec spec, Args args, boolean resp3, long now, int maxLagMillis) {
      if (!on) {
        return null;
      }
      if (!used) {
        used = true;
      }
      NearReplies replies =
          kept.getIfPresent(wanted.at(args.array(), args.offset(0), args.length(0)));
      int at =
          replies == null || !replies.isConfirmed()
              ? -1
              : replies.find(NearReplies.form(spec.id(), resp3));
      if (at < 0
          || now - replies.asOf(at) > maxLagMillis * 1_000_000L
          || replies.generation != written.get(STRIPES)) {
        meters.miss();
        return null;
      }
      meters.hit(now - replies.asOf(at));
      return replies.reply(at);
    }

    /**
     * Caches a copy of the reply to a command that {@link #find} did not have, unless it is an
     * error, too long, or was requested before a write. Returns whether it did.
     *
     * @param command its id
     * @param sentAt when the read was sent, or a moment before
     * @param asOf when the replica's state was known to be current
     */
    public boolean keep(
        int command,
        boolean resp3,
        byte[] key,
        int keyOffset,
        int keyLength,
        byte[] reply,
        int offset,
        int length,
        long sentAt,
        long asOf) {
      boolean isError = length == 0 || reply[offset] == '-' || reply[offset] == '!';
      if (!on
          || isError
          || length > replyMax
          || isWrittenSince(wanted.at(key, keyOffset, keyLength), sentAt)) {
        return false;
      }
      Key own = wanted.copy();
      byte[] copy = Arrays.copyOfRange(reply, offset, offset + length);
      int form = NearReplies.form(command, resp3);
      NearReplies now =
          kept.asMap()
              .compute(
                  own,
                  // Unconfirmed entries may be older than a write: they are not copied.
                  (same, before) ->
                      NearReplies.with(
                          before != null && before.isConfirmed() ? before : null,
                          written.get(STRIPES),
                          form,
                          copy,
                          asOf));
      if (isWrittenSince(own, sentAt)) {
        kept.asMap().remove(own);
        return false;
      }
      now.confirm();
      return true;
    }

    /**
     * Removes the cached replies for a key that is written through this router. Call it when the
     * write is sent and again when its reply comes: then a client with that reply finds no older
     * value.
     */
    public void invalidate(byte[] key, int offset, int length) {
      if (!used) {
        return;
      }
      wanted.at(key, offset, length);
      stamp(wanted.stripe());
      if (kept.asMap().containsKey(wanted)) {
        kept.asMap().remove(wanted);
      }
    }

    /**
     * Stops serving the present replies, for a write that may change any key. They are not removed,
     * which would take a pass over the cache for each such write.
     */
    public void outdateAll() {
      if (used) {
        stamp(STRIPES);
      }
    }

    /** Removes everything, for a write to all keys: FLUSHALL. */
    public void invalidateAll() {
      if (used) {
        stamp(STRIPES);
        kept.invalidateAll();
      }
    }
  }
}
