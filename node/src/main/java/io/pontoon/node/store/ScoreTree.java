package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.cold.ColdBatch;
import io.pontoon.node.store.cold.PageWalk;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.encoding.MemberScores.Member;
import io.pontoon.node.store.encoding.PackedBuffer;
import io.pontoon.node.store.encoding.ScoredMembers;
import io.pontoon.node.store.encoding.Scores;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The members of a large sorted set in their order. They lie in {@link Pages} under a tree that
 * counts: a node names its pages in their order, each with the number of members in or below it,
 * and with a bound between these and those before. So a member is found by its score as well as by
 * its rank. The root lies in the sorted set's own value, behind what {@link Hashes} keep there:
 *
 * <pre>
 * number of pages (4), bound of their numbers (4), number to try next (4), height (1), entries
 * </pre>
 *
 * <p>An entry is a page's number (4), its members (8), and its bound: a score and the beginning of
 * a member, as short as will do. The first bound of a node means nothing. A page's number is that
 * of an odd one among all of the value; the even ones belong to its {@link Hashes}.
 *
 * <p>Owned by one {@link SortedSets}.
 */
public final class ScoreTree {
  // From where the tree's part of the value begins.
  public static final int PAGES = 0;
  public static final int BOUND = PAGES + 4;
  private static final int NEXT = BOUND + 4;
  public static final int HEIGHT = NEXT + 4;
  public static final int ROOT = HEIGHT + 1;

  private static final int ELEMENTS = 4;
  private static final int KEY = ELEMENTS + 8;

  /** A longer node is split, if it has more than three entries. */
  private static final int NODE_BYTES = 1536;

  /** A longer page is split, unless it has one member. */
  private static final int PAGE_BYTES = 1024;

  /** The most that a score and the length of a member take. */
  private static final int MEMBER_OVERHEAD = Scores.BYTES_MAX + 5;

  /** Enough for more members than memory holds. */
  public static final int HEIGHT_MAX = 24;

  /** A visit that has read so many pages will probably read more. */
  private static final int PREFETCHED_AFTER = 4;

  private static final String MALFORMED = "a node is malformed";
  private static final String WRONG_COUNT = "a count in its tree is wrong";

  private final Keyspace keyspace;
  private final ScoredMembers members;
  private final int head;
  private final boolean grows;
  private final PackedBuffer buffer;
  private final PackedBuffer bound;

  // The way down: of each node its entry and where the entry gone through begins, then the page.
  private final long[] nodes = new long[HEIGHT_MAX];
  private final int[] places = new int[HEIGHT_MAX];
  private int height;
  private int slot;
  private long id;
  private long page;
  private long pageMembers;
  private boolean isFirst;
  private boolean isLast;

  /** The node whose pages were prefetched last. */
  private long prefetchedNode;

  /** Members before the page. */
  private long before;

  /** Members up to the end of the page or node that was reached last. */
  private long limit;

  /** Members of the page before the one sought. */
  private long within;

  /** The address at which the member sought stands, or belongs. */
  private long here;

  /**
   * @param head how much of a value stands in front of the tree's part
   * @param grows whether members come one behind the other at several places of the order: then
   *     pages are left full there, as at the ends
   */
  ScoreTree(Keyspace keyspace, ScoredMembers members, int head, boolean grows) {
    this.keyspace = keyspace;
    this.members = members;
    this.head = head;
    this.grows = grows;
    this.buffer = new PackedBuffer(keyspace.buffers);
    this.bound = new PackedBuffer(keyspace.buffers);
  }

  /** All pages have lower numbers. */
  int bound(long value) {
    return 2 * NativeMemory.getInt(value + head + BOUND);
  }

  private long page(int number) {
    return keyspace.writer().pages().existing(slot, id, 2 * number + 1);
  }

  private int entries(int level) {
    return level == 0 ? head + ROOT : 0;
  }

  private long endOf(long entry) {
    return keyspace.valueAddress(entry) + keyspace.valueLength(entry);
  }

