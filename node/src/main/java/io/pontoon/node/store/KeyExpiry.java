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

/** Tracks the expiry times of keys and hash fields, and finds those that are due. */
@NullMarked
public final class KeyExpiry {
  private static final int MET_BYTES_MAX = 64 << 10;

  private final Keyspace keyspace;

  /** The expired keys that the latest reads have found while active expiry is off. */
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

  /** Called after the keyspace has been cleared and has a new index. */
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

  /** Sets how far Unix time is ahead of log time, in ms. Call it before {@link Keyspace#clock}. */
  public void unixAhead(long millis) {
    pause.unixAhead(millis);
  }

  /** The time that deadlines are compared with: {@code now}, unless expiry is paused. */
  public long expiryTime(long now) {
    return pause.expiryTime(now);
  }

  /**
   * Whether {@code expireAt} has passed at {@code now}, so that setting this expiry time removes
   * the key or field.
   */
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

  /** Sets a key's expiry time. Returns the entry's handle, which may be a new one. */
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
   * Whether an entry that a scan visits is alive at {@code now}. If not, its expiry is recorded in
   * {@link #expirySeen}, as {@link Keyspace#find} does.
   */
  public boolean isAlive(long entry, long now) {
    long cell = keyspace.cell(entry);
    return !Cell.expiring(cell) || Cell.expireAt(cell) >= now || isAliveWhenDue(entry, now);
  }

  /**
   * Whether an entry that is {@link #dueAt due} is still alive. A hash is alive while it has
   * unexpired fields.
   */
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
      return true; // its pages may not have arrived yet
    }
    try {
      long last = keyspace.hashes().expiry().lastOver(entry, now);
      expirySeen = Math.max(expirySeen, last);
      return !keyspace.hashes().isOver(entry, now);
    } catch (DamagedValueException damaged) {
      return true; // a damaged hash stays visible, so that DEL can remove it
    }
  }

  /**
   * The latest expiry time among the keys and fields that {@link Keyspace#find} has treated as
   * expired. Only lookups since {@link #forgetExpirySeen} count. Returns {@link Long#MIN_VALUE} if
   * they found nothing expired.
   */
  public long expirySeen() {
    return expirySeen;
  }

  public void forgetExpirySeen() {
    expirySeen = Long.MIN_VALUE;
  }

  /**
   * If active expiry is off, starts collecting the expired keys that lookups find, so that {@link
   * #expired} can visit them.
   */
  public void beginLazyExpiry() {
    met.clear();
    metBytesLeft = expiresActively ? 0 : MET_BYTES_MAX;
  }

  /**
   * Stops collecting expired keys for lazy expiry. Search indexes also look up keys, outside any
   * command, and those lookups must not cause a key's removal.
   */
  public void endLazyExpiry() {
    metBytesLeft = 0;
  }

  /** Called when a lookup finds a key that is {@link #dueAt due}. */
  void onDue(byte[] key, int offset, int length, long now) {
    if (metBytesLeft > 0 && !pause.covers(now)) {
      metBytesLeft -= length + Long.BYTES;
      met.add(Arrays.copyOfRange(key, offset, offset + length));
    }
  }

  /** Whether reads have found expired keys that only lazy expiry will remove. */
  public boolean hasMetDueKeys() {
    return !met.isEmpty();
  }

  /**
   * Removes about {@code most} hash fields that have expired at {@code now}, and returns how many
   * it removed. Removing the last field removes the key.
   */
  public int removeExpiredFields(long entry, long now, int most, Consumer<byte[]> names) {
    long due = dueAt(entry);
    return due == Keyspace.NO_EXPIRY || due >= expiryTime(now) || !hasFieldsThatExpire(entry)
        ? 0
        : keyspace.hashes().removeOver(entry, now, most, names);
  }

  /** Stops trying to remove the expired fields of a damaged hash. They stay hidden. */
  public void stopSweepingFields(long entry) {
    keyspace.hashes().expiry().stopSweeping(entry);
  }

  /** The number of keys that have an expiry time, or have hash fields with one. */
  public long expiring() {
    return keyspace.index().expiring();
  }

  /**
   * Visits up to about {@code max} entries that have an expiry time or expiring hash fields. It
   * skips only a bounded number of other entries. The next call continues where this one stopped.
   */
  public void sampleExpiring(int max, EntryVisitor visitor) {
    evictionScan.expired(Long.MAX_VALUE - 1, max, visitor);
  }

  /**
   * Visits up to about {@code max} entries that are {@link #dueAt due} at {@code now}, and returns
   * their number. One call examines only a bounded number of entries that are not due. The next
   * call continues where this call stopped. If nothing is due, a call costs one comparison. An
   * entry may be visited repeatedly until it is removed.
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

  /** Like {@link #nextExpiryHint()}, for one slot. */
  public long nextExpiryHint(int slot) {
    return keyspace.index().expiry().earliest(slot);
  }
}
