package io.pontoon.router.cluster.group;

/**
 * Settings by which a replica is chosen for a read.
 *
 * @param node the node in whose process this router runs; 0 for a router process
 * @param zone the zone of this process; empty when not known
 * @param hedgePercent share of requests that may go to a second replica when the first is late
 */
public record ReadSettings(int node, String zone, int hedgePercent) {
  public static final ReadSettings STANDARD = new ReadSettings(0, "", 5);
}
