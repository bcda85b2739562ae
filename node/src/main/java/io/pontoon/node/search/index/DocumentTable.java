package io.pontoon.node.search.index;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.table.Bits;
import io.pontoon.node.store.table.CodeColumn;
import io.pontoon.node.store.table.Column;
import io.pontoon.node.store.table.Dictionary;
import io.pontoon.node.store.table.TableMemory;
import io.pontoon.node.store.table.Window;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The ID, key, score and place (source replica and slot) of each document. A document keeps its ID
 * until it is removed.
 */
@NullMarked
public final class DocumentTable {

  /** The bytes per document: a place, a score, the first bytes of its key and a deadline. */
  private static final int ROW_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  private static final int SPARE_IDS = 256;

  private final Dictionary keys;
  private final Column places;
  private final Column scores;

  /** The first bytes of each key after the shared prefix, which decide most comparisons. */
  private final CodeColumn heads;

  private final Sources sources = new Sources();
  private final int sharedPrefix;

  DocumentTable(TableMemory memory, List<String> prefixes) {
    keys = new Dictionary(memory, ROW_BYTES);
    places = memory.ints();
    scores = memory.ints();
    heads = new CodeColumn(memory);

    String first = prefixes.getFirst();
    int shared = first.length();
    for (String prefix : prefixes) {
      while (!prefix.regionMatches(0, first, 0, shared)) {
        shared--;
      }
    }
    sharedPrefix = shared;
  }

  /** Packs a document's source replica and its slot into one number, which is called its place. */
  public static int place(int source, int slot) {
    return source * Slots.COUNT + slot;
  }

  public int place(int document) {
    return places.getInt(document);
  }

  static int sourceOf(int place) {
    return place / Slots.COUNT;
  }

  public Sources sources() {
    return sources;
  }

  public int size() {
    return keys.size();
  }

  /** An exclusive upper bound on the document IDs. */
  public int end() {
    return keys.end();
  }

  /** A document with this ID or a higher one gets a lower ID at its next update. */
  public int denseEnd() {
    return size() + size() / 8 + SPARE_IDS;
  }

  long rowBytes() {
    return (long) ROW_BYTES * size();
  }

  long keyBytes() {
    return keys.stringBytes();
  }

  public Bits live() {
    return keys.used();
  }

  /** The ID of a source's key, or {@link Dictionary#ABSENT}. */
  public int find(byte[] key, int source) {
    return keys.find(key, document -> source(document) == source);
  }

  /** The ID of a key that passes {@code accepted}, or {@link Dictionary#ABSENT}. */
  public int find(byte[] key, IntPredicate accepted) {
    return keys.find(key, accepted);
  }

  public byte[] key(int document) {
    return keys.string(document);
  }

  public int slot(int document) {
    return place(document) % Slots.COUNT;
  }

  public int source(int document) {
    return sourceOf(place(document));
  }

  public float score(int document) {
    return Float.intBitsToFloat(scores.getInt(document));
  }

  /** Compares the keys of two documents in byte order. */
  public int compareKeys(int one, int other) {
    int order = Long.compareUnsigned(heads.get(one), heads.get(other));
    return order != 0 ? order : keys.compare(key(one), other);
  }

  /**
   * Filters {@code candidates}, a bit mask of the 64 documents from {@code first} on. It clears
   * those whose keys are certainly greater than the key of document {@code last}.
   */
  public long keysUpTo(int last, int first, long candidates) {
    return heads.select(first, candidates, 1, heads.get(last));
  }

  /**
   * Overwrites a bitmap with the documents of these sources in a window. The caller must not change
   * {@code wanted}, which is cached.
   */
  public void copy(BitSet wanted, int window, long[] bits, Budget budget) {
    long[] cached = sources.bitmap(wanted, window, () -> select(wanted, window, budget));
    System.arraycopy(cached, 0, bits, 0, bits.length);
  }

  /** Clears the documents of a window whose {@link #place} is not in this bitmap of places. */
  public void retainPlaces(long[] wanted, int window, long[] bits) {
    for (int word = 0; word < bits.length; word++) {
      bits[word] = places.selectMembers(Window.first(window, word), bits[word], wanted);
    }
  }

  private long[] select(BitSet wanted, int window, Budget budget) {
    long[] bits = new long[Window.WORDS];
    live().copy(window, bits);
    budget.spend(Window.size(bits) / 2);
    for (int at = Window.next(bits, 0); at >= 0; at = Window.next(bits, at + 1)) {
      if (!wanted.get(source(Window.first(window, 0) + at))) {
        Window.clear(bits, at);
      }
    }
    return bits;
  }

  int add(byte[] key, int place) {
    int document = keys.add(key);
    fit();
    heads.set(document, Dictionary.head(key, sharedPrefix) | 1);
    places.setInt(document, place);
    sources.added(sourceOf(place), document);
    return document;
  }

  void update(int document, int place, float score) {
    places.setInt(document, place);
    scores.setInt(document, Float.floatToIntBits(score));
  }

  void remove(int document) {
    sources.removed(source(document), document);
    heads.set(document, 0);
    keys.remove(document);
    fit();
  }

  private void fit() {
    places.fit(end());
    scores.fit(end());
    heads.fit(end());
  }
}
