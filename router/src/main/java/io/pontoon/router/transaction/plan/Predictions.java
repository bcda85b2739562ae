package io.pontoon.router.transaction.plan;

import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls that a procedure is expected to make next, with the replies of a trial. A reply holds as
 * long as the procedure has made exactly the expected writes to its keys, so a wrong prediction is
 * never used.
 */
@NullMarked
final class Predictions {
  /** The most consecutive expected reads that the procedure may skip. */
  private static final int SKIPPED_MAX = 8;

  /** The expected calls of each key, in their order. */
  private final Map<ByteBuffer, ArrayDeque<Call>> expected = new HashMap<>();

  /**
   * Adds an expected call and returns it. If the call is a read that repeats the last expected call
   * on its key, nothing is added and that earlier call is returned.
   */
  Call add(Call call) {
    ArrayDeque<Call> first = expected.get(call.keys.getFirst());
    if (!call.spec.isWrite()
        && call.keys.size() == 1
        && first != null
        && first.getLast().isSameAs(call)) {
      return first.getLast();
    }
    for (ByteBuffer key : distinctKeys(call)) {
      expected.computeIfAbsent(key, none -> new ArrayDeque<>(2)).add(call);
    }
    return call;
  }

  /**
   * Must be called for every call that the procedure makes. Returns the matching prediction, if
   * any.
   */
  @Nullable Call take(Call call) {
    if (expected.isEmpty()) {
      return null;
    }
    Call found = call.keys.isEmpty() ? null : find(call);
    if (found != null) {
      for (ByteBuffer key : distinctKeys(call)) {
        ArrayDeque<Call> queue = Objects.requireNonNull(expected.get(key));
        Call removed;
        do {
          removed = queue.removeFirst();
        } while (!removed.equals(found));
      }
    } else if (call.spec.isWrite()) {
      if (call.spec.isOfAllKeys()) {
        expected.clear();
      }
      call.keys.forEach(expected::remove);
    }
    return found;
  }

  private static Collection<ByteBuffer> distinctKeys(Call call) {
    return call.keys.size() == 1 ? call.keys : new LinkedHashSet<>(call.keys);
  }

  /**
   * Returns the expected call that equals {@code call}, provided that it is the next expected call
   * for each of its keys; otherwise null.
   */
  private @Nullable Call find(Call call) {
    Call found = next(call.keys.getFirst(), call::isSameAs);
    for (int i = 1; found != null && i < call.keys.size(); i++) {
      found = next(call.keys.get(i), found::equals);
    }
    return found;
  }

  /**
   * Returns the first expected call for this key that matches; null if there is none, or if an
   * expected write or too many reads precede it.
   */
  private @Nullable Call next(ByteBuffer key, Predicate<Call> matches) {
    ArrayDeque<Call> queue = expected.get(key);
    if (queue == null) {
      return null;
    }
    int skipped = 0;
    for (Call next : queue) {
      if (matches.test(next)) {
        return next;
      }
      if (next.spec.isWrite() || ++skipped > SKIPPED_MAX) {
        break;
      }
    }
    return null;
  }
}
