package io.pontoon.router.cluster;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;

/** Picks the newer of the known map and one that a node has sent. */
final class NewestMap {
  private NewestMap() {}

  /**
   * A whole map came; the same one comes from every node.
   *
   * @param known null: none yet
   * @throws IllegalArgumentException when the bytes are not a map of this cluster
   */
  static ClusterMap whole(ClusterMap known, byte[] bytes) {
    if (known != null
        && MessageCodec.decode(ClusterMap.Epoch.class, bytes).epoch() <= known.epoch()) {
      return known;
    }
    ClusterMap next = MessageCodec.decode(ClusterMap.class, bytes);
    if (known != null) {
      requireSameCluster(known, next.clusterId());
    }
    return next;
  }

  /** A node of an earlier release does not tell its cluster's ID when it greets. */
  private static void requireSameCluster(ClusterMap known, long theirs) {
    if (known.clusterId() != 0 && theirs != known.clusterId()) {
      throw new IllegalArgumentException(
          "it has the map of another cluster; if the cluster was created anew, restart this"
              + " router");
    }
  }

  /**
   * Applies a patch in which only slots have moved. Returns null when the patch is for a map that
   * is not known here; then the whole map must be requested.
   *
   * @param known null: none yet
   * @throws IllegalArgumentException when the bytes are not a patch
   */
  static ClusterMap patched(ClusterMap known, byte[] bytes) {
    MapPatch patch = MessageCodec.decode(MapPatch.class, bytes);
    if (known == null) {
      return null;
    }
    if (patch.follows(known)) {
      return patch.on(known);
    }
    return patch.epoch() <= known.epoch() ? known : null;
  }
}
