package io.pontoon.node.command;

import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.message.EventFields;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Changes keys, and reports each change to everything that depends on it: snapshot reads, WATCH,
 * blocked commands, client caches and keyspace events. A parameter {@code int key} is the index of
 * the argument that names the key.
 */
@NullMarked
@SuppressWarnings("ByteBufferBackingArray") // each key buffer wraps its own entire array
public final class KeyChanges {
  private final Execution x;
  private final Keyspace keyspace;
  private final Args args;
  private final Watches watches;
  private final BlockedCommands blocked;
  private final Transactions transactions;

  /** Derives the current command's keyspace events; null when there is no subscriber. */
  @Nullable KeyspaceEvents observer;

  /**
   * True during a trial run of a command, whose changes are undone afterwards and therefore not
   * reported.
   */
  private boolean trial;

  /** Whether a flush or swap may have changed any key since {@link #takeAllChanged}. */
  private boolean allChanged;

  KeyChanges(Execution x) {
    this.x = x;
    this.keyspace = x.keyspace;
    this.args = x.args;
    this.watches = x.watches;
    this.blocked = x.blocked;
    this.transactions = x.transactions;
  }

  void reset() {
    trial = false;
  }

  /**
   * Stops reporting changed keys until the next {@link Execution#begin}, because the command is a
   * trial run whose changes will be undone.
   */
  public void beginTrial() {
    trial = true;
  }

  void beginWithin(KeyChanges outer) {
    trial = outer.trial;
  }

  void endWithin(KeyChanges inner) {
    allChanged |= inner.takeAllChanged();
  }

  /** Reports a key as modified. As in Redis, setting a key to its current value counts too. */
  public void changed(int key) {
    if (observer != null) {
      observer.changed(key);
    }
    changedByCommand(args.array(), args.offset(key), args.length(key));
  }

  /** Like {@link #changed(int)}, for a key that no argument names. */
  public void changed(byte[] key) {
    if (observer != null) {
      observer.changed(key);
    }
    changedByCommand(key, 0, key.length);
  }

  private void record(byte[] key, int offset, int length) {
    if (x.recorder() != null) {
      x.recorder().changed(key, offset, length);
    }
  }

  private void changedByCommand(byte[] key, int offset, int length) {
    record(key, offset, length);
    x.events.changed(key, offset, length, trial);
    if (!trial) {
      invalidateReads(key, offset, length);
      signalReady(key, offset, length);
    }
  }

  /** Invalidates the snapshot reads and watches of the key, and notifies the search indexes. */
  private void invalidateReads(byte[] key, int offset, int length) {
    transactions.keyChanged(key, offset, length);
    keyspace.edited(key, offset, length);
    if (!watches.isEmpty()) {
      watches.changed(key, offset, length);
    }
  }

  /**
   * Invalidates the snapshot reads of all keys of the current command. Commands that change a
   * consumer group call this method instead of {@link #changed(int)}. Redis does not count their
   * changes as modifications of the key, so a WATCH must not fail.
   */
  public void mayChangeKeys() {
    if (x.recorder() != null) {
      x.recorder().mayChangeKeys();
    }
    KeyCursor keys = new KeyCursor();
    for (keys.reset(x.spec(), args); !trial && keys.next(); ) {
      transactions.keyChanged(args.array(), args.offset(keys.index()), args.length(keys.index()));
    }
  }

