package io.pontoon.common.protocol;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Body of {@link Frame#MAP_REQUEST}: asks for a newer cluster map than the one that the sender has.
 * The answer is a patch if possible; there is no answer if no newer map exists. Builds before
 * cluster version 7 send an empty body, and answer every request with the whole map.
 *
 * @param epoch 0 when the sender has no map
 * @param lastNodes the highest node IDs in a router's map, from which a founder without data learns
 *     that its cluster has grown; empty from nodes and from builds before cluster version 11
 */
@NullMarked
public record MapRequest(long clusterId, long epoch, List<Integer> lastNodes) {
  private static final int NODES_MAX = 16;

  /** The request of a sender that has no map. */
  public static final MapRequest WHOLE = new MapRequest(0, 0, List.of());

  /** The request of a router that has this map. */
  public static MapRequest ofRouter(ClusterMap map) {
    List<Integer> last =
        map.nodes().stream()
            .map(NodeInfo::id)
            .sorted(Comparator.reverseOrder())
            .limit(NODES_MAX)
            .toList();
    return new MapRequest(map.clusterId(), map.epoch(), last);
  }

  /**
   * Decodes a frame's body.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  public static MapRequest read(ByteBuf body) {
    return body.isReadable() ? Frame.message(MapRequest.class, body) : WHOLE;
  }
}
