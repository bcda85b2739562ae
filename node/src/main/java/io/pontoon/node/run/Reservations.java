package io.pontoon.node.run;

import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.protocol.ReserveRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that a leader has reserved for runs over several groups. A reservation is <i>open</i>
 * until its batch arrives: conflicting commands for the log wait, and no other session can reserve
 * the same keys. It ends when the batch has been applied: until then reads of its keys go through
 * the log. Nothing ever waits for a reservation while it holds one, so there are no deadlocks.
 *
 * <p>Owned by the group's lane. Times are monotonic nanoseconds.
 */
@NullMarked
public final class Reservations {
  /**
   * How long a reservation waits for its batch before it is dropped, in case its router has died or
   * stalls.
   */
  public static final long OPEN_NANOS = 1_000_000_000;

  private static final long OPEN = -1;
  private static final long GATHERED = Long.MAX_VALUE;

  private final List<Reservation> all = new ArrayList<>();
  private long serials;
  private int open;
  private long timeouts;

  private static final class Reservation {
    final ReserveRequest request;
    final KeyHashes keys;
    final long serial;
    long since;
    boolean isRenewed;

    /**
     * The log index of the reservation's batch; {@link #OPEN} or {@link #GATHERED} until it has
     * one.
     */
    long index = OPEN;

    /**
     * Whether the reservation's batch was refused and will be resent. The keys stay reserved,
     * because the pipeline's batches for other groups may have been executed.
     */
    boolean awaitsRetry;

    Reservation(ReserveRequest request, long serial, long since) {
      this.request = request;
      this.keys = new KeyHashes(request.keys());
      this.serial = serial;
      this.since = since;
    }

    boolean isOpenFor(long session) {
      return index == OPEN && request.session() == session;
    }
  }

  /**
   * The state of a leader's keys at the time of a reservation.
   *
   * @param isLinked by access: whether a blocked command names the key and others
   * @param linking the keys of unapplied commands that may block on several
   * @param isAwaited by access: whether a client is blocked on the key and on other groups
   * @param isAvailable by slot: whether it stays in this group
   * @param mayExpire by slot: whether one of its keys may expire before a reservation ends
   * @param isPending by access: whether an unapplied command writes the key, perhaps with a
   *     deadline
   * @param reachesOthers by position in the request: whether a link may make the group refuse a
   *     command on the key
   */
  public record Keys(
      KeyHashes locked,
      IntPredicate isLinked,
      KeyHashes linking,
      IntPredicate isAwaited,
      IntPredicate isAvailable,
      IntPredicate mayExpire,
      IntPredicate isPending,
      IntPredicate reachesOthers) {}

  /**
   * Adds a reservation in place of those that it {@linkplain #cancel replaces}. Keys that another
   * session has reserved, that are locked, or whose slot is not available are left out and passed
   * to {@code refused}.
   */
  public void reserve(ReserveRequest request, Keys keys, long now, IntConsumer refused) {
    cancel(request);
    Reservation added = new Reservation(request, ++serials, now);
    boolean hasLinked = false;
    for (int i = 0; i < request.keys(); i++) {
      int slot = request.slot(i);
      int access = request.access(i);
      // If a key may expire during the reservation, reserve it for writing even if it is only read.
      // Otherwise a later reader could see a key that this pipeline saw as expired.
      if ((access & KeyHashes.WRITE) == 0
          && (keys.mayExpire().test(slot) || keys.isPending().test(access))) {
        access |= KeyHashes.WRITE;
      }
      boolean isLinked = keys.isLinked().test(access) || keys.linking().conflicts(access);
      int link = Footprint.LINKED | (access & KeyHashes.WRITE);
      if (keys.reachesOthers().test(i)) {
        if (request.hasCommands(i)) {
          refused.accept(0); // makes the router use a plan; see ReserveRequest
        }
        refused.accept(access);
        continue;
      }
      if (!isFree(access, keys, request.session())
          || (request.isLaterPush(i) && keys.isAwaited().test(access))
          || (isLinked && !isFree(link, keys, request.session()))
          || !keys.isAvailable().test(slot)) {
        refused.accept(access);
        continue;
      }
      added.keys.add(access);
      if (isLinked) {
        added.keys.add(link);
        hasLinked = true;
      }
    }
    if (hasLinked) {
      added.keys.addAll(keys.linking());
    }
    all.add(added);
    open++;
  }

  private boolean isFree(int access, Keys keys, long session) {
    return !keys.locked().conflicts(access) && !isTaken(access, session);
  }

  /** The batches of one session keep their order, so its reservations may share keys. */
  private boolean isTaken(int access, long session) {
    for (int i = 0; open > 0 && i < all.size(); i++) {
      Reservation each = all.get(i);
      if (each.index == OPEN && !each.isOpenFor(session) && each.keys.conflicts(access)) {
        return true;
      }
    }
    return false;
  }

  /** Drops the open reservations that a request replaces, unless they {@link #awaitsRetry}. */
  public void cancel(ReserveRequest request) {
    for (int i = all.size() - 1; open > 0 && i >= 0; i--) {
      Reservation each = all.get(i);
      if (each.isOpenFor(request.session())
          && each.request.seq() >= request.replacesFrom()
          && !each.awaitsRetry) {
        all.remove(i);
        open--;
      }
    }
  }

  /** The position of the session's oldest open reservation; -1 if it has none. */
  private int findOpen(long session) {
    for (int i = 0; open > 0 && i < all.size(); i++) {
      if (all.get(i).isOpenFor(session)) {
        return i;
      }
    }
    return -1;
  }

