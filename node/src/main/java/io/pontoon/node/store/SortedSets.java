package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.encoding.MemberScores;
import io.pontoon.node.store.encoding.MemberScores.Member;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.encoding.Scores;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Sorted sets: what can be done with the members of a key of type {@link ValueType#SORTED_SET}.
 * They are ordered by score, then by their bytes; a rank is how many stand before. A small set lies
 * in its key's cell, its members in their order ({@link ScoredMembers}). A large one lies in {@link
 * Pages} twice: as {@link Hashes} of members and scores, and in their order ({@link ScoreTree}):
 *
 * <pre>
 * LISTPACK, SKIPLIST  number of members (2 bytes), members
 * PAGED               as for a hash, then the tree's root
 * </pre>
 *
 * <p>LISTPACK and SKIPLIST differ as in Redis, in name only. A member that was found, or is being
 * visited, is read from here until the next change. Owned by one {@link Keyspace}.
 */
public final class SortedSets {
  /** About the work of sorting one member among a million. */
  private static final int STEPS_OF_SORTED_MEMBER = 200;

  private static final int LISTPACK = Hashes.LISTPACK;
  private static final int SKIPLIST = Hashes.HASHTABLE;
  private static final int PAGED = Pages.PAGED;

  private static final int MEMBERS = 1;
  private static final int HEAD = Hashes.HEAD;
  private static final byte[] EMPTY = new byte[HEAD];

  /** A skiplist longer than this goes to pages, and comes back when it is half as long. */
  private static final int CELL_BYTES = 1024;

  /** Is shown members one by one, by the methods of {@link SortedSets}; false ends it. */
  @FunctionalInterface
  public interface MemberVisitor {
    boolean visit(SortedSets member);
  }

  private final Keyspace keyspace;
  private final Hashes scores;
  private final ScoredMembers members = new ScoredMembers();
  private final ScoreTree tree;
  private final PackedBuffer buffer;
  private final byte[] scoreBytes = new byte[Scores.BYTES_MAX];
  private boolean found;

  /** Where the member found in a cell begins. */
  private long start;

  SortedSets(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.scores = new Hashes(keyspace, ValueType.SORTED_SET);
    this.tree = new ScoreTree(keyspace, members, Hashes.PAGED_HEAD, false);
    this.buffer = new PackedBuffer(keyspace.buffers);
  }

  /** Makes a key an empty sorted set; it must get a member at once. Returns its handle. */
  public long create(byte[] key, int offset, int length) {
    return scores.create(key, offset, length);
  }

  /** As {@link #create}, for another type of value that is stored as a sorted set. */
  public long createAs(ValueType type, byte[] key, int offset, int length) {
    return keyspace.create(type, key, offset, length, EMPTY);
  }

  /** Begins a sorted set that no key holds yet, see {@link Keyspace#give}. */
  public long draft(byte[] key, int offset, int length, long chance) {
    return keyspace
        .writer()
        .pages()
        .draft(ValueType.SORTED_SET, keyspace.rules().slot(key, offset, length), chance, EMPTY);
  }

  private int form(long set) {
    return NativeMemory.getByte(keyspace.valueAddress(set));
  }

  /** The number of members. */
  public long size(long set) {
    return scores.size(set);
  }

  /** Whether Redis would keep it as a listpack. */
  public boolean isListpack(long set) {
    return form(set) == LISTPACK;
  }

  /** Of a set in pages: all of them have lower numbers. */
  int pageBound(long set) {
    return Math.max(2 * scores.pages(set), tree.bound(keyspace.valueAddress(set)));
  }

  private long from(long set) {
    return keyspace.valueAddress(set) + HEAD;
  }

  private long endOf(long set) {
    return keyspace.valueAddress(set) + keyspace.valueLength(set);
  }

  // The member found or visited last.

  /** Whether the last call that looked for a member found it. */
  public boolean found() {
    return found;
  }

  public double score() {
    return members.score;
  }

  public int length() {
    return members.memberLength;
  }

  public void read(byte[] to, int at) {
    NativeMemory.copyOut(members.memberAt, to, at, members.memberLength);
  }

  /** Looks for a member. */
  public boolean find(long set, byte[] member, int offset, int count) {
    if (form(set) == PAGED) {
      found = scores.find(set, member, offset, count);
      if (found) {
        readField(scores);
      }
      return found;
    }
    found = false;
    long end = endOf(set);
    for (long at = from(set); at < end && !found; ) {
      start = at;
      at = members.read(at, end);
      found =
          members.memberLength == count && KeyHash.same(member, offset, count, members.memberAt);
    }
    return found;
  }

  private void readField(Hashes field) {
    require(field.valueLength() < Scores.BYTES_MAX, "a score is malformed");
    members.score = Scores.read(field.valueStart());
    members.memberAt = field.nameAt();
    members.memberLength = field.nameLength();
  }

