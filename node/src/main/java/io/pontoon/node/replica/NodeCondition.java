package io.pontoon.node.replica;

import io.pontoon.common.protocol.Hello;
import org.jspecify.annotations.NullMarked;

/** What a node has measured about its process and its links, as far as replicas need it. */
@NullMarked
public interface NodeCondition {
  /** The condition of a host that measures nothing. */
  NodeCondition NORMAL = new NodeCondition() {};

  /** Whether this process has just started, and its JIT compilers are still busy. */
  default boolean isCold() {
    return false;
  }

  /** Whether probes show that the router cannot reach this node, though it may be connected. */
  default boolean isRouterLost(Hello router) {
    return false;
  }

  /** Whether probes or gossip show the router as silent. It need not count as lost. */
  default boolean isRouterSilent(Hello router) {
    return false;
  }

  /** Whether probes show that the router cannot use some node that is running. */
  default boolean hasBrokenLink(Hello router) {
    return false;
  }
}
