package io.pontoon.tests.verify;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.tests.together.Spread;
import java.util.Map;
import java.util.Set;

/**
 * What a run is to be.
 *
 * @param seconds how long clients work while the cluster is broken
 * @param kinds what may happen to it
 * @param rate commands a second of all clients together; 0: as many as they can
 * @param namespaces whether the network is cut by network namespaces, where the system lets us
 * @param severalKeys where the keys lie that some clients more use together
 * @param features what else the run uses and checks
 * @param settings of nodes and routers, besides those that are made small here, so that what seldom
 *     happens happens often
 */
public record Plan(
    int seconds,
    Set<Fault.Kind> kinds,
    int nodes,
    int routers,
    int groups,
    int clients,
    int rate,
    long seed,
    boolean namespaces,
    Spread severalKeys,
    Set<Feature> features,
    Map<String, String> settings) {
  /** The optional parts of a run. */
  public enum Feature {
    /** The cluster starts with one group and splits; {@code groups} then only divides the keys. */
    AUTO_SHARDS,
    /** The cluster is archived, and compared with its restore at the end. */
    ARCHIVE,
    /** A Redis follows a mirror of the archive, and is compared with the cluster at the end. */
    MIRROR,
    /** A standby follows the archive, and is promoted and compared with the cluster at the end. */
    STANDBY,
    /** The nodes get more data than memory. */
    COLD_VALUES,
    /**
     * The processes are in three zones, frames are delayed, and clients that pipeline share their
     * connection among callers.
     */
    DELAY
  }

  /**
   * How long a router tries a command. Shorter than by default: who waits for one group asks none.
   */
  static final int DEADLINE_MILLIS = 2_000;

  /** How long a client waits for a router: longer than that, since the router itself may stall. */
  static final int ANSWER_MILLIS = 3_000;

  private static final Map<String, String> SMALL =
      Map.of(
          "router.deadline", DEADLINE_MILLIS + "ms",
          "wal.segment-bytes", "1mb",
          "wal.max-record-bytes", "256kb",
          "snapshot.after-bytes", "128kb",
          "raft.append-bytes-max", "64kb",
          "raft.log-bytes-max", "128kb");

  /** Where the cluster itself changes, it should do so before the next fault comes. */
  private static final Map<String, String> HASTY =
      Map.of(
          "placement.dead-after",
          "2s",
          "rebalance.group-lingers",
          "1s",
          "rebalance.slots-per-group",
          "32",
          "rebalance.slots-per-second",
          "1000");

  /** Without clients that use keys together. */
  public Plan(
      int seconds,
      Set<Fault.Kind> kinds,
      int nodes,
      int routers,
      int groups,
      int clients,
      int rate,
      long seed,
      boolean namespaces,
      Map<String, String> settings) {
    this(
        seconds,
        kinds,
        nodes,
        routers,
        groups,
        clients,
        rate,
        seed,
        namespaces,
        Spread.NONE,
        Set.of(),
        settings);
  }

  public Plan {
    kinds = Set.copyOf(kinds);
    features = Set.copyOf(features);
    java.util.TreeMap<String, String> all = new java.util.TreeMap<>(SMALL);
    if (kinds.contains(Fault.Kind.MEMBER)) {
      all.putAll(HASTY);
    }
    all.putAll(Growth.settings(features));
    // A node with several lanes also runs all the code of a node with one.
    all.put(NodeConfig.LANES.name(), "2");
    // Pins leave few transactions that span groups, so they are tried with the other slot moves.
    all.put("placement.pins", kinds.contains(Fault.Kind.MEMBER) ? "auto" : "manual");
    if (features.contains(Feature.DELAY)) {
      all.put("fault.command", "on");
    }
    all.putAll(settings);
    settings = java.util.Collections.unmodifiableMap(all);
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** How long a client of this run waits for a router, as {@link #ANSWER_MILLIS}. */
  int answerMillis() throws StartupException {
    int deadline = RouterConfig.DEADLINE.parse(settings.get("router.deadline"), "--set");
    return Math.addExact(deadline, ANSWER_MILLIS - DEADLINE_MILLIS);
  }

  /** The lanes of each node; 0 leaves the number to the node. */
  int lanes() throws StartupException {
    return NodeConfig.LANES.parse(settings.get(NodeConfig.LANES.name()), "--set");
  }

  /** Whether nodes come and go: then one more than asked for joins at the beginning. */
  boolean changesMembers() {
    return kinds.contains(Fault.Kind.MEMBER);
  }
}
