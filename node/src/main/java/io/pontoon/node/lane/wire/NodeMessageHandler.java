package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.meta.MapChange;

/**
 * Messages between nodes that concern the node and not one of its groups: node identities, and the
 * cluster map. The lanes read the frames and pass them on here. All methods are called on event
 * loops, and must be short.
 */
public interface NodeMessageHandler {
  /**
   * Whether replicas may accept messages from this node: its identity is the one known under its
   * id.
   */
  boolean isListenedTo(PeerChannel node);

  /** The replicas of this node that must not take part in their groups. */
  Quarantine quarantine();

  /** A connection to or from another node, or from a router loop, was established. */
  void onUp(PeerChannel node);

  /** A connection was closed. */
  void onDown(PeerChannel node);

  /**
   * A frame for the node and not for a lane; the caller owns {@code body} again afterwards.
   *
   * @throws IllegalArgumentException when it is no such frame
   */
  void onFrame(PeerChannel from, byte kind, ByteBuf body);

  /**
   * Passes a frame's body from a lane of this node to the lane of another group; released there.
   */
  void toSelf(byte kind, int group, ByteBuf body);

  /** A slot has arrived at its new group, for which so many bytes were sent. */
  void arrived(SlotMove move, long bytes, int keys);

  /**
   * Requests a change of the cluster map from the meta group's replica on this node, if that leads.
   */
  void request(MapChange change);
}
