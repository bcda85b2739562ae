package io.pontoon.common.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * A fault that {@code FAULT} injects into the links between processes.
 *
 * @param node the node that is partitioned; 0 for a fault of all nodes
 * @param delayMillis added to each frame
 * @param jitterMillis up to this much more is added at random
 * @param dropsPerMillion frames that are lost
 * @param lifeMillis time until it expires
 */
@NullMarked
public record LinkFault(
    Type type, int node, int delayMillis, int jitterMillis, int dropsPerMillion, int lifeMillis) {
  public static final int DELAY_MILLIS_MAX = 10_000;
  public static final int LIFE_MILLIS_MAX = 3_600_000;
  public static final int MILLION = 1_000_000;

  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Type {
    DELAY,
    DROP,
    PARTITION
  }

  public LinkFault {
    if (!isWithin(delayMillis, DELAY_MILLIS_MAX)
        || !isWithin(jitterMillis, DELAY_MILLIS_MAX)
        || !isWithin(dropsPerMillion, MILLION)
        || !isWithin(lifeMillis, LIFE_MILLIS_MAX)
        || !isWithin(node, type == Type.PARTITION ? 65_535 : 0)) {
      throw new IllegalArgumentException("a fault with a value out of range");
    }
  }

  private static boolean isWithin(int value, int max) {
    return value >= 0 && value <= max;
  }

  /** The fault's ID. Injecting a fault replaces an active one with the same ID. */
  public String id() {
    return switch (type) {
      case DELAY -> "delay";
      case DROP -> "drop";
      case PARTITION -> "partition-node" + node;
    };
  }

  public LinkFault withLife(int millis) {
    return new LinkFault(type, node, delayMillis, jitterMillis, dropsPerMillion, millis);
  }
}
