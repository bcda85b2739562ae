package io.pontoon.node.lane.capacity;

import io.pontoon.node.replica.machine.KeyRanks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the keys of all groups on this node for eviction. Only a group's leader knows which keys
 * are read, so leaders post samples of their keys' ranks here. Node heartbeats carry these samples
 * and each node's {@link EvictionDemand}. Thread-safe.
 */
@NullMarked
public final class EvictionBoard {
  /** The ranks of a group, as heartbeats carry them. */
  public record Sample(int group, KeyRanks ranks) {}

  private record Dated<T>(T value, long at) {}

  /** Samples and demands that were not renewed for this long are ignored. */
  private static final long FRESH_NANOS = 1_500_000_000L;

  /** Eviction waits this long for the samples of all groups; older builds send none. */
  private static final long PATIENCE_NANOS = 750_000_000L;

  /** Leaders keep sampling for this long after a node has fallen below its limit. */
  private static final long LINGER_NANOS = 10_000_000_000L;

  /**
   * How long a computed demand is reused, so that lanes which tick at about the same time share it.
   */
  private static final long PLAN_NANOS = 5_000_000;

  private final Map<Integer, Dated<KeyRanks>> samples = new TreeMap<>();
  private final Map<Integer, Sample> unsent = new TreeMap<>();
  private final Map<Integer, Dated<EvictionDemand>> demands = new HashMap<>();
  private final Map<Integer, AssumedLimit> assumedLimits = new HashMap<>();
  private final PolicyComparison policies = new PolicyComparison();
  private Set<Integer> hosted = Set.of();
  private EvictionDemand own = EvictionDemand.NONE;
  private long wantedSince;
  private long exceededAt;

  /** Whether no node wants samples; lanes check it without the lock. */
  private volatile boolean idle = true;

  /** The {@link EvictionTerms#limit} of the last tick. */
  private volatile long limit;

  /** Sets the data groups that have a replica on this node. */
  synchronized void hosts(Set<Integer> groups) {
    hosted = groups;
    samples.keySet().retainAll(groups);
    unsent.keySet().retainAll(groups);
  }

  public PolicyComparison policies() {
    return policies;
  }

  public boolean isIdle() {
    return idle;
  }

  /** Recomputes how much eviction this node requests from its groups. Called at every tick. */
  public void plan(long excessBytes, EvictionTerms terms, long now) {
    limit = terms.limit();
    policies.setOwn(terms.policy());
    if (excessBytes > 0 || !idle) {
      renew(excessBytes, terms, now);
    }
  }

  private synchronized void renew(long excessBytes, EvictionTerms terms, long now) {
    samples.values().removeIf(each -> now - each.at() > FRESH_NANOS);
    demands.values().removeIf(each -> now - each.at() > FRESH_NANOS);
    if (excessBytes <= 0) {
      boolean lingers = own.wantsRanks() && now - exceededAt < LINGER_NANOS;
      own = lingers ? EvictionDemand.RANKS_ONLY : EvictionDemand.NONE;
    } else if (own.billionths() == 0 || now - exceededAt >= PLAN_NANOS) {
      wantedSince = own.wantsRanks() ? wantedSince : now;
      exceededAt = now;
      List<KeyRanks> ranks = samples.values().stream().map(Dated::value).toList();
      own =
          ranks.size() < hosted.size() && isPatient(now)
              ? EvictionDemand.RANKS_ONLY
              : EvictionDemand.of(ranks, excessBytes, terms);
    }
    idle = !own.wantsRanks() && demands.isEmpty();
  }

  private boolean isPatient(long now) {
    return !own.wantsRanks() || now - wantedSince < PATIENCE_NANOS;
  }

  /**
   * Whether this node can expect a group's leader on another node to evict keys. It can if the
   * leader's sample has keys, or if the leader's first sample is still awaited.
   */
  public synchronized boolean expectsEviction(int group, long now) {
    Dated<KeyRanks> sample = samples.get(group);
    return sample == null ? isPatient(now) : sample.value().size() > 0;
  }

  /** Records the sample of a group that this node leads. */
  public synchronized void post(int group, KeyRanks ranks, long now) {
    samples.put(group, new Dated<>(ranks, now));
    unsent.put(group, new Sample(group, ranks));
  }

  public synchronized KeyRanks ranksOf(int group) {
    Dated<KeyRanks> sample = samples.get(group);
    return sample == null ? KeyRanks.NONE : sample.value();
  }

  public synchronized EvictionDemand own() {
    return own;
  }

  public synchronized EvictionDemand demandOf(int node) {
    Dated<EvictionDemand> demand = demands.get(node);
    return demand == null ? EvictionDemand.NONE : demand.value();
  }

  /** The samples that were posted since the last call, for the next heartbeats. */
  public synchronized List<Sample> takeUnsent() {
    List<Sample> taken = new ArrayList<>(unsent.values());
    unsent.clear();
    return taken;
  }

  /** Records the demand and samples from another node's heartbeat. */
  public synchronized void told(int node, EvictionDemand demand, List<Sample> theirs, long now) {
    long assumed = assumedLimits.computeIfAbsent(node, _ -> new AssumedLimit()).next(limit, now);
    if (demand.wantsRanks()) {
      demands.put(node, new Dated<>(demand.orWithLimit(assumed), now));
      idle = false;
    } else {
      demands.remove(node);
    }
    for (Sample sample : theirs) {
      if (hosted.contains(sample.group())) {
        samples.put(sample.group(), new Dated<>(sample.ranks(), now));
      }
    }
  }
}
