package io.pontoon.node.search.index;

import io.pontoon.common.ring.Slots;
import io.pontoon.node.search.table.Bits;
import io.pontoon.node.search.table.CodeColumn;
import io.pontoon.node.search.table.Column;
import io.pontoon.node.search.table.Dictionary;
import io.pontoon.node.search.table.TableMemory;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The ID, key, slot and score of each document. A document keeps its ID until it is removed. */
@NullMarked
public final class DocumentTable {
  /** From this size on, documents are counted by slot, so that queries need not check each one. */
  private static final int COUNTED_FROM = 4096;

  /** A slot, a score, the head of a key and a deadline. */
  private static final int ROW_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;

  private final Dictionary keys;
  private final Column slots;
  private final Column scores;

  /** The first bytes of each key behind the shared prefix, which decide most comparisons. */
  private final CodeColumn heads;

  private final Column slotSizes;
  private final BitSet occupied = new BitSet(0);
  private final int sharedPrefix;
  private boolean countsSlots;

  DocumentTable(TableMemory memory, List<String> prefixes) {
    keys = new Dictionary(memory, ROW_BYTES);
    slots = memory.ints();
    scores = memory.ints();
    heads = new CodeColumn(memory);
    slotSizes = memory.ints();
    String first = prefixes.getFirst();
    int shared = first.length();
    for (String prefix : prefixes) {
      while (!prefix.regionMatches(0, first, 0, shared)) {
        shared--;
      }
    }
    sharedPrefix = shared;
  }

  public int size() {
    return keys.size();
  }

  /** All documents' IDs are below this. */
  public int end() {
    return keys.end();
  }

  public Bits live() {
    return keys.used();
  }

  /** The ID of a key, or {@link Dictionary#ABSENT}. */
  public int find(byte[] key) {
    return keys.find(key);
  }

  public byte[] key(int document) {
    return keys.string(document);
  }

  public int slot(int document) {
    return slots.getInt(document);
  }

  public float score(int document) {
    return Float.intBitsToFloat(scores.getInt(document));
  }

  /** Compares the keys of two documents in byte order. */
  public int compareKeys(int one, int other) {
    int order = Long.compareUnsigned(heads.get(one), heads.get(other));
    return order != 0 ? order : keys.compare(key(one), other);
  }

  /** Clears the bits of documents whose keys are certainly greater than that of {@code last}. */
  public long keysUpTo(int last, int first, long candidates) {
    return heads.select(first, candidates, 1, heads.get(last));
  }

  /** Whether it is known, without a scan, that all documents are in these slots. */
  public boolean isWithin(BitSet allowed) {
    BitSet outside = (BitSet) occupied.clone();
    outside.andNot(allowed);
    return countsSlots && outside.isEmpty();
  }

  int add(byte[] key, int slot) {
    int document = keys.add(key);
    fit();
    heads.set(document, Dictionary.head(key, sharedPrefix) | 1);
    slots.setInt(document, slot);
    if (countsSlots) {
      count(slot, 1);
    } else if (size() == COUNTED_FROM) {
      countsSlots = true;
      slotSizes.fit(Slots.COUNT);
      for (int id = 0; id < end(); id++) {
        count(slot(id), live().get(id) ? 1 : 0);
      }
    }
    return document;
  }

  void update(int document, int slot, float score) {
    if (countsSlots && slot != slot(document)) {
      count(slot(document), -1);
      count(slot, 1);
    }
    slots.setInt(document, slot);
    scores.setInt(document, Float.floatToIntBits(score));
  }

  void remove(int document) {
    if (countsSlots) {
      count(slot(document), -1);
    }
    heads.set(document, 0);
    keys.remove(document);
    fit();
    if (size() == 0) {
      countsSlots = false;
      slotSizes.fit(0);
    }
  }

  private void count(int slot, int change) {
    int size = slotSizes.getInt(slot) + change;
    slotSizes.setInt(slot, size);
    occupied.set(slot, size > 0);
  }

  private void fit() {
    slots.fit(end());
    scores.fit(end());
    heads.fit(end());
  }
}
