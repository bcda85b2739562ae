package io.pontoon.node.transaction;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who holds the keys of one group, and who waits for them. A key is held by one that changes it or
 * by several that read it. Whoever waits does so at all of its keys at once and holds none of them,
 * and each key is given in the order in which it was asked for: so within a group nobody waits for
 * one who waits for him, and nobody waits for ever.
 *
 * <p>Part of a group's replicated state: the same calls in the same order have the same effect. Not
 * thread-safe: owned by the lane of its group.
 */
public final class LockTable {
  /** The state of one key that somebody holds or waits for. */
  private static final class Lock {
    private boolean changing;
    private int readers;
    private final ArrayDeque<Waiter> queue = new ArrayDeque<>(0);

    private boolean takes(boolean changes) {
      return !changing && (!changes || readers == 0);
    }

    private boolean isFree() {
      return !changing && readers == 0 && queue.isEmpty();
    }
  }

  /** Tells whether the open transaction holds a key at a time. It must be deterministic. */
  public interface Implied {
    boolean isHeld(byte[] key, int offset, int length, long now);
  }

  /** {@code order}: counts up, so that earlier ones have the smaller number. */
  private record Waiter(long id, long order, LockRequest request) {}

  private final Map<LockName, Lock> locks = new LinkedHashMap<>();

  /** All that wait for keys, by id. */
  private final LinkedHashMap<Long, Waiter> waiters = new LinkedHashMap<>();

  /** Those of them that need all keys of the group. */
  private final ArrayDeque<Waiter> forEverything = new ArrayDeque<>();

  /** Reads of the whole group: each waits until all that held a key when it came are gone. */
  private final LinkedHashMap<Long, Long> readers = new LinkedHashMap<>();

  /** The numbers of those that hold keys, which count up. */
  private final TreeSet<Long> holders = new TreeSet<>();

  /** Keys at which the next one's turn may have come. */
  private final LinkedHashSet<LockName> freed = new LinkedHashSet<>();

  /** Further keys of the open transaction; null without one, and so in every snapshot. */
  private @Nullable HashedKeys hashed;

  /** Keys that the open transaction holds without having asked for them; null if there are none. */
  private @Nullable Implied implied;

  /** The time of the current command, for {@link #implied}. */
  private long now;

  private boolean everythingHeld;
  private long releasesOfEverything;
  private boolean mayHaveOtherDatabases;
  private long orders;

  /** Of what waits, on the heap, about. */
  private int bytes;

  /** Whether nobody holds or waits for anything: then nothing else need be asked. */
  public boolean isIdle() {
    return holders.isEmpty() && waiters.isEmpty() && readers.isEmpty();
  }

  /** Whether anybody holds this key, so that no other may change it. */
  public boolean isHeld(byte[] key, int offset, int length) {
    if (holders.isEmpty()) {
      return false;
    }
    Lock lock = locks.get(LockName.ofKey(key, offset, length));
    return everythingHeld
        || lock != null && (lock.changing || lock.readers > 0)
        || isHeldToo(key, offset, length);
  }

  /**
   * Whether anybody holds a key of this slot, or waits for all keys: he has been told that they are
   * here.
   */
  boolean holdsAny(int slot, PrefixRules rules) {
    for (Map.Entry<LockName, Lock> each : locks.entrySet()) {
      Lock lock = each.getValue();
      if ((lock.changing || lock.readers > 0) && rules.slot(each.getKey().array) == slot) {
        return true;
      }
    }
    return isEverythingTaken() || hashed != null;
  }

  /** Whether anybody reads this key, and nobody changes it or waits to. */
  public boolean isOnlyRead(byte[] key, int offset, int length) {
    Lock lock = locks.get(LockName.ofKey(key, offset, length));
    return lock != null && lock.readers > 0 && lock.queue.isEmpty();
  }

  /** Visits the names of the keys that are locked or awaited. The arrays must not be changed. */
  public void forEachKey(Consumer<byte[]> visitor) {
    locks.keySet().forEach(name -> visitor.accept(name.array));
  }

  public boolean isWaiting(long id) {
    return waiters.containsKey(id) || readers.containsKey(id);
  }

  /** Whether the test accepts the ID of any waiter. */
  public boolean hasWaiter(Predicate<Long> test) {
    return waiting() > 0
        && Stream.concat(waiters.keySet().stream(), readers.keySet().stream()).anyMatch(test);
  }

  /**
   * False if all keys of {@link #forEachKey} were named in database 0. It may differ between
   * replicas.
   */
  public boolean mayHaveOtherDatabases() {
    return mayHaveOtherDatabases;
  }

  private void noteDatabases(LockRequest added) {
    mayHaveOtherDatabases =
        (mayHaveOtherDatabases && !locks.isEmpty()) || added.mayHaveOtherDatabases();
  }