  /**
   * Gives a member a score; {@link #found} tells then whether it was there. Returns the set's
   * handle, which may be a new one.
   *
   * @param score not NaN
   * @param chance from the log's entry, alike on all replicas: for the name of pages
   */
  public long put(long set, double score, byte[] member, int offset, int count, long chance) {
    find(set, member, offset, count);
    return putFound(set, score, member, offset, count, chance);
  }

  /** As {@link #put}, when the last call on any sorted set was {@link #find} for this member. */
  public long putAfterFind(
      long set, double score, byte[] member, int offset, int count, long seed) {
    if (form(set) == PAGED) {
      scores.countFindAgain();
    }
    return putFound(set, score, member, offset, count, seed);
  }

  private long putFound(long set, double score, byte[] member, int offset, int count, long chance) {
    if (found && members.score == score) {
      return set;
    }
    boolean there = found;
    if (form(set) == PAGED) {
      double before = members.score;
      int bytes = Scores.write(score, scoreBytes, 0);
      long put = scores.putInPageAfterFind(set, member, offset, count, scoreBytes, 1, bytes - 1);
      put = tree.insert(put, score, member, offset, count);
      put = there ? tree.remove(put, before, member, offset, count) : put;
      found = there;
      return put;
    }
    long put = there ? removeFromCell(set) : set;
    put = insertInCell(put, isListpack(put) ? score + 0.0 : score, member, offset, count);
    found = there;
    int size = NativeMemory.getShort(keyspace.valueAddress(put) + MEMBERS);
    if (!there && !keyspace.encodings().sortedSet().holds(size, count, keyspace.valueLength(put))) {
      NativeMemory.putByte(keyspace.valueAddress(put), SKIPLIST);
    }
    boolean tooLong = keyspace.valueLength(put) > CELL_BYTES;
    return tooLong && !isListpack(put) ? toPages(put, chance) : put;
  }

  /** Gives a set that has no members yet all of these; returns its handle, which may be new. */
  public long fill(long empty, MemberScores all, long seed) {
    int longest = 0;
    long bytes = HEAD;
    for (Member member : all.added()) {
      int length = member.name().length;
      longest = Math.max(longest, length);
      bytes += Scores.write(member.score(), scoreBytes, 0) + PackedBuffer.prefix(length) + length;
    }
    int count = all.added().size();
    if (bytes > CELL_BYTES
        && !keyspace.encodings().sortedSet().holds(count, longest, Math.toIntExact(bytes))) {
      keyspace.effort().spend((long) count * STEPS_OF_SORTED_MEMBER);
      return fillPages(empty, all.sorted(), seed);
    }
    long set = empty;
    for (Member member : all.added()) {
      set = put(set, member.score(), member.name(), 0, member.name().length, seed);
    }
    return set;
  }

  private long fillPages(long empty, List<Member> sorted, long seed) {
    PackedBuffer fields = new PackedBuffer();
    for (Member member : sorted) {
      fields.add(member.name(), 0, member.name().length);
      fields.addScore(member.score());
    }
    return tree.create(scores.fill(scores.emptyPages(empty, seed), fields, sorted.size()), sorted);
  }

  private long insertInCell(long set, double score, byte[] member, int offset, int count) {
    buffer.clear();
    buffer.addScore(score);
    buffer.add(member, offset, count);
    long at = members.seek(from(set), endOf(set), score, member, offset, count);
    int place = (int) (at - keyspace.valueAddress(set));
    long put = keyspace.writer().splice(set, place, 0, buffer.array(), 0, buffer.length());
    buffer.clear();
    count(put, 1);
    return put;
  }

  /** Removes the member found. */
  private long removeFromCell(long set) {
    int bytes = (int) (members.memberAt + members.memberLength - start);
    int place = (int) (start - keyspace.valueAddress(set));
    long rest = keyspace.writer().splice(set, place, bytes, buffer.array(), 0, 0);
    count(rest, -1);
    return rest;
  }

  private void count(long set, long more) {
    long at = keyspace.valueAddress(set) + MEMBERS;
    NativeMemory.putShort(at, (int) (NativeMemory.getShort(at) + more));
  }

  private long toPages(long set, long chance) {
    long count = size(set);
    require(members.skip(from(set), endOf(set), count) == endOf(set), "its count is wrong");
    byte[] all = new byte[keyspace.valueLength(set) - HEAD];
    keyspace.readValue(set, HEAD, all, 0, all.length);
    return putAll(tree.create(scores.emptyPages(set, chance), all, count), all);
  }

  /** Puts the scores of members in the hash; they are those that {@code all} holds. */
  private long putAll(long set, byte[] all) {
    long put = set;
    for (int at = 0; at < all.length; ) {
      int score = all[at];
      int length = at + 1 + score;
      int count = PackedBuffer.lengthAt(all, length);
      int name = length + PackedBuffer.prefix(count);
      put = scores.put(put, all, name, count, all, at + 1, score, 0);
      at = name + count;
    }
    return put;
  }