  private static int entryLength(long at, long end) {
    require(at + KEY < end, MALFORMED);
    long next = ScoredMembers.next(at + KEY, end);
    require(next <= end, MALFORMED);
    return (int) (next - at);
  }

  /** The length of the entry gone through at a level. */
  private int entryLength(int level) {
    return entryLength(keyspace.valueAddress(nodes[level]) + places[level], endOf(nodes[level]));
  }

  private void begin(long set) {
    long value = keyspace.valueAddress(set);
    require(keyspace.valueLength(set) > head + ROOT, "its tree is empty");
    slot = keyspace.writer().slotOf(set);
    id = NativeMemory.getLong(value + Pages.ID);
    height = NativeMemory.getByte(value + head + HEIGHT);
    before = 0;
    limit = Long.MAX_VALUE;
    isFirst = true;
    isLast = true;
    page = set;
  }

  private void goDown(int level, long at) {
    long value = keyspace.valueAddress(page);
    nodes[level] = page;
    places[level] = (int) (at - value);
    isFirst &= places[level] == entries(level);
    isLast &= at + entryLength(at, endOf(page)) == endOf(page);
    pageMembers = NativeMemory.getLong(at + ELEMENTS);
    require(before >= 0 && pageMembers > 0 && pageMembers <= limit - before, WRONG_COUNT);
    limit = before + pageMembers;
    page = page(NativeMemory.getInt(at));
    Pages.requireOffPath(page, nodes, level + 1);
  }

  /** Goes down to the member of a rank; the number of all leads to the end of the last page. */
  private void descend(long set, long rank) {
    begin(set);
    for (int level = 0; level < height; level++) {
      long end = endOf(page);
      long at = keyspace.valueAddress(page) + entries(level);
      long next = at + entryLength(at, end);
      while (next < end && rank - before >= NativeMemory.getLong(at + ELEMENTS)) {
        before += NativeMemory.getLong(at + ELEMENTS);
        at = next;
        next = at + entryLength(at, end);
      }
      goDown(level, at);
    }
    within = rank - before;
    require(within >= 0 && within <= pageMembers, WRONG_COUNT);
  }

  /** Goes down to where this member with this score stands, or belongs; returns the place there. */
  private long descend(long set, double score, byte[] member, int offset, int count) {
    begin(set);
    for (int level = 0; level < height; level++) {
      long end = endOf(page);
      long at = keyspace.valueAddress(page) + entries(level);
      at = strides(at, end, score, member, offset, count);
      long next = at + entryLength(at, end);
      while (next < end) {
        long behind = members.read(next + KEY, end);
        if (members.compare(score, member, offset, count) > 0) {
          break;
        }
        before += NativeMemory.getLong(at + ELEMENTS);
        at = next;
        next = behind;
      }
      goDown(level, at);
    }
    here = members.seek(keyspace.valueAddress(page), endOf(page), score, member, offset, count);
    within = members.passed;
    keyspace.verifyCount(here < endOf(page) ? within < pageMembers : within == pageMembers);
    return here;
  }

  /** Passes entries of a node in strides, as long as that does not lead behind this member. */
  private long strides(long from, long end, double score, byte[] member, int offset, int count) {
    long at = from;
    while (true) {
      long ahead = at;
      long passed = 0;
      long step = at < end - KEY ? ScoredMembers.commonStep(at + KEY, end, KEY) : 0;
      for (int i = 0; i < ScoredMembers.STRIDE && ahead < end - KEY; i++) {
        passed += NativeMemory.getLong(ahead + ELEMENTS);
        ahead = step > 0 ? ahead + step : ScoredMembers.next(ahead + KEY, end);
      }
      if (ahead >= end) {
        return at;
      }
      members.read(ahead + KEY, end);
      if (members.compare(score, member, offset, count) > 0) {
        return at;
      }
      before += passed;
      at = ahead;
    }
  }

  /** How many members stand before this one with this score. */
  long rank(long set, double score, byte[] member, int offset, int count) {
    descend(set, score, member, offset, count);
    return before + within;
  }

