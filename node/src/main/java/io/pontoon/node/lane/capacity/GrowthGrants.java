package io.pontoon.node.lane.capacity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The claims on this node's room, which are granted in the order of their arrival. Guarded by the
 * lock of {@link GrowthClaims}.
 */
@NullMarked
final class GrowthGrants {
  /** A withdrawn claim counts this long, until its data has been applied here and measured. */
  private static final long LINGER_NANOS = 500_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  /** A claim of one of the asking node's groups. */
  record Ask(long id, long bytes) {
    private boolean covers(Ask later) {
      return id == later.id && bytes >= later.bytes;
    }
  }

  private static final class Grant {
    final int node;
    Ask ask;
    boolean isGranted;
    long endsAt = NEVER;

    Grant(int node, Ask ask) {
      this.node = node;
      this.ask = ask;
    }
  }

  private final List<Grant> queue = new ArrayList<>();
  private volatile long grantedBytes;
  private volatile boolean isContended;

  /** Sets all that a node asks for. A claim may shrink, and the others are withdrawn. */
  void asked(int node, List<Ask> asks, long now) {
    List<Ask> added = new ArrayList<>(asks);
    for (Grant each : queue) {
      if (each.node != node || each.endsAt != NEVER) {
        continue;
      }
      Optional<Ask> same = added.stream().filter(each.ask::covers).findFirst();
      if (same.isPresent()) {
        each.ask = same.get();
        added.remove(each.ask);
      } else {
        each.endsAt = each.isGranted ? now + LINGER_NANOS : now;
      }
    }
    added.forEach(ask -> queue.add(new Grant(node, ask)));
  }

  /**
   * Grants the claims that fit, and returns whether there was one. A claim that exceeds the room by
   * itself is granted when it is alone, because apply decides on its write.
   */
  boolean grant(long room, long now) {
    queue.removeIf(each -> each.endsAt <= now);
    boolean hasGranted = false;
    long sum = 0;
    for (Grant each : queue) {
      long bytes = Math.max(0, each.ask.bytes);
      if (!each.isGranted && sum > 0 && bytes > room - sum) {
        break;
      }
      hasGranted |= !each.isGranted;
      each.isGranted = true;
      sum += bytes;
    }
    grantedBytes = sum;
    isContended = !queue.isEmpty() && !queue.getLast().isGranted;
    return hasGranted;
  }

  List<Ask> grantedTo(int node) {
    return queue.stream()
        .filter(each -> each.node == node && each.isGranted && each.endsAt == NEVER)
        .map(each -> each.ask)
        .toList();
  }

  /** Whether a claim waits. Needs no lock. */
  boolean isContended() {
    return isContended;
  }

  /** Needs no lock. */
  long grantedBytes() {
    return grantedBytes;
  }
}