  /**
   * Removes a member; {@link #found} tells then whether it was there. Returns the set's handle,
   * which may be a new one, or {@link Keyspace#ABSENT} when that was its last member: then the key
   * is gone.
   */
  public long remove(long set, byte[] member, int offset, int count) {
    if (!find(set, member, offset, count)) {
      return set;
    }
    if (size(set) == 1) {
      keyspace.remove(set);
      return Keyspace.ABSENT;
    }
    if (form(set) != PAGED) {
      return removeFromCell(set);
    }
    double score = members.score;
    long rest = scores.remove(set, member, offset, count);
    return toCell(tree.remove(rest, score, member, offset, count));
  }

  /**
   * Removes members from a rank on; returns the set's handle, which may be a new one, or {@link
   * Keyspace#ABSENT} when none is left: then the key is gone.
   */
  public long removeRange(long set, long rank, long count) {
    if (count == size(set)) {
      keyspace.remove(set);
      return Keyspace.ABSENT;
    }
    if (form(set) != PAGED) {
      long from = members.skip(from(set), endOf(set), rank);
      long to = members.skip(from, endOf(set), count);
      int place = (int) (from - keyspace.valueAddress(set));
      long rest = keyspace.writer().splice(set, place, (int) (to - from), buffer.array(), 0, 0);
      count(rest, -count);
      return rest;
    }
    long rest = set;
    for (long left = count; left > 0; ) {
      byte[] part = tree.part(rest, rank, left);
      rest = tree.removePart(rest, rank, left);
      for (int at = 0; at < part.length; left--) {
        int length = at + 1 + part[at];
        int name = length + PackedBuffer.prefix(PackedBuffer.lengthAt(part, length));
        int end = name + PackedBuffer.lengthAt(part, length);
        rest = scores.remove(rest, part, name, end - name);
        at = end;
      }
    }
    return toCell(rest);
  }

  /** Only a set that has become short. */
  private long toCell(long set) {
    long page = size(set) > CELL_BYTES ? Keyspace.ABSENT : tree.onlyPage(set);
    if (page == Keyspace.ABSENT || keyspace.valueLength(page) > CELL_BYTES / 2) {
      return set;
    }
    buffer.clear();
    buffer.addNumber(SKIPLIST, 1);
    buffer.addNumber(size(set), 2);
    byte[] all = new byte[keyspace.valueLength(page)];
    keyspace.readValue(page, 0, all, 0, all.length);
    buffer.addRaw(all, 0, all.length);
    keyspace.removeEntry(page);
    scores.dropPages(set);
    int replaced = keyspace.valueLength(set);
    long cell = keyspace.writer().splice(set, 0, replaced, buffer.array(), 0, buffer.length());
    buffer.clear();
    return cell;
  }

  /** How many members stand before this one with this score, whether it is there or not. */
  public long rank(long set, double score, byte[] member, int offset, int count) {
    long rank;
    if (form(set) == PAGED) {
      rank = tree.rank(set, score, member, offset, count);
    } else {
      members.seek(from(set), endOf(set), score, member, offset, count);
      rank = members.passed;
    }
    require(rank <= size(set), "its count of members is wrong");
    return rank;
  }

  /** Finds the member of a rank, from 0 to the set's size less 1. */
  public void seek(long set, long rank) {
    if (form(set) == PAGED) {
      tree.seek(set, rank);
    } else {
      members.skip(from(set), endOf(set), rank + 1);
    }
  }

  /** Shows members in their order from a rank on, or as many as the visitor wants. */
  public void visit(long set, long rank, MemberVisitor visitor) {
    BooleanSupplier shown = () -> visitor.visit(this);
    if (form(set) == PAGED) {
      tree.visit(set, rank, size(set), shown);
      return;
    }
    long end = endOf(set);
    boolean more = true;
    long left = size(set) - rank;
    for (long at = members.skip(from(set), end, rank); at < end && more; left--) {
      at = members.read(at, end);
      more = visitor.visit(this);
    }
    keyspace.verifyCount(more ? left == 0 : left >= 0);
  }

  /** Shows members from a rank on towards the first. */
  public void visitBack(long set, long rank, MemberVisitor visitor) {
    BooleanSupplier shown = () -> visitor.visit(this);
    if (form(set) == PAGED) {
      tree.visitBack(set, rank, shown);
    } else if (rank >= 0) {
      members.visitBack(from(set), endOf(set), (int) rank, shown);
    }
  }

  /** Shows about {@code count} members from a cursor on, as {@link Hashes#scan} does. */
  public long scan(long set, long cursor, int count, MemberVisitor visitor) {
    if (form(set) != PAGED) {
      visit(set, 0, visitor);
      return 0;
    }
    return scores.scan(
        set,
        cursor,
        count,
        field -> {
          readField(field);
          return visitor.visit(this);
        });
  }
}
