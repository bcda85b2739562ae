package io.pontoon.router.cluster;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterSurvey.Sighting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a router from serving the wrong one of two clusters that {@code cluster.nodes} leads to.
 *
 * <p>A router cannot tell a cluster that an empty node has founded by accident from a deliberate
 * replacement, so it never chooses. It refuses to start if it sees two clusters. If the second one
 * appears later, the router stops serving only if its own cluster has taken over an address of that
 * one. A stale entry of the list that leads to an unrelated cluster must not cause an outage.
 */
@NullMarked
public final class ClusterGuard {
  private static final Logger log = LoggerFactory.getLogger(ClusterGuard.class);
  private static final long PERIOD_NANOS = 3_000_000_000L;

  private static final String REMEDY =
      "stop the nodes of the wrong cluster or remove them from cluster.nodes, and restart this"
          + " router";

  /** The error for clients. It has no addresses, because they need not have logged in. */
  private static final String REFUSAL =
      "CLUSTERDOWN cluster.nodes leads to two clusters, which the router's log names; "
          + REMEDY
          + "; not executed";

  private final PeerNetwork network;
  private final Scheduler loop;
  private final Hello self;
  private final List<HostPort> places;

  /** {@code network} must link with nodes of any cluster ID. */
  public ClusterGuard(PeerNetwork network, Scheduler loop, Hello self, List<NodeAddress> nodes) {
    this.network = network;
    this.loop = loop;
    this.self = self;
    this.places =
        nodes.stream().map(node -> new HostPort(node.host(), node.port())).distinct().toList();
  }

  /**
   * Returns the ID of the only cluster that answers, or 0 if none does. It blocks for at most a
   * survey's deadline, and so must not be called on the loop.
   *
   * @throws StartupException if several clusters answer
   */
  public long requireOneCluster() throws StartupException {
    if (places.size() == 1 && !ClusterSurvey.isName(places.getFirst())) {
      return 0;
    }
    CompletableFuture<List<Sighting>> result = new CompletableFuture<>();
    loop.execute(
        () -> new ClusterSurvey(loop, null, result::complete).start(network, self, places));
    Map<Long, ClusterMap> clusters = new TreeMap<>();
    result.join().forEach(each -> clusters.put(each.map().clusterId(), each.map()));
    clusters.remove(0L); // A cluster has no ID for a moment after its first start.
    if (clusters.size() > 1) {
      throw StartupException.configuration(conflict(List.copyOf(clusters.values())));
    }
    return clusters.keySet().stream().findFirst().orElse(0L);
  }

  /**
   * Surveys the addresses that the router's map lacks regularly, until there is a conflict.
   *
   * @param refuse gets the error that clients must get from then on
   */
  public void watch(Supplier<@Nullable ClusterMap> maps, Consumer<String> refuse) {
    loop.schedule(
        () -> {
          ClusterMap own = maps.get();
          if (own == null) {
            watch(maps, refuse);
            return;
          }
          Consumer<List<Sighting>> judge =
              sightings -> {
                ClusterMap displaced = displacedBy(own, sightings);
                if (displaced == null) {
                  watch(maps, refuse);
                } else {
                  log.error("this router stops serving: {}", conflict(List.of(own, displaced)));
                  refuse.accept(REFUSAL);
                }
              };
          List<HostPort> unknown = places.stream().filter(place -> !has(own, place)).toList();
          new ClusterSurvey(loop, own, judge).start(network, self, unknown);
        },
        PERIOD_NANOS);
  }

  /**
   * Returns the map of another cluster that has a member at an address of {@code own}, and that
   * still runs elsewhere; null if there is none.
   */
  static @Nullable ClusterMap displacedBy(ClusterMap own, List<Sighting> sightings) {
    for (Sighting each : sightings) {
      ClusterMap other = each.map();
      NodeInfo node = other.node(each.node());
      if (own.clusterId() != 0
          && other.clusterId() != 0
          && other.clusterId() != own.clusterId()
          && node != null
          && !has(own, address(node))
          && other.nodes().stream().anyMatch(member -> has(own, address(member)))) {
        return other;
      }
    }
    return null;
  }

  private static boolean has(ClusterMap map, HostPort place) {
    return map.nodes().stream().anyMatch(node -> address(node).equals(place));
  }

  private static HostPort address(NodeInfo node) {
    return new HostPort(node.host(), node.port());
  }

  private static String conflict(List<ClusterMap> clusters) {
    return clusters.stream()
        .map(map ->
            "ID %x on %s"
                .formatted(
                    map.clusterId(),
                    map.nodes().stream().limit(5).map(ClusterGuard::address).toList()))
        .collect(
            Collectors.joining(
                " and ",
                "cluster.nodes leads to different clusters of one name, ",
                "; "
                    + REMEDY
                    + ". A node that has founded a cluster after losing its data rejoins when it is"
                    + " wiped and started with the others in cluster.seeds"));
  }
}