  /**
   * Reads the last member before this one, or the first of all when there is none; returns its
   * rank.
   */
  long seekBefore(long set, double score, byte[] member, int count) {
    long rank = Math.max(0, rank(set, score, member, 0, count) - 1);
    if (within > 0) {
      members.read(members.lastPassed, endOf(page));
    } else {
      seek(set, rank);
    }
    return rank;
  }

  /** Reads the member of a rank. */
  void seek(long set, long rank) {
    descend(set, rank);
    members.skip(keyspace.valueAddress(page), endOf(page), within + 1);
  }

  // How it changes.

  /** On the way down each node learns that there are so many members more. */
  private void count(long more) {
    for (int level = 0; level < height; level++) {
      nodes[level] = keyspace.writer().writable(nodes[level]);
      addMembers(level, more);
    }
  }

  private void addMembers(int level, long more) {
    long at = keyspace.valueAddress(nodes[level]) + places[level] + ELEMENTS;
    NativeMemory.putLong(at, NativeMemory.getLong(at) + more);
  }

  /** Adds a member that is not there; returns the set's handle, which may be a new one. */
  long insert(long set, double score, byte[] member, int offset, int count) {
    descend(set, score, member, offset, count);
    return insertHere(score, member, offset, count);
  }

  /**
   * As {@link #insert}, for a member behind all others. It compares none. Their scores must be
   * distinct whole numbers from 0 on, so that no bound is longer than a later one.
   */
  long append(long set, double score, byte[] member, int count) {
    bound.clear();
    bound.addScore(score);
    int longest = KEY + bound.length() + 1;
    begin(set);
    for (int level = 0; level < height; level++) {
      goDown(level, lastEntry(keyspace.valueAddress(page) + entries(level), endOf(page), longest));
    }
    within = pageMembers;
    here = endOf(page);
    return insertHere(score, member, 0, count);
  }

  /** The last entry of a node. All that follow one of the longest length have that length too. */
  private static long lastEntry(long first, long end, int longest) {
    int length = entryLength(first, end);
    for (long at = first + length; at < end; at += length) {
      length = entryLength(at, end);
      if (length == longest) {
        break;
      }
    }
    return end - length;
  }

  /** As {@link #insert}, where {@link #find} has just looked for its beginning. */
  long insertHere(double score, byte[] member, int offset, int count) {
    long at = here;
    buffer.clear();
    buffer.addScore(score);
    buffer.add(member, offset, count);
    int bytes = keyspace.valueLength(page);
    boolean atEnd = (isLast || grows) && within == pageMembers;
    boolean tooLong = bytes + buffer.length() > PAGE_BYTES;
    if (tooLong && (atEnd || isFirst && within == 0)) {
      // At the ends the full page is left as it is: else all would be half full.
      insertPage(atEnd, score, member, offset, count);
    } else {
      int place = (int) (at - keyspace.valueAddress(page));
      page = keyspace.writer().splice(page, place, 0, buffer.array(), 0, buffer.length());
      count(1);
      pageMembers++;
      splitLongPage();
    }
    buffer.clear();
    return nodes[0];
  }

  /** A page for a member alone, before or behind all others. */
  private void insertPage(boolean atEnd, double score, byte[] member, int offset, int count) {
    int level = height - 1;
    long value = keyspace.valueAddress(page);
    if (atEnd) {
      members.skip(value, endOf(page), pageMembers);
      boundAfterRead(score, member, offset, count);
    } else {
      members.read(value, endOf(page));
      boundBeforeRead(score, member, offset, count);
    }
    int number = newPage(buffer.array(), buffer.length());
    count(1);
    addMembers(level, -1);
    if (atEnd) {
      addEntry(level, number, 1);
      return;
    }
    // The page that was the first gets a bound that means something.
    long first = keyspace.valueAddress(nodes[level]) + places[level];
    int length = entryLength(level);
    int old = NativeMemory.getInt(first);
    buffer.clear();
    buffer.addNumber(number, 4);
    buffer.addNumber(1, 8);
    buffer.addScore(0);
    buffer.addNumber(0, 1);
    nodes[level] =
        keyspace
            .writer()
            .splice(nodes[level], places[level], length, buffer.array(), 0, buffer.length());
    addEntry(level, old, pageMembers);
  }