  /** Whether the session has an open reservation. */
  public boolean isOpen(long session) {
    return findOpen(session) >= 0;
  }

  /** Whether an open reservation was made for this batch. */
  public boolean awaits(long session, long seq) {
    int at = findOpen(session);
    return at >= 0 && seq >= all.get(at).request.seq();
  }

  /** Records that a batch which the session's reservations {@link #awaits} is in the next entry. */
  public void gathered(long session, long seq) {
    while (awaits(session, seq)) {
      all.get(findOpen(session)).index = GATHERED;
      open--;
    }
  }

  /** Records that a batch which a reservation {@link #awaits} was refused and will be retried. */
  public void awaitRetry(long session, long seq) {
    for (Reservation each : all) {
      each.awaitsRetry |= each.isOpenFor(session) && each.request.seq() <= seq;
    }
  }

  /** Restarts the timeouts of the session's open reservations, because its router is alive. */
  public void extend(long session, long now) {
    for (Reservation each : all) {
      each.since = each.isOpenFor(session) ? now : each.since;
    }
  }

  /**
   * Whether the session's reserved batch was refused and will be resent. The session must not
   * {@link #reserve} until then, because that would release the batch's keys.
   */
  public boolean awaitsRetry(long session) {
    int at = findOpen(session);
    return at >= 0 && all.get(at).awaitsRetry;
  }

  /**
   * Whether a batch with a reservation of its own has passed an earlier one that was refused. It
   * would meet a gap in its session, and lose its reservation without being executed.
   */
  public boolean passesRefused(long session, long seq) {
    return awaitsRetry(session)
        && all.get(findOpen(session)).request.seq() < seq
        && all.stream().anyMatch(each -> each.isOpenFor(session) && each.request.seq() == seq);
  }

  public boolean hasGathered(long now) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).index == GATHERED && now - all.get(i).since <= OPEN_NANOS) {
        return true;
      }
    }
    return false;
  }

  /** Records that all batches gathered so far are in the log up to this index, or were refused. */
  public void proposed(long index) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).index == GATHERED) {
        all.get(i).index = index;
      }
    }
  }

  /** Drops reservations whose batch has been applied, or is overdue. */
  public void expire(long applied, long now) {
    for (int i = all.size() - 1; i >= 0; i--) {
      Reservation each = all.get(i);
      if (each.index == OPEN ? now - each.since > OPEN_NANOS : each.index <= applied) {
        open -= each.index == OPEN ? 1 : 0;
        timeouts += each.index == OPEN ? 1 : 0;
        all.remove(i);
      }
    }
  }

  /**
   * Restarts the timeout of old reservations after a slow command kept the lane from reading
   * batches. Each is renewed only once, because its router may be dead.
   */
  public void renew(long now) {
    for (Reservation each : all) {
      if (!each.isRenewed && now - each.since > OPEN_NANOS / 2) {
        each.isRenewed = true;
        each.since = now;
      }
    }
  }

  /** How many reservations have ended because their batch was overdue. */
  public long timeouts() {
    return timeouts;
  }

  /** Whether this batch has arrived under a reservation that has not ended. */
  public boolean covers(long session, long seq) {
    return all.stream()
        .anyMatch(each ->
            each.index != OPEN && each.request.session() == session && each.request.seq() <= seq);
  }

  /**
   * Whether a reservation also covers keys that its router did not name, because blocked commands
   * link them to a reserved key.
   */
  public boolean hasLinked() {
    return all.stream().anyMatch(each -> each.keys.conflicts(Footprint.LINKED | KeyHashes.WRITE));
  }

  public void clear() {
    all.clear();
    open = 0;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public boolean hasOpen() {
    return open > 0;
  }

  /** Whether the batch of any reservation has no place in the log yet. */
  public boolean hasUnproposed() {
    return all.stream().anyMatch(each -> each.index == OPEN || each.index == GATHERED);
  }

  /** The serial number of the newest reservation so far. */
  public long newest() {
    return serials;
  }

  /** Whether all reservations up to this serial number have ended. */
  public boolean haveEnded(long serial) {
    return all.isEmpty() || all.getFirst().serial > serial;
  }

  /**
   * Whether a command must wait before it enters the log, because it conflicts with an open
   * reservation. Only reservations with serial numbers up to {@code serial} count.
   */
  public boolean blocks(Footprint command, long serial) {
    for (int i = 0; i < all.size() && all.get(i).serial <= serial; i++) {
      if (all.get(i).index == OPEN && command.conflicts(all.get(i).keys)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a read conflicts with a reservation whose batch is not applied yet. The read could then
   * miss a write of a pipeline whose effects are already visible in another group.
   */
  public boolean hides(Footprint read, long applied) {
    for (int i = 0; i < all.size(); i++) {
      Reservation each = all.get(i);
      if ((each.index == OPEN || each.index > applied) && read.conflicts(each.keys)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a reservation that still waits for its batch has a key in this slot. The slot must not
   * migrate until then.
   */
  public boolean pins(int slot) {
    for (int i = 0; open > 0 && i < all.size(); i++) {
      Reservation each = all.get(i);
      for (int key = 0; each.index == OPEN && key < each.request.keys(); key++) {
        if (each.request.slot(key) == slot
            && each.keys.conflicts(each.request.access(key) | KeyHashes.WRITE)) {
          return true;
        }
      }
    }
    return false;
  }
}
