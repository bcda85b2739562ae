package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Body of {@link Frame#NODES_DOWN}: the nodes that gossip knows to be dead or stopped. A router
 * loop needs them where it has no link of its own to judge by.
 */
@NullMarked
public record NodesDown(List<Integer> nodes) {
  public NodesDown {
    nodes = List.copyOf(nodes);
  }
}
