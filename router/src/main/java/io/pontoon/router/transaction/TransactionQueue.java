package io.pontoon.router.transaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Has transactions of one router loop that want the same keys wait here instead of at the groups,
 * and those that have waited leave as one: so a key that all want is locked and written to the logs
 * once for many clients. Each key is given in the order in which it was asked for.
 *
 * <p>Only saves work: the groups' locks keep transactions apart, of all routers. Not thread-safe.
 */
final class TransactionQueue<T extends TransactionQueue.Member<T>> {
  private static final int MEMBERS_MAX = 256;
  private static final int BYTES_MAX = 256 << 10;

  /** The expected heap for the replies of a batch, which must all be held at once. */
  private static final int REPLY_HEAP_MAX = 4 << 20;

  /** One client's transaction. */
  interface Member<T> {
    /** Its keys, and whether it may change them; the same while it waits. */
    Map<ByteBuffer, Boolean> keys();

    int bytes();

    /** Whether it may leave with this one, which stands before it. */
    boolean mayJoin(T first);

    /**
     * Whether it watches the key. Groups check all watches of a batch before its first command, so
     * no earlier member may change that key.
     */
    default boolean watches(ByteBuffer key) {
      return false;
    }
  }

  /** Transactions that leave as one, in this order. */
  static final class Batch<T> {
    private final List<T> members = new ArrayList<>();
    private final Map<ByteBuffer, Boolean> keys = new LinkedHashMap<>();
    private int bytes;
    private int nextMembersMax = MEMBERS_MAX;

    /** Limits the batches that wait for this one, since their replies are probably as long. */
    void replied(long heap) {
      nextMembersMax =
          Math.clamp((long) REPLY_HEAP_MAX * members.size() / Math.max(1, heap), 1, MEMBERS_MAX);
    }

    List<T> members() {
      return members;
    }
  }

  /** A key that is under way: one batch may change it, or several read it. */
  private static final class Claim<T> {
    private Batch<T> batch;
    private int batches;
    private boolean changes;
  }

  private final Map<ByteBuffer, Claim<T>> claims = new HashMap<>();

  /** By how many of those that wait a key is wanted. */
  private final Map<ByteBuffer, Integer> wanted = new HashMap<>();

  private final Set<T> waiting = new LinkedHashSet<>();

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Returns what may leave now; null when the transaction has to wait. */
  Batch<T> add(T member) {
    for (Map.Entry<ByteBuffer, Boolean> key : member.keys().entrySet()) {
      if (wanted.containsKey(key.getKey()) || conflicts(claims.get(key.getKey()), key.getValue())) {
        waiting.add(member);
        member.keys().keySet().forEach(each -> wanted.merge(each, 1, Integer::sum));
        return null;
      }
    }
    Batch<T> batch = new Batch<>();
    claim(batch, member);
    return batch;
  }

  private static boolean conflicts(Claim<?> claim, boolean changes) {
    return claim != null && (claim.changes || changes);
  }

  private void claim(Batch<T> batch, T member) {
    batch.members.add(member);
    batch.bytes += member.bytes();
    for (Map.Entry<ByteBuffer, Boolean> key : member.keys().entrySet()) {
      Claim<T> claim = claims.computeIfAbsent(key.getKey(), none -> new Claim<>());
      claim.batch = batch;
      claim.changes |= key.getValue();
      if (batch.keys.put(key.getKey(), true) == null) {
        claim.batches++;
      }
    }
  }

  /** A batch is over, or about to begin anew. Returns what may leave now. */
  List<Batch<T>> end(Batch<T> batch) {
    boolean anyWanted = false;
    for (ByteBuffer key : batch.keys.keySet()) {
      Claim<T> claim = claims.get(key);
      if (--claim.batches == 0) {
        claims.remove(key);
        anyWanted |= wanted.containsKey(key);
      }
    }
    return anyWanted ? next(batch.nextMembersMax) : List.of();
  }

  /** Lets those leave who need wait no longer. */
  List<Batch<T>> next() {
    return next(MEMBERS_MAX);
  }

  private List<Batch<T>> next(int membersMax) {
    List<Batch<T>> leaving = new ArrayList<>();
    Set<ByteBuffer> passed = new HashSet<>();
    for (Iterator<T> each = waiting.iterator(); each.hasNext(); ) {
      T member = each.next();
      Batch<T> batch = batchFor(member, leaving, passed, membersMax);
      if (batch == null) {
        passed.addAll(member.keys().keySet());
        continue;
      }
      each.remove();
      left(member);
      if (batch.members.isEmpty()) {
        leaving.add(batch);
      }
      claim(batch, member);
    }
    return leaving;
  }

  /**
   * With which of those that are about to leave the transaction may do so, perhaps a new one; null
   * when it has to wait.
   *
   * @param passed keys of those before it that wait on
   */
  private Batch<T> batchFor(
      T member, List<Batch<T>> leaving, Set<ByteBuffer> passed, int membersMax) {
    Batch<T> joint = null;
    for (Map.Entry<ByteBuffer, Boolean> key : member.keys().entrySet()) {
      if (passed.contains(key.getKey())) {
        return null;
      }
      Claim<T> claim = claims.get(key.getKey());
      if (!conflicts(claim, key.getValue())) {
        continue;
      }
      if (claim.batches > 1
          || (joint != null && joint != claim.batch)
          || (claim.changes && member.watches(key.getKey()))) {
        return null;
      }
      joint = claim.batch;
    }
    if (joint == null) {
      return new Batch<>();
    }
    boolean fits = joint.members.size() < membersMax && joint.bytes + member.bytes() <= BYTES_MAX;
    return fits && leaving.contains(joint) && member.mayJoin(joint.members.getFirst())
        ? joint
        : null;
  }

  private void left(T member) {
    for (ByteBuffer key : member.keys().keySet()) {
      wanted.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Takes out those that wait and of which this is true; returns them. */
  List<T> removeIf(Predicate<T> which) {
    List<T> removed = new ArrayList<>();
    for (T member : waiting) {
      if (which.test(member)) {
        removed.add(member);
      }
    }
    removed.forEach(waiting::remove);
    removed.forEach(this::left);
    return removed;
  }
}
