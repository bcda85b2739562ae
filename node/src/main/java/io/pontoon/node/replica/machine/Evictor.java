package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Execution;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.transaction.LockTable;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Evicts keys when the node holds more than it may. The leader samples keys, chooses those that its
 * policy would rather miss, a fifth of them by default or, when much must go at once, up to half,
 * and names them in the log; every replica removes exactly those. When and how often a key was used
 * is known to each replica for itself, so a new leader knows of writes and of the reads that it has
 * served.
 */
final class Evictor {
  /** Elements of a large value that are looked at to tell its size. */
  private static final int ELEMENTS = 5;

  private static final int SAMPLES_LEAST = 64;

  /** Some milliseconds. */
  private static final int SAMPLES_MOST = 8192;

  /** With one entry of the log. */
  private static final int KEYS_MAX = SAMPLES_MOST / 2;

  private static final int BYTES_MAX = 256 << 10;

  /**
   * In so many ticks what is too much goes. No faster: an eviction takes some ticks to show in the
   * node's memory, so more than the excess would be evicted.
   */
  private static final int TICKS = 12;

  /** The size of the sample by which groups are compared. */
  private static final int RANKS = 32;

  /** What a key takes in the index, about. */
  private static final int INDEX_BYTES = 10;

  /** After so many ticks without being applied, a proposed eviction is taken to be lost. */
  private static final int LOST_TICKS = 40;

  /** A sample without a candidate counts for so many ticks; a full node samples more often. */
  private static final int EXHAUSTED_TICKS = 12;

  private record Candidate(long entry, long rank) {}

  private static final Comparator<Candidate> FIRST_TO_GO =
      Comparator.comparingLong(Candidate::rank).thenComparing(Candidate::entry);

  private final Keyspace keyspace;
  private final IntPredicate held;
  private final Transactions transactions;
  private final ByteWriter names = new ByteWriter(1024);
  private final List<Candidate> candidates = new ArrayList<>();

  /** Of this replica only: which keys are sampled. */
  private long chance;

  private EvictionPolicy policy = EvictionPolicy.NOEVICTION;

  /** Keys looked at for each that is evicted. */
  private int samples = 1;

  private long cutoff = Long.MAX_VALUE;

  /** Bytes still to be evicted; below 0 when a large value has gone for a few bytes. */
  private long wanted;

  /** The state's bytes at the last tick, less what was evicted since. */
  private long bytesBefore;

  /** The policy of the last sample, and how many keys it could have chosen from. */
  private EvictionPolicy sampledBy = EvictionPolicy.NOEVICTION;

  private long sampledKeys;

  /** For so many more ticks it counts that the last sample had nothing to evict. */
  private int exhaustedTicks;

  /** Ticks for which a proposed eviction is still waited for; 0: none is under way. */
  private int underWay;

  /** {@code held}: the slots that the group holds. */
  Evictor(Keyspace keyspace, IntPredicate held, Transactions transactions) {
    this.transactions = transactions;
    this.keyspace = keyspace;
    this.held = held;
  }

  /** Says anew what is to go. What is under way is not counted twice. */
  void evict(Eviction eviction, long usedBytes) {
    policy = eviction.policy();
    samples = eviction.samples();
    cutoff = eviction.cutoff();
    exhaustedTicks = Math.max(0, exhaustedTicks - 1);
    long grown = Math.max(0, usedBytes - bytesBefore);
    underWay = eviction.part() == 0 ? 0 : Math.max(0, underWay - 1);
    if (eviction.part() == 0) {
      wanted = 0;
    } else if (underWay == 0) {
      long tooMuch = 1 + (long) (eviction.part() * usedBytes);
      wanted = Math.min(tooMuch, wanted + grown + tooMuch / TICKS + 1);
    } else {
      return; // what has grown meanwhile counts at the next tick
    }
    bytesBefore = usedBytes;
  }

  /** Whether the policy may have something to evict here. */
  boolean canEvict(EvictionPolicy by) {
    long keys = keysFor(by);
    boolean isExhausted = exhaustedTicks > 0 && by == sampledBy && keys <= sampledKeys;
    return by.evicts() && keys > 0 && !isExhausted;
  }

  /** An upper bound, which includes sessions and hashes of which only fields expire. */
  private long keysFor(EvictionPolicy by) {
    return by.sparesLasting() ? keyspace.expiry().expiring() : keyspace.size();
  }

  private void noteSample(boolean foundNothing) {
    sampledBy = policy;
    sampledKeys = keysFor(policy);
    exhaustedTicks = foundNothing ? EXHAUSTED_TICKS : 0;
  }

  boolean isDue() {
    return wanted > 0;
  }

  /** Whether the next keys should be named at once. */
  boolean isUrgent() {
    return wanted > 0 && underWay == 0;
  }

  /** Adds keys to evict to the next entry when there is need. */
  void propose(long now, LogPayload.Builder next) {
    if (!isUrgent()) {
      return;
    }
    if (transactions.locks().isEverythingHeld()) {
      wanted = 0; // The entry would evict nothing.
      return;
    }
    int keys = (int) Math.min(KEYS_MAX, 1 + wanted / averageBytes());
    long count = Math.min((long) samples * keys, keyspace.size() / 2);
    sample(Math.clamp(count, SAMPLES_LEAST, SAMPLES_MOST), now);
    names.clear();
    int most = Math.max(1, Math.min(keys, candidates.size() / 2));
    boolean spared = candidates.removeIf(each -> each.rank() > cutoff);
    int named = name(most);
    candidates.clear();
    noteSample(named == 0 && !spared);
    if (named == 0) {
      wanted = 0; // until the next tick says anew
      return;
    }
    if (policy.sparesLasting()) {
      next.addVolatileEviction(named, names.array(), names.length());
    } else {
      next.addEviction(named, names.array(), names.length());
    }
    underWay = LOST_TICKS;
  }

