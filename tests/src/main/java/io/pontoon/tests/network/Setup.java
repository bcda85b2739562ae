package io.pontoon.tests.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The machines of a {@link ProductionCluster}.
 *
 * @param nodes the founders, one on each host; consecutive hosts share one of three zones
 * @param link every link between two hosts
 * @param sync how long a sync takes
 * @param settings lines {@code name: value} that the nodes have besides those of the guide
 */
@NullMarked
public record Setup(int nodes, Link link, Duration sync, boolean isIpv6, List<String> settings) {
  public static final int ZONES = 3;

  /** The guide's three machines, 1 ms apart, with syncs of 2 ms. */
  public static final Setup THREE_MACHINES =
      new Setup(3, Link.of(Duration.ofMillis(1)), Duration.ofMillis(2), false, List.of());

  public Setup withNodes(int count) {
    return new Setup(count, link, sync, isIpv6, settings);
  }

  public Setup withLink(Link other) {
    return new Setup(nodes, other, sync, isIpv6, settings);
  }

  public Setup withSync(Duration time) {
    return new Setup(nodes, link, time, isIpv6, settings);
  }

  public Setup withIpv6() {
    return new Setup(nodes, link, sync, true, settings);
  }

  public Setup withSetting(String name, String value) {
    List<String> more = new ArrayList<>(settings);
    more.add(name + ": " + value);
    return new Setup(nodes, link, sync, isIpv6, List.copyOf(more));
  }

  /** A host's zone, from 1 to {@link #ZONES}. */
  public int zone(int host) {
    return (host - 1) * ZONES / nodes + 1;
  }
}
