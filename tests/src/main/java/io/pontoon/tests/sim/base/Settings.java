package io.pontoon.tests.sim.base;

import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.together.Spread;
import java.util.Collections;
import java.util.Set;

/**
 * What the caller wants of its worlds.
 *
 * @param groups groups, the meta group among them
 * @param safetyNanos how long faults may happen; 0: drawn, some seconds to a minute
 * @param levels whether some clients choose how strong their reads are; all else of a world, and
 *     its whole history when this is off, is the same as without
 * @param nodesServe whether nodes, too, take clients, on the threads that own the keys
 * @param expiring whether there are clients more, that use keys which expire, use elements of
 *     collections, or scan; when this is off, all is the same as without
 * @param spread whether there are clients more, that work on several keys at once; likewise
 * @param workers the number of additional clients that send blocking commands; likewise, and only
 *     worlds with some have {@linkplain FaultKind#STALL stalls}
 * @param pipelines the order that additional clients, which send pipelines, must see; with {@code
 *     NONE} there are no such clients. Worlds with them have stalls too
 */
public record Settings(
    int nodes,
    int routers,
    int clients,
    int groups,
    long safetyNanos,
    Set<FaultKind> faults,
    boolean levels,
    boolean nodesServe,
    boolean expiring,
    Spread spread,
    int workers,
    ConnectionOrder pipelines) {
  /** The kinds that a world with {@link FaultKind#OUTAGES} may have. */
  public static final Set<FaultKind> OUTAGES_ALLOW =
      Collections.unmodifiableSet(FaultKind.parse("outages,packed-leaders,users,messages,tiering"));

  /** Five nodes, two routers, a dozen clients, four groups; short worlds. */
  public static final Settings STANDARD = new Settings(5, 2, 12, 4, 0, FaultKind.borne());

  /** The same for some seconds only, where many worlds are wanted soon. */
  public static final Settings SHORT = new Settings(5, 2, 12, 4, 4_000_000_000L, FaultKind.borne());

  /** The same with nodes for three replicas of a group, of which a follower's question decides. */
  public static final Settings OF_THREE =
      new Settings(3, 2, 12, 4, 4_000_000_000L, FaultKind.borne());

  /** Rejects the options whose checks contradict each other. */
  public Settings {
    if (faults.contains(FaultKind.MAXMEMORY)
        && !Collections.disjoint(faults, FaultKind.memoryPressure())) {
      throw new IllegalArgumentException(
          "maxmemory forbids evictions and refusals; leave out it or the faults that cause them");
    }
    if (!faults.contains(FaultKind.TIERING)
        && !Collections.disjoint(faults, FaultKind.ofColdFiles())) {
      throw new IllegalArgumentException("only nodes with tiering have cold files; add tiering");
    }
    if (faults.contains(FaultKind.OUTAGES) && (nodes < 3 || !OUTAGES_ALLOW.containsAll(faults))) {
      throw new IllegalArgumentException(
          "outages needs three nodes, and allows only " + FaultKind.words(OUTAGES_ALLOW));
    }
    boolean needsEveryKey =
        spread != Spread.NONE
            || workers > 0
            || pipelines != ConnectionOrder.NONE
            || !Collections.disjoint(
                faults, Set.of(FaultKind.ARCHIVE, FaultKind.SEARCH, FaultKind.MESSAGES));
    if (faults.contains(FaultKind.ALLKEYS_EVICTION) && needsEveryKey) {
      throw new IllegalArgumentException(
          "allkeys-eviction needs --workers 0, and no several keys, pipelines, archive, search or"
              + " messages, whose checks count on every key");
    }
  }

  /** Of clients that say nothing of levels. */
  public Settings(
      int nodes, int routers, int clients, int groups, long safetyNanos, Set<FaultKind> faults) {
    this(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        false,
        false,
        false,
        Spread.NONE,
        0,
        ConnectionOrder.NONE);
  }

  /**
   * The standard world in which these faults alone may happen: what they find, they find soon.
   *
   * @param faults by their names with commas between, see {@link FaultKind#parse}
   * @param seconds of simulated time in which they may
   */
  public static Settings narrow(String faults, int seconds) {
    return new Settings(
        STANDARD.nodes,
        STANDARD.routers,
        STANDARD.clients,
        STANDARD.groups,
        seconds * 1_000_000_000L,
        FaultKind.parse(faults));
  }

  /** Whether it is the cluster that users get by default: three nodes, and one group at first. */
  public boolean isDefaultCluster() {
    return nodes == 3
        && groups == 2
        && faults.containsAll(Set.of(FaultKind.AUTO_SHARDS, FaultKind.PACKED_LEADERS));
  }

  /** The same, of clients that choose how strong their reads are. */
  public Settings withLevels() {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        true,
        nodesServe,
        expiring,
        spread,
        workers,
        pipelines);
  }

  /** The same, with clients at the nodes, too. */
  public Settings withClientsOfNodes() {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        levels,
        true,
        expiring,
        spread,
        workers,
        pipelines);
  }

  /** The same, and some clients more that use keys which expire, and elements of collections. */
  public Settings withExpiring() {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        levels,
        nodesServe,
        true,
        spread,
        workers,
        pipelines);
  }

  /** The same, and some clients more that work on several keys at once, which lie there. */
  public Settings with(Spread keys) {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        levels,
        nodesServe,
        expiring,
        keys,
        workers,
        pipelines);
  }

  /** The same with this many queue workers, and producers for them. */
  public Settings withWorkers(int count) {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        levels,
        nodesServe,
        expiring,
        spread,
        count,
        pipelines);
  }

  /** The same with clients that send pipelines, which must keep this order. */
  public Settings withPipelines(ConnectionOrder order) {
    return new Settings(
        nodes,
        routers,
        clients,
        groups,
        safetyNanos,
        faults,
        levels,
        nodesServe,
        expiring,
        spread,
        workers,
        order);
  }
}
