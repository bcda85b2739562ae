package io.pontoon.common.resp;

import io.pontoon.common.codec.ByteWriter;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * What one connection has sent and could not be read yet, at the beginning of an array of its own;
 * no array while there is nothing.
 */
final class PartialInput {
  private static final byte[] NOTHING = {};
  private static final int FIRST = 512;

  /** Above this it is one large command. */
  static final int LARGE = 1 << 20;

  /** A bulk string gets all its room when this part of it has come. */
  private static final int BELIEVED_PART = 32;

  /** Room behind a long bulk string for the options that may follow. */
  private static final int SPARE = 128 << 10;

  private static final int ARRAY_MAX = Integer.MAX_VALUE - 16;

  private final RespReader.Budget budget;
  private byte[] array = NOTHING;
  private int length;

  /** Bytes taken from the budget: all from its part for large commands, or none. */
  private long taken;

  private boolean large;

  /** A much longer array that is to replace the present one; else null. */
  private CompletableFuture<byte[]> next;

  /** What could last not be taken for a large command; else 0. */
  private long refused;

  PartialInput(RespReader.Budget budget) {
    this.budget = budget;
  }

  byte[] array() {
    return array;
  }

  int length() {
    return length;
  }

  /**
   * Adds bytes behind those that are here. False, and nothing is added, when it would be more than
   * {@code max} or than the budget gives.
   *
   * @param exact the length at the end of the bulk string under way; 0 when that is not known
   * @param beside memory that the command takes beside its bytes
   */
  boolean add(byte[] from, int offset, int more, int max, long exact, long beside) {
    long needed = (long) length + more;
    refused = 0;
    if (needed > max || needed > ARRAY_MAX) {
      return false;
    }
    if (next != null && (next.isDone() || needed > array.length)) {
      byte[] before = array;
      array = next.join();
      next = null;
      System.arraycopy(before, 0, array, 0, length);
    }
    int wanted = needed > array.length ? grownLength((int) needed, exact) : array.length;
    if ((wanted > array.length || large) && !resize(wanted, wanted > LARGE ? beside : 0)) {
      return false;
    }
    if (needed > array.length) { // the next array has not come yet
      array = Arrays.copyOf(array, (int) needed + LARGE);
    }
    System.arraycopy(from, offset, array, length, more);
    length += more;
    return true;
  }

  private int grownLength(int needed, long exact) {
    int grown = ByteWriter.grownLength(array.length, needed);
    if (exact <= LARGE) {
      return exact > 0 ? (int) Math.max(needed, Math.min(grown, exact)) : grown;
    }
    boolean isLongBulk = exact > array.length + array.length / 4L;
    return isLongBulk && needed >= exact / BELIEVED_PART
        ? (int) Math.min(Math.max(needed, exact) + SPARE, ARRAY_MAX)
        : grown;
  }

  /** The memory that the last {@link #add} was refused for a large command; else 0. */
  long refused() {
    return refused;
  }

  boolean awaitsArray() {
    return next != null && !next.isDone();
  }

  boolean isLarge() {
    return large;
  }

  /**
   * Holds {@code count} bytes of {@code from}, which may be the own array, and nothing else. False
   * when the budget does not give so many.
   */
  boolean hold(byte[] from, int offset, int count) {
    if (from != array) {
      assert length == 0;
      if (!resize(Math.max(FIRST, count), 0)) {
        return false;
      }
      if (count > array.length) { // The bytes are here already, so they cannot wait for an array.
        next = null;
        array = new byte[count];
      }
    }
    if (from != array || offset > 0) {
      System.arraycopy(from, offset, array, 0, count);
    }
    length = count;
    return true;
  }

  void release() {
    giveBack();
    next = null;
    array = NOTHING;
    length = 0;
  }

  private void giveBack() {
    if (large) {
      budget.takeLarge(-taken);
    } else if (taken > 0) {
      budget.take(-taken);
    }
    taken = 0;
    large = false;
  }

  private boolean resize(int wanted, long beside) {
    long all = wanted + beside;
    if (wanted <= LARGE) {
      if (!budget.take(all - taken)) {
        return false;
      }
    } else if (wanted == array.length) {
      if (all > taken && !budget.takeLarge(all - taken)) {
        refused = all;
        return false;
      }
      taken = Math.max(taken, all);
      return true;
    } else if (budget.takeLarge(all)) { // both arrays exist while one is copied
      giveBack();
      large = true;
      next = wanted > 2L * array.length + LARGE ? budget.allocate(wanted) : null;
    } else {
      refused = all + (large ? taken : 0);
      return false;
    }
    taken = all;
    if (next == null) {
      array = Arrays.copyOf(array, wanted);
    }
    return true;
  }
}