  public boolean isEverythingHeld() {
    return everythingHeld;
  }

  /** Tells one lock of all keys from the next, on this replica only; -1 if there is none. */
  public long lockOfAllKeys() {
    return everythingHeld ? releasesOfEverything : -1;
  }

  /**
   * Forgets the keys that were freed for waiters that have left. Snapshots do not hold them, and
   * they would decide the order in which later waiters resume.
   */
  public void resetIfIdle() {
    if (!freed.isEmpty() && isIdle()) {
      freed.clear();
    }
  }

  /** Whether anybody has asked for all keys of the group. */
  public boolean isEverythingTaken() {
    return everythingHeld || !forEverything.isEmpty();
  }

  /** Whether a command that reads or changes this key has to wait, besides for all keys. */
  public boolean mustWait(byte[] key, int offset, int length, boolean changes) {
    Lock lock = locks.isEmpty() ? null : locks.get(LockName.ofKey(key, offset, length));
    return lock != null && (!lock.queue.isEmpty() || !lock.takes(changes))
        || isHeldToo(key, offset, length);
  }

  /** Whether one who needs all of this has to wait. */
  public boolean mustWait(LockRequest request) {
    if (request.keys().isEmpty() && !request.isEverything()) {
      return false; // it would stand in no key's queue, and its turn would never come
    }
    if (isEverythingTaken()
        || request.isEverything() && !(holders.isEmpty() && waiters.isEmpty())) {
      return true;
    }
    for (Map.Entry<LockName, Boolean> key : request.keys().entrySet()) {
      Lock lock = locks.get(key.getKey());
      if (lock != null && (!lock.queue.isEmpty() || !lock.takes(key.getValue()))
          || isHeldToo(key.getKey())) {
        return true;
      }
    }
    return false;
  }

  /** Gives keys that are free to somebody; returns the number by which he gives them back. */
  long hold(LockRequest request) {
    assert !request.isEverything() || holders.isEmpty() : "all keys are granted beside a holder";
    long number = nextOrder();
    hold(number, request);
    return number;
  }

  /** Begins anew whenever nobody is here, since an empty table is in no snapshot. */
  private long nextOrder() {
    orders = isIdle() ? 1 : orders + 1;
    return orders;
  }

  private void hold(long number, LockRequest request) {
    noteDatabases(request);
    holders.add(number);
    everythingHeld |= request.isEverything();
    for (Map.Entry<LockName, Boolean> key : request.keys().entrySet()) {
      Lock lock = locks.computeIfAbsent(key.getKey(), none -> new Lock());
      lock.changing |= key.getValue();
      lock.readers += key.getValue() ? 0 : 1;
    }
  }

  /**
   * Gives one more key to the holder of {@code own} and the journal, ahead of those that wait for
   * it. Returns false if another holds it.
   */
  boolean holdToo(LockRequest own, LockName name) {
    Lock lock = holders.size() == 1 ? null : locks.get(name);
    if (lock != null && !lock.takes(true)) {
      return own.keys().containsKey(name);
    }
    hashed = hashed == null ? new HashedKeys() : hashed;
    hashed.add(name);
    return true;
  }

  /** How many keys {@link #holdToo} has given. */
  int heldToo() {
    return hashed == null ? 0 : hashed.size();
  }

  /** Gives these keys to the holder of the journal too, until it releases its own. */
  public void imply(Implied keys) {
    implied = keys;
  }

  /** Sets the time of the current command. */
  public void at(long time) {
    now = time;
  }

  /** Whether {@link #holdToo} or {@link #imply} has given this key. */
  public boolean isHeldToo(byte[] key, int offset, int length) {
    return (hashed != null && hashed.contains(LockName.ofKey(key, offset, length)))
        || (implied != null && implied.isHeld(key, offset, length, now));
  }

  /** A lock's name stands for its key in every database. */
  private boolean isHeldToo(LockName name) {
    if (hashed != null && hashed.contains(name)) {
      return true;
    }
    if (implied == null) {
      return false;
    }
    for (int database = 0; database < Database.COUNT; database++) {
      byte[] named = Database.named(database, name.array);
      if (implied.isHeld(named, 0, named.length, now)) {
        return true;
      }
    }
    return false;
  }

  /** Likewise all keys; returns false if there is another holder. */
  boolean holdEverythingToo() {
    everythingHeld |= holders.size() == 1;
    return everythingHeld;
  }