  /**
   * Called when the command has failed on a damaged value. Reports all keys that the command may
   * have written as changed.
   */
  public void failedMidway() {
    observer = null;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(x.spec(), args); x.spec().isWrite() && keys.next(); ) {
      if (keys.spec().isWritten()) {
        changed(keys.index());
      }
    }
  }

  /** Wakes the commands that are blocked on a key, without reporting the key as changed. */
  public void signalReady(int key) {
    if (!trial) {
      signalReady(args.array(), args.offset(key), args.length(key));
    }
  }

  private void signalReady(byte[] key, int offset, int length) {
    if (!blocked.isEmpty()) {
      blocked.changed(key, offset, length);
    }
  }

  /** Reports an expiry or eviction to subscribers and client caches. */
  private void notifySubscribers(EventClass of, String event, byte[] key, int offset, int length) {
    x.events.invalidate(key, offset, length);
    if (eventClasses() != 0) {
      event(of, event, Arrays.copyOfRange(key, offset, offset + length), 0);
    }
  }

  /**
   * Called before a flush removes all keys, or with {@code selectedOnly} those of the selected
   * database.
   */
  public void removingAll(boolean selectedOnly) {
    invalidateAffected((key, time) -> isRemoved(key, selectedOnly, time));
  }

  /** Called before two databases exchange their keys. */
  public void swapping(int one, int other) {
    invalidateAffected((key, time) -> isSwapped(key, one, other, time));
  }

  private void invalidateAffected(BiPredicate<ByteBuffer, Long> isAffected) {
    if (x.recorder() != null) {
      x.recorder().beforeFlushOrSwap(x);
    }
    if (trial) {
      return;
    }
    x.events.invalidateAll();
    allChanged = true;
    transactions.allKeysChanged();
    // Watches of expired keys must fail here too. Normally the expiry sweep fails them, but the
    // sweep will no longer find these keys.
    long watchedAt = transactions.isStrict() ? Long.MIN_VALUE : x.now;
    for (ByteBuffer key : watches.all()) {
      if (isAffected.test(key, watchedAt)) {
        watches.changed(key.array(), 0, key.limit());
      }
    }
    for (ByteBuffer key : blocked.awaited()) {
      if (isAffected.test(key, x.now)) {
        blocked.changed(key.array(), 0, key.limit());
      }
    }
  }

  /**
   * Removes a key that has expired, or else about {@code fieldsMax} of its expired hash fields.
   * Returns how many fields were removed.
   */
  public int removeExpired(byte[] key, int offset, int length, int fieldsMax) {
    if (transactions.locks().isHeld(key, offset, length)) {
      return 0; // the transaction that holds the lock has seen the key
    }
    long entry = keyspace.find(key, offset, length, Long.MIN_VALUE);
    if (entry == Keyspace.ABSENT) {
      return 0;
    }
    long deadline = keyspace.expiry().expireAt(entry);
    if (sweep(keyspace, key, offset, length, x.now)) {
      transactions.recentExpiries().add(key, offset, length, deadline);
      x.counts().expired();
      removed(EventClass.EXPIRED, "expired", key, offset, length);
      return 0;
    }
    EventFields names = new EventFields(length);
    int fields = sweepFields(key, offset, length, fieldsMax, names);
    if (fields > 0) {
      transactions.recentExpiries().add(key, offset, length, x.now - 1);
      x.counts().fieldsExpired(fields);
      notifySubscribers(EventClass.HASH, names.behind("hexpired"), key, offset, length);
      if (keyspace.find(key, offset, length, Long.MIN_VALUE) == Keyspace.ABSENT) {
        notifySubscribers(EventClass.GENERIC, "del", key, offset, length);
      }
      invalidateReads(key, offset, length);
    }
    return fields;
  }

  /** Removes a key, if it exists, to make room for others. */
  public void evict(byte[] key, int offset, int length) {
    if (!transactions.locks().isHeld(key, offset, length) && keyspace.remove(key, offset, length)) {
      x.counts().evicted();
      removed(EventClass.EVICTED, "evicted", key, offset, length);
    }
  }

  private void removed(EventClass of, String event, byte[] key, int offset, int length) {
    record(key, offset, length);
    invalidateReads(key, offset, length);
    signalReady(key, offset, length);
    notifySubscribers(of, event, key, offset, length);
  }

  /**
   * Removes a key if it has expired at {@code now}. The replicated expiry sweep calls this for each
   * key in its log entry.
   *
   * @return whether the key was removed
   */
  static boolean sweep(Keyspace keyspace, byte[] key, int offset, int length, long now) {
    long entry = keyspace.find(key, offset, length, Long.MIN_VALUE); // also finds an expired key
    if (entry == Keyspace.ABSENT
        || keyspace.expiry().expireAt(entry) == Keyspace.NO_EXPIRY
        || keyspace.expiry().expireAt(entry) >= keyspace.expiry().expiryTime(now)) {
      return false;
    }
    keyspace.remove(entry);
    return true;
  }

  /**
   * Removes about {@code fieldsMax} expired fields of a hash, and returns how many it removed.
   * Removing the last field removes the key.
   */
  int sweepFields(byte[] key, int offset, int length, int fieldsMax, EventFields names) {
    Consumer<byte[]> removed =
        (eventClasses() & EventClass.FIELD_CHANNELS) == 0
            ? _ -> {}
            : name -> names.add(name, 0, name.length);
    long entry =
        fieldsMax > 0 ? keyspace.find(key, offset, length, Long.MIN_VALUE) : Keyspace.ABSENT;
    if (entry == Keyspace.ABSENT) {
      return 0;
    }
    try {
      if (x.recorder() == null) {
        return keyspace.expiry().removeExpiredFields(entry, x.now, fieldsMax, removed);
      }
      List<byte[]> fields = new ArrayList<>();
      int count =
          keyspace
              .expiry()
              .removeExpiredFields(entry, x.now, fieldsMax, removed.andThen(fields::add));
      if (count > 0) {
        x.recorder().fieldsExpired(Arrays.copyOfRange(key, offset, offset + length), fields);
      }
      return count;
    } catch (DamagedValueException damaged) {
      record(key, offset, length);
      // Stop sweeping the damaged hash. Otherwise the leader would list it again in every expiry
      // sweep.
      keyspace.expiry().stopSweepingFields(keyspace.find(key, offset, length, Long.MIN_VALUE));
      return 0;
    }
  }

  /** The {@link EventClass} bits of the events that this command must publish. */
  public int eventClasses() {
    return trial ? 0 : x.events.classes(x.settings().current());
  }

  /** Names a keyspace event that {@link KeyspaceEvents} cannot derive from the changed keys. */
  public void event(String event, int key) {
    if (observer != null) {
      observer.named(event, key);
    }
  }

  /** Adds the hash field in argument {@code field} to the fields that a keyspace event lists. */
  public void field(String event, int field) {
    if (observer != null) {
      observer.field(event, field);
    }
  }

  /** Called before the command overwrites a key that is not among its arguments. */
  public void replacing(byte[] key) {
    if (observer != null && (eventClasses() & EventClass.OF_REDIS_8) != 0) {
      observer.replacing(key);
    }
  }

  /** See {@link EventBuffer#add}. */
  void event(EventClass of, String event, byte[] key, int place) {
    if (!trial) {
      x.events.add(x.settings().current(), of, event, key, place);
    }
  }

  /**
   * Called when a transaction releases these keys, to retry the blocked commands that were skipped
   * because of its locks.
   */
  public void unlocked(LockRequest keys) {
    if (keys.isEverything()) {
      blocked.awaited().forEach(key -> blocked.unlocked(key.array()));
    } else if (blocked.awaitsAnyKey()) {
      for (byte[] name : keys.names()) {
        for (int each = 0; each < Database.COUNT; each++) {
          blocked.unlocked(Database.named(each, name));
        }
      }
    }
  }

  /**
   * Whether a flush or a database swap since the last call may have changed any key, including the
   * keys of migrating slots. Resets that flag.
   */
  public boolean takeAllChanged() {
    boolean changed = allChanged;
    allChanged = false;
    return changed;
  }

  /**
   * Whether swapping databases {@code one} and {@code other} affects the key. A key is affected if
   * it belongs to one of the two databases, and exists before or after the swap.
   */
  private boolean isSwapped(ByteBuffer key, int one, int other, long time) {
    byte[] name = key.array();
    int database = Database.of(name, 0, name.length);
    byte[] counterpart = Database.renamed(database == one ? other : one, name, 0, name.length);
    return (database == one || database == other)
        && (keyspace.find(name, 0, name.length, time) != Keyspace.ABSENT
            || keyspace.find(counterpart, 0, counterpart.length, x.now) != Keyspace.ABSENT);
  }

  private boolean isRemoved(ByteBuffer key, boolean selectedOnly, long time) {
    return (!selectedOnly || Database.of(key.array(), 0, key.limit()) == x.database())
        && keyspace.find(key.array(), 0, key.limit(), time) != Keyspace.ABSENT;
  }

  public void put(int key, int value, long expireAt) {
    put(key, args.array(), args.offset(value), args.length(value), expireAt);
    if (x.isUploaded(value) && x.find(key) != Keyspace.ABSENT) { // replaces the empty placeholder
      x.large().store(keyspace, args, key, expireAt);
    }
  }

  /** Stores a string, or removes the key if the new expiry time has already passed. */
  public void put(int key, byte[] value, int offset, int length, long expireAt) {
    if (keyspace.expiry().hasPassed(expireAt, x.now) && !alreadyExpiresAt(key, expireAt)) {
      countExpiredAtOnce();
      remove(key);
    } else {
      keyspace.putString(
          args.array(), args.offset(key), args.length(key), value, offset, length, expireAt);
      changed(key);
    }
  }

  /**
   * Counts a value that was not stored, because its expiry time had passed, as an expired key.
   * Redis does the same.
   */
  public void countExpiredAtOnce() {
    if (!trial) {
      x.counts().expired();
    }
  }

  /**
   * Whether the key is still alive and already has this expiry time. A key is alive during the
   * millisecond in which it expires.
   */
  private boolean alreadyExpiresAt(int key, long expireAt) {
    if (x.settings().entryVersion() < ClusterVersion.LAST_MILLISECOND) {
      return false;
    }
    long entry = keyspace.find(args.array(), args.offset(key), args.length(key), x.now);
    return entry != Keyspace.ABSENT && keyspace.expiry().expireAt(entry) == expireAt;
  }

  /** Removes the key, even if it has expired. */
  public void remove(int key) {
    if (keyspace.remove(args.array(), args.offset(key), args.length(key))) {
      changed(key);
    }
  }

  /** Removes the key, whose {@code entry} the caller has already looked up. */
  public void remove(int key, long entry) {
    keyspace.remove(entry);
    changed(key);
  }

  /**
   * Sets the expiry time of an unexpired key, given its {@code entry}. A time that has already
   * passed removes the key.
   */
  public void expire(int key, long entry, long expireAt) {
    if (keyspace.expiry().hasPassed(expireAt, x.now)) {
      keyspace.remove(entry);
    } else {
      keyspace.expiry().setExpireAt(entry, expireAt);
    }
    changed(key);
  }
}