  /** The bound is the shortest one between the member read last and this one behind it. */
  private void boundAfterRead(double score, byte[] member, int offset, int count) {
    bound.clear();
    bound.addScore(score);
    int common = members.score < score ? -1 : members.common(member, offset, count);
    require(common < count, "its members are out of order");
    bound.add(member, offset, common + 1);
  }

  /** The bound is the shortest one between this member and the one read last behind it. */
  private void boundBeforeRead(double score, byte[] member, int offset, int count) {
    bound.clear();
    bound.addScore(members.score);
    int common = score < members.score ? -1 : members.common(member, offset, count);
    require(common < members.memberLength, "its members are out of order");
    byte[] beginning = new byte[common + 1];
    NativeMemory.copyOut(members.memberAt, beginning, 0, beginning.length);
    bound.add(beginning, 0, beginning.length);
  }

  private void splitLongPage() {
    int bytes = keyspace.valueLength(page);
    if (bytes <= PAGE_BYTES || pageMembers < 2) {
      return;
    }
    count(0); // all nodes above are written to
    long value = keyspace.valueAddress(page);
    long end = endOf(page);
    long at = members.read(value, end);
    long left = 1;
    while (at - value < bytes / 2 && left < pageMembers - 1) {
      at = members.read(at, end);
      left++;
    }
    double score = members.score;
    byte[] last = new byte[members.memberLength];
    NativeMemory.copyOut(members.memberAt, last, 0, last.length);
    members.read(at, end);
    boundBeforeRead(score, last, 0, last.length);
    int cut = (int) (at - value);
    byte[] right = new byte[bytes - cut];
    keyspace.readValue(page, cut, right, 0, right.length);
    keyspace.writer().splice(page, cut, right.length, right, 0, 0);
    int number = newPage(right, right.length);
    addMembers(height - 1, left - pageMembers);
    addEntry(height - 1, number, pageMembers - left);
  }

  /** Makes a page and finds a number for it; the root must be writable, or become so. */
  private int newPage(byte[] bytes, int count) {
    nodes[0] = keyspace.writer().writable(nodes[0]);
    long root = keyspace.valueAddress(nodes[0]);
    int pages = NativeMemory.getInt(root + head + PAGES) + 1;
    int number = NativeMemory.getInt(root + head + NEXT);
    // Few more numbers than pages, so that all can be found by number when the set is gone.
    do {
      number = number + 1 < 2 * pages ? number + 1 : 0;
    } while (keyspace.writer().pages().find(slot, id, 2 * number + 1) != Keyspace.ABSENT);
    NativeMemory.putInt(root + head + PAGES, pages);
    NativeMemory.putInt(root + head + NEXT, number);
    NativeMemory.putInt(
        root + head + BOUND, Math.max(NativeMemory.getInt(root + head + BOUND), number + 1));
    keyspace.writer().pages().put(slot, id, 2 * number + 1, bytes, count);
    return number;
  }

  private void dropPage(long entry) {
    keyspace.removeEntry(entry);
    nodes[0] = keyspace.writer().writable(nodes[0]);
    long at = keyspace.valueAddress(nodes[0]) + head + PAGES;
    NativeMemory.putInt(at, NativeMemory.getInt(at) - 1);
  }

  /**
   * A node names one page more behind the one gone through, with the present bound; the members are
   * counted above it already.
   */
  private void addEntry(int level, int number, long elements) {
    PackedBuffer entry = new PackedBuffer();
    entry.addNumber(number, 4);
    entry.addNumber(elements, 8);
    entry.addRaw(bound.array(), 0, bound.length());
    int at = places[level] + entryLength(level);
    nodes[level] = keyspace.writer().splice(nodes[level], at, 0, entry.array(), 0, entry.length());
    if (keyspace.valueLength(nodes[level]) - entries(level) > NODE_BYTES) {
      if (level == 0) {
        deepen();
      } else {
        splitNode(level);
      }
    }
  }

