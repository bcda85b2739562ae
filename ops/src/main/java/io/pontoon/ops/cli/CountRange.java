package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;

/** The ranges of numbers that several verbs take. */
final class CountRange {
  private static final int NODES_MAX = 64;
  private static final int SHARDS_MAX = 10_000;

  private CountRange() {}

  /** A null is not checked. */
  static void check(Integer nodes, Integer shards, Integer port) throws StartupException {
    check("--nodes", nodes, 1, NODES_MAX);
    check("--shards", shards, 1, SHARDS_MAX);
    check("--port", port, 0, 65_535);
  }

  static void check(String flag, Integer value, int min, int max) throws StartupException {
    if (value != null && (value < min || value > max)) {
      throw StartupException.configuration(
          flag + ": " + value + " is not a number from " + min + " to " + max);
    }
  }
}