  /** Takes back what {@link #hold} gave. */
  void release(long number, LockRequest request) {
    holders.remove(number);
    if (request.isEverything() || (hashed != null || implied != null) && request.hasJournal()) {
      everythingHeld = false;
      releasesOfEverything++;
      hashed = null;
      implied = null;
      allFreed();
    }
    for (Map.Entry<LockName, Boolean> key : request.keys().entrySet()) {
      Lock lock = locks.get(key.getKey());
      lock.changing &= !key.getValue();
      lock.readers -= key.getValue() ? 0 : 1;
      left(key.getKey(), lock);
    }
  }

  /** In the order of those that wait, which is the same on a replica that began by a snapshot. */
  private void allFreed() {
    waiters.values().forEach(waiter -> freed.addAll(waiter.request().keys().keySet()));
  }

  private void left(LockName key, Lock lock) {
    if (lock.isFree()) {
      locks.remove(key);
    } else {
      freed.add(key);
    }
  }

  /** Somebody waits for his turn, of which {@link #next} tells by this id. */
  void await(long id, LockRequest request) {
    await(new Waiter(id, nextOrder(), request));
  }

  private void await(Waiter waiter) {
    LockRequest request = waiter.request();
    noteDatabases(request);
    waiters.put(waiter.id(), waiter);
    bytes += request.bytes();
    if (request.isEverything()) {
      forEverything.add(waiter);
    }
    for (LockName key : request.keys().keySet()) {
      locks.computeIfAbsent(key, none -> new Lock()).queue.add(waiter);
    }
  }

  /** Whether anybody who may change something holds a key. */
  public boolean hasHolders() {
    return !holders.isEmpty();
  }

  /** A read of the whole group waits for those that hold keys now. */
  public void awaitHolders(long id) {
    readers.put(id, holders.last());
  }

  /** Somebody waits no longer. */
  void remove(long id) {
    readers.remove(id);
    Waiter waiter = waiters.remove(id);
    if (waiter == null) {
      return;
    }
    bytes -= waiter.request().bytes();
    if (forEverything.remove(waiter)) {
      allFreed();
    }
    for (LockName key : waiter.request().keys().keySet()) {
      Lock lock = locks.get(key);
      lock.queue.remove(waiter);
      left(key, lock);
    }
  }

  /** The next one whose turn it is, and who waits no longer then; 0 when there is none. */
  public long next() {
    if (!readers.isEmpty()) {
      Map.Entry<Long, Long> first = readers.firstEntry();
      if (holders.isEmpty() || holders.first() > first.getValue()) {
        readers.remove(first.getKey());
        return first.getKey();
      }
    }
    Waiter all = forEverything.peek();
    if (all != null && holders.isEmpty() && waiters.firstEntry().getValue() == all) {
      remove(all.id());
      return all.id();
    }
    while (!freed.isEmpty()) {
      LockName key = freed.getFirst();
      Lock lock = locks.get(key);
      Waiter first = lock == null ? null : lock.queue.peek();
      if (first != null && isTurnOf(first)) {
        remove(first.id());
        return first.id();
      }
      freed.remove(key);
    }
    return 0;
  }

  private boolean isTurnOf(Waiter waiter) {
    Waiter all = forEverything.peek();
    if (everythingHeld || all != null && all.order() < waiter.order()) {
      return false;
    }
    for (Map.Entry<LockName, Boolean> key : waiter.request().keys().entrySet()) {
      Lock lock = locks.get(key.getKey());
      if (lock.queue.peek() != waiter || !lock.takes(key.getValue()) || isHeldToo(key.getKey())) {
        return false;
      }
    }
    return true;
  }

  /** Bytes on the heap of what waits, about. */
  int bytes() {
    return bytes;
  }

  /** How many wait. */
  public int waiting() {
    return waiters.size() + readers.size();
  }

  /** Encodes who waits; who holds keys is told by {@link #holdAgain}. */
  void write(ByteWriter to) {
    to.putVarint(isIdle() ? 0 : orders);
    to.putVarint(waiters.size());
    for (Waiter waiter : waiters.values()) {
      to.putVarint(waiter.id());
      to.putVarint(waiter.order());
      waiter.request().write(to);
    }
    to.putVarint(readers.size());
    readers.forEach((id, last) -> {
      to.putVarint(id);
      to.putVarint(last);
    });
  }

  /** Reads into an empty table what {@link #write} encoded. */
  void read(byte[] encoded, ByteReader from) {
    long last = from.nextVarint();
    for (int left = from.nextLength(); left > 0; left--) {
      long id = from.nextVarint();
      long order = from.nextVarint();
      await(new Waiter(id, order, LockRequest.read(encoded, from)));
    }
    for (int left = from.nextLength(); left > 0; left--) {
      long id = from.nextVarint();
      readers.put(id, from.nextVarint());
    }
    orders = last;
  }

  /**
   * Gives keys by a number that is known: further ones, or those held when the table was written.
   */
  void holdAgain(long number, LockRequest request) {
    hold(number, request);
  }
}