  private void splitNode(int level) {
    long value = keyspace.valueAddress(nodes[level]);
    int length = keyspace.valueLength(nodes[level]);
    int[] starts = new int[4];
    int count = 0;
    for (int at = 0; at < length; at += entryLength(value + at, value + length)) {
      starts = count == starts.length ? Arrays.copyOf(starts, 2 * count) : starts;
      starts[count++] = at;
    }
    if (count < 4) {
      return; // long bounds
    }
    int cut = starts[count / 2];
    bound.clear();
    byte[] right = new byte[length - cut];
    keyspace.readValue(nodes[level], cut, right, 0, right.length);
    bound.addRaw(right, KEY, entryLength(value + cut, value + length) - KEY);
    long moved = 0;
    for (int i = count / 2; i < count; i++) {
      moved += NativeMemory.getLong(value + starts[i] + ELEMENTS);
    }
    nodes[level] = keyspace.writer().splice(nodes[level], cut, right.length, right, 0, 0);
    int number = newPage(right, right.length);
    addMembers(level - 1, -moved);
    addEntry(level - 1, number, moved);
  }

  /** The root's entries go to a page of their own, which is split then. */
  private void deepen() {
    byte[] all = new byte[keyspace.valueLength(nodes[0]) - head - ROOT];
    keyspace.readValue(nodes[0], head + ROOT, all, 0, all.length);
    long elements = size(nodes[0]);
    int number = newPage(all, all.length);
    root(number, elements, all.length);
    long at = keyspace.valueAddress(nodes[0]) + head + HEIGHT;
    NativeMemory.putByte(at, NativeMemory.getByte(at) + 1);
    nodes[1] = page(number);
    places[0] = head + ROOT;
    splitNode(1);
  }

  /** The root names one page alone; so many bytes of entries stood there before. */
  private void root(int number, long elements, int replaced) {
    PackedBuffer entry = new PackedBuffer();
    entry.addNumber(number, 4);
    entry.addNumber(elements, 8);
    entry.addScore(0);
    entry.addNumber(0, 1);
    nodes[0] =
        keyspace.writer().splice(nodes[0], head + ROOT, replaced, entry.array(), 0, entry.length());
  }

  /**
   * Begins the tree of a set whose value ends where the tree's part begins. Returns the set's
   * handle, which may be a new one.
   */
  long create(long set, byte[] elements, long count) {
    byte[] empty = new byte[ROOT];
    empty[HEIGHT] = 1;
    nodes[0] = keyspace.writer().splice(set, head, 0, empty, 0, empty.length);
    slot = keyspace.writer().slotOf(nodes[0]);
    id = NativeMemory.getLong(keyspace.valueAddress(nodes[0]) + Pages.ID);
    root(newPage(elements, elements.length), count, 0);
    descend(nodes[0], 0);
    splitLongPage();
    return nodes[0];
  }

  /** As {@link #create(long, byte[], long)} for any number of members, in their order. */
  long create(long set, List<Member> sorted) {
    int done = pack(sorted, 0);
    long made = create(set, Arrays.copyOf(buffer.array(), buffer.length()), done);
    while (done < sorted.size()) {
      descend(made, done);
      members.skip(keyspace.valueAddress(page), endOf(page), pageMembers);
      Member first = sorted.get(done);
      boundAfterRead(first.score(), first.name(), 0, first.name().length);
      int count = pack(sorted, done);
      int number = newPage(buffer.array(), buffer.length());
      count(count);
      addMembers(height - 1, -count);
      addEntry(height - 1, number, count);
      made = nodes[0];
      done += count;
    }
    buffer.clear();
    return made;
  }

  /** Fills the buffer with the members from an index on that fit a page; returns how many. */
  private int pack(List<Member> sorted, int from) {
    buffer.clear();
    int next = from;
    do {
      Member member = sorted.get(next++);
      buffer.addScore(member.score());
      buffer.add(member.name(), 0, member.name().length);
    } while (next < sorted.size()
        && buffer.length() + MEMBER_OVERHEAD + sorted.get(next).name().length <= PAGE_BYTES);
    return next - from;
  }

