package io.pontoon.node.store.json.path;

import org.jspecify.annotations.NullMarked;

/** The syntax, errors and filters that a path follows. */
@NullMarked
public enum PathRules {
  /**
   * The rules of release 0.5.0, in which a filter operand with several values counts as missing.
   */
  VERSION_8,
  /** The rules of release 0.5.0, except that a filter tests each value of an operand. */
  REDIS_7,
  REDIS_8
}
