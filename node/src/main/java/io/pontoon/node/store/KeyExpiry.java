package io.pontoon.node.store;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.EntryVisitor;
import io.pontoon.node.store.index.ExpiryPause;
import io.pontoon.node.store.index.ExpiryScan;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** When keys and fields of hashes expire, whether they are alive, and which are due. */
@NullMarked
public final class KeyExpiry {
  private static final int MET_BYTES_MAX = 64 << 10;

  private final Keyspace keyspace;

  /** The due keys that the latest reads have met while active expiry is off. */
  private final List<byte[]> met = new ArrayList<>(0);

  private int metBytesLeft;
  private ExpiryScan expiryScan;
  private ExpiryScan evictionScan;
  private boolean expiresActively = true;
  private ExpiryPause pause = new ExpiryPause();
  private long expirySeen = Long.MIN_VALUE;

  KeyExpiry(Keyspace keyspace) {
    this.keyspace = keyspace;
    expiryScan = new ExpiryScan(keyspace.index());
    evictionScan = new ExpiryScan(keyspace.index());
  }

  /** The keyspace has a new, empty index. */
  void cleared() {
    expiryScan = new ExpiryScan(keyspace.index());
    evictionScan = new ExpiryScan(keyspace.index());
  }

  void configure(ClusterSettings settings) {
    expiresActively = settings.text("active-expire").equals("yes");
    pause.until(settings.number("expiry-paused-until"));
  }

  void pauseLike(KeyExpiry other) {
    pause = other.pause.copy();
  }

  /** Sets how far Unix time is ahead of the log's time, in ms; before {@link Keyspace#clock}. */
  public void unixAhead(long millis) {
    pause.unixAhead(millis);
  }

  /** The time that deadlines are compared with: {@code now}, unless expiry is paused. */
  public long expiryTime(long now) {
    return pause.expiryTime(now);
  }

  /** Whether a key or field that is given this deadline at {@code now} is removed instead. */
  public boolean hasPassed(long expireAt, long now) {
    return expireAt != Keyspace.NO_EXPIRY && expireAt <= (pause.covers(now) ? 0 : now);
  }

  /** When the key expires (ms since 1970), or {@link Keyspace#NO_EXPIRY}. */
  public long expireAt(long entry) {
    return keyspace.type(entry) == ValueType.HASH
        ? keyspace.hashes().expiry().expireAt(entry)
        : dueAt(entry);
  }

  /**
   * When the key expires, or the first field of a hash if that is earlier; {@link
   * Keyspace#NO_EXPIRY} if neither does.
   */
  public long dueAt(long entry) {
    return Cell.expireAt(keyspace.cell(entry));
  }

  /** Returns the entry's handle, which may be a new one. */
  public long setExpireAt(long entry, long expireAt) {
    assert keyspace.arena().holds(entry);
    return hasFieldsThatExpire(entry)
        ? keyspace.hashes().expiry().expireAt(entry, expireAt)
        : keyspace.writer().setExpireAt(entry, expireAt);
  }

  /** Whether the entry is a hash with fields that expire. */
  public boolean hasFieldsThatExpire(long entry) {
    return keyspace.type(entry) == ValueType.HASH && keyspace.hashes().hasExpiry(entry);
  }

  /**
   * Whether an entry that a scan visits is alive at {@code now}; if not, {@link #expirySeen} tells,
   * as it does for {@link Keyspace#find}.
   */
  public boolean isAlive(long entry, long now) {
    long cell = keyspace.cell(entry);
    return !Cell.expiring(cell) || Cell.expireAt(cell) >= now || isAliveWhenDue(entry, now);
  }

  /** Whether an entry is alive that is {@link #dueAt due}: a hash is while it has fields. */
  boolean isAliveWhenDue(long entry, long now) {
    if (pause.covers(now)) {
      return true;
    }
    expirySeen = Math.max(expirySeen, pause.lastMillisecond());
    if (!hasFieldsThatExpire(entry)) {
      expirySeen = Math.max(expirySeen, Cell.expireAt(keyspace.cell(entry)));
      return false;
    }
    long expireAt = keyspace.hashes().expiry().expireAt(entry);
    if (expireAt != Keyspace.NO_EXPIRY && expireAt < now) {
      expirySeen = Math.max(expirySeen, expireAt);
      return false;
    }
    if (keyspace.hidden().contains(keyspace.writer().slotOf(entry))) {
      return true; // its pages may not be here yet
    }
    try {
      long last = keyspace.hashes().expiry().lastOver(entry, now);
      expirySeen = Math.max(expirySeen, last);
      return !keyspace.hashes().isOver(entry, now);
    } catch (DamagedValueException damaged) {
      return true; // Scans must get past the key, and DEL must find it.
    }
  }