  /**
   * Reads the first member that is not before this one; false when its page has none. One that
   * begins so is found when no other member differs only behind that beginning.
   */
  boolean find(long set, double score, byte[] beginning, int count) {
    return descend(set, score, beginning, 0, count) < endOf(page);
  }

  /** Puts this member in the place of the one that {@link #find} has just found. */
  long replaceHere(double score, byte[] member, int count) {
    long at = here;
    int replaced = (int) (members.read(at, endOf(page)) - at);
    buffer.clear();
    buffer.addScore(score);
    buffer.add(member, 0, count);
    int place = (int) (at - keyspace.valueAddress(page));
    page = keyspace.writer().splice(page, place, replaced, buffer.array(), 0, buffer.length());
    splitLongPage();
    buffer.clear();
    return nodes[0];
  }

  /** The number of members. */
  long size(long set) {
    long members = 0;
    long end = endOf(set);
    for (long at = keyspace.valueAddress(set) + head + ROOT; at < end; ) {
      int length = entryLength(at, end);
      members += NativeMemory.getLong(at + ELEMENTS);
      at += length;
    }
    return members;
  }

  /** Removes this member with this score, which is there; returns the set's handle. */
  long remove(long set, double score, byte[] member, int offset, int count) {
    descend(set, score, member, offset, count);
    cut(1);
    return shrink();
  }

  /** The members from a rank on that lie in one page, at most so many, as bytes. */
  byte[] part(long set, long rank, long most) {
    descend(set, rank);
    long from = members.skip(keyspace.valueAddress(page), endOf(page), within);
    long to = members.skip(from, endOf(page), Math.min(most, pageMembers - within));
    byte[] part = new byte[(int) (to - from)];
    NativeMemory.copyOut(from, part, 0, part.length);
    return part;
  }

  /** Removes what {@link #part} has told; returns the set's handle. */
  long removePart(long set, long rank, long most) {
    descend(set, rank);
    cut(Math.min(most, pageMembers - within));
    return shrink();
  }

  /** Removes members from the one sought on, all of the same page. */
  private void cut(long removed) {
    require(removed > 0, WRONG_COUNT);
    count(-removed);
    if (removed == pageMembers) {
      dropPage(page);
      removeEntry(height - 1);
      return;
    }
    long value = keyspace.valueAddress(page);
    long from = members.skip(value, endOf(page), within);
    long to = members.skip(from, endOf(page), removed);
    int bytes = (int) (to - from);
    page = keyspace.writer().splice(page, (int) (from - value), bytes, buffer.array(), 0, 0);
    joinNext();
  }

  /** Puts a short page and the next one of the same node together. */
  private void joinNext() {
    int level = height - 1;
    long at = keyspace.valueAddress(nodes[level]) + places[level];
    long next = at + entryLength(level);
    if (keyspace.valueLength(page) > PAGE_BYTES / 4 || next >= endOf(nodes[level])) {
      return;
    }
    require(next + KEY < endOf(nodes[level]), MALFORMED);
    long elements = NativeMemory.getLong(next + ELEMENTS);
    long other = page(NativeMemory.getInt(next));
    require(other != page, "it refers to a page twice");
    Pages.requireOffPath(other, nodes, height);
    int bytes = keyspace.valueLength(other);
    if (bytes > PAGE_BYTES / 2) {
      return;
    }
    byte[] moved = new byte[bytes];
    keyspace.readValue(other, 0, moved, 0, bytes);
    dropPage(other);
    keyspace.writer().splice(page, keyspace.valueLength(page), 0, moved, 0, bytes);
    addMembers(level, elements);
    places[level] += entryLength(level);
    removeEntry(level);
  }

  /** A node names one page fewer, and goes too when that was its last. */
  private void removeEntry(int level) {
    int length = entryLength(level);
    nodes[level] =
        keyspace.writer().splice(nodes[level], places[level], length, buffer.array(), 0, 0);
    if (level > 0 && keyspace.valueLength(nodes[level]) == 0) {
      dropPage(nodes[level]);
      removeEntry(level - 1);
    }
  }

