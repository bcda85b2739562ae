package io.pontoon.tests.together;

import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Represents the expiry of keys in a history whose checker knows only lists. A key's expiry becomes
 * a transaction of its own, at an unknown time, which appends to an extra list for that key. A read
 * that finds the key sees that list empty, and a read that misses the key sees the appended
 * element. So the checker can order the two reads, and compare that order with a pipeline's.
 */
@NullMarked
final class Leases {
  /** For each key, when its only write was acknowledged. */
  private final Map<String, Long> acknowledged = new HashMap<>();

  private int expiredReads;

  private static String expiryOf(String key) {
    return key + "/expiry";
  }

  /** The expiry of a key whose write was sent at this time. */
  static Transaction expiry(int client, String key, long sent) {
    List<Step> steps = List.of(new Append(expiryOf(key), expiryOf(key), 0));
    return new Transaction(client, steps, sent, Operation.NEVER, Fate.UNKNOWN, key + " expires");
  }

  void written(String key, long now) {
    acknowledged.put(key, now);
  }

  /**
   * The history steps for a read of an expiring key. A nil reply gives no steps if the key's write
   * was not acknowledged before the read was sent, because nil then does not prove an expiry.
   */
  List<Step> steps(Read read, long sent) {
    String expiry = expiryOf(read.key());
    if (!read.seen().isEmpty()) {
      return List.of(read, new Read(expiry, List.of()));
    }
    if (acknowledged.getOrDefault(read.key(), Long.MAX_VALUE) >= sent) {
      return List.of();
    }
    expiredReads++;
    return List.of(new Read(expiry, List.of(expiry)));
  }

  int expiredReads() {
    return expiredReads;
  }
}
