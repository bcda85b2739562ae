package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * When fields of hashes expire. A field's time stands in front of its value ({@link
 * PackedBuffer#addExpiring}); a hash that has such fields has a longer head:
 *
 * <pre>
 * LISTPACK, HASHTABLE  {@link #FIELDS_EXPIRE} in the first byte; behind the number of fields
 *                      when the key expires (8 bytes)
 * PAGED                at the end when the key expires (8), id of the times (8)
 * </pre>
 *
 * <p>The entry itself is due when the key or the first of the fields expires, so whatever finds
 * keys whose time is up finds these hashes too, and others pay nothing. In a small hash the fields
 * are looked through. The times of a large one lie in their order in a {@link ScoreTree} of their
 * own, with the fields' names as members: how many have expired is a rank.
 *
 * <p>Owned by one {@link Hashes}.
 */
public final class FieldExpiry {
  /** Beside the form of a hash that lies in a cell. */
  public static final int FIELDS_EXPIRE = 4;

  /** How much longer the head in a cell is then. */
  private static final int KEY_EXPIRY = 8;

  private static final int PAGED_EXPIRY = KEY_EXPIRY + 8;
  public static final int TIMES = Hashes.PAGED_HEAD + KEY_EXPIRY;

  /** In the root of the times: how many there are. */
  public static final int COUNT = Pages.ID + 8;

  private static final byte[] NONE = {};

  private final Keyspace keyspace;
  private final Hashes hashes;
  private final ScoredMembers members = new ScoredMembers();
  private final ScoreTree tree;
  private final PackedBuffer buffer;

  FieldExpiry(Keyspace keyspace, Hashes hashes) {
    this.keyspace = keyspace;
    this.hashes = hashes;
    this.tree = new ScoreTree(keyspace, members, Hashes.PAGED_HEAD, false);
    this.buffer = new PackedBuffer(keyspace.buffers);
  }

  /** The length of what stands before the fields of a hash in a cell. */
  public static int head(int firstByte) {
    return Hashes.HEAD + (firstByte & FIELDS_EXPIRE) * (KEY_EXPIRY / FIELDS_EXPIRE);
  }

  private boolean isPaged(long hash) {
    return NativeMemory.getByte(keyspace.valueAddress(hash)) == Pages.PAGED;
  }

  /** Whether a hash has the longer head. Only then there are fields that expire. */
  boolean isKept(long hash) {
    int first = keyspace.firstByte(hash);
    return first == Pages.PAGED
        ? keyspace.valueLength(hash) > Hashes.PAGED_HEAD
        : (first & FIELDS_EXPIRE) != 0;
  }

  private long keyExpiryAt(long hash) {
    return keyspace.valueAddress(hash) + (isPaged(hash) ? Hashes.PAGED_HEAD : Hashes.HEAD);
  }

  /** When the key of a hash expires. */
  long expireAt(long hash) {
    return isKept(hash) ? NativeMemory.getLong(keyExpiryAt(hash)) : keyspace.expiry().dueAt(hash);
  }

  /** Sets when the key of a hash with the longer head expires; returns its handle. */
  long expireAt(long hash, long expireAt) {
    long changed = keyspace.writer().writable(hash);
    NativeMemory.putLong(keyExpiryAt(changed), expireAt);
    try {
      return settle(changed);
    } catch (DamagedValueException damaged) {
      return due(changed, expireAt);
    }
  }

  /** Makes a damaged hash due only when its key expires. */
  void stopSweeping(long hash) {
    due(hash, expireAt(hash));
  }

  /** Gives a hash the longer head; a field that expires must follow. Returns its handle. */
  long begin(long hash, long chance) {
    boolean paged = isPaged(hash);
    buffer.clear();
    buffer.addNumber(keyspace.expiry().dueAt(hash), KEY_EXPIRY);
    if (paged) {
      buffer.addNumber(beginTimes(hash, chance), 8);
    }
    int at = paged ? Hashes.PAGED_HEAD : Hashes.HEAD;
    long kept = keyspace.writer().splice(hash, at, 0, buffer.array(), 0, buffer.length());
    if (!paged) {
      long value = keyspace.valueAddress(kept);
      NativeMemory.putByte(value, NativeMemory.getByte(value) | FIELDS_EXPIRE);
    }
    return kept;
  }

  private long beginTimes(long hash, long chance) {
    int slot = keyspace.writer().slotOf(hash);
    long id = keyspace.writer().pages().freeId(slot, chance);
    byte[] head = new byte[Hashes.PAGED_HEAD];
    head[0] = Pages.PAGED;
    for (int i = 0; i < 8; i++) {
      head[Pages.ID + i] = (byte) (id >>> 8 * i);
    }
    keyspace.writer().pages().put(slot, id, 0, head, head.length);
    return id;
  }

  /** A hash with the longer head has gone from its cell to pages; returns its handle. */
  long toPages(long hash, byte[] fields, long expireAt, long chance) {
    long paged = due(hash, expireAt);
    for (int at = 0; at < fields.length; ) {
      int name = at + PackedBuffer.prefix(PackedBuffer.lengthAt(fields, at));
      int value = PackedBuffer.end(fields, at);
      int end = PackedBuffer.end(fields, value);
      if (PackedBuffer.lengthAt(fields, value) < 0) {
        long time = PackedBuffer.time(fields, value);
        paged = isKept(paged) ? paged : begin(paged, chance);
        paged = changed(paged, fields, name, value - name, Keyspace.NO_EXPIRY, time);
      }
      at = end;
    }
    return paged;
  }

  /** The entry of a large hash's times, {@link Keyspace#ABSENT} when it has none. */
  public long times(long hash) {
    if (!isPaged(hash) || !isKept(hash)) {
      return Keyspace.ABSENT;
    }
    long times = soundTimes(hash);
    require(times != Keyspace.ABSENT, "the expiry times of its fields are missing");
    return times;
  }

  /** As {@link #times}, but also absent if they are damaged, so that the hash can go or move. */
  public long soundTimes(long hash) {
    return isPaged(hash) && isKept(hash)
        ? root(
            keyspace.writer().slotOf(hash),
            NativeMemory.getLong(keyspace.valueAddress(hash) + TIMES))
        : Keyspace.ABSENT;
  }

  private long root(int slot, long id) {
    long root = keyspace.writer().pages().find(slot, id, 0);
    return isLongEnough(root) && NativeMemory.getLong(keyspace.valueAddress(root) + Pages.ID) == id
        ? root
        : Keyspace.ABSENT;
  }

  private boolean isLongEnough(long root) {
    return root != Keyspace.ABSENT && keyspace.valueLength(root) >= Hashes.PAGED_HEAD;
  }

  /** All pages of times have lower numbers. */
  public int pageBound(long times) {
    boolean hasTree = keyspace.valueLength(times) >= Hashes.PAGED_HEAD + ScoreTree.ROOT;
    return hasTree ? tree.bound(keyspace.valueAddress(times)) : 1;
  }

  /** Gives the copy of a large hash its own times. */
  void copy(long copied, int fromSlot, long chance) {
    if (!isKept(copied)) {
      return;
    }
    Pages pages = keyspace.writer().pages();
    int slot = keyspace.writer().slotOf(copied);
    long from = NativeMemory.getLong(keyspace.valueAddress(copied) + TIMES);
    long id = pages.freeId(slot, chance);
    long root = root(fromSlot, from);
    pages.copy(fromSlot, from, slot, id, root == Keyspace.ABSENT ? 0 : pageBound(root));
    takeTimes(copied, id);
  }

  /** Gives a large hash whose entry was made just now the times that lie under this id. */
  public void takeTimes(long hash, long id) {
    EntryWriter writer = keyspace.writer();
    long root = writer.pages().find(writer.slotOf(hash), id, 0);
    if (isLongEnough(root)) {
      NativeMemory.putLong(keyspace.valueAddress(writer.writable(root)) + Pages.ID, id);
    }
    NativeMemory.putLong(keyspace.valueAddress(hash) + TIMES, id);
  }

  /**
   * A field of a hash with the longer head expires at another time than before, or never; returns
   * the hash's handle.
   */
  long changed(long hash, byte[] name, int offset, int count, long before, long after) {
    long times = times(hash);
    if (times == Keyspace.ABSENT) {
      return settle(hash);
    }
    if (after != Keyspace.NO_EXPIRY) {
      times = insert(times, after, name, offset, count);
    }
    if (before == Keyspace.NO_EXPIRY) {
      return settle(hash);
    }
    if (NativeMemory.getLong(keyspace.valueAddress(times) + COUNT) == 1) {
      long only = tree.onlyPage(times);
      require(only != Keyspace.ABSENT, "the expiry times disagree with its fields");
      keyspace.removeEntry(only);
      keyspace.removeEntry(times);
      return end(hash);
    }
    count(tree.remove(times, before, name, offset, count), -1);
    return settle(hash);
  }

  private long insert(long times, long time, byte[] name, int offset, int count) {
    if (keyspace.valueLength(times) > Hashes.PAGED_HEAD) {
      return count(tree.insert(times, time, name, offset, count), 1);
    }
    buffer.clear();
    buffer.addScore(time);
    buffer.add(name, offset, count);
    return count(tree.create(times, Arrays.copyOf(buffer.array(), buffer.length()), 1), 1);
  }

  private long count(long times, int more) {
    long changed = keyspace.writer().writable(times);
    long at = keyspace.valueAddress(changed) + COUNT;
    NativeMemory.putLong(at, NativeMemory.getLong(at) + more);
    return changed;
  }

  /** Takes the longer head from a large hash without times; returns its handle. */
  private long end(long hash) {
    long own = NativeMemory.getLong(keyExpiryAt(hash));
    long plain =
        keyspace.writer().splice(hash, Hashes.PAGED_HEAD, PAGED_EXPIRY, buffer.array(), 0, 0);
    return due(plain, own);
  }

  private long due(long hash, long time) {
    return keyspace.expiry().dueAt(hash) == time ? hash : keyspace.writer().setExpireAt(hash, time);
  }

  /** Sees to it that a hash is due in time; returns its handle. */
  long settle(long hash) {
    long own = NativeMemory.getLong(keyExpiryAt(hash));
    long first = first(hash);
    boolean fieldFirst = first != Keyspace.NO_EXPIRY && (own == Keyspace.NO_EXPIRY || first < own);
    return due(hash, fieldFirst ? first : own);
  }

  private long first(long hash) {
    long times = times(hash);
    if (times != Keyspace.ABSENT) {
      tree.seek(times, 0);
      return (long) members.score;
    }
    long[] first = {Long.MAX_VALUE};
    hashes.visitTimes(hash, time -> first[0] = Math.min(first[0], time));
    return first[0] == Long.MAX_VALUE ? Keyspace.NO_EXPIRY : first[0];
  }

  /** How many fields of a hash have expired at {@code now}. */
  long over(long hash, long now) {
    long times = times(hash);
    if (times != Keyspace.ABSENT) {
      long over = tree.rank(times, now, NONE, 0, 0);
      require(over <= hashes.held(hash), "the expiry times disagree with its fields");
      return over;
    }
    long[] over = {0};
    hashes.visitTimes(hash, time -> over[0] += time < now ? 1 : 0);
    return over[0];
  }

  /** When the last one of those expired that have expired at {@code now}; there must be one. */
  long lastOver(long hash, long now) {
    long times = times(hash);
    if (times != Keyspace.ABSENT) {
      tree.seek(times, tree.rank(times, now, NONE, 0, 0) - 1);
      return (long) members.score;
    }
    long[] last = {Long.MIN_VALUE};
    hashes.visitTimes(hash, time -> last[0] = time < now ? Math.max(last[0], time) : last[0]);
    return last[0];
  }

  /** Removes fields of a large hash that have expired at {@code now}, the first first. */
  int removeOver(long hash, long now, int most, Consumer<byte[]> names) {
    long rest = hash;
    int removed = 0;
    while (rest != Keyspace.ABSENT && removed < most) {
      long times = times(rest);
      if (times == Keyspace.ABSENT) {
        break;
      }
      tree.seek(times, 0);
      if (members.score >= now) {
        // The hash is due, so this happens first only if its key has expired.
        keyspace.verifyCount(removed > 0 || keyspace.expiry().dueAt(rest) == expireAt(rest));
        break;
      }
      byte[] name = new byte[members.memberLength];
      NativeMemory.copyOut(members.memberAt, name, 0, name.length);
      rest = hashes.removeHeld(rest, name);
      names.accept(name);
      removed++;
    }
    return removed;
  }
}