  /** Takes away levels that only pass on. */
  private long shrink() {
    while (hasOneEntry()
        && NativeMemory.getByte(keyspace.valueAddress(nodes[0]) + head + HEIGHT) > 1) {
      long only = page(NativeMemory.getInt(keyspace.valueAddress(nodes[0]) + head + ROOT));
      byte[] bytes = new byte[keyspace.valueLength(only)];
      keyspace.readValue(only, 0, bytes, 0, bytes.length);
      dropPage(only);
      int replaced = keyspace.valueLength(nodes[0]) - head - ROOT;
      nodes[0] = keyspace.writer().splice(nodes[0], head + ROOT, replaced, bytes, 0, bytes.length);
      long at = keyspace.valueAddress(nodes[0]) + head + HEIGHT;
      NativeMemory.putByte(at, NativeMemory.getByte(at) - 1);
    }
    return nodes[0];
  }

  private boolean hasOneEntry() {
    long at = keyspace.valueAddress(nodes[0]) + head + ROOT;
    return at < endOf(nodes[0]) && at + entryLength(at, endOf(nodes[0])) == endOf(nodes[0]);
  }

  /** The handle of the only page; {@link Keyspace#ABSENT} when there are more. */
  long onlyPage(long set) {
    begin(set);
    nodes[0] = set;
    return height == 1 && hasOneEntry()
        ? page(NativeMemory.getInt(keyspace.valueAddress(set) + head + ROOT))
        : Keyspace.ABSENT;
  }

  // How it is gone through. Other values may be changed meanwhile.

  /** Reads members one by one from a rank on, until there are no more or the visitor says so. */
  void visit(long set, long rank, long size, BooleanSupplier visitor) {
    boolean more = true;
    int visited = 0;
    for (long at = rank; at < size && more; ) {
      descend(set, at);
      prefetchSiblings(visited++, false);
      long left = pageMembers - within;
      require(left > 0, WRONG_COUNT);
      at += left;
      keyspace.verifyCount(isLast ? at == size : at < size);
      long end = endOf(page);
      long next = members.skip(keyspace.valueAddress(page), end, within);
      for (; next < end && more; left--) {
        next = members.read(next, end);
        more = visitor.getAsBoolean();
      }
      keyspace.verifyCount(more ? left == 0 : left >= 0);
    }
  }

  /**
   * Prefetches the cold pages that a long visit will reach next under the current node. Page
   * numbers follow the order of splits, so only the tree knows them.
   */
  private void prefetchSiblings(int visited, boolean back) {
    Tiering tiering = keyspace.tiering();
    if (tiering == null || visited < PREFETCHED_AFTER || height == 0) {
      return;
    }
    long node = nodes[height - 1];
    if (node == prefetchedNode && visited > PREFETCHED_AFTER) {
      return;
    }
    prefetchedNode = node;
    ColdBatch batch = new ColdBatch(tiering.values());
    long value = keyspace.valueAddress(node);
    long current = value + places[height - 1];
    long end = back ? current : endOf(node);
    try {
      for (long at = back ? value + entries(height - 1) : current;
          at < end && batch.bytes() < PageWalk.WINDOW_BYTES_MAX;
          at += entryLength(at, endOf(node))) {
        tiering.prefetch().addIfCold(batch, slot, id, 2 * NativeMemory.getInt(at) + 1);
      }
    } catch (DamagedValueException malformed) {
      return; // The visit itself must find the damage, as it does on a replica without tiering.
    }
    batch.prefetch();
  }

  /** Reads members one by one from a rank on towards the first. */
  void visitBack(long set, long rank, BooleanSupplier visitor) {
    boolean more = true;
    int visited = 0;
    for (long at = rank; at >= 0 && more; ) {
      descend(set, at);
      prefetchSiblings(visited++, true);
      at -= within + 1;
      more = members.visitBack(keyspace.valueAddress(page), endOf(page), (int) within, visitor);
    }
  }
}
