package io.pontoon.node.replica;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.KeyUse;
import io.pontoon.node.store.Keyspace;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a leader which keys were read on its followers. Those reads are not in the log, so the
 * leader would otherwise report idle times that are too long. Followers report each key that they
 * read, at most once per second. If reporting fails or would cost too much, the leader treats all
 * keys as used. Owned by the replica's lane.
 */
@NullMarked
final class ReplicaUses implements KeyUse.Listener {
  private static final long SECOND_NANOS = 1_000_000_000;

  /**
   * The most bytes of key names that a follower reports per second, which is a few thousand keys.
   */
  private static final int BUDGET_BYTES = 128 << 10;

  private static final int KEY_OVERHEAD_BYTES = 32;

  /**
   * After a follower has reported that any key may have been used, the leader treats all keys as
   * used for this long: the rest of the follower's one-second period, plus the network delay.
   */
  private static final long COVERED_MILLIS = 2_000;

  private static final byte[] ALL_KEYS = {};

  private final Replica replica;
  private final ReplicaHost host;
  private final ByteWriter keys = new ByteWriter(0);

  /** The replicas whose nodes are unreachable. */
  private final Set<Integer> unheard = new TreeSet<>();

  private long secondBegan;
  private long spentBytes;
  private boolean owesAllKeys;

  /**
   * Whether this follower has served reads. A link failure may lose the reports of those reads, so
   * the follower then reports all keys as used.
   */
  private boolean hasServed;

  /**
   * Whether any follower has reported reads to this leader. If so, the leader assumes that an
   * unreachable follower may be serving reads too.
   */
  private boolean hasReports;

  ReplicaUses(Replica replica, ReplicaHost host) {
    this.replica = replica;
    this.host = host;
  }

  private @Nullable Keyspace keyspace() {
    return replica.machine() instanceof KeyspaceStateMachine machine ? machine.keyspace() : null;
  }

  /** Called when the replica has a new state machine, role or leader. */
  void changed() {
    hasReports = false;
    review();
    repeatLostReports();
  }

  /** Called when the node of another replica becomes reachable or unreachable. */
  void onNode(int other, boolean isHeard) {
    if (isHeard ? unheard.remove(other) : unheard.add(other)) {
      review();
      if (isHeard && other == leader()) {
        repeatLostReports();
      }
    }
  }

  private int leader() {
    return replica.softState() == null ? 0 : replica.softState().leader();
  }

  private void review() {
    Keyspace keyspace = keyspace();
    if (keyspace != null) {
      boolean missesReports =
          hasReports
              && replica.info().replicas().stream().anyMatch(each -> unheard.contains(each.id()));
      long now = replica.leads() ? replica.stampNow() : 0;
      keyspace.use().unseen().ongoing(!replica.leads() || missesReports, now);
    }
  }

  private void repeatLostReports() {
    if (hasServed && leader() != 0) {
      hasServed = false;
      send(ALL_KEYS);
    }
  }

  /** Called before plain reads are served. */
  void beforeReads() {
    Keyspace keyspace = keyspace();
    if (keyspace != null && !replica.leads()) {
      keyspace.use().listener(this);
      if (replica.now() - secondBegan >= SECOND_NANOS || spentBytes == 0) {
        secondBegan = replica.now();
        spentBytes = 0;
      }
    }
  }

  @Override
  public void used(byte[] key, int offset, int length) {
    hasServed = true;
    if (spentBytes <= BUDGET_BYTES) {
      spentBytes += length + KEY_OVERHEAD_BYTES;
      owesAllKeys = spentBytes > BUDGET_BYTES;
      if (!owesAllKeys) {
        keys.putSized(key, offset, length);
      }
    }
  }

  /**
   * Sends the report in the same cycle as the replies, so that it precedes the clients' next
   * commands.
   */
  void afterReads() {
    Keyspace keyspace = keyspace();
    if (keyspace != null) {
      keyspace.use().listener(null);
    }
    if (keys.length() > 0) {
      send(keys.toBytes());
      keys.shrink();
    }
    if (owesAllKeys) {
      owesAllKeys = false;
      send(ALL_KEYS);
    }
  }

  private void send(byte[] used) {
    if (leader() != 0
        && !replica.leads()
        && replica.clusterVersion() >= ClusterVersion.REPORTED_READS) {
      host.send(replica, new UsedKeys(leader(), used));
    }
  }

  /**
   * Takes a follower's report.
   *
   * @throws IllegalArgumentException if it is damaged
   */
  void receive(UsedKeys report) {
    Keyspace keyspace = keyspace();
    if (keyspace == null || report.to() != replica.replica()) {
      return;
    }
    if (!hasReports) {
      hasReports = true;
      review();
    }
    long now = replica.stampNow();
    if (report.keys().length == 0) {
      keyspace.use().unseen().until(now + COVERED_MILLIS);
    }
    ByteReader reader = new ByteReader(report.keys(), 0, report.keys().length);
    while (reader.hasMore()) {
      int length = reader.nextLength();
      long entry = keyspace.find(report.keys(), reader.skip(length), length, Long.MIN_VALUE);
      if (entry != Keyspace.ABSENT) {
        keyspace.use().usedElsewhere(entry, now);
      }
    }
  }
}
