package io.pontoon.common.config.choice;

import org.jspecify.annotations.NullMarked;

/** Where the controller puts the leaders of the groups. */
@NullMarked
public enum LeaderPlacement {
  /** On one node while their load fits, and spread otherwise. */
  AUTO,
  /** Always spread over all nodes. */
  SPREAD
}
