package io.pontoon.node.command.string;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * An estimate of how many different elements were added, in the bytes that Redis keeps for it, so
 * that a value may come from there or go there. Each element's hash chooses one of 16,384 registers
 * and gives it a rank, of which the highest stays; how many there are of each rank tells the number
 * of elements (Flajolet et al., "HyperLogLog", 2007; the estimate is that of Ertl, "New cardinality
 * estimation algorithms for HyperLogLog sketches", 2017).
 *
 * <pre>
 * "HYLL", form (0 dense, 1 sparse), 3 zero bytes
 * the number as computed last, 8 bytes, the lowest first; the highest bit says that it is outdated
 * dense: the registers, 6 bits each, the lowest first
 * sparse: runs of equal registers
 *   00nnnnnn           n + 1 registers of rank 0
 *   01nnnnnn nnnnnnnn  as many, up to all
 *   1rrrrrnn           n + 1 registers of rank r + 1
 * </pre>
 */
final class HyperLogLog {
  static final int REGISTERS = 1 << 14;
  static final int HEAD = 16;
  static final int DENSE_LENGTH = HEAD + REGISTERS * 6 / 8;

  /** What {@link #raise} returns of runs that do not tell all registers. */
  static final int CORRUPT = -1;

  /** A run has a register at least, so no sound value is longer. */
  private static final int LENGTH_MAX = HEAD + REGISTERS;

  private static final int FORM = 4;
  private static final int NUMBER = 8;
  private static final int SPARSE = 1;

  private static final int RANK_BITS = 50;

  /** One half by the natural logarithm of 2. */
  private static final double ALPHA = 0.721347520444481703680;

  private static final int SPARSE_RANK_MAX = 32;
  private static final int ZEROS_MAX = 64;
  private static final int EQUAL_MAX = 4;

  /** The most that one changed register adds: a run of zeros becomes three runs. */
  private static final int SLACK = 4;

  private static final long SEED = 0xadc83b19L;

  /** Bytes above which a sparse value becomes dense: {@code hll-sparse-max-bytes}. */
  private final int sparseMax;

  private byte[] bytes;
  private int length;

  private HyperLogLog(byte[] bytes, int length, int sparseMax) {
    this.sparseMax = sparseMax;
    this.bytes = bytes;
    this.length = length;
  }

  /** Without an element. */
  static HyperLogLog empty(int sparseMax) {
    byte[] bytes = new byte[Math.max(HEAD + 2, sparseMax) + SLACK];
    bytes[0] = 'H';
    bytes[1] = 'Y';
    bytes[2] = 'L';
    bytes[3] = 'L';
    bytes[FORM] = SPARSE;
    bytes[HEAD] = 0x7f;
    bytes[HEAD + 1] = (byte) 0xff;
    return new HyperLogLog(bytes, HEAD + 2, sparseMax);
  }

  /** Whether bytes begin as a value does, and may have that length. */
  static boolean isHead(byte[] head, int length) {
    return length >= HEAD
        && head[0] == 'H'
        && head[1] == 'Y'
        && head[2] == 'L'
        && head[3] == 'L'
        && (isDense(head) ? length == DENSE_LENGTH : head[FORM] == SPARSE);
  }

  static boolean isDense(byte[] head) {
    return head[FORM] == 0;
  }

  /** The number of elements if it is still known; -1 when it is to be estimated. */
  static long number(byte[] head) {
    long number = 0;
    for (int i = 7; i >= 0; i--) {
      number = number << 8 | head[NUMBER + i] & 0xff;
    }
    return number < 0 ? -1 : number;
  }

  /** Marks the number as outdated. */
  static void outdate(byte[] head) {
    head[NUMBER + 7] |= (byte) 0x80;
  }

  /** Of bytes with a sound head; null when there are too many. */
  static HyperLogLog of(int length, int sparseMax, Consumer<byte[]> reader) {
    if (length > LENGTH_MAX) {
      return null;
    }
    byte[] bytes = new byte[Math.max(length, sparseMax) + SLACK];
    reader.accept(bytes);
    return new HyperLogLog(bytes, length, sparseMax);
  }

  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  boolean isDense() {
    return isDense(bytes);
  }

  static int register(long hash) {
    return (int) hash & REGISTERS - 1;
  }

  static int rank(long hash) {
    return Long.numberOfTrailingZeros(hash >>> 14 | 1L << RANK_BITS) + 1;
  }

  /** MurmurHash64A by Austin Appleby, which is in the public domain. */
  static long hash(byte[] from, int offset, int count) {
    return MurmurHash.of(from, offset, count, SEED);
  }

  /**
   * Raises a register to a rank: 1 when that was higher, 0 when not, or {@link #CORRUPT}, and then
   * the value is worthless.
   */
  int raise(int register, int rank) {
    return isDense() ? raiseDense(register, rank) : raiseSparse(register, rank);
  }

  private int raiseDense(int register, int rank) {
    return raise(bytes, byteOf(register), register, rank) ? 1 : 0;
  }

  /** The first of the two bytes of a dense value that hold a register. */
  static int byteOf(int register) {
    return HEAD + register * 6 / 8;
  }

  /** Raises a register within its two bytes, which stand at {@code at}, if its rank was lower. */
  static boolean raise(byte[] bytes, int at, int register, int rank) {
    int shift = register * 6 % 8;
    int two = bytes[at] & 0xff | (bytes[at + 1] & 0xff) << 8;
    if ((two >> shift & 63) >= rank) {
      return false;
    }
    two = two & ~(63 << shift) | rank << shift;
    bytes[at] = (byte) two;
    bytes[at + 1] = (byte) (two >> 8);
    return true;
  }

  private int raiseSparse(int register, int rank) {
    int before = HEAD;
    int at = HEAD;
    int first = 0;
    while (at < length && register >= first + count(at)) {
      first += count(at);
      before = at;
      at += width(at);
    }
    if (at >= length || at + width(at) > length) {
      return CORRUPT;
    }
    int old = rank(at);
    if (old >= rank) {
      return 0;
    }
    int end = first + count(at);
    byte[] runs = new byte[5];
    int size = write(runs, 0, old, register - first);
    size = write(runs, size, Math.min(rank, SPARSE_RANK_MAX), 1);
    size = write(runs, size, old, end - register - 1);
    int more = size - width(at);
    if (rank > SPARSE_RANK_MAX || more > 0 && length + more > sparseMax) {
      return toDense() ? raiseDense(register, rank) : CORRUPT;
    }
    int behind = at + width(at);
    System.arraycopy(bytes, behind, bytes, behind + more, length - behind);
    System.arraycopy(runs, 0, bytes, at, size);
    length += more;
    join(before);
    return 1;
  }

  /** Makes one run of neighbours with the same rank, among the next five: as many as Redis does. */
  private void join(int from) {
    int at = from;
    for (int i = 0; i < 5 && at < length; i++) {
      int next = at + 1;
      if (rank(at) > 0
          && next < length
          && rank(next) == rank(at)
          && count(at) + count(next) <= EQUAL_MAX) {
        write(bytes, at, rank(at), count(at) + count(next));
        System.arraycopy(bytes, next + 1, bytes, next, length - next - 1);
        length--;
      } else {
        at += width(at);
      }
    }
  }

  // One run, by the place where it begins.

  private int width(int at) {
    return (bytes[at] & 0xc0) == 0x40 ? 2 : 1;
  }

  private int rank(int at) {
    return bytes[at] >= 0 ? 0 : (bytes[at] >> 2 & 31) + 1;
  }

  private int count(int at) {
    if (bytes[at] < 0) {
      return (bytes[at] & 3) + 1;
    }
    int high = bytes[at] & 0x3f;
    return 1 + (width(at) == 1 ? high : high << 8 | bytes[at + 1] & 0xff);
  }

  /** Writes a run, if it has any register; returns where it ends. */
  private static int write(byte[] to, int at, int rank, int count) {
    int more = count - 1;
    if (count == 0) {
      return at;
    }
    if (rank > 0) {
      to[at] = (byte) (0x80 | rank - 1 << 2 | more);
      return at + 1;
    }
    if (count <= ZEROS_MAX) {
      to[at] = (byte) more;
      return at + 1;
    }
    to[at] = (byte) (0x40 | more >> 8);
    to[at + 1] = (byte) more;
    return at + 2;
  }

  /** False when the runs do not tell all registers. */
  boolean toDense() {
    if (isDense()) {
      return true;
    }
    byte[] registers = new byte[REGISTERS];
    if (!raiseAll(registers)) {
      return false;
    }
    bytes = Arrays.copyOf(Arrays.copyOf(bytes, HEAD), DENSE_LENGTH + SLACK);
    bytes[FORM] = 0;
    length = DENSE_LENGTH;
    for (int i = 0; i < REGISTERS; i++) {
      raiseDense(i, registers[i]);
    }
    return true;
  }

  /** Raises registers to those of this value; false when its runs do not tell all of them. */
  boolean raiseAll(byte[] registers) {
    int at = 0;
    if (isDense()) {
      for (int i = HEAD; i < DENSE_LENGTH; i += 3) {
        int four = bytes[i] & 0xff | (bytes[i + 1] & 0xff) << 8 | (bytes[i + 2] & 0xff) << 16;
        for (int shift = 0; shift < 24; shift += 6, at++) {
          registers[at] = (byte) Math.max(registers[at], four >> shift & 63);
        }
      }
      return true;
    }
    for (int run = HEAD; run < length; run += width(run)) {
      int end = at + count(run);
      int rank = rank(run);
      if (end > REGISTERS) {
        return false;
      }
      for (; at < end; at++) {
        registers[at] = (byte) Math.max(registers[at], rank);
      }
    }
    return at == REGISTERS;
  }

  /** How many elements have left these registers. */
  static long estimate(byte[] registers) {
    int[] ranks = new int[64];
    for (byte rank : registers) {
      ranks[rank]++;
    }
    double all = REGISTERS;
    double sum = all * tau((all - ranks[RANK_BITS + 1]) / all);
    for (int rank = RANK_BITS; rank > 0; rank--) {
      sum = (sum + ranks[rank]) * 0.5;
    }
    sum += all * sigma(ranks[0] / all);
    return Math.round(ALPHA * all * all / sum);
  }

  /** Ertl's correction for registers of the highest rank. */
  private static double tau(double share) {
    if (share == 0 || share == 1) {
      return 0;
    }
    double root = share;
    double part = 1;
    double sum = 1 - share;
    for (double before = -1; before != sum; ) {
      before = sum;
      root = Math.sqrt(root);
      part *= 0.5;
      sum -= (1 - root) * (1 - root) * part;
    }
    return sum / 3;
  }

  /** Ertl's correction for registers of rank 0. */
  private static double sigma(double share) {
    if (share == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double power = share;
    double part = 1;
    double sum = share;
    for (double before = -1; before != sum; ) {
      before = sum;
      power *= power;
      sum += power * part;
      part += part;
    }
    return sum;
  }
}
