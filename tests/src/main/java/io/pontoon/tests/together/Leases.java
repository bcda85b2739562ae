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
 * Puts the expiry of keys into a history of lists. Each expiry is a transaction of its own at an
 * unknown time, which appends to a separate list for that key. A read that finds the key is
 * therefore ordered before one that misses it, even if only a pipeline's order says which was
 * first.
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

  /** The steps of a read. A nil reply has none if the key may not have been written yet. */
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