  /**
   * The latest expiry because of which {@link Keyspace#find} has not seen a key, or not all fields
   * of one, since {@link #forgetExpirySeen}; {@link Long#MIN_VALUE} for none.
   */
  public long expirySeen() {
    return expirySeen;
  }

  public void forgetExpirySeen() {
    expirySeen = Long.MIN_VALUE;
  }

  /** Without active expiry, {@link #expired} visits the due keys that are looked up from now on. */
  public void beginLazyExpiry() {
    met.clear();
    metBytesLeft = expiresActively ? 0 : MET_BYTES_MAX;
  }

  /** Later lookups, such as those of search indexes, remove nothing. */
  public void endLazyExpiry() {
    metBytesLeft = 0;
  }

  /** A lookup has found a key that is {@link #dueAt due}. */
  void onDue(byte[] key, int offset, int length, long now) {
    if (metBytesLeft > 0 && !pause.covers(now)) {
      metBytesLeft -= length + Long.BYTES;
      met.add(Arrays.copyOfRange(key, offset, offset + length));
    }
  }

  /** Whether reads have met keys that only their own sweep will remove. */
  public boolean hasMetDueKeys() {
    return !met.isEmpty();
  }

  /**
   * Removes fields of a hash that have expired at {@code now}, about so many; returns how many. The
   * key goes with its last field.
   */
  public int removeExpiredFields(long entry, long now, int most, Consumer<byte[]> names) {
    long due = dueAt(entry);
    return due == Keyspace.NO_EXPIRY || due >= expiryTime(now) || !hasFieldsThatExpire(entry)
        ? 0
        : keyspace.hashes().removeOver(entry, now, most, names);
  }

  /** Gives up on the expired fields of a damaged hash, which stay hidden. */
  public void stopSweepingFields(long entry) {
    keyspace.hashes().expiry().stopSweeping(entry);
  }

  /** Keys that have an expiry, or fields with one. */
  public long expiring() {
    return keyspace.index().expiring();
  }

  /**
   * Visits entries that will expire, or have fields that will, at most about {@code max} and after
   * looking at a bounded number of others; the next call goes on behind them.
   */
  public void sampleExpiring(int max, EntryVisitor visitor) {
    evictionScan.expired(Long.MAX_VALUE - 1, max, visitor);
  }

  /**
   * Visits entries that are {@link #dueAt due} at {@code now}, at most about {@code max} and after
   * looking at a bounded number of others; the next call goes on behind them. Costs one comparison
   * when nothing is due. They stay until removed, so a caller must bear to be told of one again.
   * Returns how many it visited.
   */
  public int expired(long now, int max, EntryVisitor visitor) {
    if (hasMetDueKeys()) {
      return visitMet(max, visitor);
    }
    return expiresActively && !pause.covers(now) ? expiryScan.expired(now, max, visitor) : 0;
  }

  private int visitMet(int max, EntryVisitor visitor) {
    long[] entries =
        met.stream()
            .mapToLong(key -> keyspace.find(key, 0, key.length, Long.MIN_VALUE))
            .filter(entry -> entry != Keyspace.ABSENT)
            .distinct()
            .limit(max)
            .toArray();
    met.clear();
    Arrays.stream(entries).forEach(visitor::visit);
    return entries.length;
  }

  /** A time before which no key and no field expires, {@link Long#MAX_VALUE} when none does. */
  public long nextExpiryHint() {
    return keyspace.index().expiry().earliest();
  }

  /** As {@link #nextExpiryHint()}, for one slot. */
  public long nextExpiryHint(int slot) {
    return keyspace.index().expiry().earliest(slot);
  }
}
