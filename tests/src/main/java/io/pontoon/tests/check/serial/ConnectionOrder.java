package io.pontoon.tests.check.serial;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Which commands of one connection must take effect in the order in which they were sent. */
@NullMarked
public enum ConnectionOrder {
  /** None, beyond what real time demands. */
  NONE,
  /** Commands with a successful reply that have a key in common. */
  PER_KEY,
  /** All commands with a successful reply. */
  ACKNOWLEDGED,
  /**
   * All commands that took effect, including those with {@code INDETERMINATE} or without a reply.
   */
  EXECUTED;

  /** The name on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * The order with this name on the command line.
   *
   * @throws IllegalArgumentException naming the valid words
   */
  public static ConnectionOrder parse(String word) {
    for (ConnectionOrder order : values()) {
      if (order.word().equals(word)) {
        return order;
      }
    }
    throw new IllegalArgumentException(
        "no order '" + word + "'; there are none, per-key, acknowledged, executed");
  }
}
