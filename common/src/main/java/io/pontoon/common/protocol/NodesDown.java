package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Body of {@link Frame#NODES_DOWN}: the nodes that gossip knows to be dead or stopped. A router
 * loop needs them for the nodes to which it has no link of its own.
 */
@NullMarked
public record NodesDown(List<Integer> nodes) {
  public NodesDown {
    nodes = List.copyOf(nodes);
  }
}