  /**
   * Samples the ranks of the keys that this policy may evict; all keys share {@code indexBytes}.
   */
  KeyRanks ranks(EvictionPolicy by, long now, long indexBytes) {
    long keys = keysFor(by);
    if (keys == 0) {
      return KeyRanks.NONE;
    }
    policy = by;
    sample(RANKS, now);
    long bytes = keys * (averageBytes() + indexBytes / Math.max(1, keyspace.size()));
    KeyRanks ranks = new KeyRanks(bytes, candidates.stream().mapToLong(Candidate::rank));
    candidates.clear();
    noteSample(ranks.size() == 0);
    return ranks;
  }

  private long averageBytes() {
    return keyspace.memory().usedBytes() / Math.max(1, keyspace.size()) + 1;
  }

  private void sample(int count, long now) {
    // Where few keys expire, chance finds too few of them.
    for (int tries = 4 * count; tries > 0 && candidates.size() < count; tries--) {
      chance += 0x9e3779b97f4a7c15L;
      long entry = keyspace.walk().sample(KeyspaceStateMachine.mix(chance));
      if (entry != Keyspace.ABSENT) {
        consider(entry, now);
      }
    }
    int missing = count - candidates.size();
    if (missing > 0 && policy.sparesLasting()) {
      keyspace.expiry().sampleExpiring(missing, entry -> consider(entry, now));
    }
    dropLocked();
    candidates.sort(FIRST_TO_GO);
  }

  /**
   * A locked key cannot be evicted, and its transaction may be waiting for eviction. Under a lock
   * of all keys the candidates stay, or each backup of a full cache would cause OOM errors.
   */
  private void dropLocked() {
    LockTable locks = transactions.locks();
    if (!locks.isIdle() && !locks.isEverythingHeld()) {
      candidates.removeIf(each -> {
        byte[] key = new byte[keyspace.keyLength(each.entry())];
        keyspace.readKey(each.entry(), key, 0);
        return locks.isHeld(key, 0, key.length);
      });
    }
  }

  private void consider(long entry, long now) {
    boolean may =
        !policy.sparesLasting() || keyspace.expiry().expireAt(entry) != Keyspace.NO_EXPIRY;
    // Without its session a client's write could be carried out twice.
    if (may && keyspace.databases().of(entry) != Database.SESSIONS) {
      candidates.add(new Candidate(entry, rank(entry, now)));
    }
  }

  /** The lower, the sooner a key goes. */
  private long rank(long entry, long now) {
    return switch (policy) {
      case ALLKEYS_LRU, VOLATILE_LRU ->
          Math.max(0, now / 1000 - keyspace.use().idleSeconds(entry, now));
      case ALLKEYS_LFU, VOLATILE_LFU -> keyspace.use().frequency(entry, now);
      case VOLATILE_TTL -> Math.max(0, keyspace.expiry().expireAt(entry));
      case NOEVICTION, ALLKEYS_RANDOM, VOLATILE_RANDOM -> 0;
    };
  }

  /** Names the first of the candidates, as many as are wanted; returns how many. */
  private int name(int most) {
    int count = 0;
    long last = Keyspace.ABSENT;
    for (int i = 0; i < candidates.size() && count < most && wanted > 0; i++) {
      long entry = candidates.get(i).entry();
      if (entry != last && name(entry)) { // chance may have met it twice
        wanted -= keyspace.memory().usedBytes(entry, ELEMENTS) + INDEX_BYTES;
        count++;
      }
      last = entry;
    }
    return count;
  }

  private boolean name(long entry) {
    int start = names.length();
    int keyLength = keyspace.keyLength(entry);
    if (start > 0 && start + keyLength > BYTES_MAX) {
      return false;
    }
    names.putVarint(keyLength);
    int at = names.extend(keyLength);
    keyspace.readKey(entry, names.array(), at);
    if (held.test(keyspace.rules().slot(names.array(), at, keyLength))) {
      return true;
    }
    names.truncate(start);
    return false;
  }

  /** {@code execution}: at the entry's time. */
  void apply(byte[] payload, LogPayload.Reader section, Execution execution) {
    ByteReader names = new ByteReader(payload, section.start(), section.end());
    long before = keyspace.memory().usedBytes();
    for (int i = 0; i < section.count(); i++) {
      int keyLength = names.nextLength();
      int at = names.skip(keyLength);
      // A slot may have gone to another group since, with its keys.
      if (held.test(keyspace.rules().slot(payload, at, keyLength))
          && !(section.sparesLasting() && isLasting(payload, at, keyLength))) {
        execution.changes.evict(payload, at, keyLength);
      }
    }
    bytesBefore -= before - keyspace.memory().usedBytes();
    underWay = 0;
  }

  /**
   * A write that was in the log but not applied when the key was named may have removed its TTL.
   */
  private boolean isLasting(byte[] key, int offset, int length) {
    long entry = keyspace.findEntry(ValueType.STRING, key, offset, length);
    return entry != Keyspace.ABSENT && keyspace.expiry().expireAt(entry) == Keyspace.NO_EXPIRY;
  }
}
