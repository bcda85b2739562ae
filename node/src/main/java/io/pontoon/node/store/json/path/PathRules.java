package io.pontoon.node.store.json.path;

import org.jspecify.annotations.NullMarked;

/** The syntax, errors and filters that a path follows. */
@NullMarked
public enum PathRules {
  /** Those of release 0.5.0, in whose filters an operand with several values counts as missing. */
  VERSION_8,
  /** Those of release 0.5.0, except that a filter tests each value of an operand. */
  REDIS_7,
  REDIS_8
}
