package io.pontoon.node.store;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.resp.Args;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.UnseenUses;
import io.pontoon.node.store.memory.KeyHash;

/**
 * What the 24 bits of an entry say that tell of its use: the second in which it was last used; or,
 * where keys are evicted by how often they are used, the minute in 16 bits and a count in 8. The
 * count grows the more rarely the higher it is, so that 255 stands for about a million uses, and
 * loses one for each minute without any: Redis's scale, so OBJECT FREQ says the same here and
 * there. Of one replica only.
 */
public final class KeyUse {
  static final int COUNT_MAX = 255;

  /** A new key's: at 0 it would be the first to go. */
  private static final int COUNT_FIRST = 5;

  private static final int MINUTES = 0xffff;
  private static final int CLOCK_LEAD_SECONDS = 3600;

  /** Is told of the keys whose use a command has changed. */
  public interface Listener {
    void used(byte[] key, int offset, int length);
  }

  private final Keyspace keyspace;
  private final UnseenUses unseen = new UnseenUses();
  private Listener listener;
  private boolean counts;
  private boolean ignores;
  private long logFactor = 10;
  private int decayMinutes = 1;
  private int seconds;
  private long chance;

  /** {@code counts}: how often, and not only when. */
  KeyUse(Keyspace keyspace, boolean counts) {
    this.keyspace = keyspace;
    this.counts = counts;
  }

  /** Whether it knows the {@link #frequency} of keys, and then not their {@link #idleSeconds}. */
  public boolean counts() {
    return counts;
  }

  /**
   * As in Redis, after a change of policy the bits of an entry are misread until it is used again.
   */
  void configure(ClusterSettings settings) {
    counts =
        settings.find("maxmemory-policy").map(policy -> policy.endsWith("-lfu")).orElse(counts);
    logFactor = settings.number("lfu-log-factor");
    decayMinutes = (int) settings.number("lfu-decay-time");
  }

  /** Whether {@link #touch} does nothing from now on: {@code CLIENT NO-TOUCH}. */
  public void ignores(boolean on) {
    ignores = on;
  }

  void clock(long now) {
    seconds = (int) (now / 1000);
  }

  /**
   * Notes that an entry was used at {@code now} (ms since 1970). Of this replica only: in no
   * snapshot, in no digest.
   */
  public void touch(long entry, long now) {
    clock(now);
    long cell = keyspace.cell(entry);
    Cell.access(cell, again(Cell.access(cell)));
  }

  /** As {@link #touch(long, long)}, for a command that names the entry's key. */
  public void touch(long entry, long now, Args args, int key) {
    touch(entry, now, args.array(), args.offset(key), args.length(key));
  }

  /** As {@link #touch(long, long)}, for a command that has found the entry by this key. */
  public void touch(long entry, long now, byte[] key) {
    touch(entry, now, key, 0, key.length);
  }

  private void touch(long entry, long now, byte[] key, int offset, int length) {
    if (listener == null) {
      touch(entry, now);
      return;
    }
    int before = Cell.access(keyspace.cell(entry));
    touch(entry, now);
    if (Cell.access(keyspace.cell(entry)) != before) {
      listener.used(key, offset, length);
    }
  }

  /** Sets the listener; null for none. */
  public void listener(Listener told) {
    listener = told;
  }

  /** Another replica's {@link Listener} was told of this entry, so a count has grown there. */
  public void usedElsewhere(long entry, long now) {
    clock(now);
    long cell = keyspace.cell(entry);
    Cell.access(cell, counts ? bits(Math.min(COUNT_MAX, count(Cell.access(cell)) + 1)) : seconds);
  }

  /** The uses that this replica may have missed. */
  public UnseenUses unseen() {
    return unseen;
  }

  /** As {@link #idleSeconds}, for clients: without the time in which uses may have been missed. */
  public long certainIdleSeconds(long entry, byte[] key, long now) {
    return Math.min(idleSeconds(entry, now), knownSeconds(key, now));
  }

  /** As {@link #frequency}, for clients: it does not decay while uses may have been missed. */
  public int certainFrequency(long entry, byte[] key, long now) {
    clock(now);
    return count(Cell.access(keyspace.cell(entry)), knownSeconds(key, now) / 60);
  }

  private long knownSeconds(byte[] key, long now) {
    return unseen.knownSeconds(key, keyspace.rules().slot(key), now);
  }

  /**
   * Seconds since an entry was last used; as in Redis the clock behind it comes round every 194
   * days.
   */
  public long idleSeconds(long entry, long now) {
    clock(now);
    return idle(Cell.access(keyspace.cell(entry)));
  }

  /** How often an entry is used, on Redis's scale from 0 to 255. Of this replica only. */
  public int frequency(long entry, long now) {
    clock(now);
    return count(Cell.access(keyspace.cell(entry)));
  }

  /** Sets how often an entry counts as used. */
  public void frequency(long entry, int count) {
    Cell.access(keyspace.cell(entry), bits(count));
  }

  /** Of an entry made now. */
  int first() {
    return counts ? bits(COUNT_FIRST) : seconds;
  }

  /** Of an entry used now, which had {@code before}. */
  int again(int before) {
    if (ignores) {
      return before;
    }
    if (!counts) {
      return seconds;
    }
    int count = count(before);
    long odds = 1 + logFactor * Math.max(0, count - COUNT_FIRST);
    chance = KeyHash.mix(chance + 1);
    boolean more = count < COUNT_MAX && Long.remainderUnsigned(chance, odds) == 0;
    return bits(more ? count + 1 : count);
  }

  /** Bits that say so many uses. */
  int bits(int count) {
    return (seconds / 60 & MINUTES) << 8 | count;
  }

  /** How often it was used, less the minutes since. */
  int count(int bits) {
    return count(bits, MINUTES);
  }

  private int count(int bits, long minutesMax) {
    int idle = (int) Math.min(minutesMax, seconds / 60 - (bits >>> 8) & MINUTES);
    return Math.max(0, (bits & COUNT_MAX) - (decayMinutes == 0 ? 0 : idle / decayMinutes));
  }

  /**
   * How idle an entry with these bits is, from 0 to {@code levels - 1}. Each doubling of the idle
   * time adds two levels; or, where uses are counted, each use less than {@code levels} adds one.
   */
  int idlenessLevel(int bits, int levels) {
    if (counts) {
      return Math.max(0, levels - 1 - count(bits));
    }
    long idle = idle(bits);
    // A read may have used a clock that is ahead of the log's.
    long squared = idle > Cell.ACCESS_MASK - CLOCK_LEAD_SECONDS ? 0 : idle * idle;
    return Long.SIZE - Long.numberOfLeadingZeros(squared);
  }

  /** Seconds since it was used; the clock behind it comes round every 194 days. */
  int idle(int bits) {
    return seconds - bits & Cell.ACCESS_MASK;
  }
}
