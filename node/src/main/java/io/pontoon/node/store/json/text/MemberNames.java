package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The members of the objects that a parser has open, to find names that occur twice. Such a name
 * keeps its first position and its last value, as in Redis.
 */
@NullMarked
public final class MemberNames {
  /** The most members of an object. It bounds the memory that finding duplicates needs. */
  public static final int MEMBERS_MAX = 8_000_000;

  /**
   * A stack with one entry for each name: its hash in the high half, and its output position in the
   * low half.
   */
  private long[] members = new long[0];

  private int count;

  private final JsonBudget budget;

  MemberNames(JsonBudget budget) {
    this.budget = budget;
  }

  public static JsonException tooMany() {
    return new JsonException("ERR an object has more than " + MEMBERS_MAX + " members; split it");
  }

  /** Returns the stack position that marks the start of a new object. */
  int mark() {
    return count;
  }

  void add(int hash, int position) {
    if (count == members.length) {
      if (count == MEMBERS_MAX) {
        throw tooMany();
      }
      members = budget.grow(members, Math.clamp(2L * count, 64, MEMBERS_MAX));
    }
    members[count++] = ((long) hash << 32) | position;
  }

  /** Whether two member names of the object that began at {@code mark} have the same hash. */
  boolean mayHaveDuplicates(int mark) {
    if (count - mark > Long.SIZE) {
      Arrays.sort(members, mark, count);
      for (int i = mark + 1; i < count; i++) {
        if (hash(i) == hash(i - 1)) {
          return true;
        }
      }
      return false;
    }
    long seen = 0;
    for (int i = mark; i < count; i++) {
      long bit = 1L << hash(i);
      for (int j = (seen & bit) == 0 ? i : mark; j < i; j++) {
        if (hash(j) == hash(i)) {
          return true;
        }
      }
      seen |= bit;
    }
    return false;
  }

  private int hash(int i) {
    return (int) (members[i] >> 32);
  }

  private int position(int i) {
    return (int) members[i];
  }

  /**
   * Removes duplicate members from the object that extends from position {@code start} to the end
   * of {@code out}.
   */
  void removeDuplicates(int mark, ByteWriter out, int start) {
    byte[] text = out.array();
    Arrays.sort(members, mark, count);
    // Reduce the stack to one entry for each distinct name. The entry's high half is the position
    // of the name's first occurrence. Its low half is the position of the last occurrence.
    int unique = mark;
    for (int i = mark, run = mark, runHash = 0; i < count; i++) {
      run = i == mark || hash(i) != runHash ? unique : run;
      runHash = hash(i);
      int position = position(i);
      int same = run;
      while (same < unique && !name(text, position(same)).isSameAs(name(text, position))) {
        budget.scanned(name(text, position).length());
        same++;
      }
      long first = same < unique ? members[same] >> 32 : position;
      members[same] = (first << 32) | position;
      unique = Math.max(unique, same + 1);
    }
    if (unique < count) {
      budget.borrow(out.length() - start);
      rewrite(mark, unique, out, start);
    }
  }

  private void rewrite(int mark, int unique, ByteWriter out, int start) {
    Arrays.sort(members, mark, unique);
    byte[] object = Arrays.copyOfRange(out.array(), start, out.length());
    out.truncate(start);
    for (int i = mark; i < unique; i++) {
      int at = position(i) - start;
      out.putByte(i == mark ? '{' : ',');
      Slice.append(object, at, JsonText.memberEnd(object, at), out);
    }
    out.putByte('}');
  }

  private static Slice name(byte[] text, int at) {
    return new Slice(text, at, JsonStrings.end(text, at));
  }

  /** Releases the stack's memory from the command's heap budget. */
  void close() {
    budget.release(members);
  }

  /** Pops the members of the object with this mark, which has ended. */
  void release(int mark) {
    count = mark;
  }
}
