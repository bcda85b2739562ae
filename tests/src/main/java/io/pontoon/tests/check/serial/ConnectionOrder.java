package io.pontoon.tests.check.serial;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Which commands of one connection must take effect in the order in which they were sent. */
@NullMarked
public enum ConnectionOrder {
  /**
   * No order is required, except that a command takes effect after those that were answered before
   * it was sent.
   */
  NONE,
  /** Commands that got a successful reply and share a key must keep their order. */
  PER_KEY,
  /** All commands that got a successful reply must keep their order. */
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
