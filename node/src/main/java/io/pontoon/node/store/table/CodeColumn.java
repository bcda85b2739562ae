package io.pontoon.node.store.table;

import org.jspecify.annotations.NullMarked;

/**
 * A column of unsigned codes, in which 0 stands for none. It keeps the lowest and highest code of
 * each block of 64 elements, so that a search for the first rows in sort order can skip nearly all
 * blocks.
 */
@NullMarked
public final class CodeColumn {
  private final Column codes;

  /**
   * The lowest code of each block, stored as its bitwise complement. A new element is 0, which then
   * means the highest possible code, as is correct for a block without codes.
   */
  private final Column lows;

  private final Column highs;
  private int end;

  public CodeColumn(TableMemory memory) {
    codes = memory.longs();
    lows = memory.longs();
    highs = memory.longs();
  }

  /**
   * Resizes the column to hold the IDs below {@code newEnd}. The codes of all higher IDs must be 0.
   */
  public void fit(int newEnd) {
    end = newEnd;
    codes.fit(end);
    lows.fit(Math.ceilDiv(end, Long.SIZE));
    highs.fit(Math.ceilDiv(end, Long.SIZE));
  }

  public int end() {
    return end;
  }

  public long get(int id) {
    return codes.get(id);
  }

  public void set(int id, long code) {
    int word = id >>> 6;
    long old = codes.get(id);
    codes.set(id, code);
    if (old == 0 || (old != ~lows.get(word) && old != highs.get(word))) {
      widen(word, code);
      return;
    }
    lows.set(word, 0);
    highs.set(word, 0);
    for (int other = word * Long.SIZE; other < Math.min(end, (word + 1) * Long.SIZE); other++) {
      widen(word, codes.get(other));
    }
  }

  /** Like {@link Column#select}; {@code min} must not be 0. */
  public long select(int first, long candidates, long min, long max) {
    int word = first >>> 6;
    boolean apart =
        Long.compareUnsigned(~lows.get(word), max) > 0
            || Long.compareUnsigned(highs.get(word), min) < 0;
    return apart ? 0 : codes.select(first, candidates, min, max);
  }

  /** See {@link Column#retain}. */
  public int retain(int[] ids, int count, long min, long max) {
    return codes.retain(ids, count, min, max);
  }

  private void widen(int word, long code) {
    if (code != 0 && Long.compareUnsigned(code, ~lows.get(word)) < 0) {
      lows.set(word, ~code);
    }
    if (Long.compareUnsigned(code, highs.get(word)) > 0) {
      highs.set(word, code);
    }
  }
}
