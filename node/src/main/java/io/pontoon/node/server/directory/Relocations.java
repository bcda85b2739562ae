package io.pontoon.node.server.directory;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells of nodes that are reached elsewhere than the map has them, until the map follows. One
 * thread's.
 */
public final class Relocations {
  private static final Logger log = LoggerFactory.getLogger(Relocations.class);

  private final Supplier<List<NodeFinder.Moved>> moved;
  private final NodeFinder finder;
  private final Lanes lanes;
  private List<NodeFinder.Moved> told = List.of();

  public Relocations(Supplier<List<NodeFinder.Moved>> moved, NodeFinder finder, Lanes lanes) {
    this.finder = finder;
    this.moved = moved;
    this.lanes = lanes;
  }

  /** To all, as the leader of the meta group may be the one that has moved. */
  public void tell() {
    List<NodeFinder.Moved> found = moved.get();
    for (NodeFinder.Moved one : found) {
      if (!told.contains(one)) {
        log.info("node {} is at {}, not at {} as in the map", one.node(), one.at(), one.missed());
      }
      lanes.request(sendToAll(one));
    }
    told = found;
  }

  /**
   * Called instead of {@link #tell} by a node that has lost its data directory. The others ignore
   * its gossip, but it may be the only node that reaches them all.
   */
  public void tellAsHints() {
    finder.reachedElsewhere().forEach(this::sendToAll);
  }

  private MapChange.Relocated sendToAll(NodeFinder.Moved one) {
    MapChange.Relocated change = new MapChange.Relocated(one.node(), one.missed(), one.at());
    lanes.sendAll(Frame.NODE_MOVED, MessageCodec.encode(change));
    return change;
  }

  /** A node that is not trusted to change the map has reached another one elsewhere. Any thread. */
  public void onHint(MapChange.Relocated hint) {
    finder.hint(hint.node(), hint.to());
  }
}
