package io.pontoon.router.transaction.plan;

import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls that a procedure is expected to make next, each on one key, with the replies of a trial. A
 * reply holds as long as the procedure has made exactly the expected writes to that key, so a wrong
 * prediction is never used.
 */
@NullMarked
final class Predictions {
  /** So many expected reads may be left out in a row. */
  private static final int SKIPPED_MAX = 8;

  /** By key, in their order. */
  private final Map<ByteBuffer, ArrayDeque<Call>> expected = new HashMap<>();

  /** Returns false for a read that only repeats the call before it. */
  boolean add(Call call) {
    ArrayDeque<Call> queue =
        expected.computeIfAbsent(call.keys.getFirst(), none -> new ArrayDeque<>(2));
    if (!call.spec.isWrite() && !queue.isEmpty() && queue.getLast().isSameAs(call)) {
      return false;
    }
    queue.add(call);
    return true;
  }

  /** Must be told every call that the procedure makes. Returns the expected one, if it is one. */
  @Nullable Call take(Call call) {
    if (expected.isEmpty()) {
      return null;
    }
    Call found = call.keys.size() == 1 ? find(call) : null;
    if (found == null && call.spec.isWrite()) {
      if (call.spec.isOfAllKeys()) {
        expected.clear();
      }
      call.keys.forEach(expected::remove);
    }
    return found;
  }

  private @Nullable Call find(Call call) {
    ArrayDeque<Call> queue = expected.get(call.keys.getFirst());
    if (queue == null) {
      return null;
    }
    int skipped = 0;
    for (Call next : queue) {
      if (next.isSameAs(call)) {
        for (int i = 0; i <= skipped; i++) {
          queue.removeFirst();
        }
        return next;
      }
      if (next.spec.isWrite() || ++skipped > SKIPPED_MAX) {
        break;
      }
    }
    return null;
  }
}
