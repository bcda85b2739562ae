package io.pontoon.node.replica;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.node.command.KeyCounts;
import io.pontoon.node.replica.batch.ReadKind;

/** Metrics of all replicas of one lane together; written by the lane's thread only. */
public record ReplicaMeters(
    SingleWriterHistogram commit,
    SingleWriterHistogram applyBatch,
    SingleWriterCounter proposals,
    SingleWriterCounter refused,
    SingleWriterCounter elections,
    SingleWriterCounter leaderChanges,
    SingleWriterHistogram slotFreeze,
    SingleWriterCounter slotsMigrated,
    SingleWriterCounter slotBytes,
    SingleWriterCounter scriptEffects,
    Reads reads,
    Keys keys) {
  public static ReplicaMeters of(Metrics metrics) {
    return new ReplicaMeters(
        metrics.histogram(MetricName.COMMIT),
        metrics.histogram(MetricName.APPLY_BATCH),
        metrics.counter(MetricName.PROPOSALS),
        metrics.counter(MetricName.PROPOSALS_REFUSED),
        metrics.counter(MetricName.ELECTIONS),
        metrics.counter(MetricName.LEADER_CHANGES),
        metrics.histogram(MetricName.SLOT_FREEZE),
        metrics.counter(MetricName.SLOTS_MIGRATED, MetricName.SLOTS_GIVEN),
        metrics.counter(MetricName.SLOT_BYTES),
        metrics.counter(MetricName.SCRIPT_EFFECTS),
        Reads.of(metrics),
        new Keys(
            metrics.counter(MetricName.KEYSPACE_HITS),
            metrics.counter(MetricName.KEYSPACE_MISSES),
            metrics.counter(MetricName.KEYS_EXPIRED),
            metrics.counter(MetricName.KEYS_EVICTED),
            metrics.counter(MetricName.FIELDS_EXPIRED)));
  }

  /** What has become of keys; the rest is 0. Any thread. */
  public NodeData keysSoFar() {
    return new NodeData(
        keys.hits.value(),
        keys.misses.value(),
        keys.expired.value(),
        keys.evicted.value(),
        0,
        0,
        0,
        0,
        keys.expiredFields.value());
  }

  /**
   * What commands found; {@code expired} and {@code evicted} count at leaders only, as all replicas
   * lose the same keys.
   */
  record Keys(
      SingleWriterCounter hits,
      SingleWriterCounter misses,
      SingleWriterCounter expired,
      SingleWriterCounter evicted,
      SingleWriterCounter expiredFields) {
    /** Takes over what was counted since the last call; {@code counts} may be null. */
    void add(KeyCounts counts, boolean leads) {
      if (counts != null) {
        hits.add(counts.hits());
        misses.add(counts.misses());
        expired.add(leads ? counts.expiredKeys() : 0);
        evicted.add(leads ? counts.evictedKeys() : 0);
        expiredFields.add(leads ? counts.expiredFields() : 0);
        counts.clear();
      }
    }
  }

  /**
   * Metrics of reads: what proving them costs, and how many are served, by which kind and by leader
   * or follower.
   *
   * @param readIndexRequests ReadIndex requests that followers sent to their leaders, each for all
   *     waiting reads
   * @param rounds that leaders began, each for all waiting reads
   */
  record Reads(
      SingleWriterCounter readIndexRequests,
      SingleWriterCounter rounds,
      SingleWriterCounter[] byLeader,
      SingleWriterCounter[] byFollower) {
    static Reads of(Metrics metrics) {
      return new Reads(
          metrics.counter(MetricName.READ_INDEX_REQUESTS, MetricName.READ_QUESTIONS),
          metrics.counter(MetricName.READ_INDEX_ROUNDS, MetricName.READ_ROUNDS),
          served(metrics, "leader"),
          served(metrics, "follower"));
    }

    private static SingleWriterCounter[] served(Metrics metrics, String role) {
      ReadKind[] kinds = ReadKind.values();
      SingleWriterCounter[] counters = new SingleWriterCounter[kinds.length];
      for (ReadKind kind : kinds) {
        counters[kind.ordinal()] =
            metrics.counter(MetricName.REPLICA_READS, kind.word() + "," + role);
      }
      return counters;
    }

    void served(ReadKind kind, boolean leads, int commands) {
      (leads ? byLeader : byFollower)[kind.ordinal()].add(commands);
    }
  }
}
