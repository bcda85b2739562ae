package io.pontoon.node.lane.capacity;

import io.pontoon.common.config.choice.EvictionPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds peers whose eviction policy differs from this node's. Only leaders evict, so such a mistake
 * would otherwise show only when a failover deletes keys. Thread-safe.
 */
@NullMarked
public final class PolicyComparison {
  /** Policies differ briefly while a {@code CONFIG SET} reaches the nodes. */
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private static final List<EvictionPolicy> POLICIES = List.of(EvictionPolicy.values());

  private record Difference(
      EvictionPolicy own, EvictionPolicy theirs, long since, boolean isReported) {}

  private final Map<Integer, Difference> differences = new HashMap<>();
  private volatile @Nullable EvictionPolicy policy;

  void setOwn(EvictionPolicy own) {
    policy = own;
  }

  /** This node's policy as heartbeats carry it: its position from 1, or 0 before the first tick. */
  public int code() {
    EvictionPolicy own = policy;
    return own == null ? 0 : POLICIES.indexOf(own) + 1;
  }

  /** Takes a peer's {@link #code}, and returns a warning once for each lasting difference. */
  public synchronized Optional<String> compare(int node, int code, long now) {
    EvictionPolicy own = policy;
    if (own == null || code < 1 || code > POLICIES.size() || POLICIES.get(code - 1) == own) {
      differences.remove(node);
      return Optional.empty();
    }
    EvictionPolicy theirs = POLICIES.get(code - 1);
    Difference known = differences.get(node);
    if (known == null || known.own != own || known.theirs != theirs) {
      differences.put(node, new Difference(own, theirs, now, false));
    } else if (!known.isReported && now - known.since >= PATIENCE_NANOS) {
      differences.put(node, new Difference(own, theirs, known.since, true));
      return Optional.of(warning(node, own, theirs));
    }
    return Optional.empty();
  }

  private static String warning(int node, EvictionPolicy own, EvictionPolicy theirs) {
    return ("node %d has the eviction policy %s, and this node has %s. A leader evicts by its own"
            + " policy, so a failover can delete keys. Give all nodes the same memory.policy, or"
            + " run CONFIG SET maxmemory-policy")
        .formatted(node, theirs.word(), own.word());
  }
}
