package io.pontoon.common.config.choice;

import org.jspecify.annotations.NullMarked;

/** Where the controller puts the leaders of the groups. */
@NullMarked
public enum LeaderPlacement {
  /** All on one node while it can handle their load, and otherwise spread over the nodes. */
  AUTO,
  /** Always spread over all nodes. */
  SPREAD
}
