package io.pontoon.common.search.catalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, sorted set of byte strings without zero bytes. They are packed into blocks, so
 * decoding copies a large set without parsing it, and a change copies only the blocks it touches.
 */
@NullMarked
public final class SortedWords {
  private static final int BLOCK_BYTES = 1024;

  public static final SortedWords EMPTY = new SortedWords("");

  private final List<WordBlock> blocks;
  private final int bytes;

  /** {@code packed} has the words in order, each followed by a zero. */
  public SortedWords(String packed) {
    this(new ArrayList<>(), packed.length());
    split(packed, blocks);
  }

  private SortedWords(List<WordBlock> blocks, int bytes) {
    this.blocks = blocks;
    this.bytes = bytes;
  }

  public static SortedWords of(SortedSet<String> words) {
    return new SortedWords(new WordBlock("").with(words, true));
  }

  private static void split(String packed, List<WordBlock> into) {
    int from = 0;
    while (from < packed.length()) {
      boolean isLast = packed.length() - from <= 2 * BLOCK_BYTES;
      int to = isLast ? packed.length() : packed.indexOf(WordBlock.END, from + BLOCK_BYTES) + 1;
      into.add(new WordBlock(packed.substring(from, to)));
      from = to;
    }
  }

  /**
   * Converts a client's word to its stored form, which ends before its first zero byte, as in
   * Redis.
   */
  public static String normalized(String word) {
    int zero = word.indexOf(WordBlock.END);
    return zero < 0 ? word : word.substring(0, zero);
  }

  public boolean isEmpty() {
    return bytes == 0;
  }

  /** The length of {@link #packed}. */
  public int bytes() {
    return bytes;
  }

  String packed() {
    StringBuilder packed = new StringBuilder(bytes);
    blocks.forEach(block -> packed.append(block.packed()));
    return packed.toString();
  }

  public boolean contains(String word) {
    return !isEmpty() && blocks.get(blockOf(word)).contains(word);
  }

  /** The words with a prefix, in order and without the prefix. */
  public Stream<String> after(String prefix) {
    return blocksWith(prefix).flatMap(block -> block.after(prefix));
  }

  /** The number of words with a prefix. */
  public int count(String prefix) {
    return blocksWith(prefix).mapToInt(block -> block.count(prefix)).sum();
  }

  private Stream<WordBlock> blocksWith(String prefix) {
    return isEmpty()
        ? Stream.of()
        : blocks.subList(blockOf(prefix), blockOf(prefix + Character.MAX_VALUE) + 1).stream();
  }

  /** A copy with these words added, or removed if not {@code present}. */
  public SortedWords with(SortedSet<String> words, boolean present) {
    if (isEmpty()) {
      return present ? of(words) : this;
    }
    List<WordBlock> changed = new ArrayList<>(blocks.size() + 8);
    int length = bytes;
    int copied = 0;
    SortedSet<String> rest = words;
    while (!rest.isEmpty()) {
      int at = blockOf(rest.first());
      changed.addAll(blocks.subList(copied, at));
      copied = at + 1;
      String next = copied < blocks.size() ? blocks.get(copied).first() : null;
      String packed = blocks.get(at).with(next == null ? rest : rest.headSet(next), present);
      split(packed, changed);
      length += packed.length() - blocks.get(at).packed().length();
      rest = next == null ? Collections.emptySortedSet() : rest.tailSet(next);
    }
    changed.addAll(blocks.subList(copied, blocks.size()));
    return length == bytes ? this : new SortedWords(changed, length);
  }

  /**
   * The index of the last block whose first word is not greater than {@code word}, or 0 if there is
   * none.
   */
  private int blockOf(String word) {
    int low = 0;
    int high = blocks.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (blocks.get(middle).first().compareTo(word) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SortedWords that
        && bytes == that.bytes
        && (blocks.equals(that.blocks) || packed().equals(that.packed()));
  }

  @Override
  public int hashCode() {
    return bytes;
  }
}
