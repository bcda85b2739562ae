package io.pontoon.common.resp;

import java.util.Arrays;
import java.util.List;

/**
 * The arguments of one command as slices of one array: nothing is copied. The command's name is not
 * among them; argument 0 of {@code GET k} is {@code k}. One instance is filled again and again by
 * its owner, so a callee that wants bytes beyond the call must copy them.
 *
 * <p>Not thread-safe; owned by the thread of the connection or lane that fills it.
 */
public final class Args {
  private static final byte[] NONE = {};
  private static final int KEPT_MAX = 256;

  private byte[] array;
  private int[] offsets;
  private int[] lengths;
  private int count;
  private boolean shared;

  public Args() {
    this(new byte[0], 16);
  }

  private Args(byte[] array, int capacity) {
    this.array = array;
    this.offsets = new int[capacity];
    this.lengths = new int[capacity];
  }

  /** These words, copied into one array. */
  public static Args of(List<byte[]> words) {
    int length = 0;
    for (byte[] word : words) {
      length += word.length;
    }
    byte[] all = new byte[length];
    Args args = new Args();
    args.reset(all);
    int at = 0;
    for (byte[] word : words) {
      System.arraycopy(word, 0, all, at, word.length);
      args.add(at, word.length);
      at += word.length;
    }
    return args;
  }

  /** Forgets all arguments; those added from now on are slices of {@code array}. */
  public void reset(byte[] array) {
    this.array = array;
    this.count = 0;
    this.shared = false;
  }

  /** Promises that these slices never change: {@link #copy} need not copy their bytes. */
  public void share() {
    shared = true;
  }

  public boolean isShared() {
    return shared;
  }

  /** Forgets all arguments, and frees the memory that a large command has taken. */
  public void forget() {
    reset(NONE);
    if (offsets.length > KEPT_MAX) {
      offsets = new int[16];
      lengths = new int[16];
    }
  }

  public void add(int offset, int length) {
    assert offset >= 0 && length >= 0 && offset + length <= array.length;
    if (count == offsets.length) {
      grow();
    }
    offsets[count] = offset;
    lengths[count++] = length;
  }

  private void grow() {
    offsets = java.util.Arrays.copyOf(offsets, count * 2);
    lengths = java.util.Arrays.copyOf(lengths, count * 2);
  }

  public int count() {
    return count;
  }

  /** The same arguments as slices of an array of their own, or of one that is {@link #share}d. */
  public Args copy() {
    if (shared) {
      Args view = new Args(array, Math.max(1, count));
      System.arraycopy(offsets, 0, view.offsets, 0, count);
      System.arraycopy(lengths, 0, view.lengths, 0, count);
      view.count = count;
      view.shared = true;
      return view;
    }
    int size = 0;
    for (int i = 0; i < count; i++) {
      size += lengths[i];
    }
    Args copy = new Args(new byte[size], Math.max(1, count));
    int at = 0;
    for (int i = 0; i < count; i++) {
      System.arraycopy(array, offsets[i], copy.array, at, lengths[i]);
      copy.add(at, lengths[i]);
      at += lengths[i];
    }
    return copy;
  }

  public byte[] array() {
    return array;
  }

  public int offset(int i) {
    assert i < count;
    return offsets[i];
  }

  public int length(int i) {
    assert i < count;
    return lengths[i];
  }

  /** A copy of argument {@code i}. */
  public byte[] bytes(int i) {
    return java.util.Arrays.copyOfRange(array, offset(i), offsets[i] + lengths[i]);
  }

  /**
   * Argument {@code i} with each byte as one character (ISO 8859-1), so that nothing is lost. Off
   * the data path only.
   */
  public String text(int i) {
    return new String(array, offset(i), lengths[i], java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  /**
   * Whether argument {@code i} is {@code word}, letters compared without case. {@code word} is
   * ASCII and upper case.
   */
  public boolean is(int i, String word) {
    int length = length(i);
    if (length != word.length()) {
      return false;
    }
    for (int j = 0, at = offsets[i]; j < length; j++, at++) {
      int b = array[at];
      if (b >= 'a' && b <= 'z') {
        b -= 32;
      }
      if (b != word.charAt(j)) {
        return false;
      }
    }
    return true;
  }

  /** Whether both have the same words. */
  public boolean isSameAs(Args other) {
    boolean isSame = count() == other.count();
    for (int i = 0; isSame && i < count(); i++) {
      int at = other.offset(i);
      isSame =
          Arrays.equals(
              array(), offset(i), offset(i) + length(i), other.array(), at, at + other.length(i));
    }
    return isSame;
  }
}
