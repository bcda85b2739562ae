package io.pontoon.common.protocol;

import io.pontoon.common.topology.ClientPorts;

/**
 * A node that wants to join says where it is reached; who it is stands in its {@link Hello}. Body
 * of {@link Frame#JOIN}.
 *
 * @param port its peer port
 * @param clients where it takes clients
 * @param clusterId of the cluster that it belongs to as far as it knows; 0 for one that is new
 */
public record JoinRequest(String host, int port, ClientPorts clients, String zone, long clusterId) {
  private static final int TEXT_MAX = 255;

  public JoinRequest {
    if (host.isEmpty() || host.length() > TEXT_MAX || zone.length() > TEXT_MAX) {
      throw new IllegalArgumentException("a host or zone of no length, or above " + TEXT_MAX);
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("not a port: " + port);
    }
  }
}
