package io.pontoon.common.lua.vm;

import java.nio.charset.StandardCharsets;

/**
 * Counts the steps and the memory of one run. A step is one instruction, or about as much work in a
 * library function. The prices are part of what replicas agree on.
 *
 * <p>Allocations only add to the count. When it passes the limit, a {@link Census} finds what is
 * still reachable, and only that decides. Until the census begins, the count may reach 2.25 times
 * the limit.
 */
public final class Meter {
  /** Bytes for a place that holds a value, with the box of a number. */
  public static final int SLOT = 24;

  /** Bytes for a string, table, function or frame without its contents. */
  public static final int OBJECT = 56;

  /** Keeps every string and array far below the sizes that Java can index. */
  private static final long LIMIT_MAX = 512L << 20;

  private static final int COPIED_BYTES_PER_STEP = 32;
  private static final int SCANNED_BYTES_PER_STEP = 2;

  private final long limit;
  private long steps;
  private long pauseAt;
  private long bytes;
  private long censusAt;
  private long serial;

  /** {@code limit} is in bytes; more than 512 MiB counts as that. */
  public Meter(long limit) {
    this.limit = Math.min(limit, LIMIT_MAX);
    censusAt = this.limit;
  }

  public long steps() {
    return steps;
  }

  /** What the last census found, and all that was allocated since. */
  public long bytes() {
    return bytes;
  }

  public void charge(long count) {
    steps += count;
  }

  /** Charges for bytes that are copied or compared in bulk. */
  public void chargeCopy(long count) {
    steps += count / COPIED_BYTES_PER_STEP;
  }

  /** Charges for bytes, or slots, that are looked at one by one. */
  public void chargeScan(long count) {
    steps += count / SCANNED_BYTES_PER_STEP;
  }

  /** Whether the running frame has to return to the machine now. */
  boolean mustPause() {
    return steps >= pauseAt;
  }

  /**
   * Counts bytes that are about to be allocated, and the steps to fill them.
   *
   * @throws MemoryExceeded when they are too many whatever a census would find
   */
  public void allocate(long count) {
    chargeCopy(count);
    bytes += count;
    if (bytes > censusAt) {
      if (count > limit || bytes > censusAt + limit) {
        throw new MemoryExceeded();
      }
      pauseAt(0);
    }
  }

  public void allocateString(long length) {
    allocate(OBJECT + length);
  }

  public void allocateSlots(long count) {
    allocate(OBJECT + count * SLOT);
  }

  /** A counted part of a string. */
  public String substring(String text, int from, int to) {
    if (to - from == text.length()) {
      return text;
    }
    allocateString(to - from);
    return text.substring(from, to);
  }

  /** A counted string of these bytes. */
  public String string(byte[] from, int offset, int length) {
    allocateString(length);
    return new String(from, offset, length, StandardCharsets.ISO_8859_1);
  }

  /** Has a census taken before the next step. */
  public void requestCensus() {
    censusAt = Math.min(censusAt, bytes - 1);
    pauseAt(0);
  }

  void pauseAt(long step) {
    pauseAt = step;
  }

  boolean isCensusDue() {
    return bytes > censusAt;
  }

  /**
   * The next census is a quarter of the limit away at least, so that a full heap is not walked
   * again and again.
   */
  void endCensus(long reachable) {
    if (reachable > limit) {
      throw new MemoryExceeded();
    }
    bytes = reachable;
    censusAt = Math.max(limit, reachable + limit / 4);
  }

  long nextSerial() {
    return ++serial;
  }
}
