package io.pontoon.node.store.json;

import static io.pontoon.node.store.encoding.Integrity.require;
import static io.pontoon.node.store.json.DocumentPages.NONE;
import static io.pontoon.node.store.json.DocumentPages.getInt;
import static io.pontoon.node.store.json.DocumentPages.putInt;

import io.pontoon.node.store.json.Leaves.Run;
import io.pontoon.node.store.json.text.JsonStrings;
import io.pontoon.node.store.json.text.MemberNames;
import io.pontoon.node.store.json.text.Slice;
import io.pontoon.node.store.memory.KeyHash;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * A large object: its members in insertion order, in a doubly linked list of leaves, and a {@link
 * NameIndex}. A leaf begins with the numbers of its neighbours. Changes end with {@link #finish}.
 */
@NullMarked
final class LargeObject {
  // Offsets in a leaf.
  static final int PREVIOUS = 0;
  static final int NEXT = 4;
  static final int MEMBERS = 8;

  // Offsets in the head page.
  static final int SIZE = 0;
  static final int FIRST = 4;
  static final int LAST = 8;
  static final int INDEX = 12;
  private static final int SEED = 16;
  static final int HEAD_BYTES = 20;

  private static final long[] NO_ENTRIES = {};

  /** Receives the object's leaves one by one, and returns false to end the visit. */
  interface Visitor {
    boolean visit(int leaf, Slice members);
  }

  private final DocumentPages pages;
  private final NameIndex index;
  private final int page;
  private final byte[] stored;
  private final byte[] head;

  /**
   * The entries that are not in the {@link NameIndex} yet. They are collected because adding many
   * together is much faster than adding them one by one.
   */
  private long[] unindexed = NO_ENTRIES;

  private int unindexedCount;

  LargeObject(DocumentPages pages, int page) {
    this(pages, page, pages.read(page));
  }

  private LargeObject(DocumentPages pages, int page, byte[] stored) {
    this.pages = pages;
    this.index = new NameIndex(pages);
    this.page = page;
    this.stored = stored;
    this.head = stored.clone();
    require(head.length == HEAD_BYTES, "an object has no valid head");
  }

  /**
   * Creates an empty object with a random hash seed, which keeps clients from choosing names that
   * collide.
   */
  static LargeObject create(DocumentPages pages) {
    byte[] head = new byte[HEAD_BYTES];
    putInt(head, SEED, (int) KeyHash.mix(pages.seed));
    return new LargeObject(pages, pages.allocate(), head);
  }

  int size() {
    return getInt(head, SIZE);
  }

  int lastLeaf() {
    return getInt(head, LAST);
  }

  Slice members(int leaf) {
    return members(pages.read(leaf));
  }

  private static Slice members(byte[] leaf) {
    return new Slice(leaf, MEMBERS, leaf.length);
  }

  boolean visit(Visitor visitor) {
    for (int previous = NONE, leaf = getInt(head, FIRST); leaf != NONE; ) {
      byte[] bytes = pages.read(leaf);
      require(getInt(bytes, PREVIOUS) == previous, "the leaves of an object are not linked");
      previous = leaf;
      if (!visitor.visit(leaf, members(bytes))) {
        return false;
      }
      leaf = getInt(bytes, NEXT);
    }
    return true;
  }

  /**
   * Passes each leaf that may hold the member with this quoted name to {@code accepts}, until
   * {@code accepts} returns true.
   */
  void find(Slice name, IntPredicate accepts) {
    index.find(getInt(head, INDEX), hash(name.bytes(), name.from()), accepts);
  }

  private int hash(byte[] text, int name) {
    return hash(head, text, name);
  }

  static int hash(byte[] head, byte[] text, int name) {
    return (int) KeyHash.of(text, name, JsonStrings.end(text, name) - name, getInt(head, SEED));
  }

  /**
   * Removes a member from the name index. The member's name begins at position {@code name} of
   * {@code text}, the content of its leaf. The caller must then call {@link #replace}.
   */
  void remove(int leaf, byte[] text, int name) {
    putInt(head, INDEX, index.remove(getInt(head, INDEX), NameIndex.entry(hash(text, name), leaf)));
    putInt(head, SIZE, size() - 1);
  }

  private void add(int leaf, byte[] text, int name) {
    if (size() == MemberNames.MEMBERS_MAX) {
      throw MemberNames.tooMany();
    }
    if (unindexedCount == unindexed.length) {
      unindexed = pages.budget.grow(unindexed, 2 * unindexedCount + 1);
    }
    unindexed[unindexedCount++] = NameIndex.entry(hash(text, name), leaf);
    putInt(head, SIZE, size() + 1);
  }

  /** Appends new members in new leaves. */
  void append(Slice members) {
    for (Run run : Leaves.MEMBERS.cut(members)) {
      reindex(run.text(), insertLeaf(lastLeaf(), NONE, run.text()), NONE, members.from());
    }
  }

  /**
   * Replaces a leaf's members. It may be called once for each leaf before {@link #finish}.
   *
   * @param newFrom the position at which the new members begin
   */
  void replace(int leaf, Slice members, int newFrom) {
    byte[] before = pages.read(leaf);
    int previous = getInt(before, PREVIOUS);
    int next = getInt(before, NEXT);
    if (members.isSameAs(members(before))) {
      return;
    }
    pages.addLeafBytes(-before.length);
    if (members.length() == 0) {
      pages.free(leaf);
      link(previous, NEXT, next);
      link(next, PREVIOUS, previous);
      return;
    }
    List<Run> runs = Leaves.MEMBERS.cut(new Run(members, 1));
    Slice kept = runs.getFirst().text();
    writeLeaf(leaf, previous, next, kept);
    reindex(new Slice(kept.bytes(), newFrom, kept.to()), leaf, NONE, newFrom);
    previous = leaf;
    for (Run run : runs.subList(1, runs.size())) {
      previous = insertLeaf(previous, next, run.text());
      reindex(run.text(), previous, leaf, newFrom);
    }
  }

  /**
   * Adds members to the name index under {@code leaf}. Members before position {@code newFrom} have
   * moved from {@code oldLeaf}, so their old index entries are removed.
   */
  private void reindex(Slice members, int leaf, int oldLeaf, int newFrom) {
    byte[] text = members.bytes();
    for (int at = members.from(); at < members.to(); at = Leaves.MEMBERS.next(text, at)) {
      if (at < newFrom) {
        remove(oldLeaf, text, at);
      }
      add(leaf, text, at);
    }
  }

  private int insertLeaf(int previous, int next, Slice members) {
    int leaf = pages.allocate();
    writeLeaf(leaf, previous, next, members);
    link(previous, NEXT, leaf);
    link(next, PREVIOUS, leaf);
    return leaf;
  }

  private void writeLeaf(int leaf, int previous, int next, Slice members) {
    byte[] bytes = new byte[MEMBERS + members.length()];
    putInt(bytes, PREVIOUS, previous);
    putInt(bytes, NEXT, next);
    System.arraycopy(members.bytes(), members.from(), bytes, MEMBERS, members.length());
    pages.write(leaf, bytes);
    pages.addLeafBytes(bytes.length);
  }

  /**
   * Sets the previous or next pointer of a leaf, as {@code side} selects. If {@code leaf} is {@link
   * DocumentPages#NONE}, it sets the list's last or first pointer instead.
   */
  private void link(int leaf, int side, int neighbour) {
    if (leaf == NONE) {
      putInt(head, side == NEXT ? FIRST : LAST, neighbour);
    } else {
      byte[] bytes = pages.read(leaf);
      putInt(bytes, side, neighbour);
      pages.write(leaf, bytes);
    }
  }

  /**
   * Completes the changes. Returns the number of the object's head page, or {@link
   * DocumentPages#NONE} if no member is left.
   */
  int finish() {
    if (size() == 0) {
      pages.free(page);
      return NONE;
    }
    putInt(head, INDEX, index.add(getInt(head, INDEX), unindexed, unindexedCount));
    pages.budget.release(unindexed);
    if (!Arrays.equals(head, stored)) {
      pages.write(page, head);
    }
    return page;
  }

  /**
   * Frees all pages of the object, and passes its members to {@code freed}, because their values
   * may have pages too.
   */
  void free(Consumer<Slice> freed) {
    visit((leaf, members) -> {
      freed.accept(members);
      pages.addLeafBytes(-members.bytes().length);
      pages.free(leaf);
      return true;
    });
    index.free(getInt(head, INDEX));
    pages.free(page);
  }
}
