package io.pontoon.node.store.json.path;

import org.jspecify.annotations.NullMarked;

/**
 * The dialects of JSON paths, which differ in syntax, error messages and the evaluation of filters.
 */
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
