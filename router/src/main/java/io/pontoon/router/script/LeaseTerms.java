package io.pontoon.router.script;

import io.pontoon.common.command.CatalogKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The lengths of leases on one value of the {@link CatalogKey}, which are stored in the two highest
 * bytes of its version. Each byte is a bit set whose highest bit counts, so that concurrent
 * requests can only lengthen a lease. Both are 0 before cluster version 11.
 *
 * @param granted the length of a lease on this value
 * @param inherited the length of the longest lease on an earlier value that may still be running
 */
@NullMarked
record LeaseTerms(int granted, int inherited) {
  /** The shortest lease, and what each further bit adds to it. */
  private static final long STEP_NANOS = 100_000_000;

  private static final int GRANTED_SHIFT = 56;
  private static final int INHERITED_SHIFT = 48;

  static LeaseTerms of(long version) {
    return new LeaseTerms(
        (int) (version >>> GRANTED_SHIFT), (int) (version >>> INHERITED_SHIFT) & 0xff);
  }

  /** Returns the version with these terms in place of its own. */
  long storeIn(long version) {
    long count = version & ((1L << INHERITED_SHIFT) - 1);
    return ((long) granted << GRANTED_SHIFT) | ((long) inherited << INHERITED_SHIFT) | count;
  }

  long leaseNanos() {
    return nanos(granted);
  }

  /** When all leases have ended, even by a clock whose rate differs by a quarter. */
  long expiryNanos() {
    return nanos(granted | inherited) * 5 / 4;
  }

  /**
   * The terms of the next value. Its leases are short until a router asks again, so a distant
   * router that has left does not slow down changes forever.
   *
   * @param isSettled whether all leases on values before this one are known to have ended
   */
  LeaseTerms next(boolean isSettled) {
    return new LeaseTerms(0, isSettled ? granted : granted | inherited);
  }

  /** The terms with the shortest lease of at least this length, or else with the longest. */
  static LeaseTerms covering(long nanos) {
    int bits = Math.clamp(Math.ceilDiv(nanos, STEP_NANOS) - 1, 0, Byte.SIZE);
    return new LeaseTerms((1 << bits) >> 1, 0);
  }

  /** The arguments of a BITFIELD that grants this lease, and pads a new key to a whole header. */
  List<byte[]> request() {
    int bit = (Long.BYTES + 1) * Byte.SIZE - 1 - Integer.numberOfTrailingZeros(granted);
    String operations = "SET u1 " + bit + " 1 INCRBY u8 #" + (CatalogKey.HEADER - 1) + " 0";
    return Stream.concat(
            Stream.of(CatalogKey.name()),
            Stream.of(operations.split(" ")).map(word -> word.getBytes(StandardCharsets.US_ASCII)))
        .toList();
  }

  private static long nanos(int bits) {
    return STEP_NANOS * (1 + Integer.SIZE - Integer.numberOfLeadingZeros(bits));
  }
}
